package io.venation.tree.internal;

import static io.venation.tree.internal.TreeNodeLayout.CHILD_LENGTH;
import static io.venation.tree.internal.TreeNodeLayout.ENTRIES_OFFSET;
import static io.venation.tree.internal.TreeNodeLayout.MAX_LEVEL;
import static io.venation.tree.internal.TreeNodeLayout.MAX_VALUE_LENGTH;

import io.venation.frame.internal.OffHeap;
import io.venation.object.ReferenceKind;
import io.venation.object.internal.ReferenceVisitor;
import io.venation.tree.TreeFault;
import io.venation.tree.TypedValue;
import io.venation.tree.ValueForm;

/**
 * Checks the nodes of ordered maps and lists their references. It never reads outside the 12,288 bytes of a frame, even
 * if another party wrote the frame.
 *
 * <p>Any thread; allocates nothing.
 */
public final class TreeNodes {
    private TreeNodes() {}

    /**
     * Tests whether a frame begins with the magic of a map node.
     *
     * @param frame absolute address of 12,288 bytes.
     * @return true if it does.
     */
    public static boolean isNode(final long frame) {
        return OffHeap.getU16(frame + TreeNodeLayout.MAGIC_OFFSET) == TreeNodeLayout.MAGIC;
    }

    /**
     * Checks everything in a node that does not depend on its parent or its children.
     *
     * @param frame absolute address of 12,288 bytes.
     * @return the first fault, or {@link TreeFault#NONE}.
     */
    public static TreeFault check(final long frame) {
        final TreeFault fault = checkHeader(frame);
        return fault == TreeFault.NONE ? checkEntries(frame) : fault;
    }

    /**
     * Checks a node and passes its references to a visitor. Garbage collection and replication use it to follow maps.
     *
     * <p>The references are the children, in order, or, in a leaf with {@link ValueForm#TYPED} values, the values that
     * are references. Values of {@link ValueForm#BYTES} are not examined.
     *
     * @param frame   absolute address of 12,288 bytes that do not change during the call.
     * @param visitor receives each reference. The length is in entries, or in bytes for a file.
     * @return {@link TreeFault#NONE}, or the first fault. In that case nothing was visited.
     */
    public static TreeFault references(final long frame, final ReferenceVisitor visitor) {
        final TreeFault fault = check(frame);
        if (fault == TreeFault.NONE && hasReferences(frame)) {
            final int level = TreeNodeLayout.level(frame);
            for (int i = 0, count = TreeNodeLayout.count(frame); i < count; i++) {
                final long value = TreeNodeLayout.value(frame, i);
                if (level > 0) {
                    visitor.onReference(value, ReferenceKind.TREE, level - 1, TreeNodeLayout.childEntryCount(frame, i));
                } else if (TypedValue.kind(value) != null) {
                    visitor.onReference(
                            value + TypedValue.ROOT_OFFSET,
                            TypedValue.kind(value),
                            ReferenceVisitor.ROOT,
                            TypedValue.length(value));
                }
            }
        }
        return fault;
    }

    /**
     * Tests whether a node can contain references.
     *
     * @param frame absolute address of a node.
     * @return false for a leaf whose values are {@link ValueForm#BYTES}.
     */
    public static boolean hasReferences(final long frame) {
        return TreeNodeLayout.level(frame) > 0 || ValueForm.of(frame) == ValueForm.TYPED;
    }

    /**
     * Checks a root against the reference to it. The nodes below it are not checked.
     *
     * @param frame  absolute address of 12,288 bytes that do not change during the call.
     * @param length number of entries in the map. Negative if unknown.
     * @return the first fault, or {@link TreeFault#NONE}.
     */
    public static TreeFault checkRoot(final long frame, final long length) {
        final TreeFault fault = check(frame);
        return fault == TreeFault.NONE && length >= 0 && TreeNodeLayout.entryCount(frame) != length
                ? TreeFault.WRONG_ENTRY_COUNT
                : fault;
    }

