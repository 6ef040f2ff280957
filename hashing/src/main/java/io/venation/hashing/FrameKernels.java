package io.venation.hashing;

/**
 * Hashes whole frames of 12,288 bytes in batches. There is one implementation per {@link Mechanism}.
 *
 * <p><b>Arguments are not checked.</b> A wrong address crashes the JVM. {@link FrameHasher} computes the digests
 * with checks. Sources and outputs are absolute off-heap addresses and need no alignment. A stride is the distance in
 * bytes between the starts of two items. Outputs must not overlap inputs. A count is ≥ 0 and may have any size; 16
 * frames fill all lanes.
 *
 * <p><b>Constant time.</b> In BLAKE3 and SHA3-256, no branch and no memory address depends on a byte of the key or of
 * the input, with any mechanism. Only counts, strides, lengths and flags matter. A test checks this for keyed BLAKE3 in
 * C. The code that the JIT compiler generates from the Java kernels is not tested. R96 runs in constant time only on
 * the Vector API and in C with AVX-512. Other R96 kernels count in tables, so their memory addresses depend on the
 * frame's bytes.
 *
 * <p>One thread at a time, because an instance owns its scratch memory. Each thread gets its own instance from {@link
 * Kernels}. Nothing is allocated after construction.
 */
public interface FrameKernels {
    /** Bytes of a lattice frame. */
    int FRAME_LENGTH = 12_288;
    /** Bytes of a digest. */
    int DIGEST_LENGTH = 32;
    /** Bytes of a receipt (lattice model §6). */
    int RECEIPT_LENGTH = 128;
    /** Longest message of {@link #blake3Short} in bytes. */
    int SHORT_LIMIT = 1_024;

    /** Number of R96 classes. */
    int CLASS_COUNT = 96;
    /** Bytes of one R96 histogram: 96 u32 little-endian. */
    int HISTOGRAM_LENGTH = 4 * CLASS_COUNT;

    /**
     * Returns the technique with which these kernels are implemented.
     *
     * @return the mechanism.
     */
    Mechanism mechanism();

    /**
     * Returns the instruction set or the vector width that these kernels use.
     *
     * @return {@code avx512}, {@code avx2}, {@code neon} or {@code portable} for native kernels; {@code 512}, {@code
     *     256} or {@code 128} (bits) for vector kernels; {@code -} for scalar kernels.
     */
    String isa();

    /**
     * Computes the BLAKE3-256 digests of frames.
     *
     * @param source       address of the first frame.
     * @param stride       bytes between frame starts.
     * @param count        number of frames.
     * @param digests      address of the first digest.
     * @param digestStride bytes between digest starts.
     */
    void blake3(long source, long stride, int count, long digests, long digestStride);

    /**
     * Computes the keyed BLAKE3-256 digests of frames.
     *
     * @param key          address of the 32-byte key.
     * @param source       address of the first frame.
     * @param stride       bytes between frame starts.
     * @param count        number of frames.
     * @param digests      address of the first digest.
     * @param digestStride bytes between digest starts.
     */
    void blake3Keyed(long key, long source, long stride, int count, long digests, long digestStride);

    /**
     * Computes the BLAKE3 chaining values of consecutive full chunks (1,024 bytes each) of one message.
     *
     * @param source     address of the first chunk.
     * @param chunkCount number of chunks.
     * @param counter    index of the first chunk in its message.
     * @param keyWords   address of the 8 key words. For the plain hash these are the initialisation vector (IV).
     * @param flags      mode flags, which apply to every block.
     * @param values     address of the output, {@code chunkCount} × 32 bytes.
     */
    void blake3Chunks(long source, long chunkCount, long counter, long keyWords, int flags, long values);

    /**
     * Computes BLAKE3 parent nodes. The output may overwrite the input: {@code values == children} is allowed.
     *
     * @param children    address of the chaining values, {@code parentCount} × 64 bytes.
     * @param parentCount number of parents.
     * @param keyWords    address of the 8 key words.
     * @param flags       mode flags. The kernel adds PARENT.
     * @param values      address of the output, {@code parentCount} × 32 bytes.
     */
    void blake3Parents(long children, long parentCount, long keyWords, int flags, long values);

    /**
     * Computes one BLAKE3 compression with its full output. Short messages consist of a few.
     *
     * @param chainingValue address of the 8 input words.
     * @param block         address of the 64-byte block, padded with zeros.
     * @param blockLength   number of message bytes in the block, 0..64.
     * @param counter       index of the chunk or of the output block.
     * @param flags         all flags.
     * @param output        address of the output, 64 bytes.
     */
    default void blake3Compress(
            final long chainingValue,
            final long block,
            final int blockLength,
            final long counter,
            final int flags,
            final long output) {
        Blake3ScalarKernel.compress(chainingValue, block, blockLength, counter, flags, output, true);
    }

