package io.venation.bench.internal.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.aeron.LatticePlane;
import io.venation.aeron.PlaneContext;
import io.venation.bench.internal.measure.Check;
import io.venation.bench.internal.measure.Datagrams;
import io.venation.bench.internal.measure.Figures;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.MemberProcesses;
import io.venation.bench.internal.measure.RoundsCommand;
import io.venation.bench.internal.measure.Spread;
import io.venation.bench.internal.stream.AeronWays;
import io.venation.bench.internal.stream.PingPong;
import io.venation.cli.Interruption;
import io.venation.cli.ReservedPorts;
import io.venation.cli.internal.text.NodeReport;
import io.venation.host.NodeClient;
import io.venation.host.NodeDirectory;
import io.venation.nativehash.ProcessDirectory;
import io.venation.overlay.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Measures a broadcast to five nodes, and the cost of an idle node: {@code venation bench nodes}. */
@Command(
        name = "nodes",
        description = "Measure a broadcast to five nodes beside raw Aeron, and what an idle node costs. Needs Linux.",
        footer = {
            "",
            "Each node is a process of `venation node start`, but without the launcher's cache of classes. The nodes take turns to send a message. Its time ends when the"
                    + " origin has checked the signatures of all five. Then four more nodes join, so that each has eight"
                    + " neighbours, and all are idle. Their traffic is that of the loopback interface, so stop other programs"
                    + " that use it."
        })
public final class BenchNodesCommand extends RoundsCommand {
    private static final int BROADCAST_NODE_COUNT = 5;
    private static final int IDLE_NODE_COUNT = 9;
    private static final int DEADLINE_MS = 30_000;
    /** Each node then sends fewer than the 20 messages per second that the others allow. */
    private static final long PAUSE_MS = 10;

    private static final int ROUND_TRIPS_PER_SECOND = 10_000;
    private static final long POLL_MS = 50;
    private static final long JOIN_NS = TimeUnit.MINUTES.toNanos(2);
    private static final Path LOOPBACK_BYTES = Path.of("/sys/class/net/lo/statistics/tx_bytes");

    @Option(
            names = "--messages",
            paramLabel = "N",
            defaultValue = "200",
            description = "Messages in each round (default ${DEFAULT-VALUE}).")
    private int messageCount;

    @Option(
            names = "--warm-up",
            paramLabel = "N",
            defaultValue = "3000",
            description = "Unmeasured messages before the rounds (default ${DEFAULT-VALUE}).")
    private int warmUpCount;

    @Option(
            names = "--idle",
            paramLabel = "SECONDS",
            defaultValue = "30",
            description =
                    "Duration of the idle measurement, after an equal wait (default ${DEFAULT-VALUE}); 0 for none.")
    private int idleSeconds;

    private final List<NodeClient> clients = new ArrayList<>();
    private Path folder;
    private int port;
    private int sentCount;

    /** Called by picocli. */
    public BenchNodesCommand() {
        super(5);
    }

    @Override
    protected void run() throws IOException, InterruptedException, ExecutionException {
        requireAtLeast("--messages", messageCount, 1);
        requireAtLeast("--rounds", rounds, 1);
        requireAtLeast("--warm-up", warmUpCount, 0);
        requireAtLeast("--idle", idleSeconds, 0);
        output.line("%s", Machine.describe());
        output.line(
                "raw Aeron: %s",
                Datagrams.describe(Datagrams.loopbackMtu(new PlaneContext()), "not encrypted; the nodes use TLS"));
        Interruption.defer();
        try (ProcessDirectory directory = ProcessDirectory.create(Path.of(System.getProperty("java.io.tmpdir")));
                ReservedPorts ports = new ReservedPorts(0);
                MemberProcesses nodes = new MemberProcesses(directory.path(), "io.venation.cli.VenationMain")) {
            folder = directory.path();
            port = ports.first();
            grow(nodes, BROADCAST_NODE_COUNT);
            measureBroadcast();
            if (idleSeconds > 0) {
                grow(nodes, IDLE_NODE_COUNT);
                CloseHelper.closeAll(clients); // their heartbeats do not belong to the nodes
                measureIdle(nodes);
            }
        } finally {
            CloseHelper.quietCloseAll(clients);
        }
    }

    private void requireAtLeast(final String option, final int value, final int least) {
        if (value < least) {
            throw new ParameterException(spec.commandLine(), option + "=" + value + ": must be at least " + least);
        }
    }

    private NodeDirectory directory(final int node) {
        return NodeDirectory.withoutPassword(folder.resolve("node-" + node));
    }

