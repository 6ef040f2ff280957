package io.venation.cli.internal.trial;

import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Signals;
import io.venation.log.Log;
import io.venation.log.Site;
import io.venation.nativehash.internal.ProcessDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.agrona.IoUtil;
import org.agrona.collections.LongArrayList;

/**
 * Measures a link on this machine, before {@code venation try link} injects faults. This process embeds the original, and the copy is a process
 * of {@code link run}. Both have keys and their defaults, and no relay is between them.
 *
 * @param fileSystem type of the one that both sites use.
 * @param fsyncNs    median time to overwrite a few bytes of a file there, durably.
 * @param commitNs   median time until a lone message is durable at both sites.
 */
public record LinkSpeed(String fileSystem, long fsyncNs, long commitNs, long messagesPerSecond) {
    private static final int MESSAGE_LENGTH = 100;
    private static final long FSYNC_NS = TimeUnit.MILLISECONDS.toNanos(300);

    /** Each load runs so long for the compilers, and then as long again for its figure. */
    private static final long LOAD_NS = TimeUnit.MILLISECONDS.toNanos(2_000);

    /** Limits the space of each journal to about 200 MB. */
    private static final int MESSAGE_LIMIT = 1_000_000;

    /** One timed step. */
    @FunctionalInterface
    private interface Step {
        void run() throws IOException, InterruptedException, ExecutionException;
    }

    /** Takes about ten seconds, and leaves no file. */
    public static LinkSpeed measure() throws IOException {
        final Path directory = Files.createTempDirectory("venation-try-");
        try {
            final TriedSite original = new TriedSite(directory, 1, freeAddress(), List.of());
            final TriedSite copy = new TriedSite(directory, 2, freeAddress(), List.of());
            original.addPeer(copy, copy.listen);
            copy.addPeer(original, original.listen);
            copy.startUnthrottled();
            try (Site site = Site.builder(original.journal.getParent())
                    .keys(original.keys)
                    .listen(original.listen)
                    .peer(copy.name)
                    .create(true)
                    .start()) {
                return measure(
                        directory, site.log(original.journal.getFileName().toString()));
            } finally {
                copy.kill();
            }
        } catch (final ExecutionException e) {
            Signals.require(); // Ctrl-C in a terminal ends the copy too
            throw new CommandFailure(
                    "cannot measure the link in " + directory.getParent() + ": "
                            + e.getCause().getMessage(),
                    e);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure("the measurement was interrupted", e);
        } finally {
            ProcessDirectory.deleteDead(Path.of("/dev/shm"));
            IoUtil.delete(directory.toFile(), true);
        }
    }

    private static String freeAddress() throws IOException {
        try (ReservedPorts ports = new ReservedPorts(0, 1)) {
            return "127.0.0.1:" + ports.first();
        }
    }

    private static LinkSpeed measure(final Path directory, final Log log)
            throws IOException, InterruptedException, ExecutionException {
        final byte[] message = new byte[MESSAGE_LENGTH];
        new SplittableRandom(1).nextBytes(message);
        final Step commit = () -> log.append(message).get();
        commit.run(); // waits for the copy
        rate(log, message);
        final long rate = rate(log, message);
        medianNs(commit, LOAD_NS);
        final long commitNs = medianNs(commit, LOAD_NS / 2);
        return new LinkSpeed(Files.getFileStore(directory).type(), fsyncNs(directory), commitNs, rate);
    }

    /** Counts the stored messages, until the last one is durable at both sites. */
    private static long rate(final Log log, final byte[] message) throws InterruptedException, ExecutionException {
        final long startNs = System.nanoTime();
        final long first = log.append(message).get();
        CompletableFuture<Long> last;
        int count = 0;
        do {
            Signals.require();
            last = log.append(message);
        } while (++count < MESSAGE_LIMIT && System.nanoTime() - startNs < LOAD_NS);
        final long acknowledged = last.get() - first;
        return Math.round(acknowledged * 1e9 / (System.nanoTime() - startNs));
    }

    private static long fsyncNs(final Path directory) throws IOException, InterruptedException, ExecutionException {
        try (FileChannel file =
                FileChannel.open(directory.resolve("fsync"), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            return medianNs(
                    () -> {
                        file.write(ByteBuffer.allocate(MESSAGE_LENGTH), 0);
                        file.force(false);
                    },
                    FSYNC_NS);
        }
    }

    private static long medianNs(final Step step, final long durationNs)
            throws IOException, InterruptedException, ExecutionException {
        final LongArrayList timesNs = new LongArrayList();
        final long endNs = System.nanoTime() + durationNs;
        do {
            Signals.require();
            final long startNs = System.nanoTime();
            step.run();
            timesNs.addLong(System.nanoTime() - startNs);
        } while (endNs - System.nanoTime() > 0);
        final long[] sortedNs = timesNs.toLongArray();
        Arrays.sort(sortedNs);
        return sortedNs[sortedNs.length / 2];
    }

    /** Returns the fields of the JSON output. */
    public Record fields() {
        record Fields(String fileSystem, double fsyncP50Ms, double commitP50Ms, long fullLoadMessagesPerS) {}
        return new Fields(fileSystem, fsyncNs / 1e6, commitNs / 1e6, messagesPerSecond);
    }

    public List<String> lines() {
        final List<String> lines = new ArrayList<>(List.of(
                String.format(
                        Locale.ROOT,
                        "  a commit to the disks of both sites takes %.2f ms (median); one fsync takes %.2f ms here (%s)",
                        commitNs / 1e6,
                        fsyncNs / 1e6,
                        fileSystem),
                String.format(
                        Locale.ROOT,
                        "  under load, both sites store %,d messages/s of %d bytes",
                        messagesPerSecond,
                        MESSAGE_LENGTH)));
        if (fileSystem.equals("tmpfs")) {
            lines.add("  this file system is in memory. To measure a disk, set JAVA_TOOL_OPTIONS=-Djava.io.tmpdir=DIR");
        }
        return lines;
    }
}
