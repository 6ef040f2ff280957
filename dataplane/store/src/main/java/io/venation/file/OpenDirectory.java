package io.venation.file;

import io.venation.store.internal.LibC;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Keeps a directory open and finds names relative to it, not along its path. If another process replaces a directory on
 * the path with a symbolic link, nothing is read or written elsewhere.
 *
 * <p>Pass the paths that {@link #place} returns to the methods of {@link Files}. They begin with {@code
 * /proc/self/fd}, which leads to the open directory.
 *
 * <p>Any thread; the paths are valid until {@link #close}.
 */
public final class OpenDirectory implements AutoCloseable {
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
    private static final String MODE = "unix:mode";
    private static final int ALL_PERMISSIONS = 07777;

    private final Path path;
    private final Path place;
    private final int descriptor;
    private final AtomicInteger userCount = new AtomicInteger(1);

    private OpenDirectory(final Path path, final Path place, final int descriptor) {
        this.path = path;
        this.place = place;
        this.descriptor = descriptor;
    }

    /**
     * Opens a directory by its path.
     *
     * @param path absolute; symbolic links are followed.
     * @return the directory.
     * @throws IOException if it is no directory, or cannot be opened.
     */
    public static OpenDirectory at(final Path path) throws IOException {
        return open(path, path, true);
    }

    /**
     * Opens a directory in this one. It needs no permission to read it.
     *
     * @param name one name; a symbolic link is not followed.
     * @return the directory.
     * @throws IOException if it is no directory, or cannot be opened.
     */
    OpenDirectory directory(final Path name) throws IOException {
        return open(path(name), place(name), false);
    }

    /**
     * Opens a directory in or below this one.
     *
     * @param relative path; symbolic links in it are not followed. If it is null, the method opens this directory
     *     again.
     * @return the directory, which the caller closes separately.
     * @throws IOException if a name is no directory, or cannot be opened.
     */
    OpenDirectory below(final Path relative) throws IOException {
        if (relative == null) {
            return open(path, place, true);
        }
        OpenDirectory directory = this;
        for (final Path name : relative) {
            final OpenDirectory above = directory;
            try {
                directory = above.directory(name);
            } finally {
                if (above != this) {
                    above.close();
                }
            }
        }
        return directory;
    }

    private static OpenDirectory open(final Path path, final Path place, final boolean followsLink) throws IOException {
        try {
            final int descriptor =
                    refer(path, place, LibC.O_DIRECTORY | (followsLink ? 0 : LibC.O_NOFOLLOW));
            return new OpenDirectory(path, DESCRIPTORS.resolve(Integer.toString(descriptor)), descriptor);
        } catch (final IOException e) {
            requireDirectory(path, place, followsLink); // throws a better reason, if it finds one
            throw e;
        }
    }

    private static void requireDirectory(final Path path, final Path place, final boolean followsLink)
            throws IOException {
        final BasicFileAttributes there =
                followsLink ? Files.readAttributes(place, BasicFileAttributes.class) : attributes(place);
        if (there == null || !there.isDirectory()) {
            final String reason = there == null
                    ? "does not exist"
                    : there.isSymbolicLink() ? "is a symbolic link" : "is not a directory";
            throw new FileSystemException(RawPath.printable(path), null, reason);
        }
    }

    /** Keeps the directory open until one more call of {@link #close}. */
    OpenDirectory share() {
        userCount.incrementAndGet();
        return this;
    }

    int descriptor() {
        return descriptor;
    }

    /** Returns the path by which the directory was opened, for messages. */
    Path path() {
        return path;
    }

    Path path(final Path name) {
        return path.resolve(name);
    }

    /**
     * Returns this directory, for the methods of {@link Files}. The last part can be a symbolic link: do not add
     * NOFOLLOW_LINKS.
     */
    public Path place() {
        return place;
    }

    /** Returns a name in this directory, for the methods of {@link Files} with {@link LinkOption#NOFOLLOW_LINKS}. */
    public Path place(final Path name) {
        return place.resolve(name);
    }

    /**
     * Reads the attributes of a name without following a link.
     *
     * @param place result of {@link #place(Path)}.
     * @return the attributes, or null if there is no such name.
     * @throws IOException if they cannot be read.
     */
    static BasicFileAttributes attributes(final Path place) throws IOException {
        try {
            return Files.readAttributes(place, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        } catch (final NoSuchFileException e) {
            return null;
        }
    }

    /**
     * Sets the permissions of a file without following a link. {@link Files#setAttribute} of JDK 25 follows it, even
     * with {@link LinkOption#NOFOLLOW_LINKS}.
     *
     * @param place result of {@link #place(Path)}.
     * @param mode  permission bits.
     * @throws IOException if it is a symbolic link, or its permissions cannot be set.
     */
    static void setMode(final Path place, final int mode) throws IOException {
        final int descriptor = refer(place, place, LibC.O_NOFOLLOW);
        try {
            Files.setAttribute(DESCRIPTORS.resolve(Integer.toString(descriptor)), MODE, mode);
        } finally {
            LibC.call("close", descriptor);
        }
    }

    /**
     * Opens a file for reading. If another process has replaced it with a FIFO, {@link FileChannel#open} would wait for ever.
     *
     * @param path        for messages.
     * @param place       of the file.
     * @param followsLink whether it may be a symbolic link.
     * @throws IOException if it is no regular file, or cannot be read.
     */
    static FileChannel read(final Path path, final Path place, final boolean followsLink) throws IOException {
        final int descriptor = refer(path, place, followsLink ? 0 : LibC.O_NOFOLLOW);
        try {
            final Path file = DESCRIPTORS.resolve(Integer.toString(descriptor));
            if (!Files.isRegularFile(file)) {
                throw new FileSystemException(RawPath.printable(path), null, "is no longer a regular file");
            }
            return FileChannel.open(file);
        } catch (final AccessDeniedException e) {
            throw (IOException) new AccessDeniedException(RawPath.printable(path)).initCause(e);
        } finally {
            LibC.call("close", descriptor);
        }
    }

    /** Returns the permission bits of this directory. */
    int mode() throws IOException {
        return (int) Files.getAttribute(place, MODE) & ALL_PERMISSIONS;
    }

    void setMode(final int mode) throws IOException {
        Files.setAttribute(place, MODE, mode);
    }

    interface NameVisitor {
        void visit(Path name) throws IOException;
    }

    /** Lists the directory in any order, without holding its names in memory. */
    void forEachName(final NameVisitor visitor) throws IOException {
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(place)) {
            for (final Path entry : stream) {
                visitor.visit(entry.getFileName());
            }
        } catch (final DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    @Override
    public void close() {
        if (userCount.decrementAndGet() == 0) {
            LibC.call("close", descriptor);
        }
    }

    private static int refer(final Path path, final Path place, final int flags) throws IOException {
        return LibC.require(LibC.call("open", RawPath.bytes(place), LibC.O_PATH | LibC.O_CLOEXEC | flags), path);
    }
}
