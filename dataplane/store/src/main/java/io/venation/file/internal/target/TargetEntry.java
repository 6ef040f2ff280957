package io.venation.file.internal.target;

import io.venation.file.internal.EntryState;
import io.venation.file.internal.Failures;
import io.venation.file.internal.Owner;
import io.venation.file.internal.PathBytes;
import io.venation.file.internal.RawPath;
import io.venation.file.internal.SourceCalls;
import io.venation.store.internal.LibC;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;

/**
 * Reads and changes one entry of an open directory, without following a symbolic link. The frequent operations take one system
 * call and look up one name. Any thread.
 *
 * @param directory stays open while this object is used.
 * @param name      of the entry, or null for the state, time and owner of the directory itself.
 */
public record TargetEntry(DirectoryHandle directory, Path name) {
    /** The callers add the path to a failure. */
    private static final ThreadLocal<SourceCalls> READERS =
            ThreadLocal.withInitial(() -> new SourceCalls(() -> Path.of(".")));

    private static final int FCHMODAT2 = 452;
    private static final int AT_SYMLINK_NOFOLLOW = 0x100;
    private static final long UTIME_OMIT = (1L << 30) - 2;

    public Path place() {
        return name == null ? directory.place() : directory.place(name);
    }

    public TargetEntry sibling(final Path other) {
        return new TargetEntry(directory, other);
    }

    private static byte[] bytes(final Path name) {
        return name == null ? new byte[0] : RawPath.name(name);
    }

    private LinkOption[] linkOptions() {
        return name == null ? new LinkOption[0] : new LinkOption[] {LinkOption.NOFOLLOW_LINKS};
    }

    /** Returns the attributes, or null if there is no such entry. */
    public EntryState state() throws IOException {
        try {
            return READERS.get().state(directory.descriptor(), bytes(name), false);
        } catch (final NoSuchFileException _) {
            return null;
        }
    }

    long mountId() throws IOException {
        return READERS.get().mountId(directory.descriptor(), bytes(name));
    }

    public EntryState existingState() throws IOException {
        final EntryState state = state();
        if (state == null) {
            throw new NoSuchFileException(null);
        }
        return state;
    }

    /** Sets the modification time. The JDK loses times after 2262, and those before 1970 that have a fraction. */
    public void setTime(final FileTime modified) throws IOException {
        final Instant time = modified.toInstant();
        final MemorySegment times =
                MemorySegment.ofArray(new long[] {0, UTIME_OMIT, time.getEpochSecond(), time.getNano()});
        final int result = name == null
                ? LibC.call("utimensat", SourceCalls.WORKING_DIRECTORY, PathBytes.bytes(place()), times, 0)
                : LibC.call("utimensat", directory.descriptor(), bytes(name), times, AT_SYMLINK_NOFOLLOW);
        LibC.require(result, null);
    }

    /** Sets the mode of a file. Fails for a symbolic link. */
    public void setMode(final int mode) throws IOException {
        if (LibC.call("syscall", FCHMODAT2, directory.descriptor(), bytes(name), mode, AT_SYMLINK_NOFOLLOW) < 0) {
            DirectoryHandle.setMode(place(), mode); // Linux has that call since 6.6
        }
    }

    /** Returns the part of a mode that the entry may have with its present group. If {@code owner} is null, that is the whole mode. */
    int permittedMode(final int mode, final Owner owner) throws IOException {
        return owner == null ? mode : EntryStates.permittedMode(existingState(), mode, owner);
    }

    /**
     * Sets the owner, unless it is null. Returns the failure or null, because the entry is useful with any owner. The refusal of a group
     * alone is no failure, because {@link #permittedMode} makes up for it.
     */
    public IOException trySetOwner(final Owner owner) {
        try {
            if (owner != null) {
                Files.setAttribute(place(), "unix:gid", owner.gid(), linkOptions());
                if (owner.hasUser()) {
                    Files.setAttribute(place(), "unix:uid", owner.uid(), linkOptions());
                }
            }
            return null;
        } catch (final IOException e) {
            if (!owner.hasUser()) {
                return null;
            }
            return new IOException(
                    "cannot get the owner " + Integer.toUnsignedString(owner.uid()) + ":"
                            + Integer.toUnsignedString(owner.gid()) + " (" + Failures.reason(e)
                            + "): receive as root, or omit --owners",
                    e);
        }
    }

    /** Renames the entry. It replaces another one atomically, unless that is a directory. */
    public void renameTo(final Path other) throws IOException {
        final int descriptor = directory.descriptor();
        LibC.require(LibC.call("renameat", descriptor, bytes(name), descriptor, bytes(other)), null);
    }

    /** Opens a regular file, or returns null if that fails. */
    public FileChannel tryRead() {
        try {
            return DirectoryHandle.read(name, place(), false);
        } catch (final IOException _) {
            return null;
        }
    }
}
