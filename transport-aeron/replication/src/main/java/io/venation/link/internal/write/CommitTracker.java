package io.venation.link.internal.write;

import io.venation.internal.Timers;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.SiteRole;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.Watermark;
import io.venation.link.Acknowledgement;
import io.venation.link.internal.read.MessageSearch;
import io.venation.link.internal.write.WriterOptions.Owner;
import io.venation.message.internal.StreamEnd;
import java.io.IOException;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Decides which messages of one writer are written, durable and acknowledged, and lets threads wait for that. A message is acknowledged
 * when the position that the {@link Acknowledgement} names has passed its last frame, within the writer's epoch. A ticket stands for a
 * message and all earlier ones. Ticket 0 stands for the messages of earlier writers.
 *
 * <p>The commit thread wakes the waiting threads after an fsync. A confirmation of another site reaches one waiting thread, which wakes
 * the others:
 *
 * <ul>
 *   <li>If the site runs in this process, it wakes the thread with the lowest ticket. No signal is lost, because its sender sets {@code
 *       hasNews} before it looks for that thread, and each change of the waiting threads reads the flag afterwards.
 *   <li>Otherwise one thread sleeps on the control file.
 * </ul>
 *
 * <p>Any thread. Allocates only if more writes wait than ever before.
 */
public final class CommitTracker {
    /** The result for a message and all earlier ones. */
    public enum Outcome {
        ACKNOWLEDGED,
        PENDING,
        /** The writer or its epoch has ended first. The message can still reach readers. */
        UNKNOWN
    }

    /** Names the safety for which a caller waits. */
    public enum Goal {
        /** This site's disk, whatever the {@link Acknowledgement} is. */
        DURABLE,
        /** That of the {@link Acknowledgement}. */
        ACKNOWLEDGED
    }

    private static final int FIRST_MARK_COUNT = 64;
    private static final int MARK_COUNT = 4_096;
    private static final long SHORTEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long LONGEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** The source ends a pause. If it cannot do that, the pause prolongs a long wait by at most a sixteenth. */
    private static final int PAUSE_DIVISOR = 16;

    /** A site that lacks the last messages for longer does not delay a switchover further. The original waits for its writer for 8 s. */
    private static final long HOLD_NS = TimeUnit.SECONDS.toNanos(3);

    volatile WriterListener listener = WriterListener.NONE;

    private final JournalControl control;
    private final Acknowledgement acknowledgement;
    private final UUID epochId;
    private final boolean countsFrames;
    private final boolean hasLocalSite;
    private final boolean awaitsSites;
    /** Whether the operator can let the messages count without other sites. */
    private final boolean mayBeAlone;

    private final Level durable;
    private final Level acknowledged;
    /** Whether a waiting thread watches the other sites. It wakes the others. */
    private final AtomicBoolean isWatched = new AtomicBoolean();

    /** The end of the frames that have a mark. */
    private volatile long marked;

    private volatile long written;
    private volatile long writtenTicket;
    private volatile boolean hasNews;
    private volatile boolean isClosed;

    // of the thread that commits
    private boolean isHolding;
    private long holdEndNs;

    /**
     * Tracks messages from a durable end on. The search finds those of earlier writers that are acknowledged already. It is null for a
     * byte stream, in which the ticket of a frame is the next sequence.
     */
    CommitTracker(
            final JournalControl control, final WriterOptions options, final MessageSearch search, final StreamEnd end)
            throws IOException {
        this.control = control;
        acknowledgement = options.acknowledgement();
        epochId = control.state().epoch().id();
        countsFrames = search == null;
        hasLocalSite = options.owner() != Owner.PROGRAM;
        awaitsSites = acknowledgement instanceof Acknowledgement.Replicated || options.owner() == Owner.TOPIC;
        mayBeAlone = Originals.followsSet(acknowledgement) || options.owner() == Owner.TOPIC;
        durable = new Level(end);
        acknowledged = new Level(countsFrames ? end : search.endBefore(Math.min(end.sequence(), safeOf(reached()))));
        onWritten(end.sequence(), 0, end.number(), end.position());
    }

    private long safeOf(final long reached) {
        return awaitsSites ? Math.min(control.durable(), reached) : reached;
    }

