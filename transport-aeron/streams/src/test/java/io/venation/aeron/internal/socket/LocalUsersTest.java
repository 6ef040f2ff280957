package io.venation.aeron.internal.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.internal.socket.SocketOwners.Transport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import org.agrona.concurrent.CachedNanoClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the lookup of owners, the rule for users, and the filter of a UDP socket. */
final class LocalUsersTest {
    private static final InetSocketAddress PEER = at(1);

    private final List<String> log = new ArrayList<>();
    private final FakeOwners owners = new FakeOwners(FakeOwners.SELF);
    private final LocalUsers users = users(owners);
    private final CachedNanoClock clock = new CachedNanoClock();

    private static InetSocketAddress at(final int port) {
        return new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port);
    }

    private LocalUsers users(final SocketOwners source) {
        final LocalUsers created = new LocalUsers(false, "Use --open", log::add);
        created.owners(source);
        return created;
    }

    @Test
    void shouldFindTheOwnerOfAConnectionUntilItIsClosed(@TempDir final Path folder) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, PEER.getAddress())) {
            final Socket client = new Socket(PEER.getAddress(), server.getLocalPort());
            final InetSocketAddress listener = at(server.getLocalPort());
            final IntSupplier owner = SocketDiag.INSTANCE.lookup(Transport.TCP, listener, at(client.getLocalPort()));
            try (client) {
                assertEquals(Files.getAttribute(folder, "unix:uid"), owner.getAsInt());
            }
            assertEquals(SocketOwners.NONE, owner.getAsInt());
            assertEquals(
                    SocketOwners.NONE,
                    SocketDiag.INSTANCE.lookup(Transport.TCP, PEER, listener).getAsInt());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "0.0.0.0"})
    void shouldFindTheOwnerOfAUdpPortUntilItIsClosed(final String host) throws IOException {
        final IntSupplier owner;
        try (DatagramChannel socket = DatagramChannel.open().bind(new InetSocketAddress(host, 0))) {
            owner = SocketDiag.INSTANCE.lookup(
                    Transport.UDP, PEER, at(socket.socket().getLocalPort()));
            assertEquals(SocketDiag.INSTANCE.self(), owner.getAsInt());
        }
        assertEquals(SocketOwners.NONE, owner.getAsInt());
    }

    @Test
    void shouldServeOnlyTheOwnUserAndRootAndLogEachOtherOnce() {
        for (final int user : List.of(FakeOwners.SELF, 0)) {
            owners.give(1, user);
            assertNull(users.refusalOfClient(at(2), PEER));
        }
        for (final int user : List.of(FakeOwners.OTHER, FakeOwners.OTHER, SocketOwners.NONE)) {
            owners.give(1, user);
            assertTrue(users.refusalOfClient(at(2), PEER).endsWith(". Use --open"));
        }
        assertEquals(2, log.size(), log::toString);
        users.isOpen(true);
        assertNull(users.refusalOfClient(at(2), PEER));
    }

    @Test
    void shouldLetAClientOfRootTrustOnlyTheFirstOwnerOfItsServer() {
        final FakeOwners system = new FakeOwners(0);
        final LocalUsers client = users(system);
        final LocalUsers site = users(system);
        site.onListener();
        system.give(1, FakeOwners.OTHER);

        assertNull(client.refusalOfServer(PEER));
        assertTrue(client.admits(FakeOwners.OTHER));
        assertNotNull(site.refusalOfServer(PEER));
        assertFalse(site.admits(FakeOwners.OTHER));
        system.give(1, FakeOwners.SELF);
        assertNotNull(client.refusalOfServer(PEER));
        assertFalse(client.admits(FakeOwners.SELF));
    }

    @Test
    void shouldNoticeThatAnotherUserHasTakenAPort() throws IOException {
        try (DatagramChannel socket = DatagramChannel.open().bind(at(0))) {
            final PeerFilter filter = new PeerFilter(users, socket, true, clock);
            assertTrue(filter.mayBegin(PEER) && filter.mayContinue(PEER) && filter.maySend(PEER));
            assertEquals(1, owners.lookupCount());
            assertFalse(filter.mayBegin(new InetSocketAddress(InetAddress.ofLiteral("192.0.2.1"), 1)));

            owners.give(1, SocketOwners.NONE);
            clock.advance(1);
            assertFalse(filter.maySend(PEER) || filter.mayBegin(PEER));
            assertTrue(filter.mayContinue(PEER));

            for (final int user : List.of(FakeOwners.OTHER, SocketOwners.NONE)) {
                owners.give(1, user);
                clock.advance(PeerFilter.VALID_NS);
                assertFalse(filter.mayBegin(PEER) || filter.mayContinue(PEER) || filter.maySend(PEER));
            }
        }
    }

    @Test
    void shouldLimitTheLookupsOfAFloodAndStillServeKnownPeers() throws IOException {
        try (DatagramChannel socket = DatagramChannel.open().bind(at(0))) {
            final PeerFilter filter = new PeerFilter(users, socket, true, clock);
            assertTrue(filter.mayBegin(PEER));
            clock.advance(PeerFilter.VALID_NS);
            for (int port = 2; port < 5_000; port++) {
                owners.give(port, FakeOwners.OTHER);
                assertFalse(filter.mayBegin(at(port)));
            }
            assertEquals(1 + PeerFilter.LOOKUP_LIMIT, owners.lookupCount());
            assertTrue(filter.mayContinue(PEER));
        }
    }
}
