package io.venation.bench.internal.ledger;

import io.venation.bench.internal.measure.Check;
import io.venation.bench.internal.measure.Datagrams;
import io.venation.bench.internal.measure.Figure;
import io.venation.bench.internal.measure.Figures;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.RoundsCommand;
import io.venation.bench.internal.measure.Spread;
import io.venation.bench.internal.store.TreeWork;
import io.venation.cli.internal.process.Interruption;
import io.venation.cli.internal.trial.ReservedPorts;
import io.venation.host.LowPriority;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.StateProof;
import io.venation.nativehash.internal.ProcessDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.agrona.concurrent.UnsafeBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Measures a ledger with three members: {@code venation bench ledger}. */
@Command(
        name = "ledger",
        description = "Compare a ledger of three members with plain Aeron Cluster and Apache Ratis.",
        footer = {
            "",
            "The members are processes of their own, and a fourth process submits commands of 100 bytes. A majority has each"
                    + " command on disk before its answer. Only Venation encrypts all traffic, and puts several commands into one"
                    + " message. Each round starts all ledgers anew, one after the other. A rate is the median of the rounds.",
            "",
            "With --entries, the command then fills a map. While a client writes, it hands the ledger over to the same members,"
                    + " and then replaces a member with an empty node. At the end, it kills the leader.",
            "",
            "With --trust nobody, the client is one of the four members. A quorum has each command on disk before its answer."
        })
public final class BenchLedgerCommand extends RoundsCommand {
    /** Most commands without an answer. */
    static final int WINDOW = 4_000;

    /** The same for a second measurement. It shows how much the rate depends on this number. */
    private static final int SMALL_WINDOW = 64;

    private static final int KEY_LENGTH = 16;
    private static final long PAUSE_MS = 1_500;
    /** Time after a hand-over in which the members end the old cluster, and delete its log. */
    private static final long CLEAN_UP_NS = TimeUnit.SECONDS.toNanos(2);

