package io.venation.file.internal.target;

import io.venation.file.FileTreeException;
import io.venation.file.internal.RawPath;
import io.venation.object.DirectoryEntry;
import io.venation.object.DirectoryLimits;
import io.venation.object.DirectoryReader;
import io.venation.receipt.Digest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * Checks a stored file tree before any of it is written: it must contain no ordered map, and it must respect the
 * limits. The check reads each distinct directory once and adds its size for each path that leads to it.
 *
 * <p>One thread: that of the reader.
 */
public final class FileTreeCheck {
    private final DirectoryReader directories;
    private final DirectoryLimits limits;
    private final Map<Digest, Size> sizes = new HashMap<>();
    private final Deque<Level> levels = new ArrayDeque<>();

    /** Entries of the distinct directories. These can share their frames, so a small object can have billions. */
    private long readCount;

    /** Size of a directory with everything below it. The depth includes the directory itself. */
    private record Size(long entries, int depth) {}

    /** An open directory on the path to the current one. */
    private static final class Level {
        private final byte[] name;
        private final Digest root;
        private final Iterator<DirectoryEntry> entries;
        private long entryCount;
        private int depth = 1;

        Level(final byte[] name, final Digest root, final List<DirectoryEntry> entries) {
            this.name = name;
            this.root = root;
            this.entries = entries.iterator();
            entryCount = entries.size();
        }

        void add(final Size inner) {
            entryCount += inner.entries;
            entryCount = entryCount < 0 ? Long.MAX_VALUE : entryCount;
            depth = Math.max(depth, inner.depth + 1);
        }
    }

    public FileTreeCheck(final DirectoryReader directories, final DirectoryLimits limits) {
        this.directories = directories;
        this.limits = limits;
    }

    /**
     * Checks a file tree.
     *
     * @throws FileTreeException if the tree has an ordered map, too many entries or too many levels.
     */
    public void require(final Digest root) {
        enter(new byte[0], root);
        while (true) {
            final Level level = levels.element();
            if (level.entries.hasNext()) {
                visit(level, level.entries.next());
                continue;
            }
            final Size size = new Size(level.entryCount, level.depth);
            sizes.put(level.root, size);
            levels.pop();
            if (levels.isEmpty()) {
                requireEntries(root, size.entries);
                return;
            }
            levels.element().add(size);
        }
    }

    private void visit(final Level level, final DirectoryEntry entry) {
        if (entry instanceof DirectoryEntry.Tree) {
            throw new FileTreeException(path(entry.name().bytes())
                    + ": is an ordered map, which cannot be restored as a file; nothing was written");
        }
        if (entry instanceof final DirectoryEntry.Directory directory) {
            final Size known = sizes.get(directory.root());
            if (known == null) {
                enter(entry.name().bytes(), directory.root());
            } else {
                requireDepth(levels.size() + known.depth);
                level.add(known);
            }
        }
    }

    private void enter(final byte[] name, final Digest root) {
        requireDepth(levels.size() + 1);
        final List<DirectoryEntry> entries = new ArrayList<>();
        directories.open(root);
        directories.forEach(entries::add);
        levels.push(new Level(name, root, entries));
        readCount += entries.size();
        if (readCount > limits.entries()) {
            throw new FileTreeException("%s: describes more than %,d files and directories, nothing was written."
                            .formatted(levels.peekLast().root, limits.entries())
                    + " If you trust its origin, raise the limit with --max-entries");
        }
    }

    private void requireDepth(final int depth) {
        if (depth > limits.depth()) {
            throw new FileTreeException(levels.peekLast().root + ": has more than " + limits.depth()
                    + " nested directories, nothing was written. If you trust its origin, raise the limit"
                    + " with --max-depth");
        }
    }

    private void requireEntries(final Digest root, final long count) {
        if (count > limits.entries()) {
            throw new FileTreeException(
                    "%s: describes %,d files and directories, the limit is %,d, nothing was written."
                                    .formatted(root, count, limits.entries())
                            + " If you trust its origin, raise the limit: --max-entries " + count);
        }
    }

    /** Returns the path of an entry of the innermost directory. */
    private String path(final byte[] name) {
        final StringBuilder path = new StringBuilder();
        levels.descendingIterator().forEachRemaining(level -> {
            if (level.name.length > 0) {
                path.append(RawPath.printable(level.name)).append('/');
            }
        });
        return path.append(RawPath.printable(name)).toString();
    }
}
