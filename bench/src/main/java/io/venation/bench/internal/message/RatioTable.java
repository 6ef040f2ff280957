package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.BenchOutput;
import io.venation.bench.internal.measure.Figure;
import io.venation.bench.internal.measure.Figures;
import io.venation.bench.internal.measure.Spread;
import io.venation.cli.internal.process.Interruption;
import io.venation.cli.internal.text.Json;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Prints the medians of {@link Figures} with their units. It divides the first variant of a quantity by each other one. */
public final class RatioTable {
    public static final String VENATION = "venation";
    static final String RATE = "messages/s";

    private record Quantity(String what, long length, String unit) {}

    private final Figures<Quantity> figures = new Figures<>();

    private final String lengthField;

    RatioTable() {
        this("message_bytes");
    }

    /** Creates a table whose lengths have this name in JSON. */
    public RatioTable(final String lengthField) {
        this.lengthField = lengthField;
    }

    /** Adds the value of one round. Ends the benchmark after Ctrl-C. */
    public void add(final String what, final long length, final String variant, final double value, final String unit) {
        Interruption.require();
        figures.add(new Quantity(what, length, unit), variant, value);
    }

    /** Prints the figures below a description of their conditions. */
    public void print(final BenchOutput output, final String setting) {
        output.line("");
        output.line("%s", setting);
        figures.forEach((quantity, _) -> {
            final Map<String, Figure> variants = figures.row(quantity);
            final String first = variants.keySet().iterator().next();
            final Quantity ratio = new Quantity(quantity.what, quantity.length, "ratio");
            variants.forEach((variant, figure) -> {
                print(output, setting, quantity, variant, figure);
                if (!variant.equals(first)) {
                    print(
                            output,
                            setting,
                            ratio,
                            first + " / " + variant,
                            variants.get(first).over(figure));
                }
            });
        });
    }

    private void print(
            final BenchOutput output,
            final String setting,
            final Quantity quantity,
            final String variant,
            final Figure figure) {
        final Spread spread = figure.spread();
        record Row(String setting, String unit, @Json.Inline Spread.Finite spread, List<Double> values) {}
        final Row row = new Row(setting, quantity.unit, spread.json(), Spread.finite(figure.values()));
        output.row(quantity.what, variant, Map.of(lengthField, quantity.length), row);
        output.line(
                "%-22s %,9d B  %-32s %10s %s%s",
                quantity.what,
                quantity.length,
                variant,
                text(spread.median()),
                quantity.unit,
                figure.values().length == 1 ? "" : " (" + text(spread.low()) + " to " + text(spread.high()) + ")");
    }

    /** Formats a number with three digits, and commas between the thousands. */
    public static String text(final double value) {
        final String digits = Spread.digits(value);
        return value >= 1_000 && Double.isFinite(value)
                ? String.format(Locale.ROOT, "%,d", Long.parseLong(digits))
                : digits;
    }
}
