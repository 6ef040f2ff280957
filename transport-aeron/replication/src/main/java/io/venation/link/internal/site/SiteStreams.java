package io.venation.link.internal.site;

import io.venation.frame.internal.PrintableText;
import io.venation.journal.JournalControl;
import io.venation.link.internal.Environment;
import io.venation.link.internal.FileErrors;
import io.venation.link.internal.SiteView;
import io.venation.link.internal.sink.Sink;
import io.venation.link.internal.source.Source;
import io.venation.link.internal.wire.Channel;
import io.venation.link.internal.wire.Report;
import io.venation.link.internal.wire.ReportExchange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.agrona.CloseHelper;

/** Serves the journals of a site, keeps a connection to each peer, and lets each stream take its role. One thread. */
public final class SiteStreams implements ReportExchange.Reporter, AutoCloseable {
    private static final long DECISION_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** A round looks at the state of each stream, so a site with many streams adds this time for each. Reports and commands begin a round at once. */
    private static final long STREAM_NS = TimeUnit.MICROSECONDS.toNanos(500);

    /** The time between two rounds of decisions during a switchover. */
    private static final long HURRIED_NS = TimeUnit.MILLISECONDS.toNanos(2);

    /** After this time, the connections get a turn. The decisions of many streams can wait for the disk for seconds. */
    private static final long SLICE_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Its turn looks at all streams, so it interrupts a round of decisions only so often. The arbiter needs renewals. */
    private static final long OWNERSHIP_NS = TimeUnit.MILLISECONDS.toNanos(300);

    private static final int FAULT_LIMIT = 10;
    private static final long LISTING_NS = TimeUnit.SECONDS.toNanos(1);

    /** A site to which this one connects. The name is for the user. */
    public record Peer(String name, Channel.Dialer dialer) {}

    private final Environment env;
    private final SiteOptions options;
    private final Source source;
    private final SiteContext site;
    private final StreamTable streams;
    private final List<Link> links;
    /** Null without an arbiter. */
    private final Arbitration arbitration;

    private final Ownership ownership;

    /** The index of the first stream that this round of decisions has not reached. */
    private int undecided = Integer.MAX_VALUE;

    private volatile boolean mayCreateFirstStream;
    private volatile Map<String, String> unconnectedPeers = Map.of();
    private Departure departure = Departure.NONE;

    /** Null before the first {@link #view}, and with an arbiter, which has its own. */
    private DiskProbe probe;

    private long decidedNs;

    /** Until then, busy connections come before the decisions. So they have about half of the time. */
    private long resumeNs;

    private long ownedNs;
    private long listedNs;
    private int faultCount;

    private String listingProblem = "";

