package io.venation.cli.internal.text;

import io.venation.cam.Shard;
import io.venation.cam.ShardMap;
import io.venation.cam.ShardStatus;
import io.venation.frame.LatticeFrame;
import io.venation.host.DiskUsage;
import io.venation.host.NodeStatus;
import io.venation.host.StoreStatus;
import io.venation.overlay.Member;
import io.venation.receipt.Digest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Formats the status of a network's store as a part of the JSON object that {@link NodeStatusText} makes. */
final class StoreStatusText {
    /** A disk is almost full if less than this part of it is free: 1 / {@value}. */
    private static final int FREE_PART = 20;

    private StoreStatusText() {}

    static NodeReport.Store of(final NodeStatus status) {
        final StoreStatus store = status.stored();
        if (store.map() == null) {
            return new NodeReport.Store("the node has not read the ledger yet", List.of(), null, null, null, null);
        }
        final long frameCount = store.shards().stream()
                .mapToLong(shard -> Math.max(0, shard.frameCount()))
                .sum();
        final long incompleteCount =
                store.shards().stream().mapToLong(ShardStatus::incompleteCount).sum();
        final List<List<List<Integer>>> slots = slots(store.map());
        final List<NodeReport.Shard> shards = IntStream.range(0, store.shards().size())
                .mapToObj(i -> shard(store, i, slots.get(i)))
                .toList();
        final String summary = summary(store, frameCount, incompleteCount);
        return new NodeReport.Store(
                summary, warnings(status), store.map().copies(), frameCount, incompleteCount, shards);
    }

    private static NodeReport.Shard shard(final StoreStatus store, final int index, final List<List<Integer>> slots) {
        final ShardStatus status = store.shards().get(index);
        final Shard shard = status.shard();
        final Long lossMs = store.losses().get(index);
        return new NodeReport.Shard(
                slots,
                status.frameCount() == ShardStatus.UNKNOWN ? null : status.frameCount(),
                new NodeReport.Health(status.incompleteCount(), status.runningCount(), status.isWritable()),
                NodeStatusText.ids(shard.holders()),
                NodeStatusText.id(shard.joining()),
                shard.isChanging() ? NodeStatusText.id(shard.leaving()) : null,
                shard.isChanging()
                        ? status.reason().name().toLowerCase(Locale.ROOT).replace('_', ' ')
                        : null,
                lossMs == null ? null : time(lossMs),
                readCount(store, index));
    }

    private static long readCount(final StoreStatus store, final int shard) {
        return store.disks().values().stream()
                .filter(disk ->
                        disk.readCounts().size() == store.shards().size()) // otherwise, the node knows another map
                .mapToLong(disk -> disk.readCounts().get(shard))
                .sum();
    }

    private static String time(final long ms) {
        return Instant.ofEpochMilli(ms).toString();
    }

    /** Returns the first and the last slot of each range, by shard. */
    private static List<List<List<Integer>>> slots(final ShardMap map) {
        final List<List<List<Integer>>> ranges = new ArrayList<>();
        map.shards().forEach(shard -> ranges.add(new ArrayList<>()));
        int first = 0;
        for (int slot = 1; slot <= LatticeFrame.LENGTH; slot++) {
            if (slot == LatticeFrame.LENGTH || map.shardOf(slot) != map.shardOf(first)) {
                ranges.get(map.shardOf(first)).add(List.of(first, slot - 1));
                first = slot;
            }
        }
        return ranges;
    }

    private static String summary(final StoreStatus store, final long frameCount, final long incompleteCount) {
        final int copies = store.map().copies();
        final long changing = store.shards().stream()
                .filter(shard -> shard.shard().isChanging())
                .count();
        final boolean isGone = store.shards().stream()
                .anyMatch(
                        shard -> shard.runningCount() < shard.shard().holders().size());
        final String next;
        if (changing > 0) {
            next = ". Other nodes are copying " + Amount.count(changing, "shard");
        } else if (isGone && store.nodeCount() >= copies) {
            next = ". Others replace a node that has been gone for " + duration(store.graceMs());
        } else {
            next = "";
        }
        final boolean isPart = store.shards().stream().anyMatch(shard -> shard.frameCount() == ShardStatus.UNKNOWN);
        final String all = Amount.frames(frameCount);
        final String frames = isPart ? all.replace(" frame", " known frame") : all;
        if (incompleteCount == 0) {
            return frames + (frameCount == 0 ? "" : ", each on " + copies + " nodes") + next;
        }
        return String.format(
                Locale.ROOT,
                "%,d of %s %s on fewer than %d nodes%s",
                incompleteCount,
                frames,
                incompleteCount == 1 ? "is" : "are",
                copies,
                next);
    }

    private static String duration(final long ms) {
        final long minutes = TimeUnit.MILLISECONDS.toMinutes(ms);
        return TimeUnit.MINUTES.toMillis(minutes) == ms ? minutes + " min" : ms / 1_000 + " s";
    }

    private static String their(final long count) {
        return count == 1 ? "its" : "their";
    }

    /** Returns the problems that need an operator, each with its remedy. */
    private static List<String> warnings(final NodeStatus status) {
        final StoreStatus store = status.stored();
        final List<String> warnings = new ArrayList<>();
        final long silent = store.shards().stream()
                .filter(shard -> shard.runningCount() == 0)
                .count();
        if (silent > 0) {
            warnings.add(Amount.count(silent, "shard") + " cannot be read, because all " + their(silent)
                    + " nodes are gone. Start them again");
        }
        final long refusing =
                store.shards().stream().filter(shard -> !shard.isWritable()).count();
        if (refusing > 0) {
            warnings.add(Amount.count(refusing, "shard") + " cannot store files, because most of " + their(refusing)
                    + " nodes are gone. Start them again, or exclude lost ones for ever: venation node remove NODE");
        }
        if (store.nodeCount() < store.map().copies()) {
            warnings.add("only " + store.nodeCount() + (store.nodeCount() == 1 ? " node stores" : " nodes store")
                    + " frames. For " + store.map().copies()
                    + " copies, start others: venation node start --store --join FILE");
        }
        for (final Member member : status.members()) {
            final DiskUsage disk = store.disks().get(member.node());
            if (disk != null && disk.freeBytes() < disk.totalBytes() / FREE_PART) {
                warnings.add("the disk of " + member.address() + " has only " + Amount.of(disk.freeBytes())
                        + " left. Add a node, or free space: venation store rm, then venation store sweep");
            }
        }
        for (final Member member : status.members()) {
            if (store.drained().contains(member.node()) && isEmpty(store, member.node())) {
                warnings.add(member.address() + " stores no frames any more. Exclude it: venation node remove "
                        + member.address() + ". Or use it again: venation node drain --cancel " + member.address());
            }
        }
        if (!store.losses().isEmpty()) {
            warnings.add(Amount.count(store.losses().size(), "shard") + " can have lost frames, the last at "
                    + time(Collections.max(store.losses().values()))
                    + ", because most of " + their(store.losses().size())
                    + " nodes were lost. Find the files: venation store verify --store HOST:PORT. If all are there, end this"
                    + " warning: venation store sweep --store HOST:PORT");
        }
        return warnings;
    }

    /** Returns whether a node has no shard and no frames. After a recovery of the ledger, it can be the only one with some frames. */
    private static boolean isEmpty(final StoreStatus store, final Digest node) {
        final DiskUsage disk = store.disks().get(node);
        return (disk == null || disk.frameCount() == 0)
                && store.map().shards().stream()
                        .noneMatch(shard -> shard.holders().contains(node) || node.equals(shard.joining()));
    }
}
