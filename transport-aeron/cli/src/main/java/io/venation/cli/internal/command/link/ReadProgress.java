package io.venation.cli.internal.command.link;

import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.OutputQueue;
import io.venation.cli.internal.process.Signals;
import io.venation.link.LinkConsumer;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Tracks what {@code link read} has printed. It commits the consumer, and tells the user where to continue. Both count only data
 * that the next program has read.
 */
final class ReadProgress implements AutoCloseable {
    private static final long COMMIT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long BLOCKED_OUTPUT_MS = 2_000;
    private static final long SHORTEST_PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(100);
    private static final long LONGEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Console console;
    private final OutputQueue output;
    private final StreamReading reading;
    /** Null if the reader has no name. */
    private final LinkConsumer consumer;

    private final String consumerName;
    private final boolean follows;
    private final CountDownLatch closed = new CountDownLatch(1);
    /** Where the next reader continues. */
    private volatile long position;

    private volatile boolean isPrinting;
    private long committedNs = System.nanoTime();

    ReadProgress(
            final Console console,
            final OutputQueue output,
            final StreamReading reading,
            final LinkConsumer consumer,
            final String consumerName,
            final boolean follows) {
        this.console = console;
        this.output = output;
        this.reading = reading;
        this.consumer = consumer;
        this.consumerName = consumerName;
        this.follows = follows;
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
            output.update();
            reportEnd();
            throw e;
        } finally {
            isPrinting = false;
        }
        if (System.nanoTime() - committedNs >= COMMIT_INTERVAL_NS) {
            output.update();
            if (follows && output.hasEnded() && !Signals.isRequested()) {
                reportEnd(); // without a commit, because the program has ended before the end of its input
                throw OutputQueue.brokenPipe();
            }
            commit();
        } else if (consumer == null) {
            position = delivered();
        }
        return count;
    }

    /** Returns the first message or frame that the next program has not read. The reader of a shared consumer can have returned to a fork. */
    private long delivered() {
        return Math.max(0, reading.next() - output.unreadCount());
    }

    /** A program that has ended before the end of its input has probably failed, so its last reads do not count. */
    private void commit() throws IOException {
        committedNs = System.nanoTime();
        final long delivered = delivered();
        if (delivered == position || (output.hasEnded() && output.unreadCount() > 0)) {
            return;
        }
        if (consumer != null) {
            console.force();
            if (delivered == reading.next()) {
                consumer.commit();
            } else {
                consumer.commit(delivered);
            }
        }
        position = delivered;
    }

    /**
     * Waits until the next program has read all output, and commits. A signal shortens the wait. So does a pause of that program if there is no
     * consumer, because a program can wait for this process before it reads. Returns false if a signal has left output unread.
     */
    boolean drain() throws IOException {
        final long startNs = System.nanoTime();
        long runningNs = startNs;
        long unreadCount = Long.MAX_VALUE;
        for (output.update(); output.unreadCount() > 0; output.update()) {
            if (output.hasEnded()) {
                reportEnd();
                throw OutputQueue.brokenPipe();
            }
            final long nowNs = System.nanoTime();
            if (!Signals.isRequested() && (consumer != null || output.unreadCount() < unreadCount)) {
                runningNs = nowNs;
            }
            unreadCount = output.unreadCount();
            if (nowNs - runningNs >= TimeUnit.MILLISECONDS.toNanos(BLOCKED_OUTPUT_MS)) {
                break;
            }
            if (nowNs - committedNs >= COMMIT_INTERVAL_NS) {
                commit();
            }
            LockSupport.parkNanos(Math.clamp((nowNs - startNs) / 4, SHORTEST_PAUSE_NS, LONGEST_PAUSE_NS));
        }
        commit();
        return output.unreadCount() == 0 || !Signals.isRequested();
    }

    private void reportEnd() {
        if (consumer == null) {
            position = delivered();
        }
        report("the output has ended, and its reader may have dropped earlier data");
    }

    /** Tells where to continue, after {@link #drain}. */
    void finish() {
        if (output.unreadCount() == 0) {
            report("stopped");
        } else if (Signals.isRequested()) {
            report("stopped before the next program had read all output");
        } else {
            console.error("stopped, and the next program has yet to read the " + reading.unit() + "s from " + position
                    + " on" + continuation(null, reading, reading.next()));
        }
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
