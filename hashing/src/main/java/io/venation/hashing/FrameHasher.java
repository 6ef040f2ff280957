package io.venation.hashing;

import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.util.Objects;

/**
 * Hashes frames in memory segments, and checks every argument. An invalid argument causes an exception that names it,
 * before a kernel runs.
 *
 * <p>All segments must be off-heap, open and accessible to the calling thread. Outputs must be writable, and must not
 * overlap each other or the source. An output may lie between the frames of the source segment, as receipts do.
 *
 * <p>Do not close a segment, or truncate a file that is mapped to it, before the call returns. A native kernel would
 * crash the JVM.
 *
 * <p>One thread. Nothing is allocated after construction.
 */
public final class FrameHasher {
    private static final int FRAME_LENGTH = FrameKernels.FRAME_LENGTH;
    private static final int DIGEST_LENGTH = FrameKernels.DIGEST_LENGTH;

    private final FrameKernels kernels;

    /**
     * Creates a hasher.
     *
     * @param kernels kernels that only this hasher uses.
     */
    public FrameHasher(final FrameKernels kernels) {
        this.kernels = Objects.requireNonNull(kernels, "kernels");
    }

    /**
     * Computes the BLAKE3-256 digests of frames.
     *
     * @param source       the frames.
     * @param stride       bytes between frame starts, ≥ 0.
     * @param count        number of frames, ≥ 0.
     * @param digests      output segment.
     * @param digestStride bytes between digest starts, ≥ 32.
     */
    public void blake3(
            final MemorySegment source,
            final long stride,
            final int count,
            final MemorySegment digests,
            final long digestStride) {
        final long from = checkedSource(source, stride, FRAME_LENGTH, count);
        final long to = checkedOutput(digests, "digests", digestStride, "digestStride", DIGEST_LENGTH, count);
        checkApart(from, stride, FRAME_LENGTH, count, to, digestStride, DIGEST_LENGTH, "digests overlap source");
        kernels.blake3(from, stride, count, to, digestStride);
        Reference.reachabilityFence(source);
        Reference.reachabilityFence(digests);
    }

    /**
     * Computes the SHA3-256 digests of messages that have the same length.
     *
     * @param source       the messages.
     * @param stride       bytes between message starts, ≥ 0.
     * @param length       bytes of each message, ≥ 0.
     * @param count        number of messages, ≥ 0.
     * @param digests      output segment.
     * @param digestStride bytes between digest starts, ≥ 32.
     */
    public void sha3(
            final MemorySegment source,
            final long stride,
            final long length,
            final int count,
            final MemorySegment digests,
            final long digestStride) {
        checkNotNegative(length, "length");
        final long from = checkedSource(source, stride, length, count);
        final long to = checkedOutput(digests, "digests", digestStride, "digestStride", DIGEST_LENGTH, count);
        checkApart(from, stride, length, count, to, digestStride, DIGEST_LENGTH, "digests overlap source");
        kernels.sha3(from, stride, length, count, to, digestStride);
        Reference.reachabilityFence(source);
        Reference.reachabilityFence(digests);
    }

    /**
     * Computes the digest and the R96 digest of frames.
     *
     * @param rule            maps bytes to classes.
     * @param digestAlgorithm algorithm of the digests.
     * @param source          the frames.
     * @param stride          bytes between frame starts, ≥ 0.
     * @param count           number of frames, ≥ 0.
     * @param digests         output segment for the digests.
     * @param digestStride    bytes between digest starts, ≥ 32.
     * @param r96Digests      output segment for the R96 digests.
     * @param r96DigestStride bytes between R96 digest starts, ≥ 32.
     */
    public void identify(
            final R96Rule rule,
            final DigestAlgorithm digestAlgorithm,
            final MemorySegment source,
            final long stride,
            final int count,
            final MemorySegment digests,
            final long digestStride,
            final MemorySegment r96Digests,
            final long r96DigestStride) {
        Objects.requireNonNull(rule, "rule");
        Objects.requireNonNull(digestAlgorithm, "digestAlgorithm");
        final long from = checkedSource(source, stride, FRAME_LENGTH, count);
        final long to = checkedOutput(digests, "digests", digestStride, "digestStride", DIGEST_LENGTH, count);
        final long toR96 =
                checkedOutput(r96Digests, "r96Digests", r96DigestStride, "r96DigestStride", DIGEST_LENGTH, count);
        checkApart(from, stride, FRAME_LENGTH, count, to, digestStride, DIGEST_LENGTH, "digests overlap source");
        checkApart(
                from, stride, FRAME_LENGTH, count, toR96, r96DigestStride, DIGEST_LENGTH, "r96Digests overlap source");
        checkApart(
                to,
                digestStride,
                DIGEST_LENGTH,
                count,
                toR96,
                r96DigestStride,
                DIGEST_LENGTH,
                "r96Digests overlap digests");
        kernels.identify(rule, digestAlgorithm, from, stride, count, to, digestStride, toR96, r96DigestStride);
        Reference.reachabilityFence(source);
        Reference.reachabilityFence(digests);
        Reference.reachabilityFence(r96Digests);
    }

