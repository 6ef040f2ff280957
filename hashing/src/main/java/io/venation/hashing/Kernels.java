package io.venation.hashing;

import io.venation.nativehash.internal.NativeLibrary;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.LoggerFactory;

/**
 * Chooses the {@link FrameKernels} of this process. Any thread.
 *
 * <p>The first available mechanism is used: native code if its library loads, then the Vector API if its module is
 * present and the JVM uses its optimizing compiler, then plain Java. No speed is measured. Before its first use, a mechanism must give
 * the right results for known inputs; this is checked once per process.
 */
public final class Kernels {
    /** System property that overrides the choice: {@code auto}, {@code native}, {@code vector} or {@code scalar}. */
    public static final String KERNEL_PROPERTY = "venation.kernel";

    private static final String AUTO = "auto";
    private static final String VECTOR_MODULE = "jdk.incubator.vector";
    private static final AtomicBoolean HAS_REPORTED = new AtomicBoolean();

    private Kernels() {}

    /**
     * The reason why a mechanism cannot be used, or empty if it can. An entry is added when the mechanism is first
     * requested.
     */
    private static final Map<Mechanism, Optional<String>> CAUSES = new EnumMap<>(Mechanism.class);

    /**
     * Creates kernels as the system property {@value #KERNEL_PROPERTY} requires. The default is {@code auto}.
     *
     * @return kernels for the caller's exclusive use.
     * @throws IllegalArgumentException if the property has an unknown value.
     * @throws IllegalStateException    if the requested mechanism is not available.
     */
    public static FrameKernels select() {
        return select(System.getProperty(KERNEL_PROPERTY, AUTO));
    }

    /**
     * Creates kernels of the given mechanism.
     *
     * @param kernel {@code auto}, {@code native}, {@code vector} or {@code scalar}.
     * @return kernels for the caller's exclusive use.
     * @throws IllegalArgumentException if {@code kernel} is none of these.
     * @throws IllegalStateException    if the mechanism is not available.
     */
    public static FrameKernels select(final String kernel) {
        final Mechanism mechanism = mechanism(kernel);
        final Optional<String> cause = cause(mechanism);
        if (cause.isPresent()) {
            throw new IllegalStateException("kernel=" + kernel + ": not available: " + cause.get());
        }
        return create(mechanism);
    }

    /**
     * Describes each mechanism: whether it is in use or available, or why it is not available.
     *
     * @return one line per mechanism, with the one in use first.
     */
    public static List<String> report() {
        final String kernel = System.getProperty(KERNEL_PROPERTY, AUTO);
        final Mechanism chosen = mechanism(kernel);
        final List<String> lines = new ArrayList<>();
        for (final Mechanism mechanism : Mechanism.values()) {
            final String line = "kernel " + mechanism.label() + ": "
                    + cause(mechanism)
                            .map(cause -> "not available: " + cause)
                            .orElseGet(() -> create(mechanism).isa()
                                    + (mechanism == chosen ? ", in use (" + kernel + ")" : ", available"));
            lines.add(mechanism == chosen ? 0 : lines.size(), line);
        }
        return lines;
    }

    private static Mechanism mechanism(final String kernel) {
        return switch (kernel) {
            case AUTO -> firstAvailable();
            case "native" -> Mechanism.NATIVE;
            case "vector" -> Mechanism.VECTOR;
            case "scalar" -> Mechanism.SCALAR;
            default ->
                throw new IllegalArgumentException("kernel=" + kernel + ": must be auto, native, vector or scalar");
        };
    }

    private static Mechanism firstAvailable() {
        for (final Mechanism mechanism : Mechanism.values()) {
            if (cause(mechanism).isEmpty() && (mechanism != Mechanism.VECTOR || VectorFrameKernels.isOptimized())) {
                reportFallback(mechanism);
                return mechanism;
            }
        }
        throw new IllegalStateException("every kernel gives wrong results for known inputs");
    }

    /** Plain Java is many times slower than the other two, so only it is worth a warning. */
    private static void reportFallback(final Mechanism chosen) {
        if (chosen == Mechanism.NATIVE || HAS_REPORTED.getAndSet(true)) {
            return;
        }
        final String text =
                "hashing with the slower " + chosen.label() + " kernels, because the native ones are not available: "
                        + cause(Mechanism.NATIVE).orElseThrow() + ". To accept that, set -D" + KERNEL_PROPERTY + "="
                        + chosen.label();
        if (chosen == Mechanism.SCALAR) {
            LoggerFactory.getLogger(Kernels.class).warn(text);
        } else {
            LoggerFactory.getLogger(Kernels.class).info(text);
        }
    }

    private static Optional<String> cause(final Mechanism mechanism) {
        synchronized (CAUSES) {
            return CAUSES.computeIfAbsent(mechanism, Kernels::tryOut);
        }
    }

