package io.venation.seal;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Mechanism;
import io.venation.internal.WorkMemory;
import io.venation.nativehash.internal.NativeHash;
import io.venation.receipt.ReceiptFlyweight;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.seal.internal.ReceiptRules;
import java.lang.ref.Reference;
import java.util.Objects;

/**
 * Verifies sealed frames in place. It recomputes both hashes of all frames in one kernel call, checks every field of
 * envelope and receipt, and checks that all bytes after the payload are zero.
 *
 * <pre>
 *   term or ring (others may write)          local memory (only this object writes)
 *     envelope 32, receipt 128  ──copied──►    receipts()   64 × 128   checked after copying
 *     lattice frame 12,288      ──hashed──►    addresses()  64 × 32    the recomputed digests
 *                                              reason(i), payloadLength(i)
 * </pre>
 *
 * <p>Envelope and receipt are copied before they are checked, so that another process cannot change a field between
 * check and use. The lattice frame itself is not copied. With native kernels, one call does all the checks. With other
 * kernels, this class checks the fields.
 *
 * <p>The results are valid until the next call. One thread at a time uses a verifier and its kernels. To pass a
 * verifier to another thread, pass its kernels too. Allocates only at its first use.
 */
public final class FrameVerifier {
    /** The largest number of frames in one call. */
    public static final int MAX_COUNT = 64;
    /** Accepts any first sequence. Phase and cycle must still match the sequence in the receipt. */
    public static final long ANY_SEQUENCE = ReceiptRules.ANY_SEQUENCE;

    private static final int DIGEST_LENGTH = ReceiptLayout.DIGEST_LENGTH;
    private static final int REASONS_OFFSET = Long.BYTES;
    private static final int RECEIPTS_OFFSET = REASONS_OFFSET + MAX_COUNT;
    private static final int ADDRESSES_OFFSET = RECEIPTS_OFFSET + MAX_COUNT * ReceiptLayout.LENGTH;
    private static final int DIGESTS_OFFSET = ADDRESSES_OFFSET + MAX_COUNT * DIGEST_LENGTH;
    private static final int ENVELOPES_OFFSET = NativeHash.OUTCOME_LENGTH;

    private final FrameKernels kernels;
    private final Suite suite;
    private final int suiteByte;
    private final boolean isNative;
    private final WorkMemory memory = new WorkMemory(ENVELOPES_OFFSET + MAX_COUNT * SealedFrameLayout.ENVELOPE_LENGTH);
    private final int[] hashedLengths = new int[MAX_COUNT];
    private final ReceiptFlyweight receipt = new ReceiptFlyweight();

    /**
     * Creates a verifier for one stream.
     *
     * @param kernels hash kernels of the calling thread.
     * @param suite   the hash functions agreed for the stream. Frames with another suite are rejected.
     */
    public FrameVerifier(final FrameKernels kernels, final Suite suite) {
        this.kernels = Objects.requireNonNull(kernels, "kernels");
        this.suite = Objects.requireNonNull(suite, "suite");
        suiteByte = suite.toByte();
        isNative = kernels.mechanism() == Mechanism.NATIVE;
    }

    /**
     * Verifies a batch of frames.
     *
     * @param address       absolute address of the first sealed frame, any alignment.
     * @param stride        bytes from the start of one sealed frame to the next, ≥ {@link SealedFrameLayout#LENGTH}.
     * @param count         number of frames, 0..{@link #MAX_COUNT}.
     * @param firstSequence the expected sequence of the first frame, or {@link #ANY_SEQUENCE}. Each next frame must
     *                      have the next sequence.
     * @param onLink        true if the link sequence must equal the sequence, false if it must be 0.
     * @return a bit mask: bit i is set if frame i is valid.
     * @throws IllegalArgumentException if {@code stride}, {@code count} or {@code firstSequence} is out of range.
     */
    public long verify(
            final long address, final long stride, final int count, final long firstSequence, final boolean onLink) {
        check(stride, count, firstSequence);
        final long good = isNative
                ? verifyNatively(address, stride, count, firstSequence, onLink)
                : verifyHere(address, stride, count, firstSequence, onLink);
        Reference.reachabilityFence(memory);
        return good;
    }

