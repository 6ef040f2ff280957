package io.venation.link.internal.write;

import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalCommit;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.journal.StreamContent;
import io.venation.link.Acknowledgement;
import io.venation.link.Compression;
import io.venation.link.internal.read.MessageSearch;
import io.venation.message.internal.MessageEncoder;
import io.venation.message.internal.MessageSender;
import io.venation.message.internal.SendingThread;
import io.venation.message.internal.StreamEnd;
import io.venation.seal.FrameSealer;
import io.venation.seal.ResultCode;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * Contains the stages of a writer of messages, without their threads. One thread runs the {@link #sender}, and one calls {@link #commit}.
 */
public final class JournalWriter implements AutoCloseable {
    private static final long CLAIM_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long CLAIM_PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(100);

    public final FrameJournal journal;
    public final StreamEnd recovered;
    public final Compression compression;
    public final CommitTracker tracker;
    public final JournalOutlet outlet;
    public final MessageSender sender;
    private final Path directory;
    private final JournalCommit commit;

    private boolean isDrained;

    /**
     * Opens or creates a journal. The writer runs {@code onWritten} when {@link #commit} has work. Without a wanted compression, it keeps that of the stream.
     * With {@code hasBatches}, it always writes blocks.
     */
    public JournalWriter(
            final Path directory,
            final Acknowledgement acknowledgement,
            final Retention retention,
            final Compression wanted,
            final boolean hasBatches,
            final MessageSender.Options options,
            final SendingThread writingThread,
            final Runnable onWritten)
            throws IOException {
        this.directory = directory;
        final FrameKernels kernels = Kernels.select();
        journal = Originals.open(directory, kernels, options.epochClock(), StreamContent.MESSAGES);
        final JournalControl control = journal.control();
        try (MessageSearch search = new MessageSearch(directory, control, kernels)) {
            final BlockChoice choice = BlockChoice.of(
                    directory,
                    control,
                    search,
                    wanted,
                    hasBatches,
                    options.epochClock().time());
            compression = choice.compression();
            recovered = search.requireEnd();
            SessionMark.endBatches(directory, recovered.number());
            tracker = new CommitTracker(control, acknowledgement, search, recovered);
            Originals.requireSites(control, acknowledgement);
            if (hasBatches && !Originals.isRequired(control.state(), acknowledgement)) {
                throw new StoreException(
                        directory, "cannot record its acknowledgement, because the disk is full. Free space");
            }
            commit = new JournalCommit(journal, retention, options.nanoClock(), this::drain);
            commit.holdWhile(tracker::holdsSwitchover);
            outlet = new JournalOutlet(journal, recovered, tracker, options.nanoClock(), onWritten);
            sender = writingThread.add(
                    new MessageEncoder(
                            new FrameSealer(kernels, journal.suite(), true),
                            recovered,
                            control.header().segmentFrames(),
                            choice.newWriter()),
                    outlet,
                    options);
            if (choice.isChanged()) {
                sender.offerLevel(); // the queue is empty
            }
        } catch (final IOException | RuntimeException | Error e) {
            CloseHelper.quietClose(journal);
            throw e;
        }
    }

    /** Forces the new frames, and wakes the threads that wait for them. */
    public void commit() {
        commit.doWork();
        tracker.onCommit(commit.isStopped());
    }

    /** Runs an action as soon as new frames are durable. */
    void onDurable(final Runnable action) {
        commit.onDurable(action);
    }

    /** Returns whether the writer has released the journal, because it has lost its role or a file. */
    public boolean isStopped() {
        return commit.isStopped();
    }

    /** Returns whether the last {@link #commit} has kept the journal only to wait for other sites. */
    public boolean isHolding() {
        return tracker.isHolding() && !commit.isStopped() && commit.failure() instanceof StoreException;
    }

    /** See {@link JournalCommit#logTo}. */
    public void logTo(final Consumer<String> log) {
        commit.logTo(log);
    }

    /** Refuses new messages, and appends the accepted ones. */
    private void drain() {
        sender.closeInput();
        isDrained = writeBacklog();
    }

    /** Returns the error that prevents accepted messages from becoming durable, or null. */
    public IOException failure() {
        final IOException failure = sender.failure() != null ? fatal() : commit.failure();
        return failure == null && sender.overdueClaim(MessageSender.CLAIM_PATIENCE_NS) >= 0
                ? new StoreException(directory, MessageSender.ABANDONED_CLAIM)
                : failure;
    }

    private IOException fatal() {
        final Throwable error = sender.failure();
        return new IOException(directory + ": the writer has stopped after " + error + ". Open it again", error);
    }

    /** Stops the writer after an unexpected error of one of its threads. The heap can be full, so it allocates nothing before that. */
    public void onError(final Throwable error) {
        sender.fail(error);
        tracker.close();
    }

    /** Writes and forces all accepted messages, and releases the journal. End both threads first. */
    @Override
    public void close() throws IOException {
        sender.closeInput();
        try (journal) {
            try {
                finish();
            } finally {
                sender.stop();
                tracker.close();
            }
        }
    }

    private void finish() throws IOException {
        if (commit.isStopped()) {
            throw new IOException(
                    commit.failure().getMessage()
                            + (isDrained
                                    ? ""
                                    : ". The messages from number " + tracker.writtenCount() + " on were not written"),
                    commit.failure());
        }
        final boolean isWritten = writeBacklog();
        journal.control().requireInPlace();
        journal.force();
        if (sender.failure() != null) {
            throw fatal();
        }
        if (!isWritten) {
            final String remedy = outlet.state() == 0
                    ? "a claim is still open. Commit or abort each claim"
                    : outlet.state() == ResultCode.DISK_FULL
                            ? "the disk is full. Free space"
                            : "the disk has failed. Repair it";
            throw new StoreException(
                    directory,
                    "the messages from number " + tracker.writtenCount() + " on were not written, because " + remedy
                            + ", and write them again");
        }
    }

    private boolean writeBacklog() {
        outlet.retryNow();
        long workedNs = System.nanoTime();
        while (sender.hasBacklog()) {
            if (sender.doWork() > 0) {
                workedNs = System.nanoTime();
            } else if (outlet.state() < 0 || System.nanoTime() - workedNs > CLAIM_TIMEOUT_NS) {
                break;
            } else {
                LockSupport.parkNanos(CLAIM_PAUSE_NS);
            }
        }
        return sender.stop();
    }
}
