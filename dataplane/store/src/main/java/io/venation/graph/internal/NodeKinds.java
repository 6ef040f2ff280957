package io.venation.graph.internal;

import io.venation.graph.RootKind;
import io.venation.object.FrameFault;
import io.venation.object.ObjectFault;
import io.venation.object.internal.ObjectNodes;
import io.venation.object.internal.ReferenceVisitor;
import io.venation.tree.internal.TreeNodes;

/**
 * Finds the references of nodes of all kinds.
 *
 * <pre>
 *   VF   level 1: chunks; above: VF                   nodes of files
 *   VD   level 0: VF, VD, VT roots; above: VD         nodes of directories
 *   VT   level 0: VF, VD, VT roots if the values      nodes of ordered maps
 *        are typed, otherwise nothing; above: VT
 * </pre>
 *
 * <p>Any thread. Allocates nothing.
 */
public final class NodeKinds {
    private NodeKinds() {}

    /**
     * Visits the references of a frame. Its first bytes determine its kind.
     *
     * @param frame   absolute address of 12,288 bytes that do not change during the call.
     * @param visitor receives each reference. It receives none if the frame is not a valid node.
     * @return the first fault, or a constant that {@link FrameFault#isNone is none}.
     */
    public static FrameFault references(final long frame, final ReferenceVisitor visitor) {
        return switch (RootKind.of(frame)) {
            case FILE, DIRECTORY -> ObjectNodes.references(frame, visitor);
            case TREE -> TreeNodes.references(frame, visitor);
            case FRAME -> ObjectFault.NOT_A_NODE;
        };
    }

    /**
     * Returns whether a valid node can have references.
     *
     * @param frame absolute address of 12,288 bytes.
     * @return false if the frame is not a node, or if it contains only data.
     */
    public static boolean hasReferences(final long frame) {
        return switch (RootKind.of(frame)) {
            case FILE -> ObjectNodes.isAboveOthers(frame);
            case DIRECTORY -> true;
            case TREE -> TreeNodes.hasReferences(frame);
            case FRAME -> false;
        };
    }
}
