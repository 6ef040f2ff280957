package io.venation.link.internal.write;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.journal.FrameJournal;
import io.venation.message.internal.FrameOutlet;
import io.venation.message.internal.MessageLayout;
import io.venation.message.internal.StreamEnd;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/** Appends the frames of messages to a journal, and marks where each batch ends. */
final class JournalOutlet implements FrameOutlet {
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final FrameJournal journal;
    private final CommitTracker tracker;
    private final NanoClock clock;
    private final Runnable onWritten;
    private volatile long state;
    private long retryNs;
    private long ticket;
    private long count;
    private long position;

    JournalOutlet(
            final FrameJournal journal,
            final StreamEnd end,
            final CommitTracker tracker,
            final NanoClock clock,
            final Runnable onWritten) {
        this.clock = clock;
        this.journal = journal;
        this.tracker = tracker;
        this.onWritten = onWritten;
        count = end.number();
        position = end.position();
    }

    @Override
    public long state() {
        return state;
    }

    @Override
    public int append(final long address, final int frameCount) {
        if (state < 0 && clock.nanoTime() - retryNs < 0) {
            return 0;
        }
        final long first = journal.next();
        final long result = journal.append(address, SealedFrameLayout.STRIDE, frameCount);
        final int taken = (int) (journal.next() - first);
        if (taken > 0) {
            final long last = address + (taken - 1L) * SealedFrameLayout.STRIDE + SealedFrameLayout.FRAME_OFFSET;
            count = MessageLayout.nextNumber(last);
            position = MessageLayout.position(last);
        }
        journal.releaseThread(); // the sender lets any thread append
        state = Math.min(0, result);
        if (result < 0) {
            retryNs = clock.nanoTime() + RETRY_NS;
            onSent(ticket); // a part of the batch can be in the journal
        }
        return taken;
    }

    /** Lets the next {@link #append} try a disk that has just failed. */
    void retryNow() {
        retryNs = clock.nanoTime();
    }

    @Override
    public void onSent(final long ticket) {
        this.ticket = ticket;
        tracker.onWritten(journal.next(), ticket, count, position);
        onWritten.run();
    }
}
