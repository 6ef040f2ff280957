package io.venation.link.internal.sim.disk;

import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The operations of one mount on names, with the exceptions of the JDK on Linux. The mount owns all files. */
final class DiskProvider extends FileSystemProvider {
    private static final Set<PosixFilePermission> UMASK =
            Set.of(PosixFilePermission.GROUP_WRITE, PosixFilePermission.OTHERS_WRITE);
    private static final List<StandardOpenOption> UNSUPPORTED =
            List.of(StandardOpenOption.APPEND, StandardOpenOption.SYNC, StandardOpenOption.DSYNC);

    private final Mount mount;

    /** Has no stack trace, because the processes look for missing files all the time. */
    private static final class Missing extends NoSuchFileException {
        private static final long serialVersionUID = 1;

        Missing(final Path path) {
            super(path.toString());
        }

        @Override
        public synchronized Throwable fillInStackTrace() {
            return this;
        }
    }

    DiskProvider(final Mount mount) {
        this.mount = mount;
    }

    private List<String> names(final Path path) throws IOException {
        mount.requireAlive();
        return DiskPath.of(path).toAbsolutePath().normalize().names();
    }

    Node node(final Path path) throws IOException {
        final Node node = mount.disk.find(names(path));
        if (node == null) {
            entry(path); // throws if a parent is a regular file
            throw new Missing(path);
        }
        return node;
    }

    private Directory.Entry entry(final Path path) throws IOException {
        final List<String> names = names(path);
        if (names.isEmpty()) {
            throw failure(path, "Device or resource busy");
        }
        Node parent = mount.disk.root;
        for (final String name : names.subList(0, names.size() - 1)) {
            parent = ((Directory) parent).entries.get(name);
            if (!(parent instanceof Directory)) {
                throw parent == null ? new NoSuchFileException(path.toString()) : failure(path, "Not a directory");
            }
        }
        return new Directory.Entry((Directory) parent, names.getLast());
    }

    private static FileSystemException failure(final Path path, final String reason) {
        return new FileSystemException(path.toString(), null, reason);
    }

    private Node create(final Path path, final boolean isDirectory, final FileAttribute<?>[] attributes)
            throws IOException {
        if (exists(path)) {
            throw new FileAlreadyExistsException(path.toString());
        }
        final Directory.Entry entry = entry(path);
        mount.countOperation();
        if (isDirectory && mount.disk.isFull) {
            throw failure(path, SimulatedDisk.NO_SPACE);
        }
        final Node node = mount.disk.create(entry, isDirectory);
        for (final FileAttribute<?> attribute : attributes) {
            node.permissions = ((Set<?>) attribute.value())
                    .stream()
                            .map(PosixFilePermission.class::cast)
                            .filter(permission -> !UMASK.contains(permission))
                            .collect(Collectors.toUnmodifiableSet());
        }
        return node;
    }

    @Override
    public FileChannel newFileChannel(
            final Path path, final Set<? extends OpenOption> options, final FileAttribute<?>... attributes)
            throws IOException {
        if (!Collections.disjoint(options, UNSUPPORTED)) {
            throw new UnsupportedOperationException("one of " + UNSUPPORTED);
        }
        final boolean writes = options.contains(StandardOpenOption.WRITE);
        final boolean reads = options.contains(StandardOpenOption.READ) || !writes;
        final boolean creates = writes
                && (options.contains(StandardOpenOption.CREATE_NEW)
                        || (options.contains(StandardOpenOption.CREATE) && !exists(path)));
        final Node node = creates ? create(path, false, attributes) : node(path);
        if (writes && node instanceof Directory) {
            throw failure(path, "Is a directory");
        }
        if (!creates) {
            require(path, node, reads ? AccessMode.READ : AccessMode.WRITE);
            require(path, node, writes ? AccessMode.WRITE : AccessMode.READ);
        }
        final FileChannel channel = new DiskChannel(mount, node, reads, writes);
        if (writes && !creates && options.contains(StandardOpenOption.TRUNCATE_EXISTING)) {
            channel.truncate(0);
        }
        if (options.contains(StandardOpenOption.DELETE_ON_CLOSE)) {
            delete(path); // at once, as the JDK does on Linux
        }
        return channel;
    }

