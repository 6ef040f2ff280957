package io.venation.cli.internal.command.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.CommandRun;
import io.venation.cli.internal.text.NodeStatusText;
import io.venation.host.Invitation;
import io.venation.host.LedgerNodes;
import io.venation.host.NodePath;
import io.venation.host.Polling;
import io.venation.host.VenationNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.jr.ob.JSON;

/** Runs the commands at nodes whose firewalls pass only TCP. */
@Tag("long")
final class BlockedUdpTest extends LedgerNodes {
    private volatile boolean isOpen;

    private VenationNode launchBehind(final NodePath path, final String name, final Invitation invitation)
            throws IOException {
        final AtomicReference<VenationNode> node = new AtomicReference<>();
        node.set(launch(
                name,
                invitation,
                context -> path.apply(context, "127.0.0.1")
                        .statusFormat(status -> NodeStatusText.of(status, node.get(), _ -> {}))));
        return node.get();
    }

    private CommandRun run(final String node, final String... words) {
        return CommandRun.of(Stream.concat(Stream.of(words), Stream.of("--dir", folder.resolve(node) + ""))
                .toArray(String[]::new));
    }

    @Test
    void shouldNameTheNodesAndTheirPorts() throws Exception {
        try (NodePath founderPath = new NodePath((_, _) -> isOpen);
                NodePath otherPath = new NodePath((_, _) -> isOpen)) {
            final VenationNode founder = launchBehind(founderPath, "a", null);
            final VenationNode other = launchBehind(otherPath, "b", founder.invite(DAY_MS));
            final CommandRun put = run("b", "ledger", "put", "colour", "green");
            assertEquals(1, put.exitCode(), put::toString);
            assertTrue(put.err().contains("UDP is blocked between nodes, although TCP works"), put::toString);
            assertTrue(put.err().contains("127.0.0.1:" + founderPath.portRange()), put::toString);
            assertFalse(put.err().contains("recover"), put::toString);

            final String message = "UDP from " + founder.address() + " does not reach " + other.address()
                    + ", although TCP works. Allow UDP to its ports " + otherPath.portRange() + ", and the answers";
            final Map<String, Object> entry = Map.of(
                    "node", other.id().toString(),
                    "ports",
                            IntStream.range(otherPath.port(), otherPath.port() + PORT_COUNT)
                                    .boxed()
                                    .toList(),
                    "senders", List.of(founder.id().toString()),
                    "message", message);
            Polling.until(() ->
                    founder.blockedPorts().size() == 2 && other.blockedPorts().size() == 2);
            for (final String node : List.of("a", "b")) {
                final CommandRun status = run(node, "node", "status");
                assertTrue(status.out().contains("ledger: " + message + "\n"), status::toString);
                assertContains(entry, run(node, "node", "status", "--json"));
            }
            final CommandRun members = run("a", "ledger", "members");
            assertTrue(members.err().contains(message), members::toString);
            assertContains(entry, run("a", "ledger", "members", "--json"));

            isOpen = true;
            put(other, "shape", false);
            Polling.until(() ->
                    founder.blockedPorts().isEmpty() && other.blockedPorts().isEmpty());
        }
    }

    private static void assertContains(final Map<String, Object> entry, final CommandRun run) throws IOException {
        assertTrue(((List<?>) JSON.std.mapFrom(run.out()).get("blocked_udp")).contains(entry), run::toString);
    }
}
