package io.venation.log;

import io.venation.aeron.LatticePlane;
import io.venation.aeron.PlaneContext;
import io.venation.frame.PrintableText;
import io.venation.internal.PrivateFiles;
import io.venation.journal.JournalDirectory;
import io.venation.journal.Retention;
import io.venation.link.Acknowledgement;
import io.venation.link.Compression;
import io.venation.link.Failover;
import io.venation.link.LinkEnd;
import io.venation.link.LinkSite;
import io.venation.link.internal.JournalSearch;
import io.venation.link.internal.RetentionText;
import io.venation.link.internal.site.StreamList;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.security.KeyDirectory;
import io.venation.store.StoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * Runs one site of an encrypted link inside an application, and gives it a {@link Log} for each stream.
 *
 * <p>The journal of a stream is the subdirectory of the site's <i>home</i> with its name. The site replicates all journals that the home has at
 * the start, and the streams for which the application calls {@link #log}. It logs its events through SLF4J.
 *
 * <p>Any thread.
 */
public final class Site implements AutoCloseable {
    private final Path home;
    private final Set<Path> directories = new ConcurrentSkipListSet<>();
    private final Map<String, Log> logs = new HashMap<>();
    /** Null if the caller owns the plane. */
    private final LatticePlane ownPlane;

    private final Settings settings;
    private final LinkEnd link;
    private boolean isClosed;

    private Site(final Builder builder) throws IOException {
        home = builder.home;
        findJournals();
        ownPlane = builder.plane == null ? LatticePlane.launch() : null;
        try {
            final LatticePlane plane = ownPlane == null ? builder.plane : ownPlane;
            final PlaneContext context = plane.context();
            settings = new Settings(
                    Objects.requireNonNullElse(
                            builder.acknowledgement,
                            builder.peers.isEmpty() ? new Acknowledgement.Durable() : Acknowledgement.IN_SYNC),
                    builder.compression,
                    context.messageLimits(),
                    builder.timeoutNs,
                    context.closeTimeoutNs(),
                    context.errorHandler());
            link = LinkEnd.site(
                    plane,
                    Objects.requireNonNullElseGet(builder.keys, () -> new KeyDirectory(KeyDirectory.defaultPath())),
                    builder.address,
                    builder.peers,
                    new LinkSite.Options(
                            new Streams(builder.isTogether),
                            builder.creates,
                            builder.rewinds,
                            false,
                            builder.retention),
                    builder.failover);
        } catch (final IOException | RuntimeException | Error e) {
            CloseHelper.quietClose(ownPlane);
            throw e;
        }
    }

    private final class Streams implements LinkSite.Directories {
        private final boolean isTogether;

        Streams(final boolean isTogether) {
            this.isTogether = isTogether;
        }

        @Override
        public Path together() {
            return isTogether ? home : null;
        }

        @Override
        public List<Path> list() {
            return List.copyOf(directories);
        }

        @Override
        public void add(final String name) {
            directories.add(directoryOf(name));
        }
    }

    /** They must run from the start. If a peer learned that this site lacks a stream, it could create another one. */
    private void findJournals() throws IOException {
        Files.createDirectories(home);
        try (Stream<Path> entries = Files.list(home)) {
            entries.filter(entry -> !entry.endsWith(StreamList.NAME) && JournalSearch.isJournal(entry))
                    .forEach(directories::add);
        }
    }

    /** Returns a builder for a site whose journals are in a directory. The site creates it if necessary. */
    public static Builder builder(final Path home) {
        return new Builder(home);
    }

    /**
     * Returns the log of a stream, the same object at each call. It needs no peer. If this site lacks the stream, it gets it from a peer in the
     * background, or {@linkplain Builder#create creates} it. From now on, the log is the only writer while this site is the original.
     *
     * @param name of the stream, and of its directory. The peers need the permissions {@code read:NAME} and {@code promote:NAME}.
     * @throws IOException              if the directory contains other files, the disk fails, or the site has failed.
     * @throws IllegalArgumentException if the name is not that of a single directory, or the site has 1,024 streams already.
     * @throws IllegalStateException    if the site is closed.
     */
    public Log log(final String name) throws IOException {
        final Log log = find(Objects.requireNonNull(name, "name"));
        try {
            log.keeper.awaitTurn();
        } catch (final InterruptedException _) { // only the role is late
            Thread.currentThread().interrupt();
        }
        return log;
    }

    private synchronized Log find(final String name) throws IOException {
        if (isClosed) {
            throw new IllegalStateException(home + ": the site is closed");
        }
        link.requireOpen();
        if (!logs.containsKey(name)) {
            final Path directory = directoryOf(name);
            if (!JournalDirectory.hasJournal(directory)) {
                PrivateFiles.claim(directory, StoreFiles.PLAIN::forceDirectory);
            }
            directories.add(directory);
            logs.put(name, new Log(directory, settings, link));
        }
        return logs.get(name);
    }

    private Path directoryOf(final String name) {
        if (name.matches("\\.{0,2}")
                || name.contains("/")
                || !PrintableText.of(name).equals(name)) {
            throw new IllegalArgumentException("name='" + PrintableText.of(name)
                    + "': must be the printable name of a directory, without a slash");
        }
        if (name.equals(StreamList.NAME)) {
            throw new IllegalArgumentException("name='" + name + "': is reserved for the list of the streams");
        }
        final Path directory = home.resolve(name);
        if (directories.size() >= LinkProtocol.STREAM_LIMIT && !directories.contains(directory)) {
            throw new IllegalArgumentException(
                    "name='" + name + "': a site can have " + LinkProtocol.STREAM_LIMIT + " streams");
        }
        return directory;
    }

    /**
     * Checks that the site still runs. An absent peer is no failure.
     *
     * @throws IOException with the cause, if it is closed or cannot continue. Appends and polls then fail too. Close it, and start another one.
     */
    public void requireOpen() throws IOException {
        link.requireOpen();
    }

    /**
     * Closes the cursors, and refuses further appends. It waits for the acknowledgements of the accepted ones for at most {@link
     * PlaneContext#closeTimeoutNs()}; the others are in doubt. Closing twice has no effect.
     *
     * @throws IOException if the site has failed, and no other method has reported that.
     */
    @Override
    public void close() throws IOException {
        final List<Log> all;
        synchronized (this) {
            isClosed = true;
            all = List.copyOf(logs.values());
        }
        try (ownPlane;
                link) {
            all.forEach(Log::stop);
            all.forEach(log -> log.keeper.close());
        }
    }

    /** Collects the settings of a site. They match the options of {@code venation link run}. One thread. */
    public static final class Builder {
        private final Path home;
        private final List<String> peers = new ArrayList<>();
        private String address;
        private KeyDirectory keys;
        private LatticePlane plane;
        private boolean creates;
        private boolean rewinds;
        private boolean isTogether;
        private Retention retention = Retention.ALL;
        private Acknowledgement acknowledgement;
        private Compression compression;
        private Failover failover;
        private long timeoutNs = Duration.ofSeconds(30).toNanos();

        private Builder(final Path home) {
            this.home = Objects.requireNonNull(home, "home");
        }

        /** Sets {@code HOST:PORT} of this machine, for TCP and UDP. It is required. */
        public Builder listen(final String value) {
            address = Objects.requireNonNull(value, "address");
            return this;
        }

        /** Adds another site: {@code NAME} or {@code NAME:PORT} of a trusted node with an address. */
        public Builder peer(final String value) {
            peers.add(Objects.requireNonNull(value, "peer"));
            return this;
        }

        /** Sets the key of this site and the trusted nodes. The default is the directory of {@code venation keys}. */
        public Builder keys(final KeyDirectory value) {
            keys = Objects.requireNonNull(value, "keys");
            return this;
        }

        /** Sets a plane from {@link LatticePlane#launch}, which the caller closes after the site. By default, the site has its own. */
        public Builder plane(final LatticePlane value) {
            plane = Objects.requireNonNull(value, "plane");
            return this;
        }

        /** Lets this site create a stream as its original, if each peer has answered that it lacks it. Set it at one site only. */
        public Builder create(final boolean value) {
            creates = value;
            return this;
        }

        /**
         * Lets this site follow a new original that lacks some of its messages. It moves them to the journal {@code tail-N} in the stream's
         * directory. Without this setting, it waits for the operator after such a failover.
         */
        public Builder rewind(final boolean value) {
            rewinds = value;
            return this;
        }

        /**
         * Limits each journal to an age, such as {@code 7d}, or a size, such as {@code 200GB}. By default, the site keeps everything.
         *
         * @throws IllegalArgumentException if the text is neither.
         */
        public Builder keep(final String value) {
            final Retention parsed = RetentionText.parse(Objects.requireNonNull(value, "keep"));
            if (parsed == null || RetentionText.AMBIGUOUS.matcher(value).matches()) {
                throw new IllegalArgumentException("keep='" + PrintableText.of(value) + "': " + RetentionText.RULE);
            }
            retention = parsed;
            return this;
        }

        /**
         * Sets what an acknowledged message survives. The default is {@link Acknowledgement#IN_SYNC}, or the disk of this site if it has
         * no peer. {@link Log#continueAlone()} cannot weaken a number of sites.
         */
        public Builder acknowledge(final Acknowledgement value) {
            acknowledgement = Objects.requireNonNull(value, "acknowledgement");
            return this;
        }

        /** Gives all streams one original, so that the promotion of one log moves them all. Set it at each site. An arbiter implies it. */
        public Builder together(final boolean value) {
            isTogether = value;
            return this;
        }

        /** Lets the sites fail over by themselves, with all their streams. Each needs the same arbiter. */
        public Builder failover(final Failover value) {
            failover = Objects.requireNonNull(value, "failover");
            return this;
        }

        /** Sets the compression of the next messages. By default, each stream keeps its own, and a new one has none. */
        public Builder compression(final Compression value) {
            compression = Objects.requireNonNull(value, "compression");
            return this;
        }

        /**
         * Sets how long an append waits for room, and then for its acknowledgement. It also limits the wait of a cursor for a repair, and that
         * for a promotion, which gets at least 20 s. The default is 30 s.
         *
         * @throws IllegalArgumentException if it is shorter than 10 ms.
         */
        public Builder timeout(final Duration value) {
            if (Objects.requireNonNull(value, "timeout").compareTo(Duration.ofMillis(10)) < 0) {
                throw new IllegalArgumentException("timeout=" + value + ": must be at least 10 ms");
            }
            timeoutNs = Settings.toNanos(value);
            return this;
        }

        /**
         * Starts the site. It does not wait for a peer.
         *
         * @throws IOException              if the port is in use, the key cannot be read, or another site runs on a journal.
         * @throws IllegalArgumentException if an address is missing or invalid.
         * @throws IllegalStateException    if a JVM flag is missing, or the plane has an external driver.
         */
        public Site start() throws IOException {
            if (address == null) {
                throw new IllegalArgumentException("the site has no address. Call listen(\"HOST:PORT\")");
            }
            return new Site(this);
        }
    }
}
