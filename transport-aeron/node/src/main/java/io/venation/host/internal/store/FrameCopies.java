package io.venation.host.internal.store;

import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Copies frames from other nodes to the disk of this one. If several nodes offer a frame, only one of them sends it. One thread, that of
 * the {@link NetworkStore}.
 */
final class FrameCopies {
    private final FrameTransfers transfers;
    private final KeptFrames disk;
    /** By frame that is on its way: the calls that wait to learn whether it has arrived. */
    private final Map<Digest, List<Consumer<Boolean>>> waiting = new HashMap<>();

    private long count;

    FrameCopies(final FrameTransfers transfers, final KeptFrames disk) {
        this.transfers = transfers;
        this.disk = disk;
    }

    /** Returns how many frames this node has copied from others. */
    long count() {
        return count;
    }

    /** Returns how many frames are on their way. */
    int waitingCount() {
        return waiting.size();
    }

    /**
     * Copies a frame. If it is on its way from another node, waits for it, and only asks the source if it does not arrive.
     *
     * @param then runs in the end. If the source has failed, the frame is missing.
     */
    void copy(final Digest source, final Digest frame, final Runnable then) {
        if (disk.isWritten(frame)) {
            then.run();
            return;
        }
        final List<Consumer<Boolean>> others = waiting.get(frame);
        if (others != null) {
            others.add(hasArrived -> {
                if (hasArrived) {
                    then.run();
                } else {
                    copy(source, frame, then);
                }
            });
            return;
        }
        waiting.put(frame, new ArrayList<>(1));
        transfers.fetch(source, frame, bytes -> {
            if (bytes != null) {
                write(frame, bytes);
            }
            final List<Consumer<Boolean>> all = waiting.remove(frame);
            then.run();
            all.forEach(other -> other.accept(bytes != null));
        });
    }

    /** Writes a copy from another node to the disk. */
    void write(final Digest frame, final byte... bytes) {
        count++;
        disk.write(frame, bytes);
    }
}
