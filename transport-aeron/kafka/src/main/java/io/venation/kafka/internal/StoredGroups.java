package io.venation.kafka.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.journal.internal.CommitNote;
import io.venation.journal.internal.ConsumerPositions;
import io.venation.journal.internal.Consumers;
import io.venation.journal.internal.SharedFile;
import io.venation.journal.internal.SharedPosition;
import io.venation.link.internal.write.SharedCommit;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/** Finds, removes and expires the shared consumers that store the offsets of groups. Any thread. */
final class StoredGroups {
    /** Kafka's default. */
    static final long EXPIRY_MS = TimeUnit.DAYS.toMillis(7);

    private static final int PREFIX_LIMIT = 31;
    private static final int HASH_LENGTH = 16;

    private final Topics topics;
    private final Groups groups;
    private final Events events;

    StoredGroups(final Topics topics, final Groups groups, final Events events) {
        this.topics = topics;
        this.groups = groups;
        this.events = events;
    }

    static boolean isName(final String group) {
        return !group.isEmpty() && group.getBytes(UTF_8).length <= CommitNote.NAME_LIMIT;
    }

    /** Returns the name of a group if a consumer can have it. Otherwise returns its readable part and its hash. */
    static String consumerName(final String group) {
        if (Consumers.isName(group)) {
            return group;
        }
        final String part = group.replaceAll("[^A-Za-z0-9._-]", "_").replaceFirst("^[._-]+", "");
        try {
            final byte[] hash = MessageDigest.getInstance("SHA-256").digest(group.getBytes(UTF_8));
            return (part.isEmpty() ? "group" : part.substring(0, Math.min(part.length(), PREFIX_LIMIT))) + "-"
                    + HexFormat.of().formatHex(hash, 0, HASH_LENGTH);
        } catch (final NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the file of a group, or throws the error for the client. */
    SharedFile file(final Topic topic, final String group) {
        if (!isName(group)) {
            throw Errors.INVALID_GROUP_ID.exception();
        }
        final String name = consumerName(group);
        if (Consumers.isLocal(topic.directory, name)) {
            events.report(topic.name + ": consumer " + name + " is local. To use it as a group: venation link consumer "
                    + topic.directory + " " + name + " --shared");
            throw Errors.INVALID_GROUP_ID.exception();
        }
        return new SharedFile(topic.directory, topic.control, name);
    }

    /** Returns the intact positions of a partition, by the names of their groups. */
    static Map<String, SharedPosition> positions(final Topic topic) throws IOException {
        final Map<String, SharedPosition> positions = new TreeMap<>();
        for (final String name : Consumers.names(topic.directory)) {
            final SharedPosition position = new SharedFile(topic.directory, topic.control, name).read();
            if (position != null && !position.isRemoved() && !Consumers.isLocal(topic.directory, name)) {
                final boolean isNamed = position.note() != null
                        && consumerName(position.note().name()).equals(name);
                positions.put(isNamed ? position.note().name() : name, position);
            }
        }
        return positions;
    }

    /** Returns whether a group has a position in a partition, even a damaged one. */
    static boolean has(final Topic topic, final String group) throws IOException {
        return isName(group) && ConsumerPositions.isShared(topic.directory, topic.control, consumerName(group));
    }

    /** The rule gets a removed position as the offered one. */
    private void change(final Topic topic, final String group, final SharedFile.Rule rule) throws IOException {
        if (has(topic, group)) {
            final long generation = topic.control.generation();
            final SharedPosition removed =
                    new SharedPosition(0, topic.control.state().epoch().id(), generation, Map.of(), true);
            file(topic, group).update(removed, true, UUID::randomUUID, rule);
        }
    }

    /** Returns the groups that can expire. A consumer of another program has no note, and the retention can be waiting for a group. */
    private Map<String, SharedPosition> expiring(final Topic topic) throws IOException {
        final Map<String, SharedPosition> positions = positions(topic);
        positions.values().removeIf(position -> position.note() == null);
        positions
                .keySet()
                .removeIf(group -> topic.control.state().hold.consumers().contains(consumerName(group)));
        return positions;
    }

    /** If a partition has no room for a new group, lets one expire early. A group that has been in use for long is kept for as long again. */
    void makeRoom(final Topic topic) throws IOException {
        if (new SharedFile.Room(topic.directory, topic.control).isFull()) {
            final Optional<Map.Entry<String, SharedPosition>> weakest = expiring(topic).entrySet().stream()
                    .filter(entry -> !groups.hasMembers(entry.getKey()))
                    .min(Comparator.comparingLong(
                            entry -> 2 * entry.getValue().note().usedMs()
                                    - entry.getValue().note().createdMs()));
            if (weakest.isPresent()) {
                expire(topic, weakest.get().getKey(), weakest.get().getValue(), "a new group needs its place");
            }
        }
    }

    /** Removes the positions that no commit and no member has used for a week. Only the original of a stream does that. */
    void expire(final long nowMs) {
        for (final Topic topic : topics.all().values()) {
            try {
                for (final Map.Entry<String, SharedPosition> entry :
                        expiring(topic).entrySet()) {
                    final long idleMs = nowMs - entry.getValue().note().usedMs();
                    if (groups.hasMembers(entry.getKey())) {
                        renew(topic, entry.getKey(), idleMs, nowMs);
                    } else if (idleMs > EXPIRY_MS + SharedCommit.RENEWAL_MS && topic.control.invitesWriters()) {
                        expire(topic, entry.getKey(), entry.getValue(), "it was not used for seven days");
                    }
                }
            } catch (final IOException | ApiException | IllegalStateException e) { // the topic can have been closed
                events.report(topic.name + ": its groups do not expire: " + e.getMessage());
            }
        }
    }

    /** Some clients do not repeat an offset. */
    private void renew(final Topic topic, final String group, final long idleMs, final long nowMs) throws IOException {
        if (idleMs >= SharedCommit.RENEWAL_MS) {
            change(
                    topic,
                    group,
                    (stored, removed, siteId) -> stored == null || stored.note() == null
                            ? Objects.requireNonNullElse(stored, removed)
                            : stored.with(stored.note()
                                            .with(nowMs, stored.note().isAwaited()))
                                    .after(stored, siteId));
        }
    }

    private void expire(final Topic topic, final String group, final SharedPosition seen, final String reason)
            throws IOException {
        change(
                topic,
                group,
                (stored, removed, siteId) ->
                        stored == null || stored.equals(seen) ? removed.after(stored, siteId) : stored);
        events.report(
                topic.name + ": the offset " + seen.next() + " of group " + group + " has expired, because " + reason);
    }
}
