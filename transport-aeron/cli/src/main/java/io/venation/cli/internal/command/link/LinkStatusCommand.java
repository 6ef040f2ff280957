package io.venation.cli.internal.command.link;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.LinkStatusText;
import io.venation.cli.internal.text.PathText;
import io.venation.cli.internal.text.StatusJson;
import io.venation.frame.internal.PrintableText;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.StreamSettings;
import io.venation.link.Compression;
import io.venation.link.ConsumerStatus;
import io.venation.link.GapNote;
import io.venation.link.LinkMessageReader;
import io.venation.link.LinkMetrics;
import io.venation.link.SiteStatus;
import io.venation.link.StreamStatus;
import io.venation.link.internal.JournalSearch;
import io.venation.link.internal.site.ServiceLock;
import io.venation.metrics.Samples;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code venation link status}, which shows the copies of a stream. It needs no connection. */
@Command(
        name = "status",
        description =
                "Show the role and the health of a stream at this site, and how far its copies and consumers are.",
        footer = {
            "",
            "The line of a site shows the round trip, the lost packets, the rate with the capacity of the line, and the"
                    + " network path. A site is stalled if frames wait and the copy has not advanced for 5 s. Its line then shows the likely cause.",
            "",
            "Examples:",
            "  venation link status /srv/orders",
            "  venation link status /srv/copy --json"
        })
public final class LinkStatusCommand extends StorageCommand {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final String FORMAT = "%-16s  %-12s  %14s  %-44s  %s";
    private static final String CONSUMER_FORMAT = "%-30s  %14s  %s";

    @Parameters(index = "0", paramLabel = "DIR", description = "Directory of the journal.")
    private Path directory;

    @Option(names = "--watch", description = "Print the status every second until interrupted.")
    private boolean watches;

    @Override
    protected int run() throws IOException {
        if (!JournalSearch.journalsAt(directory).contains(directory)) {
            throw new CommandFailure(
                    directory + ": is the parent of streams. Name one, or run: venation link list " + directory);
        }
        Signals.defer();

        try (JournalControl control = JournalControl.open(directory)) {
            do {
                control.requireInPlace();
                print(control);
            } while (watches && Signals.pause(INTERVAL_NS));
        }
        return VenationMain.EXIT_OK;
    }

    private void print(final JournalControl control) throws IOException {
        final long nowMs = System.currentTimeMillis();
        if (json()) {
            final Samples metrics = new Samples();
            new LinkMetrics(directory).addTo(metrics);
            console().line(StatusJson.of("venation link status", metrics, LinkStatusText.details(directory)));
            return;
        }
        final StreamStatus status = StreamStatus.of(directory, control, nowMs);
        console().line(headline(status, nowMs));
        final long refused = control.refusedDatagrams();
        console()
                .line(String.format(
                        Locale.ROOT,
                        "first frame %,d, next %,d, durable before %,d%s",
                        control.first(),
                        control.written(),
                        control.durable(),
                        refused == 0 ? "" : ", " + Amount.count(refused, "datagram") + " refused"));
        if (control.content() == StreamContent.MESSAGES) {
            try (LinkMessageReader reader = LinkMessageReader.open(directory).readUnacknowledged()) {
                final Compression compression = reader.compression();
                console()
                        .line(String.format(
                                Locale.ROOT,
                                "first message %,d, next %,d%s",
                                reader.next(),
                                reader.end(),
                                compression.level() == 0 ? "" : ", compressed with " + compression));
            }
        }
        printSettings(StreamSettings.read(directory, control));
        printLosses(status);
        printNotes(GapNote.list(directory, control));
        printSites(status, control.content() == StreamContent.MESSAGES, nowMs);
        if (!status.sites().isEmpty() && ServiceLock.isReleased(directory)) {
            console().line("no `venation link run` serves this directory now, so the states of the sites can be old");
        }
        printConsumers(control, nowMs);
        status.warnings().forEach(warning -> console().line("warning: " + warning));
    }

    private void printSettings(final StreamSettings settings) {
        if (settings != null && !settings.values().isEmpty()) {
            console()
                    .line("settings of the topic: "
                            + PrintableText.of(settings.text().strip().replace("\n", ", ")));
        }
        if (settings != null && settings.keepsAll()) {
            console()
                    .line(
                            "the topic asks for compaction, so the stream keeps all records and grows, whatever --keep says");
        }
    }

    private static String headline(final StreamStatus status, final long nowMs) {
        final List<String> parts = new ArrayList<>();
        parts.add(status.role().label().replace('_', ' ') + " in epoch " + status.epoch() + " ("
                + status.epochId().toString().substring(0, 8) + ")");
        if (status.damagedSegments() > 0) {
            parts.add(Amount.count(status.damagedSegments(), "damaged segment"));
        }
        if (status.missingFrames() > 0) {
            parts.add("at least " + Amount.frames(status.missingFrames()) + " missing");
        }
        if (parts.size() == 1) {
            parts.add("no damage known");
        }
        parts.add(
                status.scrubbedMs() == 0
                        ? "not scrubbed yet"
                        : "scrubbed " + LinkStatusText.duration(Math.max(0, nowMs - status.scrubbedMs())) + " ago");
        return String.join(", ", parts);
    }

