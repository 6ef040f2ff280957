package io.venation.bench.internal.ledger;

import io.venation.bench.internal.measure.Datagrams;
import io.venation.bench.internal.measure.Figures;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.RoundsCommand;
import io.venation.bench.internal.measure.Spread;
import io.venation.cli.Console;
import io.venation.cli.Interruption;
import io.venation.cli.ReservedPorts;
import io.venation.nativehash.ProcessDirectory;
import java.io.IOException;
import java.nio.file.Path;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Measures transactions over two ledgers: {@code venation bench transactions}. */
@Command(
        name = "transactions",
        description = "Compare transfers between two ledgers with plain commands.",
        footer = {
            "",
            "Three processes keep two ledgers with 1,000 accounts each, on Aeron Cluster. The clients are in a fourth process. Each round measures"
                    + " all rows in turns, and the ratios compare rows of the same round. At the end of a round, an application stops in the"
                    + " middle of its transfers, and the command checks the total of all accounts. A result is the median of the rounds.",
            "",
            "Example:",
            "  venation bench transactions --seconds 1 --warm-up 0 --rounds 1"
        })
public final class BenchTransactionsCommand extends RoundsCommand {
    private static final int MANY_CLIENTS = 64;
    private static final int FEW_CLIENTS = 16;
    private static final int ATTEMPT_COUNT = 20;
    /** Loads of a round. */
    private static final int LOAD_COUNT = 6;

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

    private final Figures<String> figures = new Figures<>();
    /** Of all transfers with Zipf's distribution. */
    private final Histogram attempts = new ConcurrentHistogram(3);

    /** Called by picocli. */
    public BenchTransactionsCommand() {
        super(5);
    }

    @Override
    protected void run() throws IOException, InterruptedException {
        if (!(seconds > 0) || rounds < 1 || warmUpSeconds < 0) {
            throw new ParameterException(
                    spec.commandLine(), "--seconds and --rounds must be above 0, and --warm-up at least 0");
        }
        final Console console = Console.of(spec);
        output.line("%s", Machine.describe());
        output.line("Aeron Cluster: %s", Datagrams.describe(Datagrams.CLUSTER_MTU, "encrypted"));
        Interruption.defer();
        try (ProcessDirectory folder = ProcessDirectory.create(directory);
                ReservedPorts ports = new ReservedPorts(0, BankNodes.UDP_COUNT);
                BankNodes nodes = new BankNodes(folder.path(), ports.first())) {
            final BankLoad load = new BankLoad(nodes);
            if (warmUpSeconds > 0) {
                console.error("warming up for " + warmUpSeconds + " s");
                figures.measure(1, 0, _ -> measure(load, (double) warmUpSeconds / LOAD_COUNT));
                attempts.reset();
            }
            figures.measure(0, rounds, round -> {
                console.error("round " + (round + 1) + " of " + rounds);
                measure(load, seconds);
                figures.add("client killed: locks end after, s", load.abandon(FEW_CLIENTS));
            });
        }
        figures.add("Zipf: transfers in all rounds", attempts.getTotalCount());
        figures.add(
                "Zipf: within " + ATTEMPT_COUNT + " attempts, %", attempts.getPercentileAtOrBelowValue(ATTEMPT_COUNT));
        print();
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
        figures.add(baseName, base);
        figures.add(name, value);
        figures.add(name.substring(0, name.indexOf(':')) + ": ratio", base == 0 ? 0 : value / base);
    }

    private void print() {
        figures.forEach((name, figure) -> {
            output.row("transactions", name, figure.range());
            final String range = " (" + Spread.digits(figure.min()) + " to " + Spread.digits(figure.max()) + ")";
            output.line("%-42s %,12.3f%s", name, figure.median(), figure.values().length > 1 ? range : "");
        });
    }
}
