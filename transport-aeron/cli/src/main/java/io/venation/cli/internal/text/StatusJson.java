package io.venation.cli.internal.text;

import io.venation.metrics.Metric;
import io.venation.metrics.Samples;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Formats the one JSON object of {@code /status}, {@code top}, {@code node status} and {@code link status}. */
public final class StatusJson {
    private StatusJson() {}

    /** Describes a metric, and contains its values. */
    record Family(String title, String help, String type, Metric.Unit unit, List<Sample> samples) {}

    /** The value is a number, without a fraction if it is whole. */
    record Sample(Map<String, String> labels, Object value) {
        double number() {
            return ((Number) value).doubleValue();
        }
    }

    /**
     * Returns the object.
     *
     * @param command for example {@code venation link source}.
     * @param details a record or a map with the fields that only some commands have. They follow the metrics.
     */
    public static String of(final String command, final Samples metrics, final Object details) {
        record Status(
                String command,
                Map<String, Family> metrics,
                @Json.Inline Object details) {}
        final Map<String, Family> byName = new LinkedHashMap<>();
        metrics.values().forEach((metric, values) -> byName.put(metric.exportedName(), family(metric, values)));
        return Json.of(new Status(command, byName, details));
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

    private static Family family(final Metric metric, final Map<Map<String, String>, Double> values) {
        final List<Sample> samples = new ArrayList<>();
        values.forEach((labels, value) ->
                samples.add(new Sample(labels, value == value.longValue() ? (Number) value.longValue() : value)));
        final String type = metric.isHistogram() ? "histogram" : metric.isCounter() ? "counter" : "gauge";
        return new Family(metric.title(), metric.help(), type, metric.unit(), samples);
    }
}
