package io.venation.bench.internal.store;

import io.venation.bench.internal.lan.Build;
import io.venation.bench.internal.measure.BenchOutput;
import io.venation.bench.internal.measure.Check;
import io.venation.bench.internal.measure.CommandReport;
import io.venation.bench.internal.measure.Figures;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.RandomFile;
import io.venation.bench.internal.measure.Rounds.Round;
import io.venation.bench.internal.measure.Spread;
import io.venation.cli.internal.text.Json;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Measures whole commands of Venation in turns with rsync, and checks their copies. One thread. */
final class RsyncComparison {
    private static final String OWN = "replicate";
    private static final Pattern RSYNC_SENT = Pattern.compile("Total bytes sent: (\\d+)");

    private final Path folder;
    private final SmallFiles files;
    private final int rounds;
    private final boolean hasRsync;
    private final BenchOutput output;

    RsyncComparison(
            final Path folder,
            final int fileCount,
            final int rounds,
            final boolean hasRsync,
            final BenchOutput output) {
        this.folder = folder.toAbsolutePath(); // rsync takes a relative name with a colon for a host
        this.rounds = rounds;
        this.hasRsync = hasRsync;
        this.output = output;
        files = new SmallFiles(this.folder.resolve("small"), fileCount);
    }

    /** Each round has new targets, because ext4 creates files slowly soon after a deletion. */
    void firstCopy() throws IOException, InterruptedException {
        final Path source = files.directory();
        compare("first-copy", "rsync+sync", round -> venation("replicate", source, ownCopy(round)), round -> {
            rsync(source, peerCopy(round));
            Machine.settle();
        });
        for (int round = 0; round < rounds; round++) {
            checkCopies(round);
        }
    }

    void unchanged() throws IOException, InterruptedException {
        final Path source = files.directory();
        final Round<IOException> own = _ -> venation("replicate", "--incremental", source, ownCopy(0));
        final Round<IOException> peer = _ -> rsync(source, peerCopy(0));
        own.run(0);
        if (hasRsync) {
            peer.run(0);
        }
        compare("unchanged", "rsync", own, peer);
        checkCopies(0);
    }

    /** Runs once, because the number of bytes does not depend on the machine. */
    void insertion(final long length) throws IOException, InterruptedException {
        final Path source = Files.createDirectory(folder.resolve("large"));
        final Path own = folder.resolve("large-venation");
        final Path peer = folder.resolve("large-rsync");
        final Path file = RandomFile.write(source.resolve("file"), length);
        venation("replicate", "--incremental", source, own);
        if (hasRsync) {
            rsync(source, peer);
        }
        insertByte(own.resolve("file"), file, length / 2);
        final Long sent = venation("replicate", "--incremental", source, own).sentBytes();
        Check.that(sent != null, "replicate did not report sent_bytes");
        reportInsertion("replicate", file, own, sent);
        if (hasRsync) {
            final Matcher stats = RSYNC_SENT.matcher(
                    Machine.run("rsync", "-a", "--no-whole-file", "--stats", "--no-h", source + "/", peer.toString()));
            Check.that(stats.find(), "rsync --stats did not report the bytes sent");
            reportInsertion("peer:rsync", file, peer, Long.parseLong(stats.group(1)));
        }
        Files.delete(file);
    }

    /** Runs once, as {@link #insertion} does. */
    void storeSize() throws IOException, InterruptedException {
        final Path source = files.directory();
        final Path store = folder.resolve("store");
        final Path restored = folder.resolve("restored");
        final String root = venation("store", "put", source, "--store", store).root();
        venation("store", "get", root, restored, "--store", store);
        files.check(restored);
        Machine.settle();
        final long sourceBytes = Machine.diskBytes(source);
        final long storeBytes = Machine.diskBytes(store);
        final double ratio = (double) storeBytes / sourceBytes;
        record Row(long files, long sourceBytes, long storeBytes, Double ratio) {}
        output.row("store-size", "store", new Row(files.count(), sourceBytes, storeBytes, Spread.finite(ratio)));
        output.line(
                "store-size, %,d files: source %,d bytes, store %,d bytes, ratio %.3f",
                files.count(), sourceBytes, storeBytes, ratio);
    }

