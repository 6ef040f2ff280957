package io.venation.log;

import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.Watermark;
import io.venation.link.Acknowledgement;
import io.venation.link.internal.write.JournalWriter;
import io.venation.link.internal.write.MessageWriter;
import io.venation.link.internal.write.WriterListener;
import io.venation.link.internal.write.WriterOptions;
import io.venation.link.internal.write.WriterOptions.Owner;
import io.venation.link.internal.write.WriterOptions.Threading;
import io.venation.message.internal.StreamEnd;
import io.venation.seal.ResultCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongFunction;
import org.agrona.CloseHelper;

/** Holds the journal of a log as its only writer, within one epoch. So it knows the number of each message at its offer. Any thread. */
final class Appender implements WriterListener, AutoCloseable {
    /** Limits the memory of the futures while another site is away. */
    private static final int PENDING_LIMIT = 1 << 18;

    private final Path directory;
    private final Settings settings;
    private final Runnable wakeOwner;
    private final MessageWriter writer;
    private final Position start;
    private final PendingAppends pending;
    private final LongFunction<InDoubtException> doubt = this::doubt;
    private final Signal room = new Signal();
    private final ReentrantLock lock = new ReentrantLock();
    private long next;

    /** Opens the journal. The appender runs {@code wakeOwner} when it has stopped, or when it needs a call of {@link #settle}. */
    Appender(final Path directory, final Settings settings, final Runnable wakeOwner) throws IOException {
        this.directory = directory;
        this.settings = settings;
        this.wakeOwner = wakeOwner;
        writer = new MessageWriter(
                directory,
                WriterOptions.ofSite(Owner.LOG, settings.acknowledgement(), Threading.OWN),
                settings.compression(),
                MessageWriter.queue(settings.limits().maxLength(), settings.queueLength()));
        try {
            next = writer.recovered.number();
            start = Position.of(writer.journal.control().state(), next);
            pending = new PendingAppends(next);
            writer.start(this);
        } catch (final RuntimeException | Error e) {
            CloseHelper.quietClose(writer);
            throw e;
        }
    }

    @Override
    public void onWritten() {
        room.send();
    }

    @Override
    public void onOutcomes() {
        pending.settle();
        room.send();
        if (isStopping()) {
            wakeOwner.run();
        }
    }

    @Override
    public void onUnawaitedNews() {
        if (pending.oldest() != null) {
            wakeOwner.run();
        }
    }

    @Override
    public void onError(final Throwable error) {
        wakeOwner.run();
    }

    /** Has the futures completed whose outcome is known now, or whose time is over. */
    void settle() {
        writer.tracker.update();
    }

    /** Returns the time until {@link #settle} must run again without a signal. */
    long patienceNs() {
        final Append oldest = pending.oldest();
        return oldest == null ? settings.timeoutNs() : oldest.deadlineNs - System.nanoTime();
    }

    /** Returns the end of the journal before the first append. */
    StreamEnd recovered() {
        return writer.recovered;
    }

    Position start() {
        return start;
    }

    /**
     * Offers a message, and waits while the queue is full.
     *
     * @return null if the appender has stopped.
     */
    Append append(final Draft draft, final long deadlineNs) throws NotStoredException, InterruptedException {
        final SiteState state;
        try {
            state = writer.journal.control().state();
        } catch (final IllegalStateException e) {
            if (isStopping()) { // its owner has just closed it
                return null;
            }
            throw e;
        }
        if (state.members != null
                && state.members.size() > 0
                && !state.members.isComplete()
                && !Watermark.isAlone(state)
                && settings.acknowledgement() instanceof Acknowledgement.Replicated) {
            throw refusal("only " + state.members.size() + " of the " + state.members.minimum()
                    + " required sites are in sync. " + advice());
        }
        if (!lock.tryLock() && !lock.tryLock(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            throw refusal(ResultCode.BACK_PRESSURED);
        }
        final Append append;
        try {
            append = offer(draft, deadlineNs);
        } finally {
            lock.unlock();
        }
        if (append != null) {
            writer.tracker.catchUp(append.ticket);
        }
        return append;
    }

    private Append offer(final Draft draft, final long deadlineNs) throws NotStoredException, InterruptedException {
        while (!isStopping()) {
            final long seen = room.count();
            final Append append = new Append(next, System.nanoTime() + settings.timeoutNs(), writer.tracker, doubt);
            final long ticket = next - pending.firstOpen() < PENDING_LIMIT
                    ? draft.offerTo(writer.sender)
                    : ResultCode.BACK_PRESSURED;
            if (ticket >= 0) {
                next++;
                append.ticket = ticket;
                pending.add(append);
                return append;
            }
            if (!isStopping() && (ticket != ResultCode.BACK_PRESSURED || !room.await(seen, deadlineNs))) {
                throw refusal(ticket);
            }
        }
        return null;
    }

    private NotStoredException refusal(final long code) {
        return refusal(
                code == ResultCode.BACK_PRESSURED
                        ? "the queue has stayed full for " + settings.timeout() + ". " + advice()
                        : JournalWriter.diskProblem(code));
    }

    private NotStoredException refusal(final String reason) {
        return new NotStoredException(directory, reason, writer.failure());
    }

    private String advice() {
        return "See: venation link status " + directory;
    }

    private InDoubtException doubt(final long number) {
        final IOException failure = writer.failure();
        final String reason;
        if (failure != null) {
            reason = "of this error: " + failure.getMessage();
        } else if (writer.diskState() < 0) {
            reason = JournalWriter.diskProblem(writer.diskState());
        } else if (writer.tracker.isClosed()) {
            reason = "the writer was closed before its acknowledgement";
        } else {
            reason = "it was not acknowledged in " + settings.timeout() + ". " + advice();
        }
        return new InDoubtException(directory, start.at(number), reason, failure);
    }

    /** Refuses further messages. The accepted ones can still be acknowledged. */
    void stop() {
        writer.closeInput();
        room.send();
    }

    boolean isStopping() {
        return writer.isClosed();
    }

    /** Returns whether an append of a stopped appender can still be acknowledged. */
    boolean hasHope() {
        return !writer.tracker.isClosed() && (lock.isLocked() || pending.oldest() != null);
    }

    /** Releases the journal. The appends without an acknowledgement are then in doubt. */
    @Override
    public void close() throws IOException {
        stop();
        try {
            writer.close();
        } finally {
            settle();
        }
    }
}
