package io.venation.cli.internal.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.aeron.FreePort;
import io.venation.host.NodeContext;
import io.venation.host.NodeDirectory;
import io.venation.host.NodeStatus;
import io.venation.host.VenationNode;
import io.venation.receipt.Digest;
import io.venation.transfer.Turns;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Describes nodes that have lied, have sent invalid messages, or are suspected. */
final class NodeStatusTextTest {
    /** Returns what the status says about its own node. */
    private static Object problem(final NodeStatus real, final int groupCount) throws Exception {
        final Map<Digest, String> reason = Map.of(real.node(), "reason");
        final NodeStatus status = new NodeStatus(
                real.network(),
                real.node(),
                real.members(),
                real.latenciesNs(),
                real.problems(),
                groupCount > 2 ? reason : Map.of(),
                groupCount > 1 ? reason : Map.of(),
                groupCount > 0 ? reason : Map.of(),
                real.changes(),
                real.leader(),
                real.access(),
                real.stored(),
                real.messages(),
                real.counters());
        return Json.parse(NodeReport.class, NodeStatusText.of(status, samples -> {}))
                .nodes()
                .getFirst()
                .problem();
    }

    @Test
    void shouldNameTheWorstGroupOfANode(@TempDir final Path folder) throws Exception {
        try (VenationNode node = VenationNode.launch(new NodeContext(NodeDirectory.withoutPassword(folder.resolve("a")))
                .listen("127.0.0.1:" + FreePort.find(5)))) {
            Turns.until(() -> !node.status().join().members().isEmpty());
            final NodeStatus real = node.status().join();
            assertEquals(null, problem(real, 0));
            assertEquals("is suspected: reason", problem(real, 1));
            assertEquals("has sent invalid messages: reason", problem(real, 2));
            assertEquals("has lied: reason", problem(real, 3));
        }
    }
}
