package io.venation.sim.internal.cam;

import io.venation.cam.ShardMap;
import io.venation.frame.LatticeFrame;
import io.venation.receipt.Digest;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Simulates reads with a Zipf distribution. Each node reads as much as the others, and has a cache. */
final class ZipfReads {
    private static final int READS_PER_NODE = 2_000;
    private static final double EXPONENT = 0.99;

    private final RandomGenerator random;
    private final int cacheSize;
    /** By frame: the probability of this frame and the ones before it, up to a factor. */
    private final double[] sums;
    /** By frame. */
    private final int[] slots;
    /** By node: the frames in its cache. */
    private final BitSet[] cached;
    /** By node: the same frames. The oldest one is the next that the cache replaces. */
    private final int[][] cache;

    /** By node: index of the oldest frame. */
    private final int[] oldest;

    ZipfReads(final int frameCount, final int nodeCount, final int cacheSize, final RandomGenerator random) {
        this.random = random;
        this.cacheSize = cacheSize;
        slots = random.ints(frameCount, 0, LatticeFrame.LENGTH).toArray();
        sums = new double[frameCount];
        double sum = 0;
        for (int frame = 0; frame < frameCount; frame++) {
            sum += StrictMath.pow(frame + 1, -EXPONENT);
            sums[frame] = sum;
        }
        cached = IntStream.range(0, nodeCount).mapToObj(node -> new BitSet()).toArray(BitSet[]::new);
        oldest = new int[nodeCount];
        cache = new int[nodeCount][cacheSize];
        for (final int[] frames : cache) {
            Arrays.fill(frames, frameCount); // no frame
        }
    }

    /** Runs an interval, and passes the loads to the network. Returns how many reads each node has served. */
    Map<Digest, Long> run(final ShardNetwork network) {
        final ShardMap map = network.map();
        final long[] shardReads = new long[map.shards().size()];
        final Map<Digest, Long> served = new HashMap<>();
        network.members().forEach(node -> served.put(node.node(), 0L));
        for (int i = 0; i < READS_PER_NODE * cached.length; i++) {
            final int found = Arrays.binarySearch(sums, random.nextDouble(sums[sums.length - 1]));
            final int frame = found < 0 ? -1 - found : found;
            if (isMissing(i % cached.length, frame)) {
                final int shard = map.shardOf(slots[frame]);
                final List<Digest> holders = map.holders(shard);
                final int first = random.nextInt(holders.size());
                final Digest one = holders.get(first);
                final Digest other = holders.get((first + random.nextInt(1, holders.size())) % holders.size());
                served.merge(served.get(one) <= served.get(other) ? one : other, 1L, Long::sum);
                shardReads[shard]++;
            }
        }
        network.load(network.loads().next(0, Arrays.stream(shardReads).boxed().toList()));
        return served;
    }

    /** Returns whether the cache of a node lacks a frame, and adds it. */
    private boolean isMissing(final int node, final int frame) {
        if (cached[node].get(frame)) {
            return false;
        }
        if (cacheSize > 0) {
            cached[node].clear(cache[node][oldest[node]]);
            cache[node][oldest[node]] = frame;
            oldest[node] = (oldest[node] + 1) % cacheSize;
            cached[node].set(frame);
        }
        return true;
    }
}
