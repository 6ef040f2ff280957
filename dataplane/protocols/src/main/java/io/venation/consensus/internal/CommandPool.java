package io.venation.consensus.internal;

import io.venation.receipt.Digest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Contains the frames of commands that are not decided, and those of the latest decided blocks.
 *
 * <p>A member accepts {@value #NODE_LIMIT} undecided frames from a node, whatever keys have signed them. So no node can fill its disk. A
 * frame that is not decided within a minute is removed: an honest client sends its commands again. One thread.
 */
final class CommandPool {
    /** Most undecided frames of an honest node. */
    static final int SUBMIT_LIMIT = 64;
    /** Most undecided frames that a member accepts from a node. The node can know earlier that its last ones are decided. */
    private static final int NODE_LIMIT = 2 * SUBMIT_LIMIT;
    /** If so many frames are undecided, a node that is no member can have only one. An attacker can connect with many keys. */
    private static final int TOTAL_LIMIT = 8_192;

    private static final long LIFE_NS = TimeUnit.MINUTES.toNanos(1);
    /** Ids of decided frames, which can arrive again. */
    private static final int DECIDED_LIMIT = 16_384;

    /** An undecided frame: the node that has sent it, and when it has arrived. */
    private record Waiting(Digest from, long arrivedNs) {}

    /** All frames by id. */
    private final Map<Digest, CommandFrame> frames = new HashMap<>();
    /** Bytes of all frames. */
    private long length;
    /** By id, the oldest one first. */
    private final SequencedMap<Digest, Waiting> waiting = new LinkedHashMap<>();
    /** By node: the number of undecided frames that it has sent. */
    private final Map<Digest, Integer> counts = new HashMap<>();

    private final SequencedSet<Digest> decided = new LinkedHashSet<>();

    /** Returns whether a node can send another frame. */
    boolean hasSpace(final Digest from, final boolean isMember) {
        return count(from) < (isMember || waiting.size() < TOTAL_LIMIT ? NODE_LIMIT : 1);
    }

    /** Returns how many undecided frames a node has sent. */
    int count(final Digest from) {
        return counts.getOrDefault(from, 0);
    }

    /** Adds a frame. If it was decided before, a block contains it again. */
    void add(final Digest id, final CommandFrame frame, final Digest from, final long nowNs) {
        if (frames.put(id, frame) == null) {
            length += frame.entry().length;
        }
        if (!decided.contains(id) && waiting.putIfAbsent(id, new Waiting(from, nowNs)) == null) {
            counts.merge(from, 1, Integer::sum);
        }
    }

    /** Returns a frame, or null. */
    CommandFrame get(final Digest id) {
        return frames.get(id);
    }

    /** Returns the bytes of all frames. */
    long length() {
        return length;
    }

    /** Returns the bytes of the frames of a block that are here. */
    long length(final Block block) {
        return block.frames().stream()
                .map(frames::get)
                .filter(Objects::nonNull)
                .mapToLong(frame -> frame.entry().length)
                .sum();
    }

    private void removeFrame(final Digest id) {
        final CommandFrame removed = frames.remove(id);
        length -= removed == null ? 0 : removed.entry().length;
    }

    boolean isDecided(final Digest id) {
        return decided.contains(id);
    }

    /** Returns the id of the oldest undecided frame, or null. */
    Digest oldest() {
        return waiting.isEmpty() ? null : waiting.firstEntry().getKey();
    }

    boolean isWaiting(final Digest id) {
        return waiting.containsKey(id);
    }

    /** Returns when an undecided frame has arrived. */
    long arrivedNs(final Digest id) {
        return waiting.get(id).arrivedNs;
    }

    /** Returns the ids of the oldest undecided frames. */
    List<Digest> oldest(final int limit) {
        return waiting.keySet().stream().limit(limit).toList();
    }

    /** Returns whether this member needs a frame that another one has. */
    boolean lacks(final Digest id) {
        return !frames.containsKey(id) && !decided.contains(id);
    }

    /** Returns frames for the next block: the oldest ones that its ancestors do not contain. */
    List<Digest> next(final List<Block> ancestors) {
        final Set<Digest> used = framesOf(ancestors);
        return waiting.keySet().stream()
                .filter(id -> !used.contains(id))
                .limit(Block.FRAME_LIMIT)
                .toList();
    }

    private static Set<Digest> framesOf(final List<Block> blocks) {
        final Set<Digest> ids = new HashSet<>();
        blocks.forEach(block -> ids.addAll(block.frames()));
        return ids;
    }

    /** Notes that a frame is decided. It stays until {@link #remove}. */
    void decide(final Digest id) {
        stopWaiting(id);
        if (decided.add(id) && decided.size() > DECIDED_LIMIT) {
            decided.removeFirst();
        }
    }

    private void stopWaiting(final Digest id) {
        final Waiting removed = waiting.remove(id);
        if (removed != null) {
            counts.merge(removed.from, -1, (count, one) -> count == 1 ? null : count - 1);
        }
    }

    /** Removes the frames of old blocks, except those that later blocks contain again. */
    void remove(final List<Block> old, final List<Block> later) {
        final Set<Digest> used = old.isEmpty() ? Set.of() : framesOf(later);
        for (final Digest id : framesOf(old)) {
            if (!waiting.containsKey(id) && !used.contains(id)) {
                removeFrame(id);
            }
        }
    }

    /** Removes frames that wait for too long, except those that undecided blocks contain. */
    void expire(final long nowNs, final Supplier<List<Block>> undecided) {
        if (!waiting.isEmpty() && nowNs - waiting.firstEntry().getValue().arrivedNs > LIFE_NS) {
            removeWaiting(nowNs - LIFE_NS, undecided.get());
        }
    }

    /** Removes the undecided frames that have arrived up to a time, except those that some blocks contain. */
    void removeWaiting(final long lastNs, final List<Block> kept) {
        final Set<Digest> used = framesOf(kept);
        final List<Digest> old = waiting.entrySet().stream()
                .takeWhile(entry -> lastNs - entry.getValue().arrivedNs >= 0)
                .map(Map.Entry::getKey)
                .filter(id -> !used.contains(id))
                .toList();
        for (final Digest id : old) {
            stopWaiting(id);
            removeFrame(id);
        }
    }
}
