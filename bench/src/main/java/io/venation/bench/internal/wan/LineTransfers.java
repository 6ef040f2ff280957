package io.venation.bench.internal.wan;

import io.aeron.driver.Configuration;
import io.venation.bench.internal.measure.Check;
import io.venation.bench.internal.measure.CommandReport;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.RandomFile;
import io.venation.bench.internal.wan.EmulatedLine.Command;
import io.venation.bench.internal.wan.EmulatedLine.Site;
import io.venation.cli.internal.process.Interruption;
import io.venation.frame.LatticeFrame;
import io.venation.journal.internal.JournalDirectory;
import io.venation.nativehash.internal.ProcessDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures transfers from site A to site B of an emulated line. Each measurement uses a new line, which loses the same
 * packets if the seed is the same.
 */
final class LineTransfers {
    private static final String PORT = "40912";
    private static final String TCP_PORT = "40913";
    /** TCP cubic needs a quarter of an hour for 200 MB if 1 % of the packets are lost. Its rate is known earlier. */
    private static final long TCP_LIMIT_NS = TimeUnit.SECONDS.toNanos(30);

    private static final int DEFAULT_RMEM_MAX = 212_992;

    private final Path folder;
    private final SiteKeys siteKeys;
    private final Path emulator;
    private final Path file;
    private final Path smallFile;
    private final long byteCount;
    /** Roots of the small and the large file in the served store; empty before it is needed. */
    private List<String> roots = List.of();

    private int lineCount;
    private long sendEndNs;

    /**
     * Compiles the emulator and creates the file to send.
     *
     * @param folder    for all files.
     * @param byteCount length of the transfers.
     */
    LineTransfers(final Path folder, final long byteCount) throws IOException, InterruptedException {
        this.folder = folder.toRealPath();
        this.byteCount = byteCount;
        siteKeys = new SiteKeys(this.folder, true);
        emulator = EmulatedLine.compile(folder);
        file = RandomFile.write(folder.resolve("file"), byteCount);
        smallFile = RandomFile.write(folder.resolve("small"), byteCount / 10);
    }

    private EmulatedLine line(final LineSettings settings, final int seed) throws IOException, InterruptedException {
        Interruption.require();
        return EmulatedLine.start(
                emulator, Files.createDirectory(folder.resolve("line-" + lineCount++)), settings, seed);
    }

    /** Returns the bytes per second of {@code venation send}, with keys or with {@code --open}. */
    double send(final LineSettings settings, final int seed, final boolean isOpen)
            throws IOException, InterruptedException {
        try (EmulatedLine line = line(settings, seed)) {
            return byteCount / sendSeconds(line, isOpen);
        }
    }

    /** Returns the bytes per second of {@code venation send --open} on machines whose socket buffers nobody has enlarged. */
    double sendWithSmallBuffers(final LineSettings settings, final int seed) throws IOException, InterruptedException {
        try (EmulatedLine line = line(settings, seed)) {
            // A namespace has no rmem_max of its own, so the driver requests the size that the default allows.
            line.setJavaOption("-D" + Configuration.SOCKET_RCVBUF_LENGTH_PROP_NAME + "=" + DEFAULT_RMEM_MAX);
            return byteCount / sendSeconds(line, true);
        }
    }

    private double sendSeconds(final EmulatedLine line, final boolean isOpen) throws IOException, InterruptedException {
        final String address = Site.B.address() + ":" + PORT;
        final Path inbox = folder.resolve("inbox");
        final Command receiver = line.startVenation(
                Site.B,
                "receive",
                isOpen ? "--open" : siteKeys.option(Site.B),
                "--listen",
                address,
                "--into",
                inbox.toString());
        receiver.awaitGreeting("until interrupted");
        final String option = isOpen ? "--open" : siteKeys.option(Site.A);
        // A receiver runs for a long time, so the measurement begins after it has compiled its code.
        line.startVenation(Site.A, "send", option, smallFile.toString(), "--to", address)
                .output();
        final Command sender = line.startVenation(Site.A, "send", option, file.toString(), "--to", address, "--json");
        sender.awaitOutput();
        sendEndNs = System.nanoTime();
        final double seconds = seconds(sender);
        receiver.end();
        final Path copy = inbox.resolve(file.getFileName());
        Check.that(Files.mismatch(file, copy) == -1, "the received file differs");
        Files.delete(copy);
        Files.delete(inbox.resolve(smallFile.getFileName()));
        return seconds;
    }

    private static double seconds(final Command command) throws IOException, InterruptedException {
        return CommandReport.parse(command.output()).seconds();
    }

    /** Returns the bytes per second of kernel TCP. */
    double tcp(final LineSettings settings, final int seed, final String congestionControl)
            throws IOException, InterruptedException {
        try (EmulatedLine line = line(settings, seed)) {
            line.setCongestionControl(Site.A, congestionControl);
            final Command receiver = tcpReceiver(line);
            final Command sender = tcpSender(line, byteCount);
            if (sender.endsWithin(TCP_LIMIT_NS)) {
                return byteCount / Double.parseDouble(sender.output());
            }
            final List<String> reports = receiver.end().lines().toList();
            final TcpFlow.Report first = TcpFlow.Report.parse(reports.getFirst());
            final TcpFlow.Report last = TcpFlow.Report.parse(reports.getLast());
            return last.byteCount() * 1e9 / (last.timeNs() - first.timeNs());
        }
    }