    private static final int CHECK_COUNT = 200;
    private static final int TREE_BATCH = 1_000;
    private static final String VENATION = "venation";
    private static final String SMALL_WINDOW_RATE = "commands_per_s_small_window";

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Folder for the logs, which can take several GB (default: the temporary folder).")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "5",
            description = "Duration of each measurement (default ${DEFAULT-VALUE}).")
    private double seconds;

    @Option(
            names = "--warm-up",
            paramLabel = "N",
            defaultValue = "40",
            description =
                    "Seconds of load before the measurements (default ${DEFAULT-VALUE}). The warm-up with receipts takes twice as long."
                            + " If the members share two cores, their JVMs need this time to compile.")
    private int warmUpSeconds;

    @Option(
            names = "--entries",
            paramLabel = "N",
            defaultValue = "0",
            description = "Also measure a map with N entries (default ${DEFAULT-VALUE}: no map).")
    private int entryCount;

    @Option(
            names = "--hand-overs",
            paramLabel = "N",
            defaultValue = "10",
            description =
                    "With --entries, hand-overs of each kind; the result is the median (default ${DEFAULT-VALUE}).")
    private int handOverCount;

    @Option(
            names = "--trust",
            paramLabel = "members|nobody",
            defaultValue = "members",
            description =
                    "With nobody, compare the ledger with one whose four members do not trust each other. Then pause one of"
                            + " them, and kill the leader (default ${DEFAULT-VALUE}).")
    private Epoch.Trust trust;

    @Option(
            names = "--pause",
            paramLabel = "N",
            defaultValue = "60",
            description = "Seconds for which --trust nobody pauses a member (default ${DEFAULT-VALUE}).")
    private int pauseSeconds;

    private final Figures<String> rates = new Figures<>();
    private final Map<String, Histogram> latencies = new HashMap<>();
    private final SplittableRandom random = new SplittableRandom(1);
    private final LedgerLoad load = new LedgerLoad(random);

    /** Called by picocli. */
    public BenchLedgerCommand() {
        super(3);
    }

    /** Starts a ledger whose state machine does nothing. */
    @FunctionalInterface
    private interface Start {
        MeasuredLedger run(Path folder, int port) throws IOException, InterruptedException;
    }

    @Override
    protected void run() throws IOException, InterruptedException {
        if (!(seconds > 0)
                || rounds < 1
                || pauseSeconds < 1
                || handOverCount < 1
                || warmUpSeconds < 0
                || entryCount < 0) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--seconds must be above 0, --rounds, --hand-overs and --pause at least 1, --warm-up and --entries at least 0");
        }
        output.line("%s", Machine.describe());
        output.line(
                "Aeron Cluster: %s",
                Datagrams.describe(Datagrams.CLUSTER_MTU, "encrypted except in peer:aeron-cluster"));
        Interruption.defer();
        LowPriority.lowerCompiler(); // as in `node start`. The members of all ledgers do the same.
        try (ProcessDirectory folder = ProcessDirectory.create(directory);
                ReservedPorts ports = new ReservedPorts(0)) {
            compare(folder.path(), ports.first());
            if (entryCount > 0) {
                // before the members start, because they would share the cores with it
                treeUpdatesPerSecond(); // to warm up
                final double treePerSecond = treeUpdatesPerSecond();
                try (VenationLedger ledger = new VenationLedger(
                        Files.createDirectory(folder.path().resolve("map")),
                        ports.first(),
                        true,
                        Epoch.Trust.MEMBERS)) {
                    measureMap(ledger, treePerSecond);
                }
            }
        }
    }

    private void compare(final Path folder, final int port) throws IOException, InterruptedException {
        final Map<String, Start> ledgers = new LinkedHashMap<>();
        if (trust == Epoch.Trust.MEMBERS) {
            ledgers.put("peer:aeron-cluster", AeronClusterLedger::new);
        }
        ledgers.put(VENATION, (path, first) -> new VenationLedger(path, first, false, Epoch.Trust.MEMBERS));
        if (trust == Epoch.Trust.MEMBERS) {
            ledgers.put("peer:ratis", RatisLedger::new);
        } else {
            ledgers.put("strangers", (path, first) -> new VenationLedger(path, first, false, Epoch.Trust.NOBODY));
        }
        rates.measure(0, rounds, round -> {
            for (final Map.Entry<String, Start> each : ledgers.entrySet()) {
                Interruption.require();
                try (ProcessDirectory logs = ProcessDirectory.create(folder);
                        MeasuredLedger ledger = each.getValue().run(logs.path(), port)) {
                    warmUp(ledger, 0.75, 0.25);
                    measure(ledger, each.getKey(), round);
                    if (ledger instanceof final VenationLedger own) {
                        own.withReceipts(true);
                        warmUp(ledger, 0.25, 1.75); // the code that signs runs rarely, so the JVMs compile it late
                        measure(own, each.getKey() + ", receipts", round);
                        if (trust == Epoch.Trust.NOBODY && own.trust() == trust && round == rounds - 1) {
                            measureFaults(own);
                        }
                    }
                }
            }
        });
        output.line(
                "%-20s %12s %25s %13s %9s %9s",
                "", "commands/s", "min..max", SMALL_WINDOW + " at a time", "p50, ms", "p99, ms");
        rates.forEach(this::row);
    }

    /** Measures one command at a time, as at the end of the warm-up. Then measures many at a time. */
    private void measure(final MeasuredLedger ledger, final String variant, final int round) {
        load.run(
                ledger,
                1,
                seconds,
                latencies.computeIfAbsent(variant, _ -> new Histogram(TimeUnit.MINUTES.toMicros(1), 3)));
        rates.add(variant, load.run(ledger, WINDOW, seconds, null));
        rates.add(variant, SMALL_WINDOW_RATE, load.run(ledger, SMALL_WINDOW, seconds, null));
        output.line(
                "round %d: %-20s %,12.0f commands/s",
                round + 1, variant, rates.get(variant).last());
    }

    /**
     * Uses a ledger as the measurements do, so that the JVMs compile the same methods.
     *
     * @param windowFactor time with many commands at a time, in multiples of {@code --warm-up}.
     * @param singleFactor time with one command at a time, in the same unit.
     */
    private void warmUp(final MeasuredLedger ledger, final double windowFactor, final double singleFactor) {
        if (warmUpSeconds > 0) {
            load.run(ledger, WINDOW, warmUpSeconds * windowFactor, null);
            load.run(ledger, 1, warmUpSeconds * singleFactor, null);
        }
    }

    private void row(final String variant, final Figure figure) {
        final double smallMedian = rates.row(variant).get(SMALL_WINDOW_RATE).median();
        final double medianMs = latencies.get(variant).getValueAtPercentile(50) / 1e3;
        final double slowMs = latencies.get(variant).getValueAtPercentile(99) / 1e3;
        output.line(
                "%-20s %,12.0f %,12.0f..%-,11.0f %,13.0f %9.2f %9.2f",
                variant, figure.median(), figure.min(), figure.max(), smallMedian, medianMs, slowMs);
        record Row(double commandsPerSSmallWindow, double p50Ms, double p99Ms) {}
        output.row("ledger", variant, figure.range().named("commands_per_s"), new Row(smallMedian, medianMs, slowMs));
    }

    private void measureFaults(final VenationLedger ledger) throws IOException, InterruptedException {
        final StrangerFaults faults = new StrangerFaults(ledger, load);
        ledger.withReceipts(false);
        output.line("load for %d s, then with a paused member for %d s", pauseSeconds, pauseSeconds);
        final StrangerFaults.Pause pause = faults.pause(pauseSeconds);
        row(
                "a member is paused",
                "relative_rate",
                pause.rate(),
                String.format(Locale.ROOT, "%.2f x the commands/s before", pause.rate()));
        row(
                "it continues, until it is up to date",
                "s",
                pause.behindS(),
                String.format(Locale.ROOT, "%.1f s", pause.behindS()));
        ledger.withReceipts(true);
        final double lyingS = faults.letLeaderLie();
        row("leader lies, longest time until a receipt", "s", lyingS, String.format(Locale.ROOT, "%.1f s", lyingS));
        final double killedS = faults.killLeader();
        row("leader killed, until the next receipt", "s", killedS, String.format(Locale.ROOT, "%.1f s", killedS));
    }

    /** Adds a row with one value. */
    private void row(final String variant, final String unit, final double value, final String text) {
        output.line("%-44s %s", variant, text);
        output.row("ledger", variant, Map.of(unit, value));
    }

    /** Adds a row with the median of some values, and their range. */
    private void row(final String variant, final String unit, final double... values) {
        Arrays.sort(values);
        final double median = Spread.of(values).median();
        final double most = values[values.length - 1];
        output.line("%-44s %.1f %s (median of %d; %.1f..%.1f)", variant, median, unit, values.length, values[0], most);
        output.row("ledger", variant, Map.of("median_" + unit, median), Map.of("max_" + unit, most));
    }

    private void measureMap(final VenationLedger ledger, final double treePerSecond)
            throws IOException, InterruptedException {
        output.line("map with %,d entries", entryCount);
        fill(ledger);
        final double perSecond = load.run(ledger, () -> put(random.nextInt(entryCount)), WINDOW, seconds, null);
        row(
                "updates",
                "per_s",
                perSecond,
                String.format(Locale.ROOT, "%,.0f/s, %.2f x a map in memory", perSecond, perSecond / treePerSecond));
        load.run(
                ledger,
                () -> put(random.nextInt(entryCount)),
                1,
                warmUpSeconds / 2.0,
                null); // as in the next measurements
        measureIdle(ledger);
        measureReceipt(ledger);
        measureHandOvers(ledger);
        ledger.processes().kill(ledger.leader());
        final double killedMs = write(ledger);
        row(
                "leader killed, until the next write",
                "s",
                killedMs / 1e3,
                String.format(Locale.ROOT, "%.1f s", killedMs / 1e3));
    }

    private void measureHandOvers(final VenationLedger ledger) throws IOException, InterruptedException {
        final double[] longestMs = new double[handOverCount];
        for (int i = 0; i < handOverCount; i++) {
            longestMs[i] = handOver(ledger, List.of(0, 1, 2))[0];
        }
        row("hand-over to the same members, longest write", "ms", longestMs);

        final double[] readyS = new double[handOverCount];
        for (int i = 0; i < handOverCount; i++) {
            final int empty = ledger.startAnother();
            final double[] replaced = handOver(ledger, List.of(0, 1, empty));
            ledger.processes().kill(empty - 1);
            longestMs[i] = replaced[0];
            readyS[i] = replaced[1] / 1e3;
        }
        row("an empty node replaces a member", "s", readyS);
        row("its hand-over, longest write", "ms", longestMs);
    }

    private void fill(final VenationLedger ledger) {
        final int[] next = {0};
        while (next[0] < entryCount) {
            load.run(ledger, () -> put(next[0]++ % entryCount), WINDOW, seconds, null);
        }
    }

    private int put(final int number) {
        final byte[] key = new byte[KEY_LENGTH];
        final byte[] value = new byte[KEY_LENGTH];
        final UnsafeBuffer writer = new UnsafeBuffer(key);
        writer.putLong(0, new SplittableRandom(number).nextLong());
        writer.putLong(Long.BYTES, number);
        writer.wrap(value);
        writer.putLong(0, random.nextLong());
        final byte[] bytes = OrderedMap.put(key, value);
        load.command().putBytes(0, bytes);
        return bytes.length;
    }

    /** Updates a map of the same size in memory for one second, in batches as {@code bench tree} does. */
    private double treeUpdatesPerSecond() {
        try (TreeWork tree = new TreeWork(Math.max(entryCount, TREE_BATCH), 1)) {
            tree.build();
            tree.set(TREE_BATCH, false);
            final long startNs = System.nanoTime();
            long count = 0;
            while (System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(1)) {
                tree.set(TREE_BATCH, false);
                count += TREE_BATCH;
            }
            return count * 1e9 / (System.nanoTime() - startNs);
        }
    }

    private void measureIdle(final VenationLedger ledger) throws IOException, InterruptedException {
        ledger.processes().waitIdle(warmUpSeconds / 2); // the members free the states of the load after 10 s
        final long beforeNs = ledger.processes().processorNs(1);
        final long startNs = System.nanoTime();
        ledger.processes().waitIdle((int) Math.ceil(seconds));
        final double share = 100.0 * (ledger.processes().processorNs(1) - beforeNs) / (System.nanoTime() - startNs);
        row("idle member", "percent_of_a_core", share, String.format(Locale.ROOT, "%.0f %% of a core", share));
        final double[] aloneMs = new double[(int) Math.ceil(3 * seconds)];
        for (int i = 0; i < aloneMs.length; i++) {
            aloneMs[i] = write(ledger);
            Interruption.require();
            Thread.sleep(PAUSE_MS);
        }
        row("write after a pause", "ms", aloneMs);
    }

    private void measureReceipt(final VenationLedger ledger) throws IOException {
        ledger.withReceipts(true);
        write(ledger);
        ledger.withReceipts(false);
        final StateProof proof = ledger.proof();
        final EpochHistory history = proof.check();
        final double[] times = new double[CHECK_COUNT];
        for (int i = 0; i < CHECK_COUNT; i++) {
            final long startNs = System.nanoTime();
            Check.that(history.isValid(ledger.receipt()), "a receipt is invalid");
            times[i] = (System.nanoTime() - startNs) / 1e6;
        }
        final int length = ledger.receipt().toBytes().length;
        row(
                "receipt",
                "bytes",
                length,
                String.format(
                        Locale.ROOT,
                        "%,d bytes, checked in %.2f ms",
                        length,
                        Spread.of(times).median()));
        row(
                "certified state with its proof",
                "bytes",
                proof.toBytes().length,
                String.format(Locale.ROOT, "%,d bytes", proof.toBytes().length));
    }

    /** Submits a command, and returns the ms until its answer. */
    private double write(final VenationLedger ledger) {
        return load.write(ledger, () -> put(random.nextInt(entryCount)));
    }

    /** Changes the members while a client writes. Returns the longest write, and the time until the epoch begins, in ms. */
    private double[] handOver(final VenationLedger ledger, final List<Integer> next) throws IOException {
        final long epoch = ledger.epoch();
        final long startNs = System.nanoTime();
        ledger.replaceMembers(next);
        double longestMs = 0;
        while (ledger.epoch() == epoch) {
            ledger.processes().requireAlive();
            longestMs = Math.max(longestMs, write(ledger));
        }
        final double readyMs = (System.nanoTime() - startNs) / 1e6;
        final long begunNs = System.nanoTime();
        while (System.nanoTime() - begunNs < CLEAN_UP_NS) {
            longestMs = Math.max(longestMs, write(ledger));
        }
        return new double[] {longestMs, readyMs};
    }
}
