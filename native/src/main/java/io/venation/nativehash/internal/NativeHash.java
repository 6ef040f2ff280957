package io.venation.nativehash.internal;

/**
 * Declares the JNI functions of the C kernels. Only this class and {@link SystemCipher} declare {@code native} methods.
 *
 * <p>Call {@link NativeLibrary#ensureAvailable()} before the first call. Any thread may call these methods. They
 * allocate nothing and keep no pointer to the arguments.
 *
 * <p><b>The caller checks the addresses.</b> A wrong address crashes the JVM. Each address is an absolute memory
 * address and needs no alignment, unless its description names one. Outputs must not overlap inputs. A stride is the
 * distance in bytes between the starts of two items. A frame has 12,288 bytes.
 *
 * <p>The kernels return {@link #OK} or {@link #BAD_ARGUMENT}. After {@code BAD_ARGUMENT}, nothing has been written.
 */
public final class NativeHash {
    /** The call succeeded. */
    public static final int OK = 0;
    /** An argument is outside its range: an unknown rule or flag, or a negative count. */
    public static final int BAD_ARGUMENT = -1;

    /** Instruction set: portable C11. */
    public static final int ISA_PORTABLE = 0;
    /** Instruction set: AVX2 (x86-64). */
    public static final int ISA_AVX2 = 1;
    /** Instruction set: AVX-512 F, BW, DQ, VL (x86-64). */
    public static final int ISA_AVX512 = 2;
    /** Instruction set: Advanced SIMD (aarch64). */
    public static final int ISA_NEON = 3;

    /** Size in bytes of the results of {@link #verifyFrames}. */
    public static final int OUTCOME_LENGTH = 8 + 64 * (1 + 128 + 32 + 32);

    private NativeHash() {}

    /**
     * Returns the instruction set that the kernels use.
     *
     * @return one of the {@code ISA_*} constants.
     */
    public static native int isa();

    /**
     * Returns the instruction sets that both this CPU and this library support.
     *
     * @return a bit mask: bit i is set if the {@code ISA_*} constant i is supported.
     */
    public static native int supportedIsas();

    /**
     * Selects the instruction set for the whole process. Used by tests and for {@code VENATION_ISA}.
     *
     * @param isa one of the {@code ISA_*} constants.
     * @return {@link #OK}, or {@link #BAD_ARGUMENT} if the CPU or the library does not support it.
     */
    public static native int selectIsa(int isa);

    /**
     * Computes the BLAKE3-256 digests of frames.
     *
     * @param source       address of the first frame.
     * @param stride       bytes from one frame's start to the next.
     * @param count        number of frames, ≥ 0.
     * @param key          address of the 32-byte key for keyed hashing, or 0 for the plain hash.
     * @param digests      address of the first 32-byte digest.
     * @param digestStride bytes from one digest's start to the next.
     * @return {@link #OK} or {@link #BAD_ARGUMENT}.
     */
    public static native int blake3Frames(
            long source, long stride, int count, long key, long digests, long digestStride);

    /**
     * Computes the BLAKE3 chaining values of consecutive full chunks (1,024 bytes each) of one message.
     *
     * @param source     address of the first chunk.
     * @param chunkCount number of chunks, ≥ 0.
     * @param counter    index of the first chunk in its message.
     * @param keyWords   address of the 8 little-endian key words. For the plain hash these are the initialisation
     *                   vector (IV).
     * @param flags      mode flags (KEYED_HASH, DERIVE_KEY_…), which apply to every block.
     * @param values     address of the output, {@code chunkCount} × 32 bytes.
     * @return {@link #OK} or {@link #BAD_ARGUMENT}.
     */
    public static native int blake3Chunks(
            long source, long chunkCount, long counter, long keyWords, int flags, long values);

    /**
     * Computes BLAKE3 parent nodes. Output i is the parent of the 64 bytes at {@code children + 64·i}.
     *
     * <p>The output may overwrite the input: {@code values == children} is allowed.
     *
     * @param children    address of the chaining values, {@code parentCount} × 64 bytes.
     * @param parentCount number of parents, ≥ 0.
     * @param keyWords    address of the 8 key words.
     * @param flags       mode flags. The kernel adds PARENT.
     * @param values      address of the output, {@code parentCount} × 32 bytes.
     * @return {@link #OK} or {@link #BAD_ARGUMENT}.
     */
    public static native int blake3Parents(long children, long parentCount, long keyWords, int flags, long values);

    /**
     * Computes one BLAKE3 compression with its full 64-byte output. Needed for roots, partial chunks and extended
     * output.
     *
     * @param chainingValue address of the 8 input words.
     * @param block         address of the 64-byte block, padded with zeros.
     * @param blockLength   number of message bytes in the block, 0..64.
     * @param counter       index of the chunk or of the output block.
     * @param flags         all flags.
     * @param output        address of the 64-byte output.
     * @return {@link #OK} or {@link #BAD_ARGUMENT}.
     */
    public static native int blake3Compress(
            long chainingValue, long block, int blockLength, long counter, int flags, long output);

    /**
     * Computes the BLAKE3-256 digests of short messages, such as the nodes of a Merkle tree.
     *
     * @param source  address of the first message. Each other one follows the one before without a gap.
     * @param lengths address of a u32 for each message: its length, 0..1,024.
     * @param count   number of messages.
     * @param digests address of the output, {@code count} × 32 bytes.
     * @return {@link #OK} or {@link #BAD_ARGUMENT}.
     */
    public static native int blake3Short(long source, long lengths, int count, long digests);

