package io.venation.seal.internal;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.C768Schedule;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Mechanism;
import io.venation.internal.WorkMemory;
import io.venation.nativehash.internal.NativeHash;
import io.venation.receipt.ReceiptFlyweight;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptLayout;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.util.Objects;

/**
 * Seals frames in place: writes the envelope and the receipt with both hashes, and zeroes the bytes after the payload.
 *
 * <p>With native kernels, one call does all this for up to 64 frames. With other kernels, this class writes the fields
 * and the kernels only hash.
 *
 * <p>Encoding a payload means appending zeroes to it, so decoding always returns the payload, and the sealer always
 * sets φ. One thread: the one that owns the kernels. Allocates nothing after its first call.
 */
public final class FrameSealer {
    private static final int NATIVE_LIMIT = 64;
    /** The largest number of frames in a call of {@link #sealHashed}. */
    public static final int HASHED_LIMIT = 16;

    private final FrameKernels kernels;
    private final Suite suite;
    private final int suiteByte;
    private final boolean onLink;
    private final boolean isNative;
    private final MemorySegment nativeLengths = Arena.ofAuto().allocate(NATIVE_LIMIT * Integer.BYTES, 64);
    private final WorkMemory histograms = new WorkMemory(HASHED_LIMIT * FrameKernels.HISTOGRAM_LENGTH);
    private final ReceiptFlyweight receipt = new ReceiptFlyweight();

    /**
     * Creates a sealer for one stream.
     *
     * @param kernels hash kernels of the calling thread.
     * @param suite   the hash functions of the stream
     * @param onLink  true to write the sequence into the envelope as link sequence, false to write 0
     */
    public FrameSealer(final FrameKernels kernels, final Suite suite, final boolean onLink) {
        this.kernels = Objects.requireNonNull(kernels, "kernels");
        this.suite = Objects.requireNonNull(suite, "suite");
        this.suiteByte = suite.toByte();
        this.onLink = onLink;
        isNative = kernels.mechanism() == Mechanism.NATIVE;
    }

    /**
     * Seals a batch of frames. Each payload must already be in place, {@link SealedFrameLayout#FRAME_OFFSET} bytes
     * after the start of its sealed frame.
     *
     * @param address        absolute address of the first sealed frame, any alignment.
     * @param stride         bytes from the start of one sealed frame to the next, ≥ {@link SealedFrameLayout#LENGTH}.
     * @param count          number of frames, ≥ 0. 16 frames use every lane of the widest kernel.
     * @param firstSequence  sequence of the first frame, 0..{@link C768Schedule#MAX_COUNTER} − count + 1. Each next
     *                       frame has the next sequence.
     * @param payloadLengths payload bytes of each frame, 0..12,288. The array has at least {@code count} elements.
     * @throws IllegalArgumentException if an argument is out of range. Nothing has been written then.
     */
    public void seal(
            final long address,
            final long stride,
            final int count,
            final long firstSequence,
            final int[] payloadLengths) {
        check(stride, count, firstSequence, payloadLengths);
        if (isNative) {
            for (int done = 0; done < count; done += NATIVE_LIMIT) {
                sealNatively(address + done * stride, stride, count, firstSequence, payloadLengths, done);
            }
            return;
        }
        for (int i = 0; i < count; i++) {
            final long sealedFrame = address + i * stride;
            final int payloadLength = payloadLengths[i];
            writeFields(sealedFrame, firstSequence + i, payloadLength);
            OffHeap.zero(
                    sealedFrame + SealedFrameLayout.FRAME_OFFSET + payloadLength, LatticeFrame.LENGTH - payloadLength);
        }
        final long firstReceipt = address + SealedFrameLayout.RECEIPT_OFFSET;
        kernels.identifyPadded(
                suite.rule(),
                suite.digestAlgorithm(),
                address + SealedFrameLayout.FRAME_OFFSET,
                stride,
                count,
                payloadLengths,
                firstReceipt + ReceiptLayout.DIGEST_OFFSET,
                stride,
                firstReceipt + ReceiptLayout.R96_DIGEST_OFFSET,
                stride);
    }

