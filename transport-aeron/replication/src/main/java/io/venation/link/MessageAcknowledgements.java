package io.venation.link;

import io.venation.journal.JournalControl;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Keeps the {@link MessageMarks} of a writer up to date with its journal, and lets threads wait for them. Any thread. */
final class MessageAcknowledgements {
    private static final long SHORTEST_PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(20);
    private static final long LONGEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** Polling prolongs a wait by at most a sixteenth. */
    private static final int PAUSE_DIVISOR = 16;

    private final JournalControl control;
    private final Acknowledgement acknowledgement;
    private final MessageMarks marks;
    private volatile boolean isClosed;

    MessageAcknowledgements(
            final JournalControl control, final Acknowledgement acknowledgement, final MessageMarks marks) {
        this.control = control;
        this.acknowledgement = acknowledgement;
        this.marks = marks;
    }

    /** Returns the marks, with all that the journal shows as acknowledged now. */
    synchronized MessageMarks current() {
        if (!isClosed) {
            marks.acknowledge(LinkWriter.acknowledged(control, acknowledgement));
        }
        return marks;
    }

    /** Wakes the waiting threads after a write or an fsync. */
    synchronized void signal() {
        current();
        notifyAll();
    }

    boolean includes(final long ticket) {
        if (ticket < 0) {
            throw new IllegalArgumentException("ticket=" + ticket + ": is a result code. Offer the message again");
        }
        return ticket <= marks.ticket() || ticket <= current().ticket();
    }

    boolean await(final long ticket, final long timeoutNs) throws InterruptedException {
        final long startNs = System.nanoTime();
        if (acknowledgement instanceof Acknowledgement.Replicated) { // the source can be another process
            for (long waitedNs = 0; isAwaited(ticket) && waitedNs < timeoutNs; waitedNs = System.nanoTime() - startNs) {
                LockSupport.parkNanos(Math.clamp(waitedNs / PAUSE_DIVISOR, SHORTEST_PAUSE_NS, LONGEST_PAUSE_NS));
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

    private boolean isAwaited(final long ticket) {
        return !includes(ticket) && !isClosed;
    }

    /** Reads the journal for the last time, and ends all waits. */
    synchronized void close() {
        signal();
        isClosed = true;
    }
}