    /**
     * Computes the SHA3-256 digests (FIPS 202) of messages that have the same length.
     *
     * @param source       address of the first message.
     * @param stride       bytes from one message's start to the next.
     * @param length       bytes of each message, ≥ 0.
     * @param count        number of messages, ≥ 0.
     * @param digests      address of the first 32-byte digest.
     * @param digestStride bytes from one digest's start to the next.
     * @return {@link #OK} or {@link #BAD_ARGUMENT}.
     */
    public static native int sha3Messages(
            long source, long stride, long length, int count, long digests, long digestStride);

    /**
     * Computes the R96 histograms of frames. An R96 rule maps each byte value to one of 96 classes; the histogram
     * counts the bytes of each class.
     *
     * @param rule       rule id, 0..2.
     * @param source     address of the first frame.
     * @param stride     bytes from one frame's start to the next.
     * @param count      number of frames, ≥ 0.
     * @param histograms address of the output, {@code count} × 384 bytes: 96 little-endian u32 per frame.
     * @return {@link #OK} or {@link #BAD_ARGUMENT}.
     */
    public static native int r96Histograms(int rule, long source, long stride, int count, long histograms);

    /**
     * Computes the digest and the R96 digest of frames.
     *
     * <p>This is faster than separate calls. The kernel works on 16 frames at a time, so the second algorithm finds
     * them in the second-level cache.
     *
     * @param rule            R96 rule id, 0..2.
     * @param digestAlgorithm algorithm of the digest: 0 is BLAKE3, 1 is SHA3-256.
     * @param source          address of the first frame.
     * @param stride          bytes from one frame's start to the next.
     * @param count           number of frames, ≥ 0.
     * @param digests         address of the first 32-byte digest.
     * @param digestStride    bytes from one digest's start to the next.
     * @param r96Digests      address of the first 32-byte R96 digest.
     * @param r96DigestStride bytes from one R96 digest's start to the next.
     * @return {@link #OK} or {@link #BAD_ARGUMENT}.
     */
    public static native int identify(
            int rule,
            int digestAlgorithm,
            long source,
            long stride,
            int count,
            long digests,
            long digestStride,
            long r96Digests,
            long r96DigestStride);

    /**
     * Computes the ids of receipts: SHA3-256 of {@code "HOLO-RECEIPT-1"} and the 128 bytes of the receipt.
     *
     * <p>Each id costs two Keccak permutations. The kernel computes several ids in parallel.
     *
     * @param receipts address of the first receipt.
     * @param stride   bytes from one receipt's start to the next.
     * @param count    number of receipts, ≥ 0.
     * @param ids      address of the output, {@code count} × 32 bytes.
     * @return {@link #OK} or {@link #BAD_ARGUMENT}.
     */
    public static native int receiptIds(long receipts, long stride, int count, long ids);

    /**
     * Adds receipt ids to a receipt chain. The new head is c_k = SHA3-256 of {@code "HOLO-CHAIN-1"}, c_(k−1), k as u64,
     * and id_k.
     *
     * <p>Each step needs the result of the step before, so the ids are processed one by one, with one Keccak
     * permutation each.
     *
     * @param ids        address of the ids, {@code count} × 32 bytes.
     * @param count      number of ids, ≥ 0.
     * @param firstIndex k of the first id, which is the sequence of its frame + 1.
     * @param head       address of the 32-byte chain head. On entry it is c_(firstIndex−1), on return
     *                   c_(firstIndex+count−1).
     * @return {@link #OK} or {@link #BAD_ARGUMENT}.
     */
    public static native int receiptChain(long ids, int count, long firstIndex, long head);

    /**
     * Seals up to 64 frames. The payload of each frame must already be in place, 160 bytes after the start of the
     * sealed frame.
     *
     * <p>The kernel fills the frame with zeros after the payload, computes both digests, and writes the envelope and
     * the receipt.
     *
     * @param suite          suite byte of the receipts: R96 rule in the low four bits, digest algorithm in the high
     *                       four bits.
     * @param onLink         whether the envelopes carry the sequence as link sequence. If false, the link sequence is
     *                       0.
     * @param sealed         address of the first sealed frame.
     * @param stride         bytes from one sealed frame's start to the next.
     * @param count          number of frames, 0..64.
     * @param firstSequence  sequence of the first frame. The next frames get the next numbers.
     * @param payloadLengths address of {@code count} u32, 4-byte aligned, each 0..12,288.
     * @return {@link #OK} or {@link #BAD_ARGUMENT}.
     */
    public static native int sealFrames(
            int suite, boolean onLink, long sealed, long stride, int count, long firstSequence, long payloadLengths);

    /**
     * Verifies up to 64 sealed frames in place: both digests, every field of envelope and receipt, and the zeros after
     * the payload.
     *
     * <p>The kernel copies the fields before it checks them, so that another process cannot change them after the
     * check.
     *
     * @param suite            expected suite byte.
     * @param onLink           whether the link sequence must equal the sequence. If false, it must be 0.
     * @param sealed           address of the first sealed frame.
     * @param stride           bytes from one sealed frame's start to the next.
     * @param count            number of frames, 0..64.
     * @param expectedSequence sequence that the first frame must have, with the next numbers for the next frames; or −1
     *                         to accept any sequence.
     * @param outcome          address of the results, {@link #OUTCOME_LENGTH} bytes, 8-byte aligned: a u64 mask of the
     *                         valid frames, 64 reason codes of one byte, 64 receipts, 64 computed digests, 64 computed
     *                         R96 digests.
     * @return {@link #OK} or {@link #BAD_ARGUMENT}.
     */
    public static native int verifyFrames(
            int suite, boolean onLink, long sealed, long stride, int count, long expectedSequence, long outcome);
}
