package io.venation.cli.internal.http;

import io.venation.cli.internal.text.LinkStatusText;
import io.venation.journal.JournalControl;
import io.venation.link.LinkMetrics;
import io.venation.link.StreamStatus;
import io.venation.link.internal.JournalSearch;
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
record LinkStreamsStatus(PageOption.Streams streams) implements Metrics.Source {
    @Override
    public void addTo(final Samples samples) throws IOException {
        for (final Map.Entry<String, Path> stream : streams.byName().entrySet()) {
            samplesOf(stream.getValue())
                    .values()
                    .forEach((metric, values) -> values.forEach((labels, value) -> {
                        final Map<String, String> withStream = new TreeMap<>(labels);
                        withStream.put("stream", stream.getKey());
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
        final List<Object> all = new ArrayList<>();
        directories().forEach((name, directory) -> {
            final Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("name", name);
            try {
                fields.putAll(LinkStatusText.details(directory));
            } catch (final UncheckedIOException e) {
                fields.put("error", e.getMessage());
            }
            all.add(fields);
        });
        return Map.of("streams", all);
    }

    /** Returns whether a writer can start on a stream here. An empty name stands for all streams. */
    boolean isOriginal(final String name) {
        final Map<String, Path> all = directories();
        if (!name.isEmpty()) {
            return all.containsKey(name) && isWritable(all.get(name));
        }
        // A new stream can begin at another site. It must not take the streams that are in use off the load balancer.
        final List<Path> journals =
                all.values().stream().filter(JournalSearch::isJournal).toList();
        final List<Path> used =
                journals.stream().filter(LinkStreamsStatus::isUsed).toList();
        return !journals.isEmpty()
                && (used.isEmpty() ? journals : used).stream().allMatch(LinkStreamsStatus::isWritable);
    }

    private static boolean isUsed(final Path directory) {
        try (JournalControl control = JournalControl.open(directory)) {
            return (control.written() > 0 || control.expectedEnd() > 0)
                    && !control.state().isDeleted();
        } catch (final IOException _) {
            return true;
        }
    }

    private static boolean isWritable(final Path directory) {
        try (JournalControl control = JournalControl.open(directory)) {
            return control.state().invitesWriters()
                    && StreamStatus.of(directory, control, System.currentTimeMillis())
                            .isWritable();
        } catch (final IOException _) { // there is no journal yet, or details() shows the error
            return false;
        }
    }

    private Map<String, Path> directories() {
        try {
            return streams.byName();
        } catch (final IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }
}
