package io.venation.bench.internal.message;

import io.venation.bench.internal.lan.Build;
import io.venation.bench.internal.measure.BenchOutput;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.wan.EmulatedLine;
import io.venation.cli.internal.process.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;

/**
 * Compares {@code link run --kafka} with Kafka, through the same client. On a WAN, the producer compresses, and the delay counts. On a clean
 * path, the memory counts. Topics with several partitions have only their rate, or their cost at rest.
 *
 * @param input       see {@link Lines#of}.
 * @param kafkaLib    contains Kafka's jars; null to measure only the link.
 * @param otherLib    contains the jars of another build of Venation, or is null.
 * @param batchLength {@code batch.size} of the producer at full load.
 * @param brokerBatchLength the same at Kafka.
 * @param clientCount for the memory.
 */
record KafkaClients(
        BridgePath path,
        String input,
        Path kafkaLib,
        Path otherLib,
        int batchLength,
        int brokerBatchLength,
        int clientCount) {
    /** A broker answers one request of a connection for each round trip to its follower, so only long batches fill a WAN. */
    static final int WAN_BATCH_LENGTH = 16 << 20;

    private static final int STEADY_RATE = 1_000;
    private static final int USUAL_RATIO = 8;

    /** Gives one system its turn. */
    @FunctionalInterface
    private interface Turn {
        void run(String name, KafkaSites system, RatioTable figures) throws IOException, InterruptedException;
    }

    void measure(final Plan shared, final int partitionCount, final BenchOutput output, final Console console)
            throws IOException, InterruptedException, ExecutionException {
        final Plan plan = shared.longer(10, 15);
        final int length = Lines.of(input).meanLength();
        final boolean isWan = path.wan() != null;
        final long byteLimit =
                isWan ? Math.min(plan.byteLimit(), USUAL_RATIO * path.capacityBytes(plan.turnNs())) : plan.byteLimit();
        final String setting = isWan
                ? "Delay at " + STEADY_RATE
                        + "/s, at Kafka with one request in flight, batch.size=524288 and linger.ms=0. "
                : partitionCount == 1 ? "Memory with " + clientCount + " clients. " : "";
        compare(plan, partitionCount, setting, output, console, (name, system, figures) -> {
            Machine.settle();
            figures.add(path.name(), length, name, system.turn(plan.turnNs(), byteLimit), RatioTable.RATE);
            Machine.settle();
            if (isWan) {
                final double[] delays = system.delays(STEADY_RATE, plan.turnNs());
                figures.add(path.name() + "-p50", length, name, delays[0], "ms");
                figures.add(path.name() + "-p99", length, name, delays[1], "ms");
            } else if (partitionCount == 1) {
                figures.add(
                        path.name() + "-memory",
                        length,
                        name,
                        system.residentBytes(clientCount, plan.turnNs()) / 1e6,
                        "MB");
            }
        });
    }

    /** Measures the first site, after a record in each partition. */
    void measureRest(final Plan shared, final int partitionCount, final BenchOutput output, final Console console)
            throws IOException, InterruptedException, ExecutionException {
        final Plan plan = shared.longer(25, 30);
        final int length = Lines.of(input).meanLength();
        final Set<String> written = new HashSet<>();
        compare(plan, partitionCount, "One consumer waits. ", output, console, (name, system, figures) -> {
            if (written.add(name)) {
                system.turn(Long.MAX_VALUE, (long) partitionCount * length);
            }
            final KafkaSites.Rest rest = system.rest(partitionCount, plan.turnNs());
            figures.add(path.name() + "-threads", length, name, (double) rest.threadCount(), "threads");
            figures.add(path.name() + "-memory", length, name, rest.residentBytes() / 1e6, "MB");
            figures.add(path.name() + "-processor", length, name, 100 * rest.coreShare(), "% of a core");
        });
    }

    private void compare(
            final Plan plan,
            final int partitionCount,
            final String setting,
            final BenchOutput output,
            final Console console,
            final Turn turn)
            throws IOException, InterruptedException, ExecutionException {
        final Path emulator = path.prepare(plan.folder(), null, console);
        if (emulator == null) {
            return;
        }
        final KafkaSites.Client client =
                new KafkaSites.Client("all", path.wan() == null ? "none" : "zstd", batchLength, partitionCount, input);
        final List<Build> builds = otherLib == null || partitionCount > 1
                ? List.of(Build.current())
                : List.of(Build.current(), Build.other(otherLib));
        try (EmulatedLine line = path.open(emulator, plan.folder(), 1)) {
            final SequencedMap<String, KafkaSites> systems = new LinkedHashMap<>();
            for (final Build build : builds) {
                final Path folder = Files.createDirectory(plan.folder().resolve("link-" + systems.size()));
                systems.put(build.name(), KafkaSites.ofLink(line, build, folder, 2 * plan.byteLimit(), client));
            }
            if (kafkaLib != null) {
                systems.put(
                        "peer:kafka",
                        KafkaSites.ofKafka(
                                line,
                                plan.folder(),
                                kafkaLib,
                                new KafkaSites.Client(
                                        client.acks(), client.codec(), brokerBatchLength, partitionCount, input)));
            }
            plan.repeat(figures -> {
                        for (final Map.Entry<String, KafkaSites> system : systems.entrySet()) {
                            turn.run(system.getKey(), system.getValue(), figures);
                        }
                    })
                    .print(
                            output,
                            path + ". " + client + ". " + setting
                                    + systems.values().stream()
                                            .map(KafkaSites::toString)
                                            .distinct()
                                            .collect(Collectors.joining(". ")));
        }
    }
}
