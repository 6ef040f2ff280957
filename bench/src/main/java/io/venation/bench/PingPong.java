package io.venation.bench;

import io.venation.aeron.ChannelProfile;
import io.venation.aeron.LatticePlane;
import io.venation.aeron.PlaneContext;
import io.venation.cli.CommandFailure;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.HdrHistogram.Histogram;

/**
 * Measures round-trip latency. One thread sends frames at a fixed rate, and another thread returns each frame. The time
 * starts when a frame is due, not when it is sent, so a pause counts for every frame that it delays.
 */
final class PingPong {
    /** Upper limit of the histogram. A longer time ends the benchmark with an exception. */
    private static final long LONGEST_NS = TimeUnit.MINUTES.toNanos(1);

    private static final long CONNECT_NS = TimeUnit.SECONDS.toNanos(10);

    private final String pingChannel;
    private final String pongChannel;
    private final long intervalNs;
    /** Each run gets new stream ids, because Aeron keeps closed streams for a while. */
    private int streamId = 24_576;

    /** Kind of frames to measure. */
    enum Variant {
        RAW,
        SEALED
    }

    PingPong(final String pingChannel, final String pongChannel, final int framesPerSecond) {
        this.pingChannel = pingChannel;
        this.pongChannel = pongChannel;
        intervalNs = TimeUnit.SECONDS.toNanos(1) / framesPerSecond;
    }

    /** Returns the round-trip times in nanoseconds. Before that, it runs for the same duration to warm up. */
    Histogram measure(final LatticePlane plane, final Variant variant, final long durationNs)
            throws InterruptedException, ExecutionException {
        final int pingStreamId = streamId++;
        final int pongStreamId = streamId++;
        try (LoneFrames near = end(plane, variant, pingChannel, pingStreamId, pongChannel, pongStreamId);
                LoneFrames far = end(plane, variant, pongChannel, pongStreamId, pingChannel, pingStreamId);
                ExecutorService pool = Executors.newSingleThreadExecutor()) {
            final long count = Math.max(2, 2 * durationNs / intervalNs);
            final Future<?> echo = pool.submit(() -> echo(far, count));
            try {
                final Histogram histogram = ping(near, count, echo);
                echo.get();
                return histogram;
            } finally {
                echo.cancel(true);
            }
        }
    }

    private static LoneFrames end(
            final LatticePlane plane,
            final Variant variant,
            final String outChannel,
            final int outStreamId,
            final String inChannel,
            final int inStreamId) {
        final PlaneContext context = plane.context();
        return variant == Variant.SEALED
                ? new LoneFrames.Sealed(plane, outChannel, outStreamId, inChannel, inStreamId)
                : new LoneFrames.Raw(
                        plane.aeron(),
                        ChannelProfile.publicationChannel(outChannel, context),
                        outStreamId,
                        ChannelProfile.subscriptionChannel(inChannel, context),
                        inStreamId);
    }

    private static void echo(final LoneFrames frames, final long count) {
        final LongConsumer onStamp = stamp -> {
            while (!frames.send(stamp) && !Thread.currentThread().isInterrupted()) {
                Thread.onSpinWait();
            }
        };
        for (long echoed = 0; echoed < count && !Thread.currentThread().isInterrupted(); ) {
            final int polled = frames.poll(onStamp);
            echoed += polled;
            if (polled == 0) {
                Thread.yield(); // on two cores, the media driver needs one of them
            }
        }
    }

    private Histogram ping(final LoneFrames frames, final long count, final Future<?> echo) {
        final Histogram histogram = new Histogram(LONGEST_NS, 3);
        final Histogram warmUp = new Histogram(LONGEST_NS, 3);
        final long deadlineNs = System.nanoTime() + CONNECT_NS;
        while (!frames.isConnected()) {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new CommandFailure("the media driver did not connect the streams within 10 s. "
                        + "Stop other programs that use the CPU, then try again.");
            }
            Thread.yield();
        }
        final long firstNs = System.nanoTime() + intervalNs;
        final long measuredNs = firstNs + count / 2 * intervalNs;
        final LongConsumer onStamp =
                dueNs -> (dueNs < measuredNs ? warmUp : histogram).recordValue(System.nanoTime() - dueNs);
        long sent = 0;
        long received = 0;
        while (received < count) {
            final long dueNs = firstNs + sent * intervalNs;
            if (sent < count && System.nanoTime() - dueNs >= 0 && frames.send(dueNs)) {
                sent++;
            }
            final int polled = frames.poll(onStamp);
            received += polled;
            if (polled == 0) {
                Thread.yield();
            }
            if (echo.state() == Future.State.FAILED) {
                break;
            }
        }
        return histogram;
    }
}
