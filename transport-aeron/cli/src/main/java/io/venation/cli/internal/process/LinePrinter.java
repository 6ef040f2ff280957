package io.venation.cli.internal.process;

import io.venation.store.internal.SystemError;
import java.io.IOException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Prints the output of a service on a thread of its own. So the service continues while nothing reads its output, or the disk is full.
 * After {@value #LIMIT} waiting texts, it loses new ones. Thread-safe.
 */
public final class LinePrinter implements AutoCloseable {
    private static final int LIMIT = 1_000;
    private static final long CLOSE_MS = 1_000;

    private final Console console;
    private final AtomicLong lostCount = new AtomicLong();
    private final ThreadPoolExecutor thread;
    private volatile RuntimeException failure;

    public LinePrinter(final Console console) {
        this.console = console;
        thread = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.MILLISECONDS,
                new ArrayBlockingQueue<>(LIMIT),
                Thread.ofPlatform().daemon().name("venation-print").factory(),
                (text, pool) -> lostCount.incrementAndGet());
    }

    /** Prints a line on standard output. */
    public void line(final String text) {
        print(() -> console.line(text));
    }

    /** Prints a line on standard error. */
    public void error(final String text) {
        print(() -> console.error(text));
    }

    private void print(final Runnable text) {
        thread.execute(() -> {
            try {
                text.run();
                final long lost = lostCount.get();
                if (lost > 0) {
                    console.error(lost
                            + " lines are missing in the output, because nothing has read it, or the disk was full");
                    lostCount.addAndGet(-lost);
                }
            } catch (final RuntimeException e) {
                if (e.getCause() instanceof IOException cause && !SystemError.BROKEN_PIPE.isCauseOf(cause)) {
                    lostCount.incrementAndGet(); // for example, the disk is full
                } else {
                    failure = e;
                }
            }
        });
    }

    /** Throws an error if the reader of the output has gone. */
    public void requireNoFailure() {
        if (failure != null) {
            throw failure;
        }
    }

    /** Waits up to a second until all texts are printed. */
    @Override
    public void close() {
        thread.shutdown();
        try {
            thread.awaitTermination(CLOSE_MS, TimeUnit.MILLISECONDS);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
