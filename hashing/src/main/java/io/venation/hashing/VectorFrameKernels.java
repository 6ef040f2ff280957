package io.venation.hashing;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.util.stream.IntStream;

/**
 * Implements {@link FrameKernels} on the Java Vector API, at the preferred vector width of the CPU: 512, 256 or 128
 * bits.
 *
 * <p>Scalar kernels are used where they are faster: for a SHA-3 pass with fewer than {@link #LANES_WORTH_A_PASS}
 * messages, and for the histograms of short payloads. On x86 without AVX-512, a population count takes a dozen
 * instructions. So mod96 counts pairs there, and at 128 bits the other rules use the scalar kernel.
 */
final class VectorFrameKernels implements FrameKernels {
    /** Number of frames whose histograms are hashed in one call. */
    private static final int BATCH = Blake3VectorKernel.PADDED_LIMIT;

    /** The payload lengths of a batch of whole frames. */
    private static final int[] WHOLE =
            IntStream.generate(() -> FRAME_LENGTH).limit(BATCH).toArray();

    /** From this number of messages on, a vector pass is at least as fast as hashing them one after the other. */
    private static final int LANES_WORTH_A_PASS = Sha3VectorKernel.LANES == 2 ? 2 : 3;

    /** Up to this payload length, counting the payload in tables is faster than counting the whole frame in vectors. */
    private static final int SCALAR_R96_LIMIT = 2_048;

    private static final String AVX_FLAG = "UseAVX";
    private static final int AVX2 = 2;
    private static final int AVX512 = 3;
    private static final int OPTIMIZING_LEVEL = 4;
    /** The AVX level that the JVM uses, or −1 on CPUs other than x86. Only this JVM option gives the exact level. */
    private static final int AVX = option(AVX_FLAG);

    private static final boolean VECTOR_R96 = AVX < 0 || AVX >= AVX512 || bits() > 128;

    /** Whether mod96 uses {@link R96PairVectorKernel}. */
    static final boolean COUNTS_PAIRS = AVX == AVX2;

    private final R96PairVectorKernel pairs = new R96PairVectorKernel();
    private final Blake3VectorKernel blake3 = new Blake3VectorKernel(pairs);
    private final Sha3VectorKernel sha3 = new Sha3VectorKernel();
    private final R96VectorKernel r96 = new R96VectorKernel();
    private final R96ScalarKernel scalarR96 = new R96ScalarKernel();
    private final MemorySegment scratch = Memory.allocate(2L * DIGEST_LENGTH + (long) BATCH * HISTOGRAM_LENGTH);
    private final long iv = scratch.address();
    private final long histograms = iv + 2L * DIGEST_LENGTH;
    private final long[] sha3State = new long[Sha3ScalarKernel.LANES];
    private final ReceiptMessages receiptMessages = new ReceiptMessages(this);

    /** Allocates the scratch memory. */
    public VectorFrameKernels() {
        Blake3ScalarKernel.putIv(iv);
    }

    /**
     * Returns the reason why these kernels cannot run on this CPU. This class can only be loaded if the module of the
     * Vector API is present.
     *
     * @return the reason, or null if they can run.
     */
    static String missing() {
        if (AVX >= 0 && AVX < AVX2) {
            return "-XX:" + AVX_FLAG + "=" + AVX + ": the vector kernels need AVX2";
        }
        return bits() < 128 ? "the JVM prefers vectors of " + bits() + " bits, but at least 128 are needed" : null;
    }

    /** Returns whether the JVM uses its optimizing compiler. Without it, each operation on a vector allocates objects. */
    static boolean isOptimized() {
        final int level = option("TieredStopAtLevel");
        return level < 0 || level >= OPTIMIZING_LEVEL;
    }

    private static int bits() {
        return Blake3VectorKernel.LANES * Integer.SIZE;
    }

    /** Returns the value of a JVM option, or −1 if this JVM does not have the option. */
    private static int option(final String name) {
        try {
            return Integer.parseInt(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                    .getVMOption(name)
                    .getValue());
        } catch (final IllegalArgumentException e) {
            return -1;
        }
    }

    @Override
    public Mechanism mechanism() {
        return Mechanism.VECTOR;
    }

    @Override
    public String isa() {
        return Integer.toString(bits());
    }

    @Override
    public void blake3(
            final long source, final long stride, final int count, final long digests, final long digestStride) {
        blake3.frames(source, stride, count, iv, 0, digests, digestStride);
        Reference.reachabilityFence(this);
    }

    @Override
    public void blake3Keyed(
            final long key,
            final long source,
            final long stride,
            final int count,
            final long digests,
            final long digestStride) {
        blake3.frames(source, stride, count, key, Blake3ScalarKernel.KEYED_HASH, digests, digestStride);
        Reference.reachabilityFence(this);
    }

