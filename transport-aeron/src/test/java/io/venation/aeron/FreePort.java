package io.venation.aeron;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.agrona.CloseHelper;

/**
 * Reserves UDP ports on the loopback address. The ports are below the ephemeral ports, and below those of {@code ReservedPorts} and the tutorials.
 * This process keeps the TCP port with the same number until it ends, so that no other test process gets the number.
 * A server can still listen at the TCP port.
 */
public final class FreePort {
    private static final int FIRST = 10_000;
    private static final int COUNT = 9_000;
    private static final List<Socket> RESERVATIONS = new ArrayList<>();

    private FreePort() {}

    public static int find() {
        return find(1);
    }

    /** Reserves successive ports, and returns the first one. */
    public static synchronized int find(final int portCount) {
        final int start = ThreadLocalRandom.current().nextInt(COUNT);
        for (int i = 0; i < COUNT; i++) {
            final int first = FIRST + (start + i) % (COUNT - portCount + 1);
            final List<Socket> reserved = new ArrayList<>();
            try {
                for (int port = first; port < first + portCount; port++) {
                    final SocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
                    reserved.add(reserve(address));
                    // Probe only after the reservation, because a probe would disturb another owner.
                    new DatagramSocket(address).close();
                }
                RESERVATIONS.addAll(reserved);
                return first;
            } catch (final IOException e) {
                CloseHelper.quietCloseAll(reserved); // used by another process: try the next ones
            }
        }
        throw new IllegalStateException("no free port");
    }

    /** Binds a socket that does not listen. Linux then lets other sockets bind the same port, if both allow it. */
    private static Socket reserve(final SocketAddress address) throws IOException {
        final Socket reservation = new Socket();
        try {
            reservation.setReuseAddress(false);
            reservation.bind(address);
            reservation.setReuseAddress(true);
            return reservation;
        } catch (final IOException e) {
            reservation.close();
            throw e;
        }
    }

    /** The port with its host, as commands take it. */
    public static String findAddress() {
        return "127.0.0.1:" + find();
    }
}