    /**
     * Checks the header and the entries of a node against the properties that its parent requires, but not its keys.
     */
    static TreeFault checkChild(
            final long frame, final int level, final long length, final long saltId, final ValueForm form) {
        final TreeFault headerFault = checkChildHeader(frame, level, saltId, form.code());
        if (headerFault != TreeFault.NONE) {
            return headerFault;
        }
        final TreeFault fault = checkEntries(frame);
        return fault == TreeFault.NONE && TreeNodeLayout.entryCount(frame) != length
                ? TreeFault.WRONG_ENTRY_COUNT
                : fault;
    }

    /**
     * Checks a node against its parent. It does not check the nodes below, and for the first child it does not check
     * whether its keys are above those before the parent.
     *
     * @param frame  absolute address of 12,288 bytes that do not change during the call.
     * @param parent absolute address of a checked node above level 0.
     * @param index  index of the parent's entry that refers to the node.
     * @return the first fault, or {@link TreeFault#NONE}.
     */
    public static TreeFault checkChild(final long frame, final long parent, final int index) {
        final TreeFault fault = checkChild(
                frame,
                TreeNodeLayout.level(parent) - 1,
                TreeNodeLayout.childEntryCount(parent, index),
                TreeNodeLayout.saltId(parent),
                ValueForm.of(parent));
        if (fault != TreeFault.NONE) {
            return fault;
        }
        final int last = TreeNodeLayout.count(frame) - 1;
        if (!Keys.equal(
                TreeNodeLayout.key(frame, last),
                TreeNodeLayout.keyLength(frame, last),
                TreeNodeLayout.key(parent, index),
                TreeNodeLayout.keyLength(parent, index))) {
            return TreeFault.WRONG_LAST_KEY;
        }
        return index == 0 || isAfter(frame, parent, index - 1) ? TreeFault.NONE : TreeFault.WRONG_ORDER;
    }

    /**
     * Tests whether the first key of a node is above the key of an entry in another node.
     *
     * <p>Above level 0, the first key of a node is the last key of its first child. The lowest key below the node is
     * only in its first leaf.
     *
     * @param frame absolute address of a checked node with entries.
     * @param other absolute address of another checked node.
     * @param index index of the entry in {@code other}.
     * @return true if it is above, false if it is equal or below.
     */
    public static boolean isAfter(final long frame, final long other, final int index) {
        return Keys.compare(
                        TreeNodeLayout.key(other, index),
                        TreeNodeLayout.keyLength(other, index),
                        TreeNodeLayout.key(frame, 0),
                        TreeNodeLayout.keyLength(frame, 0))
                < 0;
    }

    private static TreeFault checkHeader(final long frame) {
        if (!isNode(frame)) {
            return TreeFault.NOT_A_NODE;
        }
        if (OffHeap.getU8(frame + TreeNodeLayout.VERSION_OFFSET) != TreeNodeLayout.VERSION) {
            return TreeFault.UNKNOWN_VERSION;
        }
        if (TreeNodeLayout.level(frame) > MAX_LEVEL) {
            return TreeFault.WRONG_LEVEL;
        }
        if (TreeNodeLayout.form(frame) > ValueForm.TYPED.code()) {
            return TreeFault.FOREIGN_FORM;
        }
        if (OffHeap.getU8(frame + TreeNodeLayout.RESERVED_OFFSET) != 0) {
            return TreeFault.NOT_ZERO;
        }
        final int count = TreeNodeLayout.count(frame);
        if (TreeNodeLayout.boundOffset(count) < ENTRIES_OFFSET || count == 0 && TreeNodeLayout.level(frame) > 0) {
            return TreeFault.WRONG_COUNT;
        }
        return TreeFault.NONE;
    }

