package io.venation.bench.internal.message;

import io.venation.aeron.LatticePlane;
import io.venation.aeron.MessagePublication;
import io.venation.aeron.MessageSubscription;
import io.venation.bench.internal.measure.BenchOutput;
import io.venation.bench.internal.measure.MemberProcesses;
import io.venation.message.MessageHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * Measures the one-way delay of a shared publication over IPC, at a fixed rate and from the planned time of each message. Each build has its
 * own JVM, in which both threads spin. So {@link #main} must also run on the jars of another build.
 */
final class IpcDelay {
    private static final int PER_SECOND = 100_000;
    private static final List<String> PERCENTILES = List.of("50", "90", "99");

    private IpcDelay() {}

    /** Measures. The folder contains the jars of another build, or is null. */
    static void measure(final Plan plan, final BenchOutput output, final Path otherLib)
            throws IOException, InterruptedException, ExecutionException {
        final List<String> variants = new ArrayList<>(List.of(RatioTable.VENATION));
        try (MemberProcesses processes = new MemberProcesses(plan.folder(), IpcDelay.class.getName())) {
            processes.start();
            if (otherLib != null) {
                processes.startCommand(ClassPath.ofOtherBuild(otherLib, IpcDelay.class));
                variants.add("other build");
            }
            for (int i = 0; i < variants.size(); i++) {
                processes.awaitLine(i);
            }
            plan.longer(2, 3)
                    .repeat(figures -> {
                        for (int i = 0; i < variants.size(); i++) {
                            final double[] delaysNs =
                                    Requests.numbers(processes.ask(i, Long.toString(2 * plan.turnNs())));
                            for (int k = 0; k < delaysNs.length; k++) {
                                figures.add(
                                        "ipc-delay-p" + PERCENTILES.get(k),
                                        Payload.TYPICAL_LENGTH,
                                        variants.get(i),
                                        delaysNs[k] / 1e3,
                                        "us");
                            }
                        }
                    })
                    .print(
                            output,
                            "IPC, one way at 100,000/s" + (otherLib == null ? "" : ". Other build: " + otherLib));
        }
    }

    /** Answers a duration with the percentiles, all in ns. */
    public static void main(final String[] args) throws IOException, InterruptedException, ExecutionException {
        try (LatticePlane plane = LatticePlane.launch()) {
            final MessageSubscription in = plane.addMessageSubscription("aeron:ipc", 1);
            final MessagePublication out = plane.addMessagePublication("aeron:ipc", 1);
            while (!out.isConnected() || !in.isConnected()) {
                Thread.onSpinWait();
            }
            Requests.serve(request -> {
                final Histogram delays = turn(out, in, Long.parseLong(request));
                return String.join(
                        " ",
                        PERCENTILES.stream()
                                .map(text -> Long.toString(delays.getValueAtPercentile(Double.parseDouble(text))))
                                .toList());
            });
        }
    }

    private static Histogram turn(final MessagePublication out, final MessageSubscription in, final long durationNs)
            throws InterruptedException, ExecutionException {
        final long stepNs = TimeUnit.SECONDS.toNanos(1) / PER_SECOND;
        final long count = Math.max(1, durationNs / stepNs);
        final FutureTask<Void> sending = new FutureTask<>(() -> send(out, count, stepNs), null);
        final Payload expected = new Payload(Payload.TYPICAL_LENGTH);
        final Histogram delays = new Histogram(TimeUnit.MINUTES.toNanos(10), 3);
        final MessageHandler handler = (buffer, offset, length, _) -> {
            final long dueNs = buffer.getLong(offset);
            delays.recordValue(System.nanoTime() - dueNs);
            expected.checkSample(dueNs, buffer, offset, length);
        };
        Thread.ofPlatform().daemon().name("sender").start(sending);
        while (delays.getTotalCount() < count) {
            if (in.poll(handler, 256) == 0 && sending.isDone()) {
                sending.get(); // throws if the sender has failed
            }
        }
        return delays;
    }

    private static void send(final MessagePublication out, final long count, final long stepNs) {
        final Payload payload = new Payload(Payload.TYPICAL_LENGTH);
        final long startNs = System.nanoTime();
        for (long i = 0; i < count; i++) {
            final long dueNs = startNs + i * stepNs;
            while (System.nanoTime() - dueNs < 0
                    || !Progress.isAccepted(out.offer(payload.numbered(dueNs), 0, Payload.TYPICAL_LENGTH))) {
                Thread.onSpinWait();
            }
        }
    }
}
