package io.venation.replica.internal;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.graph.NodeVisitor;
import io.venation.graph.RootKind;
import io.venation.graph.internal.DigestSet;
import io.venation.graph.internal.FrameReference;
import io.venation.graph.internal.FrameWalk;
import io.venation.graph.internal.NodeKinds;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.object.FrameFault;
import io.venation.object.ObjectFault;
import io.venation.receipt.Digest;
import io.venation.replica.FetchListener;
import io.venation.replica.FetchResult;
import io.venation.store.FrameSource;
import io.venation.store.RootedStore;
import java.lang.foreign.Arena;
import java.lang.ref.Reference;
import java.util.List;
import java.util.Objects;

/**
 * Copies all frames that are reachable from a root into a store, from sources that are not trusted.
 *
 * <pre>
 *   root ─► visit a node of the target ─► its references ─┬─ in the target: nodes are visited
 *                 ▲                                         └─ missing: requested
 *                 │                                              │ 4,096 requests, or no node left
 *                 └───── nodes with references ◄─ compared ◄─ fetched together, stored
 * </pre>
 *
 * <p><b>The target may have a node without the frames below it.</b> An earlier fetch may have been interrupted, a frame
 * may have been lost, or a file may contain the bytes of a node as a chunk. The fetch therefore visits every node below
 * the root, in the target if possible, and looks up every reference. This costs an index lookup per chunk and a hash
 * per node; about one frame in 250 is a node. It needs no record of progress and no order of writing. To resume a
 * fetch, start it again: it does not fetch stored frames again.
 *
 * <p>The root is pinned last, when no frame is missing and all frames are on disk. If the pin survives a loss of power,
 * the frames do too.
 *
 * <p>The fetch does not hash chunks that the target has; a scrub does that. It hashes all nodes and fetches damaged
 * ones again. It requests up to 4,096 frames of many nodes at once, and the next ones while these arrive. A remote source
 * therefore costs a round trip only for each level of the tree. The fetch keeps some hundred bytes for each distinct
 * verified node, which is a hundredth of the node's size in the store. It visits no node twice, even if a hostile root
 * describes billions of paths.
 *
 * <p>An exception of the last source or of the target ends the fetch. Frames that were stored by then stay. One thread, that
 * of the target and the sources.
 */
public final class ReplicaFetch {
    /**
     * Maximum number of frames found in the target while requested frames wait in the stream of their source. A served
     * store disconnects a peer that reads nothing for half a minute, and a long search through a replica takes longer.
     */
    private static final int FOUND_LIMIT = 1_024;

    private static final long WINDOW_BYTES = (long) FrameFetch.WINDOW * LatticeFrame.LENGTH;

    private final RootedStore target;
    private final FrameFetch frames;
    private final FrameWalk walk = new FrameWalk(this::load, new References());
    /** For each requested node, the reference to it. Null for a chunk, which can contain anything. */
    private final FrameReference[] wanted = new FrameReference[FrameFetch.INDEX_LIMIT];

    private final FrameFetch.Arrival arrival = this::onStored;
    /** Frames found in the target since frames were last received. */
    private int foundCount;

    /**
     * Bytes below the nodes of the current window. If their chunks fill a window, the nodes are requested at once. The fetch then
     * requests these chunks while the other nodes arrive, so a long line has no pause between two levels.
     */
    private long describedBytes;

    private final Arena arena = Arena.ofAuto();
    private final long rootDigest =
            arena.allocate(DigestSet.DIGEST_LENGTH, Long.BYTES).address();

    /**
     * Creates a fetch into a store.
     *
     * @param target          receives the frames.
     * @param kernels         of the caller's thread.
     * @param digestAlgorithm of the target's suite.
     * @param sources         asked in this order for each frame.
     * @param listener        receives reports.
     */
    public ReplicaFetch(
            final RootedStore target,
            final FrameKernels kernels,
            final DigestAlgorithm digestAlgorithm,
            final List<FrameSource> sources,
            final FetchListener listener) {
        this.target = target;
        frames = new FrameFetch(target, kernels, digestAlgorithm, sources, listener);
    }

    /** Frees the memory before the garbage collector does. No call may follow. */
    public void free() {
        frames.free();
    }

    /**
     * Fetches a root whose first bytes determine its kind, and pins it if it is complete.
     *
     * @param root digest of the root.
     * @return the counts.
     */
    public FetchResult fetch(final Digest root) {
        return fetch(root, null);
    }

