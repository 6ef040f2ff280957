package io.venation.file.internal.target;

import static io.venation.file.internal.target.EntryStates.hasOwner;
import static io.venation.file.internal.target.EntryStates.hasTime;
import static io.venation.file.internal.target.EntryStates.isDirectory;
import static io.venation.file.internal.target.EntryStates.isSameFile;

import io.venation.file.FileTreeException;
import io.venation.file.internal.CopiedModes;
import io.venation.file.internal.EntryState;
import io.venation.file.internal.Owner;
import io.venation.file.internal.source.SourceMark;
import io.venation.frame.LatticeFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Objects;
import org.agrona.CloseHelper;

/**
 * Writes one received file. While its bytes equal those of the existing file, nothing is written. Otherwise they go straight from the term
 * buffer to a temporary file in the final directory. After a failure that concerns only this file, the sink drops the remaining bytes.
 *
 * <p>The receiving agent calls {@link #write}. After that, it calls {@link #discard}, or passes the sink to a {@link FileCommitter}.
 * Allocates nothing per frame.
 */
public final class FileSink {
    private static final long FORCE_INTERVAL = 64L * 1024 * 1024;
    private static final String OLD_COPY_CHANGED = "has changed at the target during the copy: repeat the command";

    private final CopiedEntries entries;
    private final byte[] relative;
    private final long length;
    /** Null before {@link #open} and after the end. */
    private TargetEntry entry;

    private TargetEntry temporary;
    private SourceMark origin;
    private Volumes.Volume volume;
    private OldCopy old;
    /** Null while all bytes equal the old copy. */
    private volatile FileChannel channel;

    private SparseWriter writer;
    private long receivedLength;
    private long forcedLength;
    private IOException forceFailure;
    private IOException failure;
    private Owner owner;
    private byte[] stamp;
    private EntryState state;
    private boolean isPlaced;
    private boolean isDiscarded;
    private boolean replacesDirectory;

    /** Creates a sink that drops its bytes until {@link #open} is called. */
    FileSink(final CopiedEntries entries, final byte[] relative, final long length) {
        this.entries = entries;
        this.relative = relative;
        this.length = length;
    }

    /**
     * Opens the existing file, or creates the temporary one.
     *
     * @param entry     the name for the verified file.
     * @param there     the state of the entry that it replaces, or null.
     * @param temporary unused name in the same directory.
     * @param origin    of the file if other sources can send one of the same name, else null.
     * @param volume    syncs the file, or null.
     */
    void open(
            final TargetEntry entry,
            final EntryState there,
            final Path temporary,
            final SourceMark origin,
            final Volumes.Volume volume)
            throws IOException {
        this.temporary = entry.sibling(temporary);
        this.origin = origin;
        this.volume = volume;
        replacesDirectory = there != null && isDirectory(there);
        old = OldCopy.open(entry, there, length);
        if (old == null) {
            create();
        }
        this.entry = new TargetEntry(entry.directory().share(), entry.name());
    }

    private void create() throws IOException {
        channel = TemporaryRecord.create(temporary.place());
        writer = new SparseWriter(channel);
    }

    private boolean tryCreate() {
        try {
            create();
            return true;
        } catch (final IOException e) {
            fail(e);
            return false;
        }
    }

    public Path path() {
        return entries.path(relative);
    }

    /** Sets the owner that the file gets. Null, the default, sets none. */
    public void owner(final Owner owner) {
        this.owner = owner;
    }

    /** Sets the state of the source for {@link TargetFileTree#keepIfUnchanged}. Null, the default, keeps the file out of the index. */
    public void stamp(final byte[] stamp) {
        this.stamp = stamp == null ? null : stamp.clone();
    }

    public long length() {
        return length;
    }

    /**
     * Returns the number of missing frames.
     *
     * @return 0 if the file is complete.
     */
    public long remainingFrames() {
        return (remainingBytes() + LatticeFrame.LENGTH - 1) / LatticeFrame.LENGTH;
    }

    public long remainingBytes() {
        return length - receivedLength;
    }

    /**
     * Appends the payloads of frames.
     *
     * @param payloads buffers over 12,288 bytes each; the method changes their positions and limits.
     * @param count    at most {@link #remainingFrames()} and 64.
     * @throws IOException if the write fails.
     */
    public void write(final ByteBuffer[] payloads, final int count) throws IOException {
        for (int i = 0; i < count; i++) {
            add(payloads[i].limit(payloads[i].position() + (int) Math.min(LatticeFrame.LENGTH, remainingBytes())));
        }
        flush();
    }

    /**
     * Appends a chunk.
     *
     * @param chunk its remaining bytes, at most 12,288 and {@link #remainingBytes()}; the method changes its position.
     * @throws IOException if the write fails.
     */
    public void write(final ByteBuffer chunk) throws IOException {
        Objects.checkFromIndexSize(receivedLength, chunk.remaining(), length);
        add(chunk);
        flush();
    }

    private void add(final ByteBuffer bytes) throws IOException {
        final int count = bytes.remaining();
        if (entry != null && (writer != null || (!old.continuesWith(bytes) && tryCreate()))) {
            try {
                writer.add(bytes, receivedLength);
            } catch (final IOException e) {
                onWriteError(e);
            }
        }
        receivedLength += count;
    }

    private void flush() throws IOException {
        if (entry != null && writer != null) {
            try {
                writer.flush();
            } catch (final IOException e) {
                onWriteError(e);
            }
        }
    }

