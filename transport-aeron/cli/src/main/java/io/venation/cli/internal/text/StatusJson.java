package io.venation.cli.internal.text;

import io.venation.cli.Json;
import io.venation.metrics.Metric;
import io.venation.metrics.Samples;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Formats the one JSON object of {@code /status}, {@code top}, {@code node status} and {@code link status}. */
public final class StatusJson {
    private StatusJson() {}

    /**
     * Returns the object.
     *
     * @param command for example {@code venation link source}.
     * @param details fields that only some commands have. They follow the metrics.
     */
    public static String of(final String command, final Samples metrics, final Map<String, Object> details) {
        final Map<String, Object> byName = new LinkedHashMap<>();
        metrics.values().forEach((metric, values) -> byName.put(metric.exportedName(), fields(metric, values)));
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("command", command);
        fields.put("metrics", byName);
        fields.putAll(details);
        return Json.of(fields);
    }

    /** Returns the sum of the values of a metric in a parsed object; 0 if it has none. */
    public static double sum(final Map<String, Object> status, final Metric metric) {
        return ((Map<?, ?>) status.get("metrics")).get(metric.exportedName()) instanceof final Map<?, ?> fields
                ? ((List<?>) fields.get("samples"))
                        .stream()
                                .mapToDouble(sample -> ((Number) ((Map<?, ?>) sample).get("value")).doubleValue())
                                .sum()
                : 0;
    }

    private static Map<String, Object> fields(final Metric metric, final Map<Map<String, String>, Double> values) {
        final List<Object> samples = new ArrayList<>();
        values.forEach((labels, value) -> {
            final Map<String, Object> sample = new LinkedHashMap<>();
            sample.put("labels", labels);
            sample.put("value", value == value.longValue() ? (Number) value.longValue() : (Number) value);
            samples.add(sample);
        });
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("title", metric.title());
        fields.put("help", metric.help());
        fields.put("type", metric.isHistogram() ? "histogram" : metric.isCounter() ? "counter" : "gauge");
        fields.put("unit", metric.unit().name().toLowerCase(Locale.ROOT));
        fields.put("samples", samples);
        return fields;
    }
}
