package io.venation.graph.internal;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.graph.NodeVisitor;
import io.venation.graph.RootKind;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.object.DirectoryReader;
import io.venation.object.FrameFault;
import io.venation.object.ObjectDamageException;
import io.venation.object.ObjectFault;
import io.venation.object.ReferenceKind;
import io.venation.object.internal.FrameLoader;
import io.venation.object.internal.ObjectNodes;
import io.venation.object.internal.ReferenceVisitor;
import io.venation.receipt.Digest;
import io.venation.store.FrameSource;
import java.lang.foreign.Arena;
import java.lang.ref.Reference;
import java.util.Objects;
import java.util.Optional;

/**
 * Checks everything that is reachable from a root: each frame, each reference, the chunks, and the order of names in
 * directories with several nodes. It reports damage to {@link NodeVisitor#onDamage} and continues with the other frames.
 *
 * <p>To check several roots, use one object for all of them: it visits a node that they share only once. It compares the
 * node with each reference that requires other properties, such as another length.
 *
 * <p>One thread, that of the source. Not for the hot path.
 */
public final class RootWalk {
    private final FrameLoader loader;
    private final DirectoryReader directories;
    private final FrameWalk nodes;
    private final Arena arena = Arena.ofAuto();
    private final long chunk = arena.allocate(LatticeFrame.LENGTH, 64).address();
    private NodeVisitor visitor;
    private boolean isLoadingChunks;

    /**
     * Creates a walk through a source.
     *
     * @param source          provides the frames.
     * @param kernels         of the caller's thread.
     * @param digestAlgorithm the hash that computes the digests.
     */
    public RootWalk(final FrameSource source, final FrameKernels kernels, final DigestAlgorithm digestAlgorithm) {
        this(
                new FrameLoader(source, Objects.requireNonNull(kernels, "kernels"), digestAlgorithm),
                DirectoryReader.verifying(source, kernels, digestAlgorithm));
    }

    /**
     * Creates a walk through frames that were just verified, for example by a scrub. It checks references and hashes no
     * frame.
     *
     * @param source provides the frames.
     * @return the walk.
     */
    public static RootWalk trusting(final FrameSource source) {
        return new RootWalk(new FrameLoader(source, null, null), DirectoryReader.trusting(source));
    }

    private RootWalk(final FrameLoader loader, final DirectoryReader directories) {
        this.loader = loader;
        this.directories = directories;
        nodes = new FrameWalk(loader::load, new Checks());
    }

    /**
     * Visits the frames that are reachable from a root.
     *
     * @param root    digest of any root.
     * @param visitor receives each node that no earlier walk has visited, and each valid chunk.
     * @return the kind of the root, {@link RootKind#FRAME} if it is undamaged but not a node; empty if it is missing or
     *         damaged.
     */
    public Optional<RootKind> walk(final Digest root, final NodeVisitor visitor) {
        return walk(root, true, visitor);
    }

    /**
     * Visits the nodes that are reachable from a root, about one frame in 250, and loads no chunks.
     *
     * @param root    digest of any root.
     * @param visitor receives each node that no earlier walk has visited, and each reference to a chunk.
     * @return the same as {@link #walk}.
     */
    public Optional<RootKind> walkNodes(final Digest root, final NodeVisitor visitor) {
        return walk(root, false, visitor);
    }

    private Optional<RootKind> walk(final Digest root, final boolean isWhole, final NodeVisitor receiver) {
        isLoadingChunks = isWhole;
        visitor = receiver;
        final Optional<RootKind> kind = nodes.begin(root, null);
        while (nodes.hasNext()) {
            nodes.step();
        }
        Reference.reachabilityFence(this);
        return kind;
    }

    private final class Checks implements NodeVisitor {
        @Override
        public boolean onReference(final long digest, final FrameReference target) {
            return visitor.onReference(digest, target);
        }

        @Override
        public void onNode(final long digest, final long frame, final FrameReference node) {
            visitor.onNode(digest, frame, node);
            if (node.kind() == ReferenceKind.DIRECTORY
                    && node.level() == ReferenceVisitor.ROOT
                    && ObjectNodes.isAboveOthers(frame)) {
                checkOrder(node.digest());
            }
        }

        /** Checks that names also ascend from node to node. The walk finds all other faults when it visits the nodes. */
        private void checkOrder(final Digest directory) {
            try {
                directories.open(directory);
                directories.forEach(entry -> {});
            } catch (final ObjectDamageException e) {
                if (e.fault() == ObjectFault.WRONG_ORDER) {
                    visitor.onDamage(e.digest(), e.fault());
                }
            }
        }

        @Override
        public void onChunk(final long digest, final int length) {
            final ObjectFault fault = isLoadingChunks ? checkChunk(digest, length) : ObjectFault.NONE;
            if (fault.isNone()) {
                visitor.onChunk(digest, length);
            } else {
                visitor.onDamage(Digest.read(digest), fault);
            }
        }

        private ObjectFault checkChunk(final long digest, final int length) {
            final ObjectFault fault = loader.load(digest, chunk);
            return fault.isNone() && !OffHeap.isZero(chunk + length, LatticeFrame.LENGTH - length)
                    ? ObjectFault.NOT_ZERO
                    : fault;
        }

        @Override
        public void onDamage(final Digest digest, final FrameFault fault) {
            visitor.onDamage(digest, fault);
        }
    }
}
