package io.venation.cli.internal.command.link;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.LinkStatusText;
import io.venation.cli.internal.text.PathText;
import io.venation.cli.internal.text.StatusJson;
import io.venation.frame.SealedFrameLayout;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalGap;
import io.venation.journal.PeerStatus;
import io.venation.journal.StreamContent;
import io.venation.link.ConsumerStatus;
import io.venation.link.LinkMessageReader;
import io.venation.link.LinkMetrics;
import io.venation.link.SiteStatus;
import io.venation.metrics.Samples;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code venation link status}, which shows the copies of a stream. It needs no connection. */
@Command(
        name = "status",
        description = "Show how far the copies and the consumers of a stream are.",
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
    private static final String FORMAT = "%-16s  %-12s  %14s  %-38s  %s";
    private static final String CONSUMER_FORMAT = "%-30s  %14s  %s";

    @Parameters(index = "0", paramLabel = "DIR", description = "Directory of the journal.")
    private Path directory;

    @Option(names = "--watch", description = "Print the status every second until interrupted.")
    private boolean watches;

    @Override
    protected int run() throws IOException {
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
        final long refused = control.refusedDatagrams();
        console()
                .line(String.format(
                        Locale.ROOT,
                        "first frame %,d, next %,d, durable before %,d%s",
                        control.first(),
                        control.written(),
                        control.durable(),
                        refused == 0 ? "" : String.format(Locale.ROOT, ", %,d datagrams refused", refused)));
        if (control.content() == StreamContent.MESSAGES) {
            try (LinkMessageReader reader = LinkMessageReader.open(directory)) {
                console().line(String.format(Locale.ROOT, "first message %,d, next %,d", reader.next(), reader.end()));
            }
        }
        for (final JournalGap gap : JournalGap.list(directory)) {
            console().line(LinkStatusText.gapText(gap));
        }
        console().line(FORMAT.formatted("site", "state", "durable there", "behind", "line"));
        for (final PeerStatus peer : control.peers()) {
            final SiteStatus site = SiteStatus.of(peer);
            console()
                    .line(FORMAT.formatted(
                            peer.name(),
                            LinkStatusText.state(site),
                            String.format(Locale.ROOT, "%,d", peer.durable()),
                            behind(control, peer, nowMs),
                            describe(peer, site, nowMs)));
        }
        printConsumers(control, nowMs);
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
                            consumer.name(), next, consumer.failure().isEmpty() ? lag : consumer.failure()));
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

    private String behind(final JournalControl control, final PeerStatus peer, final long nowMs) throws IOException {
        final long frames = Math.max(0, control.written() - peer.durable());
        return frames == 0
                ? "0 frames"
                : Amount.frames(frames) + ", up to " + Amount.of(frames * SealedFrameLayout.LENGTH) + ", "
                        + LinkStatusText.duration(control.ageMs(directory, peer.durable(), nowMs));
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
}
