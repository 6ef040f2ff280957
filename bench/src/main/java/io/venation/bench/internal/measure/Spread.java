package io.venation.bench.internal.measure;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Arrays;
import java.util.List;

/**
 * Summarizes repeated measurements. The interval contains the true median in 95 of 100 runs, whatever the distribution is,
 * if the measurements are independent and there are at least {@link #COUNT_MINIMUM}.
 *
 * @param median of the measurements.
 * @param low    start of the interval.
 * @param high   its end.
 */
public record Spread(double median, double low, double high) {
    public static final int COUNT_MINIMUM = 6;
    public static final double NORMAL_95 = 1.96;

    private static final MathContext DIGITS = new MathContext(3);

    /** Contains the JSON of a spread. */
    public record Finite(Double median, Double low, Double high) {}

    /** Ignores the values that are NaN. */
    public static Spread of(final double... values) {
        final double[] sorted = sorted(values);
        final int count = sorted.length;
        if (count == 0) {
            return new Spread(Double.NaN, Double.NaN, Double.NaN);
        }
        final int rank = Math.max(1, (int) ((count + 1 - NORMAL_95 * Math.sqrt(count)) / 2));
        return new Spread((sorted[(count - 1) / 2] + sorted[count / 2]) / 2, sorted[rank - 1], sorted[count - rank]);
    }

    /** Ignores the values that are NaN. Returns NaN if there is no other. */
    public static double percentile95(final double[] values) {
        final double[] sorted = sorted(values);
        return sorted.length == 0 ? Double.NaN : sorted[Math.ceilDiv(95 * sorted.length, 100) - 1];
    }

    private static double[] sorted(final double[] values) {
        return Arrays.stream(values)
                .filter(value -> !Double.isNaN(value))
                .sorted()
                .toArray();
    }

    /** Returns the distance from the median to the farther end of the interval, as a part of the median. */
    public double noise() {
        return Math.max(high - median, median - low) / median;
    }

    public boolean overlaps(final Spread other) {
        return low <= other.high && other.low <= high;
    }

    /** Formats a number with three digits. */
    public static String digits(final double value) {
        return Double.isFinite(value) ? new BigDecimal(value).round(DIGITS).toPlainString() : "none";
    }

    /** Returns the fields for JSON, without those that are not {@link #finite}. */
    public Finite json() {
        return new Finite(finite(median), finite(low), finite(high));
    }

    /** JSON has no number for an omitted round, or for a division by 0. A very short round can move no frame. */
    public static Double finite(final double value) {
        return Double.isFinite(value) ? value : null;
    }

    public static List<Double> finite(final double[] values) {
        return Arrays.stream(values).mapToObj(Spread::finite).toList();
    }

    @Override
    public String toString() {
        return digits(median) + " (" + digits(low) + " to " + digits(high) + ")";
    }
}
