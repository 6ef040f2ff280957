package io.venation.host.internal.runtime;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.ErrorHandler;

/**
 * Runs the protocols of a node, or its ledger, one action at a time. It sleeps until there is work. Any thread may call its
 * methods, except {@link #callHere}. In other classes, "the thread of the ledger" includes a guest during that method.
 */
public final class NodeThread implements AutoCloseable {
    private static final ScopedValue<Boolean> INSIDE = ScopedValue.newInstance();

    /** Is the result of a call that the thread no longer runs. */
    public static final class ClosedException extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        ClosedException() {
            super("the node is closed");
        }
    }

    private final Runnable afterEach;
    private final ErrorHandler errors;
    private final ScheduledThreadPoolExecutor executor;
    /** Results of the calls that have not begun, and of the work of {@link #start} that has not ended. */
    private final Set<CompletableFuture<?>> waiting = ConcurrentHashMap.newKeySet();

    /** Held during each action. It is fair, so that a guest with much work does not stop the other actions. */
    private final ReentrantLock turn = new ReentrantLock(true);

    /** Can use {@link #callHere}. {@link #interrupt} blocks until the current action ends, because it would close the files of the action. */
    private static final class Guest extends Thread {
        /** Held while this thread runs an action. */
        private final Object action = new Object();

        Guest(final Runnable work) {
            super(work);
        }

        @Override
        public void interrupt() {
            synchronized (action) {
                super.interrupt();
            }
        }
    }

    /**
     * Starts the thread.
     *
     * @param name      of the thread.
     * @param afterEach runs after each action, also after one that has failed.
     * @param errors    receives what an action throws.
     */
    public NodeThread(final String name, final Runnable afterEach, final ErrorHandler errors) {
        this.afterEach = afterEach;
        this.errors = errors;
        executor = new ScheduledThreadPoolExecutor(
                1, work -> Thread.ofPlatform().daemon().name(name).unstarted(() -> runInside(work)));
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Runs an action soon. Does nothing if the node is closed. */
    public void run(final Runnable action) {
        after(0, action);
    }

    /** Runs an action at once if another action calls this method, and otherwise soon. */
    void runAtOnce(final Runnable action) {
        if (turn.isHeldByCurrentThread()) {
            action.run();
        } else {
            run(action);
        }
    }

    /**
     * Runs an action soon, and passes on its result or its exception. An action can wait for the result of another one, which
     * then runs at once. If the node is closed, the result is an {@link IllegalStateException}.
     */
    public <T> CompletableFuture<T> call(final Supplier<T> action) {
        final CompletableFuture<T> result = new CompletableFuture<>();
        final Runnable passing = () -> {
            try {
                result.complete(action.get());
            } catch (final RuntimeException | Error e) {
                result.completeExceptionally(e);
            }
        };
        if (turn.isHeldByCurrentThread()) {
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

    /**
     * Runs work soon. The work can complete its result in a later action. If the node closes first, the result is an
     * {@link IllegalStateException}. An exception of the work reaches the result and the error handler.
     */
    public <T> CompletableFuture<T> start(final Consumer<CompletableFuture<T>> work) {
        final CompletableFuture<T> result = new CompletableFuture<>();
        waiting.add(result);
        result.whenComplete((_, _) -> waiting.remove(result));
        run(() -> {
            try {
                work.accept(result);
            } catch (final RuntimeException | Error e) {
                result.completeExceptionally(e);
                throw e;
            }
        });
        if (executor.isShutdown()) {
            failWaiting();
        }
        return result;
    }

    /** Creates a thread that can use {@link #callHere}. */
    public static Thread newGuest(final Runnable work) {
        return new Guest(work);
    }

    /**
     * Runs an action on the calling thread, between two others. This saves two switches of threads. The caller must come from
     * {@link #newGuest}.
     *
     * @throws ClosedException if the node is closed, or the calling thread is interrupted.
     */
    public <T> T callHere(final Supplier<T> action) {
        final Guest guest = (Guest) Thread.currentThread();
        turn.lock();
        try {
            synchronized (guest.action) {
                if (executor.isShutdown() || guest.isInterrupted()) {
                    throw new ClosedException();
                }
                return action.get();
            }
        } finally {
            endTurn();
        }
    }

    private void endTurn() {
        try {
            afterEach.run();
        } catch (final RuntimeException | Error e) {
            errors.onError(e);
        } finally {
            turn.unlock();
        }
    }

    private void failWaiting() {
        for (final CompletableFuture<?> result : waiting) {
            if (waiting.remove(result)) {
                result.completeExceptionally(new ClosedException());
            }
        }
    }

    /** Runs an action after a time in ms. Does nothing if the node is closed. */
    public void after(final long delayMs, final Runnable action) {
        afterNs(TimeUnit.MILLISECONDS.toNanos(delayMs), action);
    }

    /** Runs an action after a time in ns. Does nothing if the node is closed. */
    void afterNs(final long delayNs, final Runnable action) {
        final Runnable guarded = () -> {
            turn.lock();
            try {
                action.run();
            } catch (final Throwable e) { // the executor would hide also an Error
                errors.onError(e); // the other actions continue
            } finally {
                endTurn();
            }
        };
        try {
            executor.schedule(guarded, delayNs, TimeUnit.NANOSECONDS);
        } catch (final RejectedExecutionException e) {
            // closed
        }
    }

    /** Prevents all later actions. The last action calls this method at its end, because it interrupts the thread. */
    public void end() {
        executor.shutdownNow();
        failWaiting();
    }

    /** Runs work for which {@code VenationNode.close} waits. See {@link #isInside}. */
    public static void runInside(final Runnable work) {
        ScopedValue.where(INSIDE, true).run(work);
    }

    /** Returns whether {@code VenationNode.close} could wait for the current thread, and so for itself. */
    public static boolean isInside() {
        return INSIDE.isBound() || Thread.currentThread() instanceof Guest;
    }

    /** Waits for the current action of this thread, but not for that of a guest. No later action runs. */
    @Override
    public void close() {
        end();
        executor.close();
    }
}
