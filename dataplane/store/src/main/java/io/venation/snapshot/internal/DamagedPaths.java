package io.venation.snapshot.internal;

import io.venation.graph.RootKind;
import io.venation.graph.internal.DigestSet;
import io.venation.graph.internal.NodeKinds;
import io.venation.object.ByteName;
import io.venation.object.DirectoryEntry;
import io.venation.object.DirectoryLimits;
import io.venation.object.DirectoryReader;
import io.venation.object.ObjectDamageException;
import io.venation.object.ReferenceKind;
import io.venation.object.internal.ReferenceVisitor;
import io.venation.receipt.Digest;
import io.venation.snapshot.DirectoryDiff;
import io.venation.store.FrameSource;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the files that need at least one of the given frames, so that a report of damage can name files.
 *
 * <p>Visits each node once and no chunk. Keeps some hundred bytes for each node. One thread, that of the source. Not
 * for the hot path.
 */
public final class DamagedPaths {
    private final FrameSource source;
    private final Set<Digest> frames;
    private final DirectoryReader directories;
    private final MemorySegment digest = Arena.ofAuto().allocate(DigestSet.DIGEST_LENGTH, Long.BYTES);
    /**
     * For each visited node: whether it is one of the given frames or refers to one, directly or through other nodes.
     */
    private final Map<Digest, Boolean> needing = new HashMap<>();

    /** Entries that the running search has read. */
    private long readCount;

    /** A node on the path from the root, with the nodes that it refers to. */
    private static final class Node {
        private final Digest address;
        private final List<Digest> children = new ArrayList<>();
        private int next;
        private boolean isNeeding;

        Node(final Digest address) {
            this.address = address;
        }
    }

    /** A directory on the path from the root, with its remaining entries. */
    private record Level(List<ByteName> path, Iterator<DirectoryEntry> entries) {}

    /**
     * Creates a search for frames.
     *
     * @param source provides all available frames. They must be verified.
     * @param frames the damaged or missing frames, including repaired ones.
     */
    public DamagedPaths(final FrameSource source, final Set<Digest> frames) {
        this.source = Objects.requireNonNull(source, "source");
        this.frames = Set.copyOf(frames);
        directories = DirectoryReader.trusting(source);
    }

    /**
     * Visits each path below a root that needs one of the frames: files, ordered maps, and directories whose own list
     * of entries needs one.
     *
     * @param root    digest of any root.
     * @param visitor receives the names from the root down, or an empty list for the root itself. It returns false to
     *                stop, because a few frames can describe billions of paths.
     * @return false if the visitor has stopped the search.
     */
    public boolean forEach(final Digest root, final Predicate<List<ByteName>> visitor) {
        if (!isNeeding(root)) {
            return true;
        }
        if (!isDirectory(root)) {
            return visitor.test(List.of());
        }
        final Deque<Level> levels = new ArrayDeque<>();
        readCount = 0;
        boolean goesOn = enter(List.of(), root, levels, visitor);
        while (goesOn && !levels.isEmpty()) {
            final Level level = levels.element();
            if (!level.entries.hasNext()) {
                levels.pop();
                continue;
            }
            final DirectoryEntry entry = level.entries.next();
            final Digest object = switch (entry) {
                case final DirectoryEntry.File file -> file.root();
                case final DirectoryEntry.Directory directory -> directory.root();
                case final DirectoryEntry.Tree tree -> tree.root();
                case DirectoryEntry.Link _ -> null; // the text is in the directory itself
            };
            if (object != null && isNeeding(object)) {
                final List<ByteName> path = DirectoryDiff.below(level.path, entry.name());
                goesOn = entry instanceof DirectoryEntry.Directory
                        ? enter(path, object, levels, visitor)
                        : visitor.test(path);
            }
        }
        return goesOn;
    }

    /** Opens a directory, as far as it can be read. Beyond the default limits, visits the directory instead of its contents. */
    private boolean enter(
            final List<ByteName> path,
            final Digest root,
            final Deque<Level> levels,
            final Predicate<List<ByteName>> visitor) {
        if (readCount > DirectoryLimits.DEFAULT.entries() || levels.size() >= DirectoryLimits.DEFAULT.depth()) {
            return visitor.test(path);
        }
        final List<DirectoryEntry> entries = new ArrayList<>();
        try {
            directories.open(root);
            directories.forEach(entries::add);
        } catch (final ObjectDamageException _) {
            // one of the directory's own nodes is missing or malformed
        }
        readCount += entries.size();
        levels.push(new Level(path, entries.iterator()));
        return !isListNeeding(root, Integer.MAX_VALUE, new HashSet<>()) || visitor.test(path);
    }

    /**
     * Returns whether one of the directory's own nodes is among the frames. The contents of its entries do not count.
     */
    private boolean isListNeeding(final Digest node, final int level, final Set<Digest> seen) {
        if (frames.contains(node)) {
            return true;
        }
        if (!seen.add(node)) {
            return false;
        }
        final List<Digest> children = new ArrayList<>();
        final int[] childLevel = new int[1];
        visitReferences(node, (child, kind, below, length) -> {
            if (kind == ReferenceKind.DIRECTORY && below != ReferenceVisitor.ROOT && below < level) {
                childLevel[0] = below;
                children.add(Digest.read(child));
            }
        });
        return children.stream().anyMatch(child -> isListNeeding(child, childLevel[0], seen));
    }

    private boolean isNeeding(final Digest root) {
        final Deque<Node> nodes = new ArrayDeque<>();
        if (!needing.containsKey(root)) {
            nodes.push(open(root));
        }
        while (!nodes.isEmpty()) {
            final Node node = nodes.element();
            if (node.isNeeding || node.next == node.children.size()) {
                nodes.pop();
                needing.put(node.address, node.isNeeding);
                if (!nodes.isEmpty()) {
                    nodes.element().isNeeding |= node.isNeeding;
                }
                continue;
            }
            final Digest child = node.children.get(node.next++);
            final Boolean isNeeding = needing.get(child);
            if (isNeeding == null) {
                nodes.push(open(child));
            } else {
                node.isNeeding = isNeeding;
            }
        }
        return needing.get(root);
    }

    private Node open(final Digest address) {
        final Node node = new Node(address);
        node.isNeeding = frames.contains(address);
        visitReferences(address, (child, kind, level, length) -> {
            if (kind != ReferenceKind.CHUNK) {
                node.children.add(Digest.read(child));
            } else if (!node.isNeeding) {
                node.isNeeding = frames.contains(Digest.read(child));
            }
        });
        return node;
    }

    private void visitReferences(final Digest address, final ReferenceVisitor visitor) {
        final long frame = frame(address);
        if (frame != FrameSource.NOT_FOUND) {
            NodeKinds.references(frame, visitor);
        }
    }

    private boolean isDirectory(final Digest root) {
        final long frame = frame(root);
        return frame != FrameSource.NOT_FOUND && RootKind.of(frame) == RootKind.DIRECTORY;
    }

    private long frame(final Digest address) {
        address.write(digest.address());
        final long frame = source.get(digest.address());
        Reference.reachabilityFence(digest);
        return frame;
    }
}