    private static Optional<String> tryOut(final Mechanism mechanism) {
        final String missing = missing(mechanism);
        if (missing != null) {
            return Optional.of(missing);
        }
        final FrameKernels kernels = create(mechanism);
        final String wrong = wrongAnswer(kernels);
        if (wrong != null) {
            LoggerFactory.getLogger(Kernels.class)
                    .warn(
                            "kernel {} {} is not used, because it gives a wrong result: {}",
                            mechanism.label(),
                            kernels.isa(),
                            wrong);
        }
        return Optional.ofNullable(wrong);
    }

    private static String missing(final Mechanism mechanism) {
        return switch (mechanism) {
            case NATIVE -> NativeLibrary.isAvailable() ? null : message(NativeLibrary.unavailabilityCause());
            case VECTOR ->
                ModuleLayer.boot().findModule(VECTOR_MODULE).isPresent()
                        ? VectorFrameKernels.missing()
                        : "module " + VECTOR_MODULE + " is not resolved: start java with --add-modules="
                                + VECTOR_MODULE;
            case SCALAR -> null;
        };
    }

    private static String message(final Throwable cause) {
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }

    private static FrameKernels create(final Mechanism mechanism) {
        return switch (mechanism) {
            case NATIVE -> new NativeFrameKernels();
            case VECTOR -> new VectorFrameKernels();
            case SCALAR -> new ScalarFrameKernels();
        };
    }

    /**
     * Checks the kernels with frame P of the lattice model (byte i = i mod 256). The frame is hashed 16 times in one
     * call, so that every lane is used.
     *
     * @param kernels kernels to check.
     * @return the first wrong result, or null if all results are right.
     */
    static String wrongAnswer(final FrameKernels kernels) {
        final int count = 16;
        final String blake3 = "18d1e6b4ad5377aa9a0f81936390071692421a4c38db5d4430b69fba8ca2f007";
        final String r96 = "ee82a2c662b6f5a3a69ccbd644a85e5ad4193f941965b664a7c2418f5822e6bc";
        final MemorySegment frame = Memory.allocate(FrameKernels.FRAME_LENGTH);
        final byte[] pattern = new byte[FrameKernels.FRAME_LENGTH];
        for (int i = 0; i < pattern.length; i++) {
            pattern[i] = (byte) i;
        }
        frame.copyFrom(MemorySegment.ofArray(pattern));
        final MemorySegment histograms = Memory.allocate((long) count * FrameKernels.HISTOGRAM_LENGTH);
        final MemorySegment digests = Memory.allocate((long) count * FrameKernels.DIGEST_LENGTH);
        try {
            kernels.blake3(frame.address(), 0, count, digests.address(), FrameKernels.DIGEST_LENGTH);
            if (!isEvery(digests, blake3)) {
                return "wrong result of BLAKE3";
            }
            kernels.r96Histograms(R96Rule.MOD96, frame.address(), 0, count, histograms.address());
            if (!isPattern(histograms)) {
                return "wrong result of R96";
            }
            kernels.sha3(
                    histograms.address(),
                    FrameKernels.HISTOGRAM_LENGTH,
                    FrameKernels.HISTOGRAM_LENGTH,
                    count,
                    digests.address(),
                    FrameKernels.DIGEST_LENGTH);
            if (!isEvery(digests, r96)) {
                return "wrong result of SHA3-256";
            }
            // some kernels interleave the algorithms here, and differently for a single frame
            final int length = FrameKernels.DIGEST_LENGTH;
            for (final int frameCount : new int[] {1, 2}) {
                final MemorySegment both =
                        digests.asSlice(0, 2L * frameCount * length).fill((byte) 0);
                final long first = both.address();
                final long half = both.byteSize() / 2;
                kernels.identify(
                        R96Rule.MOD96,
                        DigestAlgorithm.BLAKE3,
                        frame.address(),
                        0,
                        frameCount,
                        first,
                        length,
                        first + half,
                        length);
                if (!isEvery(both.asSlice(0, half), blake3) || !isEvery(both.asSlice(half), r96)) {
                    return "wrong result of BLAKE3 with R96";
                }
            }
            return null;
        } finally {
            Reference.reachabilityFence(frame);
            Reference.reachabilityFence(histograms);
            Reference.reachabilityFence(digests);
        }
    }

    private static boolean isEvery(final MemorySegment digests, final String digest) {
        final MemorySegment expected = MemorySegment.ofArray(HexFormat.of().parseHex(digest));
        for (long i = 0; i < digests.byteSize(); i += FrameKernels.DIGEST_LENGTH) {
            if (digests.asSlice(i, FrameKernels.DIGEST_LENGTH).mismatch(expected) >= 0) {
                return false;
            }
        }
        return true;
    }

    /**
     * Frame P has each byte value 48 times. So the classes 0..63 have 144 bytes each, and the classes 64..95 have 96.
     */
    private static boolean isPattern(final MemorySegment histograms) {
        final int[] expected = new int[Math.toIntExact(histograms.byteSize() / Integer.BYTES)];
        for (int i = 0; i < expected.length; i++) {
            expected[i] = i % FrameKernels.CLASS_COUNT < 64 ? 144 : 96;
        }
        return histograms.mismatch(MemorySegment.ofArray(expected)) < 0;
    }
}
