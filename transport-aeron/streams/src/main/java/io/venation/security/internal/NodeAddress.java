package io.venation.security.internal;

import io.venation.security.KeyDirectory;
import io.venation.security.TrustedNode;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Contains the address of a listener, as an application gives it.
 *
 * @param host name or address, without brackets.
 * @param port for TCP and UDP, 1..65535.
 * @param node name of the trusted node that must be there, or null for any.
 */
public record NodeAddress(String host, int port, String node) {
    /** A driver releases a port shortly after the close of its last subscription. */
    private static final long RELEASE_NS = TimeUnit.SECONDS.toNanos(2);

    /**
     * Parses the {@code HOST:PORT} of this machine, and tests its UDP port, for which Aeron has no clear error.
     *
     * @param driverTurn runs a driver that has no thread.
     * @throws IOException if the port is in use, or the address does not belong to this machine.
     */
    public static NodeAddress toListen(final String text, final Runnable driverTurn) throws IOException {
        final NodeAddress address = parse(text, "");
        final InetSocketAddress local = address.resolve();
        final long deadlineNs = System.nanoTime() + RELEASE_NS;
        while (true) {
            try {
                new DatagramSocket(local).close();
                return address;
            } catch (final SocketException e) {
                if (System.nanoTime() - deadlineNs >= 0) {
                    throw new IOException(
                            "cannot listen at " + text + ": " + e.getMessage()
                                    + ". Choose another address, or find the process that uses the port: ss -lunp 'sport = :"
                                    + address.port + "'",
                            e);
                }
                driverTurn.run();
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
            }
        }
    }

    /** Parses {@code NAME} or {@code NAME:PORT} of a trusted node that has an address, or else {@code HOST:PORT}. */
    public static NodeAddress ofPeer(final String text, final KeyDirectory keys) throws IOException {
        final int colon = text.indexOf(':');
        final TrustedNode node = keys.trusted().find(colon < 0 ? text : text.substring(0, colon));
        if (node == null || node.address().isEmpty()) {
            final NodeAddress given = parse(
                    text,
                    ", or a trusted node with an address. To add the address:"
                            + " venation keys trust NAME ID --at HOST:PORT" + keys.option());
            return new NodeAddress(given.host, given.port, node == null ? null : node.name());
        }
        final NodeAddress listed = parse(node.address(), "");
        return new NodeAddress(listed.host, colon < 0 ? listed.port : parse(text, "").port, node.name());
    }

    /** Parses {@code HOST:PORT}. An error ends with the alternative. */
    public static NodeAddress parse(final String text, final String alternative) {
        final InetSocketAddress address = HostAddresses.find(text);
        if (address == null || address.getPort() == 0) {
            throw new IllegalArgumentException(text + ": must be HOST:PORT with a port from 1 to 65535" + alternative);
        }
        return new NodeAddress(address.getHostString(), address.getPort(), null);
    }

    /** Asks the name service for the host. */
    public InetSocketAddress resolve() throws IOException {
        return new InetSocketAddress(HostAddresses.resolve(host), port);
    }

    /** Returns the Aeron channel of this address. */
    public String channel() {
        return "aeron:udp?endpoint=" + this;
    }

    @Override
    public String toString() {
        return HostAddresses.text(host, port);
    }
}