    private void compare(
            final String part, final String peerName, final Round<IOException> own, final Round<IOException> peer)
            throws IOException, InterruptedException {
        final List<String> names = hasRsync ? List.of(OWN, peerName) : List.of(OWN);
        final Figures<String> times = new Figures<>();
        times.measure(0, rounds, round -> {
            for (final String name : round % 2 == 1 ? names.reversed() : names) {
                times.add(name, seconds(name.equals(OWN) ? own : peer, round));
            }
            printTimes(
                    part + ", round " + (round + 1),
                    peerName,
                    name -> times.get(name).last());
        });
        printTimes(
                part + ", median of " + rounds,
                peerName,
                name -> times.get(name).median());
        for (final String name : names) {
            record Row(@Json.Inline Map<String, Double> seconds, long files, Double ratio) {}
            final Double ratio = hasRsync && name.equals(OWN)
                    ? times.get(OWN).median() / times.get(peerName).median()
                    : null;
            final Row row = new Row(times.get(name).range().named("seconds"), files.count(), ratio);
            output.row(part, name.equals(OWN) ? name : "peer:" + name, row);
        }
    }

    private static double seconds(final Round<IOException> turn, final int round)
            throws IOException, InterruptedException {
        Machine.settle();
        final long startNs = System.nanoTime();
        turn.run(round);
        return (System.nanoTime() - startNs) / 1e9;
    }

    private void printTimes(final String label, final String peerName, final ToDoubleFunction<String> seconds) {
        final double own = seconds.applyAsDouble(OWN);
        if (hasRsync) {
            final double peer = seconds.applyAsDouble(peerName);
            output.line("%s: %s %.3f s, replicate %.3f s, ratio %.3f", label, peerName, peer, own, own / peer);
        } else {
            output.line("%s: replicate %.3f s", label, own);
        }
    }

    /** Inserts a byte into a file. The rest comes from an equal file. */
    private static void insertByte(final Path equal, final Path file, final long offset) throws IOException {
        SmallFiles.checkFile(file, equal);
        try (var in = Files.newInputStream(equal);
                RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            in.skipNBytes(offset);
            out.seek(offset);
            out.write(1);
            in.transferTo(Channels.newOutputStream(out.getChannel()));
        }
    }

    private void reportInsertion(final String variant, final Path file, final Path target, final long sentBytes)
            throws IOException {
        final Path copy = target.resolve(file.getFileName());
        SmallFiles.checkFile(file, copy);
        Files.delete(copy);
        final long length = Files.size(file);
        final double percent = 100.0 * sentBytes / length;
        record Row(long fileBytes, long sentBytes, double sentPercent) {}
        output.row("insertion", variant, new Row(length, sentBytes, percent));
        output.line("insertion: %s sent %,d of %,d bytes, %.4f %%", variant, sentBytes, length, percent);
    }

    private void checkCopies(final int round) throws IOException {
        files.check(ownCopy(round));
        if (hasRsync) {
            files.check(peerCopy(round));
        }
    }

    private Path ownCopy(final int round) {
        return folder.resolve("venation-" + round);
    }

    private Path peerCopy(final int round) {
        return folder.resolve("rsync-" + round);
    }

    private static void rsync(final Path source, final Path target) throws IOException, InterruptedException {
        Machine.run("rsync", "-a", source + "/", target.toString());
    }

    private static CommandReport venation(final Object... words) throws IOException, InterruptedException {
        final String[] arguments = Stream.concat(Stream.of(words).map(Object::toString), Stream.of("--json"))
                .toArray(String[]::new);
        return CommandReport.parse(
                Machine.run(Build.current().venation(arguments).toArray(String[]::new)));
    }
}