    private long verifyNatively(
            final long address, final long stride, final int count, final long firstSequence, final boolean onLink) {
        final long outcome = memory.address();
        final int code = NativeHash.verifyFrames(suiteByte, onLink, address, stride, count, firstSequence, outcome);
        if (code != NativeHash.OK) {
            throw new IllegalStateException(
                    "code=" + code + ": the native kernel rejected valid arguments; this is a bug in Venation");
        }
        return OffHeap.getU64(outcome);
    }

    private long verifyHere(
            final long address, final long stride, final int count, final long firstSequence, final boolean onLink) {
        for (int i = 0; i < count; i++) {
            final long sealedFrame = address + i * stride;
            OffHeap.copy(sealedFrame, envelope(i), SealedFrameLayout.ENVELOPE_LENGTH);
            OffHeap.copy(
                    sealedFrame + SealedFrameLayout.RECEIPT_OFFSET,
                    receipts() + i * ReceiptLayout.LENGTH,
                    ReceiptLayout.LENGTH);
            hashedLengths[i] = lengthToHash(
                    sealedFrame + SealedFrameLayout.FRAME_OFFSET,
                    receipt.wrap(receipts() + (long) i * ReceiptLayout.LENGTH).payloadLength());
        }
        kernels.identifyPadded(
                suite.rule(),
                suite.digestAlgorithm(),
                address + SealedFrameLayout.FRAME_OFFSET,
                stride,
                count,
                hashedLengths,
                addresses(),
                DIGEST_LENGTH,
                memory.address() + DIGESTS_OFFSET,
                DIGEST_LENGTH);
        long good = 0;
        for (int i = 0; i < count; i++) {
            final long expectedSequence = firstSequence == ANY_SEQUENCE ? ANY_SEQUENCE : firstSequence + i;
            final RejectReason reason = reason(i, expectedSequence, onLink);
            OffHeap.putU8(memory.address() + REASONS_OFFSET + i, reason.code());
            if (reason == RejectReason.NONE) {
                good |= 1L << i;
            }
        }
        return good;
    }

    /**
     * Returns the reason why a frame of the last call was rejected.
     *
     * @param index number of the frame in the batch, 0 ≤ index &lt; count of the last call.
     * @return the first broken rule, or {@link RejectReason#NONE} if the frame is valid.
     */
    public RejectReason reason(final int index) {
        final int code = OffHeap.getU8(memory.address() + REASONS_OFFSET + Objects.checkIndex(index, MAX_COUNT));
        Reference.reachabilityFence(memory);
        return RejectReason.ofCode(code);
    }

    /**
     * Returns the payload length of a valid frame of the last call.
     *
     * @param index number of a frame whose bit was set.
     * @return bytes, 0..12,288.
     */
    public int payloadLength(final int index) {
        return (int) OffHeap.getU64(receipts() + index * ReceiptLayout.LENGTH + ReceiptLayout.PAYLOAD_LENGTH_OFFSET);
    }

    /**
     * Returns the recomputed digests of the last call.
     *
     * @return absolute address of {@link #MAX_COUNT} × 32 contiguous bytes. It is valid while this object is reachable.
     */
    public long addresses() {
        return memory.address() + ADDRESSES_OFFSET;
    }

    /**
     * Returns the receipts of the last call, in the copies that were checked.
     *
     * @return absolute address of {@link #MAX_COUNT} × 128 contiguous bytes. It is valid while this object is
     *     reachable.
     */
    public long receipts() {
        return memory.address() + RECEIPTS_OFFSET;
    }

    /** Frees the direct memory with the results now, instead of leaving it to the garbage collector. The verifier stays usable. */
    public void trim() {
        memory.trim();
    }

