package io.venation.kafka.internal;

import io.venation.journal.internal.JournalDirectory;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.StreamSettings;
import io.venation.link.internal.FileErrors;
import io.venation.link.internal.JournalSearch;
import io.venation.link.internal.wire.LinkProtocol;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.CloseHelper;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Finds the streams of the topics, and opens each at its first use. Partition 0 is the stream with the name of the topic, and partition 7 of
 * {@code orders} is the stream {@code orders@7}. A name of a client never becomes a path here. Any thread.
 */
final class Topics implements AutoCloseable {
    static final int PARTITION_LIMIT = 256;

    private static final long LISTING_NS = TimeUnit.SECONDS.toNanos(1);
    private static final Pattern PARTITION = Pattern.compile("(.+)@([1-9][0-9]{0,2})");

    /** Has a lock for one stream, so that a slow disk holds up no other. */
    private final class Slot {
        private final Path directory;
        private volatile Topic topic;

        /** The topic and the partition that its name suggests; null for most names. */
        private final TopicPartition suggested;

        /** A stream of an earlier release can have such a name, but it has no settings. */
        private volatile boolean isPartition;

        private boolean hasExisted;

        Slot(final Path directory) {
            this.directory = directory;
            final Matcher name = PARTITION.matcher(LinkProtocol.streamName(directory));
            suggested = name.matches() && Integer.parseInt(name.group(2)) < PARTITION_LIMIT
                    ? new TopicPartition(name.group(1), Integer.parseInt(name.group(2)))
                    : null;
        }

        /** Returns whether its creation has not finished. A kill can have interrupted it. */
        boolean isPlanned() {
            hasExisted = hasExisted || JournalSearch.isJournal(directory);
            return !hasExisted && StreamSettings.exist(directory);
        }

        synchronized Topic open(final String name) throws IOException {
            if (topic != null && !topic.isInPlace()) {
                close();
            }
            if (topic == null) {
                if (!JournalDirectory.hasJournal(directory)) {
                    throw Errors.NOT_LEADER_OR_FOLLOWER.exception("this site does not have the stream yet");
                }
                topic = new Topic(name, directory, writers, events, onChange);
                onChange.run();
            }
            return topic;
        }

        synchronized void close() {
            if (topic != null) {
                topic.lose();
                foreignWriters.stop();
                CloseHelper.quietClose(topic);
                topic = null;
            }
        }
    }

    private final KafkaOptions options;
    private final Events events;
    private final Runnable onChange;
    private final TopicWriters.Pool writers;
    private final ForeignWriters foreignWriters = new ForeignWriters();
    private final Map<String, Slot> slots = new ConcurrentHashMap<>();
    private final AtomicLong listedNs = new AtomicLong(System.nanoTime());

    /** By topic: the number of partitions that its directories suggest. */
    private volatile SortedMap<String, Integer> counts = new TreeMap<>();

    /** The action must lead to {@link #maintain} in another thread. */
    Topics(final KafkaOptions options, final Events events, final Runnable onChange) {
        this.options = options;
        this.events = events;
        this.onChange = onChange;
        writers = new TopicWriters.Pool(options.writing());
    }

    static String streamName(final String topic, final int partition) {
        return partition == 0 ? topic : topic + "@" + partition;
    }

