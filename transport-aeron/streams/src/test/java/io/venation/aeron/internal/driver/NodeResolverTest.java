package io.venation.aeron.internal.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.internal.encryption.ChannelNodes;
import io.venation.security.internal.DatagramKeys;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NodeResolverTest {
    private record Nodes(InetAddress source) implements ChannelNodes {
        private static final Map<String, InetSocketAddress> ADDRESSES = Map.of(
                "known", InetSocketAddress.createUnresolved("192.0.2.7", 40_000),
                "forgotten", UNKNOWN,
                "unresolved", InetSocketAddress.createUnresolved("[no address]", 40_000));

        @Override
        public DatagramKeys keys() {
            return DatagramKeys.ofNodes();
        }

        @Override
        public InetSocketAddress address(final String node) {
            return ADDRESSES.get(node);
        }

        @Override
        public boolean isAllowed(final String node, final int streamId) {
            return true;
        }
    }

    @Test
    void shouldFindThePortsOfAKnownNode() {
        final Nodes nodes = new Nodes(InetAddress.getLoopbackAddress());
        final NodeResolver resolver = new NodeResolver(nodes);
        assertEquals("known:40002", resolver.lookup("known:3", "endpoint", false));
        assertEquals(
                "known/192.0.2.7", resolver.resolve("known", "endpoint", false).toString());
        assertTrue(nodes.isKnown("known"));
        assertFalse(nodes.isKnown("forgotten"));
        assertFalse(nodes.isKnown("example.org"));
    }

    @ParameterizedTest
    @CsvSource({"0.0.0.0, 127.0.0.1", "::, ::1", "192.0.2.1, 192.0.2.1"})
    void shouldDiscardTheDatagramsForANodeWithoutAnAddress(final String source, final String expected) {
        final NodeResolver resolver = new NodeResolver(new Nodes(InetAddress.ofLiteral(source)));
        for (final String node : List.of("forgotten", "unresolved")) {
            assertEquals(node + ":9", resolver.lookup(node + ":3", "endpoint", false));
            final InetAddress address = resolver.resolve(node, "endpoint", false);
            assertEquals(InetAddress.ofLiteral(expected), address);
            assertEquals(node, address.getHostName());
        }
    }
}
