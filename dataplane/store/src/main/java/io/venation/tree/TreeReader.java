package io.venation.tree;

import io.venation.frame.internal.OffHeap;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.FrameSource;
import io.venation.tree.internal.Keys;
import io.venation.tree.internal.TreeNodeLayout;
import io.venation.tree.internal.TreeNodes;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.util.Objects;

/**
 * Finds values by key, and scans ranges of entries.
 *
 * <p>A lookup checks only the parts of each node that it uses. It stays inside the frames and always ends, but it does
 * not check whether the keys of a node ascend. In a map that no {@link TreeWriter} made, it can therefore miss a key
 * for which a scan reports damage, because a scan checks nodes completely.
 *
 * <p>One thread. Allocates nothing after construction, unless a method says so.
 */
public final class TreeReader {
    /** Passed in place of the address of a key, for a range without start or end. */
    public static final long OPEN = 0;

    private final FrameSource source;
    private final TreeCursor cursor;
    private final MemorySegment memory =
            Arena.ofAuto().allocate(ReceiptLayout.DIGEST_LENGTH + TreeNodeLayout.MAX_KEY_LENGTH, Long.BYTES);
    private long rootFrame;
    private long value;
    private int valueLength;

    /**
     * Creates a reader for the maps in a source.
     *
     * @param source provides the nodes.
     */
    public TreeReader(final FrameSource source) {
        this.source = Objects.requireNonNull(source, "source");
        cursor = new TreeCursor(source);
    }

    /**
     * Opens a map.
     *
     * @param root digest of the root.
     * @throws TreeDamageException if the root is missing or invalid.
     */
    public void open(final Digest root) {
        rootFrame = 0;
        cursor.open(root);
        root.write(memory.address());
        rootFrame = cursor.rootFrame();
        Reference.reachabilityFence(memory);
    }

    /**
     * Returns the number of entries in the map.
     *
     * @return ≥ 0.
     */
    public long size() {
        return cursor.size();
    }

    /**
     * Returns the form of the values.
     *
     * @return the form.
     */
    public ValueForm form() {
        return cursor.form();
    }

    /**
     * Looks up a key. {@link #value()} and {@link #valueLength()} then return its value.
     *
     * @param key       absolute address of the key.
     * @param keyLength bytes, ≥ 0.
     * @return false if the map does not contain the key.
     * @throws TreeDamageException if a node on the way is missing or invalid.
     */
    public boolean get(final long key, final int keyLength) {
        long nodeKey = memory.address();
        long frame = rootFrame;
        if (frame == 0) {
            throw new IllegalStateException("no root is open");
        }
        source.requireValidFrames();
        final long saltId = TreeNodeLayout.saltId(frame);
        final int form = TreeNodeLayout.form(frame);
        for (int level = TreeNodeLayout.level(frame); ; level--) {
            final int count = TreeNodeLayout.count(frame);
            final int found = TreeNodes.search(frame, count, key, keyLength);
            final int index = found >> 1;
            if (index == count || level == 0 && (found & 1) == 0) {
                return false;
            }
            final int start = found < 0 ? 0 : TreeNodeLayout.bound(frame, index);
            final int end = found < 0 ? 0 : TreeNodeLayout.bound(frame, index + 1);
            final int length = end - start - 1 - OffHeap.getU8(frame + start);
            if (found < 0 || length < 0 || end > TreeNodeLayout.boundOffset(count)) {
                throw new TreeDamageException(TreeFault.WRONG_BOUND, Digest.read(nodeKey));
            }
            if (level == 0) {
                value = frame + end - length;
                valueLength = length;
                if (ValueForm.of(frame) == ValueForm.TYPED && !TypedValue.isGood(value, length)) {
                    throw new TreeDamageException(TreeFault.WRONG_VALUE, Digest.read(nodeKey));
                }
                return true;
            }
            if (length != TreeNodeLayout.CHILD_LENGTH) {
                throw new TreeDamageException(TreeFault.WRONG_VALUE_LENGTH, Digest.read(nodeKey));
            }
            nodeKey = frame + end - length;
            frame = source.get(nodeKey);
            final TreeFault fault = frame == FrameSource.NOT_FOUND
                    ? TreeFault.MISSING_FRAME
                    : TreeNodes.checkChildHeader(frame, level - 1, saltId, form);
            if (fault != TreeFault.NONE) {
                throw new TreeDamageException(fault, Digest.read(nodeKey));
            }
        }
    }

    /**
     * Returns the address of the value that the last {@code get} found.
     *
     * @return absolute address.
     */
    public long value() {
        return value;
    }

