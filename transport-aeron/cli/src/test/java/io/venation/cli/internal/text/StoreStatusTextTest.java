package io.venation.cli.internal.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.venation.cam.Shard;
import io.venation.cam.ShardMap;
import io.venation.cam.ShardStatus;
import io.venation.cam.ShardStatus.Reason;
import io.venation.host.DiskUsage;
import io.venation.host.NodeStatus;
import io.venation.host.StoreStatus;
import io.venation.metrics.Samples;
import io.venation.node.Signature;
import io.venation.overlay.Member;
import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class StoreStatusTextTest {
    private static final List<Digest> NODES =
            IntStream.range(0, 4).mapToObj(i -> Digest.of((byte) i)).toList();
    private static final List<Digest> HOLDERS = NODES.subList(0, 3);
    private static final Shard UNCHANGED = new Shard(1, HOLDERS, null, null);

    private ShardMap map = ShardMap.first(3, HOLDERS);
    /** Each shard has 100 frames. */
    private final List<ShardStatus> shards = new ArrayList<>(
            Collections.nCopies(ShardMap.FIRST_SHARD_COUNT, new ShardStatus(UNCHANGED, 100, 0, 3, true, null)));

    private final SortedMap<Integer, Long> losses = new TreeMap<>();
    private final Set<Digest> drained = new HashSet<>();
    private List<Long> frameCounts = List.of();
    private long freeBytes = 500;
    private int nodeCount = 4;

    private NodeReport.Store format() {
        return StoreStatusText.of(new NodeStatus(
                NODES.getFirst(),
                NODES.getFirst(),
                List.of(new Member(NODES.getFirst(), "10.0.0.1:40920", "", 0, Signature.NONE, Member.State.ALIVE)),
                Map.of(),
                Map.of(),
                Map.of(),
                Map.of(),
                Map.of(),
                List.of(),
                null,
                null,
                new StoreStatus(
                        0,
                        0,
                        nodeCount,
                        map,
                        shards,
                        Map.of(
                                NODES.getFirst(),
                                new DiskUsage(
                                        1_000,
                                        freeBytes,
                                        frameCounts,
                                        Collections.nCopies(ShardMap.FIRST_SHARD_COUNT, 2L))),
                        losses,
                        drained,
                        600_000),
                List.of(),
                new Samples()));
    }

    private void assertText(final String summary, final String... warnings) {
        final NodeReport.Store store = format();
        assertEquals(summary, store.summary());
        assertEquals(List.of(warnings), store.warnings());
    }

    @Test
    void shouldTellThatAllFramesAreSafe() {
        assertText("4,800 frames, each on 3 nodes");
        assertFalse(Json.of(format()).contains("joining"));
    }

    @Test
    void shouldTellWhatIsCopied() {
        shards.set(7, new ShardStatus(UNCHANGED, 100, 100, 2, true, null));
        assertText(
                "100 of 4,800 frames are on fewer than 3 nodes. Others replace a node that has been gone for 10 min");
        shards.set(
                7,
                new ShardStatus(new Shard(2, HOLDERS, NODES.get(3), NODES.get(1)), 100, 1, 2, true, Reason.FEW_FRAMES));
        assertText("1 of 4,800 frames is on fewer than 3 nodes. Other nodes are copying 1 shard");
        final NodeReport.Shard shard = format().shards().get(7);
        assertEquals(NodeId.of(NODES.get(3)), shard.joining());
        assertEquals(NodeId.of(NODES.get(1)), shard.leaving());
        assertEquals("few frames", shard.reason());
    }

    @Test
    void shouldTellThatADrainedNodeIsEmpty() {
        drained.add(NODES.getFirst());
        assertText("4,800 frames, each on 3 nodes");
        map = ShardMap.first(3, NODES.subList(1, 4));
        frameCounts = List.of(0L, 1L); // it still returns this frame to the holders
        assertText("4,800 frames, each on 3 nodes");
        frameCounts = List.of(0L, 0L);
        assertText(
                "4,800 frames, each on 3 nodes",
                "10.0.0.1:40920 stores no frames any more. Exclude it: venation node remove 10.0.0.1:40920. Or use it"
                        + " again: venation node drain --cancel 10.0.0.1:40920");
    }

    @Test
    void shouldCountTheReadsOfEachShard() {
        final NodeReport.Shard shard = format().shards().get(7);
        assertEquals(2L, shard.reads());
    }

    @Test
    void shouldWarnOfProblemsThatNeedAnOperator() {
        shards.set(0, new ShardStatus(UNCHANGED, ShardStatus.UNKNOWN, 0, 0, false, null));
        shards.set(1, new ShardStatus(UNCHANGED, 100, 100, 1, false, null));
        losses.put(5, 0L);
        losses.put(6, 1_000L);
        freeBytes = 49;
        nodeCount = 2;
        assertText(
                "100 of 4,700 known frames are on fewer than 3 nodes",
                "1 shard cannot be read, because all its nodes are gone. Start them again",
                "2 shards cannot store files, because most of their nodes are gone. Start them again, or exclude lost ones"
                        + " for ever: venation node remove NODE",
                "only 2 nodes store frames. For 3 copies, start others: venation node start --store --join FILE",
                "the disk of 10.0.0.1:40920 has only 49 bytes left. Add a node, or free space: venation store rm, then"
                        + " venation store sweep",
                "2 shards can have lost frames, the last at 1970-01-01T00:00:01Z, because most of their nodes were lost."
                        + " Find the files: venation store verify --store HOST:PORT. If all are there, end this"
                        + " warning: venation store sweep --store HOST:PORT");
        final NodeReport.Shard shard = format().shards().get(6);
        assertEquals("1970-01-01T00:00:01Z", shard.lossTime());
    }
}
