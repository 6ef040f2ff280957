package io.venation.frame.internal;

import io.venation.frame.LatticeFrame;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Objects;
import org.agrona.BufferUtil;
import org.agrona.UnsafeApi;

/**
 * Reads and writes memory by absolute address, in little-endian order.
 *
 * <p>All methods allow any thread and any alignment. Access is plain (unordered) and allocates nothing. The methods do
 * not check addresses: a wrong address crashes the JVM. The caller must keep the memory alive during the call.
 *
 * <p>The class uses Agrona's {@link UnsafeApi}, because a {@link MemorySegment} is several times slower until the JVM has optimised the
 * caller. Agrona needs a JVM flag. If it is missing, the first use throws an {@link ExceptionInInitializerError} whose cause names it.
 */
public final class OffHeap {
    private static final MemorySegment MEMORY = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);
    private static final long ZEROES =
            Arena.global().allocate(LatticeFrame.LENGTH, 64).address();

    private static final Runtime RUNTIME = Runtime.getRuntime();

    private static final boolean IS_BIG_ENDIAN = false;

    static {
        JvmFlags.require();
    }

    private OffHeap() {}

    /**
     * Reads a u8.
     *
     * @param address absolute address.
     * @return 0..255.
     */
    public static int getU8(final long address) {
        return UnsafeApi.getByte(null, address) & 0xFF;
    }

    /**
     * Reads a u16.
     *
     * @param address absolute address.
     * @return 0..65,535.
     */
    public static int getU16(final long address) {
        return UnsafeApi.getShortUnaligned(null, address, IS_BIG_ENDIAN) & 0xFFFF;
    }

    /**
     * Reads a u32.
     *
     * @param address absolute address.
     * @return 0..2³² − 1.
     */
    public static long getU32(final long address) {
        return UnsafeApi.getIntUnaligned(null, address, IS_BIG_ENDIAN) & 0xFFFF_FFFFL;
    }

    /**
     * Reads a u64.
     *
     * @param address absolute address.
     * @return the 64 bits, unsigned.
     */
    public static long getU64(final long address) {
        return UnsafeApi.getLongUnaligned(null, address, IS_BIG_ENDIAN);
    }

    /**
     * Writes a u8.
     *
     * @param address absolute address.
     * @param value   the low 8 bits are written.
     */
    public static void putU8(final long address, final int value) {
        UnsafeApi.putByte(null, address, (byte) value);
    }

    /**
     * Writes a u16.
     *
     * @param address absolute address.
     * @param value   the low 16 bits are written.
     */
    public static void putU16(final long address, final int value) {
        UnsafeApi.putShortUnaligned(null, address, (short) value, IS_BIG_ENDIAN);
    }

    /**
     * Writes a u32.
     *
     * @param address absolute address.
     * @param value   the low 32 bits are written.
     */
    public static void putU32(final long address, final long value) {
        UnsafeApi.putIntUnaligned(null, address, (int) value, IS_BIG_ENDIAN);
    }

    /**
     * Writes a u64.
     *
     * @param address absolute address.
     * @param value   64 bits.
     */
    public static void putU64(final long address, final long value) {
        UnsafeApi.putLongUnaligned(null, address, value, IS_BIG_ENDIAN);
    }

    /**
     * Copies bytes.
     *
     * @param source address to read from.
     * @param target address to write to.
     * @param length bytes, ≥ 0.
     */
    public static void copy(final long source, final long target, final long length) {
        UnsafeApi.copyMemory(source, target, length);
    }

    /**
     * Copies bytes to an array.
     *
     * @param source address to read from.
     * @param target array to write to.
     * @param offset first index to write, 0 ≤ offset ≤ target.length − length.
     * @param length bytes, ≥ 0.
     */
    public static void get(final long source, final byte[] target, final int offset, final int length) {
        Objects.checkFromIndexSize(offset, length, target.length);
        UnsafeApi.copyMemory(null, source, target, BufferUtil.ARRAY_BASE_OFFSET + offset, length);
    }

    /**
     * Copies bytes from an array.
     *
     * @param target address to write to.
     * @param source array to read from.
     * @param offset first index to read, 0 ≤ offset ≤ source.length − length.
     * @param length bytes, ≥ 0.
     */
    public static void put(final long target, final byte[] source, final int offset, final int length) {
        Objects.checkFromIndexSize(offset, length, source.length);
        UnsafeApi.copyMemory(source, BufferUtil.ARRAY_BASE_OFFSET + offset, null, target, length);
    }

    /**
     * Fills a range with zeroes.
     *
     * @param address first byte.
     * @param length  bytes, 0..{@link LatticeFrame#LENGTH}.
     */
    public static void zero(final long address, final int length) {
        Objects.checkFromIndexSize(0, length, LatticeFrame.LENGTH);
        copy(ZEROES, address, length);
    }

    /**
     * Returns whether all bytes are zero.
     *
     * <p>The comparison is a loop in Java. The JDK's vectorised comparison is native code. It kills the process if the
     * bytes are in a mapped file that another process truncates.
     *
     * @param address first byte.
     * @param length  bytes, ≥ 0.
     * @return true if every byte is zero.
     */
    public static boolean isZero(final long address, final int length) {
        long bits = 0;
        int offset = 0;
        for (; offset <= length - Long.BYTES; offset += Long.BYTES) {
            bits |= getU64(address + offset);
        }
        for (; offset < length; offset++) {
            bits |= getU8(address + offset);
        }
        return bits == 0;
    }

    /**
     * Returns whether two ranges contain the same bytes. Compares in Java for the same reason as {@link #isZero}.
     *
     * @param address first byte of one range.
     * @param other   first byte of the other range.
     * @param length  bytes, ≥ 0.
     * @return true if all bytes are equal.
     */
    public static boolean isSame(final long address, final long other, final int length) {
        int offset = 0;
        for (; offset <= length - Long.BYTES; offset += Long.BYTES) {
            if (getU64(address + offset) != getU64(other + offset)) {
                return false;
            }
        }
        for (; offset < length; offset++) {
            if (getU8(address + offset) != getU8(other + offset)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Creates a buffer over memory, for channels.
     *
     * @param address absolute address of the first byte.
     * @param length  bytes. The memory must exist until the last use of the buffer.
     * @return a direct buffer, little-endian, that does not keep the memory allocated.
     */
    public static ByteBuffer buffer(final long address, final int length) {
        return MEMORY.asSlice(address, length).asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * Copies bytes from a mapped file that another process may truncate. Pass the copy to native code, never the mapped
     * file. A read beyond the end of the file is an error in Java, but it kills the process in native code.
     *
     * @param source address in the mapped file.
     * @param target address to write to.
     * @param length bytes, ≥ 0.
     * @throws InternalError if the file no longer has all of these bytes. The contents of the target are then
     *                       undefined.
     */
    public static void copyMapped(final long source, final long target, final long length) {
        copy(source, target, length);
        // The JVM records the failed read and throws at a later safepoint, at the latest when a native method returns.
        RUNTIME.totalMemory();
    }
}
