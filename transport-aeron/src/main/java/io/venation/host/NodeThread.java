package io.venation.host;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.ErrorHandler;

/**
 * Runs the protocols of a node, or its ledger, one action at a time. It sleeps until there is work. Any thread may call its
 * methods.
 */
final class NodeThread implements AutoCloseable {
    /** Is the result of a call that the thread no longer runs. */
    static final class ClosedException extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        ClosedException() {
            super("the node is closed");
        }
    }

    private final Runnable afterEach;
    private final ErrorHandler errors;
    private final ScheduledThreadPoolExecutor executor;
    /** Results of the calls that have not begun. */
    private final Set<CompletableFuture<?>> waiting = ConcurrentHashMap.newKeySet();

    private volatile Thread thread;

    /**
     * Starts the thread.
     *
     * @param name      of the thread.
     * @param afterEach runs after each action.
     * @param errors    receives what an action throws.
     */
    NodeThread(final String name, final Runnable afterEach, final ErrorHandler errors) {
        this.afterEach = afterEach;
        this.errors = errors;
        executor = new ScheduledThreadPoolExecutor(1, worker -> {
            thread = Thread.ofPlatform().daemon().name(name).unstarted(worker);
            return thread;
        });
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Runs an action soon. Does nothing if the node is closed. */
    void run(final Runnable action) {
        after(0, action);
    }

    /**
     * Runs an action soon, and passes on its result or its exception. An action can wait for the result of another one, which
     * then runs at once. If the node is closed, the result is an {@link IllegalStateException}.
     */
    <T> CompletableFuture<T> call(final Supplier<T> action) {
        final CompletableFuture<T> result = new CompletableFuture<>();
        final Runnable passing = () -> {
            try {
                result.complete(action.get());
            } catch (final RuntimeException | Error e) {
                result.completeExceptionally(e);
            }
        };
        if (Thread.currentThread() == thread) {
            passing.run();
        } else {
            waiting.add(result);
            run(() -> {
                if (waiting.remove(result)) {
                    passing.run();
                }
            });
            if (executor.isShutdown()) {
                failWaiting();
            }
        }
        return result;
    }

    private void failWaiting() {
        for (final CompletableFuture<?> result : waiting) {
            if (waiting.remove(result)) {
                result.completeExceptionally(new ClosedException());
            }
        }
    }

    /** Runs an action after a time in ms. Does nothing if the node is closed. */
    void after(final long delayMs, final Runnable action) {
        afterNs(TimeUnit.MILLISECONDS.toNanos(delayMs), action);
    }

    /** Runs an action after a time in ns. Does nothing if the node is closed. */
    void afterNs(final long delayNs, final Runnable action) {
        final Runnable guarded = () -> {
            try {
                action.run();
                afterEach.run();
            } catch (final Throwable e) { // the executor would hide also an Error
                errors.onError(e); // the other actions continue
            }
        };
        try {
            executor.schedule(guarded, delayNs, TimeUnit.NANOSECONDS);
        } catch (final RejectedExecutionException e) {
            // closed
        }
    }

    /** Prevents all later actions. The last action calls this method at its end, because it interrupts the thread. */
    void end() {
        executor.shutdownNow();
        failWaiting();
    }

    /** Waits for the current action. No later one runs. */
    @Override
    public void close() {
        end();
        executor.close();
    }
}
