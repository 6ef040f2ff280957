package io.venation.file;

import java.nio.file.attribute.FileTime;
import java.time.Instant;

/** Contains the attributes of an entry at the target. {@code typeAndMode} is {@code st_mode} of stat(2). */
record TargetState(
        int typeAndMode,
        long size,
        Instant modified,
        Instant changed,
        long device,
        long inode,
        int linkCount,
        Owner owner) {
    private static final int TYPE = 0170000;

    int mode() {
        return typeAndMode & ~TYPE;
    }

    boolean isFile() {
        return (typeAndMode & TYPE) == 0100000;
    }

    boolean isDirectory() {
        return (typeAndMode & TYPE) == 0040000;
    }

    boolean isLink() {
        return (typeAndMode & TYPE) == 0120000;
    }

    /** Null stands for any owner. */
    boolean hasOwner(final Owner wanted) {
        return wanted == null || (wanted.uid() == owner.uid() && wanted.gid() == owner.gid());
    }

    /** Null stands for any time. */
    boolean hasTime(final FileTime wanted) {
        return wanted == null || modified.equals(wanted.toInstant());
    }

    /** Compares all but the change time and the links, which a rename or a new hard link changes. {@code other} can be null. */
    boolean isSameFile(final TargetState other) {
        return other != null
                && inode == other.inode
                && device == other.device
                && size == other.size
                && typeAndMode == other.typeAndMode
                && modified.equals(other.modified)
                && hasOwner(other.owner);
    }
}
