package io.venation.cli.internal.trial;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiPredicate;
import org.agrona.CloseHelper;

/**
 * Forwards datagrams between the nodes of a {@link CutNetwork}, or drops them.
 *
 * <pre>
 *   node i ◄──► front socket of node j ◄──► back socket, one for each socket of node i ◄──► node j
 * </pre>
 *
 * <p>One thread, except for the constructor and {@link #close}.
 */
final class DatagramRelay implements AutoCloseable {
    private static final int LENGTH_LIMIT = 1 << 16;
    /** Most back sockets. The relay closes the least recently used one, because nodes that start again have new ports. */
    private static final int BACK_LIMIT = 1_000;

    /** Handles a datagram that arrives at a socket. */
    private interface Input {
        void forward(DatagramChannel socket, ByteBuffer datagram) throws IOException;
    }

    /** Identifies a back socket: a socket of one node, and a port of the other. */
    private record Route(SocketAddress source, SocketAddress target) {}

    private final BiPredicate<Integer, Integer> isCut;
    private final Selector selector;
    private final Thread thread;

    private final Map<Route, DatagramChannel> backs = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(final Map.Entry<Route, DatagramChannel> eldest) {
            if (size() > BACK_LIMIT) {
                CloseHelper.quietClose(eldest.getValue());
                return true;
            }
            return false;
        }
    };

    /**
     * Creates a relay without sockets.
     *
     * @param isCut returns whether datagrams from one node to another are lost. Any thread may call it.
     */
    DatagramRelay(final BiPredicate<Integer, Integer> isCut) throws IOException {
        this.isCut = isCut;
        selector = Selector.open();
        thread = Thread.ofPlatform().daemon().name("datagram-relay").unstarted(this::run);
    }

    /** Forwards what arrives at a socket to a node. Call this method before {@link #start}. */
    void add(final DatagramChannel front, final int node, final InetSocketAddress target) throws IOException {
        listen(front, (socket, datagram) -> {
            final InetSocketAddress source = (InetSocketAddress) socket.receive(datagram);
            final int from = CutNetwork.node(source.getAddress());
            if (!isCut.test(from, node)) {
                back(new Route(source, target), front, from, node).write(datagram.flip());
            }
        });
    }

    private DatagramChannel back(final Route route, final DatagramChannel front, final int from, final int to)
            throws IOException {
        final DatagramChannel known = backs.get(route);
        if (known != null) {
            return known;
        }
        final InetAddress host = ((InetSocketAddress) route.source).getAddress();
        final DatagramChannel back = DatagramChannel.open();
        back.bind(new InetSocketAddress(host, 0)).connect(route.target);
        listen(back, (socket, datagram) -> {
            socket.read(datagram);
            if (!isCut.test(to, from)) {
                front.send(datagram.flip(), route.source);
            }
        });
        backs.put(route, back);
        return back;
    }

    private void listen(final DatagramChannel socket, final Input input) throws IOException {
        socket.configureBlocking(false);
        socket.register(selector, SelectionKey.OP_READ, input);
    }

    void start() {
        thread.start();
    }

    private void run() {
        final ByteBuffer datagram = ByteBuffer.allocateDirect(LENGTH_LIMIT);
        while (selector.isOpen()) {
            try {
                selector.select(key -> {
                    try {
                        ((Input) key.attachment()).forward((DatagramChannel) key.channel(), datagram.clear());
                    } catch (final IOException e) {
                        // the node does not run, so the datagram is lost
                    }
                });
            } catch (final ClosedSelectorException e) {
                return;
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public void close() {
        CloseHelper.quietClose(selector);
        boolean isInterrupted = Thread.interrupted();
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (final InterruptedException e) {
                isInterrupted = true;
            }
        }
        CloseHelper.quietCloseAll(backs.values());
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
