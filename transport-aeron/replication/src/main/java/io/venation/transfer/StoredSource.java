package io.venation.transfer;

import io.venation.graph.NodeVisitor;
import io.venation.graph.RootKind;
import io.venation.graph.internal.FrameReference;
import io.venation.graph.internal.FrameWalk;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.object.FrameFault;
import io.venation.object.ObjectFault;
import io.venation.object.ReferenceKind;
import io.venation.object.internal.FrameLoader;
import io.venation.object.internal.ReferenceVisitor;
import io.venation.receipt.Digest;
import io.venation.session.SessionException;
import io.venation.store.FrameSource;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Adds the frames reachable from a root to the offer window, node by node. The root can be a file, directory, snapshot
 * or ordered map. Nodes are verified. Chunks are read only if the receiver requests them.
 *
 * <p>Uses some hundred bytes for each distinct node. Each distinct file counts once. One thread: the sending agent.
 */
final class StoredSource implements ObjectSource, NodeVisitor {
    private final OfferWindow window;
    private final Digest root;
    private final LongConsumer progress;
    private final FrameWalk walk;

    private boolean isBegun;
    private long byteCount;
    private long fileCount;

    StoredSource(
            final OfferWindow window,
            final FrameSource frames,
            final Digest root,
            final FrameKernels kernels,
            final DigestAlgorithm digestAlgorithm,
            final LongConsumer progress) {
        this.window = window;
        this.root = root;
        this.progress = progress;
        walk = new FrameWalk(new FrameLoader(frames, kernels, digestAlgorithm)::load, this);
    }

    @Override
    public boolean step() {
        if (isBegun) {
            walk.step();
        } else {
            isBegun = true;
            if (walk.begin(root, null).equals(Optional.of(RootKind.FRAME))) {
                onDamage(root, ObjectFault.NOT_A_NODE);
            }
        }
        progress.accept(byteCount);
        return walk.hasNext();
    }

    @Override
    public void onNode(final long digest, final long frame, final FrameReference node) {
        window.add(digest);
        if (node.kind() == ReferenceKind.FILE && node.level() == ReferenceVisitor.ROOT) {
            fileCount++;
            byteCount += node.length();
        }
    }

    @Override
    public void onChunk(final long digest, final int length) {
        window.add(digest);
    }

    @Override
    public void onDamage(final Digest digest, final FrameFault fault) {
        throw fault == ObjectFault.MISSING_FRAME
                ? missing(digest)
                : fault == ObjectFault.WRONG_ADDRESS
                        ? damaged(digest)
                        : new SessionException("frame " + digest + ": " + fault.sentence());
    }

    static SessionException missing(final Digest digest) {
        return new SessionException(
                "frame " + digest + " is not in the store: copy the object into the store again, or send another root");
    }

    static SessionException damaged(final Digest digest) {
        return new SessionException(
                "frame " + digest + " is damaged. Repair it: venation store verify --store DIR --repair-from SOURCE");
    }

    @Override
    public Digest root() {
        return root;
    }

    @Override
    public long byteCount() {
        return byteCount;
    }

    @Override
    public long fileCount() {
        return fileCount;
    }

    @Override
    public void close() {
        walk.reset();
    }
}
