package io.venation.kafka.internal;

import io.venation.journal.JournalDirectory;
import io.venation.journal.StreamContent;
import io.venation.link.LinkSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.CloseHelper;
import org.apache.kafka.common.protocol.Errors;

/** Finds the streams by their names, and opens each at its first use. A name of a client never becomes a path. Any thread. */
final class Topics implements AutoCloseable {
    private static final long LISTING_NS = TimeUnit.SECONDS.toNanos(1);

    /** Has a lock for one stream, so that a slow disk holds up no other. */
    private final class Slot {
        private final Path directory;
        private Topic topic;

        Slot(final Path directory) {
            this.directory = directory;
        }

        synchronized Topic open(final String name) throws IOException {
            if (topic != null && !topic.isInPlace()) {
                close();
            }
            if (topic == null) {
                if (!JournalDirectory.hasJournal(directory)) {
                    throw Errors.NOT_LEADER_OR_FOLLOWER.exception("this site does not have the stream yet");
                }
                topic = new Topic(name, directory, options.writing(), events, onDemotion);
            }
            return topic;
        }

        synchronized void close() {
            CloseHelper.quietClose(topic);
            topic = null;
        }
    }

    private final KafkaOptions options;
    private final Events events;
    private final Runnable onDemotion;
    private final Map<String, Slot> slots = new ConcurrentHashMap<>();
    private final AtomicLong listedNs = new AtomicLong(System.nanoTime());

    Topics(final KafkaOptions options, final Events events, final Runnable onDemotion) {
        this.options = options;
        this.events = events;
        this.onDemotion = onDemotion;
    }

    /** Reads the list of streams. After an error, they stay as they are. */
    void list() {
        try {
            final Set<String> names = new HashSet<>();
            for (final Path directory : options.directories().list()) {
                names.add(LinkSource.streamName(directory));
                slots.putIfAbsent(LinkSource.streamName(directory), new Slot(directory));
            }
            slots.forEach((name, slot) -> {
                if (!names.contains(name) && slots.remove(name, slot)) {
                    slot.close();
                }
            });
        } catch (final IOException | UncheckedIOException | IllegalArgumentException e) {
            events.report("the topics stay as they are: " + e.getMessage());
        }
    }

    private void listIfDue() {
        final long lastNs = listedNs.get();
        if (System.nanoTime() - lastNs >= LISTING_NS && listedNs.compareAndSet(lastNs, System.nanoTime())) {
            list();
        }
    }

    List<String> names() {
        listIfDue();
        return slots.keySet().stream().sorted().toList();
    }

    /** Returns a topic, or throws the error for the client. */
    Topic find(final String name, final int partition, final boolean isPermitted) {
        if (!isPermitted) {
            throw Errors.TOPIC_AUTHORIZATION_FAILED.exception();
        }
        listIfDue();
        final Slot slot = slots.get(name);
        if (slot == null || partition != 0) {
            throw Errors.UNKNOWN_TOPIC_OR_PARTITION.exception();
        }
        try {
            final Topic topic = slot.open(name);
            if (topic.control.isContentDecided() && topic.control.content() != StreamContent.MESSAGES) {
                throw Errors.INVALID_TOPIC_EXCEPTION.exception("the stream contains bytes, not messages");
            }
            return topic;
        } catch (final IOException e) {
            events.report(e.getMessage());
            throw Errors.KAFKA_STORAGE_ERROR.exception();
        }
    }

    @Override
    public void close() {
        slots.values().forEach(Slot::close);
    }
}
