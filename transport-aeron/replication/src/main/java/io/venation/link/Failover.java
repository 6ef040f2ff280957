package io.venation.link;

import io.venation.journal.JournalControl;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;

/**
 * Lets the sites of a link fail over by themselves, with all their streams. An arbiter at a third place records the original and the
 * <i>in-sync set</i>: the sites that have each message that was acknowledged with {@link Acknowledgement#IN_SYNC}. Only they take over.
 *
 * @param members   of one etcd, such as {@code https://10.0.0.3:2379/shop}. The path is the key of the record, and all members and sites need
 *                  the same one. Only loopback can have {@code http}.
 * @param tls       trusts the arbiter, and can have a client certificate; null for the files, or else for the JDK's default.
 * @param user      at etcd, or null.
 * @param password  of that user, or null.
 * @param files     that replace those three values.
 * @param minInSync the original acknowledges nothing while the set has fewer sites, itself included. 0 if {@link #withMinInSync} has not
 *                  chosen it.
 * @param silence   after which a copy takes over, or the original drops a copy from the set; 2 s to 1 h. Safety does not depend on it.
 */
public record Failover(
        List<URI> members, SSLContext tls, String user, String password, Files files, int minInSync, Duration silence) {
    private static final Duration SILENCE = Duration.ofSeconds(3);

    /**
     * Names the files of the options {@code --arbiter-*}. The site reads them at its start, and again when they change. Each can be null.
     *
     * @param issuers     the certificates, in PEM, that can have signed that of etcd.
     * @param certificate of this site, in PEM.
     * @param key         of that certificate, in PEM with PKCS #8 and no password. Null if it is in the file of the certificate.
     * @param login       has one line, {@code USER:PASSWORD}.
     */
    public record Files(Path issuers, Path certificate, Path key, Path login) {
        private static final Files NONE = new Files(null, null, null, null);

        /** Checks the values. */
        public Files {
            if (key != null && certificate == null) {
                throw new IllegalArgumentException("--arbiter-key: needs --arbiter-cert");
            }
        }
    }

    /** Checks the values. */
    public Failover {
        members = members.stream().distinct().toList();
        members.forEach(Failover::requireMember);
        if (members.stream().map(URI::getPath).distinct().count() != 1) {
            throw new IllegalArgumentException("arbiter=" + members + ": each URL must end with the same path");
        }
        if ((user == null) != (password == null)) {
            throw new IllegalArgumentException("the arbiter needs both a user and a password, or neither");
        }
        final boolean hasPem = files.issuers() != null || files.certificate() != null;
        if ((tls != null && hasPem) || (user != null && files.login() != null)) {
            throw new IllegalArgumentException(
                    "the arbiter has both a value and a file for TLS or the login. Give one");
        }
        if (hasPem && members.stream().noneMatch(url -> url.getScheme().equals("https"))) {
            throw new IllegalArgumentException("arbiter=" + members.getFirst() + ": certificates need https");
        }
        if (minInSync != 0) {
            requireMinimum(minInSync);
        }
        if (silence.compareTo(Duration.ofSeconds(2)) < 0 || silence.compareTo(Duration.ofHours(1)) > 0) {
            throw new IllegalArgumentException("the silence before a failover must last from 2 s to 1 h");
        }
    }

    /** Creates the settings for one member, without files. */
    public Failover(
            final URI arbiter,
            final SSLContext tls,
            final String user,
            final String password,
            final int minInSync,
            final Duration silence) {
        this(List.of(arbiter), tls, user, password, Files.NONE, minInSync, silence);
    }

    private static void requireMember(final URI url) {
        final String host = Objects.requireNonNull(url, "arbiter").getHost();
        if (host == null
                || url.getUserInfo() != null
                || url.getQuery() != null
                || url.getFragment() != null
                || url.getPath().length() < 2
                || url.getPath().contains("://")
                || !String.valueOf(url.getScheme()).matches("https?")) {
            throw new IllegalArgumentException(
                    "each member of the arbiter must be one URL like https://10.0.0.3:2379/shop, with a path and without a password");
        }
        if (url.getScheme().equals("http") && !host.matches("localhost|127(\\.\\d+){3}|\\[::1]")) {
            throw new IllegalArgumentException("arbiter=" + url + ": is not loopback, so it needs https");
        }
    }

    private static int requireMinimum(final int count) {
        if (count < 1 || count > JournalControl.PEER_LIMIT) {
            throw new IllegalArgumentException("min-in-sync=" + count + ": must be 1.." + JournalControl.PEER_LIMIT);
        }
        return count;
    }

    /** Returns the settings for one member, without a login. A failover follows a silence of 3 s. */
    public static Failover of(final URI arbiter, final SSLContext tls) {
        return new Failover(arbiter, tls, null, null, 0, SILENCE);
    }

    /** Returns the settings for some members of one etcd, with the files of the command. A failover follows a silence of 3 s. */
    public static Failover ofMembers(final List<URI> members, final Files files) {
        return new Failover(members, null, null, null, files, 0, SILENCE);
    }

    /**
     * Returns these settings with the fewest sites that must have a message before it is acknowledged. With three or more sites, the default
     * is 2. Two sites do not start without this choice. If one of them is down, 2 stops the writers, and 1 lets them continue on one disk,
     * whose loss then loses acknowledged messages.
     */
    public Failover withMinInSync(final int count) {
        return new Failover(members, tls, user, password, files, requireMinimum(count), silence);
    }

    /** Returns these settings with another silence. */
    public Failover withSilence(final Duration time) {
        return new Failover(members, tls, user, password, files, minInSync, time);
    }

    /** Returns the first member. Its path is the key of the record. */
    public URI arbiter() {
        return members.getFirst();
    }

    /** Returns the URLs, and no password. */
    @Override
    public String toString() {
        return members.stream().map(URI::toString).collect(Collectors.joining(","));
    }
}
