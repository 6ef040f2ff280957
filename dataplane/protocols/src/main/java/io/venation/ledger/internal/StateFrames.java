package io.venation.ledger.internal;

import io.venation.frame.internal.OffHeap;
import io.venation.graph.internal.NodeKinds;
import io.venation.object.ReferenceKind;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.FrameSource;
import io.venation.store.LocalStore;
import java.lang.foreign.Arena;
import java.lang.ref.Reference;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.agrona.collections.Long2LongCounterMap;

/**
 * Frees the frames of old states while the ledger runs. It counts the references to each frame of the pinned states.
 *
 * <pre>
 *   state pinned   ─► +1 for each reference in its new nodes
 *   state unpinned ─► −1 for each reference in the nodes that no other state has ─► 0: unused ─► 10 s later: free
 * </pre>
 *
 * <p>The 10 s let other nodes finish reading a state. If a later state contains an unused frame again, the frame stays. The
 * effort depends on the changes, not on the size of the state.
 *
 * <p>One thread, that of the store.
 */
final class StateFrames {
    /** Time for which an unused frame stays. */
    static final long READ_NS = TimeUnit.SECONDS.toNanos(10);
    /** Most frames that one call frees, so that it takes few milliseconds. */
    static final int FREE_LIMIT = 1_024;

    private final LocalStore store;
    private final long factor;
    private final long otherFactor;
    /** The pinned states whose frames are counted. */
    private final Set<Digest> roots = new HashSet<>();
    /** References to nodes, by {@link #key}. */
    private final Long2LongCounterMap nodes = new Long2LongCounterMap(0);
    /** References to the chunks of files. A chunk can have the bytes of a node, but refers to nothing. */
    private final Long2LongCounterMap chunks = new Long2LongCounterMap(0);
    /** By frame: when it has lost its last reference. The oldest one is the first. It can be in use again. */
    private final SequencedMap<Digest, Long> unused = new LinkedHashMap<>();

    /** Nodes whose references must be counted. */
    private final Deque<Digest> open = new ArrayDeque<>();

    private final Arena arena = Arena.ofAuto();
    private final long digest =
            arena.allocate(ReceiptLayout.DIGEST_LENGTH, Long.BYTES).address();
    /** Whether the references to all frames are known. Otherwise, only the sweep at the next start frees frames. */
    private boolean isComplete;

    /**
     * Creates an object that knows no state.
     *
     * @param store  contains the states.
     * @param random for secret factors.
     */
    StateFrames(final LocalStore store, final RandomGenerator random) {
        this.store = store;
        factor = random.nextLong() | 1;
        otherFactor = random.nextLong() | 1;
        isComplete = !store.mayLackRoots();
    }

    /**
     * Counts the references of new states, and of those that are no longer pinned. Call this method after each new state.
     * If a state comes and goes between two calls, its frames stay until the next start.
     */
    void update(final long nowNs) {
        final Set<Digest> pinned = store.roots().keySet();
        for (final Digest root : pinned) {
            if (roots.add(root)) {
                count(root, 1, nowNs);
            }
        }
        final Iterator<Digest> counted = roots.iterator();
        while (counted.hasNext()) {
            final Digest root = counted.next();
            if (!pinned.contains(root)) {
                counted.remove();
                count(root, -1, nowNs);
            }
        }
    }

    private void count(final Digest root, final int change, final long nowNs) {
        root.write(digest);
        count(ReferenceKind.TREE, digest, change, nowNs);
        while (isComplete && !open.isEmpty()) {
            open.pop().write(digest);
            final long node = store.get(digest);
            isComplete = node != FrameSource.NOT_FOUND // otherwise the disk is damaged
                    && (!NodeKinds.hasReferences(node)
                            || NodeKinds.references(
                                            node, (target, kind, level, length) -> count(kind, target, change, nowNs))
                                    .isNone());
        }
        Reference.reachabilityFence(arena);
    }

    /** Counts a reference. If it is the first one to a node, or was the last one, the references of the node follow. */
    private void count(final ReferenceKind kind, final long target, final int change, final long nowNs) {
        final boolean isChunk = kind == ReferenceKind.CHUNK;
        final long count = (isChunk ? chunks : nodes).addAndGet(key(target), change);
        if (count == 0) {
            unused.putLast(Digest.read(target), nowNs);
        }
        if (!isChunk && count == (change > 0 ? 1 : 0)) {
            open.push(Digest.read(target));
        }
    }

    /** Returns a short key. It has secret factors, so that nobody can make two frames with the same key. */
    private long key(final long frame) {
        return OffHeap.getU64(frame) * factor + OffHeap.getU64(frame + Long.BYTES) * otherFactor;
    }

    /**
     * Notes a frame that a state needs which is not complete. If no state needs it after some time, it is freed.
     *
     * @param frame its digest.
     * @param nowNs current time.
     */
    void add(final Digest frame, final long nowNs) {
        unused.putLast(frame, nowNs);
    }

    /**
     * Returns whether a frame is a node of a pinned state. Then the store has all frames below it.
     *
     * @param frame absolute address of its digest.
     */
    boolean isCounted(final long frame) {
        return isComplete && nodes.get(key(frame)) > 0;
    }

    /** Returns whether {@link #free} has something to do. */
    boolean hasOld(final long nowNs) {
        return isComplete && !unused.isEmpty() && nowNs - unused.firstEntry().getValue() >= READ_NS;
    }

    /** Frees up to {@value #FREE_LIMIT} frames that have been unused for some time. */
    void free(final long nowNs) {
        update(nowNs); // a new state may need them
        final Set<Digest> old = new HashSet<>();
        final Set<Digest> done = new HashSet<>();
        for (final Map.Entry<Digest, Long> next : unused.entrySet()) {
            if (nowNs - next.getValue() < READ_NS || old.size() == FREE_LIMIT) {
                break;
            }
            next.getKey().write(digest);
            if (nodes.get(key(digest)) == 0 && chunks.get(key(digest)) == 0) {
                old.add(next.getKey());
            }
            done.add(next.getKey());
        }
        store.free(old); // fails if the disk is full, and a later call tries again
        done.forEach(unused::remove);
        Reference.reachabilityFence(arena);
    }
}