    /**
     * Opens the journals that exist.
     *
     * @throws IOException if a required directory contains other files, or another site runs on it.
     */
    public SiteStreams(final Environment env, final SiteOptions given, final List<Peer> peers) throws IOException {
        this.env = env;
        final SideBySide steps = new SideBySide(given.log());
        options = given.withLog(steps::log);
        resumeNs = env.clock().nanoTime();
        source = new Source(env, this, options.log());
        site = new SiteContext(env, options, source, steps);
        streams = new StreamTable(site);
        links = site.links;
        arbitration = options.arbitration() == null ? null : new Arbitration(site, streams, options.arbitration());
        ownership = arbitration != null
                ? arbitration
                : site.hasList() ? new Together(site, streams) : new Ownership.Separate();
        site.group = ownership;
        listedNs = resumeNs;
        try {
            for (final Peer peer : peers) {
                links.add(new Link(peer.name(), new Sink(env, peer.dialer(), this, options.log())));
            }
            removeLeftovers();
            streams.list();
            for (final SiteStream stream : streams.all()) {
                stream.openAtStart();
            }
            steps.run();
        } catch (final IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private void removeLeftovers() {
        final Path parent = options.directories().together();
        try {
            if (parent != null && Files.isDirectory(parent)) {
                Deletion.removeLeftovers(parent);
            }
        } catch (final IOException | UncheckedIOException e) {
            options.log().accept("the files of a deleted stream remain: " + FileErrors.describe(parent, e));
        }
    }

    /** Returns the source, which accepts the connections of the peers. */
    public Source source() {
        return source;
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
        listedNs = nowNs;
        faultCount = 0;
        try {
            streams.list();
            listingProblem = "";
        } catch (final IOException | IllegalArgumentException e) {
            if (!listingProblem.equals(e.getMessage())) {
                listingProblem = String.valueOf(e.getMessage());
                options.log().accept("the streams stay as they are: " + listingProblem);
            }
        }
    }

    private int decide(final long nowNs) {
        site.steps.run(); // an error can have ended the last turn
        if (nowNs - listedNs >= LISTING_NS) {
            mayCreateFirstStream = links.isEmpty() || ownership.mayBegin();
            unconnectedPeers = findUnconnectedPeers();
            listAgain(nowNs);
        }
        int work = 0;
        final boolean isBetweenRounds = undecided >= streams.all().size();
        if (isBetweenRounds || nowNs - ownedNs >= OWNERSHIP_NS) {
            work = ownership.doWork(nowNs);
            ownedNs = env.clock().nanoTime();
        }
        final long before = version();
        if (isBetweenRounds
                && (site.takeNews()
                        || nowNs - decidedNs
                                >= (site.isHurried()
                                        ? HURRIED_NS
                                        : DECISION_NS
                                                + STREAM_NS * streams.all().size()))) {
            site.onRound();
            decidedNs = nowNs;
            undecided = 0;
        }
        for (long stepNs = nowNs;
                undecided < streams.all().size() && stepNs - nowNs < SLICE_NS && !site.steps.isFull(); ) {
            streams.all().get(undecided++).decide(stepNs);
            stepNs = env.clock().nanoTime();
        }
        site.steps.run();
        return version() == before && undecided >= streams.all().size() ? work : work + 1;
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

    /** Returns the facts for the health routes. Without an arbiter, only these calls drive the test of the disks, so call it at least twice a second. */
    public SiteView view() {
        if (arbitration == null) {
            probe = probe == null ? new DiskProbe(env, Long.MAX_VALUE) : probe;
            probe.doWork(streams.all(), env.clock().nanoTime());
        }
        final DiskProbe disks = arbitration == null ? probe : arbitration.probe;
        final Map<String, Report> reports = new LinkedHashMap<>();
        streams.all().forEach(stream -> reports.put(stream.name, stream.report()));
        return new SiteView(
                disks.awaitedNs(),
                disks.error(),
                reports,
                links.stream()
                        .map(link -> link.sink().reports())
                        .map(exchange -> exchange == null ? Map.<String, Report>of() : exchange.received())
                        .toList(),
                arbitration == null ? SiteView.Membership.COMPLETE : arbitration.membership());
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
                : departure.announce(options.arbitration().arbiter());
    }

    /** Returns the event for a peer that is this site. All sites can then have the same list of peers. */
    public static String ownAddress(final String peer) {
        return "the peer " + peer + " is this site, so it is left out";
    }

    /** Gives truncated control files their length back. Returns whether to continue, which it does at most ten times in a second. */
    public boolean restoreControlFiles() throws IOException {
        for (final SiteStream stream : streams.all()) {
            if (stream.served != null && stream.served.loss() == null) {
                stream.served.control.checkHints();
            }
        }
        return ++faultCount <= FAULT_LIMIT;
    }

    /**
     * Returns a function that describes a stream which has not caught up. A copy must have the frames that its source has last reported, and an
     * original must have a site with all frames.
     */
    public Supplier<Optional<String>> catchUp() {
        listAgain(env.clock().nanoTime());
        final Map<SiteStream, BooleanSupplier> conditions = new LinkedHashMap<>();
        streams.all().forEach(stream -> conditions.put(stream, stream.catchUp()));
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
        return streams.names();
    }

    @Override
    public Report report(final String stream) {
        return streams.get(stream) != null
                ? streams.get(stream).report()
                : Report.of(options.name(), Report.Kind.NOTHING);
    }

    @Override
    public byte[] frames(final String stream, final JournalControl.Position start) {
        return source.frames(stream, start);
    }

    @Override
    public long version() {
        return site.version();
    }

    @Override
    public void onReport(final ReportExchange from, final String stream, final Report report) {
        site.reportCount++;
        if (site.exchanges.add(from)) {
            links.forEach(link -> link.sink().hurry()); // this peer can have just started
        }
        if (streams.get(stream) != null) {
            streams.get(stream).wake();
            site.announce();
        }
    }

    @Override
    public void onEnd(final ReportExchange from) {
        if (site.exchanges.remove(from)) {
            streams.all().forEach(SiteStream::wake);
        }
    }

    /** Ends the connections to the peers, and releases the journals. Close the connections from the peers first. */
    @Override
    public void close() {
        CloseHelper.closeAll(ownership, probe, site.steps);
        streams.close();
        links.forEach(link -> link.sink().close());
        source.close();
    }
}