    /** Checks the parts of a child that a lookup needs: the header, and that the bounds are inside the frame. */
    public static TreeFault checkChildHeader(final long frame, final int level, final long saltId, final int form) {
        final TreeFault fault = checkHeader(frame);
        if (fault != TreeFault.NONE) {
            return fault;
        }
        if (TreeNodeLayout.level(frame) != level) {
            return TreeFault.WRONG_LEVEL;
        }
        if (TreeNodeLayout.saltId(frame) != saltId) {
            return TreeFault.FOREIGN_SALT;
        }
        if (TreeNodeLayout.form(frame) != form) {
            return TreeFault.FOREIGN_FORM;
        }
        return TreeNodeLayout.count(frame) == 0 ? TreeFault.WRONG_COUNT : TreeFault.NONE;
    }

    /** Checks the entries of a node whose header is valid. */
    static TreeFault checkEntries(final long frame) {
        final int count = TreeNodeLayout.count(frame);
        final boolean isLeaf = TreeNodeLayout.level(frame) == 0;
        final boolean isTyped = isLeaf && ValueForm.of(frame) == ValueForm.TYPED;
        final int limit = TreeNodeLayout.boundOffset(count);
        int start = TreeNodeLayout.bound(frame, 0);
        if (start != ENTRIES_OFFSET) {
            return TreeFault.WRONG_BOUND;
        }
        long entryCount = isLeaf ? count : 0;
        long lastKey = 0;
        int lastKeyLength = 0;
        for (int i = 0; i < count; i++) {
            final int end = TreeNodeLayout.bound(frame, i + 1);
            if (end > limit || end <= start) {
                return TreeFault.WRONG_BOUND;
            }
            final int keyLength = OffHeap.getU8(frame + start);
            final int valueLength = end - start - 1 - keyLength;
            if (valueLength < 0) {
                return TreeFault.WRONG_BOUND;
            }
            if (isLeaf ? valueLength > MAX_VALUE_LENGTH : valueLength != CHILD_LENGTH) {
                return TreeFault.WRONG_VALUE_LENGTH;
            }
            final long key = frame + start + 1;
            if (i > 0 && Keys.compare(lastKey, lastKeyLength, key, keyLength) >= 0) {
                return TreeFault.WRONG_ORDER;
            }
            if (isTyped && !TypedValue.isGood(key + keyLength, valueLength)) {
                return TreeFault.WRONG_VALUE;
            }
            if (!isLeaf) {
                final long childEntryCount = OffHeap.getU64(key + keyLength + TreeNodeLayout.CHILD_COUNT_OFFSET);
                entryCount += childEntryCount;
                if (childEntryCount <= 0 || entryCount < 0) {
                    return TreeFault.WRONG_ENTRY_COUNT;
                }
            }
            lastKey = key;
            lastKeyLength = keyLength;
            start = end;
        }
        if (entryCount != TreeNodeLayout.entryCount(frame)) {
            return TreeFault.WRONG_ENTRY_COUNT;
        }
        return OffHeap.isZero(frame + start, limit - start) ? TreeFault.NONE : TreeFault.NOT_ZERO;
    }

    /**
     * Finds the first entry whose key is not below a given key.
     *
     * <p>It checks every byte that it uses. The caller must only have checked that the number of entries fits the
     * frame.
     *
     * @return twice the index of the entry, plus 1 if the keys are equal; twice the count if all keys are below; −1 if
     *     an entry on the way is outside the frame.
     */
    public static int search(final long frame, final int count, final long key, final int keyLength) {
        final int limit = TreeNodeLayout.boundOffset(count);
        int low = 0;
        int high = count;
        while (low < high) {
            final int middle = low + high >>> 1;
            final int start = TreeNodeLayout.bound(frame, middle);
            if (start >= limit) {
                return -1;
            }
            final int middleLength = OffHeap.getU8(frame + start);
            if (start + 1 + middleLength > limit) {
                return -1;
            }
            final int order = Keys.compare(frame + start + 1, middleLength, key, keyLength);
            if (order == 0) {
                return middle << 1 | 1;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low << 1;
    }
}
