package io.venation.link;

import io.venation.journal.JournalControl;
import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import javax.net.ssl.SSLContext;

/**
 * Lets the sites of a link fail over by themselves, with all their streams. An arbiter at a third place records the original and the
 * <i>in-sync set</i>: the sites that have each message that was acknowledged with {@link Acknowledgement#IN_SYNC}. Only they take over.
 *
 * @param arbiter   a member of etcd, such as {@code https://10.0.0.3:2379/shop}. The path is the key of the record, and all sites need the
 *                  same one. Only loopback can have {@code http}.
 * @param tls       trusts the arbiter, and can have a client certificate; null for the JDK's default.
 * @param user      at etcd, or null.
 * @param password  of that user, or null.
 * @param minInSync the original acknowledges nothing while the set has fewer sites, itself included.
 * @param silence   after which a copy takes over, or the original drops a copy from the set; 2 s to 1 h. Safety does not depend on it.
 */
public record Failover(URI arbiter, SSLContext tls, String user, String password, int minInSync, Duration silence) {
    /** Checks the values. */
    public Failover {
        final String host = Objects.requireNonNull(arbiter, "arbiter").getHost();
        if (host == null
                || arbiter.getUserInfo() != null
                || arbiter.getQuery() != null
                || arbiter.getFragment() != null
                || arbiter.getPath().length() < 2
                || !String.valueOf(arbiter.getScheme()).matches("https?")) {
            throw new IllegalArgumentException(
                    "the arbiter must be a URL like https://10.0.0.3:2379/shop, with a path and without a password");
        }
        if (arbiter.getScheme().equals("http") && !host.matches("localhost|127(\\.\\d+){3}|\\[::1]")) {
            throw new IllegalArgumentException("arbiter=" + arbiter + ": is not loopback, so it needs https");
        }
        if ((user == null) != (password == null)) {
            throw new IllegalArgumentException("the arbiter needs both a user and a password, or neither");
        }
        if (minInSync < 1 || minInSync > JournalControl.PEER_LIMIT) {
            throw new IllegalArgumentException(
                    "min-in-sync=" + minInSync + ": must be 1.." + JournalControl.PEER_LIMIT);
        }
        if (silence.compareTo(Duration.ofSeconds(2)) < 0 || silence.compareTo(Duration.ofHours(1)) > 0) {
            throw new IllegalArgumentException("the silence before a failover must last from 2 s to 1 h");
        }
    }

    /** Returns the settings without a login, in which one site is enough, and a failover follows a silence of 3 s. */
    public static Failover of(final URI arbiter, final SSLContext tls) {
        return new Failover(arbiter, tls, null, null, 1, Duration.ofSeconds(3));
    }

    /** Returns the URL, and no password. */
    @Override
    public String toString() {
        return arbiter.toString();
    }
}
