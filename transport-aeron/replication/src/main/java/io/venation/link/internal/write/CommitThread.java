package io.venation.link.internal.write;

import io.venation.internal.WakingThread;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.ErrorHandler;

/** Commits a {@link JournalWriter} when its journal has new frames. Otherwise it only looks for a change of the role, five times a second. */
public final class CommitThread implements AutoCloseable {
    private static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final ErrorHandler errorHandler;
    private final WakingThread thread = new WakingThread("venation-link-commit", this::run);
    private Runnable commit;
    private volatile boolean hasWork;

    /** Prepares a daemon thread. It ends after an unexpected error, which it passes to the handler. */
    public CommitThread(final ErrorHandler errorHandler) {
        this.errorHandler = errorHandler;
    }

    public void start(final Runnable commit) {
        this.commit = commit;
        thread.start();
    }

    /** Requests another turn. Any thread. */
    public void wake() {
        hasWork = true;
        thread.wake();
    }

    private void run() {
        try {
            do {
                hasWork = false;
                commit.run();
                if (!hasWork && !thread.isClosed()) {
                    LockSupport.parkNanos(IDLE_NS);
                }
            } while (!thread.isClosed());
        } catch (final RuntimeException | Error e) {
            errorHandler.onError(e);
        }
    }

    /** Waits for the last turn, even if the caller is interrupted. */
    @Override
    public void close() {
        thread.close();
    }
}
