package io.venation.bench.internal.survey;

import io.venation.bench.internal.kernel.KernelBenchmark;
import io.venation.bench.internal.kernel.PeerBenchmark;
import io.venation.bench.internal.kernel.SealedBatch;
import io.venation.bench.internal.kernel.Workload;
import io.venation.bench.internal.stream.RandomFrames;
import io.venation.bench.internal.stream.ThroughputCommand;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.nativehash.internal.SystemCipher;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptChain;
import io.venation.seal.FrameVerifier;
import io.venation.seal.internal.FrameSealer;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Does one step of the work on frames that are in the cache.
 *
 * @param name       of the step.
 * @param baseline   name of the stage to compare it with, or null.
 * @param frameCount frames per call.
 * @param call       does the work.
 */
record Stage(String name, String baseline, int frameCount, Runnable call) {
    private static final String SEAL = "seal";
    private static final String DIGEST = "digest, part of a seal";
    private static final int TAG_BITS = 128;
    private static final int NONCE_LENGTH = 12;

    static List<Stage> all() {
        final FrameKernels kernels = Kernels.select();
        final SealedBatch frames = new SealedBatch();
        final int[] lengths = new int[SealedBatch.COUNT];
        Arrays.fill(lengths, LatticeFrame.LENGTH);
        new FrameSealer(kernels, Suite.DEFAULT, false)
                .seal(frames.sealedFrames(), SealedBatch.STRIDE, SealedBatch.COUNT, 0, lengths);
        final ReceiptChain chain = new ReceiptChain(kernels);
        final FrameVerifier verifier = new FrameVerifier(kernels, Suite.DEFAULT);
        final RandomFrames source = new RandomFrames();
        final UnsafeBuffer target =
                new UnsafeBuffer(BufferUtil.allocateDirectAligned(LatticeFrame.LENGTH, BitUtil.CACHE_LINE_LENGTH));
        return List.of(
                kernel(SEAL, null, kernels, Workload.SEAL),
                kernel(DIGEST, SEAL, kernels, Workload.BLAKE3),
                kernel("R96 histogram, part of a seal", SEAL, kernels, Workload.R96),
                new Stage("fill by a copy", SEAL, 1, () -> source.fill(target, 0)),
                new Stage(
                        "receipt chain",
                        SEAL,
                        SealedBatch.COUNT,
                        () -> chain.append(frames.receipts(), SealedBatch.STRIDE, SealedBatch.COUNT)),
                new Stage("encrypt", SEAL, 1, encryption()),
                new Stage("verify", SEAL, SealedBatch.COUNT, () -> {
                    final long good =
                            verifier.verify(frames.sealedFrames(), SealedBatch.STRIDE, SealedBatch.COUNT, 0, false);
                    if (Long.bitCount(good) != SealedBatch.COUNT) {
                        throw new CommandFailure("a sealed frame does not verify: "
                                + verifier.reason(0).sentence());
                    }
                }),
                otherLibrary("commons-codec"),
                otherLibrary("bouncycastle"));
    }

    private static Stage kernel(
            final String name, final String baseline, final FrameKernels kernels, final Workload workload) {
        final KernelBenchmark benchmark = new KernelBenchmark();
        benchmark.algorithm = workload.label();
        benchmark.mechanism = kernels.mechanism().name().toLowerCase(Locale.ROOT);
        benchmark.isa = kernels.isa();
        benchmark.batch = SealedBatch.COUNT;
        benchmark.prepare();
        return new Stage(name, baseline, SealedBatch.COUNT, benchmark::batch);
    }

    private static Stage otherLibrary(final String library) {
        final PeerBenchmark benchmark = new PeerBenchmark();
        benchmark.peer = "blake3:" + library;
        benchmark.length = LatticeFrame.LENGTH;
        benchmark.batch = 1;
        try {
            benchmark.prepare();
        } catch (final GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
        return new Stage(ThroughputCommand.PEER + library + " digest", DIGEST, 1, benchmark::message);
    }

    /** Encrypts a sealed frame as one datagram, with the library that streams use by default. */
    private static Runnable encryption() {
        final SystemCipher library = SystemCipher.fastest();
        if (library == null) {
            return jdkEncryption();
        }
        final int length = SealedFrameLayout.STRIDE;
        final long plain = Arena.global().allocate(length).address();
        final long message = Arena.global()
                .allocate(NONCE_LENGTH + length + TAG_BITS / Byte.SIZE)
                .address();
        final long key = library.newKey(plain); // zeros, which protect nothing
        return () -> {
            if (key == 0 || !library.encrypt(key, plain, length, message)) {
                throw new CommandFailure(library + " cannot encrypt");
            }
        };
    }

    private static Runnable jdkEncryption() {
        final SecretKeySpec key = new SecretKeySpec(new byte[32], "AES");
        final ByteBuffer nonce = ByteBuffer.allocate(NONCE_LENGTH);
        final byte[] plain = new byte[SealedFrameLayout.STRIDE];
        final byte[] encrypted = new byte[plain.length + TAG_BITS / Byte.SIZE];
        final Cipher cipher;
        try {
            cipher = Cipher.getInstance("AES/GCM/NoPadding");
        } catch (final GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
        return () -> {
            try {
                nonce.putLong(0, nonce.getLong(0) + 1);
                cipher.init(Cipher.ENCRYPT_MODE, key, new GCMParameterSpec(TAG_BITS, nonce.array()));
                cipher.doFinal(plain, 0, plain.length, encrypted);
            } catch (final GeneralSecurityException e) {
                throw new IllegalStateException(e);
            }
        };
    }

    double microsPerFrame(final long durationNs) {
        return 1e6 / perSecond(call, durationNs) / frameCount;
    }

    /** Repeats a call for some time, and returns the calls per second. */
    static double perSecond(final Runnable call, final long durationNs) {
        final long startNs = System.nanoTime();
        long calls = 0;
        long elapsedNs;
        do {
            call.run();
            calls++;
            elapsedNs = System.nanoTime() - startNs;
        } while (elapsedNs < durationNs);
        return calls * 1e9 / elapsedNs;
    }
}
