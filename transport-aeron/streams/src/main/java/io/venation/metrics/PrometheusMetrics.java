package io.venation.metrics;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Map;

/**
 * Offers metrics to the Prometheus client library. An application that uses this class adds {@code
 * io.prometheus:prometheus-metrics-model}, and registers the collector in its {@code PrometheusRegistry}. Any thread.
 */
public final class PrometheusMetrics implements MultiCollector {
    private final Metrics metrics;

    /**
     * Creates a collector.
     *
     * @param metrics is read for each scrape.
     */
    public PrometheusMetrics(final Metrics metrics) {
        this.metrics = metrics;
    }

    @Override
    public MetricSnapshots collect() {
        final MetricSnapshots.Builder all = MetricSnapshots.builder();
        metrics.read()
                .values()
                .forEach((metric, values) ->
                        all.metricSnapshot(metric.isCounter() ? counter(metric, values) : gauge(metric, values)));
        return all.build();
    }

    private static MetricSnapshot counter(final Metric metric, final Map<Map<String, String>, Double> values) {
        final CounterSnapshot.Builder counter = CounterSnapshot.builder()
                .name(metric.exportedName().replaceFirst("_total$", "")) // the library appends it
                .help(metric.help());
        values.forEach((labels, value) -> counter.dataPoint(CounterDataPointSnapshot.builder()
                .labels(labels(labels))
                .value(value)
                .build()));
        return counter.build();
    }

    private static MetricSnapshot gauge(final Metric metric, final Map<Map<String, String>, Double> values) {
        final GaugeSnapshot.Builder gauge =
                GaugeSnapshot.builder().name(metric.exportedName()).help(metric.help());
        values.forEach((labels, value) -> gauge.dataPoint(GaugeDataPointSnapshot.builder()
                .labels(labels(labels))
                .value(value)
                .build()));
        return gauge.build();
    }

    private static Labels labels(final Map<String, String> labels) {
        final Labels.Builder builder = Labels.builder();
        labels.forEach(builder::label);
        return builder.build();
    }
}
