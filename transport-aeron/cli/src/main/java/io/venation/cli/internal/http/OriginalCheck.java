package io.venation.cli.internal.http;

import io.venation.journal.JournalControl;
import io.venation.link.StreamStatus;
import io.venation.link.internal.JournalSearch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;

/**
 * Answers {@code /original}. A load balancer asks several times a second, and a site can have a thousand streams. So the control files stay
 * open, and each request looks for a truncated journal in only a few streams. Any thread.
 */
public final class OriginalCheck implements AutoCloseable {
    private static final int THOROUGH_COUNT = 8;

    private static final class Journal {
        final Path directory;
        final JournalControl control;
        /** The result of the last thorough check. */
        boolean hasEnd = true;

        Journal(final Path directory) throws IOException {
            this.directory = directory;
            control = JournalControl.openAsItIs(directory);
        }

        boolean isUsed() {
            return (control.written() > 0 || control.expectedEnd() > 0)
                    && !control.state().isDeleted();
        }

        boolean isWritable(final boolean isThorough) {
            if (!control.invitesWriters()) {
                return false;
            }
            if (isThorough || !hasEnd || control.expectedEnd() > control.durable()) {
                hasEnd = OriginalCheck.isWritable(directory);
            }
            return hasEnd;
        }
    }

    private final PageOption.Streams streams;
    private final Map<Path, Journal> journals = new HashMap<>();
    private volatile BooleanSupplier acceptsFirstStream = () -> false;
    private int thoroughIndex;

    OriginalCheck(final PageOption.Streams streams) {
        this.streams = streams;
    }

    /** Sets a condition that suffices while no stream has messages. */
    void whileEmpty(final BooleanSupplier answer) {
        acceptsFirstStream = answer;
    }

    /** Returns whether a writer can start on a stream here. An empty name stands for all streams. */
    boolean test(final String name) {
        final Map<String, Path> all;
        try {
            all = streams.byName();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        return name.isEmpty() ? testAll(List.copyOf(all.values())) : all.containsKey(name) && isWritable(all.get(name));
    }

    private synchronized boolean testAll(final List<Path> directories) {
        final Set<Path> listed = Set.copyOf(directories);
        List.copyOf(journals.keySet()).stream()
                .filter(directory -> !listed.contains(directory))
                .forEach(this::forget);
        try {
            final List<Journal> all = new ArrayList<>();
            for (final Path directory : directories) {
                all.add(journal(directory));
            }
            all.removeIf(Objects::isNull);
            // A new stream can begin at another site. It must not take the streams that are in use off the load
            // balancer.
            final List<Journal> used = all.stream().filter(Journal::isUsed).toList();
            return used.isEmpty()
                    ? acceptsFirstStream.getAsBoolean() || (!all.isEmpty() && areWritable(all))
                    : areWritable(used);
        } catch (final IOException _) { // the status shows the error
            return false;
        } catch (final InternalError _) { // the JVM reports so that a mapped file was truncated
            close();
            return false;
        }
    }

    /** Returns null if the directory has no journal. */
    private Journal journal(final Path directory) throws IOException {
        final Journal known = journals.get(directory);
        if (known != null) {
            try {
                known.control.requireInPlace();
                return known;
            } catch (final IOException _) { // the stream was deleted or replaced
                forget(directory);
            }
        }
        if (JournalSearch.isJournal(directory)) {
            journals.put(directory, new Journal(directory));
        }
        return journals.get(directory);
    }

    private boolean areWritable(final List<Journal> all) {
        thoroughIndex = (thoroughIndex + THOROUGH_COUNT) % all.size();
        for (int i = 0; i < all.size(); i++) {
            if (!all.get(i).isWritable(Math.floorMod(i - thoroughIndex, all.size()) < THOROUGH_COUNT)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isWritable(final Path directory) {
        try (JournalControl control = JournalControl.open(directory)) {
            return control.invitesWriters()
                    && StreamStatus.of(directory, control, System.currentTimeMillis())
                            .isWritable();
        } catch (final IOException _) { // there is no journal yet, or the status shows the error
            return false;
        }
    }

    private void forget(final Path directory) {
        CloseHelper.quietClose(journals.remove(directory).control);
    }

    @Override
    public synchronized void close() {
        List.copyOf(journals.keySet()).forEach(this::forget);
    }
}
