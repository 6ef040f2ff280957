package io.venation.kafka.internal;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import io.venation.link.internal.batch.RefusedBatch;
import io.venation.link.internal.wire.LinkProtocol;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/** Knows who is at the other end of a connection, and what that user may do. Any thread. */
final class Client {
    private final KafkaOptions.Users users;
    private volatile KafkaOptions.User login;
    private volatile boolean isGone;
    private final SequencedMap<TopicPartition, RefusedBatch<Errors>> refused = new LinkedHashMap<>();

    /** These two describe the members of groups. */
    volatile String id = "";

    /** The ids of members that it has been given, and has not joined with. Only with the lock of {@link Groups}. */
    final SequencedSet<String> offeredIds = new LinkedHashSet<>();

    volatile String host = "";

    /** Creates a client that must log in, unless there are no users. */
    Client(final KafkaOptions.Users users) {
        this.users = users;
    }

    /** Returns a client that needs no login, and may do nothing. */
    static Client withoutPermissions() {
        final Client client = new Client(_ -> null);
        client.login = new KafkaOptions.User("", "", Set.of());
        return client;
    }

    /** Checks a message of SASL/PLAIN (RFC 4616). */
    boolean logIn(final byte[] token) {
        final String[] parts = new String(token, StandardCharsets.UTF_8).split("\0", -1);
        final KafkaOptions.User user = parts.length == 3 ? users.find(parts[1]) : null;
        if (user != null
                && (parts[0].isEmpty() || parts[0].equals(parts[1]))
                && MessageDigest.isEqual(
                        parts[2].getBytes(StandardCharsets.UTF_8),
                        user.password().getBytes(StandardCharsets.UTF_8))) {
            login = user;
        }
        return login != null;
    }

    boolean needsLogin() {
        return users != null && login == null;
    }

    String name() {
        return login == null ? "" : login.name();
    }

    /** Returns the present permissions. A user that was removed, or has a new password, has none. */
    private Set<String> permissions() {
        final KafkaOptions.User user = login == null ? null : users.find(login.name());
        return user != null && user.password().equals(login.password()) ? user.permissions() : Set.of();
    }

    private boolean may(final String action, final String stream) {
        if (users == null) {
            return true;
        }
        final Set<String> permissions = permissions();
        return permissions.contains(action + stream) || permissions.contains(action + "*");
    }

    boolean mayRead(final String stream) {
        return may("read:", stream);
    }

    boolean mayWrite(final String stream) {
        return may("write:", stream);
    }

    boolean mayManage(final String stream) {
        return may("manage:", stream);
    }

    boolean maySee(final String stream) {
        return mayRead(stream) || mayWrite(stream) || mayManage(stream);
    }

    /** Returns the operations that this client may apply to a topic, as the bits of Kafka's protocol. */
    int operationsOn(final String topic) {
        return bits(maySee(topic), DESCRIBE, DESCRIBE_CONFIGS)
                | bits(mayRead(topic), READ)
                | bits(mayWrite(topic), WRITE)
                | bits(mayManage(topic), CREATE, DELETE, ALTER, ALTER_CONFIGS);
    }

    int operationsOnCluster() {
        return bits(true, DESCRIBE, DESCRIBE_CONFIGS, IDEMPOTENT_WRITE) | bits(mayManage("*"), CREATE);
    }

    int operationsOnGroups() {
        return bits(mayJoinGroups(), READ, DESCRIBE, DELETE);
    }

    private static int bits(final boolean isPermitted, final AclOperation... operations) {
        return Stream.of(operations)
                .mapToInt(operation -> isPermitted ? 1 << operation.code() : 0)
                .sum();
    }

    /** Returns what the connection has last refused in a partition. Only its reading thread. */
    RefusedBatch<Errors> refusedIn(final String topic, final int partition) {
        final RefusedBatch<Errors> batch =
                refused.computeIfAbsent(new TopicPartition(topic, partition), _ -> new RefusedBatch<>());
        if (refused.size() > LinkProtocol.STREAM_LIMIT) {
            refused.pollFirstEntry();
        }
        return batch;
    }

    boolean mayJoinGroups() {
        return users == null || permissions().stream().anyMatch(permission -> permission.startsWith("read:"));
    }

    /** Returns whether the connection has ended, so that nothing needs to wait for it. */
    boolean isGone() {
        return isGone;
    }

    void onGone() {
        isGone = true;
    }
}
