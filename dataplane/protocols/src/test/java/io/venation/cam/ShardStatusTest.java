package io.venation.cam;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.cam.ShardStatus.Reason;
import io.venation.cam.internal.StoreLedger;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ShardStatusTest {
    private static final int SHARD = 7;

    private final List<Digest> nodes =
            IntStream.range(0, 4).mapToObj(i -> Digest.of((byte) i)).toList();
    private final Map<Digest, Long> capacities = new HashMap<>();
    private final Map<Digest, String> zones = new HashMap<>();
    private final Map<Digest, List<Long>> frameCounts = new HashMap<>();
    private ShardMap map = ShardMap.first(3, nodes.subList(0, 3));

    @BeforeEach
    void start() {
        for (final Digest node : nodes) {
            capacities.put(node, 1_000L);
            zones.put(node, "");
            count(node, 0);
        }
        nodes.subList(0, 3).forEach(node -> count(node, 10));
    }

    private void count(final Digest node, final long frames) {
        frameCounts.put(node, Collections.nCopies(map.shards().size(), frames));
    }

    /** Lets the last node join a shard. */
    private void change(final Digest leaving) {
        final List<Shard> shards = new ArrayList<>(map.shards());
        shards.set(SHARD, shards.get(SHARD).changing(2, nodes.getLast(), leaving));
        map = map.next(map.toFrame(), shards);
    }

    private ShardStatus status(final Digest... gone) {
        return ShardStatus.of(map, capacities, zones::get, node -> !Set.of(gone).contains(node), frameCounts)
                .get(SHARD);
    }

    private void assertFrames(final long frameCount, final long incompleteCount, final ShardStatus status) {
        assertEquals(frameCount, status.frameCount(), status::toString);
        assertEquals(incompleteCount, status.incompleteCount(), status::toString);
    }

    @Test
    void shouldCountTheFramesWithTooFewCopies() {
        assertFrames(10, 0, status());
        assertFrames(10, 10, status(nodes.get(1)));
        count(nodes.get(2), 6);
        assertFrames(10, 4, status());
        assertFrames(10, 10, status(nodes.get(1)));
        change(nodes.get(1));
        assertFrames(10, 10, status(nodes.get(1)));
        count(nodes.getLast(), 7);
        assertFrames(10, 4, status(nodes.get(1)));
    }

    @Test
    void shouldTrustAHolderThatHasToldNothing() {
        frameCounts.remove(nodes.get(0));
        frameCounts.put(nodes.get(1), List.of(3L)); // knows another map
        assertFrames(10, 0, status());
        frameCounts.remove(nodes.get(2));
        assertFrames(ShardStatus.UNKNOWN, 0, status());
        change(nodes.get(0));
        frameCounts.remove(nodes.getLast());
        count(nodes.get(2), 10);
        assertFrames(10, 10, status(nodes.get(0)));
    }

    @Test
    void shouldTellWhetherAMajorityRuns() {
        assertEquals(3, status().runningCount());
        assertEquals(true, status(nodes.get(0)).isWritable());
        assertEquals(false, status(nodes.get(0), nodes.get(1)).isWritable());
        assertEquals(0, status(nodes.get(0), nodes.get(1), nodes.get(2)).runningCount());
    }

    @Test
    void shouldTellWhyANodeJoins() {
        assertEquals(null, status().reason());
        final Digest leaving = nodes.get(0);
        change(leaving);
        assertEquals(Reason.FEW_FRAMES, status().reason());
        capacities.put(leaving, 10_000_000L); // the new node has a tiny disk
        map = map.joined(SHARD);
        final List<Shard> shards = new ArrayList<>(map.shards());
        shards.set(SHARD, shards.get(SHARD).changing(map.version() + 1, leaving, nodes.getLast()));
        map = map.next(map.toFrame(), shards);
        assertEquals(Reason.FEW_FRAMES, status().reason());
        capacities.put(leaving, 1_000L);
        assertEquals(Reason.BALANCE, status().reason());
        zones.put(leaving, "other");
        assertEquals(Reason.ZONE, status().reason());
        assertEquals(Reason.GONE, status(nodes.getLast()).reason());
        capacities.put(nodes.getLast(), StoreLedger.LOST);
        assertEquals(Reason.REMOVED, status(nodes.getLast()).reason());
    }

    @Test
    void shouldTellThatAShardHasTooFewHolders() {
        map = ShardMap.first(3, nodes.subList(0, 2));
        change(null);
        assertEquals(Reason.FEW_HOLDERS, status().reason());
        assertFrames(10, 10, status());
    }
}
