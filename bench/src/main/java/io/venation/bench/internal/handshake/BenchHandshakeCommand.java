package io.venation.bench.internal.handshake;

import io.venation.aeron.ChannelKeys;
import io.venation.aeron.LatticePlane;
import io.venation.aeron.PlaneContext;
import io.venation.bench.internal.measure.Datagrams;
import io.venation.bench.internal.measure.Figure;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.Rounds;
import io.venation.bench.internal.measure.RoundsCommand;
import io.venation.bench.internal.stream.AeronWays;
import io.venation.bench.internal.stream.SealedAeronWay;
import io.venation.bench.internal.stream.Throughput;
import io.venation.cli.Interruption;
import io.venation.cli.Json;
import io.venation.cli.LineUnit;
import io.venation.nativehash.ProcessDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Measures how fast a trusted node connects, also among strangers: {@code venation bench handshake}. */
@Command(
        name = "handshake",
        description = "Measure how fast a trusted node connects: alone, beside a session, and while strangers connect.",
        footer = {
            "",
            "The session sends sealed and encrypted frames over the loopback interface at the rate of a line. The strangers"
                    + " open their TCP connections at an even rate during each measurement, from the address of the"
                    + " trusted node. They send nothing, or the start of a handshake and then garbage. All run in one"
                    + " process. With --rate 100g, the session uses all processors, and the work of the strangers slows it"
                    + " down too."
        })
public final class BenchHandshakeCommand extends RoundsCommand {
    private static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));
    /** Connections of the trusted node alone, for each second of the other measurements. */
    private static final int VISITS_PER_SECOND = 20;

    private static final double MEDIAN = 50;

    @Option(
            names = "--strangers",
            paramLabel = "N",
            defaultValue = "10000",
            description = "Connections of strangers in each measurement (default ${DEFAULT-VALUE}).")
    private int strangerCount;

    @Option(
            names = "--rate",
            paramLabel = "BITS",
            defaultValue = "1600m",
            converter = LineUnit.Rate.class,
            description = "Bits per second of the session (default ${DEFAULT-VALUE}).")
    private long bytesPerSecond;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "10",
            description = "Duration of each measurement (default ${DEFAULT-VALUE} s).")
    private int seconds;

    private int streamId = 12_288;

    /** Called by picocli. */
    public BenchHandshakeCommand() {
        super(3);
    }

    @Override
    protected void run() throws IOException, InterruptedException, ExecutionException {
        if (strangerCount < 1 || seconds < 1 || rounds < 1) {
            throw new ParameterException(spec.commandLine(), "--strangers, --seconds and --rounds must be at least 1");
        }
        output.line("%s", Machine.describe());
        output.line("session: %s", Datagrams.describe(Datagrams.loopbackMtu(new PlaneContext()), "encrypted"));
        output.line("%-34s %8s %8s %14s %14s", "", "p50, ms", "max, ms", "session, GB/s", "min..max");
        Interruption.defer();
        try (ProcessDirectory folder = ProcessDirectory.create(TEMPORARY);
                LatticePlane plane = LatticePlane.launch();
                HandshakeSite site = new HandshakeSite(folder.path(), plane.keys())) {
            row("alone", visits(site, seconds * VISITS_PER_SECOND), null);
            measureSession(plane, site);
        }
    }

    private static Histogram times() {
        return new Histogram(TimeUnit.MINUTES.toMicros(1), 3);
    }

    private static Histogram visits(final HandshakeSite site, final int count)
            throws IOException, InterruptedException {
        final Histogram times = times();
        Rounds.run(1, 1, _ -> {
            times.reset();
            for (int i = 0; i < count; i++) {
                Interruption.require();
                site.visit(times);
            }
        });
        return times;
    }

    private void measureSession(final LatticePlane plane, final HandshakeSite site)
            throws IOException, InterruptedException, ExecutionException {
        final long durationNs = TimeUnit.SECONDS.toNanos(seconds);
        try (HandshakeSite.Connection connection = site.connect()) {
            final String channel = ChannelKeys.receive(ChannelKeys.sendTo(AeronWays.loopback(), connection.listener()));
            final Map<String, Histogram> times = new LinkedHashMap<>();
            final Throughput throughput = new Throughput();
            for (final Boolean hasGarbage : new Boolean[] {null, false, true}) {
                final String variant = hasGarbage == null
                        ? "beside a session"
                        : String.format(
                                Locale.ROOT, "+ %,d %s strangers", strangerCount, hasGarbage ? "noisy" : "silent");
                times.put(variant, times());
                throughput.add(
                        variant,
                        () -> new VisitedWay(
                                new SealedAeronWay(plane, channel, streamId++),
                                bytesPerSecond,
                                hasGarbage == null
                                        ? null
                                        : new Strangers(site.address(), strangerCount, durationNs, hasGarbage),
                                site,
                                times.get(variant)));
            }
            throughput
                    .measure(rounds, durationNs)
                    .forEach((variant, gbPerS) -> row(variant, times.get(variant), gbPerS));
        }
    }

    /** Adds a row. The session is null if there was none. */
    private void row(final String variant, final Histogram times, final Figure session) {
        final double medianMs = times.getValueAtPercentile(MEDIAN) / 1e3;
        final double longestMs = times.getMaxValue() / 1e3;
        record Row(double p50Ms, double maxMs, long handshakes, @Json.Inline Map<String, Double> session) {}
        final Map<String, Double> speed = session == null ? null : session.range().named("session_gb_per_s");
        output.row("handshake", variant, new Row(medianMs, longestMs, times.getTotalCount(), speed));
        output.line(
                "%-34s %8.1f %8.1f" + (session == null ? "" : " %14.3f %7.3f..%-6.3f"),
                variant,
                medianMs,
                longestMs,
                session == null ? null : session.median(),
                session == null ? null : session.min(),
                session == null ? null : session.max());
    }
}