    /**
     * Computes the BLAKE3-256 digests of short messages, such as the nodes of a Merkle tree.
     *
     * @param source  address of the first message. Each other one follows the one before without a gap.
     * @param lengths address of a u32 for each message: its length, 0..1,024.
     * @param count   number of messages.
     * @param digests address of the output, {@code count} × 32 bytes.
     */
    void blake3Short(long source, long lengths, int count, long digests);

    /**
     * Computes the SHA3-256 digests (FIPS 202) of messages that have the same length, such as frames, histograms or
     * receipts.
     *
     * @param source       address of the first message.
     * @param stride       bytes between message starts.
     * @param length       bytes of each message.
     * @param count        number of messages.
     * @param digests      address of the first digest.
     * @param digestStride bytes between digest starts.
     */
    void sha3(long source, long stride, long length, int count, long digests, long digestStride);

    /**
     * Computes the digests of frames with the given algorithm.
     *
     * @param digestAlgorithm algorithm of the digests.
     * @param source          address of the first frame.
     * @param stride          bytes between frame starts.
     * @param count           number of frames.
     * @param digests         address of the first digest.
     * @param digestStride    bytes between digest starts.
     */
    default void digests(
            final DigestAlgorithm digestAlgorithm,
            final long source,
            final long stride,
            final int count,
            final long digests,
            final long digestStride) {
        switch (digestAlgorithm) {
            case BLAKE3 -> blake3(source, stride, count, digests, digestStride);
            case SHA3_256 -> sha3(source, stride, FRAME_LENGTH, count, digests, digestStride);
        }
    }

    /**
     * Computes the R96 histograms of frames: the number of bytes in each of the 96 classes.
     *
     * @param rule       maps bytes to classes.
     * @param source     address of the first frame.
     * @param stride     bytes between frame starts.
     * @param count      number of frames.
     * @param histograms address of the output, {@code count} × 384 bytes.
     */
    void r96Histograms(R96Rule rule, long source, long stride, int count, long histograms);

    /**
     * Computes the digest and the R96 digest of frames. This is faster than separate calls, because the second
     * algorithm finds the frames in the cache.
     *
     * @param rule            maps bytes to classes.
     * @param digestAlgorithm algorithm of the digests.
     * @param source          address of the first frame.
     * @param stride          bytes between frame starts.
     * @param count           number of frames.
     * @param digests         address of the first digest.
     * @param digestStride    bytes between digest starts.
     * @param r96Digests      address of the first R96 digest.
     * @param r96DigestStride bytes between R96 digest starts.
     */
    void identify(
            R96Rule rule,
            DigestAlgorithm digestAlgorithm,
            long source,
            long stride,
            int count,
            long digests,
            long digestStride,
            long r96Digests,
            long r96DigestStride);

    /**
     * Gives the same results as {@link #identify} for frames that end in zeroes. The Java kernels skip the zeroes; the C kernels do so only
     * when they seal and verify. The time depends on the lengths, and R96 may count in tables with any mechanism.
     *
     * @param rule            maps bytes to classes.
     * @param digestAlgorithm algorithm of the digests.
     * @param source          address of the first frame.
     * @param stride          bytes between frame starts.
     * @param count           number of frames.
     * @param payloadLengths  0..12,288 for each frame. All later bytes of the frame must be zero, or its digests are undefined.
     * @param digests         address of the first digest.
     * @param digestStride    bytes between digest starts.
     * @param r96Digests      address of the first R96 digest.
     * @param r96DigestStride bytes between R96 digest starts.
     */
    default void identifyPadded(
            final R96Rule rule,
            final DigestAlgorithm digestAlgorithm,
            final long source,
            final long stride,
            final int count,
            final int[] payloadLengths,
            final long digests,
            final long digestStride,
            final long r96Digests,
            final long r96DigestStride) {
        identify(rule, digestAlgorithm, source, stride, count, digests, digestStride, r96Digests, r96DigestStride);
    }

    /**
     * Computes the ids of receipts: SHA3-256 of {@code "HOLO-RECEIPT-1"} and the 128 bytes of the receipt (lattice
     * model §6).
     *
     * @param receipts address of the first receipt.
     * @param stride   bytes between receipt starts.
     * @param count    number of receipts.
     * @param ids      address of the output, {@code count} × 32 bytes.
     */
    void receiptIds(long receipts, long stride, int count, long ids);

    /**
     * Adds receipt ids to a receipt chain: {@code c_k = SHA3-256("HOLO-CHAIN-1" ‖ c_(k−1) ‖ k u64 ‖ id_k)} (lattice
     * model §6). The ids are processed one by one, because each step needs the result of the step before.
     *
     * @param ids        address of the ids, {@code count} × 32 bytes.
     * @param count      number of ids.
     * @param firstIndex k of the first id, which is the sequence of its frame + 1.
     * @param head       address of the 32-byte chain head, which is updated. It must not overlap the ids.
     */
    void receiptChain(long ids, int count, long firstIndex, long head);
}