    /** Returns the position that the acknowledgement names. */
    private long reached() {
        if (awaitsSites) {
            return replicated();
        }
        return acknowledgement instanceof Acknowledgement.Written ? control.written() : control.durable();
    }

    private long replicated() {
        final long end = control.durable(); // first, because a later state can await more sites, or have other frames
        final SiteState state = control.state();
        final long confirmed =
                Watermark.confirmed(control, state, Originals.siteCount(acknowledgement, state), epochId);
        final long reached = Math.max(confirmed, waived(state));
        return reached == Watermark.ALL || reached > confirmed ? Math.min(end, reached) : reached;
    }

    /**
     * Returns the end of the frames that need no other site, because the operator has let this original continue {@linkplain
     * Watermark#isAlone alone}. Afterwards the stored watermark covers them, but also those of an earlier writer with fewer sites. So it
     * replaces no number of sites. And it needs a complete set, because another site can take over until the arbiter has recorded the epoch.
     */
    private long waived(final SiteState state) {
        if (!mayBeAlone || !isInOwnEpoch(state)) {
            return 0;
        }
        final boolean counts = state.watermark == Watermark.ALL
                ? Watermark.isAlone(state)
                : Originals.followsSet(acknowledgement) && (state.members == null || state.members.isComplete());
        return counts ? state.watermark : 0;
    }

    /**
     * Returns whether a writer that has stopped for a switchover should keep the journal, because its last messages are pending. The next
     * epoch then begins after their acknowledgement, and so cannot overtake it.
     */
    boolean holdsSwitchover(final long nowNs) {
        holdEndNs = isHolding ? holdEndNs : nowNs + HOLD_NS;
        isHolding = control.state().role() instanceof SiteRole.HandingOver
                && nowNs - holdEndNs < 0
                && lastTicket() > 0
                && outcome(lastTicket()) == Outcome.PENDING;
        return isHolding;
    }

    /** Returns the last result of {@link #holdsSwitchover}. */
    boolean isHolding() {
        return isHolding;
    }

    /** Returns the ticket of the last written message. */
    long lastTicket() {
        return countsFrames ? control.written() : writtenTicket;
    }

    /** Records what the frames before a sequence contain. */
    void onWritten(final long sequence, final long ticket, final long count, final long position) {
        written = count;
        writtenTicket = ticket;
        durable.add(sequence, ticket, count, position);
        acknowledged.add(sequence, ticket, count, position);
        marked = sequence;
        if (acknowledgement instanceof Acknowledgement.Written) {
            if (hasLocalSite) {
                onConfirmed(); // the listener must not delay the next write
            } else {
                update();
            }
        }
    }

    /** Reads the journal after an fsync. During a switchover, the sites still confirm the frames of a writer that has stopped. */
    void onCommit(final boolean isWriterStopped) {
        // If the journal has had further frames, the sites confirm those, and not the frames of this writer.
        final boolean isOutdated = isWriterStopped && control.expectedEnd() > control.written();
        if (isInOwnEpoch(control.state()) && !isClosed && !isOutdated) {
            durable.advance(control.durable());
            durable.waiters.wakeUpTo(durable.ticket);
        } else if (isWriterStopped) {
            close();
        }
        update();
    }

    /** Reports that another site can have confirmed frames. It only wakes a thread, so the caller can hold locks of the journal. */
    void onConfirmed() {
        if (hasLocalSite) {
            hasNews = true;
            if (!acknowledged.waiters.wakeFirst()) {
                listener.onUnawaitedNews();
            }
        }
    }

    /** Reads the journal, wakes the threads whose wait is over, and tells the listener. */
    public void update() {
        do {
            hasNews = false;
            acknowledged.waiters.wakeUpTo(current().ticket);
            listener.onOutcomes();
        } while (hasNews);
    }

    /** Does the same if the listener can have missed the outcome of a ticket that it has just begun to follow. */
    public void catchUp(final long ticket) {
        if (hasNews || !isPending(ticket)) {
            update();
        }
    }

    private boolean isInOwnEpoch(final SiteState state) {
        return state.role().fence() == null && state.epoch().id().equals(epochId);
    }

    private Level current() {
        advance();
        return acknowledged;
    }

