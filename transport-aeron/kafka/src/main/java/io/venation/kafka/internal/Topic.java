package io.venation.kafka.internal;

import io.venation.hashing.Kernels;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Conflict;
import io.venation.journal.internal.Gauge;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamSettings;
import io.venation.journal.internal.Watermark;
import io.venation.journal.internal.control.ControlSignal;
import io.venation.link.internal.read.MessageSearch;
import io.venation.message.internal.StreamEnd;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.agrona.CloseHelper;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/** One stream, which is a partition of a topic. It has no thread: whoever needs its high watermark reads it. Any thread. */
final class Topic implements AutoCloseable {
    private static final long CHECK_NS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Describes the stream at one moment.
     *
     * @param changes   of its shared positions, which contain the settings and the conflicts.
     * @param sequence  of the first frame above the high watermark.
     * @param watermark the number of the first message that consumers do not get.
     * @param settings  null while they are damaged.
     * @param lacksEnd  whether the last frames are damaged or missing, so that the watermark is too low.
     */
    record Progress(
            SiteState state,
            long generation,
            long changes,
            long sequence,
            long watermark,
            LeaderEpochs epochs,
            StreamSettings settings,
            boolean lacksEnd) {
        /** Returns whether this site is the original, even if it has stopped its writer for a switchover. */
        boolean leads() {
            return state.role().leads();
        }
    }

    final String name;
    final Path directory;
    final JournalControl control;
    final Events events;
    final TopicReaders readers;
    final TopicWriters writers;
    private final Runnable onState;
    private final ControlSignal.Listener listener = this::onSignal;
    private final Map<Thread, Predicate<Topic>> waiting = new ConcurrentHashMap<>();
    private volatile Progress progress;
    private volatile boolean isLost;
    private long checkedNs = System.nanoTime();

    /** Null while the stream is idle. */
    private MessageSearch search;

    private long searchNs;

    /** Of the last {@link #maintain}. */
    private boolean hasLed;

    /** The action must lead to {@link #maintain} in another thread. */
    Topic(
            final String name,
            final Path directory,
            final TopicWriters.Pool pool,
            final Events events,
            final Runnable onState)
            throws IOException {
        this.name = name;
        this.directory = directory;
        this.events = events;
        this.onState = onState;
        control = JournalControl.open(directory);
        readers = new TopicReaders(this);
        writers = new TopicWriters(this, pool);
        hasLed = control.state().role().leads();
        control.signal().add(listener);
    }

    /** The own writer wakes the threads itself. A site confirms its position every second, also without new frames. */
    private void onSignal(final ControlSignal.Change change) {
        final Progress seen = progress;
        if (change == ControlSignal.Change.STATE) {
            onState.run();
        } else if (change == ControlSignal.Change.DURABLE ? writers.isOpen() : seen != null && isComplete(seen)) {
            return;
        }
        waiting.keySet().forEach(LockSupport::unpark);
    }

    private boolean isComplete(final Progress seen) {
        try {
            return seen.sequence >= control.durable();
        } catch (final IllegalStateException _) { // another thread has closed this object
            return true;
        }
    }

    /** Returns false if the control file was deleted or replaced. One thread at a time. */
    boolean isInPlace() {
        if (!isLost && System.nanoTime() - checkedNs >= CHECK_NS) {
            checkedNs = System.nanoTime();
            try {
                control.requireInPlace();
            } catch (final IOException _) {
                isLost = true;
            }
        }
        return !isLost;
    }

    /** Returns whether the stream has changed since a progress. It reads no file. */
    boolean hasPassed(final Progress seen) {
        return isLost
                || seen.state.commit != control.state().commit
                || seen.generation != control.generation()
                || (seen.sequence != control.durable() && seen.sequence != Watermark.of(control))
                || seen.changes != control.get(Gauge.CONSUMER_CHANGES);
    }

    /** Returns the present progress, or throws the error for the client. */
    Progress progress() {
        final Progress seen = progress;
        return seen == null || seen.lacksEnd || hasPassed(seen) ? refresh() : seen;
    }

    private synchronized Progress refresh() {
        if (isLost) {
            throw Errors.NOT_LEADER_OR_FOLLOWER.exception("the stream was deleted or replaced");
        }
        try {
            Progress next;
            do {
                next = read(progress);
            } while (next.generation != control.generation()
                    || !next.state.epoch().equals(control.state().epoch()));
            progress = next;
            return next;
        } catch (final IOException e) {
            throw storageError(e);
        }
    }

