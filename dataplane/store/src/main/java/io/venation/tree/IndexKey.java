package io.venation.tree;

import io.venation.frame.internal.OffHeap;
import io.venation.tree.internal.TreeNodeLayout;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.nio.charset.StandardCharsets;

/**
 * Builds a key from several terms. Such keys are ordered by their first term, then by the second, and so on. Secondary
 * indexes use them.
 *
 * <pre>
 *   term      its bytes, with 00 written as 00 FF, then 00 00. No encoded term is a prefix of another one.
 *   rest      unchanged bytes up to the end of the key; in an index, the key of the indexed entry
 * </pre>
 *
 * <p>One thread. Allocates nothing after construction, unless a method says so.
 */
public final class IndexKey {
    private static final int ESCAPE = 0xFF;

    private final MemorySegment memory = Arena.ofAuto().allocate(2L * TreeNodeLayout.MAX_KEY_LENGTH, Long.BYTES);
    private final long address = memory.address();
    private final long end = address + TreeNodeLayout.MAX_KEY_LENGTH;
    private int length;
    private int endLength;

    /** Creates an empty key. */
    public IndexKey() {}

    /**
     * Removes all terms.
     *
     * @return this.
     */
    public IndexKey clear() {
        length = 0;
        return this;
    }

    /**
     * Appends a term.
     *
     * @param term       absolute address of its bytes.
     * @param termLength number of bytes, ≥ 0.
     * @return this.
     * @throws IllegalArgumentException if the key would be longer than {@link TreeNodeLayout#MAX_KEY_LENGTH}.
     */
    public IndexKey term(final long term, final int termLength) {
        for (int i = 0; i < termLength; i++) {
            termByte(OffHeap.getU8(term + i));
        }
        append(0);
        append(0);
        return this;
    }

    /**
     * Appends a term. Allocates memory.
     *
     * @param term the text. It is encoded as UTF-8.
     * @return this.
     * @throws IllegalArgumentException if the key would be longer than {@link TreeNodeLayout#MAX_KEY_LENGTH}.
     */
    public IndexKey term(final String term) {
        for (final byte b : term.getBytes(StandardCharsets.UTF_8)) {
            termByte(b & 0xFF);
        }
        append(0);
        append(0);
        return this;
    }

    /**
     * Appends a number as a term of 8 bytes, ordered as unsigned.
     *
     * @param number 64 bits. Pass {@code ~number} for the reverse order.
     * @return this.
     * @throws IllegalArgumentException if the key would be longer than {@link TreeNodeLayout#MAX_KEY_LENGTH}.
     */
    public IndexKey number(final long number) {
        checkRoom(Long.BYTES);
        OffHeap.putU64(address + length, Long.reverseBytes(number));
        length += Long.BYTES;
        Reference.reachabilityFence(memory);
        return this;
    }

    /**
     * Appends unchanged bytes. Append nothing after them, because the end of these bytes is not marked.
     *
     * @param rest       absolute address of the bytes.
     * @param restLength number of bytes, ≥ 0.
     * @return this.
     * @throws IllegalArgumentException if the key would be longer than {@link TreeNodeLayout#MAX_KEY_LENGTH}.
     */
    public IndexKey rest(final long rest, final int restLength) {
        checkRoom(restLength);
        OffHeap.copy(rest, address + length, restLength);
        length += restLength;
        Reference.reachabilityFence(memory);
        return this;
    }

    /**
     * Returns the address of the key.
     *
     * @return absolute address. It is valid while the caller keeps this object reachable.
     */
    public long address() {
        return address;
    }

    /**
     * Returns the length of the key.
     *
     * @return bytes, 0..{@link TreeNodeLayout#MAX_KEY_LENGTH}.
     */
    public int length() {
        return length;
    }

    /**
     * Computes the first key after all keys that begin with this one. Returns {@link TreeReader#OPEN} if there is no
     * such key.
     */
    long makeEnd() {
        endLength = length;
        while (endLength > 0 && OffHeap.getU8(address + endLength - 1) == 0xFF) {
            endLength--;
        }
        if (endLength == 0) {
            return TreeReader.OPEN;
        }
        OffHeap.copy(address, end, endLength);
        OffHeap.putU8(end + endLength - 1, OffHeap.getU8(end + endLength - 1) + 1);
        return end;
    }

    int endLength() {
        return endLength;
    }

    private void termByte(final int value) {
        append(value);
        if (value == 0) {
            append(ESCAPE);
        }
    }

    private void append(final int value) {
        checkRoom(1);
        OffHeap.putU8(address + length++, value);
        Reference.reachabilityFence(memory);
    }

    private void checkRoom(final int wanted) {
        if (wanted < 0 || wanted > TreeNodeLayout.MAX_KEY_LENGTH - length) {
            throw new IllegalArgumentException(
                    "length=" + (length + wanted) + " not in 0.." + TreeNodeLayout.MAX_KEY_LENGTH);
        }
    }
}
