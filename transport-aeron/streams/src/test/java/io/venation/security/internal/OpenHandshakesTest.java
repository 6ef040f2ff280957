package io.venation.security.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.security.internal.OpenHandshakes.Handshake;
import java.net.InetAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts connections that a test only describes: no socket is connected. */
class OpenHandshakesTest {
    private final OpenHandshakes handshakes = new OpenHandshakes();

    private static Socket socket(final String address) throws UnknownHostException {
        final InetAddress source = InetAddress.getByName(address);
        return new Socket() {
            @Override
            public InetAddress getInetAddress() {
                return source;
            }
        };
    }

    /** Adds connections of one address. */
    private List<Socket> add(final int count, final String address, final boolean isActive)
            throws UnknownHostException {
        final List<Socket> sockets = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            sockets.add(socket(address));
            final Handshake handshake = handshakes.add(sockets.getLast(), 0);
            handshake.isActive(isActive);
        }
        return sockets;
    }

    private static long openCount(final List<Socket> sockets) {
        return sockets.stream().filter(socket -> !socket.isClosed()).count();
    }

    /** A stranger can send the start of a handshake, and then nothing. */
    @ParameterizedTest
    @CsvSource({"192.0.2.1,192.0.2.2", "2001:db8:0:1::1,2001:db8:0:2::1"})
    void shouldKeepTheOnlyConnectionOfAnAddress(final String node, final String stranger) throws Exception {
        final List<Socket> trusted = add(1, node, false);
        final List<Socket> strangers = add(1_000, stranger, true);
        assertEquals(1, openCount(trusted));
        assertEquals(OpenHandshakes.LIMIT - 1, openCount(strangers));
        assertEquals(OpenHandshakes.LIMIT, handshakes.count());
    }

    @Test
    void shouldTakeAnIpv6NetworkForOneMachine() throws Exception {
        final List<Socket> trusted = add(1, "2001:db8:0:1::1", false);
        for (int i = 0; i < 1_000; i++) {
            add(1, "2001:db8:0:2::" + Integer.toHexString(i), true);
        }
        assertEquals(1, openCount(trusted));
    }

    @Test
    void shouldCloseSilentConnectionsOfAnAddressFirst() throws Exception {
        final List<Socket> clients = add(10, "192.0.2.1", true);
        final List<Socket> silent = add(1_000, "192.0.2.1", false);
        assertEquals(10, openCount(clients));
        assertEquals(OpenHandshakes.LIMIT - 10, openCount(silent));
    }

    @Test
    void shouldCloseTheOldestConnectionIfAllAreActive() throws Exception {
        final List<Socket> clients = add(OpenHandshakes.LIMIT + 1, "192.0.2.1", true);
        assertTrue(clients.getFirst().isClosed());
        assertFalse(clients.get(1).isClosed());
        assertFalse(clients.getLast().isClosed());
    }

    @Test
    void shouldCloseAConnectionAfterFiveSeconds() throws Exception {
        final List<Socket> clients = add(2, "192.0.2.1", true);
        handshakes.closeOld(OpenHandshakes.LIFE_NS - 1);
        assertEquals(2, openCount(clients));
        handshakes.closeOld(OpenHandshakes.LIFE_NS);
        assertEquals(0, openCount(clients));
        assertEquals(0, handshakes.count());
    }

    @Test
    void shouldKeepTheConnectionOfAKnownAddressAmongStrangersOfManyAddresses() throws Exception {
        for (final String address : List.of("192.0.2.9", "192.0.2.1")) {
            final Handshake earlier = handshakes.add(socket(address), 0);
            handshakes.remember(earlier, "site-a");
            handshakes.remove(earlier);
        }
        final List<Socket> former = add(1, "192.0.2.9", false);
        final List<Socket> trusted = add(4, "192.0.2.1", false);
        for (int i = 0; i < 1_000; i++) {
            add(1, "2001:db8:1:" + Integer.toHexString(i) + "::1", true);
        }
        assertEquals(4, openCount(trusted));
        assertEquals(0, openCount(former));
        assertEquals(OpenHandshakes.LIMIT, handshakes.count());
    }
}
