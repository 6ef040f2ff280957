package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.BenchOutput;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.wan.EmulatedLine;
import io.venation.cli.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;

/**
 * Compares {@code link run --kafka} with Kafka, through the same client. On a WAN, the producer compresses, and the delay counts. On a clean
 * path, the memory counts.
 *
 * @param input       see {@link Lines#of}.
 * @param kafkaLib    contains Kafka's jars; null to measure only the link.
 * @param batchLength {@code batch.size} of the producer at full load.
 * @param clientCount for the memory.
 */
record KafkaClients(BridgePath path, String input, Path kafkaLib, int batchLength, int clientCount) {
    private static final int STEADY_RATE = 1_000;
    private static final int USUAL_RATIO = 8;

    void measure(final Plan shared, final BenchOutput output, final Console console)
            throws IOException, InterruptedException, ExecutionException {
        final Path emulator = path.prepare(shared.folder(), null, console);
        if (emulator == null) {
            return;
        }
        final Plan plan = shared.longer(10, 15);
        final int length = Lines.of(input).meanLength();
        final boolean isWan = path.wan() != null;
        final long byteLimit =
                isWan ? Math.min(plan.byteLimit(), USUAL_RATIO * path.capacityBytes(plan.turnNs())) : plan.byteLimit();
        final KafkaSites.Client client = new KafkaSites.Client("all", isWan ? "zstd" : "none", batchLength, input);
        try (EmulatedLine line = path.open(emulator, plan.folder(), 1)) {
            final SequencedMap<String, KafkaSites> systems = new LinkedHashMap<>();
            systems.put(
                    RatioTable.VENATION,
                    KafkaSites.ofLink(
                            line, Files.createDirectory(plan.folder().resolve("link")), 2 * plan.byteLimit(), client));
            if (kafkaLib != null) {
                systems.put("peer:kafka", KafkaSites.ofKafka(line, plan.folder(), kafkaLib, client));
            }
            plan.repeat(figures -> {
                        for (final Map.Entry<String, KafkaSites> system : systems.entrySet()) {
                            Machine.settle();
                            figures.add(
                                    path.name(),
                                    length,
                                    system.getKey(),
                                    system.getValue().turn(plan.turnNs(), byteLimit),
                                    RatioTable.RATE);
                            Machine.settle();
                            if (isWan) {
                                final double[] delays = system.getValue().delays(STEADY_RATE, plan.turnNs());
                                figures.add(path.name() + "-p50", length, system.getKey(), delays[0], "ms");
                                figures.add(path.name() + "-p99", length, system.getKey(), delays[1], "ms");
                            } else {
                                final long bytes = system.getValue().residentBytes(clientCount, plan.turnNs());
                                figures.add(path.name() + "-memory", length, system.getKey(), bytes / 1e6, "MB");
                            }
                        }
                    })
                    .print(
                            output,
                            path + ". " + client + ". "
                                    + (isWan
                                            ? "Delay at " + STEADY_RATE + "/s with the client's defaults. "
                                            : "Memory with " + clientCount + " clients. ")
                                    + systems.values().stream()
                                            .map(KafkaSites::toString)
                                            .collect(Collectors.joining(". ")));
        }
    }
}
