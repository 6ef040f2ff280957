package io.venation.aeron.internal;

import io.aeron.Aeron;
import io.aeron.AeronCounters;
import io.venation.aeron.PublicationCounters;
import io.venation.aeron.StreamTotals;
import io.venation.aeron.SubscriptionCounters;
import io.venation.metrics.Metric;
import io.venation.metrics.Metrics;
import io.venation.metrics.Samples;
import java.util.Map;
import org.agrona.concurrent.status.CountersReader;

/**
 * Reads metrics from the counters of a media driver: its own, and those of all streams of sealed frames. The values of a
 * plane's stream have the label {@code stream}. Those of {@link StreamTotals} have none.
 */
public final class CounterMetrics implements Metrics.Source {
    private static final Map<Metric, Integer> SYSTEM = Map.of(
            Metric.UDP_SENT_BYTES_TOTAL, AeronCounters.SYSTEM_COUNTER_ID_BYTES_SENT,
            Metric.UDP_RECEIVED_BYTES_TOTAL, AeronCounters.SYSTEM_COUNTER_ID_BYTES_RECEIVED,
            Metric.REFUSED_DATAGRAMS_TOTAL, AeronCounters.SYSTEM_COUNTER_ID_INVALID_PACKETS,
            Metric.DRIVER_ERRORS_TOTAL, AeronCounters.SYSTEM_COUNTER_ID_ERRORS,
            Metric.TERM_BYTES, AeronCounters.SYSTEM_COUNTER_ID_BYTES_CURRENTLY_MAPPED);

    private final Aeron aeron;

    /**
     * Creates a source.
     *
     * @param aeron client of the driver. Close the {@link Metrics} first, because the client unmaps the counters.
     */
    public CounterMetrics(final Aeron aeron) {
        this.aeron = aeron;
    }

    @Override
    public void addTo(final Samples samples) {
        if (aeron.isClosed()) { // a client that closes itself keeps the counters for one more second
            return;
        }
        final CountersReader counters = aeron.countersReader();
        SYSTEM.forEach((metric, counter) -> samples.add(metric, counters.getCounterValue(counter)));
        counters.forEach((counterId, typeId, key, label) -> {
            final String stream = label.substring(label.indexOf(": ") + 1).strip();
            final Map<String, String> labels = stream.equals(StreamTotals.NAME) ? Map.of() : Map.of("stream", stream);
            final long value = counters.getCounterValue(counterId);
            PublicationCounters.addTo(samples, typeId, labels, value);
            SubscriptionCounters.addTo(samples, typeId, labels, value);
        });
    }
}
