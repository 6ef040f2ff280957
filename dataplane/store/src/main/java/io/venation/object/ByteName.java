package io.venation.object;

import io.venation.frame.internal.OffHeap;
import io.venation.object.internal.ObjectLayout;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Holds the name of a file, or the target of a symbolic link, as bytes without a charset. Names are ordered by their
 * unsigned bytes. Immutable.
 */
public final class ByteName implements Comparable<ByteName> {
    private final byte[] bytes;

    private ByteName(final byte[] bytes) {
        this.bytes = bytes;
    }

    /**
     * Creates a name from bytes.
     *
     * @param bytes the name. It is copied.
     * @return the name.
     */
    public static ByteName of(final byte[] bytes) {
        return new ByteName(bytes.clone());
    }

    /**
     * Creates a name from text.
     *
     * @param text the name. It is encoded as UTF-8.
     * @return the name.
     */
    public static ByteName of(final String text) {
        return new ByteName(text.getBytes(StandardCharsets.UTF_8));
    }

    static ByteName read(final long address, final int length) {
        final byte[] bytes = new byte[length];
        OffHeap.get(address, bytes, 0, length);
        return new ByteName(bytes);
    }

    /**
     * Returns a copy of the bytes.
     *
     * @return the name.
     */
    public byte[] bytes() {
        return bytes.clone();
    }

    /**
     * Returns the length in bytes.
     *
     * @return ≥ 0.
     */
    public int length() {
        return bytes.length;
    }

    /**
     * Tests whether a file can have this name in a directory.
     *
     * @return false if the name is empty, longer than 255 bytes, {@code .} or {@code ..}, or contains a slash or a zero
     *     byte.
     */
    public boolean isFileName() {
        if (bytes.length == 0 || bytes.length > ObjectLayout.MAX_NAME_LENGTH) {
            return false;
        }
        if (bytes[0] == '.' && (bytes.length == 1 || bytes.length == 2 && bytes[1] == '.')) {
            return false;
        }
        return !contains('/') && !contains(0);
    }

    /**
     * Tests whether the name contains a byte.
     *
     * @param value 0..127.
     * @return true if it does.
     */
    boolean contains(final int value) {
        for (final byte b : bytes) {
            if (b == value) {
                return true;
            }
        }
        return false;
    }

    @Override
    public int compareTo(final ByteName other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(final Object other) {
        return other instanceof final ByteName name && Arrays.equals(bytes, name.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    /** Decodes the bytes as UTF-8. Replaces invalid sequences. */
    @Override
    public String toString() {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
