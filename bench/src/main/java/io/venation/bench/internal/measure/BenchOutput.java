package io.venation.bench.internal.measure;

import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.text.Json;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Model.CommandSpec;

/** Prints the results of a benchmark: lines of text at once, or one JSON array of rows at the end. One thread. */
public final class BenchOutput {
    private final CommandSpec spec;
    private final boolean isJson;
    private final List<Row> rows = new ArrayList<>();

    private record Row(
            String what, String variant, @Json.Inline List<Object> parts) {}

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

    /**
     * Adds a row to the JSON array.
     *
     * @param what    names the measurement, or is null.
     * @param variant names its variant, or is null.
     * @param parts   have the other fields, as in {@link Json#merged}.
     */
    public void row(final String what, final String variant, final Object... parts) {
        rows.add(new Row(what, variant, Arrays.asList(parts)));
    }

    /** Prints the rows, if the output is JSON. */
    public void finish() {
        if (isJson) {
            Console.of(spec).line(Json.of(rows));
        }
    }
}