    /** Returns the position that it has {@linkplain #reached read}, or 0 after the close. */
    private synchronized long advance() {
        if (isClosed) {
            return 0;
        }
        final long reached = reached();
        acknowledged.advance(safeOf(reached));
        return reached;
    }

    /** Returns the number of the first message that is not in the journal. */
    public long writtenCount() {
        return countsFrames && !isClosed ? control.written() : written;
    }

    /** Returns the number of the first message that is not as safe as the {@link Acknowledgement} requires. It never falls. */
    public long acknowledgedCount() {
        return current().count;
    }

    public long acknowledgedPosition() {
        return current().position;
    }

    /** Returns the outcome of an offer, by the writer's {@link Acknowledgement}. */
    public Outcome outcome(final long ticket) {
        return outcome(Goal.ACKNOWLEDGED, ticket);
    }

    /** Returns the outcome of an offer. */
    public Outcome outcome(final Goal goal, final long ticket) {
        if (ticket < 0) {
            throw new IllegalArgumentException("ticket=" + ticket + ": is a result code. Offer the message again");
        }
        final Outcome otherwise = isClosed ? Outcome.UNKNOWN : Outcome.PENDING; // first, see close()
        final Level level = level(goal);
        if (goal == Goal.ACKNOWLEDGED && ticket > level.ticket) {
            advance();
        }
        return ticket <= level.ticket ? Outcome.ACKNOWLEDGED : otherwise;
    }

    private Level level(final Goal goal) {
        return goal == Goal.DURABLE ? durable : acknowledged;
    }

    /** Returns whether an offer had no outcome when the journal was last read. */
    public boolean isPending(final long ticket) {
        return acknowledged.lacks(ticket);
    }

    /** Returns whether an offer was acknowledged when the journal was last read. */
    public boolean isAcknowledged(final long ticket) {
        return ticket <= acknowledged.ticket;
    }

    /** Waits while an offer lacks its acknowledgement, at most for a time. */
    public Outcome await(final long ticket, final long timeoutNs) throws InterruptedException {
        return await(Goal.ACKNOWLEDGED, ticket, timeoutNs, () -> false);
    }

