package io.venation.link.internal.write;

import io.venation.hashing.FrameKernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalCommit;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamContent;
import io.venation.link.Acknowledgement;
import io.venation.link.internal.read.MessageSearch;
import io.venation.link.internal.write.WriterOptions.Owner;
import io.venation.link.internal.write.WriterOptions.Threading;
import io.venation.message.internal.MessageLayout;
import io.venation.message.internal.StreamEnd;
import io.venation.seal.ResultCode;
import io.venation.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.agrona.CloseHelper;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/**
 * Holds the journal of an original, commits its frames, and tracks their acknowledgements. Each writer of a link is one of these. A
 * subclass turns its input into frames. In a byte stream, each frame counts as a message.
 *
 * <p>Any thread, except that one at a time calls {@link #commit}.
 */
public abstract sealed class JournalWriter implements AutoCloseable permits ByteWriter, MessageWriter {
    public final Path directory;
    public final FrameJournal journal;
    /** The end of the stream before the first offer. */
    public final StreamEnd recovered;

    public final CommitTracker tracker;
    /** Forces the journal and deletes old segments. */
    public final JournalCommit agent;

    final WriterOptions options;
    final WriterThreads threads;
    volatile WriterListener listener = WriterListener.NONE;

    private boolean isReleased;

    /** Opens or creates a journal. The constructor of the subclass ends with {@link #requireSites}. */
    JournalWriter(
            final Path directory,
            final StreamContent content,
            final WriterOptions options,
            final FrameKernels kernels,
            final NanoClock nanoClock,
            final EpochClock epochClock)
            throws IOException {
        this.directory = directory;
        this.options = options;
        journal = Originals.open(directory, kernels, epochClock, content);
        try {
            if (content == StreamContent.BYTES) {
                recovered = new StreamEnd(journal.next(), journal.next(), MessageLayout.NO_POSITION, 0);
                tracker = new CommitTracker(journal.control(), options, null, StreamEnd.empty(0));
            } else {
                try (MessageSearch search = new MessageSearch(directory, journal.control(), kernels)) {
                    recovered = search.requireEnd();
                    tracker = new CommitTracker(journal.control(), options, search, recovered);
                }
            }
            agent = new JournalCommit(journal, options.retention(), nanoClock, this::drain);
            agent.holdWhile(tracker::holdsSwitchover);
            threads = new WriterThreads(this);
        } catch (final IOException | RuntimeException | Error e) {
            CloseHelper.quietClose(journal);
            throw e;
        }
    }

    /**
     * Records the acknowledgement for the retention and the watermark. The readers of a site rely on that, so its writer needs it. A writer
     * that waits for no other site leaves the number of sites that an earlier one has required of the peers.
     */
    final void requireSites() throws IOException {
        final JournalControl control = journal.control();
        final Acknowledgement acknowledgement = options.acknowledgement();
        final boolean hadPeer = !control.peers().isEmpty();
        control.notePeer(false);
        final SiteState former = control.state();
        final boolean leaves =
                former.hasPeer && !former.followsSet && !(acknowledgement instanceof Acknowledgement.Replicated);
        final int count = leaves ? former.requiredSites : Originals.siteCount(acknowledgement);
        final boolean followsSet = Originals.followsSet(acknowledgement);
        try {
            control.requireSites(count, followsSet);
        } catch (final UncheckedIOException e) {
            throw e.getCause();
        }
        final SiteState state = control.state();
        if ((hadPeer && !state.hasPeer && acknowledgement.equals(Acknowledgement.DEFAULT))
                || (options.owner() != Owner.PROGRAM
                        && (state.requiredSites != count || state.followsSet != followsSet))) {
            throw new StoreException(
                    directory, "cannot record its acknowledgement, because the disk is full. Free space");
        }
    }

    /** Starts the threads, if the writer has any. Call this before the first offer. */
    public final void start(final WriterListener events) {
        listener = events;
        tracker.listener = events;
        if (options.threading() != Threading.NONE) {
            threads.start();
        }
    }

    /** Forces the new frames, and wakes the threads that wait for them. */
    public void commit() {
        agent.doWork();
        tracker.onCommit(agent.isStopped());
    }

    /** Returns whether the writer has released the journal, because it has lost its role or a file. */
    public final boolean isStopped() {
        return agent.isStopped();
    }

    /** Returns whether the last {@link #commit} has kept the journal only to wait for other sites. */
    public final boolean isHolding() {
        return tracker.isHolding() && !agent.isStopped() && agent.failure() instanceof StoreException;
    }

    /** Returns the error that prevents accepted messages from becoming durable, or null. */
    public IOException failure() {
        final Throwable error = error();
        return error == null
                ? agent.failure()
                : new IOException(directory + ": the writer has stopped after " + error + ". Open it again", error);
    }

    /** Stops the writer after an unexpected error of one of its threads. The heap can be full, so it allocates nothing before that. */
    final void onError(final Throwable error) {
        fail(error);
        try {
            tracker.close();
        } finally {
            listener.onError(error);
        }
    }

    /** Describes {@link ResultCode#DISK_FULL} or {@link ResultCode#DISK_FAILED}, with the remedy. */
    public static String diskProblem(final long code) {
        return code == ResultCode.DISK_FULL ? "the disk is full. Free space" : "the disk has failed. Repair it";
    }

    /** Returns 0, or {@link ResultCode#DISK_FULL} or {@link ResultCode#DISK_FAILED} while the journal takes no frames. */
    public abstract long diskState();

    /** Refuses further offers. The accepted messages can still be acknowledged. */
    public abstract void closeInput();

    /** Returns whether offers return {@link ResultCode#CLOSED}. */
    public abstract boolean isClosed();

    /** Refuses further offers because of an unexpected error. */
    abstract void fail(Throwable error);

    /** Returns the first unexpected error, or null. */
    abstract Throwable error();

    /** Refuses further offers, and appends the accepted messages. */
    abstract void drain();

    /** Writes and forces all accepted messages, and frees the memory. */
    abstract void finish() throws IOException;

    /** Returns the reason for which the writer has {@linkplain #isStopped stopped}, with a remark that can be empty. */
    final IOException stopFailure(final String remark) {
        return new IOException(agent.failure().getMessage() + remark, agent.failure());
    }

    /**
     * Ends the threads, makes all accepted messages durable, and releases the journal. During a switchover, it first waits for their
     * acknowledgements. Idempotent.
     */
    @Override
    public final synchronized void close() throws IOException {
        if (isReleased) {
            return;
        }
        isReleased = true;
        closeInput();
        threads.close();
        try (journal) {
            try {
                finish();
            } finally {
                tracker.close();
            }
        }
    }
}
