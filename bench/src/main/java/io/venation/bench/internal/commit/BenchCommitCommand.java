package io.venation.bench.internal.commit;

import io.venation.bench.internal.measure.Check;
import io.venation.bench.internal.measure.ClassCaches;
import io.venation.bench.internal.measure.Figure;
import io.venation.bench.internal.measure.Figures;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.RoundsCommand;
import io.venation.bench.internal.measure.Spread;
import io.venation.bench.internal.message.Lines;
import io.venation.bench.internal.wan.EmulatedLine;
import io.venation.cli.internal.option.LineUnit;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Interruption;
import io.venation.cli.internal.text.Json;
import io.venation.nativehash.internal.ProcessDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the time of a commit at two sites: {@code venation bench commit}. */
@Command(
        name = "commit",
        description =
                "Compare a commit at two sites with PostgreSQL and its synchronous standby, and with the disk itself.",
        footer = {
            "",
            "Variants:",
            "  embedded  appends to the log of a site in the same process",
            "  service   a writer in its own process, beside `link run`",
            "  kafka     Kafka's Java client with acks=all, at `link run --kafka`",
            "  postgres  an INSERT over JDBC, with a synchronous standby over TLS",
            "  floor     only a write and an fsync at each site, and two datagrams",
            "  fsync     one write and its fsync",
            "",
            "As root, the sites are two network namespaces. Otherwise they use loopback. Both use the disk of --dir.",
            "To judge a disk in half a minute, run: venation bench commit --quick --dir DIR"
        })
public final class BenchCommitCommand extends RoundsCommand {
    /** On two cores, the compilers of both sites need at least this time. Until then, a commit takes up to twice as long. */
    private static final int WARM_UP_SECONDS = 20;

    private static final int QUICK_WARM_UP_SECONDS = 10;
    private static final long ROUND_TRIP_LIMIT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final String P50 = "p50";
    private static final String P99 = "p99";
    private static final String RATE = "rate";

    @Option(
            names = "--quick",
            description = "Measure only embedded, floor and fsync, with one client and a shorter warm-up.")
    private boolean isQuick;

    @Option(names = "--variants", paramLabel = "NAME", split = ",", description = "Variants to measure (default: all).")
    private List<Variant> variants;

    @Option(
            names = "--clients",
            paramLabel = "N",
            split = ",",
            description = "Numbers of clients that each wait for their last commit (default 1,16,128).")
    private List<Integer> clientCounts;

    @Option(
            names = "--rates",
            paramLabel = "N",
            split = ",",
            description = "Fixed rates, in commits per second (default 100,1000,3000,10000, or none with --clients).")
    private List<Integer> rates;

    @Option(
            names = "--round-trip",
            paramLabel = "TIME",
            converter = LineUnit.Time.class,
            description = "Emulate a path of 1 Gbit/s with this round trip, such as 2ms. This needs root.")
    private long roundTripNs;

