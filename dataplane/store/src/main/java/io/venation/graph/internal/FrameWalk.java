package io.venation.graph.internal;

import io.venation.frame.LatticeFrame;
import io.venation.graph.NodeVisitor;
import io.venation.graph.RootKind;
import io.venation.object.FrameFault;
import io.venation.object.ObjectFault;
import io.venation.object.ReferenceKind;
import io.venation.object.internal.ReferenceVisitor;
import io.venation.receipt.Digest;
import io.venation.tree.internal.ChildRules;
import java.lang.foreign.Arena;
import java.lang.ref.Reference;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Visits the nodes that are reachable from roots, one node with its references per step. A caller can therefore stop,
 * do other work and continue. Garbage collection, verification, replication and sending use this class.
 *
 * <pre>
 *   root ─► load ─► compare with the reference ─► visitor ─► open nodes, last first
 *             ▲                                                  │
 *             └──────────────── references of the node ◄─────────┘
 * </pre>
 *
 * <p>The walk loads no chunks. It keeps some hundred bytes for each distinct valid node, except for leaves of ordered
 * maps without references. It keeps nothing for a reference whose node was not loaded and compared, because hostile
 * frames can contain any number of them. One thread, that of the loader.
 */
public final class FrameWalk {
    private final Loader loader;
    private final NodeVisitor visitor;
    /** Visited nodes with references that the walk has not followed yet. */
    private final Deque<FrameReference> open = new ArrayDeque<>();

    private final Set<FrameReference> visited = new HashSet<>();
    private final Arena arena = Arena.ofAuto();
    private final long node = arena.allocate(2L * LatticeFrame.LENGTH, 64).address();
    private final long child = node + LatticeFrame.LENGTH;
    private final long nodeDigest =
            arena.allocate(DigestSet.DIGEST_LENGTH, Long.BYTES).address();
    private FrameReference current;
    private int referenceIndex;

    /** Provides the nodes. */
    @FunctionalInterface
    public interface Loader {
        /**
         * Copies a verified node.
         *
         * @param digest absolute address of the node's digest.
         * @param target absolute address of the 12,288 bytes that receive the node.
         * @return {@link ObjectFault#NONE}, or the reason why there is no such node.
         */
        ObjectFault load(long digest, long target);
    }

    /**
     * Creates a walk.
     *
     * @param loader  provides the nodes.
     * @param visitor receives the results. It may call {@link #add}.
     */
    public FrameWalk(final Loader loader, final NodeVisitor visitor) {
        this.loader = Objects.requireNonNull(loader, "loader");
        this.visitor = Objects.requireNonNull(visitor, "visitor");
    }

    /** Removes the open nodes, and forgets which nodes were visited. */
    public void reset() {
        open.clear();
        visited.clear();
    }

    /**
     * Loads a root and visits it, unless it was already visited.
     *
     * @param root     digest of the root.
     * @param expected the expected kind, or null if the first bytes of the root determine it.
     * @return the kind, {@link RootKind#FRAME} if the root is a frame without references; empty if there is no such
     *         frame.
     */
    public Optional<RootKind> begin(final Digest root, final RootKind expected) {
        root.write(nodeDigest);
        final ObjectFault fault = loader.load(nodeDigest, child);
        if (!fault.isNone()) {
            visitor.onDamage(root, fault);
            return Optional.empty();
        }
        final RootKind kind = expected == null ? RootKind.of(child) : expected;
        if (kind != RootKind.FRAME) {
            final long length = expected == null ? kind.length(child) : FrameReference.ANY_LENGTH;
            visit(nodeDigest, new FrameReference(root, kind.reference(), ReferenceVisitor.ROOT, length, null));
        }
        Reference.reachabilityFence(this);
        return Optional.of(kind);
    }

    /**
     * Adds a node that the caller has compared with the reference to it. The walk follows its references later, unless
     * it has already visited the node.
     *
     * @param reference to a node with references.
     */
    public void add(final FrameReference reference) {
        if (visited.add(reference)) {
            open.push(reference);
        }
    }

    /**
     * Returns whether nodes are open.
     *
     * @return false if {@link #step} has nothing to do.
     */
    public boolean hasNext() {
        return !open.isEmpty();
    }

    /** Follows the references of the newest open node, if there is one. */
    public void step() {
        if (!open.isEmpty()) {
            current = open.pop();
            current.digest().write(nodeDigest);
            final ObjectFault fault = loader.load(nodeDigest, node);
            if (fault.isNone()) {
                referenceIndex = 0;
                NodeKinds.references(node, this::follow);
            } else {
                visitor.onDamage(current.digest(), fault);
            }
            Reference.reachabilityFence(this);
        }
    }

    private void follow(final long digest, final ReferenceKind kind, final int level, final long length) {
        final int index = referenceIndex++;
        if (kind == ReferenceKind.CHUNK) {
            visitor.onChunk(digest, (int) length);
            return;
        }
        final boolean isInMap = kind == ReferenceKind.TREE && level != ReferenceVisitor.ROOT;
        final ChildRules rules = isInMap ? ChildRules.of(node, index, current.rules()) : null;
        final FrameReference target = new FrameReference(Digest.read(digest), kind, level, length, rules);
        if (visitor.onReference(digest, target) && !visited.contains(target)) {
            final ObjectFault fault = loader.load(digest, child);
            if (fault.isNone()) {
                visit(digest, target);
            } else {
                visitor.onDamage(target.digest(), fault);
            }
        }
    }

    /** Visits the node in {@link #child}. */
    private void visit(final long digest, final FrameReference reference) {
        final FrameFault fault = reference.check(child);
        if (!fault.isNone()) {
            visitor.onDamage(reference.digest(), fault);
            return;
        }
        final boolean hasReferences = NodeKinds.hasReferences(child);
        final boolean isRemembered = hasReferences || reference.level() == ReferenceVisitor.ROOT;
        if (!isRemembered || visited.add(reference)) {
            visitor.onNode(digest, child, reference);
            if (hasReferences) {
                open.push(reference);
            }
        }
    }
}
