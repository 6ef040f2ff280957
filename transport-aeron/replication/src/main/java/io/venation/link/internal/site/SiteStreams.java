package io.venation.link.internal.site;

import io.venation.frame.internal.PrintableText;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.link.internal.Environment;
import io.venation.link.internal.sink.Sink;
import io.venation.link.internal.source.Source;
import io.venation.link.internal.wire.Channel;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.link.internal.wire.Report;
import io.venation.link.internal.wire.ReportExchange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/** Serves the journals of a site, keeps a connection to each peer, and lets each stream take its role. One thread. */
public final class SiteStreams implements ReportExchange.Reporter, AutoCloseable {
    private static final long DECISION_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** After this time, the connections get a turn. The decisions of many streams can wait for the disk for seconds. */
    private static final long SLICE_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Its turn looks at all streams, so it interrupts a round of decisions only so often. The arbiter needs renewals. */
    private static final long OWNERSHIP_NS = TimeUnit.MILLISECONDS.toNanos(300);

    private static final int FAULT_LIMIT = 10;
    private static final long LISTING_NS = TimeUnit.SECONDS.toNanos(1);

    /** A site to which this one connects. The name is for the user. */
    public record Peer(String name, Channel.Dialer dialer) {}

    /**
     * Contains the settings of a site.
     *
     * @param name          identifies it to peers without keys.
     * @param listens       false if its peers cannot connect to it.
     * @param segmentFrames of the streams that it creates.
     * @param arbitration   null without automatic failover.
     */
    public record Options(
            String name,
            StreamDirectories directories,
            boolean listens,
            boolean creates,
            boolean rewinds,
            boolean restarts,
            Retention retention,
            int segmentFrames,
            Arbitration.Settings arbitration,
            Consumer<String> log) {
        boolean allows(final Order order) {
            return switch (order) {
                case CREATE -> creates;
                case REWIND -> rewinds;
                case RESTART -> restarts;
                case DELETE -> false;
            };
        }
    }

    /** The connection to a peer. */
    record Link(String name, Sink sink) {
        /** Returns the name that the site has in the status. */
        String peer() {
            return Objects.requireNonNullElse(sink.peer(), name);
        }
    }

    final Environment env;
    final Options options;
    final Source source;
    /** Null without an arbiter. */
    final Arbitration arbitration;

    /** Null if each stream has its own original. */
    final Ownership ownership;

    /** The directory of the {@link StreamList}, or null. */
    private final Path listDirectory;

    final List<Link> links = new ArrayList<>();

    /** The connections that have reported, in both directions. */
    final Set<ReportExchange> exchanges = new LinkedHashSet<>();

    private final Map<String, SiteStream> streams = new LinkedHashMap<>();

    /** The same streams, and the index of the first one that this round of decisions has not reached. */
    private List<SiteStream> ordered = List.of();

    private int undecided;
    private volatile List<String> names = List.of();
    private volatile boolean mayCreateFirstStream;
    private volatile Map<String, String> unconnectedPeers = Map.of();
    private Departure departure = Departure.NONE;
    private long version;
    private long decidedNs;

    /** Until then, busy connections come before the decisions. So they have about half of the time. */
    private long resumeNs;

    private long ownedNs;
    private long listedNs;
    private int faultCount;
    private boolean hasNews = true;
    private String listingProblem = "";

