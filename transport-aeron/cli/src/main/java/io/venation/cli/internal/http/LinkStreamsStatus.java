package io.venation.cli.internal.http;

import io.venation.cli.internal.text.Json;
import io.venation.cli.internal.text.LinkStatusText;
import io.venation.link.LinkMetrics;
import io.venation.metrics.Metrics;
import io.venation.metrics.Samples;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Provides the status of several streams of a link. An unreadable journal does not hide the others. */
record LinkStreamsStatus(PageOption.Streams streams) implements Metrics.Source {
    @Override
    public void addTo(final Samples samples) throws IOException {
        for (final Map.Entry<String, Path> stream : streams.byName().entrySet()) {
            samples.addAll(samplesOf(stream.getValue()), "stream", stream.getKey());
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
        record Stream(String name, @Json.Inline Record details, String error) {}
        final List<Stream> all = new ArrayList<>();
        directories().forEach((name, directory) -> {
            try {
                all.add(new Stream(name, LinkStatusText.details(directory), null));
            } catch (final UncheckedIOException e) {
                all.add(new Stream(name, null, e.getMessage()));
            }
        });
        return Map.of("streams", all);
    }

    private Map<String, Path> directories() {
        try {
            return streams.byName();
        } catch (final IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }
}
