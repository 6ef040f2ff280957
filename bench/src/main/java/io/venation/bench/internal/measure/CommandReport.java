package io.venation.bench.internal.measure;

import io.venation.cli.internal.text.Json;
import java.io.IOException;

/** Contains the fields that benchmarks use of the JSON of a command. Those that the command does not print are null. */
public record CommandReport(String root, Double seconds, Long sentBytes, Long framesDurable) {
    public static CommandReport parse(final String json) throws IOException {
        return Json.parse(CommandReport.class, json);
    }
}
