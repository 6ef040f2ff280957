package io.venation.cli.internal.command.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.cli.CommandRun;
import io.venation.cli.Polling;
import io.venation.cli.internal.text.NodeStatusText;
import io.venation.host.Invitation;
import io.venation.host.NodeContext;
import io.venation.host.NodeDirectory;
import io.venation.host.NodeParts;
import io.venation.host.VenationNode;
import io.venation.host.internal.store.NetworkStore;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

/** Drains a node of a network, which runs in this process. */
@Timeout(180)
final class NodeDrainCommandTest {
    private static final int PORT_COUNT = 5;

    @TempDir
    private Path folder;

    private final List<VenationNode> nodes = new ArrayList<>();
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();

    private int copies = 3;

    @AfterEach
    void close() {
        nodes.forEach(VenationNode::close);
        assertEquals(List.of(), errors);
    }

    private void launch() throws IOException {
        final Path directory = folder.resolve(String.valueOf(nodes.size()));
        final Invitation invitation = nodes.isEmpty() ? null : nodes.getFirst().invite(TimeUnit.HOURS.toMillis(1));
        nodes.add(VenationNode.launch(new NodeContext(
                        new NodeDirectory(directory, new KeyDirectory(NodeDirectory.keysIn(directory), new char[0])))
                .manualLedgerMembers()
                .listen("127.0.0.1:" + FreePort.find(PORT_COUNT))
                .invitation(invitation)
                .statusFormat(status -> NodeStatusText.of(status, samples -> {}))
                .store()
                .copies(copies)
                .onError(errors::add)));
    }

    /** Runs a command with the key of the first node. */
    private CommandRun run(final String... words) {
        final List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--dir", folder.resolve("0").toString()));
        return CommandRun.of(all.toArray(String[]::new));
    }

    private Map<String, Object> status() throws IOException {
        final CommandRun status = run("node", "status", "--json");
        assertEquals(0, status.exitCode(), status::toString);
        return JSON.std.mapFrom(status.out());
    }

    /** Returns how many shards a node stores, or is copying. */
    private long shardCount(final VenationNode node) throws IOException {
        final String id = node.id().toString();
        final Object shards = ((Map<?, ?>) status().get("store")).get("shards");
        return shards == null
                ? 0
                : ((List<?>) shards)
                        .stream()
                                .map(shard -> (Map<?, ?>) shard)
                                .filter(shard -> ((List<?>) shard.get("holders")).contains(id)
                                        || id.equals(shard.get("joining")))
                                .count();
    }

    @Test
    @Tag("slow")
    void shouldNotRemoveTheLastHolderOfFrames() throws Exception {
        copies = 1;
        launch();
        launch();
        final VenationNode holder = nodes.getLast();
        final NetworkStore store = NodeParts.store(nodes.getFirst());
        Polling.until(() -> store.isLastHolder(holder.id().digest(), _ -> true));
        final CommandRun refused = run("node", "remove", holder.address());
        assertEquals(1, refused.exitCode(), refused::toString);
        assertTrue(refused.err().contains("Copy them first: venation node drain"), refused::toString);
    }

    @Test
    void shouldMoveAllFramesToOtherNodes() throws Exception {
        for (int i = 0; i < 3; i++) {
            launch();
        }
        final VenationNode drained = nodes.get(1);
        final Path file = Files.write(folder.resolve("file"), new byte[500_000]);
        final CommandRun put =
                run("store", "put", file.toString(), "--store", nodes.getFirst().address());
        assertEquals(0, put.exitCode(), put::toString);
        Polling.until(() -> shardCount(drained) >= 48 && shardCount(nodes.get(2)) >= 48);
        final CommandRun refused = run("node", "drain", drained.address());
        assertEquals(1, refused.exitCode(), refused::toString);
        assertTrue(
                refused.err().contains(": must keep its frames, because they need 3 other nodes, and only 2 run."),
                refused::toString);
        assertEquals(1, run("node", "drain", "127.0.0.1:1").exitCode());
        assertEquals(48, shardCount(drained));

        launch();
        // the first node does not know the new one at once
        final CommandRun done = Polling.until(
                () -> run("node", "drain", drained.address()), run -> !run.err().contains("only 2 run"));
        assertEquals(0, done.exitCode(), done::toString);
        assertEquals(0, drained.status().join().stored().frameCount());
        assertEquals(0, shardCount(drained));
        assertEquals(48, shardCount(nodes.get(3)));
        Polling.until(() -> run("node", "status").out().contains(drained.address() + " stores no frames any more"));

        final CommandRun cancelled = run("node", "drain", drained.address(), "--cancel", "--json");
        assertEquals(0, cancelled.exitCode(), cancelled::toString);
        assertEquals(false, JSON.std.mapFrom(cancelled.out()).get("drained"));
        Polling.until(() -> shardCount(drained) > 0);
    }
}
