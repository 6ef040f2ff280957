package io.venation.hashing;

import io.venation.nativehash.internal.NativeHash;
import io.venation.nativehash.internal.NativeLibrary;

/** Implements {@link FrameKernels} in C, with one JNI call per method. */
final class NativeFrameKernels implements FrameKernels {
    private final String isa;

    /**
     * Loads the native library if it is not loaded yet.
     *
     * @throws UnsatisfiedLinkError if the library is not available. Its cause contains the reason.
     */
    public NativeFrameKernels() {
        NativeLibrary.ensureAvailable();
        isa = NativeLibrary.isaName(NativeHash.isa());
    }

    @Override
    public Mechanism mechanism() {
        return Mechanism.NATIVE;
    }

    @Override
    public String isa() {
        return isa;
    }

    @Override
    public void blake3(
            final long source, final long stride, final int count, final long digests, final long digestStride) {
        check(NativeHash.blake3Frames(source, stride, count, 0, digests, digestStride));
    }

    @Override
    public void blake3Keyed(
            final long key,
            final long source,
            final long stride,
            final int count,
            final long digests,
            final long digestStride) {
        check(NativeHash.blake3Frames(source, stride, count, key, digests, digestStride));
    }

    @Override
    public void blake3Chunks(
            final long source,
            final long chunkCount,
            final long counter,
            final long keyWords,
            final int flags,
            final long values) {
        check(NativeHash.blake3Chunks(source, chunkCount, counter, keyWords, flags, values));
    }

    @Override
    public void blake3Parents(
            final long children, final long parentCount, final long keyWords, final int flags, final long values) {
        check(NativeHash.blake3Parents(children, parentCount, keyWords, flags, values));
    }

    @Override
    public void blake3Compress(
            final long chainingValue,
            final long block,
            final int blockLength,
            final long counter,
            final int flags,
            final long output) {
        check(NativeHash.blake3Compress(chainingValue, block, blockLength, counter, flags, output));
    }

    @Override
    public void blake3Short(final long source, final long lengths, final int count, final long digests) {
        check(NativeHash.blake3Short(source, lengths, count, digests));
    }

    @Override
    public void sha3(
            final long source,
            final long stride,
            final long length,
            final int count,
            final long digests,
            final long digestStride) {
        check(NativeHash.sha3Messages(source, stride, length, count, digests, digestStride));
    }

    @Override
    public void r96Histograms(
            final R96Rule rule, final long source, final long stride, final int count, final long histograms) {
        check(NativeHash.r96Histograms(rule.id(), source, stride, count, histograms));
    }

    @Override
    public void identify(
            final R96Rule rule,
            final DigestAlgorithm digestAlgorithm,
            final long source,
            final long stride,
            final int count,
            final long digests,
            final long digestStride,
            final long r96Digests,
            final long r96DigestStride) {
        check(NativeHash.identify(
                rule.id(),
                digestAlgorithm.id(),
                source,
                stride,
                count,
                digests,
                digestStride,
                r96Digests,
                r96DigestStride));
    }

    @Override
    public void receiptIds(final long receipts, final long stride, final int count, final long ids) {
        check(NativeHash.receiptIds(receipts, stride, count, ids));
    }

    @Override
    public void receiptChain(final long ids, final int count, final long firstIndex, final long head) {
        check(NativeHash.receiptChain(ids, count, firstIndex, head));
    }

    private static void check(final int code) {
        if (code != NativeHash.OK) {
            throw new IllegalArgumentException("code=" + code + ": the native kernel rejected an argument");
        }
    }
}
