package io.venation.file;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Map;

/**
 * Reads and changes one entry of an open directory, without following a symbolic link. On Linux, the frequent operations take one system
 * call and look up one name. Other systems use the JDK. Any thread.
 *
 * @param directory stays open while this object is used.
 * @param name      of the entry, or null for the state, time and owner of the directory itself.
 */
record TargetEntry(OpenDirectory directory, Path name) {
    private static final MemorySegment STATX = LinuxCall.find("statx");
    private static final MemorySegment UTIMENSAT = LinuxCall.find("utimensat");
    private static final MemorySegment RENAMEAT = LinuxCall.find("renameat");
    private static final MemorySegment FCHMODAT = LinuxCall.find("fchmodat");
    private static final int AT_FDCWD = -100;
    private static final int AT_SYMLINK_NOFOLLOW = 0x100;
    private static final int AT_EMPTY_PATH = 0x1000;
    private static final int STATX_BASIC_STATS = 0x7ff;
    private static final long UTIME_OMIT = (1L << 30) - 2;
    private static final int ENOENT = 2;

    Path place() {
        return name == null ? directory.place() : directory.place(name);
    }

    TargetEntry sibling(final Path other) {
        return new TargetEntry(directory, other);
    }

    private boolean has(final MemorySegment function) {
        return function != null && directory.descriptor() >= 0;
    }

    private LinkOption[] linkOptions() {
        return name == null ? new LinkOption[0] : new LinkOption[] {LinkOption.NOFOLLOW_LINKS};
    }

    /** Returns the attributes, or null if there is no such entry. */
    TargetState state() throws IOException {
        if (has(STATX)) {
            final LinuxCall linux = LinuxCall.get();
            final int result = linux.call(
                    STATX,
                    directory.descriptor(),
                    linux.name(0, name),
                    AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH,
                    STATX_BASIC_STATS,
                    linux.structAddress());
            if (result == 0 || result == -ENOENT) {
                return result == 0 ? decode(linux.struct()) : null;
            }
        }
        try {
            final Map<String, Object> all = Files.readAttributes(
                    place(), "unix:mode,size,lastModifiedTime,ctime,dev,ino,nlink,uid,gid", linkOptions());
            return new TargetState(
                    (int) all.get("mode"),
                    (long) all.get("size"),
                    ((FileTime) all.get("lastModifiedTime")).toInstant(),
                    ((FileTime) all.get("ctime")).toInstant(),
                    (long) all.get("dev"),
                    (long) all.get("ino"),
                    (int) all.get("nlink"),
                    new Owner((int) all.get("uid"), (int) all.get("gid")));
        } catch (final NoSuchFileException _) {
            return null;
        }
    }

    TargetState existingState() throws IOException {
        final TargetState state = state();
        if (state == null) {
            throw new NoSuchFileException(null);
        }
        return state;
    }

    /** Reads {@code struct statx}, which has the same layout on all processors. */
    private static TargetState decode(final ByteBuffer statx) {
        return new TargetState(
                statx.getChar(28),
                statx.getLong(40),
                time(statx, 112),
                time(statx, 96),
                statx.getLong(136),
                statx.getLong(32),
                statx.getInt(16),
                new Owner(statx.getInt(20), statx.getInt(24)));
    }

    private static Instant time(final ByteBuffer statx, final int offset) {
        return Instant.ofEpochSecond(
                Math.clamp(statx.getLong(offset), Instant.MIN.getEpochSecond(), Instant.MAX.getEpochSecond()),
                statx.getInt(offset + Long.BYTES));
    }

    /** Sets the modification time. The JDK loses times after 2262, and those before 1970 that have a fraction. */
    void setTime(final FileTime modified) throws IOException {
        if (!has(UTIMENSAT)) {
            Files.getFileAttributeView(place(), BasicFileAttributeView.class, linkOptions())
                    .setTimes(modified, null, null);
            return;
        }
        final LinuxCall linux = LinuxCall.get();
        final Instant time = modified.toInstant();
        linux.struct()
                .putLong(0, 0)
                .putLong(8, UTIME_OMIT)
                .putLong(16, time.getEpochSecond())
                .putLong(24, time.getNano());
        LinuxCall.require(
                name == null
                        ? linux.call(
                                UTIMENSAT, AT_FDCWD, linux.text(0, RawPath.bytes(place())), linux.structAddress(), 0, 0)
                        : linux.call(
                                UTIMENSAT,
                                directory.descriptor(),
                                linux.name(0, name),
                                linux.structAddress(),
                                AT_SYMLINK_NOFOLLOW,
                                0));
    }

    /** Sets the mode of a file. Fails for a symbolic link. */
    void setMode(final int mode) throws IOException {
        final LinuxCall linux = LinuxCall.get();
        if (!has(FCHMODAT)
                || linux.call(FCHMODAT, directory.descriptor(), linux.name(0, name), mode, AT_SYMLINK_NOFOLLOW, 0)
                        < 0) {
            OpenDirectory.setMode(place(), mode); // older C libraries refuse the flag
        }
    }

    /** Sets the owner, unless it is null. Returns the failure or null, because the entry is useful with any owner. */
    IOException trySetOwner(final Owner owner) {
        try {
            if (owner != null) {
                Files.setAttribute(place(), "unix:gid", owner.gid(), linkOptions());
                Files.setAttribute(place(), "unix:uid", owner.uid(), linkOptions());
            }
            return null;
        } catch (final IOException e) {
            return new IOException(
                    "cannot get the owner " + Integer.toUnsignedString(owner.uid()) + ":"
                            + Integer.toUnsignedString(owner.gid()) + " (" + FileCommitter.reason(e)
                            + "): receive as root, or omit --owners",
                    e);
        }
    }

    /** Renames the entry. It replaces another one atomically, unless that is a directory. */
    void renameTo(final Path other) throws IOException {
        if (has(RENAMEAT)) {
            final LinuxCall linux = LinuxCall.get();
            LinuxCall.require(linux.call(
                    RENAMEAT,
                    directory.descriptor(),
                    linux.name(0, name),
                    directory.descriptor(),
                    linux.name(1, other),
                    0));
        } else {
            Files.move(place(), directory.place(other), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Opens a regular file, or returns null if that fails. */
    FileChannel tryRead() {
        try {
            return OpenDirectory.read(name, place(), false);
        } catch (final IOException _) {
            return null;
        }
    }
}
