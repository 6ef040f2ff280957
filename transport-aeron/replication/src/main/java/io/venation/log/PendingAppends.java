package io.venation.log;

import io.venation.link.internal.write.CommitTracker;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongFunction;

/**
 * Lists the accepted messages of one writer until their outcome is known, and has their futures completed. Any thread.
 *
 * <p>A signal wakes one thread, which {@linkplain #settle settles} all appends: the one that waits for the oldest, or else that of the log.
 * No signal is lost, because its sender sets {@code hasNews} before it looks at the list, and each change of the list reads that flag
 * afterwards.
 */
final class PendingAppends {
    private final Queue<Append> open = new ConcurrentLinkedQueue<>();
    /** They have an outcome, but no waiter that completes them. */
    private final Queue<Append> decided = new ConcurrentLinkedQueue<>();

    private final CommitTracker tracker;
    private final long timeoutNs;
    private final LongFunction<InDoubtException> doubt;
    private final Runnable wakeOwner;
    private final Runnable onSettled;
    private final Runnable settle = this::settle;
    private volatile long firstOpen;
    private volatile boolean hasNews;

    /**
     * Creates an empty list.
     *
     * @param doubt     returns the failure of a message with a number.
     * @param wakeOwner makes another thread call {@link #settle}.
     * @param onSettled runs after appends have left the list.
     */
    PendingAppends(
            final CommitTracker tracker,
            final long timeoutNs,
            final LongFunction<InDoubtException> doubt,
            final Runnable wakeOwner,
            final Runnable onSettled) {
        this.tracker = tracker;
        this.timeoutNs = timeoutNs;
        this.doubt = doubt;
        this.wakeOwner = wakeOwner;
        this.onSettled = onSettled;
        firstOpen = tracker.writtenCount();
    }

    /** Returns the future of a message, which the caller must {@link #add} if the writer accepts it. */
    Append prepare(final long number) {
        return new Append(number, System.nanoTime() + timeoutNs, settle);
    }

    /** Adds the next message. One thread at a time, which then calls {@link #catchUp}. */
    void add(final Append append) {
        open.add(append);
    }

    /** Handles a signal that has come before the last {@link #add}. */
    void catchUp() {
        if (hasNews || tracker.isClosed()) {
            settle();
        }
    }

    /** Returns the number of the first message without an outcome. */
    long firstOpen() {
        return firstOpen;
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    /** Returns the time until {@link #settle} must run again without a signal. */
    long patienceNs() {
        final Append oldest = open.peek();
        return oldest == null ? timeoutNs : oldest.deadlineNs - System.nanoTime();
    }

    /** Reports that another site can have confirmed messages. It only wakes a thread. */
    void signal() {
        hasNews = true;
        final Append oldest = open.peek();
        if (oldest != null && !oldest.wake()) {
            wakeOwner.run();
        }
    }

    /** Does the same in a thread that may wait for a lock. */
    void signalAndSettle() {
        hasNews = true;
        settle();
    }

    /** Decides each outcome that is known now. */
    void settle() {
        final long before = firstOpen;
        while (!open.isEmpty()) {
            hasNews = false;
            final boolean hasEnded = tracker.isClosed(); // first, because the last acknowledgement precedes it
            final long acknowledged = tracker.acknowledgedCount();
            final long nowNs = System.nanoTime();
            for (Append append = take(acknowledged, hasEnded, nowNs);
                    append != null;
                    append = take(acknowledged, hasEnded, nowNs)) {
                if (!append.decide(append.number < acknowledged ? null : doubt.apply(append.number))) {
                    decided.add(append);
                }
            }
            if (!hasNews) {
                break;
            }
        }
        if (!decided.isEmpty()) {
            Thread.startVirtualThread(this::publish);
        }
        if (firstOpen != before) {
            onSettled.run();
        }
    }

    private synchronized Append take(final long acknowledged, final boolean hasEnded, final long nowNs) {
        final Append oldest = open.peek();
        if (oldest == null || (oldest.number >= acknowledged && !hasEnded && nowNs - oldest.deadlineNs < 0)) {
            return null;
        }
        firstOpen = oldest.number + 1;
        return open.remove();
    }

    /** A callback that is added at this very moment runs here. The next {@link #settle} then starts another thread for the rest. */
    private void publish() {
        for (Append append = decided.poll(); append != null; append = decided.poll()) {
            if (append.getNumberOfDependents() == 0) {
                append.publish();
            } else {
                Thread.startVirtualThread(append::publish);
            }
        }
    }
}
