package io.venation.cli.internal.http;

import io.venation.cli.internal.text.LinkStatusText;
import io.venation.link.LinkMetrics;
import io.venation.metrics.Metrics;
import io.venation.metrics.Samples;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Provides the status of several streams of a link. An unreadable journal does not hide the others. */
record LinkStreamsStatus(List<Path> directories, List<String> names) implements Metrics.Source {
    @Override
    public void addTo(final Samples samples) {
        for (int i = 0; i < names.size(); i++) {
            final String name = names.get(i);
            samplesOf(directories.get(i))
                    .values()
                    .forEach((metric, values) -> values.forEach((labels, value) -> {
                        final Map<String, String> withStream = new TreeMap<>(labels);
                        withStream.put("stream", name);
                        samples.add(metric, withStream, value);
                    }));
        }
    }

    private static Samples samplesOf(final Path directory) {
        try {
            final Samples samples = new Samples();
            new LinkMetrics(directory).addTo(samples);
            return samples;
        } catch (final IOException e) { // details() shows the error
            return new Samples();
        }
    }

    Map<String, Object> details() {
        final List<Object> streams = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            final Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("name", names.get(i));
            try {
                fields.putAll(LinkStatusText.details(directories.get(i)));
            } catch (final UncheckedIOException e) {
                fields.put("error", e.getMessage());
            }
            streams.add(fields);
        }
        return Map.of("streams", streams);
    }
}
