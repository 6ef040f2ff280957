package io.venation.link;

import io.venation.frame.LatticeFrame;
import io.venation.frame.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.internal.CallGate;
import io.venation.internal.DirectMemory;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalCommit;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.Retention;
import io.venation.journal.StreamContent;
import io.venation.link.internal.write.CommitTracker;
import io.venation.link.internal.write.Originals;
import io.venation.seal.FrameSealer;
import io.venation.seal.ResultCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes to the journal of a byte stream. A site in any process sends it to other sites. For messages, use
 * {@link LinkMessageWriter}.
 *
 * <p>One thread offers frames. Another one runs {@link #commit()}, so that {@link #offer} waits for the disk only if that
 * thread is four segments behind or has failed, at the first frame, and in a journal of format 1. Allocates nothing between segments of the journal.
 */
public final class LinkWriter implements AutoCloseable {
    /** The largest number of bytes that one call of {@link #offerBytes} writes: 16 full frames. */
    public static final int BATCH_LENGTH = JournalReader.BATCH_LIMIT * LatticeFrame.LENGTH;

    private static final int STRIDE = SealedFrameLayout.STRIDE;

    private final FrameJournal journal;
    private final JournalCommit commit;
    private final FrameSealer sealer;
    private final CommitTracker tracker;
    private final UnsafeBuffer frames = DirectMemory.allocate(JournalReader.BATCH_LIMIT * STRIDE);
    private final CallGate gate = new CallGate(() -> DirectMemory.free(frames));
    private final int[] payloadLengths = new int[JournalReader.BATCH_LIMIT];

    private LinkWriter(
            final FrameJournal journal,
            final FrameKernels kernels,
            final Acknowledgement acknowledgement,
            final Retention retention)
            throws IOException {
        this.journal = journal;
        tracker = new CommitTracker(journal.control(), acknowledgement);
        commit = new JournalCommit(journal, retention, SystemNanoClock.INSTANCE);
        commit.holdWhile(tracker::holdsSwitchover);
        sealer = new FrameSealer(kernels, journal.suite(), true);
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
        final FrameJournal journal = Originals.open(directory, kernels, SystemEpochClock.INSTANCE, StreamContent.BYTES);
        try {
            Originals.requireSites(journal.control(), acknowledgement);
        } catch (final IOException e) {
            CloseHelper.quietClose(journal);
            throw e;
        }
        return new LinkWriter(journal, kernels, acknowledgement, retention);
    }

    /** Returns the positions of the journal. */
    public JournalControl control() {
        return journal.control();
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
        if (length < 0 || length > LatticeFrame.LENGTH) {
            throw new IllegalArgumentException("length=" + length + ": must be 0.." + LatticeFrame.LENGTH);
        }
        Objects.checkFromIndexSize(offset, length, buffer.capacity());
        final long sequence = journal.next();
        final long result = append(buffer, offset, length, 1);
        return result < 0 ? result : sequence;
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
        Objects.checkFromIndexSize(offset, length, buffer.capacity());
        if (length == 0) {
            return 0;
        }
        final int batchLength = Math.min(length, BATCH_LENGTH);
        final long first = journal.next();
        final long result = append(buffer, offset, batchLength, Math.ceilDiv(batchLength, LatticeFrame.LENGTH));
        final long frameCount = journal.next() - first;
        return frameCount == 0 ? result : Math.min(batchLength, frameCount * LatticeFrame.LENGTH);
    }

    private long append(final DirectBuffer buffer, final int offset, final int length, final int frameCount) {
        if (!gate.enter()) {
            return ResultCode.CLOSED;
        }
        try {
            for (int i = 0; i < frameCount; i++) {
                final int done = i * LatticeFrame.LENGTH;
                payloadLengths[i] = Math.min(LatticeFrame.LENGTH, length - done);
                frames.putBytes(i * STRIDE + SealedFrameLayout.FRAME_OFFSET, buffer, offset + done, payloadLengths[i]);
            }
            sealer.seal(frames.addressOffset(), STRIDE, frameCount, journal.next(), payloadLengths);
            return journal.append(frames.addressOffset(), STRIDE, frameCount);
        } finally {
            gate.leave();
        }
    }

    /**
     * Returns the agent that forces the journal to disk and deletes old segments. Run it on a thread of its own, and end
     * it before {@link #close()}.
     *
     * @return the same agent at each call.
     */
    public JournalCommit commit() {
        return commit;
    }

    /**
     * Returns the end of the acknowledged frames. Any thread.
     *
     * @return all frames before this sequence have the safety that the {@link Acknowledgement} names, except those that were deleted
     *     before this writer was opened.
     */
    public long acknowledged() {
        return tracker.acknowledgedCount();
    }

    /**
     * Forces all frames to disk and releases the journal.
     *
     * @throws IOException if the disk fails, or the writer was stopped because another site has become the original.
     */
    @Override
    public void close() throws IOException {
        gate.close();
        journal.close();
        if (commit.isStopped()) {
            throw new IOException(commit.failure().getMessage(), commit.failure());
        }
    }
}
