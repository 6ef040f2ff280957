package io.venation.bench.internal.stream;

import com.sun.management.ThreadMXBean;
import io.venation.bench.internal.measure.Figures;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Interruption;
import io.venation.frame.LatticeFrame;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * Measures the speed and the memory allocation of several transports. Each round measures all of them, one after the
 * other, with one sending and one receiving thread.
 */
public final class Throughput {
    /** Names the figure of the bytes that both threads allocate for a frame. */
    static final String ALLOCATED = "bytes_allocated_per_frame";

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final long START_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long DRAIN_NS = TimeUnit.MILLISECONDS.toNanos(30);
    private static final long SILENCE_NS = TimeUnit.MINUTES.toNanos(1);

    private final Map<String, Supplier<FrameWay>> ways = new LinkedHashMap<>();

    /** Adds a transport. Each round opens a new one. */
    public Throughput add(final String variant, final Supplier<FrameWay> way) {
        ways.put(variant, way);
        return this;
    }

    public Map<String, Supplier<FrameWay>> ways() {
        return ways;
    }

    /** Returns the GB/s of each transport in each round, after one round to warm up. Each round opens it anew. */
    public Figures<String> measure(final int rounds, final long durationNs)
            throws IOException, InterruptedException, ExecutionException {
        final Figures<String> figures = new Figures<>();
        try (ThreadPair threads = new ThreadPair()) {
            figures.measure(1, rounds, _ -> {
                for (final Map.Entry<String, Supplier<FrameWay>> way : ways.entrySet()) {
                    try (FrameWay frames = way.getValue().get()) {
                        final Window window = run(threads, frames, START_NS, durationNs);
                        figures.add(way.getKey(), window.gbPerS());
                        figures.add(way.getKey(), ALLOCATED, window.bytesAllocatedPerFrame());
                    }
                }
            });
        }
        return figures;
    }

    /** Contains one measurement. The processor time includes the time before the start. */
    record Window(long frames, long elapsedNs, long allocatedBytes, long cpuNs) {
        double gbPerS() {
            return (double) frames * LatticeFrame.LENGTH / elapsedNs;
        }

        double bytesAllocatedPerFrame() {
            return (double) allocatedBytes / Math.max(1, frames);
        }
    }

    /** Sends and receives for some time. The result omits the first {@code uncountedNs}. */
    static Window run(final ThreadPair threads, final FrameWay frames, final long uncountedNs, final long durationNs)
            throws InterruptedException, ExecutionException {
        Interruption.require();
        final long startNs = System.nanoTime() + uncountedNs;
        final Future<Window> sending = threads.onSender(() -> window(frames::send, startNs, durationNs));
        final Window received;
        try {
            received = threads.onReceiver(() -> window(frames::receive, startNs, durationNs))
                    .get();
        } finally {
            sending.get(); // also after a failure, because the caller closes the transport
        }
        // A plane reports unread frames at its close.
        threads.onReceiver(() -> window(frames::receive, System.nanoTime(), DRAIN_NS))
                .get();
        return new Window(
                received.frames,
                received.elapsedNs,
                sending.get().allocatedBytes + received.allocatedBytes,
                sending.get().cpuNs + received.cpuNs);
    }

    /**
     * Sends for some time, and receives until the transport is empty. Returns the GB/s from the start to the last frame. The next burst
     * finds no frames of this one, so bursts can be short.
     */
    public static double burst(final ThreadPair threads, final FrameWay frames, final long durationNs)
            throws InterruptedException, ExecutionException {
        return burstPerSecond(threads, frames, durationNs) * LatticeFrame.LENGTH / 1e9;
    }

    /** Runs a {@link #burst}, and returns the frames or messages per second. */
    public static double burstPerSecond(final ThreadPair threads, final FrameWay frames, final long durationNs)
            throws InterruptedException, ExecutionException {
        final long startNs = System.nanoTime();
        final Future<Long> sending = threads.onSender(() -> sendAll(frames, startNs, durationNs));
        try {
            final Window window = threads.onReceiver(() -> receiveAll(frames, startNs, sending))
                    .get();
            return window.frames * 1e9 / window.elapsedNs;
        } finally {
            sending.get(); // also after a failure, because the caller closes the transport
        }
    }

    /** Returns the number of frames. */
    private static long sendAll(final FrameWay frames, final long startNs, final long durationNs) {
        final long count = window(frames::send, startNs, durationNs).frames;
        final long endNs = System.nanoTime();
        while (!frames.flush()) {
            requireProgress(endNs);
            Thread.yield();
        }
        return count;
    }

    private static Window receiveAll(final FrameWay frames, final long startNs, final Future<Long> sending)
            throws InterruptedException, ExecutionException {
        final IdleStrategy idle = idleStrategy();
        long received = 0;
        long lastNs = startNs;
        while (!sending.isDone() || received < sending.get()) {
            final int count = frames.receive();
            idle.idle(count);
            received += count;
            if (count > 0) {
                lastNs = System.nanoTime();
            } else if (sending.isDone()) {
                requireProgress(lastNs);
            }
        }
        return new Window(received, System.nanoTime() - startNs, 0, 0);
    }

    /** Fails if the last progress was more than a minute ago. */
    static void requireProgress(final long lastNs) {
        if (System.nanoTime() - lastNs > SILENCE_NS) {
            throw new CommandFailure("a transport has not delivered its frames within a minute");
        }
    }

    private static IdleStrategy idleStrategy() {
        return new BackoffIdleStrategy(100, 20, TimeUnit.MICROSECONDS.toNanos(1), TimeUnit.MICROSECONDS.toNanos(50));
    }

    /** Starts to send or receive at once, but counts only from the start time on. */
    private static Window window(final IntSupplier work, final long startNs, final long durationNs) {
        final IdleStrategy idle = idleStrategy();
        final long cpuBeforeNs = THREADS.getCurrentThreadCpuTime();
        while (System.nanoTime() - startNs < 0) {
            idle.idle(work.getAsInt());
        }
        final long allocatedBefore = THREADS.getCurrentThreadAllocatedBytes();
        final long beginNs = System.nanoTime();
        long frames = 0;
        long elapsedNs;
        do {
            final int count = work.getAsInt();
            idle.idle(count);
            frames += count;
            elapsedNs = System.nanoTime() - beginNs;
        } while (elapsedNs < durationNs);
        return new Window(
                frames,
                elapsedNs,
                THREADS.getCurrentThreadAllocatedBytes() - allocatedBefore,
                THREADS.getCurrentThreadCpuTime() - cpuBeforeNs);
    }
}
