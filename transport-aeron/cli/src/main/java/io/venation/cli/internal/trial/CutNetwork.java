package io.venation.cli.internal.trial;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * Forwards the TCP connections and the datagrams between the nodes of {@code venation try}, and can cut them. During a cut, the bytes
 * between two nodes stop, all connections stay open, and datagrams are lost, as on a real line.
 *
 * <pre>
 *   node i ──► 127.0.0.1:(port of j) ──► this class ──► 127.0.0.(j + 1):(port of j)
 * </pre>
 *
 * <p>Node i sends from 127.0.0.(i + 1), which tells this class which node it is. Nodes count from 1. Thread-safe.
 */
public final class CutNetwork implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final int BUFFER_LENGTH = 1 << 14;

    /** Of each node, at {@link #HOST}. */
    private final List<ReservedPorts> ports = new ArrayList<>();

    private final List<ServerSocket> exits = new CopyOnWriteArrayList<>();

    private final DatagramRelay relay = new DatagramRelay(this::isCut);
    private final boolean[][] isCut;

    /**
     * Opens a port for each node.
     *
     * @param count     of nodes.
     * @param firstPort port of node 1; 0 for any. The others follow.
     * @param udpCount  UDP ports of a node, from the same number on.
     * @throws IOException if a port is in use.
     */
    public CutNetwork(final int count, final int firstPort, final int udpCount) throws IOException {
        isCut = new boolean[count + 2][count + 2]; // 0 is for users, and the last index for an outside server
        try {
            for (int node = 1; node <= count; node++) {
                final ReservedPorts own = new ReservedPorts(
                        firstPort == 0 ? 0 : firstPort + (node - 1) * Math.max(1, udpCount), udpCount);
                ports.add(own);
                for (int i = 0; i < udpCount; i++) {
                    relay.add(own.datagramSockets().get(i), node, new InetSocketAddress(host(node), own.first() + i));
                }
                final int to = node;
                final InetSocketAddress target = new InetSocketAddress(host(node), own.first());
                accept(own.server(), client -> forward(client, node(client.getInetAddress()), to, target));
            }
            relay.start();
        } catch (final IOException e) {
            close();
            throw e;
        }
    }

    /** Returns the address at which the other nodes reach a node. */
    public String address(final int node) {
        return HOST + ":" + ports.get(node - 1).first();
    }

    /** Returns the address at which a node listens. */
    public String listen(final int node) {
        return host(node) + ":" + ports.get(node - 1).first();
    }

    private static String host(final int node) {
        return "127.0.0." + (node + 1);
    }

    /** Returns the node that sends from an address; 0 for a user. */
    static int node(final InetAddress source) {
        return source.getAddress()[3] - 1;
    }

    /** Returns the number that stands for an outside server in a cut. */
    public int outside() {
        return isCut.length - 1;
    }

    /** Opens a port that leads the TCP connections of one node to the outside server. Returns its address. */
    public String exit(final int node, final InetSocketAddress server) throws IOException {
        final ServerSocket exit = new ServerSocket(0, 0, InetAddress.getByName(HOST));
        exits.add(exit);
        accept(exit, client -> forward(client, node, outside(), server));
        return HOST + ":" + exit.getLocalPort();
    }

    private static void accept(final ServerSocket server, final Consumer<Socket> handler) {
        Thread.ofVirtual().name("forward-" + server.getLocalPort()).start(() -> {
            while (!server.isClosed()) {
                try {
                    final Socket client = server.accept();
                    Thread.startVirtualThread(() -> handler.accept(client));
                } catch (final IOException e) {
                    // closed
                }
            }
        });
    }

    private void forward(final Socket client, final int from, final int to, final InetSocketAddress target) {
        try (client;
                Socket node = new Socket()) {
            awaitLine(from, to);
            node.connect(target);
            node.setTcpNoDelay(true);
            client.setTcpNoDelay(true);
            final Thread back = Thread.startVirtualThread(() -> copy(node, client, to, from));
            copy(client, node, from, to);
            back.join();
        } catch (final IOException e) {
            // the node does not run, so its client sees a closed connection
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Copies bytes until one end closes its connection. The other end notices only if there is no cut. */
    private void copy(final Socket source, final Socket target, final int from, final int to) {
        final byte[] buffer = new byte[BUFFER_LENGTH];
        try {
            final InputStream in = source.getInputStream();
            final OutputStream out = target.getOutputStream();
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                awaitLine(from, to);
                out.write(buffer, 0, length);
            }
        } catch (final IOException e) {
            // closed
        }
        awaitLine(from, to);
        CloseHelper.quietCloseAll(source, target);
    }

    /** Waits until there is no cut between two nodes. */
    private synchronized void awaitLine(final int from, final int to) {
        boolean isInterrupted = false;
        while (isCut(from, to) && !isInterrupted) {
            try {
                wait();
            } catch (final InterruptedException e) {
                isInterrupted = true;
            }
        }
    }

    private synchronized boolean isCut(final int from, final int to) {
        return from < isCut.length && isCut[from][to]; // the rest are users at other addresses
    }

    /** Stops all bytes between two groups of nodes. */
    public synchronized void cut(final List<Integer> one, final List<Integer> other) {
        for (final int a : one) {
            for (final int b : other) {
                cutOneWay(a, b);
                cutOneWay(b, a);
            }
        }
    }

    /** Stops the bytes from one node to another. */
    public synchronized void cutOneWay(final int from, final int to) {
        isCut[from][to] = true;
    }

    /** Ends all cuts. */
    public synchronized void heal() {
        for (final boolean[] row : isCut) {
            Arrays.fill(row, false);
        }
        notifyAll();
    }

    @Override
    public void close() {
        relay.close();
        CloseHelper.quietCloseAll(ports);
        CloseHelper.quietCloseAll(exits);
        heal();
    }
}
