package io.venation.tree.internal;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.Relation;
import io.venation.internal.codec.tree.TreeNodeEncoder;
import io.venation.tree.TreeSalt;
import io.venation.tree.ValueForm;

/**
 * Defines the node of an ordered map in a lattice frame: entries from the front, their bounds from the back, and zeroes
 * between them.
 *
 * <pre>
 *    0                   1                   2                   3
 *    0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *   +-------------------------------+---------------+---------------+  0
 *   |         magic = "VT"          |  version = 1  |     level     |
 *   +-------------------------------+---------------+---------------+  4
 *   |          entries here         |   value form  |  reserved = 0 |
 *   +-------------------------------+-------------------------------+  8
 *   |                                                               |
 *   |       level-0 entries at and below this node, u64             |
 *   +---------------------------------------------------------------+  16
 *   |                                                               |
 *   |                            salt id                            |
 *   +---------------+-----------------------------------------------+  24
 *   |  key length   |  key, then value: entry 0                    ...
 *   +---------------+-----------------------------------------------+
 *   |  key length   |  key, then value: entry 1                    ...
 *   +---------------+-----------------------------------------------+
 *   |            zeroes                                            ...
 *   +-------------------------------+-------------------------------+
 *   |   bound n = end of entry n-1  |             ...               |
 *   +-------------------------------+-------------------------------+  12,284
 *   |   bound 1 = start of entry 1  |  bound 0 = 24                 |
 *   +-------------------------------+-------------------------------+  12,288
 * </pre>
 *
 * <ul>
 *   <li>Entry i extends from bound i to bound i + 1. Keys ascend strictly.
 *   <li>On level 0, the value belongs to the caller and has the form in the header.
 *   <li>Above level 0, the key is the last key below the child. The value is the digest of the child (32 bytes) and the
 *       number of level-0 entries below it (u64).
 *   <li>Every child is one level below its parent. Only an empty map has a node without entries.
 *   <li>The length of a node is that of header, entries and bounds, without the zeroes between them.
 * </ul>
 */
public final class TreeNodeLayout {
    /** Magic u16. */
    public static final int MAGIC_OFFSET = 0;
    /** {@code "VT"}. */
    public static final int MAGIC = 'V' | 'T' << 8;
    /** Version u8. */
    public static final int VERSION_OFFSET = 2;
    /** The version that this code reads and writes. */
    public static final int VERSION = 1;
    /** Level u8, 0 for leaves. */
    public static final int LEVEL_OFFSET = 3;
    /** Number of entries in this node, u16. */
    public static final int COUNT_OFFSET = 4;
    /** Form of the values, u8: 0 {@link ValueForm#BYTES}, 1 {@link ValueForm#TYPED}. */
    public static final int VALUE_FORM_OFFSET = 6;
    /** Reserved u8, zero. */
    public static final int RESERVED_OFFSET = 7;
    /** Number of level-0 entries at and below this node, u64. */
    public static final int ENTRY_COUNT_OFFSET = 8;
    /** Id of the salt, u64: {@link TreeSalt#id()}. */
    public static final int SALT_ID_OFFSET = 16;
    /** The first entry. */
    public static final int ENTRIES_OFFSET = 24;

    /** Longest key in bytes. */
    public static final int MAX_KEY_LENGTH = 255;
    /** Longest value in bytes. Store longer data as an object, and use a reference to its root as the value. */
    public static final int MAX_VALUE_LENGTH = 1_024;
    /** Bytes of an entry in addition to key and value: key length u8, bound u16. */
    public static final int ENTRY_OVERHEAD = 3;
    /** Longest entry in bytes, including its bound. */
    public static final int MAX_ENTRY_LENGTH = ENTRY_OVERHEAD + MAX_KEY_LENGTH + MAX_VALUE_LENGTH;
    /** Length of a value above level 0: digest and number of entries. */
    public static final int CHILD_LENGTH = 40;
    /** Number of entries, in bytes from the start of a value above level 0. */
    public static final int CHILD_COUNT_OFFSET = 32;

    /** Shortest length of a node, except for the last one of its level. */
    public static final int MIN_LENGTH = 4_096;
    /** A node that is longer than this ends. */
    public static final int FULL_LENGTH = LatticeFrame.LENGTH - MAX_ENTRY_LENGTH;
    /** The highest level that 2⁶³ entries can need, with any keys. */
    public static final int MAX_LEVEL = 17;

