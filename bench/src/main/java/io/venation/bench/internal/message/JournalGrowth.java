package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.BenchOutput;
import io.venation.bench.internal.measure.MemberProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;

/** Compares opening, seeking and memory of two journals, of which one is ten times as long. Each journal has its own JVM. */
final class JournalGrowth {
    private static final int LENGTH = Payload.TYPICAL_LENGTH;
    private static final List<String> VARIANTS = List.of("ten times as long", "short");

    private JournalGrowth() {}

    static void measure(final Plan plan, final BenchOutput output)
            throws IOException, InterruptedException, ExecutionException {
        final long shortCount = plan.byteLimit() / 4 / LENGTH;
        try (MemberProcesses processes = new MemberProcesses(plan.folder(), JournalProbe.class.getName())) {
            for (final long count : List.of(10 * shortCount, shortCount)) {
                final Path directory = plan.folder().resolve("journal-" + count);
                try (LinkLog log = LinkLog.durable(directory)) {
                    log.turn(LENGTH, Long.MAX_VALUE, count * LENGTH);
                }
                processes.start(directory.toString(), Long.toString(count));
                processes.awaitLine(processes.count() - 1);
            }
            plan.repeat(figures -> {
                        for (int i = 0; i < VARIANTS.size(); i++) {
                            final double[] values = Requests.numbers(processes.ask(i, ""));
                            figures.add("open", LENGTH, VARIANTS.get(i), values[0] / 1e3, "us");
                            figures.add("seek-number", LENGTH, VARIANTS.get(i), values[1] / 1e3, "us");
                            figures.add("seek-time", LENGTH, VARIANTS.get(i), values[2] / 1e3, "us");
                            figures.add("journal-heap", LENGTH, VARIANTS.get(i), values[3] / 1e6, "MB");
                            figures.add(
                                    "journal-memory", LENGTH, VARIANTS.get(i), processes.residentBytes(i) / 1e6, "MB");
                        }
                    })
                    .print(
                            output,
                            String.format(
                                    Locale.ROOT,
                                    "Journals of %,d and %,d messages, in the page cache",
                                    10 * shortCount,
                                    shortCount));
        }
    }
}
