package io.venation.file.internal.target;

import io.venation.file.internal.CopiedModes;
import io.venation.file.internal.Failures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** Changes the modes of directories at the target. Any thread. */
public final class DirectoryModes {
    public static final int WRITABLE = -1;
    /** A directory gets the source's permissions last. Until then, only its owner can read it. */
    public static final FileAttribute<?> PRIVATE_DIRECTORY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private static final int OWNER_ALL = 0700;
    private static final int OWNER_READ_ENTER = 0500;

    private DirectoryModes() {}

    /** Returns whether the owner can read a directory, and {@link #narrow} would leave it as it is. */
    public static boolean isReady(final int mode, final int sourceMode) {
        return (mode & OWNER_READ_ENTER) == OWNER_READ_ENTER && CopiedModes.narrowed(mode, sourceMode) == mode;
    }

    public static boolean isWritable(final int mode) {
        return (mode & OWNER_ALL) == OWNER_ALL;
    }

    /** The rights do not return after a failure, because the files that were written stay. */
    public static void narrow(final DirectoryHandle directory, final int sourceMode) throws IOException {
        try {
            applyMode(directory, CopiedModes.narrowed(directory.mode(), sourceMode));
        } catch (final IOException e) {
            throw new IOException(
                    "is open to more users than the copy may be, and its mode cannot be changed (" + Failures.reason(e)
                            + "): choose a new directory",
                    e);
        }
    }

    /** Sets a mode. Returns false if the system has refused sticky or setgid, which it can do without an error. */
    static boolean applyMode(final DirectoryHandle directory, final int mode) throws IOException {
        if (directory.mode() == mode) {
            return true;
        }
        if (!trySetMode(directory, mode) && !trySetMode(directory, mode & ~CopiedModes.SETGID)) {
            directory.setMode(CopiedModes.plain(mode));
        }
        final int refused = mode & ~CopiedModes.FILE_BITS & ~directory.mode();
        if ((refused & CopiedModes.STICKY) != 0) {
            directory.setMode(CopiedModes.plain(mode));
        }
        return refused == 0;
    }

    /** Sets the time as a test. That needs the same rights as chmod, which would clear setgid for a user outside the group. */
    public static boolean hasOwnerRights(final DirectoryHandle directory) {
        try {
            new TargetEntry(directory, null).setTime(Files.getLastModifiedTime(directory.place()));
            return true;
        } catch (final IOException _) {
            return false;
        }
    }

    private static boolean trySetMode(final DirectoryHandle directory, final int mode) {
        try {
            directory.setMode(mode);
            return true;
        } catch (final IOException _) {
            return false;
        }
    }

    /**
     * Makes a read-only directory writable for its owner, as {@code rsync -a} does, until it gets the source's
     * permissions.
     *
     * @return its previous permissions, or {@link #WRITABLE} if they have not changed.
     */
    public static int allowWriting(final DirectoryHandle directory) throws IOException {
        final int mode = directory.mode();
        if (isWritable(mode)) {
            return WRITABLE;
        }
        try {
            directory.setMode(mode | OWNER_ALL);
            return mode;
        } catch (final IOException e) {
            return WRITABLE; // it has another owner; if it is not writable, the first file reports the error
        }
    }
}
