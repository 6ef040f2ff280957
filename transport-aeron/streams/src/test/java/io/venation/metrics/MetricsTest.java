package io.venation.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MetricsTest {
    private static final ClassicHistogramBuckets BUCKETS =
            ClassicHistogramBuckets.of(new double[] {0.0001, 1, Double.POSITIVE_INFINITY}, new long[] {2, 0, 1});

    private static void addEach(final Samples samples) {
        for (final Metric metric : Metric.values()) {
            if (metric.isHistogram()) {
                samples.setHistogram(metric, Labels.EMPTY, BUCKETS, 7);
            } else {
                samples.add(metric, 3);
                samples.add(metric, 4);
            }
        }
    }

    @Test
    void shouldOfferEachMetricUntilItIsClosed() {
        final PrometheusRegistry registry = new PrometheusRegistry();
        try (Metrics metrics = new Metrics(List.of(MetricsTest::addEach))) {
            registry.register(new PrometheusMetrics(metrics));
            assertEquals(Metric.values().length, registry.scrape().size());
            final Map<Metric, Map<Map<String, String>, Double>> values =
                    metrics.read().values();
            for (final Metric metric : Metric.values()) {
                assertEquals(7.0, values.get(metric).get(Map.of()), metric.name());
            }
        }
        assertEquals(0, registry.scrape().size());
    }

    @Test
    void shouldListTheBucketsOfAHistogramWithTheLabelOfItsStream() {
        final Samples stream = new Samples();
        addEach(stream);
        try (Metrics metrics = new Metrics(List.of(samples -> samples.addAll(stream, "stream", "a")))) {
            assertEquals(
                    Map.of(
                            Map.of("stream", "a", "le", "0.0001"), 2.0,
                            Map.of("stream", "a", "le", "1"), 2.0,
                            Map.of("stream", "a", "le", "+Inf"), 3.0,
                            Map.of("stream", "a"), 7.0),
                    metrics.read().values().get(Metric.LINK_FSYNC_SECONDS));
        }
    }

    @Test
    void shouldReadANegativeCountAsZero() {
        try (Metrics metrics = new Metrics(List.of(samples -> samples.add(Metric.LINK_UNREAD_DELETED_TOTAL, -1)))) {
            assertEquals(
                    Map.of(Metric.LINK_UNREAD_DELETED_TOTAL, Map.of(Map.of(), 0.0)),
                    metrics.read().values());
        }
    }
}