    /**
     * Fetches a root. If it is complete and not pinned yet, forces all frames to disk and then pins it.
     *
     * @param root digest of the root.
     * @param kind the expected kind, or null if the root determines it.
     * @return the counts.
     */
    public FetchResult fetch(final Digest root, final RootKind kind) {
        final FetchResult result = follow(root, kind);
        root.write(rootDigest);
        if (result.isComplete() && !target.isPinned(rootDigest)) {
            if (target.durablePosition() < target.position()) {
                target.force();
            }
            target.pin(rootDigest);
        }
        Reference.reachabilityFence(this);
        return result;
    }

    /** Fetches a root without pinning it. */
    public FetchResult follow(final Digest root, final RootKind kind) {
        begin(root, kind);
        while (step()) {
            // until no node is left
        }
        return result();
    }

    /**
     * Starts a fetch in steps, for a thread that also has other work. Call {@link #step} until it returns false.
     * Nothing is pinned.
     *
     * @param root digest of the root.
     * @param kind the expected kind, or null if the root determines it.
     */
    public void begin(final Digest root, final RootKind kind) {
        frames.reset();
        describedBytes = 0;
        walk.reset();
        root.write(rootDigest);
        if (target.contains(rootDigest)) {
            frames.share();
        }
        walk.begin(root, kind);
        Reference.reachabilityFence(this);
    }

    /**
     * Visits one node and its references, some hundred lookups.
     *
     * @return false if the fetch is complete. {@link #result} is then final.
     */
    public boolean step() {
        walk.step();
        if (!walk.hasNext()) {
            proceed();
        }
        if (!walk.hasNext()) {
            frames.receive(arrival);
        }
        return walk.hasNext();
    }

    /**
     * Returns the counts since {@link #begin}.
     *
     * @return the counts so far.
     */
    public FetchResult result() {
        return frames.result();
    }

    /** Copies a node from the target. Fetches it if it is the root, or if it was damaged in the target. */
    private ObjectFault load(final long digest, final long node) {
        if (target.copy(digest, node)) {
            return ObjectFault.NONE;
        }
        frames.fetch(arrival);
        frames.add(digest);
        return frames.fetch((index, stored, frame) -> OffHeap.copy(frame, node, LatticeFrame.LENGTH))
                ? ObjectFault.NONE
                : ObjectFault.MISSING_FRAME;
    }

    /** Requests a frame if the target lacks it. Returns whether the target has it. */
    private boolean want(final long digest, final FrameReference reference) {
        final int index = frames.indexOf(digest);
        if (index != FrameFetch.NOT_WANTED && Objects.equals(wanted[index], reference)) {
            frames.repeat(index);
            return false;
        }
        if (index != FrameFetch.NOT_WANTED) {
            frames.fetch(arrival);
        } else if (frames.isFull() || describedBytes >= WINDOW_BYTES && !frames.isReceiving()) {
            proceed();
        }
        if (target.contains(digest)) {
            frames.share();
            if (++foundCount == FOUND_LIMIT) {
                frames.receive(arrival);
                foundCount = 0;
            }
            return true;
        }
        wanted[frames.add(digest)] = reference;
        describedBytes += reference == null ? 0 : Math.clamp(reference.length(), 0, WINDOW_BYTES);
        return false;
    }

    /** Requests the current window, and receives the one before it. */
    private void proceed() {
        frames.proceed(arrival);
        foundCount = 0;
        describedBytes = 0;
    }

    private void onStored(final int index, final long digest, final long frame) {
        final FrameReference reference = wanted[index];
        final FrameFault fault = reference == null ? ObjectFault.NONE : reference.check(frame);
        if (!fault.isNone()) {
            for (int i = frames.repeats(index); i >= 0; i--) {
                frames.malform(reference.digest(), fault);
            }
        } else if (reference != null && NodeKinds.hasReferences(frame)) {
            walk.add(reference);
        }
    }

    private final class References implements NodeVisitor {
        @Override
        public boolean onReference(final long digest, final FrameReference reference) {
            return want(digest, reference);
        }

        @Override
        public void onChunk(final long digest, final int length) {
            want(digest, null);
        }

        @Override
        public void onDamage(final Digest digest, final FrameFault fault) {
            if (fault != ObjectFault.MISSING_FRAME) { // missing frames are already counted
                frames.malform(digest, fault);
            }
        }
    }
}
