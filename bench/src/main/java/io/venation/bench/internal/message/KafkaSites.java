package io.venation.bench.internal.message;

import io.venation.bench.internal.wan.EmulatedLine;
import io.venation.bench.internal.wan.EmulatedLine.Command;
import io.venation.bench.internal.wan.EmulatedLine.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs a Kafka broker at each end of a line, and a client with Zstandard beside the first one. All end with the line. One thread. */
final class KafkaSites {
    private final Command client;
    private final String version;
    private final int batchLength;
    private int turnCount;

    /** Starts the processes. The input is that of {@link Lines#of}. */
    KafkaSites(final EmulatedLine line, final Path folder, final Path lib, final int batchLength, final String input)
            throws IOException, InterruptedException {
        this.batchLength = batchLength;
        final Command first = startBroker(line, Site.A, folder, lib);
        startBroker(line, Site.B, folder, lib).awaitOutput();
        first.awaitOutput();
        version = Files.readString(first.out()).strip();
        client = line.start(
                Site.A,
                "Kafka's client",
                KafkaCluster.command(
                        lib,
                        KafkaCluster.program("KafkaLog.java"),
                        address(Site.A),
                        Integer.toString(batchLength),
                        input));
        client.awaitOutput();
    }

    private static Command startBroker(final EmulatedLine line, final Site site, final Path folder, final Path lib)
            throws IOException, InterruptedException {
        line.setCongestionControl(site, "bbr");
        return line.start(
                site,
                "Kafka's broker " + site,
                KafkaCluster.command(
                        lib,
                        KafkaCluster.program("KafkaBroker.java"),
                        site == Site.A ? "0" : "1",
                        address(site),
                        Site.A.address() + ":9093",
                        folder.resolve("broker-" + site).toString()));
    }

    private static String address(final Site site) {
        return site.address() + ":9092";
    }

    /** Calls {@link MessageLog#turn} in the client. */
    double turn(final long durationNs, final long byteLimit) throws IOException, InterruptedException {
        client.tell("0 " + durationNs + " " + byteLimit);
        turnCount++;
        return Double.parseDouble(client.awaitLines(1 + turnCount).getLast());
    }

    @Override
    public String toString() {
        return "Kafka " + version + ": a broker at each site, zstd at level 1, batch.size=" + batchLength
                + ", until the high watermark, BBR, no TLS, no fsync";
    }
}
