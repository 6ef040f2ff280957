package io.venation.log;

import io.venation.link.internal.write.CommitTracker;
import io.venation.link.internal.write.CommitTracker.Goal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongFunction;

/**
 * The future of an accepted message. A thread that completes a future runs its callbacks, so no thread of the link does that. A thread
 * that waits in {@link #get()} or {@link #join()} completes the future itself, which saves a hand-over to another thread. Any thread.
 */
final class Append extends CompletableFuture<Long> {
    final long number;
    final long deadlineNs;
    /** Is set before another thread sees the future. */
    long ticket;
    /** If it is true after the future has become {@linkplain #isDue due}, the waiting thread completes it. */
    volatile boolean isAwaited;

    private final CommitTracker tracker;
    private final LongFunction<InDoubtException> doubt;

    /** Creates a future. The function returns the failure of a message with a number. */
    Append(
            final long number,
            final long deadlineNs,
            final CommitTracker tracker,
            final LongFunction<InDoubtException> doubt) {
        this.number = number;
        this.deadlineNs = deadlineNs;
        this.tracker = tracker;
        this.doubt = doubt;
    }

    /** Returns whether the message has an outcome, or its time is over. */
    boolean isDue() {
        return !tracker.isPending(ticket) || System.nanoTime() - deadlineNs >= 0;
    }

    /** Completes a future that is due, and runs its callbacks. Idempotent. */
    void publish() {
        if (tracker.isAcknowledged(ticket)) {
            complete(number);
        } else {
            completeExceptionally(doubt.apply(number));
        }
    }

    /** Returns early after an interrupt, and at once if the future has callbacks or another waiter. The caller then waits as usual. */
    private void await(final long timeoutNs) {
        if (isDone() || getNumberOfDependents() > 0) {
            return;
        }
        final Thread thread = Thread.currentThread();
        isAwaited = true;
        try {
            final CompletableFuture<Long> _ = whenComplete((_, _) -> {
                if (!thread.equals(Thread.currentThread())) { // the application can cancel it
                    LockSupport.unpark(thread);
                }
            });
            tracker.await(Goal.ACKNOWLEDGED, ticket, Math.min(timeoutNs, deadlineNs - System.nanoTime()), this::isDone);
        } catch (final InterruptedException _) {
            thread.interrupt();
        } finally {
            if (!isDue()) {
                isAwaited = false;
            }
            if (isDue()) {
                publish();
            }
        }
    }

    @Override
    public Long get() throws InterruptedException, ExecutionException {
        await(Long.MAX_VALUE);
        return super.get();
    }

    @Override
    public Long get(final long timeout, final TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        final long startNs = System.nanoTime();
        final long timeoutNs = Math.max(0, unit.toNanos(timeout));
        await(timeoutNs);
        return super.get(timeoutNs - (System.nanoTime() - startNs), TimeUnit.NANOSECONDS);
    }

    @Override
    public Long join() {
        await(Long.MAX_VALUE);
        return super.join();
    }
}