    /**
     * Returns the address of a segment, after checking that kernels may read it.
     *
     * @param segment the segment.
     * @param name    its name in error messages.
     * @return absolute address.
     */
    static long checkedAddress(final MemorySegment segment, final String name) {
        Objects.requireNonNull(segment, name);
        if (!segment.isNative()) {
            throw new IllegalArgumentException(name + "=" + segment + ": must be an off-heap segment");
        }
        if (!segment.scope().isAlive()) {
            throw new IllegalArgumentException(name + "=" + segment + ": the segment is closed");
        }
        if (!segment.isAccessibleBy(Thread.currentThread())) {
            throw new IllegalArgumentException(name + "=" + segment + ": only another thread may access the segment");
        }
        return segment.address();
    }

    private static long checkedSource(
            final MemorySegment source, final long stride, final long length, final int count) {
        final long address = checkedAddress(source, "source");
        checkNotNegative(count, "count");
        checkNotNegative(stride, "stride");
        checkSpan(source, "source", stride, length, count);
        return address;
    }

    private static long checkedOutput(
            final MemorySegment output,
            final String name,
            final long stride,
            final String strideName,
            final int length,
            final int count) {
        final long address = checkedAddress(output, name);
        if (output.isReadOnly()) {
            throw new IllegalArgumentException(name + "=" + output + ": the segment is read-only");
        }
        if (stride < length) {
            throw new IllegalArgumentException(strideName + "=" + stride + ": must be at least " + length);
        }
        checkSpan(output, name, stride, length, count);
        return address;
    }

    static void checkNotNegative(final long value, final String name) {
        if (value < 0) {
            throw new IllegalArgumentException(name + "=" + value + ": must be at least 0");
        }
    }

    /** Checks without overflow that (count − 1)·stride + length ≤ size. */
    private static void checkSpan(
            final MemorySegment segment, final String name, final long stride, final long length, final int count) {
        if (count == 0) {
            return;
        }
        final long size = segment.byteSize();
        final boolean fits = length <= size && (count == 1 || stride <= (size - length) / (count - 1));
        if (!fits) {
            throw new IllegalArgumentException(name + ".byteSize=" + size + ": too small for count=" + count
                    + " items of " + length + " bytes at stride=" + stride);
        }
    }

    /** Checks that no item of the first array overlaps an item of the second. The arrays may be interleaved. */
    private static void checkApart(
            final long first,
            final long firstStride,
            final long firstLength,
            final int count,
            final long second,
            final long secondStride,
            final long secondLength,
            final String message) {
        if (count == 0
                || firstLength == 0
                || first + (count - 1) * firstStride + firstLength <= second
                || second + (count - 1) * secondStride + secondLength <= first) {
            return;
        }
        for (int i = 0; i < count; i++) {
            final long item = second + i * secondStride;
            final long ended = item - first - firstLength;
            final long next = ended < 0 ? 0 : firstStride == 0 ? count : ended / firstStride + 1;
            if (next < count && first + next * firstStride < item + secondLength) {
                throw new IllegalArgumentException(message + ": item " + next + " and item " + i);
            }
        }
    }
}
