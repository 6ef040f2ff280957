package io.venation.cli.internal.text;

import io.venation.frame.internal.PrintableText;
import io.venation.metrics.Metric;
import io.venation.metrics.Samples;
import io.venation.security.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Formats one update of {@code venation top}: a table of metrics, and a table of peers. */
public final class TopScreen {
    private static final String ROW = "%-40s %14s %18s";
    private static final Set<Metric> FLAGS = Set.of(Metric.LINK_CONNECTED, Metric.LINK_STALLED, Metric.LINK_OVER_TCP);

    /** The warnings below the table explain these. */
    private static final Set<Metric> WARNINGS = Set.of(Metric.LINK_PEER_ALERT, Metric.LINK_PEER_IN_EPOCH);

    private TopScreen() {}

    /** Contains the fields that the screen uses, of a page or of one of its streams. Each command has only some. */
    record Page(
            String command,
            Map<String, StatusJson.Family> metrics,
            NodeId node,
            String directory,
            String name,
            List<String> warnings,
            List<LinkStatusText.Site> sites,
            List<Page> streams) {}

    /**
     * Contains the JSON of a status page.
     *
     * @param values by metric and by the values of the labels. Metrics of a later version are missing.
     * @param notes  lines with the network paths and the stalls of a link.
     */
    public record Status(
            String title, Map<Metric, Map<String, Double>> values, List<Metric> peerMetrics, List<String> notes) {

        public static Status of(final String json) throws IOException {
            final Page page = Json.parse(Page.class, json);
            final Map<Metric, Map<String, Double>> values = new EnumMap<>(Metric.class);
            final List<Metric> peerMetrics = new ArrayList<>();
            for (final Metric metric : Metric.values()) {
                final StatusJson.Family family = page.metrics.get(metric.exportedName());
                if (family != null && !WARNINGS.contains(metric)) {
                    final Map<String, Double> samples = values.computeIfAbsent(metric, _ -> new LinkedHashMap<>());
                    for (final StatusJson.Sample sample : family.samples()) {
                        final Map<String, String> labels = sample.labels();
                        if (metric.isHistogram()) { // of all streams together
                            samples.merge(labels.getOrDefault(Samples.LIMIT, ""), sample.number(), Double::sum);
                            continue;
                        }
                        samples.put(String.join(" ", labels.values()), sample.number());
                        if (labels.containsKey(Samples.PEER) && !peerMetrics.contains(metric)) {
                            peerMetrics.add(metric);
                        }
                    }
                }
            }
            final String subject = page.node == null ? page.directory : NodeStatusText.shorten(page.node);
            return new Status(page.command + (subject == null ? "" : " " + subject), values, peerMetrics, notes(page));
        }

        private static List<String> notes(final Page page) {
            final Set<String> notes = new LinkedHashSet<>(); // the streams of a site share its path
            addNotes(notes, page, "");
            if (page.streams != null) {
                page.streams.forEach(stream -> addNotes(notes, stream, " " + stream.name));
            }
            return notes.stream().map(PrintableText::of).toList();
        }

        private static void addNotes(final Set<String> notes, final Page journal, final String stream) {
            if (journal.sites == null) { // not a journal
                return;
            }
            journal.warnings.forEach(warning -> notes.add("warning" + stream + ": " + warning));
            for (final LinkStatusText.Site site : journal.sites) {
                if (site.networkPath() != null) {
                    notes.add(site.name() + ": over " + site.networkPath().text());
                }
                if (site.stall() != null) {
                    notes.add(site.name() + stream + " is stalled: "
                            + site.stall().text());
                }
            }
        }

        double value(final Metric metric, final String label) {
            return values.getOrDefault(metric, Map.of()).getOrDefault(label, 0.0);
        }
    }

