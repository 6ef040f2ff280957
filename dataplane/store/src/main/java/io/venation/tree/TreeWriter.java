package io.venation.tree;

import io.venation.frame.internal.OffHeap;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.FrameSource;
import io.venation.store.FrameStore;
import io.venation.tree.internal.TreeNodeLayout;
import io.venation.tree.internal.TreeNodes;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.util.Objects;

/**
 * Applies a batch of changes to a map and returns the root of the new map.
 *
 * <pre>
 *   level 0   batch ────► old leaves that contain the keys, and the next ones until old and new end at the same key
 *                              │ old node: delete(last key)     new node: put(last key, digest, entries)
 *   level 1   batch ◄──────────┘ ... and so on, up to the level with a single node
 * </pre>
 *
 * <p>Old nodes remain in the store, so the old root remains valid. The writer reuses nodes that the batch does not
 * change. If a writer with the same salt made the old map, the new root depends only on the new content, not on the
 * order of the changes.
 *
 * <p>One thread. The writer reuses its buffers; {@code apply} allocates only a digest.
 */
public final class TreeWriter {
    private static final int CHILD_LENGTH = TreeNodeLayout.CHILD_LENGTH;

    private final FrameStore store;
    private final TreeSalt salt;
    private final ValueForm form;
    private final NodePath path;
    private final NodeBuilder builder;
    private final TreeBatch[] levels = {new TreeBatch(), new TreeBatch()};
    private final MemorySegment memory = Arena.ofAuto().allocate(CHILD_LENGTH, Long.BYTES);
    private final long rootKey = memory.address();

    /**
     * Creates a writer for maps whose values are {@link ValueForm#BYTES}.
     *
     * @param store provides the old nodes and receives the new ones.
     * @param salt  salt of all maps that this writer reads and writes.
     */
    public TreeWriter(final FrameStore store, final TreeSalt salt) {
        this(store, salt, ValueForm.BYTES);
    }

    /**
     * Creates a writer for maps with a given form of values.
     *
     * @param store provides the old nodes and receives the new ones.
     * @param salt  salt of all maps that this writer reads and writes.
     * @param form  form of their values.
     */
    public TreeWriter(final FrameStore store, final TreeSalt salt, final ValueForm form) {
        this.store = Objects.requireNonNull(store, "store");
        this.salt = Objects.requireNonNull(salt, "salt");
        this.form = Objects.requireNonNull(form, "form");
        path = new NodePath(store);
        builder = new NodeBuilder(store, salt, form);
    }

    /**
     * Writes a map without entries.
     *
     * @return its root.
     */
    public Digest empty() {
        builder.putEmpty(rootKey);
        return takeRootDigest();
    }

    /**
     * Applies a batch of changes to a map.
     *
     * @param root  root of the old map.
     * @param batch puts and deletes. This method sorts the batch but does not clear it.
     * @return root of the new map. It is {@code root} if the batch changes nothing.
     * @throws TreeDamageException      if a node that must be read is missing or invalid. The old map is unchanged.
     * @throws IllegalArgumentException if the old map has another salt or another form of values, or if a value in the
     *                                  batch must be {@link TypedValue typed} and is not. Nothing was put then.
     */
    public Digest apply(final Digest root, final TreeBatch batch) {
        root.write(rootKey);
        path.open(rootKey);
        if (TreeNodeLayout.saltId(path.rootFrame()) != salt.id()) {
            throw new IllegalArgumentException(
                    "root=" + root + " was written with another salt: use that of its writers");
        }
        if (ValueForm.of(path.rootFrame()) != form) {
            throw new IllegalArgumentException("root=" + root + ": its values must have the form " + form);
        }
        batch.sort();
        if (form == ValueForm.TYPED) {
            requireTyped(batch);
        }
        if (batch.count() == 0) {
            return root;
        }
        TreeBatch changes = batch;
        int level = 0;
        do {
            final TreeBatch parents = levels[level & 1];
            parents.clear();
            rewrite(level, changes, parents);
            parents.sort();
            changes = parents;
            level++;
        } while (level <= path.rootLevel() || putCount(changes) > 1);
        takeRoot(changes);
        Reference.reachabilityFence(batch);
        return takeRootDigest();
    }

