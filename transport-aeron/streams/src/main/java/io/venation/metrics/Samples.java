package io.venation.metrics;

import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** Contains the values of metrics at one moment. One thread. */
public final class Samples {
    /** Label: name of another site, or address of another node. */
    public static final String PEER = "peer";

    /** Label: the check that a frame has failed. */
    public static final String REASON = "reason";

    /** Label of a histogram's bucket, which counts all values up to this limit. The last one is {@code +Inf}. */
    public static final String LIMIT = "le";

    private final Map<Metric, Map<Map<String, String>, Double>> values = new EnumMap<>(Metric.class);

    /** Creates an object without values. */
    public Samples() {}

    /**
     * Adds a value without labels.
     *
     * @param metric to which it belongs.
     * @param value  in the unit of the metric.
     */
    public void add(final Metric metric, final double value) {
        add(metric, Map.of(), value);
    }

    /**
     * Adds a value. If the metric has one with the same labels, the result is their sum.
     *
     * @param metric to which it belongs.
     * @param labels tell the values of the metric apart.
     * @param value  in the unit of the metric.
     */
    public void add(final Metric metric, final Map<String, String> labels, final double value) {
        values.computeIfAbsent(metric, ignored -> new LinkedHashMap<>()).merge(labels, value, Double::sum);
    }

    /**
     * Adds all values of another object.
     *
     * @param other stays unchanged.
     */
    public void addAll(final Samples other) {
        other.values.forEach((metric, all) -> all.forEach((labels, value) -> add(metric, labels, value)));
    }

    /**
     * Adds all values of another object, with one more label.
     *
     * @param other stays unchanged.
     * @param label its name.
     * @param text  its value.
     */
    public void addAll(final Samples other, final String label, final String text) {
        other.values.forEach((metric, all) -> all.forEach((labels, value) -> {
            final Map<String, String> more = new TreeMap<>(labels);
            more.put(label, text);
            add(metric, more, value);
        }));
    }

    /**
     * Returns all values.
     *
     * @return by metric and labels. A metric that no source has reported is missing.
     */
    public Map<Metric, Map<Map<String, String>, Double>> values() {
        return Collections.unmodifiableMap(values);
    }
}
