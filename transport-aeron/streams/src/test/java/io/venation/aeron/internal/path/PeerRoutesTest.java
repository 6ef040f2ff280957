package io.venation.aeron.internal.path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class PeerRoutesTest {
    private static final InetSocketAddress FIRST = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1_001);
    private static final InetSocketAddress SECOND = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1_002);

    private final PeerRoutes server = new PeerRoutes(null, new Random(9_000)::nextLong);

    private Route validatedFirst() {
        final Route route = server.onProbe(FIRST, 5, 100);
        assertTrue(server.onReply(route.token()));
        return route;
    }

    @Test
    void shouldSendThreeTimesTheReceivedBytesBeforeAnAnswer() {
        final Route route = server.onProbe(FIRST, 1, 100);
        assertFalse(route.trySpend(200, 101), "the reserve");
        assertTrue(route.trySpend(300, 0));
        assertFalse(route.trySpend(1, 0));
        assertFalse(server.onReply(route.token() + 1));
        assertFalse(route.trySpend(1, 0));
        assertTrue(server.onReply(route.token()));
        assertTrue(route.trySpend(1_000_000, 0));
    }

    @Test
    void shouldMoveOnlyWhenTheNewAddressReturnsItsToken() {
        final Route first = validatedFirst();
        final Route second = server.onProbe(SECOND, 6, 100);
        assertFalse(second.trySpend(301, 0));
        assertTrue(server.onReply(first.token()));
        assertSame(first, server.current());
        assertTrue(server.onReply(second.token()));
        assertEquals(SECOND, server.current().address());
        assertFalse(server.onReply(first.token()));
    }

    @Test
    void shouldIgnoreTheAddressOfALateProbe() {
        final Route first = validatedFirst();
        assertSame(first, server.onProbe(SECOND, 4, 100));
        assertNull(server.candidate());
    }

    @Test
    void shouldDropACandidateIfTheCurrentAddressContinues() {
        final Route first = validatedFirst();
        final Route second = server.onProbe(SECOND, 6, 100);
        server.onProbe(FIRST, 7, 100);
        assertFalse(server.onReply(second.token()));
        assertSame(first, server.current());
    }

    @Test
    void shouldNeverMoveAClient() {
        final PeerRoutes client = new PeerRoutes(FIRST, () -> 7);
        assertEquals(FIRST, client.onProbe(SECOND, 1, 100).address());
        assertNull(client.candidate());
    }
}
