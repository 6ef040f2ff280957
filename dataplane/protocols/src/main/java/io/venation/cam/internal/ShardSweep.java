package io.venation.cam.internal;

import io.venation.cam.Shard;
import io.venation.cam.internal.StoreMessage.State;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Frees the frames that no root and no open upload needs. A node that begins a sweep also marks the wanted frames. Each holder then
 * frees the others, and completes its shards. One thread.
 */
final class ShardSweep {
    private final StoreNode node;
    private final FrameHost frames;
    private final ShardRepair repair;
    /** By shard: the last sweep that this node has completed since its start. */
    private final Map<Integer, State> swept = new HashMap<>();
    /** Number of the last sweep that this node has begun, or 0. The node marks its frames. */
    private long own;

    private boolean isMarking;
    /** The last marks that this node has submitted. */
    private StoreCommand submitted;

    ShardSweep(final StoreNode node, final FrameHost frames, final ShardRepair repair) {
        this.node = node;
        this.frames = frames;
        this.repair = repair;
    }

    void begin() {
        node.submit(StoreCommand.sweep(), sweep -> own = Math.max(own, sweep));
    }

    /** Returns the limit of the last sweep of a shard. If this node lacks a frame with a lower number, the frame is garbage. */
    long limitOf(final int shard) {
        return swept.containsKey(shard) ? swept.get(shard).limit() : 0;
    }

    private boolean isSwept(final int shard) {
        return swept.containsKey(shard)
                && swept.get(shard).sweep() == node.state().sweep();
    }

    private boolean isHolder(final int shard) {
        final List<Shard> shards = node.state().map().shards();
        return shard < shards.size()
                && shards.get(shard).holders().contains(node.host().self());
    }

    /** Returns whether this node has completed the latest sweep. */
    boolean isComplete() {
        for (int i = 0; i < node.state().map().shards().size(); i++) {
            if (isHolder(i) && !isSwept(i)) {
                return false;
            }
        }
        return true;
    }

    /** Continues the latest sweep. Call this method once a second. */
    void work() {
        final State state = node.state();
        if (state.marks() == null) {
            mark(state);
            return;
        }
        for (int i = 0; i < state.map().shards().size(); i++) {
            final int shard = i;
            if (!isHolder(shard)) {
                swept.remove(shard);
            } else if (!isSwept(shard)) {
                frames.marked(state.marks(), shard, marked -> sweep(state, shard, marked));
            }
        }
    }

    private void mark(final State state) {
        final int lastShard = state.map().shards().size() - 1;
        final boolean isSubmitted =
                submitted != null && submitted.number() == state.sweep() && submitted.shard() == lastShard;
        if (own == state.sweep() && !isMarking && !isSubmitted) {
            isMarking = true;
            frames.mark(state, marks -> {
                isMarking = false;
                final boolean isLatest = own == state.sweep(); // this node can have begun another sweep in the meantime
                if (marks != null && isLatest) {
                    submitted = StoreCommand.mark(state.sweep(), lastShard, marks);
                    node.submit(submitted, result -> {});
                }
            });
        }
    }

    /**
     * Frees the garbage of a shard. Then copies the wanted frames that this node lacks: a full disk has space for them only now. When it
     * has all of them, this node can refuse the other frames.
     */
    private void sweep(final State state, final int shard, final Set<Digest> marked) {
        if (node.state().sweep() != state.sweep() || !isHolder(shard) || isSwept(shard)) {
            return;
        }
        final List<Digest> garbage = node.storedFrames(each -> each == shard);
        garbage.removeIf(frame -> marked.contains(frame) || node.sweepOf(frame) >= state.limit());
        frames.free(garbage);
        final List<Digest> missing = new ArrayList<>(marked);
        missing.removeIf(frames::contains);
        if (!missing.isEmpty()) {
            final List<Digest> holders = new ArrayList<>(node.state().map().holders(shard));
            holders.remove(node.host().self());
            if (!holders.isEmpty()) {
                repair.want(holders.get(node.host().random().nextInt(holders.size())), missing, 0);
            }
            return; // the next call of work() continues
        }
        swept.put(shard, state);
        node.forgetBelow(state.limit());
    }
}
