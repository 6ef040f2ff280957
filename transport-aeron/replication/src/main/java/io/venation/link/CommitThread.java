package io.venation.link;

import io.venation.journal.JournalCommit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.ErrorHandler;

/** Runs a {@link JournalCommit} when the journal has new frames. Otherwise it sleeps, except for retention and retries. */
final class CommitThread implements AutoCloseable {
    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    private final JournalCommit commit;
    private final Runnable afterTurn;
    private final ErrorHandler errorHandler;
    private final Thread thread;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean hasWork;
    private volatile boolean isClosed;

    /** Prepares a daemon thread. It ends after an unexpected error, which it passes to the handler. */
    CommitThread(final JournalCommit commit, final Runnable afterTurn, final ErrorHandler errorHandler) {
        this.commit = commit;
        this.afterTurn = afterTurn;
        this.errorHandler = errorHandler;
        thread = Thread.ofPlatform().name("venation-link-commit").daemon().unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    /** Requests another turn. Any thread. */
    void wake() {
        hasWork = true;
        LockSupport.unpark(thread);
    }

    private void run() {
        try {
            do {
                hasWork = false;
                commit.doWork();
                afterTurn.run();
                if (!hasWork && !isClosed) {
                    LockSupport.parkNanos(commit.failure() == null ? IDLE_NS : RETRY_NS);
                }
            } while (!isClosed);
        } catch (final RuntimeException | Error e) {
            errorHandler.onError(e);
        } finally {
            ended.complete(null);
        }
    }

    /** Waits for the last turn, even if the caller is interrupted. */
    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(thread);
        ended.join();
    }
}