    /**
     * Seals complete frames whose digests are known. The caller has written each digest to its place in the receipt.
     * This method computes only the R96 digests.
     *
     * @param address       absolute address of the first sealed frame, any alignment.
     * @param stride        bytes from the start of one sealed frame to the next, ≥ {@link SealedFrameLayout#LENGTH}.
     * @param count         number of frames, 0..{@value #HASHED_LIMIT}.
     * @param firstSequence as in {@link #seal}.
     * @throws IllegalArgumentException if the count is out of range.
     */
    public void sealHashed(final long address, final long stride, final int count, final long firstSequence) {
        if (count < 0 || count > HASHED_LIMIT) {
            throw new IllegalArgumentException("count=" + count + " not in 0.." + HASHED_LIMIT);
        }
        for (int i = 0; i < count; i++) {
            writeFields(address + i * stride, firstSequence + i, LatticeFrame.LENGTH);
        }
        final long counts = histograms.address();
        kernels.r96Histograms(suite.rule(), address + SealedFrameLayout.FRAME_OFFSET, stride, count, counts);
        kernels.sha3(
                counts,
                FrameKernels.HISTOGRAM_LENGTH,
                FrameKernels.HISTOGRAM_LENGTH,
                count,
                address + SealedFrameLayout.RECEIPT_OFFSET + ReceiptLayout.R96_DIGEST_OFFSET,
                stride);
        Reference.reachabilityFence(histograms);
    }

    private void writeFields(final long sealedFrame, final long sequence, final int payloadLength) {
        OffHeap.putU8(sealedFrame + SealedFrameLayout.VERSION_OFFSET, SealedFrameLayout.VERSION);
        OffHeap.putU8(sealedFrame + SealedFrameLayout.KIND_OFFSET, SealedFrameLayout.KIND_LATTICE_FRAME);
        OffHeap.putU16(sealedFrame + SealedFrameLayout.FLAGS_OFFSET, 0);
        OffHeap.putU32(sealedFrame + SealedFrameLayout.RESERVED1_OFFSET, 0);
        OffHeap.putU64(sealedFrame + SealedFrameLayout.LINK_SEQUENCE_OFFSET, onLink ? sequence : 0);
        OffHeap.zero(sealedFrame + SealedFrameLayout.RESERVED2_OFFSET, SealedFrameLayout.RESERVED2_LENGTH);
        ReceiptRules.write(
                receipt.wrap(sealedFrame + SealedFrameLayout.RECEIPT_OFFSET), suiteByte, sequence, payloadLength);
    }

    private void sealNatively(
            final long address,
            final long stride,
            final int count,
            final long firstSequence,
            final int[] payloadLengths,
            final int done) {
        final int runLength = Math.min(NATIVE_LIMIT, count - done);
        final long lengths = nativeLengths.address();
        for (int i = 0; i < runLength; i++) {
            OffHeap.putU32(lengths + i * Integer.BYTES, payloadLengths[done + i]);
        }
        final int code =
                NativeHash.sealFrames(suiteByte, onLink, address, stride, runLength, firstSequence + done, lengths);
        Reference.reachabilityFence(nativeLengths);
        if (code != NativeHash.OK) {
            throw new IllegalStateException(
                    "code=" + code + ": the native kernel rejected valid arguments; this is a bug in Venation");
        }
    }

    private static void check(
            final long stride, final int count, final long firstSequence, final int[] payloadLengths) {
        if (stride < SealedFrameLayout.LENGTH) {
            throw new IllegalArgumentException("stride=" + stride + " not ≥ " + SealedFrameLayout.LENGTH);
        }
        if (count < 0 || count > payloadLengths.length) {
            throw new IllegalArgumentException("count=" + count + " not in 0.." + payloadLengths.length);
        }
        if (firstSequence < 0 || firstSequence > C768Schedule.MAX_COUNTER + 1 - count) {
            throw new IllegalArgumentException(
                    "firstSequence=" + firstSequence + " not in 0.." + (C768Schedule.MAX_COUNTER + 1 - count));
        }
        for (int i = 0; i < count; i++) {
            if (payloadLengths[i] < 0 || payloadLengths[i] > LatticeFrame.LENGTH) {
                throw new IllegalArgumentException(
                        "payloadLengths[" + i + "]=" + payloadLengths[i] + " not in 0.." + LatticeFrame.LENGTH);
            }
        }
    }
}
