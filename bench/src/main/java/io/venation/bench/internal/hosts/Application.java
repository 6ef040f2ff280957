package io.venation.bench.internal.hosts;

import io.venation.bench.internal.measure.Check;
import io.venation.bench.internal.message.Payload;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sends or receives the numbered messages of a turn, and checks each that arrives. Both hosts have the clock of one machine, so a receiver
 * can measure from the planned time of a message. One thread. Allocates nothing for a message.
 */
@SuppressWarnings("ThreadPriorityCheck") // the applications of both hosts share the cores
final class Application implements End.Handler {
    // Payload.checkSample skips these fields.
    private static final int PLANNED_OFFSET = 8;
    private static final int IS_LAST_OFFSET = 16;

    /** Under full load, the sender reads the clock once for so many messages. */
    private static final int BURST = 64;

    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(30);

    private final End end;
    private final End.Waiting waiting;
    private final boolean isSender;
    private final Histogram delays = new Histogram(TimeUnit.HOURS.toNanos(1), 3);
    private Load load;
    private Payload expected;
    private long startNs;
    private long endNs;
    private long receivedCount;
    private boolean hasLast;

    Application(final End end, final End.Waiting waiting, final boolean isSender) {
        this.end = end;
        this.waiting = waiting;
        this.isSender = isSender;
    }

    /** Returns the number of messages, their rate per second, and p50 and p99 of those that have arrived here, in ns. */
    String turn(final Load next, final long durationNs) throws InterruptedException {
        load = next;
        expected = new Payload(load.length());
        delays.reset();
        receivedCount = 0;
        hasLast = false;
        startNs = System.nanoTime();
        endNs = startNs + durationNs;
        final long count = isSender ? send() : receive();
        final double perSecond = count * 1e9 / (System.nanoTime() - startNs);
        return count + " " + perSecond + " " + delays.getValueAtPercentile(50) + " " + delays.getValueAtPercentile(99);
    }

    private long send() throws InterruptedException {
        final Payload payload = new Payload(load.length());
        final UnsafeBuffer message = new UnsafeBuffer(payload.numbered(0));
        long plannedNs = System.nanoTime();
        long count = 0;
        for (boolean isLast = false; !isLast; count++) {
            plannedNs = awaitTime(count, plannedNs);
            isLast = plannedNs - endNs >= 0;
            payload.numbered(count);
            message.putLong(PLANNED_OFFSET, plannedNs);
            message.putInt(IS_LAST_OFFSET, isLast ? 1 : 0);
            offer(message, 0, load.length());
            while (load.kind() == Load.Kind.ECHO && receivedCount <= count) {
                poll();
            }
        }
        return count;
    }

    /** Waits for the time of a message, and returns it. */
    private long awaitTime(final long number, final long previousNs) {
        return switch (load.kind()) {
            case ECHO -> {
                LockSupport.parkNanos(load.stepNs());
                yield System.nanoTime();
            }
            case PLANNED -> {
                while (System.nanoTime() - previousNs < load.stepNs()) {
                    Thread.yield();
                }
                yield previousNs + load.stepNs();
            }
            case FULL -> number % BURST == 0 ? System.nanoTime() : previousNs;
        };
    }

    private long receive() throws InterruptedException {
        while (!hasLast) {
            poll();
        }
        return receivedCount;
    }

    @Override
    public void onMessage(final DirectBuffer buffer, final int offset, final int length) {
        if (load.kind() == Load.Kind.ECHO && !isSender) {
            offer(buffer, offset, length);
        } else if (load.kind() != Load.Kind.FULL) {
            delays.recordValue(System.nanoTime() - buffer.getLong(offset + PLANNED_OFFSET));
        } else if (receivedCount == 0) {
            startNs = buffer.getLong(offset + PLANNED_OFFSET);
        }
        expected.checkSample(receivedCount++, buffer, offset, length);
        hasLast = buffer.getInt(offset + IS_LAST_OFFSET) != 0;
    }

    private void offer(final DirectBuffer buffer, final int offset, final int length) {
        while (end.offer(buffer, offset, length) < 0) {
            end.invoke();
            requirePatience();
            if (waiting == End.Waiting.SLEEP) {
                LockSupport.parkNanos(End.SLEEP_NS);
            } else {
                Thread.yield();
            }
        }
    }

    private void poll() throws InterruptedException {
        end.invoke();
        if (end.poll() == 0) {
            requirePatience();
            Thread.yield();
        }
    }

    private void requirePatience() {
        Check.that(
                System.nanoTime() - endNs < PATIENCE_NS,
                "messages are missing 30 s after their turn. Stop other programs, and try again");
    }
}
