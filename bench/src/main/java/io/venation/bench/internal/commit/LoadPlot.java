package io.venation.bench.internal.commit;

import io.venation.bench.internal.measure.Svg;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Draws the delay of a commit against the rate that each variant has reached. Both axes are logarithmic. */
public final class LoadPlot {
    private static final int WIDTH = 760;
    private static final int HEIGHT = 350;
    private static final int LEFT = 60;
    private static final int RIGHT = 590;
    private static final int TOP = 50;
    private static final int BOTTOM = 300;
    private static final String GRID_COLOUR = "#dddddd";
    private static final List<String> COLOURS = List.of("#1b6ca8", "#2a9d62", "#8767d6", "#c8551b");

    private record Point(double perSecond, double p50Us, double p99Us) {}

    /** Has the powers of ten around some values. */
    private record Axis(int lowest, int highest, int start, int end) {
        static Axis of(final double[] values, final int start, final int end) {
            final int lowest =
                    (int) Math.floor(Math.log10(Arrays.stream(values).min().orElseThrow()) + 0.01);
            final int highest =
                    (int) Math.ceil(Math.log10(Arrays.stream(values).max().orElseThrow()) - 0.01);
            return new Axis(lowest, Math.max(lowest + 1, highest), start, end);
        }

        double place(final double value) {
            return start + (end - start) * (Math.log10(value) - lowest) / (highest - lowest);
        }

        double[] ticks() {
            return IntStream.rangeClosed(2 * lowest, 2 * highest)
                    .mapToDouble(half -> Math.pow(10, Math.floorDiv(half, 2)) * (half % 2 == 0 ? 1 : 3))
                    .toArray();
        }
    }

    private LoadPlot() {}

    /** Contains the fields that the plot uses of a row of {@code bench commit}. */
    public record Row(String what, String variant, double median) {}

    /** Returns the image for the rows of {@code bench commit}, or null if they have no fixed rate. */
    public static String svg(final List<Row> rows) {
        final Map<String, List<Point>> curves = new LinkedHashMap<>();
        for (final Row row : rows) {
            final String what = row.what;
            if (what.matches("rate-\\d+-rate")) {
                final String load = what.substring(0, what.lastIndexOf('-'));
                curves.computeIfAbsent(row.variant, _ -> new ArrayList<>())
                        .add(new Point(
                                median(rows, what, row),
                                median(rows, load + "-p50", row),
                                median(rows, load + "-p99", row)));
            }
        }
        return curves.isEmpty() ? null : draw(curves);
    }

    private static double median(final List<Row> rows, final String what, final Row ofVariant) {
        return rows.stream()
                .filter(row -> what.equals(row.what) && row.variant.equals(ofVariant.variant))
                .mapToDouble(Row::median)
                .findFirst()
                .orElseThrow();
    }

    private static String draw(final Map<String, List<Point>> curves) {
        final List<Point> all = curves.values().stream().flatMap(List::stream).toList();
        final Axis x = Axis.of(all.stream().mapToDouble(Point::perSecond).toArray(), LEFT, RIGHT);
        final Axis y = Axis.of(
                all.stream()
                        .flatMapToDouble(point -> Arrays.stream(new double[] {point.p50Us, point.p99Us}))
                        .toArray(),
                BOTTOM,
                TOP);
        final Svg svg = Svg.chart(WIDTH, HEIGHT);
        svg.rectangle(0, 0, WIDTH, HEIGHT, "white");
        svg.text(LEFT, 20, "start", "Milliseconds until a commit is on disk at both sites", "font-size", 14);
        svg.text(LEFT, 37, "start", "Solid lines show p50, and dashed lines p99. Lower is better.");
        for (final double us : y.ticks()) {
            svg.line(LEFT, y.place(us), RIGHT, y.place(us), GRID_COLOUR);
            svg.text(LEFT - 6, y.place(us) + 4, "end", Svg.number(us / 1e3));
        }
        for (final double rate : x.ticks()) {
            svg.line(x.place(rate), TOP, x.place(rate), BOTTOM, GRID_COLOUR);
            svg.text(x.place(rate), BOTTOM + 16, "middle", String.format(Locale.ROOT, "%,.0f", rate));
        }
        svg.text((LEFT + RIGHT) / 2.0, BOTTOM + 38, "middle", "commits per second");
        int index = 0;
        for (final Map.Entry<String, List<Point>> curve : curves.entrySet()) {
            final String colour = COLOURS.get(index % COLOURS.size());
            final int keyY = TOP + 10 + 20 * index++;
            curve(svg, curve.getValue(), x, point -> y.place(point.p50Us), colour, "none");
            curve(svg, curve.getValue(), x, point -> y.place(point.p99Us), colour, "4 4");
            svg.rectangle(RIGHT + 30, keyY - 1, 24, 2, colour);
            svg.text(RIGHT + 60, keyY + 4, "start", curve.getKey().replace("peer:", ""));
        }
        return svg.document();
    }

    private static void curve(
            final Svg svg,
            final List<Point> points,
            final Axis x,
            final ToDoubleFunction<Point> y,
            final String colour,
            final String dashes) {
        final String places = points.stream()
                .map(point -> Svg.number(x.place(point.perSecond)) + "," + Svg.number(y.applyAsDouble(point)))
                .collect(Collectors.joining(" "));
        svg.shape(
                "polyline",
                "points",
                places,
                "fill",
                "none",
                "stroke",
                colour,
                "stroke-width",
                2,
                "stroke-dasharray",
                dashes);
        points.forEach(point -> svg.shape(
                "circle", "cx", x.place(point.perSecond), "cy", y.applyAsDouble(point), "r", 2.5, "fill", colour));
    }
}
