package io.venation.object.internal;

import static io.venation.object.internal.ObjectLayout.BODY_OFFSET;
import static io.venation.object.internal.ObjectLayout.DIGEST_LENGTH;
import static io.venation.object.internal.ObjectLayout.MAX_LEVEL;
import static io.venation.object.internal.ObjectLayout.REFERENCE_END_OFFSET;
import static io.venation.object.internal.ObjectLayout.REFERENCE_LENGTH;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.receipt.Digest;
import io.venation.store.FrameSink;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.util.Arrays;

/**
 * Holds the unfinished node of each level above 0 while an object is written.
 *
 * <p>A node ends when it is full, or after a child whose digest says so. A change to some children therefore leaves
 * most neighbouring nodes unchanged.
 *
 * <p>One thread. Allocates nothing after construction, except the value of the root.
 */
public final class NodeStack {
    /** Levels 1 to the highest, and one more that holds only the reference to a root of the highest level. */
    private static final int NODE_COUNT = MAX_LEVEL + 1;

    private final FrameSink store;
    private final int magic;
    private final MemorySegment memory =
            Arena.ofAuto().allocate((long) NODE_COUNT * LatticeFrame.LENGTH + DIGEST_LENGTH, 64);
    private final long nodes = memory.address();
    private final long nodeDigest = nodes + (long) NODE_COUNT * LatticeFrame.LENGTH;
    private final int[] counts = new int[NODE_COUNT + 1];
    private final long[] lengths = new long[NODE_COUNT + 1];
    private final boolean[] hasEnded = new boolean[NODE_COUNT + 1];

    public NodeStack(final FrameSink store, final int magic) {
        this.store = store;
        this.magic = magic;
    }

    /** Appends a child to the unfinished node of a level. */
    public void add(final int level, final long digest, final long length) {
        final long reference = ObjectLayout.referenceDigest(node(level), counts[level]++);
        lengths[level] = Math.addExact(lengths[level], length);
        OffHeap.copy(digest, reference, DIGEST_LENGTH);
        OffHeap.putU64(reference + REFERENCE_END_OFFSET, lengths[level]);
        if (counts[level] == ObjectLayout.MAX_REFERENCES
                || counts[level] > ObjectLayout.MIN_REFERENCES && ContentChunker.endsNode(digest)) {
            end(level);
        }
    }

    private void end(final int level) {
        final long node = node(level);
        final int used = BODY_OFFSET + counts[level] * REFERENCE_LENGTH;
        ObjectLayout.putHeader(node, magic, level, counts[level], lengths[level]);
        OffHeap.zero(node + used, LatticeFrame.LENGTH - used);
        store.put(node, LatticeFrame.LENGTH, 1, nodeDigest);
        final long length = lengths[level];
        counts[level] = 0;
        lengths[level] = 0;
        hasEnded[level] = true;
        add(level + 1, nodeDigest, length);
    }

    /**
     * Finishes all nodes and returns the root. The stack is empty afterwards.
     *
     * @param leastLevel lowest level that the root may have. Above it, a node with a single child is replaced by this
     *                   child.
     * @return the root.
     */
    public Digest finish(final int leastLevel) {
        int level = 1;
        while (hasEnded[level] || counts[level] > 1 || level <= leastLevel) {
            if (counts[level] > 0) {
                end(level);
            }
            hasEnded[level++] = false;
        }
        final Digest root = Digest.read(ObjectLayout.referenceDigest(node(level), 0));
        counts[level] = 0;
        lengths[level] = 0;
        Reference.reachabilityFence(this);
        return root;
    }

    /** Discards all unfinished nodes. */
    public void reset() {
        Arrays.fill(counts, 0);
        Arrays.fill(lengths, 0);
        Arrays.fill(hasEnded, false);
    }

    private long node(final int level) {
        return nodes + (long) (level - 1) * LatticeFrame.LENGTH;
    }
}
