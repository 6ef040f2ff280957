package io.venation.graph;

import io.venation.graph.internal.FrameReference;
import io.venation.graph.internal.FrameWalk;
import io.venation.object.FrameFault;
import io.venation.object.ObjectFault;
import io.venation.receipt.Digest;
import io.venation.store.StoreView;
import java.util.function.LongConsumer;

/**
 * Finds the frames that are reachable from the roots of a store, for its garbage collection:
 * {@code store.sweep(ReachableFrames::visit)}.
 */
public final class ReachableFrames implements NodeVisitor {
    private final LongConsumer reached;

    private ReachableFrames(final LongConsumer reached) {
        this.reached = reached;
    }

    /**
     * Visits the frames. Loads and verifies the nodes, but not the chunks.
     *
     * @param store   contains the roots.
     * @param reached receives the absolute address of each digest, some of them several times.
     * @throws IllegalStateException if a node is missing or damaged, because the frames below it are unknown.
     */
    public static void visit(final StoreView store, final LongConsumer reached) {
        final FrameWalk walk = new FrameWalk(
                (digest, target) -> store.copy(digest, target) ? ObjectFault.NONE : ObjectFault.MISSING_FRAME,
                new ReachableFrames(reached));
        for (final Digest root : store.roots().keySet()) {
            walk.begin(root, null);
            while (walk.hasNext()) {
                walk.step();
            }
        }
    }

    @Override
    public void onNode(final long digest, final long frame, final FrameReference node) {
        reached.accept(digest);
    }

    @Override
    public void onChunk(final long digest, final int length) {
        reached.accept(digest);
    }

    @Override
    public void onDamage(final Digest digest, final FrameFault fault) {
        throw new IllegalStateException("frame " + digest + ": " + fault.sentence()
                + ". The frames below it are unknown. Repair it: venation store verify --repair-from SOURCE");
    }
}
