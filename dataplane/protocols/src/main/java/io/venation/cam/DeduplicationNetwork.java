package io.venation.cam;

import io.venation.cam.internal.StoreMessage;
import io.venation.cam.internal.StoreMessage.Offer;
import io.venation.cam.internal.StoreMessage.State;
import io.venation.cam.internal.StoreMessage.StoreFrames;
import io.venation.cam.internal.StoreNode;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Stores frames on several nodes. A put goes to all holders, and a majority of them must sign that the frames are on their disks.
 * Each node stores a frame once.
 *
 * <p>One thread, that of the node.
 */
public final class DeduplicationNetwork {
    /** Longest time of a put. */
    public static final long LIMIT_MS = 30_000;

    /** Tells what has become of a put. */
    public sealed interface Result {
        /** A majority of the holders had all frames on disk when the put reached them. */
        record Duplicate() implements Result {}

        /**
         * The frames are durable.
         *
         * @param copies  each frame is on the disks of at least so many holders.
         * @param holders that should store each frame.
         */
        record Stored(int copies, int holders) implements Result {}

        /**
         * Too few holders have answered in time. Some can have the frames. Repeat the put.
         *
         * @param silent nodes that have not answered. Empty if this node does not know the shard map yet.
         */
        record Failed(List<Digest> silent) implements Result {}
    }

    private final class Put {
        private final long id = node.host().random().nextLong();
        private final List<Offer> frames;
        private final boolean isMarks;
        private final Consumer<Result> then;
        private final Map<Digest, List<Offer>> batches = new HashMap<>();
        /** By node that has signed: how many frames were new. */
        private final Map<Digest, Integer> signed = new HashMap<>();

        private Set<Shard> shards = Set.of();

        Put(final List<Offer> frames, final boolean isMarks, final Consumer<Result> then) {
            this.isMarks = isMarks;
            this.frames = frames;
            this.then = then;
        }

        /** Offers the frames to their holders. Begins again if the holders have changed. */
        void offer(final State state) {
            final ShardMap map = state.map();
            final Set<Shard> current = new LinkedHashSet<>();
            final Map<Integer, Set<Digest>> nodes = new HashMap<>(); // by number of the shard
            for (final Offer offer : frames) {
                nodes.computeIfAbsent(map.shardOf(offer.frame()), number -> {
                    final Shard shard = map.shards().get(number);
                    current.add(shard);
                    final Set<Digest> all = new LinkedHashSet<>(shard.holders());
                    all.addAll(shard.nextHolders());
                    return all;
                });
            }
            if (current.equals(shards)) {
                return;
            }
            shards = current;
            signed.clear();
            batches.clear();
            for (final Offer offer : frames) {
                for (final Digest each : nodes.get(map.shardOf(offer.frame()))) {
                    batches.computeIfAbsent(each, key -> new ArrayList<>()).add(offer);
                }
            }
            batches.forEach((holder, batch) -> {
                final StoreFrames message = state.message(id, isMarks, batch);
                node.offers().offer(id, holder, () -> puts.contains(this) ? message : null, newCount -> {
                    signed.put(holder, newCount);
                    check();
                });
            });
        }

        private void check() {
            if (!puts.contains(this) || !shards.stream().allMatch(shard -> node.isStored(shard, signed.keySet()))) {
                return;
            }
            final Set<Digest> unchanged = new HashSet<>(signed.keySet());
            unchanged.removeIf(holder -> signed.get(holder) > 0);
            if (shards.stream().allMatch(shard -> shard.hasMajority(unchanged))) {
                finish(new Result.Duplicate());
                return;
            }
            Result.Stored fewest = null;
            for (final Shard shard : shards) {
                final int copies = (int)
                        shard.holders().stream().filter(signed::containsKey).count();
                if (fewest == null || copies < fewest.copies()) {
                    fewest = new Result.Stored(copies, shard.holders().size());
                }
            }
            finish(fewest);
        }

        void fail() {
            final List<Digest> silent = new ArrayList<>(batches.keySet());
            silent.removeAll(signed.keySet());
            finish(new Result.Failed(silent));
        }

        private void finish(final Result result) {
            if (puts.remove(this)) {
                then.accept(result);
            }
        }
    }

    private final StoreNode node;
    private final Set<Put> puts = new LinkedHashSet<>();

    public DeduplicationNetwork(final StoreNode node) {
        this.node = node;
    }

    /**
     * Stores frames. This node must provide them until the result.
     *
     * @param sweep   number of the upload, the result of {@code StoreCommand.open}.
     * @param isMarks whether the frames are the marks of this sweep, which full nodes store too.
     * @param frames  1 to {@value StoreMessage#FRAME_LIMIT}.
     * @param then    receives the result, within 30 s.
     */
    public void put(final long sweep, final boolean isMarks, final List<Digest> frames, final Consumer<Result> then) {
        if (frames.isEmpty() || frames.size() > StoreMessage.FRAME_LIMIT) {
            throw new IllegalArgumentException(
                    "frames=" + frames.size() + ": must be from 1 to " + StoreMessage.FRAME_LIMIT);
        }
        put(frames.stream().distinct().map(frame -> new Offer(frame, sweep)).toList(), isMarks, then);
    }

    /** Stores frames that have sweep numbers already. */
    public void put(final List<Offer> offers, final boolean isMarks, final Consumer<Result> then) {
        final Put put = new Put(offers, isMarks, then);
        puts.add(put);
        if (node.state() != null) {
            put.offer(node.state());
        }
        node.host().after(LIMIT_MS, put::fail);
    }

    /** Begins the puts again whose holders have changed. */
    public void onState(final State state) {
        List.copyOf(puts).forEach(put -> put.offer(state));
    }
}