    /**
     * Returns the length of the value that the last {@code get} found.
     *
     * @return bytes, 0..{@link TreeNodeLayout#MAX_VALUE_LENGTH}.
     */
    public int valueLength() {
        return valueLength;
    }

    /**
     * Looks up a key. Allocates an array, so do not use it on the hot path.
     *
     * @param key the key.
     * @return a copy of the value, or null if the map does not contain the key.
     */
    public byte[] get(final byte[] key) {
        if (key.length > TreeNodeLayout.MAX_KEY_LENGTH) {
            return null;
        }
        final long copy = memory.address() + ReceiptLayout.DIGEST_LENGTH;
        OffHeap.put(copy, key, 0, key.length);
        final boolean isFound = get(copy, key.length);
        Reference.reachabilityFence(memory);
        if (!isFound) {
            return null;
        }
        final byte[] found = new byte[valueLength];
        OffHeap.get(value, found, 0, valueLength);
        Reference.reachabilityFence(source);
        return found;
    }

    /**
     * Passes the entries of a range to a handler, in ascending order.
     *
     * @param from       absolute address of the first key in the range, or {@link #OPEN}.
     * @param fromLength bytes of that key.
     * @param to         absolute address of the first key after the range, or {@link #OPEN}.
     * @param toLength   bytes of that key.
     * @param limit      the largest number of entries, ≥ 0.
     * @param handler    receives the entries.
     * @return the number of entries passed to the handler.
     * @throws TreeDamageException if a node is missing or invalid. The handler has received the entries before it.
     */
    public long scan(
            final long from,
            final int fromLength,
            final long to,
            final int toLength,
            final long limit,
            final EntryHandler handler) {
        long handed = 0;
        boolean there = limit > 0 && (from == OPEN ? cursor.first() : cursor.seek(from, fromLength));
        while (there && (to == OPEN || Keys.compare(cursor.key(), cursor.keyLength(), to, toLength) < 0)) {
            handler.onEntry(cursor.key(), cursor.keyLength(), cursor.value(), cursor.valueLength());
            there = ++handed < limit && cursor.next();
        }
        return handed;
    }

    /**
     * Passes the entries whose keys begin with a prefix to a handler, in ascending order. In an index, these are all
     * entries with the given terms.
     *
     * @param start   the prefix.
     * @param limit   the largest number of entries, ≥ 0.
     * @param handler receives the entries.
     * @return the number of entries passed to the handler.
     * @throws TreeDamageException if a node is missing or invalid. The handler has received the entries before it.
     */
    public long scan(final IndexKey start, final long limit, final EntryHandler handler) {
        final long to = start.makeEnd();
        final long handed = scan(start.address(), start.length(), to, start.endLength(), limit, handler);
        Reference.reachabilityFence(start);
        return handed;
    }

    /**
     * Passes the entries whose keys begin with a prefix to a handler, in descending order.
     *
     * @param start   the prefix.
     * @param limit   the largest number of entries, ≥ 0.
     * @param handler receives the entries.
     * @return the number of entries passed to the handler.
     * @throws TreeDamageException if a node is missing or invalid. The handler has received the entries before it.
     */
    public long scanBackward(final IndexKey start, final long limit, final EntryHandler handler) {
        final long to = start.makeEnd();
        final long handed = scanBackward(start.address(), start.length(), to, start.endLength(), limit, handler);
        Reference.reachabilityFence(start);
        return handed;
    }

    /**
     * Passes the entries of a range to a handler, in descending order.
     *
     * @param from       absolute address of the lowest key in the range, or {@link #OPEN}.
     * @param fromLength bytes of that key.
     * @param to         absolute address of the first key after the range, or {@link #OPEN}.
     * @param toLength   bytes of that key.
     * @param limit      the largest number of entries, ≥ 0.
     * @param handler    receives the entries.
     * @return the number of entries passed to the handler.
     * @throws TreeDamageException if a node is missing or invalid. The handler has received the entries before it.
     */
    public long scanBackward(
            final long from,
            final int fromLength,
            final long to,
            final int toLength,
            final long limit,
            final EntryHandler handler) {
        long handed = 0;
        boolean there = limit > 0 && (to == OPEN ? cursor.last() : cursor.seekBefore(to, toLength));
        while (there && (from == OPEN || Keys.compare(cursor.key(), cursor.keyLength(), from, fromLength) >= 0)) {
            handler.onEntry(cursor.key(), cursor.keyLength(), cursor.value(), cursor.valueLength());
            there = ++handed < limit && cursor.previous();
        }
        return handed;
    }
}
