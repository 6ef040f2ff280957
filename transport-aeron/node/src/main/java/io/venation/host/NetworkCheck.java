package io.venation.host;

import io.venation.object.FrameFault;
import io.venation.object.ObjectFault;
import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import java.util.Map;
import java.util.Set;

/** Contains the types with which {@link DistributedCAM#verify} reports on the frames of a network. */
public final class NetworkCheck {
    /** Receives the progress and the damage. */
    public interface Listener {
        /**
         * Receives the progress.
         *
         * @param frameCount number of the frames that were verified so far.
         */
        void onProgress(long frameCount);

        /**
         * Receives a frame that is lost or wrong.
         *
         * @param frame digest of the frame.
         * @param fault {@link ObjectFault#MISSING_FRAME} if no node that answers has an undamaged copy.
         * @param root  needs the frame. Others can need it too.
         */
        void onDamage(Digest frame, FrameFault fault, Digest root);
    }

    /**
     * The result.
     *
     * @param frameCount number of the reachable frames.
     * @param rootCount  number of the roots.
     * @param missing    by node: number of the frames that are missing or damaged on its disk.
     * @param silent     nodes that do not answer.
     */
    public record Result(long frameCount, int rootCount, Map<NodeId, Long> missing, Set<NodeId> silent) {}

    private NetworkCheck() {}
}
