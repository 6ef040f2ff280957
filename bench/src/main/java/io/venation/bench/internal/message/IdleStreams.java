package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.BenchOutput;
import io.venation.cli.internal.process.Interruption;
import java.io.IOException;
import java.util.concurrent.ExecutionException;

/** Compares the cost of a link with many idle streams with that of a link with one. Both links run at the same time. */
final class IdleStreams {
    /** The system counts processor time in steps of 10 ms. */
    private static final int TURN_FACTOR = 10;
    /** The JVMs are slow to compile code that runs rarely. */
    private static final int WARM_UP_FACTOR = 5;

    private IdleStreams() {}

    static void measure(final Plan shared, final BenchOutput output, final int streamCount)
            throws IOException, InterruptedException, ExecutionException {
        final Plan plan = shared.longer(TURN_FACTOR, WARM_UP_FACTOR);
        try (LinkSites many = new LinkSites(plan.folder().resolve("many"), streamCount);
                LinkSites one = new LinkSites(plan.folder().resolve("one"), 1)) {
            start(one);
            start(many);
            plan.repeat(figures -> {
                        final long startNs = System.nanoTime();
                        final long manyNs = many.processorNs();
                        final long oneNs = one.processorNs();
                        while (System.nanoTime() - startNs < plan.turnNs()) {
                            Interruption.require();
                            Thread.sleep(100);
                        }
                        add(figures, streamCount + " streams", many, manyNs, startNs);
                        add(figures, "1 stream", one, oneNs, startNs);
                        many.requireConnected();
                        one.requireConnected();
                    })
                    .print(output, "Source and sink together, encrypted, after one message on each stream");
        }
    }

    private static void start(final LinkSites sites) throws IOException, InterruptedException, ExecutionException {
        sites.start();
        for (int i = 0; i < sites.streamCount(); i++) {
            try (LinkLog log = sites.openLog(i)) {
                log.writeLone(Payload.TYPICAL_LENGTH, 1);
            }
        }
    }

    private static void add(
            final RatioTable figures,
            final String variant,
            final LinkSites sites,
            final long usedNs,
            final long startNs)
            throws IOException {
        final double percent = 100.0 * (sites.processorNs() - usedNs) / (System.nanoTime() - startNs);
        figures.add("idle-processor", Payload.TYPICAL_LENGTH, variant, percent, "% of a core");
        figures.add("idle-memory", Payload.TYPICAL_LENGTH, variant, sites.residentBytes() / 1e6, "MB");
    }
}
