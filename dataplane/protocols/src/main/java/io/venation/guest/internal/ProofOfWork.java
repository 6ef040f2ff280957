package io.venation.guest.internal;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.Relation;
import io.venation.hashing.FrameKernels;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import java.lang.foreign.Arena;
import java.lang.ref.Reference;

/**
 * Finds and checks proofs of work. A proof is a frame whose BLAKE3 digest begins with some zero bits. Its 12 parts are equal:
 *
 * <pre>
 *      0     8  nonce u64
 *      8    32  id of the network
 *     40    32  beacon: see io.venation.ledger.internal.Beacon
 *     72    32  id of the node
 *    104   920  zeros
 * </pre>
 *
 * <p>Each part is a chunk of BLAKE3, which hashes the chunks one by one and then combines the results. Because all chunks contain the
 * nonce, each attempt must hash the whole frame. If the nonce were in only one of them, each attempt would need 4 compressions instead of
 * 203, and a special program would be much faster than the kernels of this project.
 *
 * <p>One thread, that of the kernels.
 */
public final class ProofOfWork {
    /** Zero bits of a valid proof. On average, one core with AVX2 works for it for up to a minute. */
    public static final int ZERO_BITS = 23;
    /** Nonces for {@link #find} that fill all lanes of the kernels. */
    public static final int BATCH_COUNT = 16;
    /** Stands for a nonce that was not found. */
    public static final long NOT_FOUND = -1;

    private static final int PART_LENGTH = 1_024;
    private static final int NETWORK_OFFSET = Long.BYTES;
    private static final int BEACON_OFFSET = NETWORK_OFFSET + ReceiptLayout.DIGEST_LENGTH;
    private static final int NODE_OFFSET = BEACON_OFFSET + ReceiptLayout.DIGEST_LENGTH;

    static {
        Relation.holds(LatticeFrame.LENGTH == 12 * PART_LENGTH, "LENGTH == 12 * PART_LENGTH");
    }

    private final FrameKernels kernels;
    private final Digest network;
    private final int zeroBits;
    private final int batchCount;
    private final Arena arena = Arena.ofAuto();
    private final long frames;
    private final long digests;

    /**
     * Creates an object for one network.
     *
     * @param kernels    compute the digests.
     * @param network    id of the network.
     * @param zeroBits   of a valid proof, 0 to 63: {@link #ZERO_BITS}, except in tests.
     * @param batchCount nonces that {@link #find} tries: {@link #BATCH_COUNT}, or 1 for an object that only checks proofs.
     */
    public ProofOfWork(final FrameKernels kernels, final Digest network, final int zeroBits, final int batchCount) {
        this.kernels = kernels;
        this.network = network;
        this.zeroBits = zeroBits;
        this.batchCount = batchCount;
        frames = arena.allocate((long) batchCount * LatticeFrame.LENGTH, 64).address();
        digests = arena.allocate((long) batchCount * ReceiptLayout.DIGEST_LENGTH, Long.BYTES)
                .address();
    }

    /** Begins the proofs of a node with a beacon. */
    public void open(final Digest beacon, final Digest node) {
        for (int offset = 0; offset < batchCount * LatticeFrame.LENGTH; offset += PART_LENGTH) {
            network.write(frames + offset + NETWORK_OFFSET);
            beacon.write(frames + offset + BEACON_OFFSET);
            node.write(frames + offset + NODE_OFFSET);
        }
    }

    /**
     * Tries as many nonces as the constructor was told.
     *
     * @param first nonce to try, ≥ 0.
     * @return the first one that gives a valid proof, or {@link #NOT_FOUND}.
     */
    public long find(final long first) {
        hash(first, batchCount);
        long found = NOT_FOUND;
        for (int i = 0; i < batchCount && found == NOT_FOUND; i++) {
            found = isProof(i) ? first + i : NOT_FOUND;
        }
        Reference.reachabilityFence(arena);
        return found;
    }

    /**
     * Checks a proof.
     *
     * @param nonce from anywhere.
     * @return digest of the frame, or null if the proof is not valid.
     */
    public Digest check(final long nonce) {
        hash(nonce, 1);
        final Digest digest = isProof(0) ? Digest.read(digests) : null;
        Reference.reachabilityFence(arena);
        return digest;
    }

    private void hash(final long first, final int count) {
        for (int i = 0; i < count; i++) {
            for (int offset = 0; offset < LatticeFrame.LENGTH; offset += PART_LENGTH) {
                OffHeap.putU64(frames + (long) i * LatticeFrame.LENGTH + offset, first + i);
            }
        }
        kernels.blake3(frames, LatticeFrame.LENGTH, count, digests, ReceiptLayout.DIGEST_LENGTH);
    }

    private boolean isProof(final int index) {
        final long start = Long.reverseBytes(OffHeap.getU64(digests + (long) index * ReceiptLayout.DIGEST_LENGTH));
        return Long.numberOfLeadingZeros(start) >= zeroBits;
    }
}