    /** Returns the lines of an update. Rates are missing if the command has started again since the previous one. */
    public static List<String> lines(final Status previous, final Status status) {
        final double uptime = status.value(Metric.UPTIME_SECONDS, "");
        final double seconds = uptime - previous.value(Metric.UPTIME_SECONDS, "");
        final List<String> lines = new ArrayList<>(List.of(
                status.title() + ", running for " + format(Metric.Unit.SECONDS, Math.floor(uptime)),
                "",
                ROW.formatted("", "per second", "now")));
        status.values().forEach((metric, values) -> {
            if (metric == Metric.UPTIME_SECONDS || status.peerMetrics().contains(metric)) {
                return;
            }
            if (metric.isHistogram()) {
                lines.add(meanRow(metric, previous, status, seconds));
                return;
            }
            final int before = lines.size();
            values.forEach((label, value) -> {
                if (value != 0) {
                    final double rate = (value - previous.value(metric, label)) / seconds;
                    lines.add(row(metric, label, seconds > 0 ? rate : -1, value));
                }
            });
            if (lines.size() == before) {
                lines.add(row(metric, "", 0, 0));
            }
        });
        if (!status.peerMetrics().isEmpty()) {
            lines.add("");
            addPeers(lines, status);
        }
        if (!status.notes().isEmpty()) {
            lines.add("");
            lines.addAll(status.notes());
        }
        return lines;
    }

    /** Shows the rate of a histogram's values, and their mean since the last update. Without new ones, it shows the mean of all. */
    private static String meanRow(
            final Metric metric, final Status previous, final Status status, final double seconds) {
        final double count = status.value(metric, "+Inf");
        final double newCount = count - previous.value(metric, "+Inf");
        final double sum = status.value(metric, "");
        return ROW.formatted(
                metric.title() + " (count, mean time)",
                seconds > 0 ? format(Metric.Unit.COUNT, Math.max(0, newCount) / seconds) : "",
                format(
                        metric.unit(),
                        seconds > 0 && newCount > 0 ? (sum - previous.value(metric, "")) / newCount : sum / count));
    }

    private static String row(final Metric metric, final String label, final double rate, final double value) {
        return ROW.formatted(
                metric.title() + (label.isEmpty() ? "" : ": " + label),
                metric.isCounter() && rate >= 0 ? format(metric.unit(), rate) : "",
                format(metric.unit(), value));
    }

    private static void addPeers(final List<String> lines, final Status status) {
        final TreeSet<String> peers = new TreeSet<>();
        status.peerMetrics()
                .forEach(metric -> peers.addAll(status.values().get(metric).keySet()));
        final List<List<String>> rows = new ArrayList<>();
        rows.add(new ArrayList<>(List.of(Samples.PEER)));
        peers.forEach(peer -> rows.add(new ArrayList<>(List.of(peer))));
        for (final Metric metric : status.peerMetrics()) {
            rows.getFirst().add(metric.title());
            for (final List<String> row : rows.subList(1, rows.size())) {
                final Double value = status.values().get(metric).get(row.getFirst());
                row.add(
                        value == null
                                ? "-"
                                : FLAGS.contains(metric) ? value > 0 ? "yes" : "no" : format(metric.unit(), value));
            }
        }
        final int[] widths = new int[rows.getFirst().size()];
        for (final List<String> row : rows) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        for (final List<String> row : rows) {
            final StringBuilder line = new StringBuilder(("%-" + widths[0] + "s").formatted(row.getFirst()));
            for (int i = 1; i < widths.length; i++) {
                line.append(("  %" + widths[i] + "s").formatted(row.get(i)));
            }
            lines.add(line.toString());
        }
    }

    private static String format(final Metric.Unit unit, final double value) {
        return switch (unit) {
            case COUNT -> String.format(Locale.ROOT, "%,d", Math.round(value));
            case BYTES -> Amount.of(Math.round(value));
            case BYTES_PER_SECOND -> Amount.of(Math.round(value)) + "/s";
            case RATIO -> String.format(Locale.ROOT, "%.2f %%", 100 * value);
            case SECONDS ->
                value > 0 && value < 0.01
                        ? String.format(Locale.ROOT, "%.2f ms", 1e3 * value)
                        : value >= 1 && value < 10
                                ? String.format(Locale.ROOT, "%.1f s", value)
                                : LinkStatusText.duration(Math.round(1e3 * value));
        };
    }
}
