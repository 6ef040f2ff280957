package io.venation.bench.internal.store;

import io.venation.bench.internal.measure.Spread;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** Time and allocation of one operation on a store or an ordered map in each round. */
final class StoreFigure {
    static final String HEADING = String.format(
            Locale.ROOT,
            "%-32s %8s %15s %13s %25s %12s %8s",
            "",
            "GB/s",
            "min..max",
            "per second",
            "min..max",
            "ns each",
            "B each");

    private final String what;
    private final String variant;
    private final int count;
    private final long bytesEach;
    private final double[] elapsedNs;
    private final double[] allocatedBytes;
    private final Map<String, Object> more = new LinkedHashMap<>();

    /**
     * Creates a result without values.
     *
     * @param count     number of operations per round, such as frames stored or stores opened.
     * @param bytesEach bytes that each operation reads or writes, or 0 if a speed in GB/s has no meaning.
     */
    StoreFigure(final String what, final String variant, final int count, final long bytesEach, final int rounds) {
        this.what = what;
        this.variant = variant;
        this.count = count;
        this.bytesEach = bytesEach;
        elapsedNs = new double[rounds];
        allocatedBytes = new double[rounds];
    }

    static String name(final String what, final String variant) {
        return what + ' ' + variant;
    }

    String what() {
        return what;
    }

    void set(final int round, final double elapsed, final double allocated) {
        elapsedNs[round] = elapsed;
        allocatedBytes[round] = allocated;
    }

    /** Adds another value to the row, such as a size. */
    StoreFigure add(final String key, final Object value) {
        more.put(key, value);
        return this;
    }

    /** Returns the median time per operation of all rounds. */
    double medianNs() {
        return Spread.of(elapsedNs).median() / count;
    }

    double fastestNs() {
        return Arrays.stream(elapsedNs).min().orElseThrow() / count;
    }

    double slowestNs() {
        return Arrays.stream(elapsedNs).max().orElseThrow() / count;
    }

    double bytesAllocatedEach() {
        return Arrays.stream(allocatedBytes).min().orElseThrow() / count;
    }

    Map<String, Object> toMap() {
        final Map<String, Object> row = new LinkedHashMap<>();
        row.put("what", what);
        row.put("variant", variant);
        row.put("count", count);
        row.put("rounds", elapsedNs.length);
        if (bytesEach > 0) {
            row.put("gb_per_s", bytesEach / medianNs());
            row.put("gb_per_s_min", bytesEach / slowestNs());
            row.put("gb_per_s_max", bytesEach / fastestNs());
        }
        row.put("per_s", 1e9 / medianNs());
        row.put("per_s_min", 1e9 / slowestNs());
        row.put("per_s_max", 1e9 / fastestNs());
        row.put("ns_each", medianNs());
        row.put("bytes_allocated_each", bytesAllocatedEach());
        row.putAll(more);
        return row;
    }

    String line() {
        final StringBuilder line = new StringBuilder();
        line.append(String.format(Locale.ROOT, "%-32s ", name(what, variant)));
        line.append(
                bytesEach == 0
                        ? " ".repeat(24)
                        : String.format(
                                Locale.ROOT,
                                "%8.3f %7.3f..%-6.3f",
                                bytesEach / medianNs(),
                                bytesEach / slowestNs(),
                                bytesEach / fastestNs()));
        line.append(String.format(
                Locale.ROOT,
                " %,13.0f %,12.0f..%-,11.0f %,12.0f %8.1f",
                1e9 / medianNs(),
                1e9 / slowestNs(),
                1e9 / fastestNs(),
                medianNs(),
                bytesAllocatedEach()));
        more.forEach((key, value) -> line.append("  ")
                .append(key)
                .append(' ')
                .append(value instanceof Double ? String.format(Locale.ROOT, "%.2f", value) : value));
        return line.toString();
    }
}
