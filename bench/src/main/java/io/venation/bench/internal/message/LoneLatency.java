package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.BenchOutput;
import io.venation.bench.internal.measure.Rounds;
import io.venation.cli.internal.process.Interruption;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/** Measures a lone message from its offer until a second site has it on disk, in turns with plain fsyncs on that disk. */
public final class LoneLatency {
    private static final int WARM_UP_FACTOR = 5;
    private static final long SHORTEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long LONGEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(3);

    @FunctionalInterface
    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    private LoneLatency() {}

    /** Measures rounds of {@code count} messages in an empty folder. */
    public static void measure(final Path folder, final int rounds, final int count, final BenchOutput output)
            throws IOException, InterruptedException, ExecutionException {
        final RatioTable figures = new RatioTable();
        final Payload payload = new Payload(Payload.TYPICAL_LENGTH);
        final ByteBuffer bytes = ByteBuffer.allocateDirect(Payload.TYPICAL_LENGTH);
        try (LinkSites sites = new LinkSites(folder.resolve("link"), 1);
                FileChannel file = FileChannel.open(
                        folder.resolve("fsync"), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            sites.start();
            try (LinkLog log = sites.openLog(0)) {
                final Step message = () -> {
                    log.appendNext(payload);
                    log.awaitAcknowledged();
                };
                for (int i = 0; i < WARM_UP_FACTOR * count; i++) {
                    Interruption.require();
                    message.run();
                }
                Rounds.run(0, rounds, _ -> {
                    turn(figures, RatioTable.VENATION, count, message);
                    log.readBack();
                    turn(figures, "fsync-append", count, () -> {
                        file.write(bytes.clear());
                        file.force(false);
                    });
                    turn(figures, "fsync-overwrite", count, () -> {
                        file.write(bytes.clear(), 0);
                        file.force(false);
                    });
                });
            }
        }
        figures.print(
                output,
                "lone: from offer to replicated=1, loopback, encrypted, journals on "
                        + Files.getFileStore(folder).type());
    }

    private static void turn(final RatioTable figures, final String variant, final int count, final Step step)
            throws IOException, InterruptedException {
        final Histogram timesNs = new Histogram(3);
        final SplittableRandom random = new SplittableRandom(count);
        for (int i = 0; i < count; i++) {
            Interruption.require();
            // Without a random pause, each message would meet the sleeping threads in the same phase.
            LockSupport.parkNanos(random.nextLong(SHORTEST_PAUSE_NS, LONGEST_PAUSE_NS));
            final long startNs = System.nanoTime();
            step.run();
            timesNs.recordValue(System.nanoTime() - startNs);
        }
        figures.add("lone-p50", Payload.TYPICAL_LENGTH, variant, timesNs.getValueAtPercentile(50) / 1e6, "ms");
        figures.add("lone-p99", Payload.TYPICAL_LENGTH, variant, timesNs.getValueAtPercentile(99) / 1e6, "ms");
    }
}
