package io.venation.file.internal.target;

import io.venation.file.internal.Failures;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs a sync on its own thread. It can wait long for the data of other programs, and an agent must serve its peers meanwhile. */
public final class BackgroundSync implements AutoCloseable {
    public interface Work {
        void run() throws IOException;
    }

    private final ExecutorService thread = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("venation-commit-end").factory());
    private final Future<?> result;

    public BackgroundSync(final Work work) {
        result = thread.submit(() -> {
            work.run();
            return null;
        });
    }

    /** Waits up to a millisecond, so that a caller can poll without a pause. Throws the failure of the work. */
    public boolean isDone() throws IOException {
        try {
            result.get(1, TimeUnit.MILLISECONDS);
            return true;
        } catch (final TimeoutException _) {
            return false;
        } catch (final ExecutionException e) {
            throw new IOException(Failures.reason(e.getCause()), e);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** Waits for the end of the work. */
    @Override
    public void close() {
        thread.close();
    }
}
