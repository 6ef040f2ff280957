package io.venation.log;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Lists the accepted messages of one writer until they are due, and completes the futures for which no thread waits. Any thread. */
final class PendingAppends {
    private final Queue<Append> open = new ConcurrentLinkedQueue<>();
    /** They are due, but have no waiter that completes them. */
    private final Queue<Append> due = new ConcurrentLinkedQueue<>();

    private volatile long firstOpen;

    /** Creates an empty list, which begins with the message of a number. */
    PendingAppends(final long first) {
        firstOpen = first;
    }

    /** Adds the next message. One thread at a time. */
    void add(final Append append) {
        open.add(append);
    }

    /** Returns the number of the first listed message. */
    long firstOpen() {
        return firstOpen;
    }

    /** Returns null if the list is empty. */
    Append oldest() {
        return open.peek();
    }

    /** Removes the appends that are due, and has their futures completed. */
    void settle() {
        for (Append append = take(); append != null; append = take()) {
            if (!append.isAwaited) {
                due.add(append);
            }
        }
        if (!due.isEmpty()) {
            Thread.startVirtualThread(this::publish);
        }
    }

    private synchronized Append take() {
        final Append oldest = open.peek();
        if (oldest == null || !oldest.isDue()) {
            return null;
        }
        firstOpen = oldest.number + 1;
        return open.remove();
    }

    /** A callback that is added at this very moment runs here. The next {@link #settle} then starts another thread for the rest. */
    private void publish() {
        for (Append append = due.poll(); append != null; append = due.poll()) {
            if (append.getNumberOfDependents() == 0) {
                append.publish();
            } else {
                Thread.startVirtualThread(append::publish);
            }
        }
    }
}
