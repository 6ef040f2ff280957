package io.venation.bench.internal.hosts;

import io.venation.bench.internal.measure.ClassCaches;
import io.venation.bench.internal.measure.Figures;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.RoundsCommand;
import io.venation.bench.internal.message.ClassPath;
import io.venation.bench.internal.message.IpcRate;
import io.venation.bench.internal.message.RatioTable;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Interruption;
import io.venation.nativehash.internal.ProcessDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures encrypted messages between two hosts: {@code venation bench hosts}. */
@Command(
        name = "hosts",
        description = "Compare the delay and the rate of encrypted messages between two hosts with plain Aeron.",
        footer = {
            "",
            "Parts (about 20 s each):",
            "  round-trip  time of a lone message and its echo",
            "  sleep       the same if Venation's applications sleep in poll",
            "  invoked     the same if all applications run their drivers",
            "  delay       one way at 10,000, 100,000 and 500,000 messages per second",
            "  rate        messages of 100 and 1,000 bytes per second",
            "  fan-out     processor time of a sender with four receivers, and with one",
            "  ipc         rate with 1,000 bytes on one host, and that of the seal alone",
            "",
            "As root, the hosts are two network namespaces. Otherwise they use loopback."
        })
public final class BenchHostsCommand extends RoundsCommand {
    @Option(names = "--parts", paramLabel = "PART", split = ",", description = "Parts to run (default: all).")
    private List<Part> parts = List.of(Part.values());

    @Option(
            names = "--millis",
            paramLabel = "N",
            defaultValue = "800",
            description = "Time of a variant in a round, which its loads share (default ${DEFAULT-VALUE} ms).")
    private int millis;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            defaultValue = "4",
            description = "Warm-up of each variant (default ${DEFAULT-VALUE} s).")
    private int warmUpSeconds;

    @Option(
            names = "--other-build",
            paramLabel = "DIR",
            description = "Also run round-trip, invoked, delay and rate with another build, whose lib is this folder.")
    private Path otherLib;

    /** Called by picocli. */
    public BenchHostsCommand() {
        super(5);
    }

    @Override
    protected void run() throws IOException, InterruptedException, ExecutionException {
        requireRange("--rounds", rounds, 1, 1_000);
        requireRange("--millis", millis, 1, 10_000);
        requireRange("--warm-up", warmUpSeconds, 0, 600);
        require(
                otherLib == null || ClassPath.hasJar(otherLib, "venation"),
                "--other-build=" + otherLib
                        + ": has no venation.jar. Give lib of an installation, or transport-aeron/target/lib of a checkout");
        output.line("%s, %s", Machine.describe(), Machine.kernels());
        final String launcher = System.getProperty("venation.launcher");
        if (launcher != null) {
            ClassCaches.await(Console.of(spec), List.of(Path.of(launcher)));
        }
        Interruption.defer();
        final long variantNs = TimeUnit.MILLISECONDS.toNanos(millis);
        for (final Part part : parts) {
            if (part == Part.IPC) { // its four variants share the time of two
                final long warmUpNs = TimeUnit.SECONDS.toNanos(2L * warmUpSeconds);
                IpcRate.measure(part.loads().getFirst().length(), rounds, variantNs / 2, warmUpNs, output);
            } else {
                compare(part, variantNs);
            }
        }
    }

    private void compare(final Part part, final long variantNs) throws IOException, InterruptedException {
        try (ProcessDirectory folder = Hosts.newFolder();
                Hosts hosts = new Hosts(part, folder.path())) {
            final Path lib = part.takesOtherBuild() ? otherLib : null;
            hosts.start(lib);
            final Figures<Hosts.Row> figures =
                    hosts.measure(Math.ceilDiv(1_000 * warmUpSeconds, millis), rounds, variantNs);
            final RatioTable table = new RatioTable("message_bytes");
            figures.forEach((row, _) -> figures.row(row).forEach((variant, figure) -> {
                for (final double value : figure.values()) {
                    table.add(row.what(), row.length(), variant, value, row.unit());
                }
            }));
            table.print(output, hosts + (lib == null ? "" : ". Other build: " + lib));
        }
    }
}
