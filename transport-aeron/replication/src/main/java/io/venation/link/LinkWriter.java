package io.venation.link;

import io.venation.hashing.FrameKernels;
import io.venation.journal.JournalCommit;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.link.internal.write.ByteWriter;
import io.venation.link.internal.write.WriterOptions;
import io.venation.link.internal.write.WriterOptions.Owner;
import io.venation.link.internal.write.WriterOptions.Threading;
import io.venation.seal.ResultCode;
import java.io.IOException;
import java.nio.file.Path;
import org.agrona.DirectBuffer;

/**
 * Writes to the journal of a byte stream. A site in any process sends it to other sites. For messages, use
 * {@link LinkMessageWriter}.
 *
 * <p>One thread offers frames. Another one runs {@link #commit()}, so that {@link #offer} waits for the disk only if that
 * thread is four segments behind or has failed, at the first frame, and in a journal of format 1. Allocates nothing between segments of the journal.
 */
public final class LinkWriter implements AutoCloseable {
    /** The largest number of bytes that one call of {@link #offerBytes} writes: 16 full frames. */
    public static final int BATCH_LENGTH = ByteWriter.BATCH_LENGTH;

    private final ByteWriter writer;

    private LinkWriter(final ByteWriter writer) {
        this.writer = writer;
    }

    /**
     * Opens a journal, and creates it if the directory is new or empty.
     *
     * @param directory       of the journal.
     * @param kernels         of the offering thread.
     * @param acknowledgement determines {@link #acknowledged()}.
     * @param retention       what to keep.
     * @return the writer.
     * @throws IOException if another writer has the journal open, the directory contains messages or other files, or the
     *                     disk fails.
     */
    public static LinkWriter open(
            final Path directory,
            final FrameKernels kernels,
            final Acknowledgement acknowledgement,
            final Retention retention)
            throws IOException {
        return new LinkWriter(new ByteWriter(
                directory, new WriterOptions(Owner.PROGRAM, acknowledgement, retention, Threading.NONE), kernels));
    }

    /** Returns the positions of the journal. */
    public JournalControl control() {
        return writer.journal.control();
    }

    /**
     * Copies a payload into a frame, seals it and writes it to the journal.
     *
     * @param buffer contains the payload.
     * @param offset of its first byte.
     * @param length bytes, 0..12,288.
     * @return the sequence of the frame, ≥ 0; {@link ResultCode#DISK_FULL} or {@link ResultCode#DISK_FAILED}: nothing was
     *     written, offer the payload again later; {@link ResultCode#CLOSED}: open another writer.
     * @throws IllegalArgumentException  if the length is out of range.
     * @throws IndexOutOfBoundsException if the buffer is too short.
     */
    public long offer(final DirectBuffer buffer, final int offset, final int length) {
        return writer.offer(buffer, offset, length);
    }

    /**
     * Splits bytes into full frames and a shorter last one. It seals and writes up to 16 frames together, which is faster than an
     * {@link #offer} for each. {@link JournalControl#written()} then returns the sequence after the last frame.
     *
     * @param buffer contains the bytes.
     * @param offset of the first byte.
     * @param length bytes, ≥ 0. Without bytes, no frame is written.
     * @return the number of written bytes, at most {@link #BATCH_LENGTH}: offer the others again; or a negative result of {@link
     *     #offer}, if nothing was written.
     * @throws IndexOutOfBoundsException if the buffer is too short.
     */
    public long offerBytes(final DirectBuffer buffer, final int offset, final int length) {
        return writer.offerBytes(buffer, offset, length);
    }

    /**
     * Returns the agent that forces the journal to disk and deletes old segments. Run it on a thread of its own, and end
     * it before {@link #close()}.
     *
     * @return the same agent at each call.
     */
    public JournalCommit commit() {
        return writer.agent;
    }

    /**
     * Returns the end of the acknowledged frames. Any thread.
     *
     * @return all frames before this sequence have the safety that the {@link Acknowledgement} names, except those that were deleted
     *     before this writer was opened.
     */
    public long acknowledged() {
        return writer.tracker.acknowledgedCount();
    }

    /**
     * Forces all frames to disk and releases the journal.
     *
     * @throws IOException if the disk fails, or the writer was stopped because another site has become the original.
     */
    @Override
    public void close() throws IOException {
        writer.close();
    }
}
