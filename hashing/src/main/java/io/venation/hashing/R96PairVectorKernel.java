package io.venation.hashing;

import static io.venation.hashing.FrameKernels.CLASS_COUNT;
import static io.venation.hashing.FrameKernels.FRAME_LENGTH;
import static io.venation.hashing.Memory.ALL;
import static io.venation.hashing.Memory.CHAR;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static jdk.incubator.vector.VectorOperators.ADD;
import static jdk.incubator.vector.VectorOperators.LSHR;
import static jdk.incubator.vector.VectorOperators.UMIN;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import jdk.incubator.vector.ByteVector;
import jdk.incubator.vector.ShortVector;
import jdk.incubator.vector.VectorSpecies;

/**
 * Computes mod96 histograms by counting pairs of neighbouring classes in a table of 96 × 96. Once per frame, the sums of
 * the rows and columns give the histogram. On x86 without AVX-512, this is faster than {@link R96VectorKernel}, because
 * a population count takes many instructions there.
 *
 * <p>An increment waits for the previous one of the same counter. So a pair of equal classes goes to a spare row, which
 * depends on its lane.
 *
 * <p>A job runs in steps, so that {@link Blake3VectorKernel} can do the increments between its vector operations. One
 * thread. Allocates nothing after construction. The caller must keep this object reachable during a job.
 */
final class R96PairVectorKernel {
    private static final VectorSpecies<Short> SPECIES = ShortVector.SPECIES_PREFERRED;
    private static final VectorSpecies<Byte> BYTES = ByteVector.SPECIES_PREFERRED;
    private static final int VECTOR_LENGTH = SPECIES.vectorByteSize();

    private static final int STEP_LENGTH = 512;
    private static final int SPARE_ROWS = 8;
    private static final int ROW_LENGTH = CLASS_COUNT * Character.BYTES;
    private static final int TABLE_LENGTH = (CLASS_COUNT + SPARE_ROWS) * ROW_LENGTH;

    /** The 256 pairs of a step, rounded up for BLAKE3's 7 rounds. The extra indices select a counter after the table. */
    static final int STEP_INDICES = 7 * 37;

    private static final ShortVector SPARE_ROW =
            ShortVector.zero(SPECIES).addIndex(1).and((short) (SPARE_ROWS - 1)).add((short) CLASS_COUNT);

    private final MemorySegment scratch = Memory.allocate(TABLE_LENGTH + 2L * ROW_LENGTH + 2L * STEP_LENGTH);

    /** Address of the counters, a u16 each. They run on and wrap, and a frame's counts are differences. */
    final long table = scratch.address();

    private final long columns = table + TABLE_LENGTH + ROW_LENGTH;

    /** Address of the indices of the current step, a u16 each. */
    final long indices = columns + ROW_LENGTH;

    private final char[] earlierSums = new char[CLASS_COUNT];
    private final long[] frames = new long[Blake3VectorKernel.PADDED_LIMIT];
    private final int[] lengths = new int[frames.length];
    private final long[] histograms = new long[frames.length];
    private int frameCount;
    private int frameIndex;
    private int offset;

    R96PairVectorKernel() {
        for (int i = STEP_LENGTH / 2; i < STEP_INDICES; i++) {
            ALL.set(CHAR, indices + (long) i * Character.BYTES, (char) (TABLE_LENGTH / Character.BYTES + i % 8));
        }
    }

    /** Adds a frame that is zero after {@code length} bytes. A job has up to {@link Blake3VectorKernel#PADDED_LIMIT}. */
    void add(final long frame, final int length, final long histogram) {
        frames[frameCount] = frame;
        lengths[frameCount] = length;
        histograms[frameCount++] = histogram;
    }

    /**
     * Prepares the next step.
     *
     * @return true if the caller must increment the counters that the {@link #STEP_INDICES} indices select, or false
     *     if all histograms of the job are written.
     */
    boolean nextStep() {
        for (; frameIndex < frameCount; frameIndex++) {
            if (offset < lengths[frameIndex]) {
                putIndices(frames[frameIndex] + offset, indices);
                offset += STEP_LENGTH;
                return true;
            }
            putHistogram(histograms[frameIndex], FRAME_LENGTH - offset);
            offset = 0;
        }
        frameCount = 0;
        frameIndex = 0;
        return false;
    }