    @Override
    public void blake3Chunks(
            final long source,
            final long chunkCount,
            final long counter,
            final long keyWords,
            final int flags,
            final long values) {
        blake3.chunks(source, chunkCount, counter, keyWords, flags, values);
        Reference.reachabilityFence(this);
    }

    @Override
    public void blake3Parents(
            final long children, final long parentCount, final long keyWords, final int flags, final long values) {
        blake3.parents(children, parentCount, keyWords, flags, values);
        Reference.reachabilityFence(this);
    }

    @Override
    public void blake3Short(final long source, final long lengths, final int count, final long digests) {
        Blake3ScalarKernel.shortMessages(source, lengths, count, histograms, digests);
        Reference.reachabilityFence(this);
    }

    @Override
    public void sha3(
            final long source,
            final long stride,
            final long length,
            final int count,
            final long digests,
            final long digestStride) {
        for (int i = 0; i < count; i += Sha3VectorKernel.LANES) {
            final int laneCount = Math.min(Sha3VectorKernel.LANES, count - i);
            final long first = source + i * stride;
            final long digest = digests + i * digestStride;
            if (laneCount < LANES_WORTH_A_PASS) {
                for (int lane = 0; lane < laneCount; lane++) {
                    Sha3ScalarKernel.hash(first + lane * stride, length, sha3State, digest + lane * digestStride);
                }
            } else {
                sha3.messages(first, stride, length, laneCount, digest, digestStride);
            }
        }
        Reference.reachabilityFence(this);
    }

    @Override
    public void r96Histograms(
            final R96Rule rule, final long source, final long stride, final int count, final long histograms) {
        try {
            for (int i = 0; i < count; i++) {
                startHistogram(rule, source + i * stride, FRAME_LENGTH, histograms + (long) i * HISTOGRAM_LENGTH);
                pairs.finish();
            }
        } finally {
            pairs.dropUnfinished();
        }
        Reference.reachabilityFence(this);
    }

    /** Computes a histogram, or adds it to the job of {@link #pairs}, which BLAKE3 advances and the caller must finish. */
    private void startHistogram(final R96Rule rule, final long frame, final int payloadLength, final long histogram) {
        if (COUNTS_PAIRS && rule == R96Rule.MOD96 && payloadLength > SCALAR_R96_LIMIT) {
            pairs.add(frame, payloadLength, histogram);
        } else if (VECTOR_R96 && payloadLength > SCALAR_R96_LIMIT) {
            r96.histogram(rule, frame, histogram);
        } else {
            scalarR96.histogram(rule, frame, payloadLength, histogram);
        }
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
        for (int i = 0; i < count; i += BATCH) {
            final int frameCount = Math.min(BATCH, count - i);
            final long first = source + i * stride;
            final long digest = digests + i * digestStride;
            final long r96Digest = r96Digests + i * r96DigestStride;
            identifyPadded(
                    rule,
                    digestAlgorithm,
                    first,
                    stride,
                    frameCount,
                    WHOLE,
                    digest,
                    digestStride,
                    r96Digest,
                    r96DigestStride);
        }
    }

    @Override
    public void identifyPadded(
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
        for (int i = 0; i < count; i += BATCH) {
            final int frameCount = Math.min(BATCH, count - i);
            final long first = source + i * stride;
            final long digest = digests + i * digestStride;
            try {
                for (int j = 0; j < frameCount; j++) {
                    final long histogram = histograms + (long) j * HISTOGRAM_LENGTH;
                    startHistogram(rule, first + j * stride, payloadLengths[i + j], histogram);
                }
                switch (digestAlgorithm) {
                    case BLAKE3 ->
                        blake3.paddedFrames(first, stride, frameCount, payloadLengths, i, iv, digest, digestStride);
                    case SHA3_256 -> sha3(first, stride, FRAME_LENGTH, frameCount, digest, digestStride);
                }
                pairs.finish();
            } finally {
                pairs.dropUnfinished();
            }
            sha3(
                    histograms,
                    HISTOGRAM_LENGTH,
                    HISTOGRAM_LENGTH,
                    frameCount,
                    r96Digests + i * r96DigestStride,
                    r96DigestStride);
        }
    }

    @Override
    public void receiptIds(final long receipts, final long stride, final int count, final long ids) {
        receiptMessages.ids(receipts, stride, count, ids);
    }

    @Override
    public void receiptChain(final long ids, final int count, final long firstIndex, final long head) {
        receiptMessages.chain(ids, count, firstIndex, head);
    }
}
