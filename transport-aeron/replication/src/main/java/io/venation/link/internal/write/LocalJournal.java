package io.venation.link.internal.write;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.agrona.collections.ArrayUtil;

/**
 * Connects the writer of a journal with the sources in the same process. The writer's thread then sends its frames itself, and no thread
 * needs to watch the control file. Any thread.
 */
public final class LocalJournal {
    /** Contains the journals that have a writer or a source. It guards their changes. */
    private static final Map<Path, LocalJournal> USED = new HashMap<>();

    private final Path key;
    private volatile Runnable[] sources = {};
    private volatile Object writer;

    private LocalJournal(final Path key) {
        this.key = key;
    }

    private static LocalJournal of(final Path directory) {
        return USED.computeIfAbsent(directory.toAbsolutePath().normalize(), LocalJournal::new);
    }

    /** Adds a source. The writer runs the action after it has made frames durable, and after it has left. */
    public static LocalJournal addSource(final Path directory, final Runnable action) {
        synchronized (USED) {
            final LocalJournal journal = of(directory);
            journal.sources = ArrayUtil.add(journal.sources, action);
            return journal;
        }
    }

    public void removeSource(final Runnable action) {
        synchronized (USED) {
            sources = ArrayUtil.remove(sources, action);
            dropIfUnused();
        }
    }

    static LocalJournal addWriter(final Path directory, final Object writer) {
        synchronized (USED) {
            final LocalJournal journal = of(directory);
            journal.writer = writer;
            return journal;
        }
    }

    /** Idempotent. */
    void removeWriter(final Object former) {
        synchronized (USED) {
            if (!former.equals(writer)) {
                return;
            }
            writer = null;
            dropIfUnused();
        }
        signal();
    }

    private void dropIfUnused() {
        if (writer == null && sources.length == 0) {
            USED.remove(key, this);
        }
    }

    public boolean hasWriter() {
        return writer != null;
    }

    /** Runs the actions of the sources. Allocates nothing. */
    void signal() {
        for (final Runnable source : sources) {
            source.run();
        }
    }
}
