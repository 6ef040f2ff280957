package io.venation.host.internal.ledger;

import io.venation.graph.NodeVisitor;
import io.venation.graph.internal.FrameReference;
import io.venation.graph.internal.RootWalk;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.object.FrameFault;
import io.venation.receipt.Digest;
import io.venation.store.MappedFrameStore;
import io.venation.store.StoreView;
import java.util.function.LongConsumer;

/** Frees the frames of old states of the ledger. */
final class StateSweep {
    private StateSweep() {}

    /**
     * Frees all frames that are not reachable from a pinned state.
     *
     * @throws IllegalStateException if a frame is damaged. Nothing is freed then.
     */
    static void run(final MappedFrameStore store, final FrameKernels kernels) {
        store.sweep((view, reached) -> visit(view, kernels, reached));
    }

    private static void visit(final StoreView store, final FrameKernels kernels, final LongConsumer reached) {
        final RootWalk walk = new RootWalk(store, kernels, DigestAlgorithm.BLAKE3);
        for (final Digest root : store.roots().keySet()) {
            walk.walkNodes(root, new NodeVisitor() {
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
                    throw new IllegalStateException(
                            "frame " + digest + " of the ledger: " + fault.sentence() + ". Old states were not freed");
                }
            });
        }
    }
}
