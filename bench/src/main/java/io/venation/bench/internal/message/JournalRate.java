package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.BenchOutput;
import io.venation.bench.internal.measure.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.agrona.IoUtil;

/** Compares the rate of a durable journal with that of Chronicle Queue. Each turn has new files. */
final class JournalRate {
    private JournalRate() {}

    static void measure(final Plan plan, final BenchOutput output)
            throws IOException, InterruptedException, ExecutionException {
        final Path directory = plan.folder().resolve("log");
        plan.repeat(figures -> {
                    for (final int length : plan.lengths()) {
                        for (final String variant : List.of(RatioTable.VENATION, "peer:chronicle-queue")) {
                            Machine.settle();
                            try (MessageLog log = variant.equals(RatioTable.VENATION)
                                    ? LinkLog.durable(directory)
                                    : new ChronicleLog(directory)) {
                                figures.add(
                                        "journal",
                                        length,
                                        variant,
                                        log.turn(length, plan.turnNs(), plan.byteLimit()),
                                        RatioTable.RATE);
                            }
                            IoUtil.delete(directory.toFile(), false);
                        }
                    }
                })
                .print(
                        output,
                        "One site, on " + Files.getFileStore(plan.folder()).type()
                                + ". Venation: sealed, with fsync. Chronicle Queue: no fsync");
    }
}
