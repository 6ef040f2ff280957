package io.venation.peer;

import io.venation.graph.internal.DigestSet;
import io.venation.hashing.Kernels;
import io.venation.receipt.Digest;
import io.venation.session.SessionException;
import io.venation.store.StoreReader;
import io.venation.store.VerifyPolicy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Lists the roots and digests of a served store, on its own thread, so that no peer waits for the lists of another one.
 *
 * <p>Call the methods on one thread: the serving agent's.
 */
final class StoreQueries implements AutoCloseable {
    private final Path directory;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("venation-lists").daemon().factory());
    private Future<DigestSet> digests;
    private int userCount;

    /** Reads a store. */
    private interface Reading<T> {
        T of(StoreReader reader);
    }

    StoreQueries(final Path directory) {
        this.directory = directory;
    }

    /** Lists the roots at the time when the list is made. */
    Future<List<Digest>> roots() {
        return submit(reader -> List.copyOf(reader.roots().keySet()));
    }

    /**
     * Returns the shared list of digests, which the first user creates. Each user calls {@link #giveBackDigests} at the
     * end. The last call closes the list.
     */
    Future<DigestSet> borrowDigests() {
        if (userCount++ == 0) {
            digests = submit(DigestSet::of);
        }
        return digests;
    }

    /** Ends one use of the shared list of digests. */
    void giveBackDigests() {
        if (--userCount == 0) {
            final Future<DigestSet> unused = digests;
            digests = null;
            thread.execute(() -> close(unused));
        }
    }

    private <T> Future<T> submit(final Reading<T> reading) {
        final Callable<T> task = () -> {
            try (StoreReader reader = new StoreReader(directory, Kernels.select(), VerifyPolicy.NEVER)) {
                return reading.of(reader);
            }
        };
        return submit(task);
    }

    /** Runs a task on the thread of the lists, after earlier tasks. */
    <T> Future<T> submit(final Callable<T> task) {
        return thread.submit(task);
    }

    /** Closes a log on the thread of the lists, after earlier tasks. */
    void closeAfterUse(final ServedLog log) {
        thread.execute(log::close);
    }

    private static void close(final Future<DigestSet> made) { // the same thread has finished the list before
        if (made.state() == Future.State.SUCCESS) {
            made.resultNow().close();
        }
    }

    /** Returns the result of a finished task. */
    static <T> T result(final Future<T> done) throws IOException {
        return switch (done.state()) {
            case SUCCESS -> done.resultNow();
            case FAILED -> throw failure(done.exceptionNow());
            case CANCELLED, RUNNING -> throw new IllegalStateException("state=" + done.state());
        };
    }

    private static SessionException failure(final Throwable cause) throws IOException {
        switch (cause) {
            case final IOException e -> throw e;
            case final UncheckedIOException e -> throw e.getCause();
            case final SessionException e -> throw e;
            default -> throw new SessionException(cause.toString(), cause);
        }
    }

    /** Waits for tasks in progress. */
    @Override
    public void close() {
        CompletableFuture.runAsync(() -> {}, thread)
                .join(); // otherwise an interrupt would drop the tasks that close files
        thread.close();
    }
}
