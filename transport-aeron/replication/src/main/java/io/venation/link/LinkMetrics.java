package io.venation.link;

import io.venation.journal.JournalControl;
import io.venation.journal.JournalDirectory;
import io.venation.journal.PeerStatus;
import io.venation.metrics.Metric;
import io.venation.metrics.Metrics;
import io.venation.metrics.Samples;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.agrona.concurrent.SystemEpochClock;

/**
 * Reads the metrics of a link from its journal. Unlike the Aeron counters of a source, the journal also exists at a sink.
 *
 * @param directory of the journal. While it has none, there are no values.
 */
public record LinkMetrics(Path directory) implements Metrics.Source {
    @Override
    public void addTo(final Samples samples) throws IOException {
        if (!JournalDirectory.hasJournal(directory)) {
            return;
        }
        try (JournalControl control = JournalControl.open(directory)) {
            samples.add(Metric.LINK_DURABLE_FRAMES_TOTAL, control.durable());
            samples.add(Metric.LINK_WRITTEN_FRAMES_TOTAL, control.written());
            addConsumers(samples, control);
            for (final PeerStatus peer : control.peers()) {
                final Map<String, String> labels = Map.of(Samples.PEER, peer.name());
                final long durable = peer.durable();
                final SiteStatus site = SiteStatus.of(peer);
                final boolean isConnected = site.state() != SiteStatus.State.UNREACHABLE;
                samples.add(Metric.LINK_CONNECTED, labels, isConnected ? 1 : 0);
                samples.add(Metric.LINK_LAG_FRAMES, labels, Math.max(0, control.written() - durable));
                samples.add(
                        Metric.LINK_LAG_SECONDS,
                        labels,
                        control.ageMs(directory, durable, SystemEpochClock.INSTANCE.time()) / 1e3);
                if (isConnected) {
                    samples.add(Metric.LINK_STALLED, labels, site.state() == SiteStatus.State.STALLED ? 1 : 0);
                    samples.add(
                            Metric.LINK_OVER_TCP,
                            labels,
                            site.path() != null && site.path().usesTcp() ? 1 : 0);
                    addKnown(samples, Metric.ROUND_TRIP_SECONDS, labels, peer.roundTripNs(), 1e9);
                    addKnown(samples, Metric.LINK_LOSS_RATIO, labels, peer.lossPpm(), 1e6);
                    addKnown(samples, Metric.LINK_RATE_BYTES_PER_SECOND, labels, peer.bytesPerSecond(), 1);
                    addKnown(samples, Metric.LINK_CAPACITY_BYTES_PER_SECOND, labels, peer.lineBytesPerSecond(), 1);
                }
            }
        }
    }

    private void addConsumers(final Samples samples, final JournalControl control) throws IOException {
        for (final ConsumerStatus consumer :
                ConsumerStatus.list(directory, control, SystemEpochClock.INSTANCE.time())) {
            final Map<String, String> labels = Map.of("consumer", consumer.name());
            samples.add(Metric.LINK_CONSUMER_LAG, labels, (double) consumer.lagCount());
            samples.add(Metric.LINK_CONSUMER_LAG_SECONDS, labels, consumer.lagMs() / 1e3);
            samples.add(Metric.LINK_CONSUMER_BLOCKED, labels, consumer.failure().isEmpty() ? 0 : 1);
        }
    }

    private static void addKnown(
            final Samples samples,
            final Metric metric,
            final Map<String, String> labels,
            final long value,
            final double perUnit) {
        if (value != PeerStatus.UNKNOWN) {
            samples.add(metric, labels, value / perUnit);
        }
    }
}
