package io.venation.bench.internal.kernel;

import io.venation.bench.internal.measure.Svg;
import io.venation.cli.internal.text.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Draws kernel results as an SVG bar chart in GB/s. Each algorithm has a group of bars; all bars use one scale. A line
 * across each bar shows the range from the slowest to the fastest iteration.
 */
public final class KernelPlot {
    private static final int WIDTH = 900;
    private static final int MARGIN = 16;
    private static final int BAR_X = 250;
    private static final int BAR_WIDTH = 540;
    private static final int BAR_HEIGHT = 12;
    private static final int ROW_HEIGHT = 18;
    private static final int GROUP_GAP = 28;
    private static final int HEAD_HEIGHT = 62;
    private static final int FOOT_HEIGHT = 30;
    private static final int TICKS = 5;

    private final List<KernelFigure> figures;
    private final double scaleGbPerS;

    private KernelPlot(final List<KernelFigure> figures) {
        this.figures = figures;
        final double fastest =
                figures.stream().mapToDouble(KernelFigure::gbPerSMax).max().orElse(0);
        scaleGbPerS = roundUp(fastest);
    }

    /** Returns the chart of a file with the output of {@code bench kernels --json}. */
    public static String svg(final Path results) throws IOException {
        return svg(Json.parseList(KernelFigure.class, Files.readString(results)));
    }

    /** Returns the chart of one or more results. */
    static String svg(final List<KernelFigure> figures) {
        if (figures.isEmpty()) {
            throw new IllegalArgumentException("figures=[]: must contain at least one result");
        }
        return new KernelPlot(figures).draw().document();
    }

    /** Rounds up to 1, 2, 2.5, 5 or 10 times a power of ten, so that the ticks of the scale are round numbers. */
    private static double roundUp(final double value) {
        final double power = Math.pow(10, Math.floor(Math.log10(value)));
        for (final double step : new double[] {1, 2, 2.5, 5}) {
            if (value <= step * power) {
                return step * power;
            }
        }
        return 10 * power;
    }

    private Svg draw() {
        final List<String> algorithms =
                figures.stream().map(KernelFigure::algorithm).distinct().toList();
        final int height = HEAD_HEIGHT + algorithms.size() * GROUP_GAP + figures.size() * ROW_HEIGHT + FOOT_HEIGHT;
        final Svg svg = Svg.chart(WIDTH, height);
        svg.rectangle(0, 0, WIDTH, height, "#ffffff");
        svg.text(MARGIN, 24, "start", "GB/s on one core, by mechanism and library", "font-size", 16);
        svg.text(MARGIN, 42, "start", figures.getFirst().machine());
        for (int tick = 0; tick <= TICKS; tick++) {
            final double gbPerS = scaleGbPerS * tick / TICKS;
            svg.line(x(gbPerS), HEAD_HEIGHT - 4, x(gbPerS), height - FOOT_HEIGHT + 4, "#dddddd");
            svg.text(x(gbPerS), height - FOOT_HEIGHT + 18, "middle", Svg.number(gbPerS));
        }
        double y = HEAD_HEIGHT;
        for (final String algorithm : algorithms) {
            y += GROUP_GAP;
            svg.text(MARGIN, y - 8, "start", algorithm, "font-size", 13);
            for (final KernelFigure figure : figures) {
                if (figure.algorithm().equals(algorithm)) {
                    bar(svg, figure, y);
                    y += ROW_HEIGHT;
                }
            }
        }
        return svg;
    }

    private void bar(final Svg svg, final KernelFigure figure, final double y) {
        final double baseline = y + BAR_HEIGHT - 2;
        final double middle = y + BAR_HEIGHT / 2.0;
        svg.text(BAR_X - 8, baseline, "end", label(figure));
        svg.rectangle(BAR_X, y, x(figure.gbPerS()) - BAR_X, BAR_HEIGHT, colour(figure.mechanism()));
        svg.line(x(figure.gbPerSMin()), middle, x(figure.gbPerSMax()), middle, "#000000");
        svg.text(x(figure.gbPerSMax()) + 6, baseline, "start", String.format(Locale.ROOT, "%.2f", figure.gbPerS()));
    }

    /** Returns the label of a bar, such as {@code native avx512 × 16}. */
    static String label(final KernelFigure figure) {
        final List<String> words = new ArrayList<>(List.of(figure.mechanism()));
        if (!figure.isa().equals("-")) {
            words.add(figure.isa());
        }
        if (figure.batch() > 1) {
            words.add("× " + figure.batch());
        }
        return String.join(" ", words);
    }

    private static String colour(final String mechanism) {
        return switch (mechanism) {
            case "native" -> "#1b6ca8";
            case "vector" -> "#3fa34d";
            case "scalar" -> "#e0a030";
            default -> "#999999";
        };
    }

    private double x(final double gbPerS) {
        return BAR_X + BAR_WIDTH * gbPerS / scaleGbPerS;
    }
}
