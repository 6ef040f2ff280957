package io.venation.cli.internal.command.link;

import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Signals;
import io.venation.link.LinkConsumer;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Tracks what {@code link read} has printed. It commits the consumer after the output, and tells the user where to continue. */
final class ReadProgress implements AutoCloseable {
    private static final long COMMIT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long BLOCKED_OUTPUT_MS = 2_000;

    private final Console console;
    private final StreamReading reading;
    /** Null if the reader has no name. */
    private final LinkConsumer consumer;

    private final String consumerName;
    private final CountDownLatch closed = new CountDownLatch(1);
    /** Where the next reader continues. */
    private volatile long position;

    private volatile boolean isPrinting;
    private long committedNs = System.nanoTime();

    ReadProgress(
            final Console console,
            final StreamReading reading,
            final LinkConsumer consumer,
            final String consumerName) {
        this.console = console;
        this.reading = reading;
        this.consumer = consumer;
        this.consumerName = consumerName;
        position = reading.next();
        Signals.closeOnRequest(this::onSignal);
    }

    /** Calls {@link StreamReading#print}, and returns its result. */
    int printNext() throws IOException {
        final int count;
        isPrinting = true;
        try {
            count = reading.print();
        } catch (final RuntimeException e) {
            report("the output has ended, and its reader may have dropped earlier data");
            throw e;
        } finally {
            isPrinting = false;
        }
        if (consumer == null || System.nanoTime() - committedNs >= COMMIT_INTERVAL_NS) {
            commit();
        }
        return count;
    }

    void commit() throws IOException {
        if (consumer != null && reading.next() != position) {
            console.force();
            consumer.commit();
            committedNs = System.nanoTime();
        }
        position = reading.next();
    }

    void finish() throws IOException {
        commit();
        report("stopped");
    }

    private void report(final String event) {
        console.error(event + continuation(consumerName, reading, position));
    }

    /** Returns a full stop and the sentence that tells where to continue. The name is null if the reader has none. */
    static String continuation(final String consumerName, final StreamReading reading, final long position) {
        return (consumerName == null
                        ? ". Continue with --from "
                        : ". Consumer " + consumerName + " continues at " + reading.unit() + " ")
                + position;
    }

    /** A write to a full pipe cannot be interrupted, so the thread of the signal reports instead, and lets the process end. */
    private void onSignal() {
        try {
            if (!closed.await(BLOCKED_OUTPUT_MS, TimeUnit.MILLISECONDS) && isPrinting) {
                // Standard error can be the same pipe.
                Thread.ofPlatform()
                        .daemon()
                        .start(() -> report("stopped while the output was blocked, so its end is incomplete"))
                        .join(BLOCKED_OUTPUT_MS);
                Signals.end();
            }
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
