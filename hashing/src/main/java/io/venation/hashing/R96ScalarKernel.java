package io.venation.hashing;

import java.util.Arrays;

/**
 * Computes R96 histograms in plain Java.
 *
 * <p>The kernel reads words of 8 bytes and counts each byte of a word in its own table, so that equal neighbouring
 * bytes do not wait for each other's increment. Once per frame, it maps the sums of the 256 byte values to classes. One
 * thread. Allocates nothing after construction.
 */
final class R96ScalarKernel {
    private static final int BYTE_VALUES = 256;
    /** For fewer bytes, summing and clearing the tables takes longer than they save. */
    private static final int LENGTH_WORTH_TABLES = 2_048;

    private static final int[][] CLASS_OF = new int[R96Rule.values().length][BYTE_VALUES];

    static {
        for (final R96Rule rule : R96Rule.values()) {
            for (int value = 0; value < BYTE_VALUES; value++) {
                CLASS_OF[rule.id()][value] = rule.classOf(value);
            }
        }
    }

    private final int[] counts = new int[Long.BYTES * BYTE_VALUES];
    private final int[] classCounts = new int[FrameKernels.CLASS_COUNT];

    /**
     * Computes the histogram of one frame.
     *
     * @param rule      maps bytes to classes.
     * @param source    address of the frame.
     * @param length    bytes of the frame after which only zeroes follow.
     * @param histogram address of the output, 96 u32.
     */
    void histogram(final R96Rule rule, final long source, final int length, final long histogram) {
        final int[] classOf = CLASS_OF[rule.id()];
        final int[] sums = classCounts;
        final int tabledLength = length < LENGTH_WORTH_TABLES ? 0 : length & -Long.BYTES;
        if (tabledLength > 0) {
            countInTables(classOf, source, tabledLength);
        }
        for (int offset = tabledLength; offset < length; offset++) {
            sums[classOf[Memory.getByte(source + offset) & 0xFF]]++;
        }
        sums[classOf[0]] += FrameKernels.FRAME_LENGTH - length;
        for (int i = 0; i < FrameKernels.CLASS_COUNT; i++) {
            Memory.putInt(histogram + (long) i * Integer.BYTES, sums[i]);
            sums[i] = 0;
        }
    }

    private void countInTables(final int[] classOf, final long source, final int length) {
        final int[] counts = this.counts;
        for (int offset = 0; offset < length; offset += Long.BYTES) {
            final long word = Memory.getLong(source + offset);
            counts[(int) word & 0xFF]++;
            counts[1 * BYTE_VALUES + ((int) (word >>> 8) & 0xFF)]++;
            counts[2 * BYTE_VALUES + ((int) (word >>> 16) & 0xFF)]++;
            counts[3 * BYTE_VALUES + ((int) (word >>> 24) & 0xFF)]++;
            counts[4 * BYTE_VALUES + ((int) (word >>> 32) & 0xFF)]++;
            counts[5 * BYTE_VALUES + ((int) (word >>> 40) & 0xFF)]++;
            counts[6 * BYTE_VALUES + ((int) (word >>> 48) & 0xFF)]++;
            counts[7 * BYTE_VALUES + (int) (word >>> 56)]++;
        }
        final int[] sums = classCounts;
        for (int value = 0; value < BYTE_VALUES; value++) {
            int sum = 0;
            for (int table = 0; table < counts.length; table += BYTE_VALUES) {
                sum += counts[table + value];
            }
            sums[classOf[value]] += sum;
        }
        Arrays.fill(counts, 0);
    }
}