    @Override
    public SeekableByteChannel newByteChannel(
            final Path path, final Set<? extends OpenOption> options, final FileAttribute<?>... attributes)
            throws IOException {
        return newFileChannel(path, options, attributes);
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(final Path path, final DirectoryStream.Filter<? super Path> filter)
            throws IOException {
        if (!(node(path) instanceof final Directory directory)) {
            throw new NotDirectoryException(path.toString());
        }
        final List<Path> paths = new ArrayList<>();
        for (final String name : directory.entries.keySet()) {
            final Path child = path.resolve(name);
            if (filter.accept(child)) {
                paths.add(child);
            }
        }
        return new DirectoryStream<>() {
            @Override
            public Iterator<Path> iterator() {
                return paths.iterator();
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void createDirectory(final Path path, final FileAttribute<?>... attributes) throws IOException {
        create(path, true, attributes);
    }

    @Override
    public void delete(final Path path) throws IOException {
        final Node node = node(path);
        if (node instanceof final Directory directory && !directory.entries.isEmpty()) {
            throw new DirectoryNotEmptyException(path.toString());
        }
        mount.disk.beforeDeletion.accept(path.toString());
        mount.countOperation();
        mount.disk.change(entry(path), null, node);
    }

    @Override
    public void move(final Path source, final Path target, final CopyOption... options) throws IOException {
        final Node node = node(source);
        final Directory.Entry entry = entry(target);
        final Node replaced = entry.node();
        if (replaced == node) {
            return;
        }
        if (target.toAbsolutePath().normalize().startsWith(source.toRealPath())) {
            throw failure(target, "Invalid argument");
        }
        if (replaced != null) {
            if (Collections.disjoint(
                    List.of(options), List.of(StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING))) {
                throw new FileAlreadyExistsException(target.toString());
            }
            if ((replaced instanceof Directory) != (node instanceof Directory)) {
                throw failure(target, node instanceof Directory ? "Not a directory" : "Is a directory");
            }
            if (replaced instanceof final Directory directory && !directory.entries.isEmpty()) {
                throw failure(target, "Directory not empty");
            }
        }
        mount.countOperation();
        mount.disk.change(entry(source), entry, node);
    }

    @Override
    public boolean exists(final Path path, final LinkOption... options) {
        return !mount.isKilled()
                && mount.disk.find(
                                DiskPath.of(path).toAbsolutePath().normalize().names())
                        != null;
    }

    @Override
    public void checkAccess(final Path path, final AccessMode... modes) throws IOException {
        final Node node = node(path);
        for (final AccessMode mode : modes) {
            require(path, node, mode);
        }
    }

    private static void require(final Path path, final Node node, final AccessMode mode) throws AccessDeniedException {
        final PosixFilePermission permission = switch (mode) {
            case READ -> PosixFilePermission.OWNER_READ;
            case WRITE -> PosixFilePermission.OWNER_WRITE;
            case EXECUTE -> PosixFilePermission.OWNER_EXECUTE;
        };
        if (!node.permissions.contains(permission)) {
            throw new AccessDeniedException(path.toString());
        }
    }

    @Override
    public <V extends FileAttributeView> V getFileAttributeView(
            final Path path, final Class<V> type, final LinkOption... options) {
        return type.isAssignableFrom(PosixFileAttributeView.class)
                ? type.cast(new DiskAttributes.View(this, path))
                : null;
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(
            final Path path, final Class<A> type, final LinkOption... options) throws IOException {
        return type.cast(DiskAttributes.of(node(path)));
    }

    @Override
    public Map<String, Object> readAttributes(final Path path, final String name, final LinkOption... options)
            throws IOException {
        final DiskAttributes attributes = DiskAttributes.of(node(path));
        return switch (name) {
            case "unix:mode" -> Map.of("mode", attributes.mode());
            case "unix:ino" -> Map.of("ino", Long.valueOf(attributes.fileKey().toString()));
            case "unix:dev" -> Map.of("dev", 1L);
            default -> throw new UnsupportedOperationException(name);
        };
    }

    @Override
    public boolean isSameFile(final Path path, final Path other) throws IOException {
        return path.getFileSystem().equals(other.getFileSystem()) && node(path) == node(other);
    }

    @Override
    public String getScheme() {
        return "simulated";
    }

    @Override
    public FileSystem newFileSystem(final URI uri, final Map<String, ?> environment) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileSystem getFileSystem(final URI uri) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Path getPath(final URI uri) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void copy(final Path source, final Path target, final CopyOption... options) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isHidden(final Path path) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileStore getFileStore(final Path path) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void setAttribute(final Path path, final String name, final Object value, final LinkOption... options) {
        throw new UnsupportedOperationException();
    }
}
