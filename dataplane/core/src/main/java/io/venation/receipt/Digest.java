package io.venation.receipt;

import io.venation.frame.internal.LatticeCoordinates;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.Blake3;
import io.venation.receipt.internal.ReceiptLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.HexFormat;

/**
 * Holds 32 bytes as a value: a frame's digest, an R96 digest, a receipt id or a chain head. Digests are ordered by their
 * unsigned bytes, like their hexadecimal digits. Not for the hot path.
 *
 * @param word0 bytes 0..7, little-endian.
 * @param word1 bytes 8..15, little-endian.
 * @param word2 bytes 16..23, little-endian.
 * @param word3 bytes 24..31, little-endian.
 */
public record Digest(long word0, long word1, long word2, long word3) implements Comparable<Digest> {
    private static final VarHandle WORD = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** Shared, because each hasher has buffers for long inputs. Only programs that use it load the kernels. */
    private static final class Hasher {
        private static final Blake3 BLAKE3 = Blake3.hasher();

        static synchronized byte[] hash(final byte... bytes) {
            BLAKE3.reset();
            BLAKE3.update(bytes, 0, bytes.length);
            return BLAKE3.digest();
        }
    }

    /**
     * Computes the BLAKE3 hash of some bytes.
     *
     * @param bytes to hash.
     * @return the hash.
     */
    public static Digest of(final byte... bytes) {
        return read(Hasher.hash(bytes), 0);
    }

    /**
     * Reads a digest from off-heap memory.
     *
     * @param address absolute address of 32 bytes.
     * @return the digest.
     */
    public static Digest read(final long address) {
        return new Digest(
                OffHeap.getU64(address),
                OffHeap.getU64(address + 8),
                OffHeap.getU64(address + 16),
                OffHeap.getU64(address + 24));
    }

    /**
     * Reads a digest from an array.
     *
     * @param bytes  array.
     * @param offset index of the first of 32 bytes.
     * @return the digest.
     */
    public static Digest read(final byte[] bytes, final int offset) {
        return new Digest(
                (long) WORD.get(bytes, offset),
                (long) WORD.get(bytes, offset + 8),
                (long) WORD.get(bytes, offset + 16),
                (long) WORD.get(bytes, offset + 24));
    }

    /**
     * Parses hexadecimal digits.
     *
     * @param digits 64 digits, byte 0 first, in upper or lower case.
     * @return the digest.
     * @throws IllegalArgumentException if {@code digits} is anything else.
     */
    public static Digest parse(final String digits) {
        if (digits.length() != 64) {
            throw new IllegalArgumentException("digits=" + digits + ": must be 64 hexadecimal digits");
        }
        return new Digest(word(digits, 0), word(digits, 16), word(digits, 32), word(digits, 48));
    }

    private static long word(final String digits, final int from) {
        return Long.reverseBytes(HexFormat.fromHexDigitsToLong(digits, from, from + 16));
    }

    /**
     * Writes the digest to off-heap memory.
     *
     * @param address absolute address of 32 writable bytes.
     */
    public void write(final long address) {
        OffHeap.putU64(address, word0);
        OffHeap.putU64(address + 8, word1);
        OffHeap.putU64(address + 16, word2);
        OffHeap.putU64(address + 24, word3);
    }

    /**
     * Writes the digest to an array.
     *
     * @param bytes  array.
     * @param offset index of the first of 32 bytes.
     */
    public void write(final byte[] bytes, final int offset) {
        WORD.set(bytes, offset, word0);
        WORD.set(bytes, offset + 8, word1);
        WORD.set(bytes, offset + 16, word2);
        WORD.set(bytes, offset + 24, word3);
    }

    /** Returns the 32 bytes of the digest in a new array. */
    public byte[] toBytes() {
        final byte[] bytes = new byte[ReceiptLayout.DIGEST_LENGTH];
        write(bytes, 0);
        return bytes;
    }

    /**
     * Returns the placement slot of this digest, as {@link LatticeCoordinates#placementSlot(long)} does.
     *
     * @return 0..12,287.
     */
    public int placementSlot() {
        return LatticeCoordinates.placementSlot(word0, word1, word2, word3);
    }

    /** Like the generated method of a record, which is slow until the JVM has compiled it. */
    @Override
    public boolean equals(final Object other) {
        return other instanceof final Digest digest
                && word0 == digest.word0
                && word1 == digest.word1
                && word2 == digest.word2
                && word3 == digest.word3;
    }

    @Override
    public int hashCode() {
        return ((Long.hashCode(word0) * 31 + Long.hashCode(word1)) * 31 + Long.hashCode(word2)) * 31
                + Long.hashCode(word3);
    }

    @Override
    public int compareTo(final Digest other) {
        final int first = compare(word0, other.word0);
        final int second = first == 0 ? compare(word1, other.word1) : first;
        final int third = second == 0 ? compare(word2, other.word2) : second;
        return third == 0 ? compare(word3, other.word3) : third;
    }

    private static int compare(final long word, final long other) {
        return Long.compareUnsigned(Long.reverseBytes(word), Long.reverseBytes(other));
    }

    /**
     * Returns 64 lower-case hexadecimal digits, byte 0 first.
     *
     * @return the digits.
     */
    @Override
    public String toString() {
        final HexFormat hex = HexFormat.of();
        return hex.toHexDigits(Long.reverseBytes(word0))
                + hex.toHexDigits(Long.reverseBytes(word1))
                + hex.toHexDigits(Long.reverseBytes(word2))
                + hex.toHexDigits(Long.reverseBytes(word3));
    }
}