    /** Counts the remaining steps of the job. */
    void finish() {
        while (nextStep()) {
            count(table, indices);
        }
    }

    /** Drops a job that an exception has interrupted, so that no later call continues it. */
    void dropUnfinished() {
        if (frameCount > 0) {
            scratch.asSlice(0, TABLE_LENGTH).fill((byte) 0);
            Arrays.fill(earlierSums, (char) 0);
            frameCount = 0;
            frameIndex = 0;
            offset = 0;
        }
    }

    private static void count(final long table, final long indices) {
        for (int i = 0; i < STEP_LENGTH / 2; i++) {
            final long counter = Memory.unchecked(table) + 2L * ALL.get(CHAR, Memory.unchecked(indices) + 2L * i);
            ALL.set(CHAR, counter, (char) (ALL.get(CHAR, counter) + 1));
        }
    }

    /** To subtract 96 only from values ≥ 96, takes the unsigned minimum, because a difference below zero wraps. */
    private static void putIndices(final long step, final long indices) {
        for (int i = 0; i < STEP_LENGTH; i += VECTOR_LENGTH) {
            final ByteVector b = ByteVector.fromMemorySegment(BYTES, ALL, Memory.unchecked(step + i), LITTLE_ENDIAN);
            final ByteVector once = b.lanewise(UMIN, b.sub((byte) CLASS_COUNT));
            final ShortVector pairs =
                    once.lanewise(UMIN, once.sub((byte) CLASS_COUNT)).reinterpretAsShorts();
            final ShortVector column = pairs.and((short) 0xFF);
            final ShortVector row = pairs.lanewise(LSHR, Byte.SIZE);
            row.blend(SPARE_ROW, row.eq(column))
                    .mul((short) CLASS_COUNT)
                    .add(column)
                    .intoMemorySegment(ALL, Memory.unchecked(indices + i), LITTLE_ENDIAN);
        }
    }

    private void putHistogram(final long histogram, final int skippedZeroes) {
        sumColumns(table, columns);
        earlierSums[0] = (char) (earlierSums[0] - skippedZeroes);
        for (int i = 0; i < CLASS_COUNT; i++) {
            final char sum = (char) (sumRow(table + (long) i * ROW_LENGTH) + ALL.get(CHAR, columns + 2L * i));
            Memory.putInt(histogram + (long) i * Integer.BYTES, (char) (sum - earlierSums[i]));
            earlierSums[i] = sum;
        }
    }

    /** A pair in a spare row counts twice for its column. The inner loop is short, so that the compiler unrolls it. */
    private static void sumColumns(final long table, final long columns) {
        for (int i = 0; i < ROW_LENGTH; i += VECTOR_LENGTH) {
            ShortVector sum = ShortVector.zero(SPECIES);
            int first = CLASS_COUNT;
            do {
                final long top = Memory.unchecked(table + (long) first * ROW_LENGTH + i);
                int row = 0;
                do {
                    sum = ShortVector.fromMemorySegment(SPECIES, ALL, top + row, LITTLE_ENDIAN)
                            .add(sum);
                    row += ROW_LENGTH;
                } while (row < SPARE_ROWS * ROW_LENGTH);
                sum = sum.mul((short) (first == CLASS_COUNT ? 2 : 1));
                first -= SPARE_ROWS;
            } while (first >= 0);
            sum.intoMemorySegment(ALL, columns + i, LITTLE_ENDIAN);
        }
    }

    /** The sum from the previous iteration is only an argument, because the compiler does not know its class. */
    private static short sumRow(final long row) {
        ShortVector sum = ShortVector.zero(SPECIES);
        int i = 0;
        do {
            sum = ShortVector.fromMemorySegment(SPECIES, ALL, Memory.unchecked(row) + i, LITTLE_ENDIAN)
                    .add(sum);
            i += VECTOR_LENGTH;
        } while (i < ROW_LENGTH);
        return sum.reduceLanes(ADD);
    }
}
