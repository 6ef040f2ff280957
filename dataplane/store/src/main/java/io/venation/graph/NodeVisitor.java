package io.venation.graph;

import io.venation.graph.internal.FrameReference;
import io.venation.object.FrameFault;
import io.venation.receipt.Digest;

/** Receives the results of a {@code FrameWalk} or a {@code RootWalk}. Addresses are valid until the method returns. */
public interface NodeVisitor {
    /**
     * Receives each reference to a node.
     *
     * @param digest absolute address of the node's digest.
     * @param target the reference.
     * @return true to visit the node, unless the walk has already visited it; false to ignore the reference.
     */
    default boolean onReference(final long digest, final FrameReference target) {
        return true;
    }

    /**
     * Receives a valid node, before the references in it. The walk visits a node again only if another reference
     * requires other properties of it, or if the node is a leaf of an ordered map and has no references.
     *
     * @param digest absolute address of the node's digest.
     * @param frame  absolute address of a copy of the node.
     * @param node   the reference that has led to the node.
     */
    default void onNode(final long digest, final long frame, final FrameReference node) {}

    /**
     * Receives each reference to a chunk.
     *
     * @param digest absolute address of the chunk's digest.
     * @param length number of file bytes in the chunk.
     */
    default void onChunk(final long digest, final int length) {}

    /**
     * Receives a frame that is missing or invalid. The walk does not reach the frames below it.
     *
     * @param digest digest of the frame.
     * @param fault  the first broken rule.
     */
    void onDamage(Digest digest, FrameFault fault);
}
