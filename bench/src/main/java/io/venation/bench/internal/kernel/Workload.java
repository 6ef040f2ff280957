package io.venation.bench.internal.kernel;

import io.venation.hashing.FrameKernels;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Algorithms that {@link KernelBenchmark} measures. */
public enum Workload {
    BLAKE3(true, true, FrameKernels.FRAME_LENGTH),
    BLAKE3_KEYED(false, false, FrameKernels.FRAME_LENGTH),
    SHA3(true, true, FrameKernels.FRAME_LENGTH),
    R96(true, false, FrameKernels.FRAME_LENGTH),
    SEAL(true, true, FrameKernels.FRAME_LENGTH),
    /** Seals frames that are empty except for one short message. */
    SEAL_SHORT(false, true, 100),
    /** Seals frames and appends each receipt to the chain, as a transfer does. */
    SEAL_CHAIN(false, false, FrameKernels.FRAME_LENGTH),
    RECEIPT_IDS(false, false, FrameKernels.RECEIPT_LENGTH),
    RECEIPT_CHAIN(false, false, FrameKernels.DIGEST_LENGTH);

    private final boolean everyWidth;
    private final boolean loneFrame;
    private final int length;

    Workload(final boolean everyWidth, final boolean loneFrame, final int length) {
        this.everyWidth = everyWidth;
        this.loneFrame = loneFrame;
        this.length = length;
    }

    /**
     * Returns true if all instruction sets, all vector widths and plain Java are measured, and false if only the
     * fastest native and the widest vector kernel are.
     */
    boolean everyWidth() {
        return everyWidth;
    }

    /** Returns true if calls with a single frame are measured too. */
    boolean loneFrame() {
        return loneFrame;
    }

    /** Returns the number of bytes of each payload or receipt. */
    int length() {
        return length;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static Workload of(final String label) {
        return Workload.valueOf(label.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    static List<String> labels() {
        return Arrays.stream(values()).map(Workload::label).toList();
    }
}