    private void onWriteError(final IOException cause) throws IOException {
        if (!entries.concernsOneFile(cause)) {
            throw cause;
        }
        fail(cause);
    }

    /** Counts a chunk that the old copy no longer has. The file fails. */
    void lose(final int count) {
        receivedLength += count;
        fail(new IOException(OLD_COPY_CHANGED));
    }

    private void fail(final IOException cause) {
        if (entry != null) {
            failure = cause;
            release();
        }
    }

    /**
     * Returns whether an fsync is due, because enough bytes were written since the last one. Returns true once per
     * interval.
     *
     * @return true if {@link #force} is due.
     */
    public boolean isForceDue() {
        if (receivedLength - forcedLength < FORCE_INTERVAL) {
            return false;
        }
        forcedLength = receivedLength;
        return true;
    }

    /**
     * Calls fsync for the bytes written so far. Any thread may call this while others write.
     *
     * @throws IOException if the fsync fails; the file is then lost.
     */
    synchronized void force() throws IOException {
        try {
            if (channel != null) {
                channel.force(false);
            }
        } catch (final ClosedChannelException e) {
            // committed or discarded in the meantime
        } catch (final IOException e) {
            forceFailure = e; // the kernel reports the error only once
            throw e;
        }
    }

    /** Returns the volume that must be synced between {@link #seal} and {@link #place}, or null if there is none. */
    Volumes.Volume volume() {
        return volume;
    }

    DirectoryHandle directory() {
        return temporary.directory();
    }

    /**
     * Completes the file, sets its attributes and closes it. Calls fsync unless it has a {@link #volume}.
     *
     * @return whether {@link #place} must follow. It need not for an equal or failed file.
     * @throws IOException if the copy cannot continue. Call {@link #discard} then.
     */
    synchronized boolean seal(final int mode, final FileTime modified) throws IOException {
        if (forceFailure != null) {
            throw forceFailure;
        }
        if (isDiscarded) {
            throw new ClosedChannelException();
        }
        final int keptMode = mode & CopiedModes.FILE_BITS;
        if (entry == null || (writer == null && (tryKeep(keptMode, modified) || !tryCreate()))) {
            return false;
        }
        try {
            if (old != null && !old.copyTo(writer)) {
                fail(new IOException(OLD_COPY_CHANGED));
                return false;
            }
            writer.end(length);
        } catch (final IOException e) {
            onWriteError(e);
            return false;
        }
        CloseHelper.close(old);
        if (origin != null) {
            origin.mark(temporary.place());
        }
        final boolean hasTime = entries.losses().attempt(() -> temporary.setTime(modified));
        failure = temporary.trySetOwner(owner);
        entries.losses().attempt(() -> temporary.setMode(temporary.permittedMode(keptMode, owner)));
        state = temporary.existingState();
        entries.losses().countUnless(hasTime && state.mode() == keptMode);
        if (volume == null) {
            channel.force(true);
        }
        channel.close();
        return true;
    }

    private boolean tryKeep(final int mode, final FileTime modified) throws IOException {
        if (remainingBytes() > 0
                || (origin != null && !origin.isMarked(entry.place()))
                || !old.tryKeep(entry, mode, modified, owner)) {
            return false;
        }
        final EntryState before = old.state();
        failure = hasOwner(before, owner) ? null : entry.trySetOwner(owner);
        if (EntryStates.permittedMode(before, mode, owner) != mode && entry.permittedMode(mode, owner) == mode) {
            entries.losses().attempt(() -> entry.setMode(mode)); // the file has just got its group
        }
        state = before.mode() == mode && hasTime(before, modified) && hasOwner(before, owner) ? before : entry.state();
        entries.losses().countUnless(state == null || state.mode() == mode);
        if (volume == null) {
            old.force();
        }
        isPlaced = true;
        release();
        return true;
    }

    /**
     * Gives the durable file its name. The rename replaces an existing file atomically.
     *
     * @throws FileTreeException if another source has sent a file of this name in the meantime.
     */
    void place() {
        try {
            if (origin == null) {
                temporary.renameTo(entry.name());
            } else {
                synchronized (SourceMark.class) { // if two sources send the same new name, the first one gets it
                    origin.require(entry.place(), path());
                    temporary.renameTo(entry.name());
                }
            }
            final EntryState renamed = entry.state();
            state = isSameFile(state, renamed) ? renamed : null;
            isPlaced = true;
            release();
        } catch (final IOException e) {
            fail(e);
        }
    }

    /** Passes the result to the tree, on its thread. */
    void report() {
        if (isPlaced) {
            entries.onFile(relative, stamp, state);
            if (replacesDirectory) {
                entries.list(relative);
            }
        } else {
            entries.onDropped(length);
        }
        if (failure != null && isPlaced) {
            entries.report(relative, failure);
        } else if (failure != null) {
            entries.fail(relative, failure);
        }
    }

    /** Abandons the file. An existing copy stays as it is, and the file can be begun again. */
    public void discard() {
        isDiscarded = true;
        release();
    }

    private void release() {
        if (entry == null) {
            return;
        }
        entry = null;
        CloseHelper.quietCloseAll(old, channel);
        try {
            if (writer != null && !isPlaced) {
                Files.deleteIfExists(temporary.place());
            }
        } catch (final IOException e) {
            // the disk can fail again; TemporaryRecord.removeAbandoned removes the file later
        } finally {
            temporary.directory().close();
        }
    }
}