    @Option(
            names = "--millis",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Duration of a turn (default ${DEFAULT-VALUE} ms).")
    private int millis;

    @Option(names = "--warm-up", paramLabel = "SECONDS", description = "Warm-up of each variant (default 20 s).")
    private Integer warmUpSeconds;

    @Option(
            names = "--input",
            paramLabel = "FILE",
            description = "Messages, one in each line (default: generated JSON).")
    private Path input;

    @Option(names = "--plot", paramLabel = "FILE.svg", description = "Draw the delay against the fixed rates.")
    private Path plot;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Folder on the disk to measure (default: the temporary folder).")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    private record Key(Load load, Variant variant) {}

    /** Called by picocli. */
    public BenchCommitCommand() {
        super(7);
    }

    @Override
    protected void run() throws IOException, InterruptedException {
        final List<Load> loads = loads();
        checkOptions(loads);
        final Path postgres = Postgres.find();
        final List<Variant> chosen = variants(postgres != null);
        final String file = input == null ? "" : input.toAbsolutePath().toString();
        final int meanLength = Lines.of(file).meanLength();
        final String launcher = System.getProperty("venation.launcher");
        if (launcher != null) {
            ClassCaches.await(Console.of(spec), List.of(Path.of(launcher)));
        }
        Interruption.defer();
        final List<LoadPlot.Row> rows;
        try (ProcessDirectory folder = ProcessDirectory.create(directory.toAbsolutePath());
                CommitSites sites = new CommitSites(folder.path(), roundTripNs, file)) {
            sites.start(chosen, postgres);
            output.line("%s, %s", Machine.describe(), Machine.kernels());
            output.line(
                    "%s, %s, messages of %d bytes",
                    Files.getFileStore(directory).type(), sites, meanLength);
            rows = print(measure(sites, chosen, loads));
        }
        final String image = plot == null ? null : LoadPlot.svg(rows);
        if (image != null) {
            Files.writeString(plot, image);
        }
    }

    private List<Load> loads() {
        final List<Integer> counts =
                Objects.requireNonNullElse(clientCounts, isQuick ? List.of(1) : List.of(1, 16, 128));
        final List<Integer> fixed = Objects.requireNonNullElse(
                rates, isQuick || clientCounts != null ? List.of() : List.of(100, 1_000, 3_000, 10_000));
        counts.forEach(count -> requireRange("--clients", count, 1, Load.CLIENT_LIMIT));
        fixed.forEach(rate -> requireRange("--rates", rate, 1, 1_000_000));
        return Stream.concat(
                        counts.stream().map(Load::closed),
                        fixed.stream().sorted().map(Load::fixed))
                .distinct()
                .toList();
    }

    private List<Variant> variants(final boolean hasPostgres) {
        final List<Variant> wanted = Objects.requireNonNullElse(
                variants,
                isQuick ? List.of(Variant.EMBEDDED, Variant.FLOOR, Variant.FSYNC) : List.of(Variant.values()));
        if (!hasPostgres && wanted.contains(Variant.POSTGRES)) {
            Check.that(variants == null, Postgres.MISSING);
            Console.of(spec).error(Postgres.MISSING);
        }
        return wanted.stream()
                .distinct()
                .filter(variant -> hasPostgres || variant != Variant.POSTGRES)
                .toList();
    }

    private Figures<Key> measure(final CommitSites sites, final List<Variant> chosen, final List<Load> loads)
            throws IOException, InterruptedException {
        final long turnNs = TimeUnit.MILLISECONDS.toNanos(millis);
        final long warmUpNs = TimeUnit.SECONDS.toNanos(
                Objects.requireNonNullElse(warmUpSeconds, isQuick ? QUICK_WARM_UP_SECONDS : WARM_UP_SECONDS));
        for (final Variant variant : chosen) {
            if (variant.takes(Load.closed(2))) { // the floor has too little code to need it
                sites.turn(variant, Load.closed(1), warmUpNs);
            }
        }
        final Figures<Key> figures = new Figures<>();
        figures.measure(1, rounds, round -> {
            for (final Load load : loads) {
                for (final Variant variant : round % 2 == 0 ? chosen : chosen.reversed()) {
                    if (variant.takes(load)) {
                        final Load.Result result = sites.turn(variant, load, turnNs);
                        figures.add(new Key(load, variant), P50, result.p50Us());
                        figures.add(new Key(load, variant), P99, result.p99Us());
                        figures.add(new Key(load, variant), RATE, result.perSecond());
                    }
                }
            }
        });
        return figures;
    }

    /** Prints the medians of the rounds. Each ratio divides the figures of one round by those of PostgreSQL, or else of the floor. */
    private List<LoadPlot.Row> print(final Figures<Key> figures) {
        final List<LoadPlot.Row> rows = new ArrayList<>();
        output.line(
                "%-12s %-16s %9s %9s %10s   %s", "load", "variant", "p50 µs", "p99 µs", "commits/s", "ratios of these");
        figures.forEach((key, _) -> {
            final Variant baseline =
                    figures.row(new Key(key.load, Variant.POSTGRES)).isEmpty() ? Variant.FLOOR : Variant.POSTGRES;
            final Map<String, Figure> own = figures.row(key);
            final Map<String, Figure> other =
                    key.variant == baseline ? Map.of() : figures.row(new Key(key.load, baseline));
            final StringBuilder ratios = new StringBuilder();
            own.forEach((name, figure) -> {
                record Row(String unit, @Json.Inline Figure.Range range, List<Double> values) {}
                record Ratio(String baseline, double ratio) {}
                final String what = key.load + "-" + name;
                final Row row =
                        new Row(name.equals(RATE) ? "commits/s" : "us", figure.range(), Spread.finite(figure.values()));
                Ratio ratio = null;
                if (other.containsKey(name)) {
                    ratio = new Ratio(
                            baseline.label, figure.over(other.get(name)).median());
                    ratios.append(String.format(Locale.ROOT, "%5.2f ", ratio.ratio));
                }
                output.row(what, key.variant.label, row, ratio);
                rows.add(new LoadPlot.Row(what, key.variant.label, figure.median()));
            });
            output.line(
                    "%-12s %-16s %,9.0f %,9.0f %,10.0f   %s",
                    key.load,
                    key.variant.label,
                    own.get(P50).median(),
                    own.get(P99).median(),
                    own.get(RATE).median(),
                    ratios.isEmpty() ? "" : ratios + "× " + baseline);
        });
        return rows;
    }

    private void checkOptions(final List<Load> loads) throws IOException {
        requireRange("--rounds", rounds, 1, 1_000);
        requireRange("--millis", millis, 1, 60_000);
        requireRange("--warm-up", Objects.requireNonNullElse(warmUpSeconds, 0), 0, 600);
        require(roundTripNs <= ROUND_TRIP_LIMIT_NS, "--round-trip: must be at most 1s");
        require(
                Files.isDirectory(directory) && Files.isWritable(directory),
                "--dir=" + directory + ": must be a folder that you can write");
        if (input != null) {
            Lines.check(input, this::require);
        }
        require(
                variants == null
                        || variants.stream().anyMatch(variant -> loads.stream().anyMatch(variant::takes)),
                "--variants: floor and fsync have only one client. Add --clients 1");
        if (plot != null) {
            require(
                    loads.stream()
                            .anyMatch(load -> load.perSecond() > 0
                                    && (variants == null
                                            || variants.stream().anyMatch(variant -> variant.takes(load)))),
                    "--plot needs --rates, and a variant other than floor and fsync");
            require(
                    !Files.isDirectory(plot)
                            && Files.isWritable(
                                    Files.exists(plot)
                                            ? plot
                                            : plot.toAbsolutePath().getParent()),
                    "--plot=" + plot + ": must be a file that you can write");
        }
        Check.that(
                roundTripNs == 0 || EmulatedLine.unavailabilityCause() == null,
                "--round-trip: " + EmulatedLine.unavailabilityCause());
    }
}