    /** Waits while an offer is pending, at most for a time. The thread that cancels the wait must then unpark this one. */
    public Outcome await(final Goal goal, final long ticket, final long timeoutNs, final BooleanSupplier isCancelled)
            throws InterruptedException {
        final long startNs = System.nanoTime();
        final Level level = level(goal);
        if (ticket < 0 || !level.lacks(ticket)) {
            return outcome(goal, ticket);
        }
        final boolean mustWatch = goal == Goal.ACKNOWLEDGED && awaitsSites && !hasLocalSite;
        level.waiters.add(ticket);
        try {
            for (long ns = 0;
                    ns < timeoutNs && level.lacks(ticket) && !isCancelled.getAsBoolean();
                    ns = System.nanoTime() - startNs) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                if (hasNews) {
                    update();
                } else if (mustWatch && isWatched.compareAndSet(false, true)) {
                    watch(ticket, startNs, timeoutNs);
                } else {
                    LockSupport.parkNanos(timeoutNs - ns);
                }
            }
        } finally {
            leave(level, ticket, mustWatch);
        }
        return outcome(goal, ticket);
    }

    /** The last thread to leave passes the watch on. */
    private void leave(final Level level, final long ticket, final boolean mustWatch) {
        if (ticket > level.ticket) {
            level.waiters.remove(ticket);
        }
        if (!isWatched.get()) {
            level.waiters.wakeUpTo(level.ticket);
            if (mustWatch) {
                level.waiters.wakeLast();
            }
        }
        if (hasNews) { // the signal can have woken this thread alone
            update();
        }
    }

    /** Follows the control file for all threads, until the wait of this one is over. */
    private void watch(final long ticket, final long startNs, final long timeoutNs) {
        try {
            while (true) {
                final long markedEnd = marked; // first, because frames can be safe before they have their mark
                final long reached = advance();
                final long ns = System.nanoTime() - startNs;
                acknowledged.waiters.wakeUpTo(acknowledged.ticket);
                if (!isPending(ticket)
                        || ns >= timeoutNs
                        || Thread.currentThread().isInterrupted()) {
                    return;
                }
                final long pauseNs = Math.min(
                        Timers.ns(Math.clamp(ns / PAUSE_DIVISOR, SHORTEST_PAUSE_NS, LONGEST_PAUSE_NS)), timeoutNs - ns);
                if (!countsFrames && reached > markedEnd) {
                    LockSupport.parkNanos(Math.min(pauseNs, SHORTEST_PAUSE_NS));
                } else if (needsOtherSites(control.state())) {
                    control.awaitReplicated(Originals.siteCount(acknowledgement, control.state()), reached, pauseNs);
                } else { // the commit wakes this thread
                    LockSupport.parkNanos(pauseNs);
                }
            }
        } catch (final IllegalStateException e) {
            if (!isClosed) { // otherwise another thread has unmapped the file
                throw e;
            }
        } finally {
            isWatched.set(false);
        }
    }

    private boolean needsOtherSites(final SiteState state) {
        return Originals.siteCount(acknowledgement, state) > 0
                || (state.members != null
                        && (!state.members.isComplete()
                                || !state.members.awaited().isEmpty()));
    }

    /** Returns whether the outcomes are final. */
    public boolean isClosed() {
        return isClosed;
    }

    /** Reads the journal for the last time, and ends all waits. */
    synchronized void close() {
        try {
            current();
            written = writtenCount();
        } finally { // the control file can be truncated
            isClosed = true;
            durable.waiters.wakeUpTo(Long.MAX_VALUE);
            acknowledged.waiters.wakeUpTo(Long.MAX_VALUE);
        }
    }

    /**
     * Translates the frames that have reached one level of safety into messages, with a ring of one mark for each write. If the ring is
     * full, as in a long network partition, it is thinned out evenly. The level then advances in larger steps, and is never early.
     */
    private final class Level {
        /** A mark has the four arguments of {@link #add}. The sequences ascend strictly. */
        private static final int WIDTH = 4;

        private long[] marks = new long[FIRST_MARK_COUNT * WIDTH];
        private int head;
        private int size;
        /** Lets a polling thread see without the lock that nothing has changed. */
        private volatile long oldestSequence;

        final Waiters waiters = new Waiters();
        volatile long ticket = countsFrames ? 0 : -1;
        volatile long count;
        volatile long position;

        Level(final StreamEnd start) {
            count = start.number();
            position = start.position();
        }

        boolean lacks(final long wanted) {
            return wanted > ticket && !isClosed;
        }

        synchronized void add(final long sequence, final long ticket, final long count, final long position) {
            if (size > 0 && marks[index(size - 1)] == sequence) {
                size--;
            } else if (size == MARK_COUNT) {
                thinOut();
            } else if (size * WIDTH == marks.length) {
                grow();
            }
            final int index = index(size++);
            marks[index] = sequence;
            marks[index + 1] = ticket;
            marks[index + 2] = count;
            marks[index + 3] = position;
            oldestSequence = marks[head];
        }

        /** The marks that have wrapped around continue after the others. */
        private void grow() {
            final int length = marks.length;
            marks = Arrays.copyOf(marks, 2 * length);
            System.arraycopy(marks, 0, marks, length, head);
        }

        /** Removes about half of the marks or more. The next mark covers the messages of a removed one. */
        private void thinOut() {
            final long distance = (marks[index(size - 1)] - marks[head]) / (size / 4);
            size = 1;
            for (int i = 1; i < MARK_COUNT; i++) {
                if (i == MARK_COUNT - 1 || marks[index(i + 1)] - marks[index(size - 1)] > distance) {
                    System.arraycopy(marks, index(i), marks, index(size++), WIDTH);
                }
            }
        }

        private int index(final int age) {
            return (head + age * WIDTH) % marks.length;
        }

        void advance(final long sequence) {
            if (countsFrames && sequence > count) { // the report of a site is unreadable while it changes
                count = sequence;
                ticket = sequence;
            } else if (!countsFrames && sequence >= oldestSequence) {
                synchronized (this) {
                    for (; size > 0 && marks[head] <= sequence; size--, head = index(1)) {
                        position = marks[head + 3];
                        count = marks[head + 2];
                        ticket = marks[head + 1];
                    }
                    oldestSequence = size == 0 ? Long.MAX_VALUE : marks[head];
                }
            }
        }
    }
}
