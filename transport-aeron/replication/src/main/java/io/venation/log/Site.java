package io.venation.log;

import io.venation.aeron.LatticePlane;
import io.venation.aeron.PlaneContext;
import io.venation.aeron.internal.encryption.ChannelKeys;
import io.venation.frame.internal.PrintableText;
import io.venation.internal.PrivateFiles;
import io.venation.journal.internal.JournalDirectory;
import io.venation.link.Acknowledgement;
import io.venation.link.Compression;
import io.venation.link.Failover;
import io.venation.link.internal.JournalSearch;
import io.venation.link.internal.RetentionText;
import io.venation.link.internal.aeron.LinkThread;
import io.venation.link.internal.aeron.SitePlan;
import io.venation.link.internal.site.StreamDirectories;
import io.venation.link.internal.site.StreamList;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.link.internal.write.MessageWriter;
import io.venation.security.KeyDirectory;
import io.venation.security.internal.CipherWarmUp;
import io.venation.security.internal.NodeAddress;
import io.venation.session.SessionEndpoint;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * Runs one site of a link, and gives it a {@link Log} for each stream.
 *
 * <p>The journal of a stream is the subdirectory of the site's <i>home</i> with its name. The site replicates all journals that the home has at
 * the start, those that {@link Builder#stream} names, and the streams for which the application calls {@link #log}. It logs its events through SLF4J.
 *
 * <p>Any thread.
 */
public final class Site implements AutoCloseable {
    private final Path home;
    private final Set<Path> directories = new ConcurrentSkipListSet<>();
    private final Map<String, Log> logs = new ConcurrentHashMap<>();
    /** Null if the caller owns the plane. */
    private final LatticePlane ownPlane;

    private final Settings settings;
    private final LinkThread link;
    private boolean isClosed;

    private Site(final Builder builder) throws IOException {
        home = builder.home;
        final SitePlan plan = builder.plan.copy();
        if (plan.directories == null) {
            findJournals();
            builder.streams.forEach(this::add);
            plan.directories = new Streams(builder.isTogether || plan.failover != null);
        }
        ownPlane = builder.plane == null && plan.driver == null ? LatticePlane.launch() : null;
        try {
            if (plan.driver == null) {
                builder.connect(plan, ownPlane == null ? builder.plane : ownPlane);
            }
            final PlaneContext context = plan.context;
            settings = new Settings(
                    Objects.requireNonNullElse(
                            builder.acknowledgement,
                            plan.peers.isEmpty() ? Acknowledgement.DEFAULT : Acknowledgement.IN_SYNC),
                    builder.compression,
                    context.messageLimits(),
                    MessageWriter.QUEUE_LENGTH,
                    builder.timeoutNs,
                    context.closeTimeoutNs(),
                    context.errorHandler());
            link = new LinkThread(plan, plan.endpoint == null ? home.toString() : plan.endpoint.name());
        } catch (final UncheckedIOException e) {
            CloseHelper.quietClose(ownPlane);
            throw e.getCause();
        } catch (final IOException | RuntimeException | Error e) {
            CloseHelper.quietClose(ownPlane);
            throw e;
        }
    }

    private final class Streams implements StreamDirectories {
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

        @Override
        public void onOpened(final String name) {
            final Log log = logs.get(name);
            if (log != null) { // a log that is opened later finds the journal in its first turn
                log.keeper.wake();
            }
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

    private void add(final Path directory) {
        if (directories.stream().noneMatch(other -> normal(other).equals(normal(directory)))) {
            directories.add(directory);
        }
    }

    private static Path normal(final Path directory) {
        return directory.toAbsolutePath().normalize();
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
            logs.put(name, new Log(directory, settings.forLog(logs.size()), link));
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
        final Path directory = directories.stream()
                .filter(known -> LinkProtocol.streamName(known).equals(name))
                .findAny()
                .orElseGet(() -> home.resolve(name));
        if (directories.size() >= LinkProtocol.STREAM_LIMIT && !directories.contains(directory)) {
            throw new IllegalArgumentException(
                    "name='" + name + "': a site can have " + LinkProtocol.STREAM_LIMIT + " streams");
        }
        return directory;
    }

    /**
     * Waits until each stream is connected and has caught up. At an original, another site then has on disk all frames that were written before
     * the call. A copy waits for a new report of its source, which comes every second, and for all frames of that report.
     *
     * @param timeout of the wait. The site continues after it.
     * @throws IOException if the time is over, with the last event of the site; or as {@link #requireOpen()} does.
     */
    public void awaitCaughtUp(final Duration timeout) throws IOException, InterruptedException {
        link.awaitCaughtUp(timeout);
    }

    /** Does what {@link Log#promote()} does, for a stream whose writer the application opens itself. */
    public void promote(final String name) throws IOException, InterruptedException {
        link.requireOpen();
        Log.promote(directoryOf(name), false, settings);
    }

    /** Does what {@link Log#failOver()} does, for a stream whose writer the application opens itself. */
    public String failOver(final String name) throws IOException, InterruptedException {
        link.requireOpen();
        return Log.promote(directoryOf(name), true, settings);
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
     * PlaneContext#closeTimeoutNs()}; the others are in doubt. It then serves its connected copies until they have all frames, or
     * have not advanced for that time. If a copy still lacks frames, {@link PlaneContext#errorHandler()} learns of that. Closing twice has no effect.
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
        private final List<Path> streams = new ArrayList<>();
        private final SitePlan plan = new SitePlan();
        private String address;
        private boolean hasKeys = true;
        private LatticePlane plane;
        private boolean isTogether;
        private Acknowledgement acknowledgement;
        private Compression compression;
        private long timeoutNs = Duration.ofSeconds(30).toNanos();

        private Builder(final Path home) {
            this.home = Objects.requireNonNull(home, "home");
        }

        /** Sets {@code HOST:PORT} of this machine, for TCP and UDP. Without it, the site only connects to its peers, and copies their streams. */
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
            plan.keys = Objects.requireNonNull(value, "keys");
            hasKeys = true;
            return this;
        }

        /**
         * Lets the site neither authenticate nor encrypt, for tests on one machine. It then serves only its own user and root, unless its {@link #plane} is open.
         * All addresses must be {@code HOST:PORT} on loopback.
         *
         * @param name identifies this site to its peers, so each needs its own. 1..64 bytes of UTF-8.
         */
        public Builder withoutKeys(final String name) {
            plan.name = Objects.requireNonNull(name, "name");
            plan.keys = null;
            hasKeys = false;
            return this;
        }

        /**
         * Adds a stream that needs no {@link Log}, because the application opens its own writer or readers, or another process does. The
         * last part of the directory is its name. It can be outside the home, unless the streams move together.
         */
        public Builder stream(final Path directory) {
            streams.add(Objects.requireNonNull(directory, "directory"));
            return this;
        }

        /** Sets a plane from {@link LatticePlane#launch}, which the caller closes after the site. By default, the site has its own. */
        public Builder plane(final LatticePlane value) {
            plane = Objects.requireNonNull(value, "plane");
            return this;
        }

        /** Lets this site create a stream as its original, if each peer has answered that it lacks it. Set it at one site only. */
        public Builder create(final boolean value) {
            plan.creates = value;
            return this;
        }

        /**
         * Lets this site follow a new original that lacks some of its messages. It moves them to the journal {@code tail-N} in the stream's
         * directory. Without this setting, it waits for the operator after such a failover.
         */
        public Builder rewind(final boolean value) {
            plan.rewinds = value;
            return this;
        }

        /**
         * Lets a copy begin anew if no peer has its next frames any more. It moves its messages to the journal {@code before-N} in the stream's
         * directory. Without this setting, it waits for the operator.
         */
        public Builder restart(final boolean value) {
            plan.restarts = value;
            return this;
        }

        /**
         * Limits each journal to an age, such as {@code 7d}, or a size, such as {@code 200GB}. Call it twice to set both. By default, the site
         * keeps everything.
         *
         * @throws IllegalArgumentException if the text is neither, is ambiguous like {@code 30m}, or is a second age or size.
         */
        public Builder keep(final String value) {
            try {
                plan.retention = RetentionText.add(plan.retention, Objects.requireNonNull(value, "keep"));
            } catch (final IllegalArgumentException e) {
                throw new IllegalArgumentException("keep: " + e.getMessage(), e);
            }
            return this;
        }

        /**
         * Sets what an acknowledged message survives. The default is {@link Acknowledgement#IN_SYNC}, or {@link Acknowledgement#DEFAULT}
         * if the builder names no peer. {@link Log#continueAlone()} cannot weaken a number of sites.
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
            plan.failover = Objects.requireNonNull(value, "failover");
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

        /** Returns the settings, for the further options of the {@code venation} command. Applications must not use it. */
        public SitePlan plan() {
            return plan;
        }

        /**
         * Starts the site. It does not wait for a peer.
         *
         * @throws IOException              if the port is in use, the key cannot be read, or another site runs on a journal.
         * @throws IllegalArgumentException if an address is invalid, or the settings contradict each other.
         * @throws IllegalStateException    if a JVM flag is missing, or the plane has an external driver.
         */
        public Site start() throws IOException {
            if (address == null && !peers.isEmpty() && (plan.creates || plan.failover != null)) {
                throw new IllegalArgumentException(
                        "create and failover need an address, so that the peers can follow this site. Call listen(\"HOST:PORT\")");
            }
            for (final Path stream : streams) {
                if ((isTogether || plan.failover != null)
                        && !normal(home).equals(normal(stream).getParent())) {
                    throw new IllegalArgumentException(
                            "stream=" + stream + ": must be in " + home + ", because the streams move together");
                }
            }
            return new Site(this);
        }

        /** Adds the driver, the keys and the addresses to the plan of one start. */
        private void connect(final SitePlan started, final LatticePlane chosen) throws IOException {
            started.driver = chosen.driver();
            started.context = chosen.context();
            started.invoker = chosen::doWork;
            started.mtu = started.context.mtuLength();
            if (hasKeys) {
                CipherWarmUp.start();
                started.keys =
                        Objects.requireNonNullElseGet(plan.keys, () -> new KeyDirectory(KeyDirectory.defaultPath()));
                started.keys.key(); // a connection would only log this failure
            }
            if (address != null) {
                final NodeAddress local = NodeAddress.toListen(requireAllowed(address), chosen::doWork);
                started.endpoint = SessionEndpoint.at(local.host(), local.port());
            }
            for (final String peer : peers) {
                started.addPeer(
                        peer,
                        hasKeys ? NodeAddress.ofPeer(peer, started.keys) : NodeAddress.parse(requireAllowed(peer), ""),
                        0);
            }
        }

        private String requireAllowed(final String text) {
            if (!hasKeys && !ChannelKeys.isLoopback(NodeAddress.parse(text, "").host())) {
                throw new IllegalArgumentException(
                        text + ": is not loopback, so the site needs keys. Remove withoutKeys");
            }
            return text;
        }
    }
}
