package io.venation.cam.internal;

import io.venation.cam.Shard;
import io.venation.cam.ShardMap;
import io.venation.cam.internal.StoreMessage.Compare;
import io.venation.cam.internal.StoreMessage.Reconcile;
import io.venation.cam.internal.StoreMessage.WantFrames;
import io.venation.graph.internal.DigestSet;
import io.venation.receipt.Digest;
import io.venation.replica.internal.MalformedMessageException;
import io.venation.replica.internal.SetReconciler;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Copies the frames that a holder has missed. The holders of a shard compare the sum of its digests. Only if it differs, they find
 * the differences. One thread.
 */
final class ShardRepair {
    private static final int MESSAGE_LIMIT = 8_192;
    /** A missing frame can arrive in this time without a request. */
    private static final long WANT_MS = 2_000;

    private final StoreNode node;
    private final FrameHost frames;

    ShardRepair(final StoreNode node, final FrameHost frames) {
        this.node = node;
        this.frames = frames;
    }

    /** Compares the shards of this node with some of their other holders. */
    void compare(final Predicate<Digest> isOther) {
        final Digest self = node.host().self();
        final ShardMap map = node.state().map();
        for (int i = 0; i < map.shards().size(); i++) {
            final List<Digest> others = new ArrayList<>(map.holders(i));
            if (others.remove(self)) {
                final int shard = i;
                others.stream().filter(isOther).forEach(other -> node.send(other, new Compare(shard, sum(shard))));
            }
        }
    }

    private Digest sum(final int shard) {
        final ShardMap map = node.state().map();
        return frames.sum(slot -> map.shardOf(slot) == shard);
    }

    private boolean isShared(final Digest other, final int shard) {
        final List<Shard> shards = node.state().map().shards();
        return shard >= 0
                && shard < shards.size()
                && shards.get(shard).holders().containsAll(List.of(node.host().self(), other));
    }

    void onCompare(final Digest from, final Compare message) {
        if (isShared(from, message.shard()) && !message.sum().equals(sum(message.shard()))) {
            reconcile(from, message.shard(), null);
        }
    }

    void onReconcile(final Digest from, final Reconcile message) {
        if (isShared(from, message.shard())) {
            reconcile(from, message.shard(), message.ranges());
        }
    }

    /** Answers a message of the other holder, or begins if there is none. Requests the frames that this node lacks. */
    private void reconcile(final Digest other, final int shard, final byte[] ranges) {
        final List<Digest> missing = new ArrayList<>();
        final UnsafeBuffer answer = new UnsafeBuffer(new byte[MESSAGE_LIMIT]);
        try (DigestSet mine = set(node.framesOf(shard));
                SetReconciler reconciler =
                        new SetReconciler(mine, digest -> missing.add(Digest.read(digest)), MESSAGE_LIMIT)) {
            final int length = ranges == null
                    ? reconciler.begin(answer)
                    : reconciler.answer(new UnsafeBuffer(ranges), 0, ranges.length, answer);
            if (length > 0) {
                node.send(other, new Reconcile(shard, Arrays.copyOf(answer.byteArray(), length)));
            }
        } catch (final MalformedMessageException e) {
            return; // the next comparison begins again
        }
        // most of them are on their way from a user to both nodes
        node.host().after(WANT_MS, () -> want(other, missing, node.limitOf(shard)));
    }

    private static DigestSet set(final List<Digest> digests) {
        try (Arena arena = Arena.ofConfined()) {
            final long address = arena.allocate(Math.max(1L, digests.size()) * DigestSet.DIGEST_LENGTH, Long.BYTES)
                    .address();
            for (int i = 0; i < digests.size(); i++) {
                digests.get(i).write(address + (long) i * DigestSet.DIGEST_LENGTH);
            }
            return new DigestSet(address, digests.size());
        }
    }

    /**
     * Requests frames from another holder.
     *
     * @param other   holder.
     * @param digests of the frames. Those that this node has are left out.
     * @param limit   lowest sweep number of frames that are not garbage.
     */
    void want(final Digest other, final List<Digest> digests, final long limit) {
        final List<Digest> missing = digests.stream()
                .filter(frame -> !frames.contains(frame))
                .distinct()
                .limit(StoreMessage.FRAME_LIMIT)
                .toList();
        if (!missing.isEmpty()) {
            node.send(other, new WantFrames(limit, missing));
        }
    }
}
