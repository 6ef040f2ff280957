package io.venation.tree;

import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.FrameSource;
import io.venation.tree.internal.TreeNodeLayout;
import io.venation.tree.internal.TreeNodes;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.util.Objects;

/**
 * Moves through the entries of a map in both directions.
 *
 * <ul>
 *   <li>A move returns true if it reaches an entry. If there is none, accessors throw {@link
 *       IndexOutOfBoundsException}.
 *   <li>After the last entry, {@code previous} returns to it. Before the first entry, {@code next} does.
 *   <li>The cursor has no position until {@code first}, {@code last} or a {@code seek}, and again after a move that
 *       threw. Then {@code next} and {@code previous} throw {@link IllegalStateException}.
 * </ul>
 *
 * <p>The cursor checks each node completely when it enters it. One thread. Allocates nothing after construction, except
 * the digest that the caller of {@link #open(Digest)} creates.
 */
public final class TreeCursor {
    private final NodePath path;
    private final MemorySegment memory = Arena.ofAuto().allocate(ReceiptLayout.DIGEST_LENGTH, Long.BYTES);
    private int count;
    private int index;
    private boolean isPlaced;

    /**
     * Creates a cursor over the maps in a source.
     *
     * @param source provides the nodes.
     */
    public TreeCursor(final FrameSource source) {
        path = new NodePath(source);
    }

    /**
     * Opens a map. The cursor has no position in it yet. A second call, even with the same root, checks all nodes
     * again.
     *
     * @param root digest of the root.
     * @throws TreeDamageException if the root is missing or invalid.
     */
    public void open(final Digest root) {
        leave();
        root.write(memory.address());
        path.open(memory.address());
        Reference.reachabilityFence(memory);
    }

    /**
     * Returns the number of entries in the map.
     *
     * @return ≥ 0.
     */
    public long size() {
        return TreeNodeLayout.entryCount(rootFrame());
    }

    /**
     * Returns the form of the values.
     *
     * @return the form.
     */
    public ValueForm form() {
        return ValueForm.of(rootFrame());
    }

    /**
     * Moves to the first entry.
     *
     * @return false if the map is empty.
     */
    public boolean first() {
        leave();
        path.first(0);
        return place(0);
    }

    /**
     * Moves to the last entry.
     *
     * @return false if the map is empty.
     */
    public boolean last() {
        leave();
        path.last(0);
        return place(path.count(0) - 1);
    }

    /**
     * Moves to the first entry whose key is not below a given key.
     *
     * @param key       absolute address of the key.
     * @param keyLength bytes, ≥ 0. Entries have keys of at most {@link TreeNodeLayout#MAX_KEY_LENGTH} bytes.
     * @return false if all keys are below. The cursor is then after the last entry.
     */
    public boolean seek(final long key, final int keyLength) {
        leave();
        path.seek(0, key, keyLength);
        return place(TreeNodes.search(path.frame(0), path.count(0), key, keyLength) >> 1);
    }

    /**
     * Moves to the last entry whose key is below a given key.
     *
     * @param key       absolute address of the key.
     * @param keyLength bytes, ≥ 0.
     * @return false if no key is below. The cursor is then before the first entry.
     */
    public boolean seekBefore(final long key, final int keyLength) {
        seek(key, keyLength);
        return previous();
    }

    /**
     * Returns the number of the current entry, counted from 0.
     *
     * @return the number of entries before it. It is {@link #size()} after the last entry, and 0 before the first one.
     */
    public long number() {
        requirePlaced();
        return path.entriesBefore() + Math.max(0, index);
    }

    /**
     * Moves to the next entry.
     *
     * @return false if there is none. The cursor is then after the last entry.
     */
    public boolean next() {
        if (index + 1 < count) {
            index++;
            return true;
        }
        return nextNode();
    }

    /**
     * Moves to the previous entry.
     *
     * @return false if there is none. The cursor is then before the first entry.
     */
    public boolean previous() {
        if (index > 0) {
            index--;
            return true;
        }
        return previousNode();
    }

    /**
     * Returns the address of the current key.
     *
     * @return absolute address.
     */
    public long key() {
        return TreeNodeLayout.key(path.frame(0), Objects.checkIndex(index, count));
    }

    /**
     * Returns the length of the current key.
     *
     * @return bytes, 0..{@link TreeNodeLayout#MAX_KEY_LENGTH}.
     */
    public int keyLength() {
        return TreeNodeLayout.keyLength(path.frame(0), Objects.checkIndex(index, count));
    }

    /**
     * Returns the address of the current value.
     *
     * @return absolute address.
     */
    public long value() {
        return TreeNodeLayout.value(path.frame(0), Objects.checkIndex(index, count));
    }

    /**
     * Returns the length of the current value.
     *
     * @return bytes, 0..{@link TreeNodeLayout#MAX_VALUE_LENGTH}.
     */
    public int valueLength() {
        return TreeNodeLayout.valueLength(path.frame(0), Objects.checkIndex(index, count));
    }

    long rootFrame() {
        return path.rootFrame();
    }

    private boolean nextNode() {
        requirePlaced();
        leave();
        return place(path.next(0) ? 0 : path.count(0));
    }

    private boolean previousNode() {
        requirePlaced();
        leave();
        return place(path.previous(0) ? path.count(0) - 1 : -1);
    }

    private void requirePlaced() {
        if (!isPlaced) {
            throw new IllegalStateException("the cursor has no position: call first, last or a seek method");
        }
    }

    private void leave() {
        isPlaced = false;
        count = 0;
        index = 0;
    }

    private boolean place(final int place) {
        isPlaced = true;
        count = path.count(0);
        index = place;
        return place >= 0 && place < count;
    }
}
