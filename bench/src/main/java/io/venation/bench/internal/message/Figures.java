package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.BenchOutput;
import io.venation.bench.internal.measure.Spread;
import io.venation.cli.Interruption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/** Collects the values of all rounds, and prints their medians. It divides the first variant of a quantity by each other one. */
public final class Figures {
    public static final String VENATION = "venation";
    static final String RATE = "messages/s";

    private record Quantity(String what, long length, String unit) {}

    private final Map<Quantity, Map<String, List<Double>>> quantities = new LinkedHashMap<>();

    private final String lengthField;

    Figures() {
        this("message_bytes");
    }

    /** Creates figures whose length has this name in JSON. */
    public Figures(final String lengthField) {
        this.lengthField = lengthField;
    }

    /** Adds the value of one round. Ends the benchmark after Ctrl-C. */
    public void add(final String what, final long length, final String variant, final double value, final String unit) {
        Interruption.require();
        quantities
                .computeIfAbsent(new Quantity(what, length, unit), _ -> new LinkedHashMap<>())
                .computeIfAbsent(variant, _ -> new ArrayList<>())
                .add(value);
    }

    /** Prints the figures below a description of their conditions. */
    public void print(final BenchOutput output, final String setting) {
        output.line("");
        output.line("%s", setting);
        quantities.forEach((quantity, variants) -> {
            final String first = variants.keySet().iterator().next();
            variants.forEach((variant, values) -> {
                print(output, setting, quantity, variant, values);
                if (!variant.equals(first)) {
                    final List<Double> ratios = IntStream.range(0, values.size())
                            .mapToObj(round -> variants.get(first).get(round) / values.get(round))
                            .toList();
                    print(
                            output,
                            setting,
                            new Quantity(quantity.what, quantity.length, "ratio"),
                            first + " / " + variant,
                            ratios);
                }
            });
        });
    }

    private void print(
            final BenchOutput output,
            final String setting,
            final Quantity quantity,
            final String variant,
            final List<Double> values) {
        final Spread spread =
                Spread.of(values.stream().mapToDouble(Double::doubleValue).toArray());
        final Map<String, Object> row = output.row(quantity.what, variant);
        row.put(lengthField, quantity.length);
        row.put("setting", setting);
        row.put("unit", quantity.unit);
        row.putAll(spread.json());
        row.put("values", values.stream().map(Spread::finite).toList());
        output.line(
                "%-22s %,9d B  %-32s %10s %s%s",
                quantity.what,
                quantity.length,
                variant,
                text(spread.median()),
                quantity.unit,
                values.size() == 1 ? "" : " (" + text(spread.low()) + " to " + text(spread.high()) + ")");
    }

    private static String text(final double value) {
        final String digits = Spread.digits(value);
        return value >= 1_000 && Double.isFinite(value)
                ? String.format(Locale.ROOT, "%,d", Long.parseLong(digits))
                : digits;
    }
}
