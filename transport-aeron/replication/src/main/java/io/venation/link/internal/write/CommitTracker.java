package io.venation.link.internal.write;

import io.venation.internal.Timers;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Role;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.Watermark;
import io.venation.link.Acknowledgement;
import io.venation.link.internal.read.MessageSearch;
import io.venation.message.internal.StreamEnd;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** Decides which messages of one writer are written, durable and acknowledged. Any thread. Allocates nothing after construction. */
public final class CommitTracker {
    /** The result for a message and all earlier ones. */
    public enum Outcome {
        ACKNOWLEDGED,
        PENDING,
        /** The writer or its epoch has ended first. The message can still reach readers. */
        UNKNOWN
    }

    private static final int MARK_COUNT = 4_096;
    private static final long SHORTEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long LONGEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** The source ends a pause. If it cannot do that, the pause prolongs a long wait by at most a sixteenth. */
    private static final int PAUSE_DIVISOR = 16;

    /** A site that lacks the last messages for longer does not delay a switchover further. The original waits for its writer for 8 s. */
    private static final long HOLD_NS = TimeUnit.SECONDS.toNanos(3);

    private final JournalControl control;
    private final Acknowledgement acknowledgement;
    private final UUID epochId;
    private final boolean countsFrames;
    private final Level durable;
    private final Level acknowledged;
    private final Waiters waiters = new Waiters();
    /** Whether a waiting thread watches the other sites. It wakes the others. */
    private final AtomicBoolean isWatched = new AtomicBoolean();

    /** The end of the frames that have a mark. */
    private volatile long marked;

    private volatile long written;
    private volatile long writtenTicket;
    private volatile boolean isClosed;

    // of the thread that commits
    private boolean isHolding;
    private long holdEndNs;

    /** Tracks a byte stream. Each frame counts as a message, and its ticket is the next sequence. */
    public CommitTracker(final JournalControl control, final Acknowledgement acknowledgement) throws IOException {
        this(control, acknowledgement, null, StreamEnd.empty(0));
    }

    /** Tracks messages from a durable end on. The search finds those of earlier writers that are acknowledged already. */
    CommitTracker(
            final JournalControl control,
            final Acknowledgement acknowledgement,
            final MessageSearch search,
            final StreamEnd end)
            throws IOException {
        this.control = control;
        this.acknowledgement = acknowledgement;
        epochId = control.state().epoch().id();
        countsFrames = search == null;
        durable = new Level(end);
        acknowledged = new Level(countsFrames ? end : search.endBefore(Math.min(end.sequence(), safeOf(reached()))));
        onWritten(end.sequence(), 0, end.number(), end.position());
    }

    private long safeOf(final long reached) {
        return acknowledgement instanceof Acknowledgement.Replicated ? Math.min(control.durable(), reached) : reached;
    }

    /** Returns the position that the acknowledgement names. */
    private long reached() {
        return switch (acknowledgement) {
            case Acknowledgement.Written _ -> control.written();
            case Acknowledgement.Durable _ -> control.durable();
            case Acknowledgement.Replicated _ -> replicated();
        };
    }

    private long replicated() {
        final long end = control.durable(); // first, because a later state can await more sites, or have other frames
        final SiteState state = control.state();
        final long confirmed =
                Watermark.confirmed(control, state, Originals.siteCount(acknowledgement, state), epochId);
        final long reached = Math.max(confirmed, waived(state));
        return reached == Watermark.ALL || reached > confirmed ? Math.min(end, reached) : reached;
    }

    /** Returns the end of the frames that need no other site, because the operator has let this original continue {@linkplain Watermark#isAlone alone}. */
    private long waived(final SiteState state) {
        return acknowledgement.equals(Acknowledgement.IN_SYNC)
                        && isInOwnEpoch(state)
                        && (state.watermark != Watermark.ALL || Watermark.isAlone(state))
                ? state.watermark
                : 0;
    }

