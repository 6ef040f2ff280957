package io.venation.link;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.Labels;
import io.venation.hashing.Kernels;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.JournalDirectory;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.Timing;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.CredentialWatch;
import io.venation.link.internal.read.MessageSearch;
import io.venation.metrics.Metric;
import io.venation.metrics.Metrics;
import io.venation.metrics.Samples;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.SystemEpochClock;

/**
 * Reads the metrics of a link from its journal. Unlike the Aeron counters of a source, the journal also exists at a sink.
 *
 * @param directory of the journal. While it has none, there are no values.
 */
public record LinkMetrics(Path directory) implements Metrics.Source {
    private static final long COUNT_LIMIT = 1L << 48;

    @Override
    public void addTo(final Samples samples) throws IOException {

        if (!JournalDirectory.hasJournal(directory)) {
            return;
        }
        try (JournalControl control = JournalControl.open(directory)) {
            final long nowMs = SystemEpochClock.INSTANCE.time();
            final StreamStatus status = StreamStatus.of(directory, control, nowMs);
            samples.add(Metric.LINK_DURABLE_FRAMES_TOTAL, control.durable());
            samples.add(Metric.LINK_WRITTEN_FRAMES_TOTAL, control.written());
            samples.add(Metric.LINK_ALONE, Watermark.isAlone(control.state()) ? 1 : 0);
            samples.add(Metric.LINK_MESSAGES_TOTAL, (double) durableCount(control));
            addTiming(samples, Metric.LINK_FSYNC_SECONDS, control, Timing.FSYNC);
            addTiming(samples, Metric.LINK_COMMIT_SECONDS, control, Timing.COMMIT);
            addStream(samples, status, nowMs);
            samples.add(
                    Metric.LINK_CREDENTIAL_WARNINGS,
                    CredentialWatch.warningsOf(directory).size());
            addMembers(samples, control.state());
            addNotes(samples, GapNote.list(directory, control));
            addConsumers(samples, control);
            status.sites().forEach(site -> addSite(samples, site));
        }
    }

    private long durableCount(final JournalControl control) throws IOException {
        final long durable = control.durable();
        try (MessageSearch search = new MessageSearch(directory, control, Kernels.select())) {
            return control.content() == StreamContent.MESSAGES
                    ? search.endBefore(durable).number()
                    : durable;
        }
    }

    /** Adds a histogram, unless it is empty. The limit on each count keeps a damaged one from overflowing the total. */
    private static void addTiming(
            final Samples samples, final Metric metric, final JournalControl control, final Timing timing) {
        final ClassicHistogramBuckets.Builder builder = ClassicHistogramBuckets.builder();
        for (final int limitUs : Timing.LIMITS_US) {
            builder.bucket(limitUs / 1e6, Math.min(control.count(timing, limitUs), COUNT_LIMIT));
        }
        builder.bucket(Double.POSITIVE_INFINITY, Math.min(control.count(timing, Long.MAX_VALUE), COUNT_LIMIT));
        final ClassicHistogramBuckets buckets = builder.build();
        if (buckets.stream().anyMatch(bucket -> bucket.getCount() > 0)) {
            samples.setHistogram(metric, Labels.EMPTY, buckets, control.sumUs(timing) / 1e6);
        }
    }

