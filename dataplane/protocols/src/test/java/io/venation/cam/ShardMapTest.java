package io.venation.cam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.LatticeFrame;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ShardMapTest {
    private static final List<Digest> NODES = IntStream.range(0, 200)
            .mapToObj(i -> Digest.of((byte) i, (byte) (i >> 8)))
            .toList();

    private static ShardMap changing(final ShardMap map, final int shard, final Digest joining, final Digest leaving) {
        final List<Shard> shards = new ArrayList<>(map.shards());
        shards.set(shard, shards.get(shard).changing(map.version() + 1, joining, leaving));
        return map.next(map.toFrame(), shards);
    }

    /** Returns a map with most shards and many nodes. */
    private static ShardMap large() {
        final byte[] slots = new byte[LatticeFrame.LENGTH];
        final List<Shard> shards = new ArrayList<>();
        for (int i = 0; i < slots.length; i++) {
            slots[i] = (byte) i;
        }
        for (int i = 0; i < ShardMap.SHARD_LIMIT; i++) {
            final int first = i * 7 % 196;
            shards.add(new Shard(2, NODES.subList(first, first + 3), NODES.get(first + 3), NODES.get(first + 1)));
        }
        return ShardMap.first(3, NODES.subList(0, 1)).next(slots, shards);
    }

    @Test
    void shouldFindTheHoldersOfAFrame() {
        final ShardMap map = ShardMap.first(3, NODES.subList(0, 3));
        assertEquals(48, map.shards().size());
        assertEquals(0, map.shardOf(255));
        assertEquals(47, map.shardOf(12_287));
        // the digest is the big-endian number 256 · 5 + 1
        final Digest digest = Digest.parse("0".repeat(60) + "0501");
        assertEquals(5, map.shardOf(digest));
        assertEquals(NODES.subList(0, 3), map.holders(map.shardOf(digest)));
    }

    @Test
    void shouldNeedAMajorityOnBothSidesOfAChange() {
        final List<Digest> nodes = NODES.subList(0, 4);
        final ShardMap first = ShardMap.first(3, nodes.subList(0, 3));
        final ShardMap joining = changing(first, 7, nodes.get(3), nodes.get(0));
        final Shard shard = joining.shards().get(7);
        assertEquals(nodes.subList(0, 3), shard.holders());
        assertEquals(nodes.subList(1, 4), shard.nextHolders());
        assertTrue(shard.hasMajority(List.of(nodes.get(1), nodes.get(2))));
        assertFalse(shard.hasMajority(List.of(nodes.get(0), nodes.get(1))));
        assertFalse(shard.hasMajority(List.of(nodes.get(1), nodes.get(3))));
        assertTrue(shard.hasMajority(List.of(nodes.get(0), nodes.get(1), nodes.get(3))));

        assertEquals(
                new Shard(2, nodes.subList(1, 4), null, null),
                joining.joined(7).shards().get(7));
        assertEquals(
                new Shard(2, nodes.subList(0, 3), null, null),
                joining.cancelled(7).shards().get(7));
        assertEquals(3, joining.joined(7).version());
        assertThrows(IllegalArgumentException.class, () -> joining.joined(8));
    }

    @Test
    void shouldDecodeAnEncodedMap() {
        final ShardMap first = ShardMap.first(3, NODES.subList(0, 1));
        for (final ShardMap map : List.of(first, changing(first, 7, NODES.get(3), null), large())) {
            final ShardMap decoded = ShardMap.parse(map.toFrame(), map.toBytes());
            assertEquals(map, decoded);
            assertEquals(map.hashCode(), decoded.hashCode());
        }
    }

    @Test
    void shouldFitTheHoldersOfAllShardsIntoAFrame() {
        assertTrue(large().toBytes().length <= LatticeFrame.LENGTH, () -> "length=" + large().toBytes().length);
    }

    @Test
    void shouldRefuseOtherBytes() {
        final ShardMap map = large();
        final byte[] frame = map.toFrame();
        final byte[] bytes = map.toBytes();
        assertThrows(IllegalArgumentException.class, () -> ShardMap.parse(new byte[3], bytes));
        assertThrows(IllegalArgumentException.class, () -> ShardMap.parse(new byte[LatticeFrame.LENGTH], bytes));
        for (int length = 0; length < bytes.length; length += 131) {
            final byte[] cut = Arrays.copyOf(bytes, length);
            assertThrows(IllegalArgumentException.class, () -> ShardMap.parse(frame, cut));
        }
        final SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 200; i++) {
            final byte[] changed = bytes.clone();
            changed[random.nextInt(i % 2 == 0 ? 16 : changed.length)] = (byte) random.nextInt();
            try {
                ShardMap.parse(frame, changed).toBytes();
            } catch (final IllegalArgumentException e) {
                assertFalse(e.getMessage().isEmpty());
            }
        }
    }
}
