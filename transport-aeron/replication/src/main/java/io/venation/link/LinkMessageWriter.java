package io.venation.link;

import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.journal.internal.JournalDirectory;
import io.venation.journal.internal.StreamContent;
import io.venation.link.internal.read.MessageSearch;
import io.venation.link.internal.write.CommitTracker.Outcome;
import io.venation.link.internal.write.MessageWriter;
import io.venation.link.internal.write.Originals;
import io.venation.link.internal.write.WriterOptions;
import io.venation.message.MessageClaim;
import io.venation.message.MessageLimits;
import io.venation.message.MessagePublisher;
import io.venation.message.internal.MessageLayout;
import io.venation.message.internal.MessageSender;
import io.venation.seal.ResultCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.SystemEpochClock;

/**
 * Writes messages to the journal of a stream. A site in any process sends it to other sites.
 *
 * <pre>
 *   any threads ── offer ──► queue ── writing thread ──► journal ── commit thread ──► fsync
 * </pre>
 *
 * <p>An offer never waits for the disk. Its negative results are:
 *
 * <ul>
 *   <li>{@link ResultCode#BACK_PRESSURED}: the queue is full. Idle and offer again.
 *   <li>{@link ResultCode#DISK_FULL}, {@link ResultCode#DISK_FAILED}: offer again later. The writer keeps the messages that it has
 *       accepted, and retries them.
 *   <li>{@link ResultCode#CLOSED}: open another writer. Unless the caller has closed this one, {@link #failure()} has the reason.
 * </ul>
 *
 * <p>A message can have a <i>position</i> in the caller's own input, such as a file offset. Both become durable together. A caller
 * that continues after {@link #recoveredPosition()} therefore writes each message exactly once. If its input can be replaced, as a rotated
 * file is, it must skip with an {@link InputReplay} instead, which compares the messages. The writer itself skips nothing.
 *
 * <p>Any thread. Allocates nothing for a message. The two threads of the writer sleep while it is idle.
 */
public final class LinkMessageWriter implements MessagePublisher, AutoCloseable {
    /** Means that no message has a position. */
    public static final long NO_POSITION = MessageLayout.NO_POSITION;

    private final MessageWriter writer;
    private final MessageSender sender;

    private LinkMessageWriter(final MessageWriter writer) {
        this.writer = writer;
        sender = writer.sender;
    }

    /** Calls {@link #open(Path, Acknowledgement, Retention, MessageLimits)} with the limits of the system properties. */
    public static LinkMessageWriter open(
            final Path directory, final Acknowledgement acknowledgement, final Retention retention) throws IOException {
        return open(directory, acknowledgement, retention, MessageLimits.ofProperties());
    }

    /**
     * Opens a journal, and creates it if the directory is new or empty. The writer keeps the {@link Compression} of the stream.
     *
     * @param directory       of the journal.
     * @param acknowledgement what an acknowledged message survives.
     * @param retention       what to keep.
     * @param limits          the longest message. Readers need the same limit.
     * @return the writer.
     * @throws IOException if another writer has the journal open, the directory contains a byte stream or other files, the last frame is
     *                     damaged, or the disk fails.
     */
    public static LinkMessageWriter open(
            final Path directory,
            final Acknowledgement acknowledgement,
            final Retention retention,
            final MessageLimits limits)
            throws IOException {
        return new LinkMessageWriter(
                MessageWriter.open(directory, WriterOptions.ofProgram(acknowledgement, retention), null, limits));
    }

    /**
     * Opens a journal as above, and sets the compression of the stream. The stream remembers it at all sites.
     *
     * @param directory       of the journal.
     * @param acknowledgement what an acknowledged message survives.
     * @param retention       what to keep.
     * @param limits          the longest message, before the compression.
     * @param compression     of the next messages. The earlier ones stay as they are.
     * @return the writer.
     * @throws IOException as above, or if Zstandard does not load.
     */
    public static LinkMessageWriter open(
            final Path directory,
            final Acknowledgement acknowledgement,
            final Retention retention,
            final MessageLimits limits,
            final Compression compression)
            throws IOException {
        Objects.requireNonNull(compression, "compression");
        return new LinkMessageWriter(MessageWriter.open(
                directory, WriterOptions.ofProgram(acknowledgement, retention), compression, limits));
    }

    /** Returns the compression of this writer's messages. */
    public Compression compression() {
        return writer.compression;
    }

