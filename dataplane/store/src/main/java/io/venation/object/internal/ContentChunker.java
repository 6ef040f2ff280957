package io.venation.object.internal;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.Blake3;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Cuts a byte stream into chunks at positions that its content determines (FastCDC, Xia et al., USENIX ATC 2016). It
 * computes a gear hash over the last 64 bytes and cuts where the top 14 bits are zero, but never before 6,144 bytes and
 * always at 12,288.
 *
 * <pre>
 *   0                              6,080    6,144                             12,288
 *   +--------------------------------+--------+----------------------------------+
 *   |  not hashed                    | warm-up|  cut with probability 1/16,384   | cut
 *   +--------------------------------+--------+----------------------------------+
 * </pre>
 *
 * <p>A cut depends only on the 64 bytes before it and on the previous cut. Two streams with a common part therefore
 * soon have the same cuts.
 *
 * <p>FastCDC has a second mask, which makes cuts more probable after a certain length and so keeps the lengths of
 * chunks similar. This class omits it: no chunk can be longer than a frame, and a chunk that is cut early wastes the
 * rest of its frame. The table compares bounds and masks over 48 MiB of random bytes:
 *
 * <ul>
 *   <li>least: shortest chunk. hard: probability of a cut. easier from, easy: where the second mask begins, and its
 *       probability.
 *   <li>fill: the used share of a frame.
 *   <li>apart: chunks until two streams that begin at different bytes have the same cuts, mean and 99.9th percentile.
 * </ul>
 *
 * <pre>
 *   least   easier from   hard     easy       fill    apart
 *    2,048       8,192   1/32,768  1/2,048   0.743   2.8   16
 *    4,096      12,032   1/24,576  1/128     0.890   4.7   27
 *    6,144      12,032   1/16,384  1/128     0.907   5.7   34
 *    6,144           -   1/16,384     -      0.916   5.7   38     chosen
 *    4,096           -   1/32,768     -      0.922   6.0   34
 *    6,144           -   1/24,576     -      0.942   7.9   42
 *    8,192      11,776   1/16,384  1/256     0.943  13.9   87
 *   10,752      11,520   1/4,096   1/256     0.948   120  756
 * </pre>
 *
 * <p>As a result, a stored byte takes 1.09 bytes of frames, a change in a file rewrites about 70 KiB, and half of each
 * frame is not hashed. {@code ContentChunkerTest} checks the chosen row. Stateless; any thread.
 */
public final class ContentChunker {
    /** The shortest chunk, except for the last one of a file. */
    static final int MIN_LENGTH = 6_144;
    /** The longest chunk: a whole frame. */
    public static final int MAX_LENGTH = LatticeFrame.LENGTH;
    /** The context string from which the gear table is derived. */
    static final String GEAR_CONTEXT = "io.venation.object 2026-11 gear table";

    /** Number of bytes that influence the top bit, which is the number of shifts. */
    private static final int WINDOW = 64;

    private static final int CUT_SHIFT = Long.SIZE - 14;
    private static final int NAME_CUT_SHIFT = Long.SIZE - 5;

    /**
     * 256 u64 values: 2,048 bytes of BLAKE3 output in key derivation mode with context {@link #GEAR_CONTEXT} and no key
     * material.
     */
    private static final long[] GEAR = gear();

    private ContentChunker() {}

    private static long[] gear() {
        final byte[] bytes = new byte[256 * Long.BYTES];
        Blake3.deriveKey(GEAR_CONTEXT).digest(bytes, 0, bytes.length);
        final long[] gear = new long[256];
        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asLongBuffer().get(gear);
        return gear;
    }

    /**
     * Returns the length of the next chunk.
     *
     * @param address absolute address of its first byte.
     * @param length  number of available bytes, > 0. It may be below {@link #MAX_LENGTH} only at the end of the file.
     * @return 1..{@link #MAX_LENGTH}.
     */
    public static int next(final long address, final int length) {
        if (length <= MIN_LENGTH) {
            return length;
        }
        final long[] gear = GEAR;
        final int limit = Math.min(length, MAX_LENGTH);
        long hash = 0;
        for (int i = MIN_LENGTH - WINDOW; i < MIN_LENGTH; i++) {
            hash = (hash << 1) + gear[OffHeap.getU8(address + i)];
        }
        for (int i = MIN_LENGTH; i < limit; i++) {
            if (hash >>> CUT_SHIFT == 0) {
                return i;
            }
            hash = (hash << 1) + gear[OffHeap.getU8(address + i)];
        }
        return limit;
    }

    /**
     * Tests whether a directory node may end after a name. One name in 32 allows it.
     *
     * @param name   absolute address of the name.
     * @param length bytes of the name, ≥ 0.
     * @return true if the node may end.
     */
    static boolean endsNode(final long name, final int length) {
        long hash = 0;
        for (int i = 0; i < length; i++) {
            hash = (hash << 1) + GEAR[OffHeap.getU8(name + i)];
        }
        return hash >>> NAME_CUT_SHIFT == 0;
    }

    /**
     * Tests whether a node of references may end after a child. One digest in 512 allows it.
     *
     * @param digest absolute address of the child's digest.
     * @return true if the node may end.
     */
    static boolean endsNode(final long digest) {
        return (OffHeap.getU64(digest) & 511) == 0;
    }
}
