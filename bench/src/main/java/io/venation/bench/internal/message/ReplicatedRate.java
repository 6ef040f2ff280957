package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.BenchOutput;
import io.venation.bench.internal.measure.Datagrams;
import io.venation.bench.internal.measure.Machine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;

/**
 * Compares the rate at which a second site acknowledges messages with that of Kafka.
 *
 * @param mtu              of the link.
 * @param kafkaLib         contains Kafka's jars; null to measure only the link.
 * @param kafkaBatchLength {@code batch.size} of the producer.
 */
record ReplicatedRate(int mtu, Path kafkaLib, int kafkaBatchLength) {
    /** The queues between the processes take time to fill and to drain. */
    private static final int TURN_FACTOR = 2;
    /** Six JVMs compile. */
    private static final int WARM_UP_FACTOR = 15;

    void measure(final Plan shared, final BenchOutput output)
            throws IOException, InterruptedException, ExecutionException {
        final Plan plan = shared.longer(TURN_FACTOR, WARM_UP_FACTOR);
        final long keptMegabytes = 2 * plan.byteLimit() / 1_000_000 + 200; // a whole turn must remain for its check
        try (LinkSites sites = new LinkSites(plan.folder().resolve("link"), 1);
                KafkaCluster kafka = new KafkaCluster(plan.folder().resolve("kafka"))) {
            final String peer = kafkaLib == null ? "" : ". " + kafka.start(kafkaLib, kafkaBatchLength);
            sites.start("--mtu=" + mtu, "--keep=" + keptMegabytes + "MB");
            try (LinkLog link = sites.openLog(0)) {
                plan.repeat(figures -> {
                            for (final int length : plan.lengths()) {
                                Machine.settle();
                                figures.add(
                                        "replicated",
                                        length,
                                        RatioTable.VENATION,
                                        link.turn(length, plan.turnNs(), plan.byteLimit()),
                                        RatioTable.RATE);
                                if (kafkaLib != null) {
                                    Machine.settle();
                                    figures.add(
                                            "replicated",
                                            length,
                                            "peer:kafka",
                                            kafka.turn(length, plan.turnNs(), plan.byteLimit()),
                                            RatioTable.RATE);
                                }
                            }
                        })
                        .print(
                                output,
                                "Two sites on loopback. Venation: " + Datagrams.describe(mtu, "encrypted")
                                        + ", fsync at both" + peer);
            }
        }
    }
}
