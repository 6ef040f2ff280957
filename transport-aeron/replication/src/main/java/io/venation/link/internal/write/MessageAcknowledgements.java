package io.venation.link.internal.write;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.SiteState;
import io.venation.link.Acknowledgement;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Keeps the {@link MessageMarks} of a writer up to date with its journal, and lets threads wait for them. Any thread. */
public final class MessageAcknowledgements {
    private static final long SHORTEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long LONGEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** The source ends a pause. If it cannot do that, the pause prolongs a long wait by at most a sixteenth. */
    private static final int PAUSE_DIVISOR = 16;

    private final JournalControl control;
    private final Acknowledgement acknowledgement;
    private final MessageMarks marks;
    private final UUID epochId;
    private volatile boolean isClosed;

    MessageAcknowledgements(
            final JournalControl control, final Acknowledgement acknowledgement, final MessageMarks marks) {
        this.control = control;
        this.acknowledgement = acknowledgement;
        this.marks = marks;
        epochId = control.state().epoch().id();
    }

    /** Returns the marks, with all that the journal shows as acknowledged now. */
    public synchronized MessageMarks current() {
        if (!isClosed) {
            marks.acknowledge(Originals.acknowledged(control, epochId, acknowledgement));
        }
        return marks;
    }

    /** Wakes the waiting threads after a write or an fsync. */
    synchronized void signal() {
        current();
        notifyAll();
    }

    public boolean includes(final long ticket) {
        if (ticket < 0) {
            throw new IllegalArgumentException("ticket=" + ticket + ": is a result code. Offer the message again");
        }
        return ticket <= marks.ticket() || ticket <= current().ticket();
    }

    public boolean await(final long ticket, final long timeoutNs) throws InterruptedException {
        final long startNs = System.nanoTime();
        if (acknowledgement instanceof Acknowledgement.Replicated sites) { // the source can be another process
            for (long waitedNs = 0; waitedNs < timeoutNs; waitedNs = System.nanoTime() - startNs) {
                final long pauseNs = Math.clamp(waitedNs / PAUSE_DIVISOR, SHORTEST_PAUSE_NS, LONGEST_PAUSE_NS);
                if (!pause(sites, ticket, Math.min(pauseNs, timeoutNs - waitedNs))) {
                    break;
                }
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
            }
        } else {
            synchronized (this) {
                for (long waitedNs = 0;
                        isAwaited(ticket) && waitedNs < timeoutNs;
                        waitedNs = System.nanoTime() - startNs) {
                    TimeUnit.NANOSECONDS.timedWait(this, timeoutNs - waitedNs);
                }
            }
        }
        return includes(ticket);
    }

    /** Sleeps until the sites have more frames. Returns false instead if the wait is over. */
    private boolean pause(final Acknowledgement.Replicated sites, final long ticket, final long pauseNs) {
        try {
            final long replicated = control.replicated(sites.siteCount(), epochId);
            if (!isAwaited(ticket)) {
                return false;
            }
            control.awaitReplicated(sites.siteCount(), replicated, pauseNs);
            return true;
        } catch (final IllegalStateException e) { // another thread has closed the writer, and unmapped the file
            if (isClosed) {
                return false;
            }
            throw e;
        }
    }

    private boolean isAwaited(final long ticket) {
        return !includes(ticket) && !isClosed;
    }

    /** Returns whether the sites can still confirm frames of a writer that has stopped. They do during a switchover. */
    public boolean canAdvance() {
        final SiteState state = control.state();
        return state.role().fence() == null && state.epoch().id().equals(epochId);
    }

    /** Reads the journal for the last time, and ends all waits. */
    synchronized void close() {
        signal();
        isClosed = true;
    }
}
