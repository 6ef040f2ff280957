package io.venation.log;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * The future of an accepted message. A thread that completes a future runs its callbacks, so no thread of the link does that. It only
 * {@linkplain #decide decides} the outcome. A thread that waits in {@link #get()} or {@link #join()} then completes the future itself, which
 * saves a hand-over to another thread. Any thread.
 */
final class Append extends CompletableFuture<Long> {
    final long number;
    final long deadlineNs;

    private final Runnable settle;
    private final AtomicReference<Thread> waiter = new AtomicReference<>();
    private InDoubtException doubt;
    /** Its write publishes {@link #doubt}. */
    private volatile boolean isDecided;

    /** Creates a future whose waiter runs {@code settle} whenever it is woken. That action decides the outcomes that are known. */
    Append(final long number, final long deadlineNs, final Runnable settle) {
        this.number = number;
        this.deadlineNs = deadlineNs;
        this.settle = settle;
    }

    /** Sets the outcome, which is an acknowledgement if the argument is null. Returns false if another thread must {@link #publish} it. */
    boolean decide(final InDoubtException failure) {
        doubt = failure;
        isDecided = true;
        return wake();
    }

    /** Returns false if no thread waits. */
    boolean wake() {
        final Thread thread = waiter.get();
        if (thread != null && !thread.equals(Thread.currentThread())) {
            LockSupport.unpark(thread);
        }
        return thread != null;
    }

    /** Completes the future, and runs its callbacks. Idempotent. */
    void publish() {
        if (doubt == null) {
            complete(number);
        } else {
            completeExceptionally(doubt);
        }
    }

    /** Returns early after an interrupt, and at once if the future has callbacks or another waiter. The caller then waits as usual. */
    private void await(final long timeoutNs) {
        final Thread thread = Thread.currentThread();
        if (isDone() || getNumberOfDependents() > 0 || !waiter.compareAndSet(null, thread)) {
            return;
        }
        final long startNs = System.nanoTime();
        try {
            final CompletableFuture<Long> _ = whenComplete((_, _) -> wake()); // the application can cancel it
            for (long ns = 0; isOpen() && ns < timeoutNs; ns = System.nanoTime() - startNs) {
                settle.run();
                if (isOpen()) {
                    LockSupport.parkNanos(timeoutNs - ns);
                }
            }
        } finally {
            waiter.set(null);
            if (!isDecided) {
                settle.run(); // the last signal can have woken this thread alone
            }
            if (isDecided) {
                publish();
            }
        }
    }

    private boolean isOpen() {
        return !isDecided && !isDone() && !Thread.currentThread().isInterrupted();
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
