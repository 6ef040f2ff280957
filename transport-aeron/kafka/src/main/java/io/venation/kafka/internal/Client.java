package io.venation.kafka.internal;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Set;

/** Knows who is at the other end of a connection, and what that user may do. Any thread. */
final class Client {
    private final KafkaOptions.Users users;
    private volatile KafkaOptions.User login;
    private volatile boolean isGone;

    /** Creates a client that must log in, unless there are no users. */
    Client(final KafkaOptions.Users users) {
        this.users = users;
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

    boolean maySee(final String stream) {
        return mayRead(stream) || mayWrite(stream);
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
