package io.venation.file.internal.target;

import io.venation.file.internal.PathBytes;
import io.venation.file.internal.RawPath;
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

/** Implements {@code OpenDirectory}, which documents the methods that both have. Any thread. */
public final class DirectoryHandle implements AutoCloseable {
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
    private static final String MODE = "unix:mode";
    private static final int ALL_PERMISSIONS = 07777;

    private final Path path;
    private final Path place;
    private final int descriptor;
    private final AtomicInteger userCount = new AtomicInteger(1);

    private DirectoryHandle(final Path path, final Path place, final int descriptor) {
        this.path = path;
        this.place = place;
        this.descriptor = descriptor;
    }

    public static DirectoryHandle at(final Path path) throws IOException {
        return open(path, path, true);
    }

    /**
     * Opens a directory in this one. It needs no permission to read it.
     *
     * @param name one name; a symbolic link is not followed.
     * @return the directory.
     * @throws IOException if it is no directory, or cannot be opened.
     */
    public DirectoryHandle directory(final Path name) throws IOException {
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
    public DirectoryHandle below(final Path relative) throws IOException {
        if (relative == null) {
            return open(path, place, true);
        }
        DirectoryHandle directory = this;
        for (final Path name : relative) {
            final DirectoryHandle above = directory;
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

    private static DirectoryHandle open(final Path path, final Path place, final boolean followsLink)
            throws IOException {
        try {
            final int descriptor = refer(path, place, LibC.O_DIRECTORY | (followsLink ? 0 : LibC.O_NOFOLLOW));
            return new DirectoryHandle(path, DESCRIPTORS.resolve(Integer.toString(descriptor)), descriptor);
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
    public DirectoryHandle share() {
        userCount.incrementAndGet();
        return this;
    }

    int descriptor() {
        return descriptor;
    }

    public Path path(final Path name) {
        return path.resolve(name);
    }

    public Path place() {
        return place;
    }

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
    public static BasicFileAttributes attributes(final Path place) throws IOException {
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
    public static FileChannel read(final Path path, final Path place, final boolean followsLink) throws IOException {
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

    /** Creates a symbolic link whose text has any bytes but NUL. A {@link Path} would lose repeated slashes. */
    public static void createLink(final Path place, final byte[] text) throws IOException {
        LibC.require(LibC.call("symlink", text, PathBytes.bytes(place)), place);
    }

    /** Returns the permission bits of this directory. */
    public int mode() throws IOException {
        return (int) Files.getAttribute(place, MODE) & ALL_PERMISSIONS;
    }

    public void setMode(final int mode) throws IOException {
        Files.setAttribute(place, MODE, mode);
    }

    public static boolean isEmpty(final Path directory) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            return !entries.iterator().hasNext();
        }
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
        return LibC.require(LibC.call("open", PathBytes.bytes(place), LibC.O_PATH | LibC.O_CLOEXEC | flags), path);
    }
}
