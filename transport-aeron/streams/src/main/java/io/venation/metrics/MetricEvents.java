package io.venation.metrics;

import java.util.TreeMap;
import java.util.stream.Collectors;
import jdk.jfr.Category;
import jdk.jfr.Event;
import jdk.jfr.FlightRecorder;
import jdk.jfr.FlightRecorderListener;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.Period;
import jdk.jfr.StackTrace;

/**
 * Writes one flight recorder event per second for each value of a metric, except for counters that are 0. It registers the
 * event when the first recording starts, because that takes longer than a short command.
 */
final class MetricEvents implements FlightRecorderListener, AutoCloseable {
    private final Runnable onPeriod;
    private volatile boolean isRegistered;
    private volatile boolean isClosed;

    /** Contains one value. */
    @Name("io.venation.Metric")
    @Label("Metric")
    @Category("Venation")
    @Period("1 s")
    @StackTrace(false)
    static final class MetricEvent extends Event {
        @Label("Name")
        String name;

        @Label("Labels")
        String labels;

        @Label("Value")
        double value;
    }

    MetricEvents(final Metrics metrics) {
        onPeriod = () -> record(metrics.read());
        FlightRecorder.addListener(this);
    }

    @Override
    public void recorderInitialized(final FlightRecorder recorder) {
        FlightRecorder.addPeriodicEvent(MetricEvent.class, onPeriod);
        isRegistered = true;
        if (isClosed) {
            close();
        }
    }

    private static void record(final Samples samples) {
        samples.values()
                .forEach((metric, values) -> values.forEach((labels, value) -> {
                    if (value != 0 || !metric.isCounter()) {
                        final MetricEvent event = new MetricEvent();
                        event.name = metric.exportedName();
                        event.labels = new TreeMap<>(labels)
                                .entrySet().stream().map(Object::toString).collect(Collectors.joining(", "));
                        event.value = value;
                        event.commit();
                    }
                }));
    }

    @Override
    public void close() {
        isClosed = true;
        FlightRecorder.removeListener(this);
        if (isRegistered) {
            FlightRecorder.removePeriodicEvent(onPeriod);
        }
    }
}
