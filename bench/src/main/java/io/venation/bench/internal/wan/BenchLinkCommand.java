package io.venation.bench.internal.wan;

import io.venation.aeron.internal.ChannelProfile;
import io.venation.bench.internal.measure.Datagrams;
import io.venation.bench.internal.measure.Figures;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.RoundsCommand;
import io.venation.bench.internal.measure.Spread;
import io.venation.cli.internal.option.LineUnit;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Interruption;
import io.venation.nativehash.internal.ProcessDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Compares transfers over an emulated long line with kernel TCP: {@code venation bench link}. */
@Command(
        name = "link",
        description = "Compare `venation send` with kernel TCP on an emulated long line. Needs Linux, root, cc and ip.",
        footer = {
            "",
            "The line connects two network namespaces of this machine, so both use the same line. Each measurement starts"
                    + " a new line. In one round, all variants lose the same packets. The files are in /dev/shm. TCP gets"
                    + " 30 s at most; its rate then is that of the received bytes. `receive` and `store serve` have moved a"
                    + " smaller file before, because they run for a long time. The clock starts when the JVM and its"
                    + " media driver run. With keys, the TLS handshake has begun by then. A rate is the median of the rounds.",
        })
public final class BenchLinkCommand extends RoundsCommand {
    private static final Path MEMORY = Path.of("/dev/shm");
    private static final String BBR = "peer:tcp-bbr";

    @Option(
            names = "--rate",
            paramLabel = "BITS",
            defaultValue = "400m",
            converter = LineUnit.Rate.class,
            description = "Bits per second of the line (default ${DEFAULT-VALUE}).")
    private long bytesPerSecond;

    @Option(
            names = "--rtt",
            paramLabel = "TIME",
            defaultValue = "80ms",
            converter = LineUnit.Time.class,
            description = "Round trip (default ${DEFAULT-VALUE}).")
    private long roundTripNs;

    @Option(
            names = "--queue",
            paramLabel = "TIME",
            defaultValue = "40ms",
            converter = LineUnit.Time.class,
            description = "Time in which the line sends a full queue (default ${DEFAULT-VALUE}).")
    private long queueNs;

    @Option(
            names = "--loss",
            paramLabel = "PERCENT",
            defaultValue = "0%",
            converter = LineUnit.Share.class,
            description = "Lost packets in each direction (default ${DEFAULT-VALUE}).")
    private double loss;

    @Option(
            names = "--burst",
            paramLabel = "N",
            defaultValue = "1",
            description = "Packets that are lost in a row (default ${DEFAULT-VALUE}).")
    private int burst;

    @Option(
            names = "--reorder",
            paramLabel = "PERCENT",
            defaultValue = "0%",
            converter = LineUnit.Share.class,
            description = "Packets that arrive 2 ms late, after later ones (default ${DEFAULT-VALUE}).")
    private double reordered;

    @Option(
            names = "--outage",
            paramLabel = "TIME",
            defaultValue = "0s",
            converter = LineUnit.Time.class,
            description = "Duration of an outage, in which both directions lose all packets (default: no outages).")
    private long outageNs;

    @Option(
            names = "--outage-every",
            paramLabel = "TIME",
            defaultValue = "10s",
            converter = LineUnit.Time.class,
            description =
                    "Each period of this length contains one outage, at a random time (default ${DEFAULT-VALUE}).")
    private long outagePeriodNs;

    @Option(
            names = "--mb",
            paramLabel = "N",
            defaultValue = "200",
            description = "Size of the file in megabytes (default ${DEFAULT-VALUE}).")
    private int megabytes;

    @Option(
            names = "--variants",
            paramLabel = "NAME",
            split = ",",
            description =
                    "Transfers to compare with TCP BBR (default: cubic,send,open; --all selects all). `cubic` is TCP cubic."
                            + " `open` is `send --open`, and `buffer` is the same with the socket buffers that Linux allows by"
                            + " default. `sync` is `snapshot sync`, and `opensync` is the same with --open."
                            + " `share` is `send` beside a TCP BBR connection.")
    private EnumSet<Variant> variants;

    @Option(
            names = "--delay",
            paramLabel = "BITS",
            converter = LineUnit.Rate.class,
            description = "Also measure the delay of a stream with this rate from `LinkWriter` to `LinkReader`,"
                    + " for each value of --parity. The journals are in the temporary directory.")
    private Long delayBytesPerSecond;

