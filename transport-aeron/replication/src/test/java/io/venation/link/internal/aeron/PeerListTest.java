package io.venation.link.internal.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.link.Failover;
import io.venation.security.KeyDirectory;
import io.venation.security.internal.NodeAddress;
import io.venation.session.SessionEndpoint;
import java.io.IOException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PeerListTest {
    private final SitePlan plan = new SitePlan();

    @BeforeEach
    void listen() throws IOException {
        plan.endpoint = SessionEndpoint.at("127.0.0.1", 1);
        plan.failover = Failover.of(URI.create("http://127.0.0.1:9/shop"), null);
    }

    private PeerList with(final String... peers) throws IOException {
        for (final String peer : peers) {
            plan.addPeer(
                    peer, plan.keys == null ? NodeAddress.parse(peer, "") : NodeAddress.ofPeer(peer, plan.keys), 0);
        }
        return new PeerList(plan);
    }

    private static void assertRefused(final String cause, final PeerList peers) {
        final String message =
                assertThrows(IllegalArgumentException.class, peers::minInSync).getMessage();
        assertTrue(message.contains(cause), message);
    }

    @Test
    void shouldDemandAChoiceOfTwoSitesAndDefaultToTwoDisksWithThree() throws IOException {
        assertRefused("needs a --peer", with("localhost:1"));
        assertRefused("need a choice", with("127.0.0.1:2", "localhost:2"));
        assertEquals(2, with("127.0.0.1:3").minInSync());
    }

    @Test
    void shouldUseAChoiceThatTheSitesCanMeet() throws IOException {
        plan.failover = plan.failover.withMinInSync(1);
        assertEquals(1, with("127.0.0.1:1", "127.0.0.1:2").minInSync());
        plan.failover = plan.failover.withMinInSync(3);
        assertRefused("enough of them", with());
    }

    @Test
    void shouldCountATrustedNodeAndItsAddressOnce(@TempDir final Path folder) throws IOException {
        plan.keys = new KeyDirectory(folder.resolve("a"));
        plan.keys.trust("b", new KeyDirectory(folder.resolve("b")).key().id(), "127.0.0.1:2", "read:*");
        assertEquals(2, with("b", "127.0.0.1:2").siteCount());
    }

    @Test
    void shouldCountAPeerWhoseNameDoesNotResolveYet() throws IOException {
        plan.peers.put("later:1", () -> {
            throw new UnknownHostException("later");
        });
        assertEquals(2, with("127.0.0.1:2").minInSync());
    }
}
