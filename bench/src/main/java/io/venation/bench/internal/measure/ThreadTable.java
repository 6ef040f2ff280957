package io.venation.bench.internal.measure;

import java.util.Map;

/** Prints the processor times of threads, the highest first. */
public final class ThreadTable {
    /** The table omits threads with a smaller part of the processor time. JSON has all. */
    private static final double SHOWN_SHARE = 0.01;

    private ThreadTable() {}

    public static void print(final BenchOutput output, final Map<String, Double> costs, final String unit) {
        final double total =
                costs.values().stream().mapToDouble(Double::doubleValue).sum();
        costs.entrySet().stream()
                .filter(cost -> cost.getValue() > SHOWN_SHARE * total)
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .forEach(cost -> output.line(
                        "  %-26s %7.2f %s %3.0f %%",
                        cost.getKey(), cost.getValue(), unit, 100 * cost.getValue() / total));
    }
}
