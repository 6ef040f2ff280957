package io.venation.bench.internal.survey;

import io.venation.bench.internal.measure.Spread;
import io.venation.bench.internal.measure.Svg;
import io.venation.bench.internal.stream.PercentilePlot;
import io.venation.bench.internal.stream.ThroughputCommand;
import io.venation.bench.internal.survey.Series.Topic;
import java.util.List;
import java.util.Map;

/** Writes the results of {@code venation bench all} as one HTML page that needs no other file and no script. */
final class Report {
    static final String FILE = "report.html";

    private static final String HEAD = """
            <!DOCTYPE html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width">
            <title>Venation benchmarks</title>
            <style>
              body { font: 14px/1.5 system-ui, sans-serif; margin: 2em auto; max-width: 75em; padding: 0 1em; }
              h2 { margin-top: 2em; font-size: 1.15em; }
              table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums; }
              th, td { text-align: left; padding: .3em 1em .3em 0; border-top: 1px solid #ddd; white-space: nowrap; }
              td.chart { width: 40%; } td.chart svg { display: block; width: 100%; height: 1.1em; }
              .scroll, pre { overflow-x: auto; } .noisy { color: #a04000; }
            </style>
            <h1>Venation benchmarks</h1>
            """;

    private final StringBuilder html = new StringBuilder(HEAD);

    private Report() {}

    /**
     * Returns the page.
     *
     * @param outputs of other benchmarks, by their command.
     */
    static String of(final Results results, final Map<String, String> outputs) {
        final Report report = new Report();
        report.html.append("<table>\n");
        results.machine().forEach((name, value) -> report.add("<tr><th>%s<td>%s\n", name, value));
        report.add("</table>\n<p class=\"%s\">%s</p>\n", results.doubts().isEmpty() ? "" : "noisy", results.verdict());
        report.add(
                "<p>Each figure is the median of up to %s JVMs, with its 95 %% interval. A figure and its baseline take turns in"
                        + " the same rounds. Venation is blue, the transport or memory below it is grey, and other libraries are"
                        + " yellow.</p>\n",
                Integer.toString(results.series().getFirst().rounds().length));
        for (final Topic topic : results.topics()) {
            report.add("<h2>%s</h2>\n<p>%s</p>\n", topic.title, explanation(topic));
            if (topic == Topic.LATENCY) {
                report.html.append(PercentilePlot.svg("", results.roundTrips()).element());
            }
            report.table(topic, results.of(topic));
        }
        outputs.forEach((command, output) -> report.add("<h2><code>%s</code></h2>\n<pre>%s</pre>\n", command, output));
        return report.html.toString();
    }

    private static String explanation(final Topic topic) {
        return switch (topic) {
            case THROUGHPUT ->
                "One thread fills frames by a copy, and another one reads or verifies them. The red line is the rate at which"
                        + " one core copies memory that is in no cache. A ring is faster than that if it stays in the caches."
                        + " The peak is the 95th percentile of the rounds of a JVM. The ratios divide peaks, because other virtual machines"
                        + " change them less than medians.";
            case LATENCY ->
                "Each round trip starts when the previous one ends, so a pause delays only one of them. With two cores, p90 and p99"
                        + " can include waits for the media driver. The command venation bench latency sends at a fixed rate instead."
                        + " A sealed round trip has two seals and two verifications. The table has the percentiles of a typical turn."
                        + " The chart shows all rounds, also those that the table omits.";
            case SCALING -> "Each thread seals its own frames, which stay in its cache.";
            case STAGES ->
                "One core, with the frames in its cache. The sender fills, seals and perhaps encrypts. The receiver verifies."
                        + " In a transfer, both extend the receipt chain. A bar that ends with a point is cut off.";
            case DISTANCE ->
                "The time in which a cache line moves from the core of the sender to that of the receiver, and back. The host of"
                        + " a virtual machine can change it. Throughput and round trips omit the rounds in which it was much shorter.";
        };
    }

    private void table(final Topic topic, final List<Series> all) {
        final double scale = 1.05
                * all.stream()
                        .filter(series -> topic != Topic.STAGES || !isOtherLibrary(series))
                        .mapToDouble(series -> series.value().high())
                        .max()
                        .orElseThrow();
        final Series memory = Results.find(all, topic, Survey.MEMORY);
        html.append("<div class=\"scroll\"><table>\n<tr><th><th>");
        topic.headers().forEach(header -> add("<th>%s", header));
        for (final Series series : all) {
            add("\n<tr><td>%s<td class=\"chart\">", series.name());
            if (topic != Topic.LATENCY && topic != Topic.DISTANCE) { // the latency has its own chart
                bar(series, scale, memory);
            }
            series.cells().forEach(cell -> add("<td>%s", cell));
        }
        html.append("\n</table></div>\n");
    }

    private void bar(final Series series, final double scale, final Series memory) {
        final Spread value = series.value();
        final String colour = isOtherLibrary(series)
                ? "#e0b050"
                : series == memory || series.name().contains(" " + ThroughputCommand.RAW) ? "#bbb" : "#4a90c8";
        final Svg svg = new Svg(100, 10, "preserveAspectRatio", "none", "aria-hidden", true);
        if (value.median() > scale) {
            svg.shape("path", "d", "M0 0H97L100 5L97 10H0z", "fill", colour);
        } else {
            svg.rectangle(0, 0, 100 * value.median() / scale, 10, colour);
            svg.line(100 * value.low() / scale, 5, 100 * value.high() / scale, 5, "#000");
        }
        if (memory != null) {
            final String x = Svg.number(100 * memory.value().median() / scale);
            svg.shape("path", "d", "M" + x + " 0V10", "stroke", "#c02626", "stroke-width", 0.4);
        }
        html.append(svg.element());
    }

    private static boolean isOtherLibrary(final Series series) {
        return series.name().contains(ThroughputCommand.PEER);
    }

    /** Appends markup, and escapes the texts in it. */
    private void add(final String format, final String... texts) {
        final Object[] escaped = new Object[texts.length];
        for (int i = 0; i < texts.length; i++) {
            escaped[i] = texts[i].replace("&", "&amp;").replace("<", "&lt;").replace("\"", "&quot;");
        }
        html.append(format.formatted(escaped));
    }
}
