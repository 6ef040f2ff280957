package io.venation.link.internal.sim.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.HashSet;
import java.util.Set;

/** The attributes of a node at one time. */
record DiskAttributes(
        Object fileKey, boolean isDirectory, long size, FileTime lastModifiedTime, Set<PosixFilePermission> permissions)
        implements PosixFileAttributes {
    /** Differs between disks, as a device does. Its hash and its text repeat in each run. */
    private record Key(Node node) {
        @Override
        public boolean equals(final Object other) {
            return other instanceof final Key key && node.equals(key.node);
        }

        @Override
        public int hashCode() {
            return Long.hashCode(node.number) * 31 + node.diskHash;
        }

        @Override
        public String toString() {
            return Long.toString(node.number);
        }
    }

    static DiskAttributes of(final Node node) {
        return new DiskAttributes(
                new Key(node),
                node instanceof Directory,
                sizeOf(node),
                FileTime.fromMillis(node.modifiedMs),
                node.permissions);
    }

    static long sizeOf(final Node node) {
        return node instanceof final RegularFile file ? file.length() : Pages.PAGE_LENGTH;
    }

    @Override
    public Set<PosixFilePermission> permissions() {
        return new HashSet<>(permissions);
    }

    /** Returns {@code st_mode}. */
    int mode() {
        int mode = isDirectory ? 0040000 : 0100000;
        int bit = 0400;
        for (final PosixFilePermission permission : PosixFilePermission.values()) {
            mode |= permissions.contains(permission) ? bit : 0;
            bit >>= 1;
        }
        return mode;
    }

    @Override
    public FileTime lastAccessTime() {
        return lastModifiedTime;
    }

    @Override
    public FileTime creationTime() {
        return lastModifiedTime;
    }

    @Override
    public boolean isRegularFile() {
        return !isDirectory;
    }

    @Override
    public boolean isSymbolicLink() {
        return false;
    }

    @Override
    public boolean isOther() {
        return false;
    }

    @Override
    public UserPrincipal owner() {
        throw new UnsupportedOperationException();
    }

    @Override
    public GroupPrincipal group() {
        throw new UnsupportedOperationException();
    }

    /** Reads and changes the attributes of a path. */
    record View(DiskProvider provider, Path path) implements PosixFileAttributeView {
        @Override
        public String name() {
            return "posix";
        }

        @Override
        public PosixFileAttributes readAttributes() throws IOException {
            return of(provider.node(path));
        }

        @Override
        public void setTimes(final FileTime modified, final FileTime accessed, final FileTime created)
                throws IOException {
            final Node node = provider.node(path);
            node.modifiedMs = modified == null ? node.modifiedMs : modified.toMillis();
        }

        @Override
        public void setPermissions(final Set<PosixFilePermission> permissions) throws IOException {
            provider.node(path).permissions = Set.copyOf(permissions);
        }

        @Override
        public UserPrincipal getOwner() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void setOwner(final UserPrincipal owner) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void setGroup(final GroupPrincipal group) {
            throw new UnsupportedOperationException();
        }
    }
}
