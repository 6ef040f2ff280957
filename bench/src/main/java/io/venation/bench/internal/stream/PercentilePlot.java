package io.venation.bench.internal.stream;

import io.venation.bench.internal.measure.Svg;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/**
 * Draws latency by percentile as an SVG chart. Both axes are logarithmic. The horizontal axis shows the distance from
 * the 100th percentile, so that 90, 99 and 99.9 per cent are equally far apart.
 */
public final class PercentilePlot {
    private static final int WIDTH = 900;
    private static final int HEIGHT = 460;
    private static final int LEFT = 70;
    private static final int TOP = 60;
    private static final int PLOT_WIDTH = 800;
    private static final int PLOT_HEIGHT = 350;
    /** The axis ends at five nines: 0, 90, 99, 99.9, 99.99 and 99.999 per cent. */
    private static final int NINES = 5;

    private static final int STEPS = 200;
    private static final String GRID_COLOUR = "#dddddd";
    private static final String[] COLOURS = {"#999999", "#1b6ca8", "#3fa34d", "#e0a030"};

    private final double minimumDecade;
    private final double decades;

    private PercentilePlot(final Map<String, Histogram> histograms) {
        final double minimum = histograms.values().stream()
                .mapToLong(Histogram::getMinNonZeroValue)
                .min()
                .orElse(1);
        final double maximum = histograms.values().stream()
                .mapToLong(Histogram::getMaxValue)
                .max()
                .orElse(1);
        minimumDecade = Math.floor(Math.log10(minimum));
        decades = Math.max(1, Math.ceil(Math.log10(Math.max(10, maximum))) - minimumDecade);
    }

    /** Returns the chart of one or more histograms, which are in nanoseconds. */
    public static Svg svg(final String machine, final Map<String, Histogram> histograms) {
        return new PercentilePlot(histograms).draw(machine, histograms);
    }

    private Svg draw(final String machine, final Map<String, Histogram> histograms) {
        final Svg svg = Svg.chart(WIDTH, HEIGHT);
        svg.text(LEFT, 24, "start", "Microseconds by percentile");
        svg.text(LEFT, 42, "start", machine);
        for (int nines = 0; nines <= NINES; nines++) {
            final double x = LEFT + (double) PLOT_WIDTH * nines / NINES;
            svg.line(x, TOP, x, TOP + PLOT_HEIGHT, GRID_COLOUR);
            svg.text(x, TOP + PLOT_HEIGHT + 18, "middle", percentile(nines));
        }
        for (int decade = 0; decade <= decades; decade++) {
            final double y = TOP + PLOT_HEIGHT * (1 - decade / decades);
            svg.line(LEFT, y, LEFT + PLOT_WIDTH, y, GRID_COLOUR);
            final double micros = Math.pow(10, minimumDecade + decade) / TimeUnit.MICROSECONDS.toNanos(1);
            svg.text(LEFT - 6, y + 4, "end", String.format(Locale.ROOT, micros < 1 ? "%.3f" : "%,.0f", micros));
        }
        int series = 0;
        for (final Map.Entry<String, Histogram> entry : histograms.entrySet()) {
            final String colour = COLOURS[series % COLOURS.length];
            final String points = points(entry.getValue());
            svg.shape("polyline", "fill", "none", "stroke", colour, "stroke-width", 2, "points", points);
            svg.text(LEFT + 140.0 * series, HEIGHT - 12, "start", entry.getKey(), "fill", colour);
            series++;
        }
        return svg;
    }

    private static String percentile(final int nines) {
        return nines < 2 ? nines * 90 + " %" : "99" + (nines == 2 ? "" : '.' + "9".repeat(nines - 2)) + " %";
    }

    private String points(final Histogram histogram) {
        return IntStream.rangeClosed(0, STEPS)
                .mapToObj(step -> {
                    final double share = (double) step / STEPS;
                    final double percentile = 100 * (1 - Math.pow(10, -NINES * share));
                    final double decade = Math.log10(Math.max(1, histogram.getValueAtPercentile(percentile)));
                    final double y = TOP + PLOT_HEIGHT * (1 - (decade - minimumDecade) / decades);
                    return String.format(Locale.ROOT, "%.1f,%.1f", LEFT + PLOT_WIDTH * share, y);
                })
                .collect(Collectors.joining(" "));
    }
}
