package io.venation.metrics;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;

/** Offers metrics to the {@code PrometheusRegistry} of an application. Any thread. */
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
        return metrics.scrape();
    }
}
