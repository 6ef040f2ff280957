package io.venation.metrics;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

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
                .forEach((metric, values) -> all.metricSnapshot(
                        metric.isHistogram()
                                ? histogram(metric, values)
                                : metric.isCounter() ? counter(metric, values) : gauge(metric, values)));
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

    private static MetricSnapshot histogram(final Metric metric, final Map<Map<String, String>, Double> values) {
        final Map<Map<String, String>, SortedMap<Double, Double>> buckets = new LinkedHashMap<>();
        values.forEach((labels, count) -> {
            final Map<String, String> others = new HashMap<>(labels);
            final String limit = others.remove(Samples.LIMIT);
            if (limit != null) {
                buckets.computeIfAbsent(others, _ -> new TreeMap<>())
                        .put(Double.valueOf(limit.replace("Inf", "Infinity")), count);
            }
        });
        final HistogramSnapshot.Builder histogram =
                HistogramSnapshot.builder().name(metric.exportedName()).help(metric.help());
        buckets.forEach((labels, counts) -> {
            final ClassicHistogramBuckets.Builder own = ClassicHistogramBuckets.builder();
            long below = 0;
            for (final Map.Entry<Double, Double> bucket : counts.entrySet()) {
                own.bucket(bucket.getKey(), bucket.getValue().longValue() - below);
                below = bucket.getValue().longValue();
            }
            histogram.dataPoint(HistogramDataPointSnapshot.builder()
                    .labels(labels(labels))
                    .classicHistogramBuckets(own.build())
                    .sum(values.getOrDefault(labels, 0.0))
                    .build());
        });
        return histogram.build();
    }

    private static Labels labels(final Map<String, String> labels) {
        final Labels.Builder builder = Labels.builder();
        labels.forEach(builder::label);
        return builder.build();
    }
}
