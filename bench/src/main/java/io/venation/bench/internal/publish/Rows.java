package io.venation.bench.internal.publish;

import io.venation.bench.internal.measure.Figure;
import io.venation.bench.internal.measure.Spread;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.text.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.jr.ob.JSON;

/** Finds figures in the JSON output of a benchmark. */
final class Rows {
    /** A figure, with the value of each round if the benchmark prints those. */
    @SuppressWarnings("ArrayRecordComponent") // nothing changes or compares it
    record Value(Spread spread, double... rounds) {
        /** Divides round by round. Without the rounds, the ratio has no spread. */
        Value over(final Value other) {
            return new Value(
                    rounds.length > 0 && rounds.length == other.rounds.length
                            ? new Figure(rounds).over(new Figure(other.rounds)).spread()
                            : Spread.of(spread.median() / other.spread.median()));
        }
    }

    private final List<Map<?, ?>> rows = new ArrayList<>();

    Rows(final Path file) throws IOException {
        try {
            for (final Object row : JSON.std.listFrom(Files.readString(file))) {
                rows.add((Map<?, ?>) row);
            }
        } catch (final JacksonException | ClassCastException e) {
            throw new CommandFailure(file + ": is not the output of a benchmark. Delete it, to measure again", e);
        }
    }

    /** Returns the rows as records. */
    <T extends Record> List<T> as(final Class<T> type) throws IOException {
        return Json.parseList(type, Json.of(rows));
    }

    /**
     * Returns a field of the first row that a selector matches, or null.
     *
     * @param selector pairs such as {@code what=ipc,variant=raw}. A comma before a space is part of a value. Of two pairs with one
     *                 name, the later counts.
     */
    Value find(final String field, final String selector) {
        final Map<String, String> wanted = new HashMap<>();
        Stream.of(selector.split(",(?! )", 0))
                .map(pair -> pair.split("=", 2))
                .forEach(pair -> wanted.put(pair[0], pair[1]));
        return rows.stream()
                .filter(row -> row.get(field) instanceof Number
                        && wanted.keySet().stream()
                                .allMatch(key -> wanted.get(key).equals(String.valueOf(row.get(key)))))
                .findFirst()
                .map(row -> value(row, field))
                .orElse(null);
    }

    private static Value value(final Map<?, ?> row, final String field) {
        if (row.get("values") instanceof List<?> values) {
            final double[] rounds = values.stream()
                    .mapToDouble(value -> number(value, Double.NaN))
                    .toArray();
            return new Value(Spread.of(rounds), rounds);
        }
        final double median = number(row.get(field), Double.NaN);
        return new Value(
                new Spread(median, number(row.get(field + "_min"), median), number(row.get(field + "_max"), median)));
    }

    private static double number(final Object value, final double otherwise) {
        return value instanceof Number number ? number.doubleValue() : otherwise;
    }
}
