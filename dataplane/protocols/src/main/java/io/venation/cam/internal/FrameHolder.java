package io.venation.cam.internal;

import io.venation.cam.DeduplicationNetwork;
import io.venation.cam.DeduplicationNetwork.Result;
import io.venation.cam.Shard;
import io.venation.cam.ShardMap;
import io.venation.cam.internal.StoreMessage.FramesStored;
import io.venation.cam.internal.StoreMessage.Offer;
import io.venation.cam.internal.StoreMessage.State;
import io.venation.cam.internal.StoreMessage.StoreFrames;
import io.venation.cam.internal.StoreMessage.WantFrames;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Stores the frames of the shards that a node holds. It remembers the highest sweep number with which each frame was offered.
 * One thread.
 */
final class FrameHolder {
    /** Most frames whose numbers are remembered. */
    private static final int SWEEP_LIMIT = 1 << 20;
    /** Most puts whose new frames are remembered. */
    private static final int PUT_LIMIT = 65_536;

    private final StoreNode node;
    private final FrameHost frames;
    private final long startNs;
    /** All frames have at least this number. At the start, no earlier offer had a higher one. */
    private long lowestSweep;
    /** By frame. Contains only numbers above {@link #lowestSweep}. */
    private final Map<Digest, Long> sweeps = new HashMap<>();
    /** By put: most frames that were missing when a message arrived. */
    private final Map<Long, Integer> newCounts = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(final Map.Entry<Long, Integer> eldest) {
            return size() > PUT_LIMIT;
        }
    };
    /** Whether frames are on their way from this node to their holders. */
    private boolean isReturning;
    /** Frames that their holders have, but that this node cannot free, because its disk has failed. */
    private final Set<Digest> returned = new HashSet<>();
    /** By shard that is changing: since when. */
    private final Map<Integer, Long> copies = new HashMap<>();

    FrameHolder(final StoreNode node, final FrameHost frames, final long lowestSweep) {
        this.node = node;
        this.frames = frames;
        this.lowestSweep = lowestSweep;
        startNs = node.host().nanoTime();
    }

    /** Returns the highest number with which a frame can have been offered. */
    long sweepOf(final Digest frame) {
        return Math.max(lowestSweep, sweeps.getOrDefault(frame, 0L));
    }

    /** Remembers the number of an offer. If there are too many, all frames get the highest number, and stay for one more sweep. */
    private void remember(final Offer offer) {
        if (offer.sweep() > lowestSweep) {
            sweeps.merge(offer.frame(), offer.sweep(), Math::max);
            if (sweeps.size() > SWEEP_LIMIT) {
                lowestSweep = node.state().sweep();
                sweeps.clear();
            }
        }
    }

    /** Forgets the numbers that no longer protect frames, after a sweep with this limit. */
    void forgetBelow(final long limit) {
        sweeps.values().removeIf(sweep -> sweep < limit);
    }

    /**
     * Returns whether this node may store frames for the sender. Both must know the same changes of these shards, and this node must know
     * the sweep.
     */
    private boolean isValid(final StoreFrames message) {
        final State state = node.state();
        if (message.version() > state.map().version()) {
            return false;
        }
        for (final Offer offer : message.frames()) { // a put has many
            final Shard shard = state.shardOf(offer.frame());
            if (offer.sweep() > state.sweep() || !node.isHolder(shard) || !node.isCurrent(shard, message.version())) {
                return false;
            }
        }
        return true;
    }

    private boolean hasAll(final List<Offer> offers) {
        for (final Offer offer : offers) {
            if (!frames.contains(offer.frame())) {
                return false;
            }
        }
        return true;
    }

    void onStoreFrames(final Digest from, final StoreFrames message) {
        if (!isValid(message)) {
            return; // the sender repeats it
        }
        final List<Digest> missing = new ArrayList<>();
        for (final Offer offer : message.frames()) {
            remember(offer);
            if (!frames.contains(offer.frame())) {
                missing.add(offer.frame());
            }
        }
        // after a start, this node does not know whether a frame is from an earlier message of the same put
        final boolean isYoung =
                node.host().nanoTime() - startNs < TimeUnit.MILLISECONDS.toNanos(DeduplicationNetwork.LIMIT_MS);
        final int newCount =
                newCounts.merge(message.put(), isYoung ? message.frames().size() : missing.size(), Math::max);
        if (missing.isEmpty()) {
            sign(from, message, newCount);
        } else if (message.isMarks() || frames.hasRoom(missing.size())) {
            frames.fetch(from, missing, () -> sign(from, message, newCount));
        }
    }

    /** Signs that all frames are on disk, unless the holders have changed in the meantime. */
    private void sign(final Digest from, final StoreFrames message, final int newCount) {
        if (isValid(message) && hasAll(message.frames())) {
            node.host()
                    .signer()
                    .sign(
                            message.statement(node.network(), newCount),
                            signature -> node.send(from, new FramesStored(message.put(), newCount, signature)));
        }
    }

    void onWantFrames(final Digest from, final WantFrames message) {
        final StoreFrames answer = message(
                node.host().random().nextLong(),
                message.frames().stream().filter(frame -> frames.contains(frame) && sweepOf(frame) >= message.limit()));
        if (!answer.frames().isEmpty()) {
            node.send(from, answer);
        }
    }

    /** Frees the shards that this node no longer holds, and copies those that another node joins. */
    void onState(final State state) {
        freeOthers();
        final List<Shard> shards = state.map().shards();
        for (int i = 0; i < shards.size(); i++) {
            final Shard shard = shards.get(i);
            if (!shard.isChanging()) {
                copies.remove(i);
            } else if (shard.holders().contains(node.host().self())
                    && !Long.valueOf(shard.since()).equals(copies.put(i, shard.since()))) {
                new ShardCopy(i, shard).next(0);
            }
        }
    }

    /** Frees all frames of other shards. Some can have arrived after the shard had changed. */
    void freeOthers() {
        if (!frames.knowsLedger()) {
            return;
        }
        final ShardMap map = node.state().map();
        final List<Digest> others =
                node.storedFrames(shard -> !node.isHolder(map.shards().get(shard)));
        if (map.isRecovered()) {
            others.removeAll(returnToHolders(others));
        }
        frames.free(others);
        others.forEach(sweeps::remove);
    }

    /**
     * Stores frames at their holders, and then frees them. After a recovery of the ledger, this node can be the only one that has them.
     *
     * @return the frames that this node must keep until then.
     */
    private Set<Digest> returnToHolders(final List<Digest> others) {
        final Set<Digest> kept = new HashSet<>(others);
        kept.removeIf(frame -> !frames.contains(frame)); // the holders cannot copy damaged frames
        kept.removeAll(returned);
        final List<Offer> next =
                kept.stream().limit(StoreMessage.FRAME_LIMIT).map(node::offer).toList();
        if (!isReturning && !next.isEmpty()) {
            isReturning = true;
            node.puts().put(next, false, result -> {
                isReturning = false;
                if (!(result instanceof Result.Failed)) {
                    final List<Digest> stored = next.stream()
                            .map(Offer::frame)
                            .filter(frame -> !node.isHolder(node.state().shardOf(frame)))
                            .toList();
                    frames.free(stored);
                    stored.stream().filter(frames::contains).forEach(returned::add);
                }
                freeOthers(); // continues with the others
            });
        }
        return kept;
    }

    /** A frame can be in the stream twice: it stays damaged until its new copy is durable. */
    private StoreFrames message(final long put, final Stream<Digest> offered) {
        return node.state()
                .message(put, false, offered.distinct().map(node::offer).toList());
    }

    /**
     * Copies a shard to the node that joins it. Puts after the start of the change need not be copied. If a frame is damaged here, the
     * joining node must get it from another holder before this one reports the shard.
     */
    private final class ShardCopy {
        private final int index;
        private final Shard shard;
        private final List<Digest> all;
        private final Set<Digest> damaged = new HashSet<>();
        /** Whether only damaged frames are left. */
        private boolean isLast;

        ShardCopy(final int index, final Shard shard) {
            this.index = index;
            this.shard = shard;
            all = node.storedFrames(each -> each == index);
        }

        private boolean isRunning() {
            final List<Shard> shards = node.state().map().shards();
            return index < shards.size() && shards.get(index).equals(shard);
        }

        void next(final int from) {
            if (!isRunning()) {
                return;
            }
            if (from == all.size() && !damaged.isEmpty()) {
                all.addAll(damaged);
                damaged.clear();
                isLast = true;
            }
            if (from == all.size()) {
                node.submit(
                        StoreCommand.copied(index, shard.since(), node.host().self()), result -> {});
                return;
            }
            final int to = Math.min(all.size(), from + StoreMessage.FRAME_LIMIT);
            final long put = node.host().random().nextLong();
            node.offers()
                    .offer(
                            put,
                            shard.joining(),
                            () -> isRunning()
                                    ? message(
                                            put, all.subList(from, to).stream().filter(this::isOffered))
                                    : null,
                            newCount -> next(to));
        }

        /** Leaves out the frames that a sweep has freed in the meantime, and postpones the damaged ones. */
        private boolean isOffered(final Digest frame) {
            final boolean isDamaged = frames.damaged().contains(frame);
            if (isDamaged && !isLast) {
                damaged.add(frame);
            }
            return isDamaged ? isLast : frames.contains(frame);
        }
    }
}
