package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.Check;
import io.venation.bench.internal.measure.MemberProcesses;
import io.venation.cli.internal.trial.ReservedPorts;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.PeerStatus;
import io.venation.security.KeyDirectory;
import io.venation.security.TrustedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Runs {@code link source} and {@code link sink} on loopback, with keys. */
final class LinkSites implements AutoCloseable {
    private static final List<String> SITES = List.of("source", "sink");

    private final Path folder;
    private final List<String> streams;
    private final MemberProcesses processes;

    LinkSites(final Path folder, final int streamCount) throws IOException {
        this.folder = Files.createDirectory(folder);
        streams = IntStream.range(0, streamCount).mapToObj(i -> "stream-" + i).toList();
        processes = new MemberProcesses(folder, "io.venation.cli.VenationMain");
    }

    /** Starts both commands with the same options, and waits until the sink has all streams. */
    void start(final String... options) throws IOException, InterruptedException {
        trust("source", "sink");
        trust("sink", "source");
        final String address;
        try (ReservedPorts ports = new ReservedPorts(0, 1)) {
            address = "127.0.0.1:" + ports.first();
        }
        startSite("source", "--listen=" + address, options);
        startSite("sink", address, options);
        for (final String stream : streams) {
            Progress.await(
                    "the connection of the sink",
                    () -> Files.exists(journal("sink", stream).resolve("control")));
        }
    }

    private void startSite(final String site, final String address, final String... options)
            throws IOException, InterruptedException {
        Files.createDirectory(folder.resolve(site));
        final List<String> words =
                new ArrayList<>(List.of("link", site, "--keys=" + keys(site).path(), address));
        streams.forEach(stream -> words.add(journal(site, stream).toString()));
        words.addAll(List.of(options));
        processes.start(words.toArray(String[]::new));
        processes.awaitReport(SITES.indexOf(site), "until interrupted");
    }

    private KeyDirectory keys(final String site) {
        return new KeyDirectory(folder.resolve("keys-" + site), new char[0]);
    }

    private void trust(final String site, final String other) throws IOException {
        final String permissions =
                streams.stream().map(stream -> "read:" + stream).collect(Collectors.joining(","));
        final TrustedNode node =
                new TrustedNode(other, keys(other).key().id(), TrustedNode.parsePermissions(permissions), "");
        keys(site).changeTrusted(nodes -> nodes.with(node));
    }

    private Path journal(final String site, final String stream) {
        return folder.resolve(site).resolve(stream);
    }

    int streamCount() {
        return streams.size();
    }

    /** Opens the writer of an empty stream. */
    LinkLog openLog(final int index) throws IOException {
        return LinkLog.replicated(journal("source", streams.get(index)), journal("sink", streams.get(index)));
    }

    /** Fails unless the sink is connected for each stream. */
    void requireConnected() throws IOException {
        processes.requireAlive();
        for (final String stream : streams) {
            try (JournalControl control = JournalControl.open(journal("source", stream))) {
                Check.that(
                        control.peers().stream().anyMatch(PeerStatus::isStreaming),
                        "the sink has lost its connection for " + stream);
            }
        }
    }

    /** Returns the processor time of both processes. */
    long processorNs() throws IOException {
        processes.requireAlive();
        return processes.processorNs(0) + processes.processorNs(1);
    }

    /** Returns the memory of both processes. */
    long residentBytes() throws IOException {
        return processes.residentBytes(0) + processes.residentBytes(1);
    }

    @Override
    public void close() {
        processes.close();
    }
}
