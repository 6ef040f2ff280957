package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.ProcessorTimes;
import io.venation.bench.internal.wan.EmulatedLine;
import io.venation.bench.internal.wan.EmulatedLine.Command;
import io.venation.bench.internal.wan.EmulatedLine.Site;
import io.venation.bench.internal.wan.SiteKeys;
import io.venation.cli.internal.process.ChildJvm;
import io.venation.cli.internal.process.Interruption;
import io.venation.journal.internal.JournalDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Runs a {@link PlainApplication} at both ends of a line, and the system that connects them. All end with the line. One thread. */
final class ApplicationSites {
    private static final String SOURCE_ADDRESS = Site.A.address() + ":20000";
    /** A profiler can print other lines before this one. */
    private static final String READY = "ready\n";

    private static final long POLL_MS = 5;

    private final EmulatedLine line;
    private final Path disk;
    private final Path memory;
    private final Map<String, Command> commands = new LinkedHashMap<>();
    private long total;

    /** Takes an empty folder for the stored messages, and one for the drivers. */
    ApplicationSites(final EmulatedLine line, final Path disk, final Path memory) {
        this.line = line;
        this.disk = disk;
        this.memory = memory;
    }

    /** Connects the sites with the four commands of a link, which have their default settings. */
    void startLink() throws IOException, InterruptedException {
        final SiteKeys keys = new SiteKeys(disk, true);
        final String journal = disk.resolve(SiteKeys.STREAM).toString();
        final Path copy = disk.resolve("copy");
        final String stream = "--stream-id=" + PlainApplication.STREAM_ID;
        final Command publisher = startApplication(Site.A);
        final Command subscriber = startApplication(Site.B);
        startCommand(Site.A, "link", "source", journal, "--listen=" + SOURCE_ADDRESS, keys.option(Site.A))
                .awaitGreeting("until interrupted");
        startCommand(Site.B, "link", "sink", SOURCE_ADDRESS, copy.toString(), keys.option(Site.B));
        publisher.awaitOutput(READY);
        subscriber.awaitOutput(READY);
        startCommand(
                Site.A,
                "link",
                "write",
                journal,
                "--from-aeron=" + PlainApplication.CHANNEL,
                stream,
                "--aeron-dir=" + driver(Site.A));
        // The subscriber reports a stall, which limits the wait for the sink.
        request(1);
        while (!JournalDirectory.hasJournal(copy)) {
            pause();
        }
        startCommand(
                Site.B,
                "link",
                "read",
                copy.toString(),
                "--follow",
                "--consumer=app",
                "--to-aeron=" + PlainApplication.CHANNEL,
                stream,
                "--aeron-dir=" + driver(Site.B));
        awaitSubscriber();
    }

    /** Connects the sites with two archives. */
    void startArchives(final int windowLength, final long roundTripNs) throws IOException, InterruptedException {
        for (final Site site : Site.values()) {
            startApplication(
                            site,
                            disk.resolve("archive-" + site).toString(),
                            Integer.toString(windowLength),
                            Long.toString(roundTripNs))
                    .awaitOutput(READY);
        }
        move(1);
    }

    /** Publishes messages, and returns the seconds until the subscriber has checked the last one. */
    double move(final long count) throws IOException, InterruptedException {
        final long startNs = System.nanoTime();
        request(count);
        awaitSubscriber();
        return (System.nanoTime() - startNs) / 1e9;
    }

    /** Starts to count the time of all processes. */
    ProcessorTimes processorTimes() throws IOException {
        return new ProcessorTimes(commands.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, command -> command.getValue().process())));
    }

    private void request(final long count) throws IOException {
        total += count;
        commands.get(name(Site.B)).tell(Long.toString(total));
        commands.get(name(Site.A)).tell(Long.toString(total));
    }

    private void awaitSubscriber() throws IOException, InterruptedException {
        final Path answers = commands.get(name(Site.B)).out();
        while (!Files.readString(answers).endsWith("\n" + total + "\n")) {
            pause();
        }
    }

    private void pause() throws IOException, InterruptedException {
        Interruption.require();
        for (final Command command : commands.values()) {
            command.requireAlive();
        }
        Thread.sleep(POLL_MS);
    }

    private Command startApplication(final Site site, final String... archive) throws IOException {
        final List<String> words =
                new ArrayList<>(ChildJvm.command(PlainApplication.class.getName(), site.name(), driver(site)));
        words.addAll(List.of(archive));
        final Command command = line.start(
                site,
                "site " + site + (archive.length == 0 ? " of the linked application" : " of Aeron Archive"),
                words);
        commands.put(name(site), command);
        return command;
    }

    private Command startCommand(final Site site, final String... words) throws IOException {
        final Command command = line.startVenation(site, words);
        commands.put(words[1], command);
        return command;
    }

    private String driver(final Site site) {
        return memory.resolve("aeron-" + site).toString();
    }

    private static String name(final Site site) {
        return "app " + site;
    }
}