    private static final int BOUND_LENGTH = 2;
    private static final int BOUND_0_OFFSET = LatticeFrame.LENGTH - BOUND_LENGTH;
    private static final int MIN_ENTRIES_LENGTH = MIN_LENGTH - ENTRIES_OFFSET - BOUND_LENGTH;

    static {
        Relation.holds(MAGIC_OFFSET == TreeNodeEncoder.magicEncodingOffset(), "MAGIC_OFFSET");
        Relation.holds(VERSION_OFFSET == TreeNodeEncoder.nodeVersionEncodingOffset(), "VERSION_OFFSET");
        Relation.holds(LEVEL_OFFSET == TreeNodeEncoder.levelEncodingOffset(), "LEVEL_OFFSET");
        Relation.holds(COUNT_OFFSET == TreeNodeEncoder.countEncodingOffset(), "COUNT_OFFSET");
        Relation.holds(VALUE_FORM_OFFSET == TreeNodeEncoder.valueFormEncodingOffset(), "VALUE_FORM_OFFSET");
        Relation.holds(RESERVED_OFFSET == TreeNodeEncoder.reservedEncodingOffset(), "RESERVED_OFFSET");
        Relation.holds(ENTRY_COUNT_OFFSET == TreeNodeEncoder.entryCountEncodingOffset(), "ENTRY_COUNT_OFFSET");
        Relation.holds(SALT_ID_OFFSET == TreeNodeEncoder.saltIdEncodingOffset(), "SALT_ID_OFFSET");
        Relation.holds(ENTRIES_OFFSET == TreeNodeEncoder.BLOCK_LENGTH, "ENTRIES_OFFSET");
        final int leafFanOut = Math.ceilDiv(MIN_ENTRIES_LENGTH, MAX_ENTRY_LENGTH);
        final int fanOut = Math.ceilDiv(MIN_ENTRIES_LENGTH, ENTRY_OVERHEAD + MAX_KEY_LENGTH + CHILD_LENGTH);
        Relation.holds(leafFanOut == 4, "a leaf that is not the last has at least 4 entries");
        Relation.holds(fanOut == 14, "a node above that is not the last has at least 14 children");
        long nodeCount = Math.ceilDiv(Long.MAX_VALUE, leafFanOut);
        int level = 0;
        for (; nodeCount > 1; level++) {
            nodeCount = Math.ceilDiv(nodeCount, fanOut);
        }
        Relation.holds(level == MAX_LEVEL, "MAX_LEVEL is the highest level that 2^63 entries can need");
        Relation.holds(MAX_KEY_LENGTH < 1 << 8 && LatticeFrame.LENGTH < 1 << 16, "lengths fit their fields");
    }

    private TreeNodeLayout() {}

    public static int magicVersionLevel(final int level) {
        return MAGIC | VERSION << 16 | level << 24;
    }

    public static int level(final long frame) {
        return OffHeap.getU8(frame + LEVEL_OFFSET);
    }

    public static int count(final long frame) {
        return OffHeap.getU16(frame + COUNT_OFFSET);
    }

    public static int form(final long frame) {
        return OffHeap.getU8(frame + VALUE_FORM_OFFSET);
    }

    public static long entryCount(final long frame) {
        return OffHeap.getU64(frame + ENTRY_COUNT_OFFSET);
    }

    public static long saltId(final long frame) {
        return OffHeap.getU64(frame + SALT_ID_OFFSET);
    }

    public static int boundOffset(final int index) {
        return BOUND_0_OFFSET - index * BOUND_LENGTH;
    }

    public static int bound(final long frame, final int index) {
        return OffHeap.getU16(frame + boundOffset(index));
    }

    /** Returns the length of a node whose entries end at an offset. */
    public static int length(final int end, final int count) {
        return end + (count + 1) * BOUND_LENGTH;
    }

    public static long key(final long frame, final int index) {
        return frame + bound(frame, index) + 1;
    }

    public static int keyLength(final long frame, final int index) {
        return OffHeap.getU8(frame + bound(frame, index));
    }

    public static long value(final long frame, final int index) {
        final long entry = frame + bound(frame, index);
        return entry + 1 + OffHeap.getU8(entry);
    }

    public static int valueLength(final long frame, final int index) {
        final int start = bound(frame, index);
        return bound(frame, index + 1) - start - 1 - OffHeap.getU8(frame + start);
    }

    public static long childEntryCount(final long frame, final int index) {
        return OffHeap.getU64(value(frame, index) + CHILD_COUNT_OFFSET);
    }
}