    private void printLosses(final StreamStatus status) {
        for (final StreamStatus.Gap gap : status.gaps()) {
            console()
                    .line(String.format(
                            Locale.ROOT,
                            "epoch %d has recorded a gap from frame %,d on",
                            gap.epoch(),
                            gap.firstFrame()));
        }
        if (status.unreplicatedDeleted() > 0 || status.unreadDeleted() > 0) {
            console()
                    .line("the retention has deleted " + Amount.messages(status.unreplicatedDeleted())
                            + " that a site lacked, and " + Amount.messages(status.unreadDeleted())
                            + " that a consumer had not read");
        }
    }

    private void printNotes(final List<GapNote> notes) {
        final List<GapNote> latest = LinkStatusText.latest(notes);
        if (latest.size() < notes.size()) {
            console().line(notes.size() + " notes of gaps, of which `link read` reports all. The latest are:");
        }
        latest.forEach(note -> console().line(Instant.ofEpochMilli(note.timeMs()) + " " + note));
    }

    private void printSites(final StreamStatus status, final boolean hasMessages, final long nowMs) {
        console().line(FORMAT.formatted("site", "state", "durable there", "behind", "line"));
        for (final StreamStatus.Peer site : status.sites()) {
            final SiteStatus connection = site.connection();
            if (site.relation() == StreamStatus.Relation.NONE) {
                console().line(FORMAT.formatted(connection.name(), "known", "-", "-", "neither follows the other"));
                continue;
            }
            final boolean isAhead = site.relation() == StreamStatus.Relation.SOURCE
                    && status.behind().frames() > 0;
            console()
                    .line(FORMAT.formatted(
                            connection.name(),
                            LinkStatusText.state(connection),
                            String.format(Locale.ROOT, "%,d", site.durable()),
                            isAhead
                                    ? "this site: " + behind(status.behind(), hasMessages)
                                    : behind(site.lag(), hasMessages),
                            describe(site.entry(), connection, nowMs)));
        }
    }

    private void printConsumers(final JournalControl control, final long nowMs) throws IOException {
        final List<ConsumerStatus> consumers = ConsumerStatus.list(directory, control, nowMs);
        if (!consumers.isEmpty()) {
            console().line(CONSUMER_FORMAT.formatted("consumer", "continues at", "behind"));
        }
        for (final ConsumerStatus consumer : consumers) {
            final long count = consumer.lagCount();
            final String lag =
                    (control.content() == StreamContent.MESSAGES ? Amount.messages(count) : Amount.frames(count))
                            + (count == 0 ? "" : ", " + LinkStatusText.duration(consumer.lagMs()));
            final String next = consumer.next() < 0 ? "-" : String.format(Locale.ROOT, "%,d", consumer.next());
            console()
                    .line(CONSUMER_FORMAT.formatted(
                            consumer.name() + (consumer.isShared() ? " (shared)" : ""),
                            next,
                            consumer.failure().isEmpty() ? lag : consumer.failure()));
        }
    }

    private static String describe(final PeerStatus peer, final SiteStatus site, final long nowMs) {
        return switch (site.state()) {
            case STREAMING -> line(peer) + PathText.suffix(site.path());
            case STALLED ->
                "no progress for " + Math.max(0, TimeUnit.MILLISECONDS.toSeconds(nowMs - site.stalledSinceMs())) + " s"
                        + PathText.suffix(site.path()) + ": " + site.problem();
            case UNREACHABLE -> failure(peer);
        };
    }

    private static String behind(final StreamStatus.Lag lag, final boolean hasMessages) {
        if (lag.frames() == 0) {
            return "0 frames";
        }
        return (hasMessages && lag.messages() > 0
                        ? Amount.messages(lag.messages()) + " in " + Amount.frames(lag.frames())
                        : Amount.frames(lag.frames()) + ", up to " + Amount.of(lag.frames() * SealedFrameLayout.LENGTH))
                + ", " + LinkStatusText.duration(lag.ms());
    }

    private static String line(final PeerStatus peer) {
        final StringBuilder line = new StringBuilder();
        if (peer.roundTripNs() != PeerStatus.UNKNOWN) {
            final double ms = peer.roundTripNs() / 1e6;
            line.append(String.format(Locale.ROOT, ms < 100 ? "%.3g ms, " : "%,.0f ms, ", ms));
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
        return (peer.heardMs() == 0 ? "has never followed this site" : "no answer since " + heard)
                + (peer.failure().isEmpty() ? "" : ": " + peer.failure());
    }
}
