package io.venation.ledger.internal;

import io.venation.frame.LatticeFrame;
import io.venation.graph.internal.NodeKinds;
import io.venation.object.ReferenceKind;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.FrameSource;
import io.venation.store.RootedStore;
import java.lang.foreign.Arena;
import java.lang.ref.Reference;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Copies the frames of one state into a store that may have some of them. It works in short steps, so that the thread can do other
 * work in between.
 *
 * <p>One thread, that of the store.
 */
final class StateFetch {
    /** A step requests about as many frames. */
    static final int REQUEST_LIMIT = 128;
    /** Most nodes that a step reads. */
    private static final int NODE_LIMIT = 2_048;

    private final Digest root;
    private final RootedStore store;
    private final StateFrames frames;
    /** Nodes that must be read, because they refer to others. */
    private final Deque<Digest> open = new ArrayDeque<>();

    private final Set<Digest> visited = new HashSet<>();
    /** By frame that the store lacks: whether it is a node. A chunk can have the bytes of a node, but refers to nothing. */
    private final Map<Digest, Boolean> missing = new LinkedHashMap<>();

    /** When the last frame has arrived, or the fetch has begun. */
    private long arrivedNs;

    private long frameCount;

    private final Arena arena = Arena.ofAuto();
    private final long digest =
            arena.allocate(ReceiptLayout.DIGEST_LENGTH, Long.BYTES).address();

    /**
     * Creates an object that has copied nothing.
     *
     * @param root   of the state.
     * @param store  receives the frames.
     * @param frames of the store. The fetch skips the parts that a pinned state contains.
     * @param nowNs  as for {@link StateFrames}.
     */
    StateFetch(final Digest root, final RootedStore store, final StateFrames frames, final long nowNs) {
        this.root = root;
        this.store = store;
        this.frames = frames;
        arrivedNs = nowNs;
        open.push(root);
    }

    /** Returns the root of the state. */
    Digest root() {
        return root;
    }

    long arrivedNs() {
        return arrivedNs;
    }

    /** Returns how many frames have arrived. */
    long frameCount() {
        return frameCount;
    }

    /**
     * Copies some frames.
     *
     * @param source as for {@link LedgerNode}.
     * @param nowNs  as for {@link StateFrames}.
     * @return whether the store has the whole state.
     */
    boolean work(final FrameSource source, final long nowNs) {
        int nodeCount = 0;
        do {
            while (!open.isEmpty() && missing.size() < REQUEST_LIMIT) {
                if (nodeCount++ == NODE_LIMIT) {
                    return false;
                }
                visit(open.pop(), nowNs);
            }
        } while (!missing.isEmpty() && load(source, nowNs));
        Reference.reachabilityFence(arena);
        return missing.isEmpty();
    }

    private void visit(final Digest next, final long nowNs) {
        next.write(digest);
        final long node = store.get(digest);
        if (node == FrameSource.NOT_FOUND) {
            missing.put(next, true);
        } else if (!frames.isCounted(digest) && visited.add(next)) {
            frames.add(next, nowNs); // an earlier attempt may have stored it
            if (NodeKinds.hasReferences(node)) {
                NodeKinds.references(node, (target, kind, level, length) -> {
                    if (kind != ReferenceKind.CHUNK) {
                        open.push(Digest.read(target));
                    } else if (store.contains(target)) {
                        frames.add(Digest.read(target), nowNs);
                    } else {
                        missing.putIfAbsent(Digest.read(target), false);
                    }
                });
            }
        }
    }

    /** Stores the frames that the source provides now. Returns whether there was one. */
    private boolean load(final FrameSource source, final long nowNs) {
        final List<Digest> wanted = List.copyOf(missing.keySet());
        try (Arena confined = Arena.ofConfined()) {
            final long digests = confined.allocate((long) wanted.size() * ReceiptLayout.DIGEST_LENGTH, Long.BYTES)
                    .address();
            for (int i = 0; i < wanted.size(); i++) {
                wanted.get(i).write(digests + (long) i * ReceiptLayout.DIGEST_LENGTH);
            }
            source.fetch(digests, wanted.size(), (index, frame) -> {
                final Digest arrived = wanted.get(index);
                store.putVerified(
                        frame, LatticeFrame.LENGTH, 1, 1, digests + (long) index * ReceiptLayout.DIGEST_LENGTH, 0);
                frames.add(arrived, nowNs);
                arrivedNs = nowNs;
                frameCount++;
                if (missing.remove(arrived)) {
                    open.push(arrived);
                }
            });
        }
        return missing.size() < wanted.size();
    }
}
