package io.venation.host;

import io.venation.cam.ShardStatus;
import io.venation.host.internal.store.NetworkStore;
import io.venation.metrics.Metric;
import io.venation.metrics.Metrics;
import io.venation.metrics.Samples;
import io.venation.overlay.Member;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Reads metrics from the status of a node. A read fails if the node does not answer within five seconds.
 *
 * @param node that runs.
 */
public record NodeMetrics(VenationNode node) implements Metrics.Source {
    private static final long TIMEOUT_SECONDS = 5;

    /** Returns the status of the node, or throws an unchecked exception after five seconds. */
    public NodeStatus status() {
        return node.status().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }

    @Override
    public void addTo(final Samples samples) {
        samples.addAll(of(status()));
    }

    /** Returns the metrics that a status contains. */
    public static Samples of(final NodeStatus status) {
        final Samples samples = new Samples();
        samples.addAll(status.counters());
        for (final Member.State state : Member.State.values()) {
            samples.add(
                    Metric.NODES,
                    Map.of("state", state.name().toLowerCase(Locale.ROOT)),
                    status.members().stream()
                            .filter(member -> member.state() == state)
                            .count());
        }
        samples.add(Metric.LYING_NODES, status.lies().size());
        final Map<String, Long> roundTripsNs = new HashMap<>(); // a node can claim the address of another one
        for (final Member member : status.members()) {
            final Long roundTripNs = status.latenciesNs().get(member.node());
            if (roundTripNs != null && member.state() != Member.State.REMOVED) {
                roundTripsNs.merge(member.address(), roundTripNs, Math::max);
            }
        }
        roundTripsNs.forEach(
                (address, ns) -> samples.add(Metric.ROUND_TRIP_SECONDS, Map.of(Samples.PEER, address), ns / 1e9));
        final StoreStatus store = status.stored();
        if (store != null && store != NetworkStore.UNKNOWN_STATUS) { // its zeros would reset the counter
            samples.add(Metric.STORE_FRAMES, store.frameCount());
            samples.add(Metric.STORE_COPIED_FRAMES_TOTAL, store.receivedCount());
            for (final ShardStatus shard : store.shards()) {
                samples.add(Metric.STORE_INCOMPLETE_FRAMES, shard.incompleteCount());
                samples.add(Metric.STORE_UNWRITABLE_SHARDS, shard.isWritable() ? 0 : 1);
            }
        }
        return samples;
    }
}
