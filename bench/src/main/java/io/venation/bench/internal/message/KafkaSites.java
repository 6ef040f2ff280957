package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.MemberProcesses;
import io.venation.bench.internal.wan.EmulatedLine;
import io.venation.bench.internal.wan.EmulatedLine.Command;
import io.venation.bench.internal.wan.EmulatedLine.Site;
import io.venation.bench.internal.wan.SiteKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs a server of Kafka's protocol at each end of a line, and a {@link KafkaLog} beside the first one. All end with the line. One thread. */
final class KafkaSites {
    /** The settings of the producer of a turn, and the input of {@link Lines#of}. */
    record Client(String acks, String codec, int batchLength, String input) {
        @Override
        public String toString() {
            return "acks=" + acks + ", compression.type=" + codec + (codec.equals("zstd") ? " at level 1" : "")
                    + ", batch.size=" + batchLength;
        }
    }

    private final List<Command> servers;
    private final String description;
    private final Command client;
    private int answerCount;

    private KafkaSites(final List<Command> servers, final String description, final Command client)
            throws IOException, InterruptedException {
        this.servers = servers;
        this.description = description;
        this.client = client;
        client.awaitOutput();
    }

    /** Starts two brokers, with the jars in a folder. */
    static KafkaSites ofKafka(final EmulatedLine line, final Path folder, final Path lib, final Client client)
            throws IOException, InterruptedException {
        final List<Command> brokers = new ArrayList<>();
        for (final Site site : Site.values()) {
            line.setCongestionControl(site, "bbr");
            brokers.add(line.start(
                    site,
                    "Kafka's broker " + site,
                    KafkaCluster.broker(
                            lib,
                            site == Site.A ? 0 : 1,
                            address(site, false),
                            Site.A.address() + ":9093",
                            folder.resolve("broker-" + site))));
        }
        for (final Command broker : brokers) {
            broker.awaitOutput();
        }
        return new KafkaSites(
                brokers,
                "Kafka " + Files.readString(brokers.getFirst().out()).strip()
                        + ": a broker at each site, BBR, no TLS, no fsync",
                startClient(line, false, client));
    }

    /** Starts {@code link run} at both sites, with its defaults. */
    static KafkaSites ofLink(final EmulatedLine line, final Path folder, final long keptBytes, final Client client)
            throws IOException, InterruptedException {
        final SiteKeys keys = new SiteKeys(folder, false);
        final List<Command> sites = new ArrayList<>();
        for (final Site site : Site.values()) {
            final List<String> words = new ArrayList<>(List.of(
                    "link",
                    "run",
                    Files.createDirectory(folder.resolve(site.name()))
                            .resolve(SiteKeys.STREAM)
                            .toString(),
                    "--listen=" + site.address() + ":20000",
                    "--peer=" + (site == Site.A ? Site.B : Site.A).address() + ":20000",
                    "--kafka=" + address(site, true),
                    "--keep=" + (keptBytes / 1_000_000 + 200) + "MB",
                    keys.option(site)));
            if (site == Site.A) {
                words.add("--create");
            }
            sites.add(line.startVenation(site, words.toArray(String[]::new)));
        }
        sites.getLast().awaitGreeting("connected to the stream");
        return new KafkaSites(
                sites, "Venation: keys between the sites, fsync at both", startClient(line, true, client));
    }

    private static Command startClient(final EmulatedLine line, final boolean isLink, final Client client)
            throws IOException {
        return line.start(
                Site.A,
                "Kafka's client",
                KafkaCluster.client(KafkaLog.arguments(
                        address(Site.A, isLink), isLink, client.acks, client.codec, client.batchLength, client.input)));
    }

    /** Outside loopback, a link would require TLS. Both addresses are local to the client. */
    private static String address(final Site site, final boolean isLink) {
        return isLink ? "127.0.0.1:9094" : site.address() + ":9092";
    }

    private double[] ask(final String request) throws IOException, InterruptedException {
        client.tell(request);
        answerCount++;
        return Requests.numbers(client.awaitLines(1 + answerCount).getLast());
    }

    /** Returns the messages per second, until the high watermark. */
    double turn(final long durationNs, final long byteLimit) throws IOException, InterruptedException {
        return ask("turn 0 " + durationNs + " " + byteLimit)[0];
    }

    /** Returns the median and the 99th percentile of the time until {@code acks=all}, in ms. */
    double[] delays(final int perSecond, final long durationNs) throws IOException, InterruptedException {
        return ask("delay " + perSecond + " " + durationNs);
    }

    /** Returns the resident bytes of the first server, after it has served a number of clients for some time. */
    long residentBytes(final int clientCount, final long durationNs) throws IOException, InterruptedException {
        ask("crowd " + clientCount + " " + durationNs);
        final long bytes = MemberProcesses.memoryBytes(servers.getFirst().process(), "status", "VmRSS:");
        ask("crowd 0 0");
        return bytes;
    }

    @Override
    public String toString() {
        return description;
    }
}
