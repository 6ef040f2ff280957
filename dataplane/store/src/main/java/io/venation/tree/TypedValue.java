package io.venation.tree;

import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.Relation;
import io.venation.internal.codec.tree.TypedReferenceEncoder;
import io.venation.object.ReferenceKind;
import io.venation.receipt.Digest;
import io.venation.tree.internal.TreeNodeLayout;

/**
 * Encodes and decodes the values of maps with the form {@link ValueForm#TYPED}.
 *
 * <pre>
 *   bytes        0                         a reference  0
 *   +---------------+                      +---------------------------------------+
 *   |  kind u8 = 0  |                      |  kind u8: 1 file, 2 directory, 4 map  |
 *   +---------------+  1                   +---------------------------------------+  1
 *   |  0..1,023     |                      |  length u64: bytes of the file,       |
 *   |  bytes       ...                     |  entries of the directory or map      |
 *   +---------------+                      +---------------------------------------+  9
 *                                          |  digest of the root                   |
 *                                          |                                       |
 *                                          +---------------------------------------+  41
 * </pre>
 *
 * <p>The kinds are those of directory entries. A writer rejects any other value, and readers report it as {@link
 * TreeFault#WRONG_VALUE}. Any thread.
 */
public final class TypedValue {
    /** Kind u8. */
    public static final int KIND_OFFSET = 0;
    /** Kind of a value that contains bytes. */
    public static final int KIND_BYTES = 0;
    /** The bytes of such a value. */
    public static final int BYTES_OFFSET = 1;
    /** The largest number of bytes in such a value. */
    public static final int MAX_BYTES_LENGTH = TreeNodeLayout.MAX_VALUE_LENGTH - BYTES_OFFSET;
    /** Length u64 of the referenced object. */
    public static final int LENGTH_OFFSET = 1;
    /** Digest of the referenced object's root. */
    public static final int ROOT_OFFSET = 9;
    /** Bytes in a reference. */
    public static final int REFERENCE_LENGTH = 41;

    static {
        Relation.holds(KIND_OFFSET == TypedReferenceEncoder.kindEncodingOffset(), "KIND_OFFSET");
        Relation.holds(LENGTH_OFFSET == TypedReferenceEncoder.lengthEncodingOffset(), "LENGTH_OFFSET");
        Relation.holds(ROOT_OFFSET == TypedReferenceEncoder.rootEncodingOffset(), "ROOT_OFFSET");
        Relation.holds(REFERENCE_LENGTH == TypedReferenceEncoder.BLOCK_LENGTH, "REFERENCE_LENGTH");
    }

    private TypedValue() {}

    /**
     * Creates a value that contains bytes.
     *
     * @param bytes the content, 0..{@link #MAX_BYTES_LENGTH} bytes.
     * @return the value, for {@link TreeBatch#put(byte[], byte[])}.
     * @throws IllegalArgumentException if it is longer.
     */
    public static byte[] ofBytes(final byte[] bytes) {
        if (bytes.length > MAX_BYTES_LENGTH) {
            throw new IllegalArgumentException("length=" + bytes.length + " not in 0.." + MAX_BYTES_LENGTH);
        }
        final byte[] value = new byte[BYTES_OFFSET + bytes.length];
        System.arraycopy(bytes, 0, value, BYTES_OFFSET, bytes.length);
        return value;
    }

    /**
     * Creates a value that refers to a stored object.
     *
     * @param kind   {@link ReferenceKind#FILE}, {@link ReferenceKind#DIRECTORY} or {@link ReferenceKind#TREE}.
     * @param length bytes of the file, or entries of the directory or map.
     * @param root   root of the object.
     * @return the value, for {@link TreeBatch#put(byte[], byte[])}.
     * @throws IllegalArgumentException if {@code kind} is a chunk, which cannot be a root, or if {@code length} is
     *                                  negative.
     */
    public static byte[] reference(final ReferenceKind kind, final long length, final Digest root) {
        if (kind == ReferenceKind.CHUNK || length < 0) {
            throw new IllegalArgumentException(
                    "kind=" + kind + " length=" + length + ": kind must not be CHUNK, length must be ≥ 0");
        }
        final byte[] value = new byte[REFERENCE_LENGTH];
        value[KIND_OFFSET] = (byte) kind.number();
        for (int i = 0; i < Long.BYTES; i++) {
            value[LENGTH_OFFSET + i] = (byte) (length >>> i * Byte.SIZE);
        }
        root.write(value, ROOT_OFFSET);
        return value;
    }

    /**
     * Returns the kind of the referenced object.
     *
     * @param value absolute address of a value that a reader returned.
     * @return the kind, or null if the value contains bytes.
     */
    public static ReferenceKind kind(final long value) {
        return ReferenceKind.of(OffHeap.getU8(value + KIND_OFFSET));
    }

    /**
     * Returns the length of the referenced object.
     *
     * @param value absolute address of a reference.
     * @return bytes of the file, or entries of the directory or map.
     */
    public static long length(final long value) {
        return OffHeap.getU64(value + LENGTH_OFFSET);
    }

    /**
     * Returns the root of the referenced object.
     *
     * @param value absolute address of a reference.
     * @return its digest.
     */
    public static Digest root(final long value) {
        return Digest.read(value + ROOT_OFFSET);
    }

    public static boolean isGood(final long value, final int valueLength) {
        if (valueLength < BYTES_OFFSET) {
            return false;
        }
        if (OffHeap.getU8(value + KIND_OFFSET) == KIND_BYTES) {
            return true;
        }
        return valueLength == REFERENCE_LENGTH && kind(value) != null && length(value) >= 0;
    }
}