    private static void addStream(final Samples samples, final StreamStatus status, final long nowMs) {
        for (final StreamStatus.Role role : StreamStatus.Role.values()) {
            samples.add(Metric.LINK_ROLE, Map.of("role", role.label()), role == status.role() ? 1 : 0);
        }
        samples.add(Metric.LINK_EPOCH, (double) status.epoch());
        samples.add(Metric.LINK_DAMAGED_SEGMENTS, (double) status.damagedSegments());
        samples.add(Metric.LINK_MISSING_FRAMES, (double) status.missingFrames());
        if (status.scrubbedMs() != 0) {
            samples.add(Metric.LINK_SCRUB_AGE_SECONDS, Math.max(0, nowMs - status.scrubbedMs()) / 1e3);
        }
        samples.add(Metric.LINK_GAPS, status.gaps().size());
        samples.add(Metric.LINK_TAILS, status.tails().size());
        samples.add(Metric.LINK_TIME_AHEAD_SECONDS, status.aheadMs() / 1e3);
        samples.add(Metric.LINK_UNREPLICATED_DELETED_TOTAL, (double) status.unreplicatedDeleted());
        samples.add(Metric.LINK_UNREAD_DELETED_TOTAL, (double) status.unreadDeleted());
        if (status.role() == StreamStatus.Role.COPY) {
            samples.add(Metric.LINK_BEHIND_FRAMES, (double) status.behind().frames());
            samples.add(Metric.LINK_BEHIND_MESSAGES, (double) status.behind().messages());
            samples.add(Metric.LINK_BEHIND_SECONDS, status.behind().ms() / 1e3);
        } else {
            samples.add(Metric.LINK_COPIES, (double) status.copyCount());
        }
    }

    private static void addMembers(final Samples samples, final SiteState state) {
        if (state.members != null) {
            samples.add(Metric.LINK_ARBITER_UP, state.members.health().problem().isEmpty() ? 1 : 0);
            samples.add(Metric.LINK_FAILOVER_PAUSED, state.members.health().isPaused() ? 1 : 0);
            if (state.role().leads()) {
                samples.add(Metric.LINK_IN_SYNC_SITES, state.members.size());
            }
        }
    }

    private static void addNotes(final Samples samples, final List<GapNote> notes) {
        final long certainCount = notes.stream().filter(GapNote::isCertain).count();
        samples.add(Metric.LINK_GAP_NOTES, Map.of("kind", "certain"), (double) certainCount);
        samples.add(Metric.LINK_GAP_NOTES, Map.of("kind", "possible"), (double) (notes.size() - certainCount));
    }

    private static void addSite(final Samples samples, final StreamStatus.Peer peer) {
        final SiteStatus site = peer.connection();
        final Map<String, String> labels = Map.of(Samples.PEER, site.name());
        samples.add(Metric.LINK_PEER_ALERT, labels, peer.alert().isEmpty() ? 0 : 1);
        samples.add(Metric.LINK_PEER_IN_EPOCH, labels, peer.hasSeenEpoch() ? 1 : 0);
        if (peer.relation() == StreamStatus.Relation.NONE) {
            return;
        }
        final boolean isConnected = site.state() != SiteStatus.State.UNREACHABLE;
        samples.add(Metric.LINK_CONNECTED, labels, isConnected ? 1 : 0);
        samples.add(Metric.LINK_LAG_FRAMES, labels, (double) peer.lag().frames());
        samples.add(Metric.LINK_LAG_MESSAGES, labels, (double) peer.lag().messages());
        samples.add(Metric.LINK_LAG_SECONDS, labels, peer.lag().ms() / 1e3);
        if (isConnected) {
            final PeerStatus line = peer.entry();
            samples.add(Metric.LINK_STALLED, labels, site.state() == SiteStatus.State.STALLED ? 1 : 0);
            samples.add(
                    Metric.LINK_OVER_TCP,
                    labels,
                    site.path() != null && site.path().usesTcp() ? 1 : 0);
            addKnown(samples, Metric.ROUND_TRIP_SECONDS, labels, line.roundTripNs(), 1e9);
            addKnown(samples, Metric.LINK_LOSS_RATIO, labels, line.lossPpm(), 1e6);
            addKnown(samples, Metric.LINK_RATE_BYTES_PER_SECOND, labels, line.bytesPerSecond(), 1);
            addKnown(samples, Metric.LINK_CAPACITY_BYTES_PER_SECOND, labels, line.lineBytesPerSecond(), 1);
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
