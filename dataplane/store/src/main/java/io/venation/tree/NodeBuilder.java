package io.venation.tree;

import static io.venation.tree.internal.TreeNodeLayout.ENTRIES_OFFSET;
import static io.venation.tree.internal.TreeNodeLayout.MIN_LENGTH;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.FrameStore;
import io.venation.tree.internal.TreeNodeLayout;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Objects;

/**
 * Builds the nodes of one level from ascending entries. {@link NodeBoundary} decides where they end. The builder puts
 * them in batches of 16, so that the hash kernel uses all its lanes.
 *
 * <p>One thread. Allocates nothing after construction.
 */
final class NodeBuilder {
    private static final int BATCH_COUNT = 16;
    private static final int KEY_LENGTH = ReceiptLayout.DIGEST_LENGTH;

    private final FrameStore store;
    private final TreeSalt salt;
    private final ValueForm form;
    private final MemorySegment memory = Arena.ofAuto()
            .allocate((long) BATCH_COUNT * (LatticeFrame.LENGTH + KEY_LENGTH) + TreeNodeLayout.CHILD_LENGTH, 64);
    private final long frames = memory.address();
    private final long keys = frames + (long) BATCH_COUNT * LatticeFrame.LENGTH;
    private final long child = keys + (long) BATCH_COUNT * KEY_LENGTH;
    private int level;
    private TreeBatch parents;
    private int stagedCount;
    private long frame;
    private int count;
    private int end;

    NodeBuilder(final FrameStore store, final TreeSalt salt, final ValueForm form) {
        this.store = Objects.requireNonNull(store, "store");
        this.salt = Objects.requireNonNull(salt, "salt");
        this.form = Objects.requireNonNull(form, "form");
    }

    /** Starts a level. The builder puts an entry for each new node into {@code parents}. */
    void begin(final int level, final TreeBatch parents) {
        this.level = level;
        this.parents = parents;
        stagedCount = 0;
        beginNode();
    }

    boolean isAtBoundary() {
        return count == 0;
    }

    void add(final long key, final int keyLength, final long value, final int valueLength) {
        final long entry = frame + end;
        OffHeap.putU8(entry, keyLength);
        OffHeap.copy(key, entry + 1, keyLength);
        OffHeap.copy(value, entry + 1 + keyLength, valueLength);
        end += 1 + keyLength + valueLength;
        count++;
        OffHeap.putU16(frame + TreeNodeLayout.boundOffset(count), end);
        final int entryLength = TreeNodeLayout.ENTRY_OVERHEAD + keyLength + valueLength;
        if (NodeBoundary.endsAfter(salt, level, key, keyLength, entryLength, TreeNodeLayout.length(end, count))) {
            endNode();
        }
    }

    /**
     * Adds entries of an existing node of this level that a builder with the same salt made.
     *
     * <p>If an entry was not the last one of that node, and the node had reached the shortest length there, its hash
     * does not end a node. The builder does not hash it again.
     */
    void addRun(final long node, final int from, final int to) {
        final int nodeCount = TreeNodeLayout.count(node);
        for (int next = from; next < to; ) {
            next = addPart(node, nodeCount, next, to);
        }
    }

    /** Adds entries until the new node ends. Returns the index of the first entry that remains. */
    private int addPart(final long node, final int nodeCount, final int from, final int to) {
        final long frame = this.frame;
        final int start = TreeNodeLayout.bound(node, from);
        final int shift = end - start;
        int count = this.count;
        int entryStart = start;
        boolean ends = false;
        int next = from;
        while (next < to && !ends) {
            final int entryEnd = TreeNodeLayout.bound(node, ++next);
            OffHeap.putU16(frame + TreeNodeLayout.boundOffset(++count), entryEnd + shift);
            final int length = TreeNodeLayout.length(entryEnd + shift, count);
            if (length >= MIN_LENGTH) {
                final boolean isKnown = next < nodeCount
                        && length <= TreeNodeLayout.FULL_LENGTH
                        && TreeNodeLayout.length(entryEnd, next) >= MIN_LENGTH;
                ends = !isKnown
                        && NodeBoundary.endsAfter(
                                salt,
                                level,
                                node + entryStart + 1,
                                OffHeap.getU8(node + entryStart),
                                TreeNodeLayout.length(entryEnd - entryStart, 0),
                                length);
            }
            entryStart = entryEnd;
        }
        OffHeap.copy(node + start, frame + end, entryStart - start);
        end = entryStart + shift;
        this.count = count;
        if (ends) {
            endNode();
        }
        return next;
    }

    /** Ends the last node of the level, if it has entries. */
    void finish() {
        if (count > 0) {
            endNode();
        }
    }

    /** Puts the node without entries, and writes its digest to {@code key}. */
    void putEmpty(final long key) {
        begin(0, null);
        endNode();
        store.put(frames, LatticeFrame.LENGTH, stagedCount, key);
    }

    /**
     * Does not put the only node of the highest level if it has a single child, because the child is the root then. Returns
     * false if there is another node.
     */
    boolean skipRoot() {
        if (level == 0 || stagedCount != 1 || TreeNodeLayout.count(frames) != 1) {
            return false;
        }
        parents.put(
                TreeNodeLayout.key(frames, 0),
                TreeNodeLayout.keyLength(frames, 0),
                TreeNodeLayout.value(frames, 0),
                TreeNodeLayout.CHILD_LENGTH);
        stagedCount = 0;
        return true;
    }

    /** Puts the remaining nodes. Afterwards {@code parents} has an entry for every new node of the level. */
    void flush() {
        store.put(frames, LatticeFrame.LENGTH, stagedCount, keys);
        for (int i = 0; i < stagedCount; i++) {
            final long node = frames + (long) i * LatticeFrame.LENGTH;
            OffHeap.copy(keys + (long) i * KEY_LENGTH, child, KEY_LENGTH);
            OffHeap.putU64(child + TreeNodeLayout.CHILD_COUNT_OFFSET, TreeNodeLayout.entryCount(node));
            final int last = TreeNodeLayout.count(node) - 1;
            parents.put(
                    TreeNodeLayout.key(node, last),
                    TreeNodeLayout.keyLength(node, last),
                    child,
                    TreeNodeLayout.CHILD_LENGTH);
        }
        stagedCount = 0;
    }

    private void beginNode() {
        frame = frames + (long) stagedCount * LatticeFrame.LENGTH;
        count = 0;
        end = ENTRIES_OFFSET;
        OffHeap.putU16(frame + TreeNodeLayout.boundOffset(0), ENTRIES_OFFSET);
    }

    private void endNode() {
        OffHeap.putU32(frame, TreeNodeLayout.magicVersionLevel(level));
        OffHeap.putU16(frame + TreeNodeLayout.COUNT_OFFSET, count);
        OffHeap.putU8(frame + TreeNodeLayout.VALUE_FORM_OFFSET, form.code());
        OffHeap.putU8(frame + TreeNodeLayout.RESERVED_OFFSET, 0);
        OffHeap.putU64(frame + TreeNodeLayout.ENTRY_COUNT_OFFSET, level == 0 ? count : entriesBelow());
        OffHeap.putU64(frame + TreeNodeLayout.SALT_ID_OFFSET, salt.id());
        OffHeap.zero(frame + end, TreeNodeLayout.boundOffset(count) - end);
        if (++stagedCount == BATCH_COUNT) {
            flush();
        }
        beginNode();
    }

    private long entriesBelow() {
        long below = 0;
        for (int i = 0; i < count; i++) {
            below += TreeNodeLayout.childEntryCount(frame, i);
        }
        return below;
    }
}
