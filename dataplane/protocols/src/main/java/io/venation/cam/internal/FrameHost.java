package io.venation.cam.internal;

import io.venation.cam.internal.StoreMessage.State;
import io.venation.receipt.Digest;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * Moves, reads and frees frames for a {@link StoreNode}, which handles only their digests. The frames that the node stores for
 * others are in a store of their own. All callbacks run on the thread of the node.
 */
public interface FrameHost {
    /** Returns whether a frame is on the disk of this node, also after a loss of power. */
    boolean contains(Digest frame);

    /** Returns the number of frames on the disk of this node. */
    long count();

    /** Returns whether the disk has space for more frames. Some space must remain for the marks of a sweep. */
    boolean hasRoom(int count);

    /**
     * Returns the frames on the disk of this node.
     *
     * @param slots selects them by {@link io.venation.frame.internal.LatticeCoordinates#placementSlot}.
     * @return a copy, in any order.
     */
    List<Digest> frames(IntPredicate slots);

    /** Returns the sum of the {@link #frames} in some slots. Each of the four words of the digests is added separately, modulo 2⁶⁴. */
    default Digest sum(final IntPredicate slots) {
        return frames(slots).stream().reduce(SlotDigests.ZERO, SlotDigests::plus);
    }

    /**
     * Returns the frames that this node has lost, because they were damaged on its disk. {@link #contains} and {@link #frames} leave them
     * out. The result contains a frame until it is stored again, or freed, or no other holder has it.
     */
    Set<Digest> damaged();

    /**
     * Copies frames to the disk of this node, and verifies them. Makes them durable at once. If another call is fetching a frame, both
     * calls share it.
     *
     * @param source node that has offered them.
     * @param frames that this node lacks.
     * @param then   runs in the end. If the source has failed, frames are missing.
     */
    void fetch(Digest source, List<Digest> frames, Runnable then);

    /** Frees frames on the disk of this node. */
    void free(Collection<Digest> frames);

    /**
     * Finds all frames that are reachable from the roots in the ledger. Writes their digests to an object in the network, with one
     * list for each shard.
     *
     * @param state of the ledger. A later one is also correct, unless it has another sweep number or more shards.
     * @param then  receives the digest of the object; null if a frame is missing.
     */
    void mark(State state, Consumer<Digest> then);

    /**
     * Reads a list that {@link #mark} has written.
     *
     * @param marks digest of the object.
     * @param shard number of the shard.
     * @param then  receives the digests. Never runs if a frame of the object is missing.
     */
    void marked(Digest marks, int shard, Consumer<Set<Digest>> then);

    /** Returns whether the node has read a current state of the ledger since its start. Its saved one can be from a backup. */
    default boolean knowsLedger() {
        return true;
    }

    /** Returns the highest number that {@link #recordSweep} has received, or 0. */
    default long recordedSweep() {
        return 0;
    }

    /** Records the number of a sweep beside the frames, before the node uses it. A restored state of the node can have a lower one. */
    default void recordSweep(final long sweep) {}
}
