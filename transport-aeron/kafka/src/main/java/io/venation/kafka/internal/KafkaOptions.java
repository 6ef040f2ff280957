package io.venation.kafka.internal;

import io.venation.journal.Retention;
import io.venation.link.Acknowledgement;
import io.venation.link.Compression;
import io.venation.link.internal.site.StreamDirectories;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * Contains the settings of a {@link KafkaEndpoint}.
 *
 * @param address     to listen at.
 * @param advertised  the address that clients get for their further connections. Its host is not resolved.
 * @param contexts    returns the present context of TLS; null for plain TCP.
 * @param users       null if clients need no login.
 * @param directories of the streams.
 * @param layout      where clients can create topics.
 * @param writing     how producers write.
 * @param log         receives one line for each event, on any thread.
 */
public record KafkaOptions(
        InetSocketAddress address,
        InetSocketAddress advertised,
        Supplier<SSLContext> contexts,
        Users users,
        StreamDirectories directories,
        Layout layout,
        Writing writing,
        Consumer<String> log) {
    /** Returns the context for a new connection, or null for plain TCP. */
    SSLContext tls() {
        return contexts == null ? null : contexts.get();
    }

    /**
     * Describes the sites.
     *
     * @param parent         whose subdirectories are streams; null if clients cannot create topics.
     * @param hasOneLeader   whether one site leads all streams.
     * @param createsMissing whether a request for a missing topic creates it.
     * @param siteCount      with this one.
     * @param safeCount      the fewest sites that have a record after {@code acks=all}.
     * @param retention      of this site.
     */
    public record Layout(
            Path parent,
            boolean hasOneLeader,
            boolean createsMissing,
            int siteCount,
            int safeCount,
            Retention retention) {}

    /**
     * Contains the settings of the writers.
     *
     * @param acknowledgement what {@code acks=all} means.
     * @param compression     null keeps that of the stream.
     */
    public record Writing(Acknowledgement acknowledgement, Compression compression) {}

    /** Finds the users. Any thread calls it for each request. */
    @FunctionalInterface
    public interface Users {
        /** Returns null if no user has the name. */
        User find(String name);
    }

    /** A login. Each permission is {@code read:}, {@code write:} or {@code manage:}, and the name of a topic or {@code *}. */
    public record User(String name, String password, Set<String> permissions) {
        @Override
        public String toString() {
            return name;
        }
    }
}