    /** Starts nodes until {@code count} of them run, and waits until they know each other. */
    private void grow(final MemberProcesses nodes, final int count) throws IOException, InterruptedException {
        for (int node = nodes.count(); node < count; node++) {
            final NodeDirectory directory = directory(node);
            final String address = MemberProcesses.host(node) + ":" + port;
            final List<String> words = new ArrayList<>(
                    List.of("node", "start", "--dir=" + directory.path(), "--listen=" + address, "--page=0"));
            if (node > 0) {
                final long endMs = System.currentTimeMillis() + TimeUnit.HOURS.toMillis(1);
                words.add("--join=" + directory(0).invite(endMs).line());
            }
            nodes.start(words.toArray(String[]::new));
            nodes.awaitReport(node, " runs at ");
            directory.trustSelf();
            clients.add(NodeClient.connect(address, null, directory.keys()));
        }
        final long startNs = System.nanoTime();
        for (final NodeClient client : clients) {
            while (aliveCount(client) < count) {
                Check.that(System.nanoTime() - startNs < JOIN_NS, "the nodes have not found each other in two minutes");
                Interruption.require();
                Thread.sleep(POLL_MS);
            }
        }
    }

    private static long aliveCount(final NodeClient client) throws IOException {
        return NodeReport.of(client).nodes().stream()
                .filter(node -> node.state() == Member.State.ALIVE)
                .count();
    }

    private void measureBroadcast() throws IOException, InterruptedException, ExecutionException {
        final double firstMs = medianMs();
        row("tell, first messages", "p50_ms", firstMs, "%.2f ms");
        for (int i = 0; i < warmUpCount; i++) {
            tellMs();
        }
        final Figures<String> ms = new Figures<>();
        ms.measure(0, rounds, _ -> {
            ms.add("tell", medianMs());
            try (LatticePlane plane = LatticePlane.launch()) { // its driver must not run beside the nodes
                final long roundTripNs = new PingPong(AeronWays.loopback(), AeronWays.loopback())
                        .measure(
                                plane,
                                PingPong.Variant.RAW,
                                ROUND_TRIPS_PER_SECOND,
                                TimeUnit.MILLISECONDS.toNanos(PAUSE_MS * messageCount / 2))
                        .getValueAtPercentile(50);
                ms.add("five raw Aeron round trips", BROADCAST_NODE_COUNT * roundTripNs / 1e6);
            }
        });
        ms.forEach((variant, figure) -> row(variant, figure.spread()));
    }

    private double medianMs() throws IOException, InterruptedException {
        final double[] ms = new double[messageCount];
        for (int i = 0; i < ms.length; i++) {
            Thread.sleep(PAUSE_MS);
            ms[i] = tellMs();
        }
        return Spread.of(ms).median();
    }

    private double tellMs() throws IOException {
        Interruption.require();
        final NodeClient.Delivery delivery = clients.get(sentCount % BROADCAST_NODE_COUNT)
                .tell(("message " + sentCount++).getBytes(UTF_8), DEADLINE_MS);
        Check.that(
                delivery.deliveredCount() == BROADCAST_NODE_COUNT,
                "a message has reached " + delivery.deliveredCount() + " of " + BROADCAST_NODE_COUNT + " nodes");
        return delivery.durationNs() / 1e6;
    }

    /** Measures the average processor time and traffic of all nodes, and the shared memory of the first one. */
    private void measureIdle(final MemberProcesses nodes) throws IOException, InterruptedException {
        nodes.waitIdle(idleSeconds);
        final long startNs = System.nanoTime();
        final long earlierNs = processorNs(nodes);
        final long earlierBytes = loopbackBytes();
        nodes.waitIdle(idleSeconds);
        final double nodeNs = (double) IDLE_NODE_COUNT * (System.nanoTime() - startNs);
        row("idle node, processor", "percent", 100 * (processorNs(nodes) - earlierNs) / nodeNs, "%.2f %% of a core");
        final double dayBytes = (loopbackBytes() - earlierBytes) / nodeNs * TimeUnit.DAYS.toNanos(1);
        row("idle node, sent", "gb_per_day", dayBytes / 1e9, "%.2f GB per day, with all headers");
        row("idle node, shared memory", "mib", nodes.sharedBytes(0) / (double) (1 << 20), "%.1f MiB");
    }

    private static long processorNs(final MemberProcesses nodes) {
        long sumNs = 0;
        for (int node = 0; node < nodes.count(); node++) {
            sumNs += nodes.processorNs(node);
        }
        return sumNs;
    }

    private static long loopbackBytes() throws IOException {
        return Long.parseLong(Files.readString(LOOPBACK_BYTES).strip());
    }

    private void row(final String variant, final Spread ms) {
        record Row(double p50Ms, double p50MsLow, double p50MsHigh) {}
        output.line("%-28s %.2f ms (%.2f..%.2f)", variant, ms.median(), ms.low(), ms.high());
        output.row("nodes", variant, new Row(ms.median(), ms.low(), ms.high()));
    }

    private void row(final String variant, final String key, final double value, final String format) {
        output.line("%-28s " + format, variant, value);
        output.row("nodes", variant, Map.of(key, value));
    }
}
