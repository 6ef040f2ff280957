package io.venation.link.internal.write;

import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.StreamSettings;
import io.venation.link.Compression;
import io.venation.link.internal.ZstdCodec;
import io.venation.link.internal.read.MessageSearch;
import io.venation.link.internal.write.WriterOptions.Owner;
import io.venation.message.MessageLimits;
import io.venation.message.internal.MessageSender;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.slf4j.LoggerFactory;

/**
 * Writes a stream of messages. Any threads offer them to the {@link #sender}, which never waits for the disk.
 *
 * <p>Keys, headers and compression need blocks, and a stream can change to blocks at any frame. The frames contain the level of
 * compression, so it reaches each site, and holds after a failover.
 */
public final class MessageWriter extends JournalWriter {
    /** Bytes of the usual queue. */
    public static final int QUEUE_LENGTH = 2 << 20;

    /** Only so many writers of a site get long queues, because hundreds of them would need gigabytes. */
    public static final int LONG_QUEUE_LIMIT = 16;

    /** Bytes of the queue of each further writer. */
    public static final int SHORT_QUEUE_LENGTH = 256 << 10;

    /** The clocks of two sites can differ a little. */
    public static final long CLOCK_TOLERANCE_MS = 10_000;

    private static final long CLAIM_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long CLAIM_PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(100);

    public final Compression compression;
    public final MessageSender sender;
    public final int maxLength;
    private final JournalOutlet outlet;
    private final EarlyEnd earlyEnd;

    private boolean isDrained;

    /** Opens or creates a journal. Without a wanted compression, the writer keeps that of the stream. */
    public MessageWriter(
            final Path directory,
            final WriterOptions options,
            final Compression wanted,
            final MessageSender.Options queue)
            throws IOException {
        final FrameKernels kernels = Kernels.select();
        super(directory, StreamContent.MESSAGES, options, kernels, queue.nanoClock(), queue.epochClock());
        maxLength = queue.maxLength();
        earlyEnd = new EarlyEnd(directory, journal.control(), queue.nanoClock(), queue.epochClock());
        try (MessageSearch search = new MessageSearch(directory, journal.control(), kernels)) {
            final int last = search.lastLevel();
            final int level = level(last, wanted);
            if (level > 0) {
                ZstdCodec.load();
            }
            compression = new Compression(Math.clamp(level, 0, Compression.LEVEL_LIMIT));
            SessionMark.endBatches(directory, recovered.number());
            requireSites();
            outlet = new JournalOutlet(journal, recovered, tracker, queue.nanoClock(), this::onWritten);
            sender = threads.writing.add(EarlyEnd.encoder(journal, recovered, level, kernels), outlet, queue);
            if (level != last) {
                sender.offerLevel(); // the queue is empty
            }
        } catch (final IOException | RuntimeException | Error e) {
            CloseHelper.quietCloseAll(threads, journal);
            throw e;
        }
    }

    /** Returns the settings of a queue with the system's clocks. */
    public static MessageSender.Options queue(final int maxLength, final int queueLength) {
        return new MessageSender.Options(
                maxLength, queueLength, false, SystemNanoClock.INSTANCE, SystemEpochClock.INSTANCE);
    }

    /** Opens and starts the writer of a program. The compression can be null. */
    public static MessageWriter open(
            final Path directory, final WriterOptions options, final Compression wanted, final MessageLimits limits)
            throws IOException {
        return open(directory, options, wanted, limits, LoggerFactory.getLogger(MessageWriter.class)::warn);
    }

    /** Does the same, and passes the warnings to a log instead of SLF4J. */
    public static MessageWriter open(
            final Path directory,
            final WriterOptions options,
            final Compression wanted,
            final MessageLimits limits,
            final Consumer<String> log)
            throws IOException {
        final MessageWriter writer =
                new MessageWriter(directory, options, wanted, queue(limits.maxLength(), QUEUE_LENGTH));
        writer.agent.logTo(log);
        writer.start(WriterListener.NONE);
        final long aheadMs = writer.recovered.timeMs() - SystemEpochClock.INSTANCE.time();
        if (aheadMs > CLOCK_TOLERANCE_MS) {
            log.accept(directory + ": " + clockWarning(aheadMs));
        }
        return writer;
    }

