package io.venation.hashing;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/**
 * Reads and writes absolute off-heap addresses in little-endian order. Any thread. Only {@link #allocate(long)}
 * allocates.
 *
 * <p>A constant segment spans the whole memory. The compiler therefore turns each access into a plain load or store.
 */
final class Memory {
    /** Spans the whole memory, so an offset in this segment is an absolute address. */
    static final MemorySegment ALL = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

    static final ValueLayout.OfChar CHAR = ValueLayout.JAVA_CHAR_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    private static final long CACHE_LINE_LENGTH = 64;

    private Memory() {}

    /**
     * Allocates zeroed memory that starts at a cache line. It is freed when the segment becomes unreachable.
     *
     * <p>The owner must keep a reference to the segment. A method that uses only the address must end with {@link
     * java.lang.ref.Reference#reachabilityFence}, so that the owner and its segment are not collected earlier.
     *
     * @param length size in bytes.
     * @return the segment.
     */
    static MemorySegment allocate(final long length) {
        return Arena.ofAuto().allocate(length, CACHE_LINE_LENGTH);
    }

    /**
     * Returns the same address in a form that removes bounds checks. The compiler then knows that the address is
     * positive and that adding an offset cannot overflow. The method clears the two highest bits, which no address has
     * set.
     *
     * @param address absolute address.
     * @return the address.
     */
    static long unchecked(final long address) {
        return address & (Long.MAX_VALUE >> 1);
    }

    static byte getByte(final long address) {
        return ALL.get(ValueLayout.JAVA_BYTE, address);
    }

    static void putByte(final long address, final byte value) {
        ALL.set(ValueLayout.JAVA_BYTE, address, value);
    }

    static int getInt(final long address) {
        return ALL.get(INT, address);
    }

    static void putInt(final long address, final int value) {
        ALL.set(INT, address, value);
    }

    static long getLong(final long address) {
        return ALL.get(LONG, address);
    }

    static void putLong(final long address, final long value) {
        ALL.set(LONG, address, value);
    }

    static void copy(final long source, final long target, final long length) {
        MemorySegment.copy(ALL, source, ALL, target, length);
    }

    static void fill(final long address, final long length, final byte value) {
        for (long i = 0; i < length; i++) {
            putByte(address + i, value);
        }
    }
}