    private Progress read(final Progress before) throws IOException {
        final long generation = control.generation();
        final SiteState state = control.state();
        final long changes = control.get(Gauge.CONSUMER_CHANGES);
        final long sequence = Watermark.of(control);
        final boolean continues = before != null && before.generation == generation;
        final boolean isSame = continues && before.sequence == sequence && !before.lacksEnd;
        final StreamEnd end = isSame || sequence == 0 ? null : openSearch().endBefore(sequence);
        final long count = isSame ? before.watermark : end == null ? 0 : end.number();
        final boolean lacksEnd = (end != null && end.sequence() != sequence && search.isMissing(sequence - 1))
                || (state.role().leads() && control.expectedEnd() > control.durable());
        final boolean isKnown = continues && before.changes == changes && before.state.commit == state.commit;
        return new Progress(
                state,
                generation,
                changes,
                sequence,
                continues ? Math.max(count, before.watermark) : count,
                isKnown ? before.epochs : new LeaderEpochs(state.lineage, Conflict.list(directory, control)),
                isKnown ? before.settings : StreamSettings.read(directory, control),
                lacksEnd);
    }

    /** Throws the error for a client that would take damage for the end of the partition. */
    void requireEnd(final Progress seen) {
        if (seen.lacksEnd) {
            throw storageError(new IOException(
                    "the last records are damaged or missing. Check them: venation link verify " + directory));
        }
    }

    private MessageSearch openSearch() {
        if (search == null) {
            search = new MessageSearch(directory, control, Kernels.select());
            searchNs = System.nanoTime();
        }
        return search;
    }

    /** Logs an error, and returns that for the client. */
    ApiException storageError(final IOException cause) {
        events.report(name + ": " + cause.getMessage());
        return Errors.KAFKA_STORAGE_ERROR.exception(
                "the journal cannot be used now. The log of the site has the cause");
    }

    /** The JVM reports a truncated mapped file with an {@link InternalError}. */
    static String describe(final Throwable error) {
        return error instanceof InternalError ? "a truncation of the control file" : error.toString();
    }

    /** Frees what is idle, and notices the changes of other processes. Returns whether this site has been demoted. One thread. */
    boolean maintain() {
        final boolean had = hasLed;
        try {
            hasLed = control.state().role().leads();
            wake();
            writers.check();
            readers.closeIdle();
            closeSearch(CHECK_NS); // it must not keep a deleted segment for long
        } catch (final RuntimeException | InternalError e) {
            if (!isLost) {
                events.report(name + ": opens its journal again after " + describe(e));
            }
            isLost = true;
            waiting.keySet().forEach(LockSupport::unpark);
        }
        return had && !hasLed;
    }

    private synchronized void closeSearch(final long ageNs) {
        if (search != null && System.nanoTime() - searchNs >= ageNs) {
            search.close();
            search = null;
        }
    }

    /** Returns whether another process can write the stream. */
    boolean needsWatch() {
        return !isLost && hasLed && !writers.isOpen();
    }

    /** Wakes the threads whose wait is over. */
    void wake() {
        waiting.forEach((thread, isOver) -> {
            if (holds(isOver)) {
                LockSupport.unpark(thread);
            }
        });
    }

    /** After an error, the waiting thread must meet it too. */
    private boolean holds(final Predicate<Topic> isOver) {
        try {
            return isOver.test(this);
        } catch (final RuntimeException | InternalError _) {
            return true;
        }
    }

    /** Lets a consumer wait until a condition holds for one of the topics, a time has come, or it has left. Other threads test the condition too. */
    static void await(
            final List<Topic> topics, final Predicate<Topic> isOver, final long deadlineNs, final Client client) {
        topics.forEach(topic -> topic.waiting.put(Thread.currentThread(), isOver));
        try {
            while (topics.stream().noneMatch(topic -> topic.holds(isOver))
                    && !client.isGone()
                    && deadlineNs - System.nanoTime() > 0) {
                LockSupport.parkNanos(Math.min(CHECK_NS, deadlineNs - System.nanoTime()));
            }
        } finally {
            topics.forEach(topic -> topic.waiting.remove(Thread.currentThread()));
        }
    }

    boolean isLost() {
        return isLost;
    }

    /** Refuses all further requests. */
    void lose() {
        isLost = true;
        waiting.keySet().forEach(LockSupport::unpark);
    }

    /** A request that still uses this object fails, and ends its connection. */
    @Override
    public void close() {
        lose();
        control.signal().remove(listener);
        CloseHelper.quietCloseAll(writers, readers, () -> closeSearch(0), control);
    }
}
