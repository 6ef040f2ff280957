package io.venation.bench.internal.measure;

import io.venation.cli.Console;
import io.venation.cli.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;

/** Prints the results of a benchmark: lines of text at once, or one JSON array of rows at the end. One thread. */
public final class BenchOutput {
    private final CommandSpec spec;
    private final boolean isJson;
    private final List<Map<String, Object>> rows = new ArrayList<>();

    public BenchOutput(final CommandSpec spec, final boolean isJson) {
        this.spec = spec;
        this.isJson = isJson;
    }

    /** Prints a line, unless the output is JSON. */
    public void line(final String format, final Object... arguments) {
        if (!isJson) {
            Console.of(spec).line(String.format(Locale.ROOT, format, arguments));
        }
    }

    /** Adds a row to the JSON array. The caller puts the fields into the returned map. */
    public Map<String, Object> row() {
        rows.add(new LinkedHashMap<>());
        return rows.getLast();
    }

    /** Adds a row that begins with the names of the measurement and of its variant. */
    public Map<String, Object> row(final String what, final String variant) {
        final Map<String, Object> row = row();
        row.put("what", what);
        row.put("variant", variant);
        return row;
    }

    /** Prints the rows, if the output is JSON. */
    public void finish() {
        if (isJson) {
            Console.of(spec).line(Json.of(rows));
        }
    }
}
