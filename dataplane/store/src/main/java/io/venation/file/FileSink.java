package io.venation.file;

import io.venation.file.internal.CopiedModes;
import io.venation.frame.LatticeFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;

/**
 * Writes one received file. Frames go straight from the term buffer to a temporary file in the final directory. Pages
 * of zeros become holes. {@link #commit} calls fsync and renames the file.
 *
 * <p>The receiving agent calls {@link #write}. After that, one thread calls {@link #commit} or {@link #discard}.
 * Allocates nothing per frame.
 */
public final class FileSink {
    private static final int PAGE_LENGTH = 4_096;
    private static final int PAGE_COUNT = LatticeFrame.LENGTH / PAGE_LENGTH;
    private static final int ALL_PAGES = (1 << PAGE_COUNT) - 1;
    private static final long FORCE_INTERVAL = 64L * 1024 * 1024;
    private static final ByteBuffer ZEROS =
            ByteBuffer.allocateDirect(PAGE_LENGTH).asReadOnlyBuffer();

    private final OpenDirectory directory;
    private final Path name;
    private final Path temporary;
    private final SourceMark origin;
    private final long length;
    private final FileChannel channel;
    private final ByteBuffer zeros = ZEROS.duplicate();
    private final ByteBuffer[] run = new ByteBuffer[64];
    private int runCount;
    private long runPosition;
    private long channelPosition;
    private long receivedLength;
    private long forcedLength;
    private IOException forceFailure;

    /**
     * Creates the temporary file.
     *
     * @param directory of the file. This object closes it.
     * @param name      name.
     * @param temporary unused name in the same directory.
     * @param length    expected length in bytes.
     * @param origin    of the file if other sources can send one of the same name, else null.
     * @throws IOException if it cannot be created.
     */
    FileSink(
            final OpenDirectory directory,
            final Path name,
            final Path temporary,
            final long length,
            final SourceMark origin)
            throws IOException {
        this.directory = directory;
        this.name = name;
        this.temporary = directory.place(temporary);
        this.origin = origin;
        this.length = length;
        try {
            channel = TemporaryFiles.create(this.temporary);
        } catch (final IOException | RuntimeException e) {
            directory.close();
            throw e;
        }
    }

    public Path path() {
        return directory.path(name);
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
            final ByteBuffer payload = payloads[i];
            final int payloadLength = (int) Math.min(LatticeFrame.LENGTH, remainingBytes());
            final int start = payload.position();
            final int pages = nonZeroPages(payload, start, payloadLength);
            if (pages == ALL_PAGES) {
                if (runCount == 0) {
                    runPosition = receivedLength;
                }
                payload.limit(start + payloadLength).position(start);
                run[runCount++] = payload;
            } else {
                flushRun();
                writePages(payload, start, payloadLength, pages);
            }
            receivedLength += payloadLength;
        }
        flushRun();
    }

    /**
     * Returns a mask in which bit p is set if page p has data other than zeros. Pages after the payload count as data
     * if an earlier page has data, so that a run of frames is not split.
     */
    private int nonZeroPages(final ByteBuffer payload, final int start, final int payloadLength) {
        int pages = 0;
        for (int page = 0; page < PAGE_COUNT; page++) {
            final int from = page * PAGE_LENGTH;
            final int pageLength = Math.min(PAGE_LENGTH, payloadLength - from);
            if (pageLength <= 0) {
                pages |= pages != 0 ? 1 << page : 0;
            } else {
                payload.limit(start + from + pageLength).position(start + from);
                zeros.limit(pageLength).position(0);
                pages |= payload.mismatch(zeros) >= 0 ? 1 << page : 0;
            }
        }
        return pages;
    }

    private void writePages(final ByteBuffer payload, final int start, final int payloadLength, final int pages)
            throws IOException {
        for (int page = 0; page < PAGE_COUNT; page++) {
            final int from = page * PAGE_LENGTH;
            final int pageLength = Math.min(PAGE_LENGTH, payloadLength - from);
            if ((pages & 1 << page) != 0 && pageLength > 0) {
                payload.limit(start + from + pageLength).position(start + from);
                run[0] = payload;
                runCount = 1;
                runPosition = receivedLength + from;
                flushRun();
            }
        }
    }

    private void flushRun() throws IOException {
        if (runCount == 0) {
            return;
        }
        if (channelPosition != runPosition) {
            channel.position(runPosition);
            channelPosition = runPosition;
        }
        final ByteBuffer last = run[runCount - 1];
        while (last.hasRemaining()) {
            channelPosition += channel.write(run, 0, runCount);
        }
        runCount = 0;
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
            channel.force(false);
        } catch (final ClosedChannelException e) {
            // committed or discarded in the meantime
        } catch (final IOException e) {
            forceFailure = e; // the kernel reports the error only once
            throw e;
        }
    }

    /**
     * Calls fsync and renames the file to its final name. The rename replaces an existing file atomically.
     *
     * @param mode     permission bits.
     * @param modified modification time.
     * @throws IOException   if a system call fails; an existing file of that name is then unchanged.
     * @throws FileTreeException if another source has sent a file of this name in the meantime.
     */
    synchronized void commit(final int mode, final FileTime modified) throws IOException {
        try {
            if (forceFailure != null) {
                throw forceFailure;
            }
            if (channelPosition < length) {
                // The file ends with a hole. Writing a byte after the end and truncating sets the size without
                // allocating a block.
                final long past = (length + PAGE_LENGTH) / PAGE_LENGTH * PAGE_LENGTH;
                zeros.limit(1).position(0);
                channel.write(zeros, past);
                channel.truncate(length);
            }
            if (origin != null) {
                origin.mark(temporary);
            }
            Files.getFileAttributeView(temporary, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .setTimes(modified, null, null);
            // Set the mode last, because the JDK must read the file to set its time.
            OpenDirectory.setMode(temporary, mode & CopiedModes.FILE_BITS);
            channel.force(true);
            channel.close();
            rename();
            directory.close();
        } catch (final IOException | RuntimeException e) {
            discard();
            throw e;
        }
    }

    private void rename() throws IOException {
        final Path place = directory.place(name);
        if (Files.isDirectory(place, LinkOption.NOFOLLOW_LINKS)) {
            throw new FileAlreadyExistsException(path().toString(), null, "is a directory");
        }
        if (origin == null) {
            Files.move(temporary, place, StandardCopyOption.ATOMIC_MOVE);
            return;
        }
        synchronized (SourceMark.class) { // if two sources send the same new name, the first one gets it
            origin.require(place, path());
            Files.move(temporary, place, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Removes the temporary file. */
    public void discard() {
        try (directory) {
            channel.close();
            Files.deleteIfExists(temporary);
        } catch (final IOException e) {
            // the disk can fail again; TemporaryFiles.removeAbandoned removes the file later
        }
    }
}