    private static void requireTyped(final TreeBatch batch) {
        for (int i = 0; i < batch.count(); i++) {
            if (batch.isPut(i) && !TypedValue.isGood(batch.value(i), batch.valueLength(i))) {
                throw new IllegalArgumentException("value of put " + i
                        + " in the order of keys: must be a typed value, valueLength=" + batch.valueLength(i));
            }
        }
    }

    private Digest takeRootDigest() {
        final Digest root = Digest.read(rootKey);
        Reference.reachabilityFence(this);
        return root;
    }

    private void rewrite(final int level, final TreeBatch changes, final TreeBatch parents) {
        builder.begin(level, parents);
        int next = 0;
        while (next < changes.count()) {
            next = level <= path.rootLevel() ? rewriteRun(level, changes, next, parents) : addAll(changes);
        }
        if (level < path.rootLevel() || putCount(parents) > 0 || !builder.skipRoot()) {
            builder.flush();
        }
    }

    /**
     * Rewrites old nodes, starting with the one that contains a changed key, until an old and a new node end at the
     * same key.
     */
    private int rewriteRun(final int level, final TreeBatch changes, final int first, final TreeBatch parents) {
        path.seek(level, changes.key(first), changes.keyLength(first));
        int next = first;
        boolean isLast;
        do {
            final long node = path.frame(level);
            final int count = path.count(level);
            if (count > 0) {
                parents.delete(TreeNodeLayout.key(node, count - 1), TreeNodeLayout.keyLength(node, count - 1));
            }
            isLast = path.isLast(level);
            next = merge(node, count, changes, next, isLast);
            if (isLast) {
                builder.finish();
            }
        } while (!isLast && !builder.isAtBoundary() && path.next(level));
        return next;
    }

    /**
     * Merges a node with the changes to its keys. The last node of a level also receives the changes after its last
     * key.
     */
    private int merge(
            final long node, final int count, final TreeBatch changes, final int first, final boolean isLast) {
        int next = first;
        int index = 0;
        while (next < changes.count()) {
            final long key = changes.key(next);
            final int keyLength = changes.keyLength(next);
            final int found = TreeNodes.search(node, count, key, keyLength);
            final int place = found >> 1;
            if (place == count && !isLast) {
                break;
            }
            builder.addRun(node, index, place);
            index = place + (found & 1);
            if (changes.isPut(next)) {
                builder.add(key, keyLength, changes.value(next), changes.valueLength(next));
            }
            next++;
        }
        builder.addRun(node, index, count);
        return next;
    }

    /**
     * Builds a level that the old map does not have. Deletes are ignored, because their keys were never on this level.
     */
    private int addAll(final TreeBatch changes) {
        for (int i = 0; i < changes.count(); i++) {
            if (changes.isPut(i)) {
                builder.add(changes.key(i), changes.keyLength(i), changes.value(i), changes.valueLength(i));
            }
        }
        builder.finish();
        return changes.count();
    }

    private static int putCount(final TreeBatch changes) {
        int puts = 0;
        for (int i = 0; i < changes.count(); i++) {
            puts += changes.isPut(i) ? 1 : 0;
        }
        return puts;
    }

    /** Selects the root: the only node of the highest level or, while that has a single child, the child. */
    private void takeRoot(final TreeBatch changes) {
        if (putCount(changes) == 0) {
            builder.putEmpty(rootKey);
            return;
        }
        int only = 0;
        while (!changes.isPut(only)) {
            only++;
        }
        OffHeap.copy(changes.value(only), rootKey, ReceiptLayout.DIGEST_LENGTH);
        for (long frame = node(); TreeNodeLayout.level(frame) > 0 && TreeNodeLayout.count(frame) == 1; frame = node()) {
            OffHeap.copy(TreeNodeLayout.value(frame, 0), rootKey, ReceiptLayout.DIGEST_LENGTH);
        }
    }

    private long node() {
        final long frame = store.get(rootKey);
        if (frame == FrameSource.NOT_FOUND) {
            throw new TreeDamageException(TreeFault.MISSING_FRAME, Digest.read(rootKey));
        }
        return frame;
    }
}