    /** Describes a stream whose time is more than {@link #CLOCK_TOLERANCE_MS} ahead. */
    public static String clockWarning(final long aheadMs) {
        return String.format(
                Locale.ROOT,
                "the time of the stream is %,d s ahead of this clock. Times never fall, so new messages get that time until the clock reaches it. Check the clocks of the sites",
                aheadMs / 1_000);
    }

    /** Returns the level of this writer's blocks, or {@link MessageSearch#NO_BLOCKS}. The blocks of a topic are compressed by default. */
    private int level(final int last, final Compression wanted) {
        if (last != MessageSearch.NO_BLOCKS) {
            return wanted == null ? last : wanted.level();
        }
        final boolean isNewTopic = !journal.control().isContentDecided() && StreamSettings.exist(directory);
        if (options.owner() == Owner.PROGRAM && !isNewTopic) {
            return wanted == null || wanted.equals(Compression.NONE) ? MessageSearch.NO_BLOCKS : wanted.level();
        }
        return Objects.requireNonNullElse(wanted, options.owner() == Owner.LOG ? Compression.NONE : Compression.ZSTD)
                .level();
    }

    private void onWritten() {
        threads.wake();
        listener.onWritten();
    }

    @Override
    public void commit() {
        super.commit();
        try {
            final byte[] request = isClosed() ? null : earlyEnd.poll();
            if (request != null) {
                sender.offerEnd(request); // if the queue is full, the segment ends by itself
            }
        } catch (final IOException _) {
            // the scrub reports damage, and the next force a disk that fails
        }
    }

    /** Appends one batch, if the writer has no threads. Returns the number of its frames. */
    public int write() {
        return threads.writing.doWork();
    }

    @Override
    public IOException failure() {
        final IOException failure = super.failure();
        return failure == null && sender.overdueClaim(MessageSender.CLAIM_PATIENCE_NS) >= 0
                ? new StoreException(directory, MessageSender.ABANDONED_CLAIM)
                : failure;
    }

    @Override
    public long diskState() {
        return outlet.state();
    }

    @Override
    public void closeInput() {
        sender.closeInput();
    }

    @Override
    public boolean isClosed() {
        return sender.isClosed();
    }

    @Override
    void fail(final Throwable error) {
        sender.fail(error);
    }

    @Override
    Throwable error() {
        return sender.failure();
    }

    @Override
    void drain() {
        closeInput();
        isDrained = writeBacklog();
    }

    @Override
    void finish() throws IOException {
        if (isStopped()) {
            throw stopFailure(
                    isDrained ? "" : ". The messages from number " + tracker.writtenCount() + " on were not written");
        }
        final boolean isWritten = writeBacklog();
        journal.control().requireInPlace();
        journal.force();
        if (error() != null) {
            throw failure();
        }
        if (!isWritten) {
            final String remedy =
                    diskState() == 0 ? "a claim is still open. Commit or abort each claim" : diskProblem(diskState());
            throw new StoreException(
                    directory,
                    "the messages from number " + tracker.writtenCount() + " on were not written, because " + remedy
                            + ", and write them again");
        }
    }

    /** Returns whether all accepted messages are written. The sender then stops, and frees its memory. */
    private boolean writeBacklog() {
        outlet.retryNow();
        long workedNs = System.nanoTime();
        try {
            while (sender.hasBacklog()) {
                if (sender.doWork() > 0) {
                    workedNs = System.nanoTime();
                } else if (outlet.state() < 0 || System.nanoTime() - workedNs > CLAIM_TIMEOUT_NS) {
                    break;
                } else {
                    LockSupport.parkNanos(CLAIM_PAUSE_NS);
                }
            }
        } catch (final RuntimeException | Error e) {
            sender.stop();
            throw e;
        }
        return sender.stop();
    }
}