    /**
     * Returns whether a writer that has stopped for a switchover should keep the journal, because its last messages are pending. The next
     * epoch then begins after their acknowledgement, and so cannot overtake it.
     */
    public boolean holdsSwitchover(final long nowNs) {
        holdEndNs = isHolding ? holdEndNs : nowNs + HOLD_NS;
        isHolding = control.state().role() instanceof Role.HandingOver
                && nowNs - holdEndNs < 0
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
            signal();
        }
    }

    /** Reads the journal after an fsync. During a switchover, the sites still confirm the frames of a writer that has stopped. */
    public void onCommit(final boolean isWriterStopped) {
        if (isInOwnEpoch(control.state())) {
            durable.advance(control.durable());
        } else if (isWriterStopped) {
            close();
        }
        signal();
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

    private void signal() {
        waiters.wakeUpTo(current().ticket);
    }

    /** Returns the number of the first message that is not in the journal. */
    public long writtenCount() {
        return countsFrames ? control.written() : written;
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
        if (ticket < 0) {
            throw new IllegalArgumentException("ticket=" + ticket + ": is a result code. Offer the message again");
        }
        final Outcome otherwise = isClosed ? Outcome.UNKNOWN : Outcome.PENDING; // first, see close()
        return ticket <= acknowledged.ticket || ticket <= current().ticket ? Outcome.ACKNOWLEDGED : otherwise;
    }

    /**
     * Returns the outcome of a producer's batch. This writer must have seen it durable, because a later one can reuse its numbers.
     *
     * @param end       the number after its last message.
     * @param state     in which the site serves its consumers.
     * @param watermark the number of the first message that they do not get. It can still rise after the writer is closed.
     */
    public Outcome outcome(final long end, final boolean needsWatermark, final SiteState state, final long watermark) {
        final boolean wasClosed = isClosed; // first, because the last commit precedes it
        final boolean isDurable = end <= durable.count;
        if (isDurable
                && (!needsWatermark || (end <= watermark && state.epoch().id().equals(epochId) && isRecorded(state)))) {
            return Outcome.ACKNOWLEDGED;
        }
        return state.role().isCopy() || !isInOwnEpoch(state) || (wasClosed && !isDurable)
                ? Outcome.UNKNOWN
                : Outcome.PENDING;
    }

    /** The watermark starts at the first frame of an epoch, but another site can take over until the arbiter has recorded that epoch. */
    private static boolean isRecorded(final SiteState state) {
        return state.members == null || state.members.isComplete() || Watermark.isAlone(state);
    }

    /** Waits while an offer is pending, at most for a time. */
    public Outcome await(final long ticket, final long timeoutNs) throws InterruptedException {
        final long startNs = System.nanoTime();
        if (ticket < 0 || !isPending(ticket)) {
            return outcome(ticket);
        }
        waiters.add(ticket);
        try {
            for (long ns = 0; ns < timeoutNs && isPending(ticket); ns = System.nanoTime() - startNs) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                if (mustWatch() && isWatched.compareAndSet(false, true)) {
                    watch(ticket, startNs, timeoutNs);
                } else {
                    LockSupport.parkNanos(timeoutNs - ns);
                }
            }
        } finally {
            leave(ticket);
        }
        return outcome(ticket);
    }

    private boolean isPending(final long ticket) {
        return ticket > acknowledged.ticket && !isClosed;
    }

    /** The source can be another process, and the application runs the commits of a byte stream. So neither calls this object. */
    private boolean mustWatch() {
        return countsFrames || acknowledgement instanceof Acknowledgement.Replicated;
    }

    /** The last thread to leave passes the watch on. */
    private void leave(final long ticket) {
        if (ticket > acknowledged.ticket) {
            waiters.remove(ticket);
        }
        if (!isWatched.get()) {
            waiters.wakeUpTo(acknowledged.ticket);
            if (mustWatch()) {
                waiters.wakeLast();
            }
        }
    }

    /** Follows the control file for all threads, until the wait of this one is over. */
    private void watch(final long ticket, final long startNs, final long timeoutNs) {
        try {
            while (true) {
                final long markedEnd = marked; // first, because frames can be safe before they have their mark
                final long reached = advance();
                final long ns = System.nanoTime() - startNs;
                waiters.wakeUpTo(acknowledged.ticket);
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
                } else if (!countsFrames) { // the commit wakes this thread
                    LockSupport.parkNanos(pauseNs);
                } else {
                    control.awaitReadable(reached, pauseNs);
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
        return acknowledgement instanceof Acknowledgement.Replicated
                && (Originals.siteCount(acknowledgement, state) > 0
                        || !state.members.isComplete()
                        || !state.members.awaited().isEmpty());
    }

    /** Returns whether the outcomes are final. */
    public boolean isClosed() {
        return isClosed;
    }

    /** Reads the journal for the last time, and ends all waits. */
    synchronized void close() {
        try {
            current();
        } finally { // the control file can be truncated
            isClosed = true;
            waiters.wakeUpTo(Long.MAX_VALUE);
        }
    }

    /**
     * Translates the frames that have reached one level of safety into messages, with a ring of one mark for each write. If the ring is
     * full, as in a long network partition, it is thinned out evenly. The level then advances in larger steps, and is never early.
     */
    private final class Level {
        /** A mark has the four arguments of {@link #add}. The sequences ascend strictly. */
        private static final int WIDTH = 4;

        private final long[] marks = new long[(countsFrames ? 1 : MARK_COUNT) * WIDTH];
        private int head;
        private int size;
        /** Lets a polling thread see without the lock that nothing has changed. */
        private volatile long oldestSequence;

        volatile long ticket;
        volatile long count;
        volatile long position;

        Level(final StreamEnd start) {
            count = start.number();
            position = start.position();
        }

        synchronized void add(final long sequence, final long ticket, final long count, final long position) {
            if (size > 0 && marks[index(size - 1)] == sequence) {
                size--;
            } else if (size == MARK_COUNT) {
                thinOut();
            }
            final int index = index(size++);
            marks[index] = sequence;
            marks[index + 1] = ticket;
            marks[index + 2] = count;
            marks[index + 3] = position;
            oldestSequence = marks[head];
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
            return (head + age * WIDTH) % (MARK_COUNT * WIDTH);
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
