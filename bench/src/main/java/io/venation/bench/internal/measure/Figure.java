package io.venation.bench.internal.measure;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.DoubleBinaryOperator;

/** Contains one or more values of a quantity, in the order of the rounds. Immutable. */
public final class Figure {
    private final double[] values;

    public Figure(final double... values) {
        this.values = values.clone();
    }

    Figure followedBy(final double value) {
        final double[] all = Arrays.copyOf(values, values.length + 1);
        all[values.length] = value;
        return new Figure(all);
    }

    public double[] values() {
        return values.clone();
    }

    public double last() {
        return values[values.length - 1];
    }

    public Spread spread() {
        return Spread.of(values);
    }

    public double median() {
        return spread().median();
    }

    public double min() {
        return Arrays.stream(values).min().orElseThrow();
    }

    public double max() {
        return Arrays.stream(values).max().orElseThrow();
    }

    /** Divides each value by that of the same round of another figure. */
    public Figure over(final Figure other) {
        return combine(other, (value, divisor) -> value / divisor);
    }

    /** Combines each value with that of the same round of another figure. */
    public Figure combine(final Figure other, final DoubleBinaryOperator operator) {
        final double[] results = new double[values.length];
        Arrays.setAll(results, round -> operator.applyAsDouble(values[round], other.values[round]));
        return new Figure(results);
    }

    /** Contains the median and the extremes of a figure. */
    public record Range(double median, double min, double max) {
        /** Returns them as the fields NAME, NAME_min and NAME_max of a row. */
        public Map<String, Double> named(final String name) {
            return new TreeMap<>(Map.of(name, median, name + "_min", min, name + "_max", max));
        }
    }

    public Range range() {
        return new Range(median(), min(), max());
    }

    /** Divides an amount by the median, and by the extremes. */
    public Range rate(final double amount) {
        return new Range(amount / median(), amount / max(), amount / min());
    }
}