    /** Returns the bytes per second of {@code venation snapshot sync} into a new store, with keys or with {@code --open}. */
    double sync(final LineSettings settings, final int seed, final boolean isOpen)
            throws IOException, InterruptedException {
        final String address = Site.A.address() + ":" + PORT;
        final String source = folder.resolve("source").toString();
        final String target = folder.resolve("target").toString();
        final String smallTarget = folder.resolve("small-target").toString();
        final String keys = isOpen ? "--open" : siteKeys.option(Site.B);
        final String serverKeys = isOpen ? "--open" : siteKeys.option(Site.A);
        try (EmulatedLine line = line(settings, seed)) {
            if (roots.isEmpty()) {
                roots = List.of(put(line, smallFile, source), put(line, file, source));
            }
            line.startVenation(Site.A, "store", "serve", serverKeys, "--store", source, "--listen", address)
                    .awaitGreeting("until interrupted");
            line.startVenation(Site.B, "snapshot", "sync", keys, address, smallTarget, roots.getFirst())
                    .output();
            return byteCount
                    / seconds(line.startVenation(
                            Site.B, "snapshot", "sync", keys, address, target, roots.getLast(), "--json"));
        } finally {
            Machine.run("rm", "-rf", smallTarget, target);
        }
    }

    /** Stores a file, and returns its root. */
    private static String put(final EmulatedLine line, final Path content, final String store)
            throws IOException, InterruptedException {
        final Command put = line.startVenation(Site.A, "store", "put", content.toString(), "--store", store, "--json");
        return CommandReport.parse(put.output()).root();
    }

    /**
     * Measures {@code venation send} beside a TCP BBR connection on the same line.
     *
     * @return the bytes per second of both, during the transfer.
     */
    Map<String, Double> share(final LineSettings settings, final int seed) throws IOException, InterruptedException {
        try (EmulatedLine line = line(settings, seed)) {
            line.setCongestionControl(Site.A, "bbr");
            final Command receiver = tcpReceiver(line);
            tcpSender(line, Long.MAX_VALUE);
            receiver.awaitOutput();
            final double seconds = sendSeconds(line, false);
            final List<TcpFlow.Report> reports =
                    receiver.end().lines().map(TcpFlow.Report::parse).toList();
            final long tcpBytes = received(reports, sendEndNs) - received(reports, sendEndNs - (long) (seconds * 1e9));
            final Map<String, Double> rates = new LinkedHashMap<>();
            rates.put("send beside TCP", byteCount / seconds);
            rates.put("TCP BBR beside send", tcpBytes / seconds);
            return rates;
        }
    }

    /**
     * Measures the delay of a stream from {@code LinkWriter} at one site to {@code LinkReader} at the other.
     *
     * @param bytesPerSecond payload.
     * @param seconds        duration.
     * @param parity         value of the option {@code --parity}, or "0" for none.
     * @param isOpen         whether both ends use {@code --open} instead of keys.
     */
    LinkDelay.Result delay(
            final LineSettings settings,
            final long bytesPerSecond,
            final int seconds,
            final String parity,
            final boolean isOpen)
            throws IOException, InterruptedException {
        final String address = Site.A.address() + ":" + PORT;
        final long framesPerSecond = Math.max(1, bytesPerSecond / LatticeFrame.LENGTH);
        final String frameCount = Long.toString(framesPerSecond * seconds);
        try (ProcessDirectory disk = ProcessDirectory.create(Path.of(System.getProperty("java.io.tmpdir")));
                EmulatedLine line = line(settings, 1)) {
            final String source = disk.path().resolve(SiteKeys.STREAM).toString();
            final String sink = disk.path().resolve("journal-b").toString();
            final List<String> words = new ArrayList<>(List.of(
                    "link", "source", isOpen ? "--open" : siteKeys.option(Site.A), source, "--listen", address));
            words.add("--parity=" + parity);
            line.startVenation(Site.A, words.toArray(String[]::new)).awaitGreeting("until interrupted");
            line.startVenation(Site.B, "link", "sink", isOpen ? "--open" : siteKeys.option(Site.B), address, sink)
                    .awaitGreeting("until interrupted");
            while (!JournalDirectory.hasJournal(Path.of(sink))) {
                Interruption.require();
                Thread.sleep(1);
            }
            final String delayed = LinkDelay.class.getName();
            final Command reader = line.startJava(Site.B, delayed, "read", sink, frameCount);
            reader.awaitGreeting("reading");
            final Command writer =
                    line.startJava(Site.A, delayed, "write", source, frameCount, Long.toString(framesPerSecond));
            return LinkDelay.Result.of(writer.output(), reader.output());
        }
    }

    /** Returns the result of {@link Switchovers#measure} for two sites of {@code link run} with keys. */
    double[] switchovers(final LineSettings settings, final int count, final boolean failsOver)
            throws IOException, InterruptedException {
        try (ProcessDirectory disk = ProcessDirectory.create(Path.of(System.getProperty("java.io.tmpdir")));
                EmulatedLine line = line(settings, 1);
                Switchovers switchovers = new Switchovers(new MovingSites(line, siteKeys, disk.path(), failsOver))) {
            return switchovers.measure(count);
        }
    }

    /** Returns the number of bytes that the receiver had reported at a time. */
    private static long received(final List<TcpFlow.Report> reports, final long timeNs) {
        return reports.stream()
                .filter(report -> report.timeNs() <= timeNs)
                .mapToLong(TcpFlow.Report::byteCount)
                .max()
                .orElse(0);
    }

    private static Command tcpReceiver(final EmulatedLine line) throws IOException, InterruptedException {
        final Command receiver = line.startJava(Site.B, TcpFlow.class.getName(), "receive", Site.B.address(), TCP_PORT);
        receiver.awaitGreeting("receiving");
        return receiver;
    }

    private static Command tcpSender(final EmulatedLine line, final long byteCount) throws IOException {
        return line.startJava(
                Site.A, TcpFlow.class.getName(), "send", Site.B.address(), TCP_PORT, Long.toString(byteCount));
    }
}