    private RejectReason reason(final int index, final long expectedSequence, final boolean onLink) {
        final RejectReason envelopeReason = envelopeReason(envelope(index));
        if (envelopeReason != RejectReason.NONE) {
            return envelopeReason;
        }
        final ReceiptFlyweight receipt = this.receipt.wrap(receipts() + index * ReceiptLayout.LENGTH);
        final RejectReason receiptReason = ReceiptRules.check(receipt, suiteByte, expectedSequence);
        if (receiptReason != RejectReason.NONE) {
            return receiptReason;
        }
        final long linkSequence = OffHeap.getU64(envelope(index) + SealedFrameLayout.LINK_SEQUENCE_OFFSET);
        if (linkSequence != (onLink ? receipt.sequence() : 0)) {
            return RejectReason.LINK_SEQUENCE;
        }
        if (!OffHeap.isSame(receipt.digest(), addresses() + index * DIGEST_LENGTH, DIGEST_LENGTH)) {
            return RejectReason.DIGEST;
        }
        if (!OffHeap.isSame(
                receipt.r96Digest(), memory.address() + DIGESTS_OFFSET + index * DIGEST_LENGTH, DIGEST_LENGTH)) {
            return RejectReason.R96_DIGEST;
        }
        if (hashedLengths[index] != receipt.payloadLength()) {
            return RejectReason.TAIL;
        }
        return RejectReason.NONE;
    }

    /**
     * Returns the payload length if only zeroes follow the payload, else the length of a frame. This one test decides both on the bytes to
     * hash and on {@link RejectReason#TAIL}, so a concurrent writer cannot make the two disagree.
     */
    private static int lengthToHash(final long frame, final long payloadLength) {
        final boolean isPadded = Long.compareUnsigned(payloadLength, LatticeFrame.LENGTH) < 0
                && OffHeap.isZero(frame + payloadLength, LatticeFrame.LENGTH - (int) payloadLength);
        return isPadded ? (int) payloadLength : LatticeFrame.LENGTH;
    }

    private static RejectReason envelopeReason(final long envelope) {
        if (OffHeap.getU8(envelope + SealedFrameLayout.VERSION_OFFSET) != SealedFrameLayout.VERSION) {
            return RejectReason.ENVELOPE_VERSION;
        }
        if (OffHeap.getU8(envelope + SealedFrameLayout.KIND_OFFSET) != SealedFrameLayout.KIND_LATTICE_FRAME) {
            return RejectReason.ENVELOPE_KIND;
        }
        if (OffHeap.getU16(envelope + SealedFrameLayout.FLAGS_OFFSET) != 0) {
            return RejectReason.ENVELOPE_FLAGS;
        }
        if (OffHeap.getU32(envelope + SealedFrameLayout.RESERVED1_OFFSET) != 0) {
            return RejectReason.ENVELOPE_RESERVED1;
        }
        if (!OffHeap.isZero(envelope + SealedFrameLayout.RESERVED2_OFFSET, SealedFrameLayout.RESERVED2_LENGTH)) {
            return RejectReason.ENVELOPE_RESERVED2;
        }
        return RejectReason.NONE;
    }

    private long envelope(final int index) {
        return memory.address() + ENVELOPES_OFFSET + index * SealedFrameLayout.ENVELOPE_LENGTH;
    }

    private static void check(final long stride, final int count, final long firstSequence) {
        if (stride < SealedFrameLayout.LENGTH) {
            throw new IllegalArgumentException("stride=" + stride + " not ≥ " + SealedFrameLayout.LENGTH);
        }
        if (count < 0 || count > MAX_COUNT) {
            throw new IllegalArgumentException("count=" + count + " not in 0.." + MAX_COUNT);
        }
        if (firstSequence < ANY_SEQUENCE) {
            throw new IllegalArgumentException("firstSequence=" + firstSequence + " not ≥ " + ANY_SEQUENCE);
        }
    }
}
