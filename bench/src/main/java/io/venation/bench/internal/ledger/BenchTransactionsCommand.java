package io.venation.bench.internal.ledger;

import io.venation.bench.internal.measure.BenchOutput;
import io.venation.bench.internal.measure.Datagrams;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.Spread;
import io.venation.cli.Console;
import io.venation.cli.Interruption;
import io.venation.cli.ReservedPorts;
import io.venation.cli.VenationCommand;
import io.venation.nativehash.ProcessDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures transactions over two ledgers: {@code venation bench transactions}. */
@Command(
        name = "transactions",
        description = "Compare transfers between two ledgers with plain commands.",
        footer = {
            "",
            "Three processes keep two ledgers with 1,000 accounts each, on Aeron Cluster. The clients are in a fourth process. Each round measures"
                    + " all rows in turns, and the ratios compare rows of the same round. At the end of a round, an application stops in the"
                    + " middle of its transfers, and the command checks the total of all accounts.",
            "",
            "Example:",
            "  venation bench transactions --seconds 1 --warm-up 0 --rounds 1"
        })
public final class BenchTransactionsCommand implements VenationCommand {
    private static final int MANY_CLIENTS = 64;
    private static final int FEW_CLIENTS = 16;
    private static final int ATTEMPT_COUNT = 20;
    /** Loads of a round. */
    private static final int LOAD_COUNT = 6;

    @Spec
    private CommandSpec spec;

    @Option(names = "--dir", paramLabel = "DIR", description = "Folder for the nodes (default: the temporary folder).")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "3",
            description = "Duration of each measurement (default ${DEFAULT-VALUE}).")
    private double seconds;

    @Option(
            names = "--warm-up",
            paramLabel = "N",
            defaultValue = "60",
            description =
                    "Seconds of load before the measurements, in which the JVMs compile (default ${DEFAULT-VALUE}).")
    private int warmUpSeconds;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "5",
            description = "Rounds; the result is the median (default ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--json", description = "Print a JSON array instead of text.")
    private boolean json;

    /** By row: its value in each round. */
    private final Map<String, List<Double>> figures = new LinkedHashMap<>();
    /** Of all transfers with Zipf's distribution. */
    private final Histogram attempts = new ConcurrentHistogram(3);

    /** Called by picocli. */
    public BenchTransactionsCommand() {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!(seconds > 0) || rounds < 1 || warmUpSeconds < 0) {
            throw new ParameterException(
                    spec.commandLine(), "--seconds and --rounds must be above 0, and --warm-up at least 0");
        }
        final Console console = Console.of(spec);
        final BenchOutput output = new BenchOutput(spec, json);
        output.line("%s", Machine.describe());
        output.line("Aeron Cluster: %s", Datagrams.describe(Datagrams.CLUSTER_MTU, "encrypted"));
        Interruption.defer();
        try (ProcessDirectory folder = ProcessDirectory.create(directory);
                ReservedPorts ports = new ReservedPorts(0, BankNodes.UDP_COUNT);
                BankNodes nodes = new BankNodes(folder.path(), ports.first())) {
            final BankLoad load = new BankLoad(nodes);
            if (warmUpSeconds > 0) {
                console.error("warming up for " + warmUpSeconds + " s");
                measure(load, (double) warmUpSeconds / LOAD_COUNT);
                figures.clear();
                attempts.reset();
            }
            for (int round = 1; round <= rounds; round++) {
                console.error("round " + round + " of " + rounds);
                measure(load, seconds);
                add("client killed: locks end after, s", load.abandon(FEW_CLIENTS));
            }
        }
        add("Zipf: transfers in all rounds", attempts.getTotalCount());
        add("Zipf: within " + ATTEMPT_COUNT + " attempts, %", attempts.getPercentileAtOrBelowValue(ATTEMPT_COUNT));
        print(output);
        return 0;
    }

    private void measure(final BankLoad load, final double duration) throws IOException, InterruptedException {
        final Histogram ignored = new ConcurrentHistogram(3);
        compare(
                MANY_CLIENTS + " clients: commands/s",
                load.run(load.puts(false), MANY_CLIENTS, duration).perSecond(),
                MANY_CLIENTS + " clients: transfers/s",
                load.run(load.transfers(BankLoad.separate(MANY_CLIENTS), ignored), MANY_CLIENTS, duration)
                        .perSecond());
        compare(
                "1 client: command with receipt, p50 ms",
                load.run(load.puts(true), 1, duration).medianMs(),
                "1 client: transfer, p50 ms",
                load.run(load.transfers(BankLoad.separate(1), ignored), 1, duration)
                        .medianMs());
        compare(
                FEW_CLIENTS + " clients: transfers/s",
                load.run(load.transfers(BankLoad.separate(FEW_CLIENTS), ignored), FEW_CLIENTS, duration)
                        .perSecond(),
                FEW_CLIENTS + " clients, Zipf 0.9: transfers/s",
                load.run(load.transfers(load.skewed(), attempts), FEW_CLIENTS, duration)
                        .perSecond());
    }

    private void compare(final String baseName, final double base, final String name, final double value) {
        add(baseName, base);
        add(name, value);
        add(name.substring(0, name.indexOf(':')) + ": ratio", base == 0 ? 0 : value / base);
    }

    private void add(final String row, final double value) {
        figures.computeIfAbsent(row, name -> new ArrayList<>()).add(value);
    }

    private void print(final BenchOutput output) {
        figures.forEach((name, values) -> {
            values.sort(null);
            final double median = Spread.of(
                            values.stream().mapToDouble(Double::doubleValue).toArray())
                    .median();
            final Map<String, Object> row = output.row("transactions", name);
            row.put("median", median);
            row.put("min", values.getFirst());
            row.put("max", values.getLast());
            final String range =
                    " (" + Spread.digits(values.getFirst()) + " to " + Spread.digits(values.getLast()) + ")";
            output.line("%-42s %,12.3f%s", name, median, values.size() > 1 ? range : "");
        });
        output.finish();
    }
}
