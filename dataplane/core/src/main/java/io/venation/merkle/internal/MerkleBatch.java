package io.venation.merkle.internal;

import io.venation.frame.internal.OffHeap;
import io.venation.hashing.FrameKernels;
import io.venation.merkle.InclusionProof;
import io.venation.merkle.MerkleHasher;
import io.venation.receipt.Digest;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * Computes a Merkle tree with BLAKE3 over entries that are all known at once. It has the hashes of a {@link MerkleTree}, but the
 * kernels compute several of them at a time, level by level.
 *
 * <p>One thread, that of the kernels.
 */
public final class MerkleBatch {
    private static final int DIGEST_LENGTH = FrameKernels.DIGEST_LENGTH;
    private static final int NODE_LENGTH = 1 + 2 * DIGEST_LENGTH;

    /** Messages in one call of the kernels. */
    private static final int CALL_COUNT = 32;

    private final FrameKernels kernels;
    private final MemorySegment memory =
            Arena.ofAuto().allocate(CALL_COUNT * (Integer.BYTES + (long) FrameKernels.SHORT_LIMIT), Long.BYTES);
    private final long lengths = memory.address();
    private final long messages = lengths + CALL_COUNT * Integer.BYTES;

    /** The hashes of all levels. The leaves come first, and the root last. */
    private MemorySegment hashes = MemorySegment.NULL;

    /** Number of entries. */
    private int size;

    /** Number of hashes that are computed. */
    private int hashCount;

    /** The messages that wait for the kernels: their number, and their length together. */
    private int waitingCount;

    private int waitingLength;

    /**
     * Creates a tree without entries.
     *
     * @param kernels of the calling thread.
     */
    public MerkleBatch(final FrameKernels kernels) {
        this.kernels = kernels;
    }

    /** Removes all entries. */
    public void clear() {
        size = 0;
        hashCount = 0;
        waitingCount = 0;
        waitingLength = 0;
    }

    /**
     * Adds an entry. After {@link #finish}, call {@link #clear} first.
     *
     * @param entry  contains the entry from index 0. The method copies it.
     * @param length in bytes.
     */
    public void add(final byte[] entry, final int length) {
        final long needed = (2L * size + Integer.SIZE) * DIGEST_LENGTH; // each level can have an additional hash
        if (hashes.byteSize() < needed) {
            hashes = Arena.ofAuto().allocate(2 * needed, Long.BYTES).copyFrom(hashes);
        }
        if (length < FrameKernels.SHORT_LIMIT) {
            OffHeap.put(addMessage(MerkleHasher.LEAF, 1 + length), entry, 0, length);
        } else {
            flush();
            MerkleHasher.blake3().leaf(Arrays.copyOf(entry, length)).write(address(hashCount++));
        }
        size++;
    }

    /**
     * Computes the tree. Call this method once, after at least one entry.
     *
     * @return the root.
     */
    public Digest finish() {
        flush();
        if (size == 0 || hashCount != size) {
            throw new IllegalStateException("size=" + size + ": the tree is empty or finished");
        }
        for (int count = size; count > 1; count = (count + 1) / 2) {
            addLevel(count);
        }
        return hash(hashCount - 1);
    }

    /** Computes the parents of the last hashes. A hash without a sibling moves up. */
    private void addLevel(final int count) {
        final int first = hashCount - count;
        for (int i = 0; i + 1 < count; i += 2) {
            OffHeap.copy(address(first + i), addMessage(MerkleHasher.NODE, NODE_LENGTH), 2 * DIGEST_LENGTH);
        }
        flush();
        if (count % 2 == 1) {
            OffHeap.copy(address(first + count - 1), address(hashCount++), DIGEST_LENGTH);
        }
    }

    /** Begins a message with its first byte, and returns the address for the others. */
    private long addMessage(final byte kind, final int length) {
        if (waitingCount == CALL_COUNT) {
            flush();
        }
        final long message = messages + waitingLength;
        OffHeap.putU8(message, kind);
        OffHeap.putU32(lengths + (long) waitingCount * Integer.BYTES, length);
        waitingCount++;
        waitingLength += length;
        return message + 1;
    }

    private void flush() {
        kernels.blake3Short(messages, lengths, waitingCount, address(hashCount));
        hashCount += waitingCount;
        waitingCount = 0;
        waitingLength = 0;
    }

    private long address(final int index) {
        return hashes.address() + (long) index * DIGEST_LENGTH;
    }

    private Digest hash(final int index) {
        final Digest hash = Digest.read(address(index));
        Reference.reachabilityFence(this);
        return hash;
    }

    /**
     * Returns the hash of an entry, after {@link #finish}.
     *
     * @param index of the entry.
     * @return the same as {@link MerkleHasher#leaf}.
     */
    public Digest leaf(final int index) {
        return hash(Objects.checkIndex(index, size));
    }

    /**
     * Creates a proof that an entry is at an index, after {@link #finish}.
     *
     * @param index of the entry.
     * @return the proof.
     */
    public InclusionProof inclusionProof(final int index) {
        final List<Digest> path = new ArrayList<>();
        int node = Objects.checkIndex(index, size);
        int first = 0;
        for (int count = size; count > 1; count = (count + 1) / 2) {
            if ((node ^ 1) < count) {
                path.add(hash(first + (node ^ 1)));
            }
            first += count;
            node /= 2;
        }
        return new InclusionProof(index, size, path);
    }
}
