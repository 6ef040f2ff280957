package io.venation.journal;

import io.venation.store.StoreException;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Forces a journal to disk as soon as it has new frames, and deletes old segments. All frames that arrive during a force
 * share the next one. The application runs this agent on a thread other than the appending one, which then never waits for
 * the disk.
 *
 * <p>If another site becomes the original, or the journal loses a file, the agent stops the writer and releases the journal.
 */
public final class JournalCommit implements Agent {
    private static final long RETENTION_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long CHECK_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    private final FrameJournal journal;
    private final Retention retention;
    private final NanoClock clock;
    private volatile Consumer<String> log = Retention::warn;
    private volatile Runnable onDurable = () -> {};
    private boolean hasRival;
    private long retainedNs;
    private long checkedNs;
    private long failedNs;
    private volatile IOException failure;
    /** Is set before the writer refuses a frame, so that its user can read the reason. */
    private volatile StoreException stopReason;

    private volatile boolean isStopped;
    private volatile LongPredicate holds = _ -> false;
    private final Runnable beforeStop;

    /**
     * Creates an agent for one journal.
     *
     * @param journal   to force. Close it after this agent has ended.
     * @param retention what to keep.
     * @param clock     the system's monotonic clock, by which segments age.
     * @param beforeStop runs before the agent stops the writer. It can append the last frames.
     */
    public JournalCommit(
            final FrameJournal journal, final Retention retention, final NanoClock clock, final Runnable beforeStop) {
        this.beforeStop = beforeStop;
        this.journal = journal;
        this.retention = retention;
        this.clock = clock;
        checkedNs = clock.nanoTime();
        retainedNs = checkedNs - RETENTION_INTERVAL_NS;
    }

    /**
     * Forces the journal if it has new frames. After a failure, the agent tries again every second.
     *
     * @return work done.
     */
    @Override
    public int doWork() {
        final long nowNs = clock.nanoTime();
        if (isStopped || (failure != null && nowNs - failedNs < RETRY_NS)) {
            return 0;
        }
        try {
            final StoreException obstacle = stopReason == null ? journal.obstacle() : stopReason;
            if (obstacle != null) {
                stopAppends(obstacle);
                if (journal.force() > 0) {
                    onDurable.run();
                }
                failure = null;
                if (!holds.test(nowNs)) {
                    return stop();
                }
                check(nowNs); // the readers and the source still depend on its positions
                return 0;
            }
            final long frameCount = nowNs - retainedNs >= RETENTION_INTERVAL_NS ? forceAndRetain(nowNs) : force();
            check(nowNs);
            failure = null;
            return frameCount > 0 ? 1 : 0;
        } catch (final StoreException e) { // no retry brings a file or a frame back
            stopAppends(e);
            return stop();
        } catch (final IOException e) {
            failure = e;
            failedNs = nowNs;
            return 0;
        }
    }

    private void check(final long nowNs) throws IOException {
        if (nowNs - checkedNs >= CHECK_NS) {
            journal.check();
            checkedNs = nowNs;
        }
    }

    private long force() throws IOException {
        final long durable = journal.control().durable();
        try {
            return journal.force();
        } finally {
            if (journal.control().durable() != durable) { // also if a later segment has failed
                onDurable.run();
                journal.prepareSpace();
            }
        }
    }

    /** Sets an action that the agent runs as soon as new frames are durable, before it maintains the journal. */
    public void onDurable(final Runnable action) {
        onDurable = action;
    }

    /** Lets a writer that must stop keep the journal while a condition holds, for the link's own classes. The argument is the time in ns. */
    public void holdWhile(final LongPredicate condition) {
        holds = condition;
    }

    private void stopAppends(final StoreException reason) {
        final boolean isFirst = stopReason == null;
        stopReason = reason;
        if (isFirst) {
            beforeStop.run();
            journal.stopAppends();
        }
    }

    private int stop() {
        failure = null;
        isStopped = true;
        journal.release();
        return 1;
    }

    /** Returns whether the writer has stopped for good. {@link #failure()} then returns the reason. Any thread. */
    public boolean isStopped() {
        return isStopped;
    }

    /** Reports each deletion of unreplicated or unread data to a log instead of SLF4J. */
    public void logTo(final Consumer<String> log) {
        this.log = log;
    }

    /** The retention deletes only durable segments, so it comes second. It also runs if the force fails, because the disk can be full. */
    private long forceAndRetain(final long nowNs) throws IOException {
        journal.control().requireInPlace(); // otherwise this fails again, and no frame becomes durable
        retainedNs = nowNs;
        try {
            final long frameCount = force();
            journal.checkpoint();
            return frameCount;
        } finally {
            retain(TimeUnit.NANOSECONDS.toMillis(nowNs));
        }
    }

    private void retain(final long uptimeMs) throws IOException {
        final String rival = hasRival ? null : retention.rival(journal.directory, journal.control(), uptimeMs);
        if (rival != null) {
            hasRival = true;
            log.accept(rival);
        }
        journal.retain(retention, uptimeMs, log);
    }

    /**
     * Returns the error that prevents new frames from becoming durable, or the reason for which the writer stops.
     *
     * @return the error, or null if the last force has succeeded. Any thread.
     */
    public IOException failure() {
        final IOException last = failure;
        return last == null ? stopReason : last;
    }

    @Override
    public String roleName() {
        return "journal-commit";
    }
}