    /** Reads the list of streams. After an error, they stay as they are. */
    synchronized void list() {
        try {
            final Set<String> names = new HashSet<>();
            for (final Path directory : options.directories().list()) {
                names.add(LinkProtocol.streamName(directory));
                slots.computeIfAbsent(LinkProtocol.streamName(directory), _ -> new Slot(directory));
            }
            final SortedMap<String, Integer> found = new TreeMap<>();
            slots.forEach((name, slot) -> {
                if (!names.contains(name)) {
                    slots.remove(name).close();
                    return;
                }
                slot.isPartition = slot.isPartition || (slot.suggested != null && StreamSettings.exist(slot.directory));
                if (slot.isPlanned()) {
                    return;
                }
                if (!slot.isPartition) {
                    found.merge(name, 1, Math::max);
                } else if (names.contains(slot.suggested.topic())) {
                    found.merge(slot.suggested.topic(), slot.suggested.partition() + 1, Math::max);
                }
            });
            counts = found;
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
        return List.copyOf(counts.keySet());
    }

    /**
     * Returns 0 for a topic that does not exist. Clients divide their keys by this number, so it comes from the settings of partition 0. A
     * lost directory, or one that an interrupted request has left, then does not change it.
     */
    int partitionCount(final String name) {
        listIfDue();
        final int listed = counts.getOrDefault(name, 0);
        try {
            final StreamSettings settings =
                    listed == 0 ? null : open(name, 0).progress().settings();
            return settings == null ? listed : TopicConfig.partitionCount(settings.values(), listed);
        } catch (final ApiException _) { // a request for partition 0 gets the error
            return listed;
        }
    }

    /** A directory can still wait for its stream. */
    boolean hasJournal(final String name, final int partition) {
        final Slot slot = slots.get(streamName(name, partition));
        return slot != null && JournalSearch.isJournal(slot.directory);
    }

    int streamCount() {
        return slots.size();
    }

    /** Returns the directories of the partitions above 0, even if their topic does not exist. */
    List<Path> furtherPartitions(final String name) {
        return slots.values().stream()
                .filter(slot -> slot.isPartition && slot.suggested.topic().equals(name))
                .map(slot -> slot.directory)
                .toList();
    }

    /** Returns a partition, or throws the error for the client. */
    Topic find(final String name, final int partition, final boolean isPermitted) {
        if (!isPermitted) {
            throw Errors.TOPIC_AUTHORIZATION_FAILED.exception();
        }
        if (partition < 0 || partition >= partitionCount(name)) {
            throw Errors.UNKNOWN_TOPIC_OR_PARTITION.exception();
        }
        return open(name, partition);
    }

    /** Does the same for a partition that the topic need not have yet. */
    Topic open(final String name, final int partition) {
        final Slot slot = slots.get(streamName(name, partition));
        if (slot == null || slot.isPartition != (partition > 0)) {
            throw Errors.NOT_LEADER_OR_FOLLOWER.exception("this site does not have the stream yet");
        }
        try {
            final Topic topic = slot.open(streamName(name, partition));
            if (topic.control.isContentDecided() && topic.control.content() != StreamContent.MESSAGES) {
                throw Errors.INVALID_TOPIC_EXCEPTION.exception("the stream contains bytes, not messages");
            }
            return topic;
        } catch (final IOException e) {
            events.report(FileErrors.describe(slot.directory, e));
            throw Errors.KAFKA_STORAGE_ERROR.exception();
        }
    }

    /** Returns all partitions that can be opened, in order. */
    SequencedMap<TopicPartition, Topic> all() {
        final SequencedMap<TopicPartition, Topic> all = new LinkedHashMap<>();
        for (final String name : names()) {
            for (int partition = 0; partition < partitionCount(name); partition++) {
                try {
                    all.put(new TopicPartition(name, partition), find(name, partition, true));
                } catch (final ApiException _) {
                    // a request for this partition gets the error
                }
            }
        }
        return all;
    }

    /** Closes a stream that is about to be deleted. */
    void release(final Path directory) {
        Optional.ofNullable(slots.get(LinkProtocol.streamName(directory))).ifPresent(Slot::close);
    }

    /** Maintains the open streams. Returns whether this site is no longer the original of one. One thread. */
    boolean maintain() {
        listIfDue();
        final List<Topic> open = slots.values().stream()
                .map(slot -> slot.topic)
                .filter(Objects::nonNull)
                .toList();
        boolean isDemoted = false;
        for (final Topic topic : open) {
            if (topic.maintain()) {
                isDemoted = true;
                events.report(topic.name + ": closed all connections, because this site is no longer the original");
            }
        }
        try {
            foreignWriters.update(open);
        } catch (final InternalError _) {
            // the next turn loses the topic whose control file is truncated
        }
        return isDemoted;
    }

    @Override
    public void close() {
        slots.values().forEach(Slot::close);
    }
}