    /**
     * Opens the journals that exist.
     *
     * @throws IOException if a required directory contains other files, or another site runs on it.
     */
    public SiteStreams(final Environment env, final Options options, final List<Peer> peers) throws IOException {
        this.env = env;
        this.options = options;
        resumeNs = env.clock().nanoTime();
        source = new Source(env, this, options.log());
        arbitration = options.arbitration() == null ? null : new Arbitration(this, options.arbitration());
        final Path parent = arbitration == null ? options.directories().together() : null;
        listDirectory = parent == null ? null : parent.resolve(StreamList.NAME);
        ownership = parent == null ? arbitration : new Together(this);
        try {
            for (final Peer peer : peers) {
                links.add(new Link(peer.name(), new Sink(env, peer.dialer(), this, options.log())));
            }
            list(env.clock().nanoTime());
            for (final SiteStream stream : streams.values()) {
                stream.openAtStart();
            }
        } catch (final IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Returns the source, which accepts the connections of the peers. */
    public Source source() {
        return source;
    }

    /** The list comes last, because its first decision depends on the other streams. */
    List<Path> directories() throws IOException {
        final List<Path> streamDirectories = options.directories().list();
        return listDirectory == null
                ? streamDirectories
                : Stream.concat(streamDirectories.stream(), Stream.of(listDirectory))
                        .toList();
    }

    /** Opens and closes streams, so that they are the listed ones. */
    void list(final long nowNs) throws IOException {
        listedNs = nowNs;
        faultCount = 0;
        final List<Path> directories = directories();
        final List<String> listed =
                directories.stream().map(LinkProtocol::streamName).toList();
        if (listed.equals(names)) {
            return;
        }
        if (!listed.isEmpty()) {
            LinkProtocol.requireStreams(listed);
        }
        for (final String name : names) {
            if (!listed.contains(name)) {
                streams.remove(name).close();
            }
        }
        for (final Path directory : directories) {
            streams.computeIfAbsent(LinkProtocol.streamName(directory), name -> new SiteStream(this, name, directory));
        }
        names = listed;
        undecided = undecided < ordered.size() ? Math.min(undecided, streams.size()) : streams.size();
        ordered = List.copyOf(streams.values());
        onChange();
    }

    /** Runs one turn of the connections to the peers and of the streams. It takes the work that the connections from the peers have just done. */
    public int doWork(final int inboundWork) {
        int work = inboundWork + source.doWork();
        for (int i = 0; i < links.size(); i++) {
            final Sink sink = links.get(i).sink();
            work += sink.doWork();
            if (sink.reports() != null && sink.reports().isSelf()) {
                options.log().accept(ownAddress(links.remove(i).name()));
                sink.close();
                break;
            }
        }
        final long nowNs = env.clock().nanoTime();
        if (work > 0 && nowNs - resumeNs < 0) {
            return work;
        }
        work += decide(nowNs);
        final long endNs = env.clock().nanoTime();
        resumeNs = endNs + Math.min(endNs - nowNs, OWNERSHIP_NS);
        return work;
    }

    private void listAgain(final long nowNs) {
        try {
            list(nowNs);
            listingProblem = "";
        } catch (final IOException | IllegalArgumentException e) {
            if (!listingProblem.equals(e.getMessage())) {
                listingProblem = String.valueOf(e.getMessage());
                options.log().accept("the streams stay as they are: " + listingProblem);
            }
        }
    }

    private int decide(final long nowNs) {
        if (nowNs - listedNs >= LISTING_NS) {
            mayCreateFirstStream = links.isEmpty() || (ownership != null && ownership.mayBegin());
            unconnectedPeers = findUnconnectedPeers();
            listAgain(nowNs);
        }
        int work = 0;
        if (ownership != null && (undecided == ordered.size() || nowNs - ownedNs >= OWNERSHIP_NS)) {
            work = ownership.doWork(nowNs);
            ownedNs = env.clock().nanoTime();
        }
        final long before = version;
        if (undecided == ordered.size() && (hasNews || nowNs - decidedNs >= DECISION_NS)) {
            hasNews = false;
            decidedNs = nowNs;
            undecided = 0;
        }
        for (long stepNs = nowNs; undecided < ordered.size(); ) {
            ordered.get(undecided++).decide(stepNs);
            stepNs = env.clock().nanoTime();
            if (stepNs - nowNs >= SLICE_NS) {
                return work + 1;
            }
        }
        return version == before ? work : work + 1;
    }

    /**
     * Returns whether a first stream can begin at this site: it has no peers, or its streams move together and no other site leads them. The
     * answer can be a second old. Any thread.
     */
    public boolean mayCreateFirstStream() {
        return mayCreateFirstStream;
    }

    private Map<String, String> findUnconnectedPeers() {
        final Map<String, String> failures = new LinkedHashMap<>();
        for (final Link link : links) {
            if (link.sink().failure() != null) {
                failures.put(link.peer(), link.sink().failure());
            }
        }
        return Collections.unmodifiableMap(failures);
    }

    /** Returns the peers to which this site cannot connect, each with the last error. The answer can be a second old. Any thread. */
    public Map<String, String> unconnectedPeers() {
        return unconnectedPeers;
    }

    Collection<SiteStream> streams() {
        return streams.values();
    }

    /** Returns null if this site has no such directory. */
    SiteStream stream(final String name) {
        return streams.get(name);
    }

    /** Returns whether further turns before the close can let a member take over at once, and with all frames. */
    public boolean awaitsMembers() {
        return arbitration != null && arbitration.awaitsMembers();
    }

    /** Decides what {@link #depart} does. Call it while the peers are still connected. */
    public void prepareDeparture() {
        if (arbitration != null) {
            departure = arbitration.departure();
        }
    }

    /** Tells the arbiter that this site has stopped, so that no other site waits for its silence. Call it after the close. */
    public CompletableFuture<?> depart() {
        return arbitration == null
                ? CompletableFuture.completedFuture(null)
                : departure.announce(arbitration.settings.arbiter());
    }

    /** Returns the event for a peer that is this site. All sites can then have the same list of peers. */
    public static String ownAddress(final String peer) {
        return "the peer " + peer + " is this site, so it is left out";
    }

    /** Shortens the time until the next decision, because a switchover waits for it. */
    void hurry() {
        decidedNs -= DECISION_NS - DECISION_NS / 25;
    }

    /** Gives truncated control files their length back. Returns whether to continue, which it does at most ten times in a second. */
    public boolean restoreControlFiles() throws IOException {
        for (final SiteStream stream : streams.values()) {
            if (stream.served != null && stream.served.loss() == null) {
                stream.served.control.checkHints();
            }
        }
        return ++faultCount <= FAULT_LIMIT;
    }

    /** Lets all connections send the changed reports. */
    void onChange() {
        version++;
    }

    /**
     * Returns a function that describes a stream which has not caught up. A copy must have the frames that its source has last reported, and an
     * original must have a site with all frames.
     */
    public Supplier<Optional<String>> catchUp() {
        listAgain(env.clock().nanoTime());
        final Map<SiteStream, BooleanSupplier> conditions = new LinkedHashMap<>();
        streams.values().forEach(stream -> conditions.put(stream, stream.catchUp()));
        return () -> conditions.keySet().stream()
                .filter(stream -> !conditions.get(stream).getAsBoolean())
                .findFirst()
                .map(stream -> "the stream " + PrintableText.of(stream.name)
                        + (stream.served == null
                                ? ", which has no journal here. A peer must have a stream of that name, and let this site read it"
                                : ""));
    }

    @Override
    public List<String> names() {
        return names;
    }

    @Override
    public Report report(final String stream) {
        return streams.containsKey(stream)
                ? streams.get(stream).report()
                : Report.of(options.name(), Report.Kind.NOTHING);
    }

    @Override
    public byte[] frames(final String stream, final JournalControl.Position start) {
        return source.frames(stream, start);
    }

    @Override
    public long version() {
        return version;
    }

    @Override
    public void onReport(final ReportExchange from, final String stream, final Report report) {
        if (exchanges.add(from)) {
            links.forEach(link -> link.sink().hurry()); // this peer can have just started
        }
        if (streams.containsKey(stream)) {
            streams.get(stream).wake();
            hasNews = true;
        }
    }

    @Override
    public void onEnd(final ReportExchange from) {
        exchanges.remove(from);
    }

    /** Ends the connections to the peers, and releases the journals. Close the connections from the peers first. */
    @Override
    public void close() {
        CloseHelper.close(ownership);
        CloseHelper.quietCloseAll(streams.values());
        streams.clear();
        ordered = List.of();
        links.forEach(link -> link.sink().close());
        source.close();
    }
}
