package io.venation.tree;

import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.FrameSource;
import io.venation.tree.internal.Keys;
import io.venation.tree.internal.TreeNodeLayout;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;

/**
 * Finds the differences between two maps, in ascending order of the keys. If both maps have the same node at the same
 * place, the diff skips it, so the time is proportional to the number of differences.
 *
 * <p>{@link #next()} moves to a difference, and the accessors return it. After an exception, call {@link #open} again.
 * Maps with different salts can be compared, but they share no nodes, so the diff reads both completely.
 *
 * <p>One thread. Allocates nothing after construction.
 */
public final class TreeDiff {
    /** Returned in place of the address of a value if the map does not contain the key. */
    public static final long ABSENT = 0;

    private final MemorySegment memory = Arena.ofAuto().allocate(ReceiptLayout.DIGEST_LENGTH, Long.BYTES);
    private final Side before;
    private final Side after;
    private boolean isBefore;
    private boolean isAfter;

    /**
     * Creates a diff between maps in two sources.
     *
     * @param beforeSource provides the nodes of the first map.
     * @param afterSource  provides the nodes of the second map. It may be the same source.
     */
    public TreeDiff(final FrameSource beforeSource, final FrameSource afterSource) {
        before = new Side(beforeSource);
        after = new Side(afterSource);
    }

    /**
     * Opens two maps. The diff is then before their first difference.
     *
     * @param beforeRoot digest of the root of the first map.
     * @param afterRoot  digest of the root of the second map.
     * @throws TreeDamageException if a root is missing or invalid.
     */
    public void open(final Digest beforeRoot, final Digest afterRoot) {
        isBefore = false;
        isAfter = false;
        before.isDone = true;
        after.isDone = true;
        beforeRoot.write(memory.address());
        before.path.open(memory.address());
        afterRoot.write(memory.address());
        after.path.open(memory.address());
        Reference.reachabilityFence(memory);
        if (!beforeRoot.equals(afterRoot)) {
            before.begin();
            after.begin();
        }
    }

    /**
     * Moves to the next difference.
     *
     * @return false if there is none.
     * @throws TreeDamageException if a node is missing or invalid.
     */
    public boolean next() {
        if (isBefore) {
            before.advance();
        }
        if (isAfter) {
            after.advance();
        }
        isBefore = false;
        isAfter = false;
        while (!isBefore && !isAfter && !(before.isDone && after.isDone)) {
            step();
        }
        return isBefore || isAfter;
    }

    /** Skips or enters a node, or finds a difference. */
    private void step() {
        if (before.isDone || after.isDone) {
            final Side left = before.isDone ? after : before;
            if (left.level > 0) {
                left.enter();
            } else {
                isBefore = left == before;
                isAfter = left == after;
            }
        } else if (before.level == after.level) {
            stepOnOneLevel();
        } else {
            stepOnTwoLevels(before.level > after.level ? before : after, before.level > after.level ? after : before);
        }
    }

    private void stepOnOneLevel() {
        if (before.level > 0) {
            if (NodePath.sameChild(before.path, after.path, before.level)) {
                before.advance();
                after.advance();
            } else {
                before.enter();
                after.enter();
            }
            return;
        }
        final int order = Keys.compare(before.key(), before.keyLength(), after.key(), after.keyLength());
        if (order == 0 && sameValue()) {
            before.advance();
            after.advance();
        } else {
            isBefore = order <= 0;
            isAfter = order >= 0;
        }
    }

    private void stepOnTwoLevels(final Side high, final Side low) {
        if (!low.isUpToLastOf(high)) {
            high.enter();
        } else if (low.level > 0) {
            low.enter();
        } else {
            isBefore = low == before;
            isAfter = low == after;
        }
    }

    /** Tests whether the values of both maps have the same form. */
    boolean isOneForm() {
        return ValueForm.of(before.path.rootFrame()) == ValueForm.of(after.path.rootFrame());
    }

    private Side side() {
        if (!isBefore && !isAfter) {
            throw new IllegalStateException("the diff has no current difference: call next first");
        }
        return isBefore ? before : after;
    }

    private boolean sameValue() {
        return Keys.equal(before.value(), before.valueLength(), after.value(), after.valueLength());
    }

    /**
     * Returns the address of the key that differs.
     *
     * @return absolute address.
     */
    public long key() {
        return side().key();
    }

    /**
     * Returns the length of the key.
     *
     * @return bytes, 0..{@link TreeNodeLayout#MAX_KEY_LENGTH}.
     */
    public int keyLength() {
        return side().keyLength();
    }

    /**
     * Returns the address of the value in the first map.
     *
     * @return absolute address, or {@link #ABSENT}.
     */
    public long valueBefore() {
        return isBefore ? before.value() : ABSENT;
    }

    /**
     * Returns the length of the value in the first map.
     *
     * @return bytes, 0..{@link TreeNodeLayout#MAX_VALUE_LENGTH}; 0 if the value is absent.
     */
    public int valueLengthBefore() {
        return isBefore ? before.valueLength() : 0;
    }

    /**
     * Returns the address of the value in the second map.
     *
     * @return absolute address, or {@link #ABSENT}.
     */
    public long valueAfter() {
        return isAfter ? after.value() : ABSENT;
    }

    /**
     * Returns the length of the value in the second map.
     *
     * @return bytes, 0..{@link TreeNodeLayout#MAX_VALUE_LENGTH}; 0 if the value is absent.
     */
    public int valueLengthAfter() {
        return isAfter ? after.valueLength() : 0;
    }

    /** Holds the position in one of the maps: an entry on some level. Everything before it has been compared. */
    private static final class Side {
        private final NodePath path;
        private int level;
        private boolean isDone = true;
        private long lastKey;
        private int lastKeyLength;

        Side(final FrameSource source) {
            path = new NodePath(source);
        }

        void begin() {
            level = path.rootLevel();
            path.index(level, 0);
            isDone = path.count(level) == 0;
            lastKey = 0;
        }

        long key() {
            return TreeNodeLayout.key(path.frame(level), path.index(level));
        }

        int keyLength() {
            return TreeNodeLayout.keyLength(path.frame(level), path.index(level));
        }

        long value() {
            return TreeNodeLayout.value(path.frame(level), path.index(level));
        }

        int valueLength() {
            return TreeNodeLayout.valueLength(path.frame(level), path.index(level));
        }

        void enter() {
            path.enter(level, path.index(level));
            level--;
            path.index(level, 0);
        }

        void advance() {
            lastKey = key();
            lastKeyLength = keyLength();
            while (level < path.rootLevel() && path.index(level) + 1 == path.count(level)) {
                level++;
            }
            path.index(level, path.index(level) + 1);
            isDone = path.index(level) == path.count(level);
        }

        /** Tests whether the current entry ends before the remaining part of the other map begins. */
        boolean isUpToLastOf(final Side other) {
            return other.lastKey != 0 && Keys.compare(key(), keyLength(), other.lastKey, other.lastKeyLength) <= 0;
        }
    }
}