    @Option(
            names = "--parity",
            paramLabel = "N|auto",
            split = ",",
            defaultValue = "0,10",
            description = "Values of `link source --parity` for --delay; 0 is no parity (default ${DEFAULT-VALUE}).")
    private List<String> parities;

    @Option(names = "--open", description = "Measure --delay without keys.")
    private boolean isDelayOpen;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "20",
            description = "Duration of each stream of --delay (default ${DEFAULT-VALUE}).")
    private int delaySeconds;

    @Option(
            names = "--switchovers",
            paramLabel = "N",
            description = "Instead of transfers, measure N planned switchovers between two sites of `link run`:"
                    + " the time from the last acknowledgement at one until the first at the other.")
    private Integer switchoverCount;

    @Option(
            names = "--kill",
            description =
                    "With --switchovers: kill the original instead, so that the other site takes over by itself. Needs etcd.")
    private boolean kills;

    @Option(
            names = "--all",
            description =
                    "Measure lines of 400 and 100 Mbit/s with 0, 0.1 and 1 %% loss, with bursts of 50 lost packets,"
                            + " and with 1 %% reordered packets. This takes about 20 minutes per round.")
    private boolean all;

    /** Called by picocli. */
    public BenchLinkCommand() {
        super(1);
    }

    /** A transfer to compare with TCP BBR. */
    private enum Variant {
        CUBIC,
        SEND,
        OPEN,
        BUFFER,
        SYNC,
        OPENSYNC,
        SHARE
    }

    @Override
    protected void run() throws IOException, InterruptedException {
        if (burst < 1 || megabytes < 1 || rounds < 1 || delaySeconds < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--burst, --mb, --rounds and --seconds must be at least 1");
        }
        if (switchoverCount != null && switchoverCount < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--switchovers=" + switchoverCount + ": must be at least 1");
        }
        if (kills && (switchoverCount == null || !EmulatedLine.isCommand("etcd"))) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--kill: needs --switchovers N, and etcd on the PATH (Debian: apt install etcd-server)");
        }
        for (final String parity : parities) {
            if (!parity.matches("auto|[0-9]+")) {
                throw new ParameterException(spec.commandLine(), "--parity=" + parity + ": must be a number or auto");
            }
        }
        if (outageNs >= outagePeriodNs) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--outage=" + outageNs / 1e9 + "s: must be shorter than --outage-every=" + outagePeriodNs / 1e9
                            + "s");
        }
        final String cause = EmulatedLine.unavailabilityCause();
        if (cause != null) {
            throw new CommandFailure(cause);
        }
        if (variants == null) {
            variants = all ? EnumSet.allOf(Variant.class) : EnumSet.of(Variant.CUBIC, Variant.SEND, Variant.OPEN);
        }
        output.line("%s", Machine.describe());
        output.line(
                "Venation: %s",
                Datagrams.describe(
                        ChannelProfile.NETWORK_MTU, "encrypted except with --open or a small socket buffer"));
        Interruption.defer();
        try (ProcessDirectory folder = ProcessDirectory.create(MEMORY)) {
            final LineTransfers transfers =
                    new LineTransfers(folder.path(), switchoverCount == null ? megabytes * 1_000_000L : 0);
            for (final LineSettings settings : lines()) {
                if (switchoverCount == null) {
                    measure(settings, transfers);
                } else {
                    switchovers(settings, transfers);
                }
                if (delayBytesPerSecond != null) {
                    for (final String parity : parities) {
                        delay(settings, transfers, parity);
                    }
                }
            }
        }
    }

    private List<LineSettings> lines() {
        final LineSettings line = new LineSettings(
                bytesPerSecond, roundTripNs, queueNs, loss, burst, reordered, outageNs, outagePeriodNs);
        if (!all) {
            return List.of(line);
        }
        final List<LineSettings> lines = new ArrayList<>();
        for (final int megabits : new int[] {400, 100}) {
            for (final double share : new double[] {0, 0.001, 0.01}) {
                lines.add(line.with(megabits, share, 1, 0));
            }
            lines.add(line.with(megabits, 0.001, 50, 0));
            lines.add(line.with(megabits, 0, 1, 0.01));
        }
        return lines;
    }

    /** Measures TCP BBR and each variant once. Returns the bytes per second by name. */
    private Map<String, Double> round(final LineSettings line, final LineTransfers transfers, final int seed)
            throws IOException, InterruptedException {
        final Map<String, Double> rates = new LinkedHashMap<>();
        rates.put(BBR, transfers.tcp(line, seed, "bbr"));
        for (final Variant variant : variants) {
            switch (variant) {
                case CUBIC -> rates.put("peer:tcp-cubic", transfers.tcp(line, seed, "cubic"));
                case SEND -> rates.put("send", transfers.send(line, seed, false));
                case OPEN -> rates.put("send --open", transfers.send(line, seed, true));
                case BUFFER -> rates.put("small socket buffer", transfers.sendWithSmallBuffers(line, seed));
                case SYNC -> rates.put("sync", transfers.sync(line, seed, false));
                case OPENSYNC -> rates.put("sync --open", transfers.sync(line, seed, true));
                case SHARE -> rates.putAll(transfers.share(line, seed));
            }
        }
        return rates;
    }

    /** Measures all variants on one line in turns. */
    private void measure(final LineSettings settings, final LineTransfers transfers)
            throws IOException, InterruptedException {
        final Figures<String> megabits = new Figures<>();
        megabits.measure(0, rounds, round -> {
            round(settings, transfers, round + 1).forEach((name, rate) -> megabits.add(name, rate / 125e3));
        });
        output.line("%s", settings);
        megabits.forEach((name, figure) -> {
            final double ratio = figure.median() / megabits.get(BBR).median();
            output.line(
                    "  %-19s %6.1f Mbit/s (%.1f..%.1f), %.2f x BBR",
                    name, figure.median(), figure.min(), figure.max(), ratio);
            record Row(double ratioToBbr, int rounds) {}
            output.row("link", name, settings.fields(), figure.range().named("mbit_per_s"), new Row(ratio, rounds));
        });
    }

    private void switchovers(final LineSettings settings, final LineTransfers transfers)
            throws IOException, InterruptedException {
        final double[] pausesMs = transfers.switchovers(settings, switchoverCount, kills);
        final double medianMs = Spread.of(pausesMs).median();
        final double longestMs = Arrays.stream(pausesMs).max().orElseThrow();
        final double roundTripMs = settings.roundTripNs() / 1e6;
        output.line("%s", settings);
        output.line(
                "  %d %s at %,d messages/s: median %.0f ms (%.1f round trips), longest %.0f ms (%.1f);"
                        + " no acknowledged message is lost",
                switchoverCount,
                kills ? "automatic failovers" : "switchovers",
                Switchovers.MESSAGES_PER_SECOND,
                medianMs,
                medianMs / roundTripMs,
                longestMs,
                longestMs / roundTripMs);
        record Row(long messagesPerS, double p50Ms, double maxMs, List<Double> eachMs) {}
        final Row row = new Row(Switchovers.MESSAGES_PER_SECOND, medianMs, longestMs, Spread.finite(pausesMs));
        output.row("link switchover", kills ? "killed" : "planned", settings.fields(), row);
    }

    private void delay(final LineSettings settings, final LineTransfers transfers, final String parity)
            throws IOException, InterruptedException {
        final LinkDelay.Result result =
                transfers.delay(settings, delayBytesPerSecond, delaySeconds, parity, isDelayOpen);
        final double p50Ms = result.delays().getValueAtPercentile(50) / 1e6;
        final double p95Ms = result.delays().getValueAtPercentile(95) / 1e6;
        final double p99Ms = result.delays().getValueAtPercentile(99) / 1e6;
        final double p999Ms = result.delays().getValueAtPercentile(99.9) / 1e6;
        final double fsyncP50Ms = result.fsyncs().getValueAtPercentile(50) / 1e6;
        final double fsyncP99Ms = result.fsyncs().getValueAtPercentile(99) / 1e6;
        output.line(
                "  stream of %.1f Mbit/s, parity %s, %s: delay p50 %.1f ms, p95 %.1f ms, p99 %.1f ms, p99.9 %.1f ms,"
                        + " after an fsync of p50 %.1f ms, p99 %.1f ms",
                delayBytesPerSecond / 125e3,
                parity,
                isDelayOpen ? "not encrypted" : "encrypted",
                p50Ms,
                p95Ms,
                p99Ms,
                p999Ms,
                fsyncP50Ms,
                fsyncP99Ms);
        record Load(double streamMbitPerS, boolean isOpen) {}
        record Row(double p50Ms, double p95Ms, double p99Ms, double p999Ms, double fsyncP50Ms, double fsyncP99Ms) {}
        final Load load = new Load(delayBytesPerSecond / 125e3, isDelayOpen);
        final Row row = new Row(p50Ms, p95Ms, p99Ms, p999Ms, fsyncP50Ms, fsyncP99Ms);
        output.row("link delay", "parity " + parity, settings.fields(), load, row);
    }
}
