package io.venation.cli;

import io.venation.frame.SealedFrameLayout;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalDirectory;
import io.venation.journal.JournalGap;
import io.venation.journal.PeerStatus;
import io.venation.link.LinkMetrics;
import io.venation.metrics.Samples;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code venation link status}, which shows the copies of a stream. It needs no connection. */
@Command(
        name = "status",
        description = "Show how far the copies of a stream are.",
        footer = {
            "",
            "The line of a site shows the round trip, the lost packets, and the rate with the capacity of the line.",
            "",
            "Examples:",
            "  venation link status /srv/orders",
            "  venation link status /srv/copy --json"
        })
final class LinkStatusCommand extends StorageCommand {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final String FORMAT = "%-16s  %-12s  %14s  %-38s  %s";

    @Parameters(index = "0", paramLabel = "DIR", description = "Directory of the journal.")
    private Path directory;

    @Option(names = "--watch", description = "Print the status every second until interrupted.")
    private boolean watches;

    @Override
    int run() throws IOException {
        Interruption.defer();
        try (JournalControl control = JournalControl.open(directory)) {
            do {
                control.requireInPlace();
                print(control);
            } while (watches && Interruption.pause(INTERVAL_NS));
        }
        return VenationMain.EXIT_OK;
    }

    private void print(final JournalControl control) throws IOException {
        final long nowMs = System.currentTimeMillis();
        if (json()) {
            final Samples metrics = new Samples();
            new LinkMetrics(directory).addTo(metrics);
            console().line(StatusJson.of("venation link status", metrics, details(directory)));
            return;
        }
        final long refused = control.refusedDatagrams();
        console()
                .line(String.format(
                        Locale.ROOT,
                        "first frame %,d, next %,d, durable before %,d%s",
                        control.first(),
                        control.written(),
                        control.durable(),
                        refused == 0 ? "" : String.format(Locale.ROOT, ", %,d datagrams refused", refused)));
        for (final JournalGap gap : JournalGap.list(directory)) {
            console().line(gapText(gap));
        }
        console().line(FORMAT.formatted("site", "state", "durable there", "behind", "line"));
        for (final PeerStatus peer : control.peers()) {
            console()
                    .line(FORMAT.formatted(
                            peer.name(),
                            state(peer),
                            String.format(Locale.ROOT, "%,d", peer.durable()),
                            behind(control, peer, nowMs),
                            peer.isStreaming() ? line(peer) : failure(peer)));
        }
    }

    /** Describes frames that a sink with {@code --restart} has left out. */
    static String gapText(final JournalGap gap) {
        return String.format(
                Locale.ROOT,
                "frames %,d to %,d are missing: the source no longer had them",
                gap.first(),
                gap.end() - 1);
    }

    /** Returns the fields of the {@link StatusJson} that are no metrics. While the directory has no journal, there is only its name. */
    static Map<String, Object> details(final Path directory) {
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("directory", directory.toString());
        try {
            if (JournalDirectory.hasJournal(directory)) {
                try (JournalControl control = JournalControl.open(directory)) {
                    addJournal(fields, directory, control);
                }
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
        return fields;
    }

    private static void addJournal(final Map<String, Object> fields, final Path directory, final JournalControl control)
            throws IOException {
        final List<Object> sites = new ArrayList<>();
        for (final PeerStatus peer : control.peers()) {
            final Map<String, Object> site = new LinkedHashMap<>();
            site.put("name", peer.name());
            site.put("durable", peer.durable());
            site.put("heard_ms", peer.heardMs());
            site.put("error", peer.failure().isEmpty() ? null : peer.failure());
            sites.add(site);
        }
        final JournalControl.Position position = control.durablePosition();
        fields.put("stream", control.header().streamId().toString());
        fields.put("first", control.first());
        fields.put("chain_head", position == null ? null : position.chainHead().toString());
        fields.put("refused_datagrams", control.refusedDatagrams());
        fields.put(
                "gaps",
                JournalGap.list(directory).stream()
                        .map(gap -> Map.of("first", gap.first(), "next", gap.end()))
                        .toList());
        fields.put("sites", sites);
    }

    private static String state(final PeerStatus peer) {
        return peer.isStreaming() ? "streaming" : "unreachable";
    }

    private String behind(final JournalControl control, final PeerStatus peer, final long nowMs) throws IOException {
        final long frames = Math.max(0, control.written() - peer.durable());
        return frames == 0
                ? "0 frames"
                : Amount.frames(frames) + ", " + Amount.of(frames * SealedFrameLayout.LENGTH) + ", "
                        + duration(control.ageMs(directory, peer.durable(), nowMs));
    }

    private static String line(final PeerStatus peer) {
        final StringBuilder line = new StringBuilder();
        if (peer.roundTripNs() != PeerStatus.UNKNOWN) {
            line.append(String.format(Locale.ROOT, "%.3g ms, ", peer.roundTripNs() / 1e6));
        }
        if (peer.lossPpm() != PeerStatus.UNKNOWN) {
            line.append(String.format(Locale.ROOT, "%.1f %% lost, ", peer.lossPpm() / 1e4));
        }
        line.append(String.format(Locale.ROOT, "%,.0f", megabits(peer.bytesPerSecond())));
        if (peer.lineBytesPerSecond() != PeerStatus.UNKNOWN) {
            line.append(String.format(Locale.ROOT, " of %,.0f", megabits(peer.lineBytesPerSecond())));
        }
        return line.append(" Mbit/s").toString();
    }

    private static double megabits(final long bytesPerSecond) {
        return bytesPerSecond * 8 / 1e6;
    }

    private static String failure(final PeerStatus peer) {
        final String heard = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss")
                .withZone(ZoneId.systemDefault())
                .format(Instant.ofEpochMilli(peer.heardMs()));
        return "no answer since " + heard + (peer.failure().isEmpty() ? "" : ": " + peer.failure());
    }

    /** Formats a time with its two largest units at most. */
    static String duration(final long ms) {
        if (ms < 10_000) {
            return ms + " ms";
        }
        final long seconds = ms / 1_000;
        if (seconds < 600) {
            return seconds + " s";
        }
        final long minutes = seconds / 60;
        return minutes < 600 ? minutes + " min" : minutes < 2_880 ? minutes / 60 + " h" : minutes / 1_440 + " days";
    }
}