    /**
     * Returns the {@link #recoveredPosition()} of the next writer. Like a writer, it first recovers what a killed one has left.
     *
     * @param directory of the journal, which need not exist.
     * @throws IOException if a writer could not open the journal.
     */
    public static long lastPosition(final Path directory) throws IOException {
        if (!JournalDirectory.hasJournal(directory)) {
            return NO_POSITION;
        }
        final FrameKernels kernels = Kernels.select();
        try (FrameJournal journal =
                        Originals.open(directory, kernels, SystemEpochClock.INSTANCE, StreamContent.MESSAGES);
                MessageSearch search = new MessageSearch(directory, journal.control(), kernels)) {
            return search.requireEnd().position();
        }
    }

    @Override
    public long offer(final DirectBuffer buffer, final int offset, final int length) {
        return sender.offer(buffer, offset, length, NO_POSITION);
    }

    /** Offers a message with the caller's position, which is ≥ 0 or {@link #NO_POSITION}. The writer does not compare positions. */
    public long offer(final DirectBuffer buffer, final int offset, final int length, final long position) {
        return sender.offer(buffer, offset, length, position);
    }

    @Override
    public long tryClaim(final int length, final MessageClaim claim) {
        return sender.tryClaim(length, claim, NO_POSITION);
    }

    /** Claims space for a message with the caller's position, which is ≥ 0 or {@link #NO_POSITION}. */
    public long tryClaim(final int length, final MessageClaim claim, final long position) {
        return sender.tryClaim(length, claim, position);
    }

    /**
     * Offers a {@link GapNote}, which readers at all sites get before the next message. The results are those of {@link #offer}.
     *
     * @param isCertain false if the caller's input may have been complete.
     * @param text      the cause. The note keeps 973 bytes of its UTF-8.
     */
    public long offerGap(final boolean isCertain, final String text) {
        return sender.offerNote(isCertain, text);
    }

    @Override
    public int maxMessageLength() {
        return writer.maxLength;
    }

    /** Returns the last position that was durable in the journal when this writer opened it, or {@link #NO_POSITION}. */
    public long recoveredPosition() {
        return writer.recovered.position();
    }

    /** Returns how many messages the stream had when this writer opened it. This is the number of the writer's first message. */
    public long recoveredCount() {
        return writer.recovered.number();
    }

    /**
     * Returns whether a message and all earlier ones have the safety that the {@link Acknowledgement} names.
     *
     * @param ticket from this writer.
     * @throws IllegalArgumentException if the ticket is a negative result code.
     */
    public boolean isAcknowledged(final long ticket) {
        return writer.tracker.outcome(ticket) == Outcome.ACKNOWLEDGED;
    }

    /**
     * Waits until {@link #isAcknowledged} is true.
     *
     * @return false if the time is over or the writer is closed. The message can still reach readers, so do not offer it again.
     * @throws IllegalArgumentException if the ticket is a negative result code.
     * @throws InterruptedException     if the thread is interrupted.
     */
    public boolean awaitAcknowledged(final long ticket, final Duration timeout) throws InterruptedException {
        return writer.tracker.await(ticket, TimeUnit.NANOSECONDS.convert(timeout)) == Outcome.ACKNOWLEDGED;
    }

    /** Returns the number of the first message of the stream that is not acknowledged. It counts those of earlier writers too. */
    public long acknowledgedCount() {
        return writer.tracker.acknowledgedCount();
    }

    /** Returns the number of the first message that would not survive the end of this process, whatever the {@link Acknowledgement} is. */
    public long writtenCount() {
        return writer.tracker.writtenCount();
    }

    /** Returns whether offers return {@link ResultCode#CLOSED}, after {@link #close()}, a change of the role or an unexpected error. */
    public boolean isClosed() {
        return sender.isClosed();
    }

    /** Returns the last position of the acknowledged messages, or {@link #NO_POSITION}. The caller can discard its input up to there. */
    public long acknowledgedPosition() {
        return writer.tracker.acknowledgedPosition();
    }

    /** Returns 0, or {@link ResultCode#DISK_FULL} or {@link ResultCode#DISK_FAILED} while accepted messages cannot be written. */
    public long diskState() {
        return writer.diskState();
    }

    /** Returns why the writer has closed itself, or why written messages do not become durable, or null. It repeats a failed fsync every second. */
    public IOException failure() {
        return writer.failure();
    }

    /** Returns the positions of the journal, in frames. They are valid until {@link #close()}. */
    public JournalControl control() {
        return writer.journal.control();
    }

    /**
     * Writes all accepted messages, forces them to disk, and releases the journal. The acknowledgements keep their last values.
     * It waits for other sites only if a switchover has stopped the writer, and then for at most 3 s.
     *
     * @throws IOException if an accepted message is not durable, because the disk is full or fails, or a claim stays open for 5 s.
     *                     The journal is released in this case too.
     */
    @Override
    public void close() throws IOException {
        writer.close();
    }
}
