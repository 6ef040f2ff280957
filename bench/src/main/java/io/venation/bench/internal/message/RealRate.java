package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.BenchOutput;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.wan.EmulatedLine;
import io.venation.cli.internal.process.Console;
import io.venation.link.Compression;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;

/**
 * Measures the rate at which a second site gets real messages: compressed, plain, and through Kafka. Random bytes of the same lengths show
 * the cost of a useless compression.
 *
 * @param input            see {@link Lines#of}.
 * @param kafkaLib         contains Kafka's jars; null to measure only the link.
 * @param kafkaBatchLength {@code batch.size} of the producer.
 */
record RealRate(BridgePath path, String input, Path kafkaLib, int kafkaBatchLength) {
    private static final String COMPRESSED = "venation-zstd";
    /** A turn on a WAN writes so many times its capacity if the messages are compressed, because the writer does not wait for the WAN. */
    private static final int USUAL_RATIO = 8;

    void measure(final Plan shared, final BenchOutput output, final Console console)
            throws IOException, InterruptedException, ExecutionException {
        final Path emulator = path.prepare(shared.folder(), null, console);
        if (emulator == null) {
            return;
        }
        final Plan plan = shared.longer(10, 10);
        final Lines lines = Lines.of(input);
        final Lines random = lines.randomized();
        final int length = lines.meanLength();
        final long turnNs = plan.turnNs();
        final long plainBytes = Math.min(plan.byteLimit(), path.capacityBytes(turnNs));
        final long textBytes = Math.min(plan.byteLimit(), USUAL_RATIO * plainBytes);
        // With acks=1, Kafka's producer does not wait for a WAN. Its turn ends when the second broker has all records.
        final KafkaSites.Client client = new KafkaSites.Client("1", "zstd", kafkaBatchLength, 1, input);
        try (EmulatedLine line = path.open(emulator, plan.folder(), 1)) {
            final KafkaSites kafka =
                    kafkaLib == null ? null : KafkaSites.ofKafka(line, plan.folder(), kafkaLib, client);
            final LineSites sites =
                    new LineSites(line, Files.createDirectory(plan.folder().resolve("link")), 2 * plan.byteLimit());
            try (LinkLog compressed = sites.openLog(Compression.ZSTD);
                    LinkLog plain = sites.openLog(Compression.NONE)) {
                plan.repeat(figures -> {
                            final Turn add = (what, variant, rate) -> {
                                figures.add(what, length, variant, rate, RatioTable.RATE);
                                Machine.settle();
                            };
                            add.add(path.name(), COMPRESSED, compressed.turn(lines, turnNs, textBytes));
                            if (kafka != null) {
                                add.add(path.name(), "peer:kafka-zstd", kafka.turn(turnNs, textBytes));
                            }
                            add.add(path.name(), RatioTable.VENATION, plain.turn(lines, turnNs, plainBytes));
                            add.add(path.name() + "-random", COMPRESSED, compressed.turn(random, turnNs, plainBytes));
                            add.add(
                                    path.name() + "-random",
                                    RatioTable.VENATION,
                                    plain.turn(random, turnNs, plainBytes));
                        })
                        .print(
                                output,
                                path + ". "
                                        + (input.isEmpty()
                                                ? "Generated JSON"
                                                : "Lines of " + Path.of(input).getFileName())
                                        + ". Venation: encrypted, fsync at both sites"
                                        + (kafka == null
                                                ? ""
                                                : ". " + kafka + ", " + client + ", until the high watermark"));
            }
        }
    }

    /** Records the result of a turn. */
    @FunctionalInterface
    private interface Turn {
        void add(String what, String variant, double rate) throws IOException, InterruptedException;
    }
}
