package io.venation.bench.internal.stream;

import io.venation.aeron.LatticePlane;
import io.venation.aeron.PlaneContext;
import io.venation.aeron.internal.ChannelProfile;
import io.venation.cli.internal.process.CommandFailure;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.HdrHistogram.Histogram;
import org.agrona.CloseHelper;

/**
 * Measures round-trip latency. One thread sends frames, and another thread returns each frame. At a fixed rate, the time
 * starts when a frame is due, not when it is sent, so a pause counts for every frame that it delays.
 */
public final class PingPong {
    /** Upper limit of the histogram. A longer time ends the benchmark with an exception. */
    private static final long LONGEST_NS = TimeUnit.MINUTES.toNanos(1);

    private static final long CONNECT_NS = TimeUnit.SECONDS.toNanos(10);

    private final String pingChannel;
    private final String pongChannel;
    /** Each run gets new stream ids, because Aeron keeps closed streams for a while. */
    private int streamId = 24_576;

    /** Kind of frames to measure. */
    public enum Variant {
        RAW,
        SEALED
    }

    public PingPong(final String pingChannel, final String pongChannel) {
        this.pingChannel = pingChannel;
        this.pongChannel = pongChannel;
    }

    /** Contains both ends of two open streams. */
    public record Ends(LoneFrames near, LoneFrames far) implements AutoCloseable {
        @Override
        public void close() {
            CloseHelper.closeAll(near, far);
        }
    }

    /** Opens new streams and returns their round-trip times in nanoseconds. Before that, it runs for the same duration to warm up. */
    public Histogram measure(
            final LatticePlane plane, final Variant variant, final int framesPerSecond, final long durationNs)
            throws InterruptedException, ExecutionException {
        try (Ends ends = open(plane, variant);
                ThreadPair threads = new ThreadPair()) {
            return run(threads, ends, TimeUnit.SECONDS.toNanos(1) / framesPerSecond, durationNs);
        }
    }

    public Ends open(final LatticePlane plane, final Variant variant) {
        final int pingStreamId = streamId++;
        final int pongStreamId = streamId++;
        return new Ends(
                end(plane, variant, pingChannel, pingStreamId, pongChannel, pongStreamId),
                end(plane, variant, pongChannel, pongStreamId, pingChannel, pingStreamId));
    }

    /** Sends one frame in each interval, and returns the round-trip times in nanoseconds. A warm-up of the same duration comes first. */
    private static Histogram run(
            final ThreadPair threads, final Ends ends, final long intervalNs, final long durationNs)
            throws InterruptedException, ExecutionException {
        final long warmUpCount = durationNs / intervalNs;
        final long count = warmUpCount + Math.max(1, durationNs / intervalNs);
        final Future<?> echo = threads.onReceiver(Executors.callable(() -> echo(ends.far, count)));
        try {
            final Histogram histogram = threads.onSender(() -> ping(ends.near, intervalNs, warmUpCount, count, echo))
                    .get();
            echo.get();
            return histogram;
        } finally {
            echo.cancel(true);
        }
    }

    /**
     * Sends each frame when the previous one has returned, and returns the round-trip times in nanoseconds. A pause counts only once, so
     * the high percentiles depend less on the pauses of the machine than at a fixed rate.
     */
    public static Histogram backToBack(final ThreadPair threads, final Ends ends, final long durationNs)
            throws InterruptedException, ExecutionException {
        final Future<?> echo = threads.onReceiver(Executors.callable(() -> echo(ends.far, Long.MAX_VALUE)));
        try {
            final Histogram histogram = threads.onSender(() -> pingBackToBack(ends.near, durationNs, echo))
                    .get();
            if (echo.isDone()) {
                echo.get(); // throws its failure
            }
            return histogram;
        } finally {
            echo.cancel(true);
        }
    }

    private static Histogram pingBackToBack(final LoneFrames frames, final long durationNs, final Future<?> echo) {
        final Histogram histogram = new Histogram(LONGEST_NS, 3);
        final LongConsumer onStamp = sentNs -> histogram.recordValue(System.nanoTime() - sentNs);
        awaitConnection(frames);
        final long endNs = System.nanoTime() + durationNs;
        do {
            final long sentNs = System.nanoTime();
            while (!frames.send(sentNs) && !echo.isDone()) {
                Throughput.requireProgress(sentNs);
                Thread.yield();
            }
            while (frames.poll(onStamp) == 0 && !echo.isDone()) {
                Throughput.requireProgress(sentNs);
                Thread.yield();
            }
        } while (System.nanoTime() - endNs < 0 && !echo.isDone());
        return histogram;
    }

    private static void awaitConnection(final LoneFrames frames) {
        final long deadlineNs = System.nanoTime() + CONNECT_NS;
        while (!frames.isConnected()) {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new CommandFailure("the media driver did not connect the streams within 10 s. "
                        + "Stop other programs that use the CPU, then try again.");
            }
            Thread.yield();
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

    private static Histogram ping(
            final LoneFrames frames,
            final long intervalNs,
            final long warmUpCount,
            final long count,
            final Future<?> echo) {
        final Histogram histogram = new Histogram(LONGEST_NS, 3);
        final Histogram warmUp = new Histogram(LONGEST_NS, 3);
        awaitConnection(frames);
        final long firstNs = System.nanoTime() + intervalNs;
        final long measuredNs = firstNs + warmUpCount * intervalNs;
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
            if (echo.isDone() && echo.state() != Future.State.SUCCESS) {
                break;
            }
        }
        return histogram;
    }
}
