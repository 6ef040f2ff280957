package io.venation.cli.internal.trial;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.agrona.CloseHelper;

/**
 * Reserves the TCP port and the successive UDP ports of a node, with sockets at 127.0.0.1. Other loopback addresses can use the same
 * numbers.
 */
public final class ReservedPorts implements AutoCloseable {
    /** The system does not give these ports to sockets without a port. */
    private static final int FIRST = 20_000;

    private static final int LAST = 32_000;

    private final int udpCount;
    private final List<Closeable> sockets = new ArrayList<>();
    private final List<DatagramChannel> datagramSockets = new ArrayList<>();
    private ServerSocket server;
    private final int port;

    /**
     * Reserves the ports of a node with a ledger.
     *
     * @param wanted first port; 0 for any.
     * @throws IOException if other processes use them.
     */
    public ReservedPorts(final int wanted) throws IOException {
        this(wanted, TriedNode.UDP_COUNT);
    }

    /**
     * Reserves ports.
     *
     * @param wanted   first port; 0 for any.
     * @param udpCount number of UDP ports.
     * @throws IOException if other processes use them.
     */
    public ReservedPorts(final int wanted, final int udpCount) throws IOException {
        this.udpCount = udpCount;
        int first = wanted == 0 ? random() : wanted;
        while (!reserve(first)) {
            if (wanted != 0) {
                throw new IOException(
                        "port " + wanted + " or one of the next ones is in use. Choose others with --port");
            }
            first = random();
        }
        port = first;
    }

    private static int random() {
        return ThreadLocalRandom.current().nextInt(FIRST, LAST);
    }

    private boolean reserve(final int first) {
        try {
            server = new ServerSocket();
            sockets.add(server);
            server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), first));
            for (int i = 0; i < udpCount; i++) {
                final DatagramChannel socket = DatagramChannel.open();
                sockets.add(socket);
                datagramSockets.add(socket);
                socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), first + i));
            }
            return true;
        } catch (final IOException e) {
            close();
            return false;
        }
    }

    /** Returns the first port. */
    public int first() {
        return port;
    }

    ServerSocket server() {
        return server;
    }

    List<DatagramChannel> datagramSockets() {
        return datagramSockets;
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(sockets);
        sockets.clear();
        datagramSockets.clear();
    }
}
