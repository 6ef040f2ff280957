package io.venation.snapshot;

import io.venation.object.ByteName;
import io.venation.object.DirectoryEntry;
import io.venation.object.DirectoryLimits;
import io.venation.object.DirectoryReader;
import io.venation.receipt.Digest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Lists the paths that differ between two directories. It does not read subdirectories that have the same root on both
 * sides. It does not list the contents of a directory that only one side has.
 *
 * <p>One thread, that of the readers. Keeps the differing entries of all directories on the path from the root.
 */
public final class DirectoryDiff {
    private final DirectoryReader before;
    private final DirectoryReader after;
    private final DirectoryLimits limits;
    /** Entries that the running comparison has read on both sides. */
    private long readCount;

    /**
     * A path that differs.
     *
     * @param path   names from the root down.
     * @param before the entry on the first side, or null if there is none.
     * @param after  the entry on the second side, or null if there is none.
     */
    public record Difference(List<ByteName> path, DirectoryEntry before, DirectoryEntry after) {}

    /** A directory on the path from the root, with its remaining differences. Their paths begin in this directory. */
    private record Level(List<ByteName> path, Iterator<Difference> differences) {}

    /**
     * Creates a comparison.
     *
     * @param before reads the first side.
     * @param after  reads the second side. It may be the same reader.
     * @param limits for the paths that differ.
     */
    public DirectoryDiff(final DirectoryReader before, final DirectoryReader after, final DirectoryLimits limits) {
        this.before = Objects.requireNonNull(before, "before");
        this.after = Objects.requireNonNull(after, "after");
        this.limits = Objects.requireNonNull(limits, "limits");
    }

    /**
     * Visits all differences: entries that were added or removed, and entries with another content, mode, time or kind.
     * A directory also differs if only its contents do.
     *
     * @param first    root of a directory.
     * @param second   root of a directory.
     * @param consumer receives paths in the order of their names, and a directory before its contents.
     * @throws io.venation.object.ObjectDamageException if a node is missing or invalid.
     * @throws SnapshotException                        if more paths differ than the limits allow. The consumer has
     *                                                  received the paths before that.
     */
    public void compare(final Digest first, final Digest second, final Consumer<Difference> consumer) {
        long count = 0;
        readCount = 0;
        final Deque<Level> levels = new ArrayDeque<>();
        levels.push(level(List.of(), first, second));
        while (!levels.isEmpty()) {
            final Level level = levels.element();
            if (!level.differences.hasNext()) {
                levels.pop();
                continue;
            }
            final Difference next = level.differences.next();
            final Difference difference =
                    new Difference(below(level.path, next.path.getFirst()), next.before, next.after);
            if (++count > limits.entries()) {
                throw new SnapshotException(
                        "more than " + limits.entries() + " paths differ. If you trust the origin of both directories,"
                                + " raise the limit with --max-entries");
            }
            consumer.accept(difference);
            if (difference.before instanceof final DirectoryEntry.Directory left
                    && difference.after instanceof final DirectoryEntry.Directory right) {
                if (levels.size() == limits.depth()) {
                    throw new SnapshotException(
                            "more than " + limits.depth()
                                    + " nested directories differ. If you trust their origin, raise the limit with --max-depth");
                }
                levels.push(level(difference.path, left.root(), right.root()));
            }
        }
    }

    private Level level(final List<ByteName> path, final Digest first, final Digest second) {
        final TreeMap<ByteName, Difference> differences = new TreeMap<>();
        if (!first.equals(second)) {
            before.open(first);
            before.forEach(entry -> differences.put(entry.name(), new Difference(count(entry), entry, null)));
            after.open(second);
            after.forEach(entry -> differences.merge(
                    entry.name(),
                    new Difference(count(entry), null, entry),
                    (left, right) -> left.before.equals(entry) ? null : new Difference(left.path, left.before, entry)));
        }
        return new Level(path, differences.values().iterator());
    }

    /** Counts an entry, and returns its path in its directory. Equal entries count too, because reading them takes time. */
    private List<ByteName> count(final DirectoryEntry entry) {
        if (++readCount / 2 > limits.entries()) {
            throw new SnapshotException("the directories that differ have more than " + limits.entries()
                    + " entries. If you trust their origin, raise the limit with --max-entries");
        }
        return List.of(entry.name());
    }

    public static List<ByteName> below(final List<ByteName> path, final ByteName name) {
        final List<ByteName> names = new ArrayList<>(path);
        names.add(name);
        return List.copyOf(names);
    }
}
