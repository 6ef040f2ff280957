package io.venation.cam;

import io.venation.cam.internal.StoreLedger;
import io.venation.frame.LatticeFrame;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Describes the copies of a shard for an operator.
 *
 * @param shard           the holders, and the change in progress.
 * @param frameCount      number of its frames; {@link #UNKNOWN} if no node has told it.
 * @param incompleteCount number of frames with too few copies. A holder that does not run has no copy.
 * @param runningCount    number of holders that run.
 * @param isWritable      whether enough nodes run for a put.
 * @param reason          why a node joins the shard; null if none does.
 */
public record ShardStatus(
        Shard shard, long frameCount, long incompleteCount, int runningCount, boolean isWritable, Reason reason) {
    /** Stands for an unknown number of frames. */
    public static final long UNKNOWN = -1;

    /** A node has few frames if it uses less than this part of its disk, compared with the node that leaves the shard. */
    private static final double FEW = 0.5;

    /** Tells why a node joins a shard. */
    public enum Reason {
        /** The shard has fewer holders than it should have. */
        FEW_HOLDERS,
        /** The leaving node was removed from the network. */
        REMOVED,
        /** An operator wants to remove the leaving node: see {@code StoreCommand.drain}. */
        DRAINED,
        /** The leaving node does not run. */
        GONE,
        /** The leaving node is in the same zone as another holder. */
        ZONE,
        /** The joining node has few frames. It is probably new. */
        FEW_FRAMES,
        /** The nodes should use the same part of their disks. */
        BALANCE
    }

    /**
     * Describes all shards of a map.
     *
     * @param map         of the network.
     * @param capacities  from {@link StoreLedger#capacities}.
     * @param zones       returns the name of the place that a node shares with others.
     * @param isRunning   returns whether a node runs.
     * @param frameCounts by node: the number of its frames in each shard. A node that is missing here, or knows another number of
     *                    shards, counts as complete if it is a holder.
     * @return the shards, in the order of their numbers.
     */
    public static List<ShardStatus> of(
            final ShardMap map,
            final Map<Digest, Long> capacities,
            final Function<Digest, String> zones,
            final Predicate<Digest> isRunning,
            final Map<Digest, List<Long>> frameCounts) {
        final Map<Digest, Double> fills = fills(map, capacities);
        final List<ShardStatus> all = new ArrayList<>();
        for (int i = 0; i < map.shards().size(); i++) {
            final Shard shard = map.shards().get(i);
            final List<Digest> running =
                    shard.holders().stream().filter(isRunning).toList();
            final List<Digest> nodes = new ArrayList<>(running);
            if (shard.isChanging() && isRunning.test(shard.joining())) {
                nodes.add(shard.joining());
            }
            final List<Long> counts = new ArrayList<>();
            for (final Digest node : nodes) {
                final List<Long> told = frameCounts.getOrDefault(node, List.of());
                if (told.size() == map.shards().size()) {
                    counts.add(told.get(i));
                } else if (running.contains(node)) {
                    counts.add(Long.MAX_VALUE);
                }
            }
            final long frameCount = counts.stream()
                    .filter(count -> count < Long.MAX_VALUE)
                    .max(Long::compare)
                    .orElse(UNKNOWN);
            counts.sort(Collections.reverseOrder());
            final long completeCount = counts.size() < map.copies() ? 0 : counts.get(map.copies() - 1);
            all.add(new ShardStatus(
                    shard,
                    frameCount,
                    Math.max(0, frameCount - completeCount),
                    running.size(),
                    shard.hasMajority(nodes),
                    shard.isChanging() ? reason(shard, capacities, zones, isRunning, fills) : null));
        }
        return all;
    }

    /** Returns which part of its disk each node uses, in any unit. */
    private static Map<Digest, Double> fills(final ShardMap map, final Map<Digest, Long> capacities) {
        final Map<Digest, Double> fills = new HashMap<>();
        for (int slot = 0; slot < LatticeFrame.LENGTH; slot++) {
            for (final Digest holder : map.holders(map.shardOf(slot))) {
                fills.merge(holder, 1.0 / Math.max(1, capacities.getOrDefault(holder, 0L)), Double::sum);
            }
        }
        return fills;
    }

    /** Derives the reason of a change from the rules of {@code ReceiptSharding}, the most important one first. */
    private static Reason reason(
            final Shard shard,
            final Map<Digest, Long> capacities,
            final Function<Digest, String> zones,
            final Predicate<Digest> isRunning,
            final Map<Digest, Double> fills) {
        final Digest leaving = shard.leaving();
        if (leaving == null) {
            return Reason.FEW_HOLDERS;
        }
        if (capacities.getOrDefault(leaving, 0L) == StoreLedger.LOST) {
            return Reason.REMOVED;
        }
        if (capacities.getOrDefault(leaving, 0L) == StoreLedger.DRAINED) {
            return Reason.DRAINED;
        }
        if (!isRunning.test(leaving)) {
            return Reason.GONE;
        }
        final List<String> others = shard.holders().stream()
                .filter(holder -> !holder.equals(leaving))
                .map(zones)
                .toList();
        if (Collections.frequency(others, zones.apply(shard.joining()))
                < Collections.frequency(others, zones.apply(leaving))) {
            return Reason.ZONE;
        }
        return fills.getOrDefault(shard.joining(), 0.0) < FEW * fills.get(leaving) ? Reason.FEW_FRAMES : Reason.BALANCE;
    }
}
