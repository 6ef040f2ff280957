package io.venation.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;

/**
 * Reads a file or file tree depth first, with names in byte order. It keeps the directories on the current path open,
 * with their names. It follows no symbolic link below its root, even if one replaces a directory during the walk. One
 * thread.
 */
public final class FileTreeWalk implements AutoCloseable {
    /** Kinds of steps. */
    public enum Kind {
        /** A directory, before its contents. */
        DIRECTORY_BEGIN,
        /** A regular file. */
        FILE,
        /** A symbolic link. */
        LINK,
        /** A directory, after its contents. */
        DIRECTORY_END
    }

    private record Level(OpenDirectory directory, Iterator<Path> names) {}

    private final Path root;
    private final Deque<Level> levels = new ArrayDeque<>();
    private Kind kind;
    private Path path;
    private Path place;
    private BasicFileAttributes attributes;

    public FileTreeWalk(final Path root) {
        this.root = root;
    }

    /**
     * Moves to the next step.
     *
     * @return false at the end.
     * @throws IOException   if a directory cannot be read.
     * @throws FileTreeException for a FIFO, socket or device, for the name of a temporary file, and for a path that no target accepts.
     */
    public boolean next() throws IOException {
        if (path == null) {
            path = root;
            place = root;
            attributes = Files.readAttributes(root, BasicFileAttributes.class);
            if (attributes.isDirectory()) {
                enter(OpenDirectory.at(root));
            } else {
                visit();
            }
            return true;
        }
        if (kind == Kind.DIRECTORY_END) {
            levels.pop().directory.close();
        }
        final Level level = levels.peek();
        if (level == null) {
            return false;
        }
        if (!level.names.hasNext()) {
            path = level.directory.path();
            place = level.directory.place();
            kind = Kind.DIRECTORY_END;
            return true;
        }
        final Path name = level.names.next();
        path = level.directory.path(name);
        place = level.directory.place(name);
        final byte[] bytes = RawPath.name(name);
        if (RawPath.isReserved(bytes, 0, bytes.length)) {
            throw new FileTreeException(RawPath.printable(path) + ": names that begin with " + TemporaryFiles.PREFIX
                    + " are reserved for temporary files: remove or rename it");
        }
        if (path.toString().length() > RawPath.LENGTH_LIMIT / 3 // a character has at most three bytes
                && RawPath.relative(root, path).length > RawPath.LENGTH_LIMIT) {
            throw new FileTreeException(RawPath.printable(path) + ": the path is longer than " + RawPath.LENGTH_LIMIT
                    + " bytes: shorten it");
        }
        attributes = Files.readAttributes(place, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        if (attributes.isDirectory()) {
            enter(level.directory.directory(name));
        } else {
            visit();
        }
        return true;
    }

    public Kind kind() {
        return kind;
    }

    /** Returns the path of the entry, for messages and names. */
    public Path path() {
        return path;
    }

    /**
     * Returns the path for reading the entry. It is valid until the next step. For a file or link below the root, add
     * {@link LinkOption#NOFOLLOW_LINKS}; for a directory, do not.
     */
    public Path place() {
        return place;
    }

    public BasicFileAttributes attributes() {
        return attributes;
    }

    private void enter(final OpenDirectory directory) throws IOException {
        kind = Kind.DIRECTORY_BEGIN;
        try {
            levels.push(new Level(directory, directory.names().iterator()));
        } catch (final IOException | RuntimeException e) {
            directory.close();
            throw e;
        }
    }

    private void visit() {
        if (attributes.isRegularFile()) {
            kind = Kind.FILE;
        } else if (attributes.isSymbolicLink()) {
            kind = Kind.LINK;
        } else {
            throw new FileTreeException(RawPath.printable(path)
                    + ": is a FIFO, socket or device; only files, directories and symbolic links are sent");
        }
    }

    @Override
    public void close() {
        levels.forEach(level -> level.directory.close());
        levels.clear();
    }
}
