package io.venation.metrics;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** Keeps the sources of a plane or a command in a registry of Prometheus, and offers their values to the flight recorder. Any thread. */
public final class Metrics implements AutoCloseable {
    /** Provides some metrics. The sources of one registry provide different ones. */
    @FunctionalInterface
    public interface Source extends MultiCollector {
        /**
         * Adds the current values. One thread at a time calls this method.
         *
         * @param samples receives them.
         * @throws IOException if they cannot be read.
         */
        void addTo(Samples samples) throws IOException;

        @Override
        default MetricSnapshots collect() {
            final Samples samples = new Samples();
            try {
                addTo(samples);
            } catch (final IOException e) {
                throw new UncheckedIOException(e.getMessage(), e);
            }
            return samples.snapshots();
        }
    }

    private final PrometheusRegistry registry = new PrometheusRegistry();

    /** Null if the runtime has no flight recorder. */
    private final MetricEvents events;

    /**
     * Creates a registry.
     *
     * @param sources must work until {@link #close()} returns.
     */
    public Metrics(final List<Source> sources) {
        sources.forEach(registry::register);
        events = ModuleLayer.boot().findModule("jdk.jfr").isPresent() ? new MetricEvents(this) : null;
    }

    /**
     * Reads all sources.
     *
     * @return their values; none after {@link #close()}.
     * @throws UncheckedIOException if a source fails.
     */
    public Samples read() {
        return new Samples(scrape());
    }

    synchronized MetricSnapshots scrape() {
        return registry.scrape();
    }

    /** Waits for a read in progress. After that, no source is used. */
    @Override
    public void close() {
        registry.clear();
        if (events != null) {
            events.close();
        }
        scrape(); // returns when the reads before it have ended
    }
}
