package io.venation.bench.internal.measure;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Collects the values of all rounds of a benchmark in a table. A row has a main figure, named figures, or both. Rows and
 * names keep the order of their first values. One thread.
 *
 * @param <K> identifies a row.
 */
public final class Figures<K> {
    private static final String MAIN = "";

    private final Map<K, Map<String, Figure>> rows = new LinkedHashMap<>();
    private boolean isWarmUp;

    /** Runs {@link Rounds}, and ignores the values that the warm-up adds. */
    public <E extends Exception> void measure(final int warmUpCount, final int count, final Rounds.Round<E> work)
            throws IOException, InterruptedException, E {
        Rounds.<E>run(warmUpCount, count, round -> {
            isWarmUp = round < 0;
            work.run(round);
            isWarmUp = false;
        });
    }

    /** Adds the value of one round to the main figure of a row. */
    public void add(final K key, final double value) {
        add(key, MAIN, value);
    }

    /** Adds the value of one round to a named figure of a row. */
    public void add(final K key, final String name, final double value) {
        if (!isWarmUp) {
            rows.computeIfAbsent(key, _ -> new LinkedHashMap<>())
                    .compute(name, (_, earlier) -> earlier == null ? new Figure(value) : earlier.followedBy(value));
        }
    }

    /** Returns the main figure of a row, or null. */
    public Figure get(final K key) {
        return row(key).get(MAIN);
    }

    /** Returns the figures of a row by name. */
    public Map<String, Figure> row(final K key) {
        return rows.getOrDefault(key, Map.of());
    }

    /** Passes the key and the main figure of each row to an action. That figure can be null. */
    public void forEach(final BiConsumer<K, Figure> action) {
        rows.keySet().forEach(key -> action.accept(key, get(key)));
    }
}
