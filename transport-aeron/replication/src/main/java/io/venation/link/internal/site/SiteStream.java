package io.venation.link.internal.site;

import io.venation.file.FileCommitter;
import io.venation.frame.PrintableText;
import io.venation.internal.PrivateFiles;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalDirectory;
import io.venation.journal.JournalReader;
import io.venation.journal.PeerStatus;
import io.venation.journal.internal.Alert;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.SiteState;
import io.venation.link.LinkSink;
import io.venation.link.LinkSource;
import io.venation.link.internal.sink.SinkStream;
import io.venation.link.internal.source.SourceStream;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.link.internal.wire.Report;
import io.venation.link.internal.wire.ReportExchange;
import io.venation.link.internal.write.Originals;
import io.venation.store.StoreException;
import io.venation.store.StoreFiles;
import io.venation.store.StoreLock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;

/** One stream of a {@link Site}: opens or creates its journal, follows the best peer while it is a copy, and makes its report. */
final class SiteStream implements AutoCloseable {
    /** The reason with which a site ends a lane on purpose. */
    private static final String LEFT = "this site no longer copies the stream from there";

    private static final long CHECK_NS = TimeUnit.SECONDS.toNanos(1);

    /** A switchover has no original for a shorter time. */
    private static final long NO_ORIGINAL_NS = TimeUnit.SECONDS.toNanos(5);

    /** A peer that has been given up gets another attempt after this time, or after a change of its epoch. */
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(10);

    /** The last report of a peer that has the same stream. */
    record Heard(String peer, Report report) {
        Report.Journal journal() {
            return report.journal();
        }
    }

    private record Refusal(Lineage lineage, long untilNs) {}

    final Site site;
    final String name;
    final Path directory;

    /** Null without a journal. */
    SourceStream served;

    private final Handover handover = new Handover(this);
    private final Succession succession;
    private final Map<Site.Link, Refusal> refusals = new HashMap<>();
    private final Set<String> logged = new HashSet<>();
    private StoreLock lock;
    private List<Object> lockKeys;

    /** Both are null unless the journal copies a peer. */
    private Site.Link followed;

    private SinkStream copy;
    private Report report;
    private SiteState decided;
    private long dueNs;

    /** When this site last had a way to an original. */
    private long originalNs;

    /** If this original lacks its last frames: the end up to which it has fetched them. Otherwise -1. */
    private long healedEnd = -1;

    SiteStream(final Site site, final String name, final Path directory) {
        this.site = site;
        this.name = name;
        this.directory = directory;
        succession = new Succession(this);
        report = Report.of(site.options.name(), Report.Kind.UNKNOWN);
        wake();
    }

    Report report() {
        return report;
    }

    /** Makes the next decision due. */
    void wake() {
        dueNs = site.env.clock().nanoTime();
    }

    void log(final String event) {
        site.options.log().accept(PrintableText.of(name) + ": " + event);
    }

    /** Logs a lasting condition once for each state of the journal. */
    private void logOnce(final String event) {
        if (logged.add(event)) {
            log(event);
        }
    }

    /** Throws for a mistake of the user. The site outlasts other errors, because its other streams must run. */
    void openAtStart() throws IOException {
        if (!JournalDirectory.hasJournal(directory)) {
            PrivateFiles.claim(directory, StoreFiles.PLAIN::forceDirectory);
        }
        if (SiteLocks.isHeld(directory, SiteLocks.RUN)) {
            throw new StoreException(directory, "has a running `venation link run` already. End that process first");
        }
        decide(site.env.clock().nanoTime());
    }

    /** Does nothing, and allocates nothing, until a report, the state or the time requires a decision. */
    void decide(final long nowNs) {
        final boolean isChanged = served == null
                ? copy != null && copy.journal() != null && report.kind() != Report.Kind.UNKNOWN
                : served.loss() != null || isChanged(served.control.state());
        if (!isChanged && nowNs - dueNs < 0 && (copy == null || copy.finalFailure() == null)) {
            return;
        }
        dueNs = nowNs + CHECK_NS;
        try {
            if (open()) {
                takeRole(nowNs);
            } else if (copy == null && site.options.creates() && mayCreate()) {
                FrameJournal.create(
                                directory,
                                Originals.newHeader(site.options.segmentFrames()),
                                site.env.kernels(),
                                site.env.epochClock(),
                                false)
                        .close();
                log("created the stream, because no peer has it");
                open();
            } else {
                claim();
                follow(null, nowNs);
            }
            publish(
                    served == null
                            ? Report.of(
                                    site.options.name(),
                                    site.options.creates() ? Report.Kind.CREATING : Report.Kind.NOTHING)
                            : describe());
        } catch (final IOException | UncheckedIOException e) {
            final IOException cause =
                    e instanceof final UncheckedIOException wrapper ? wrapper.getCause() : (IOException) e;
            logOnce(
                    cause instanceof StoreException
                            ? cause.getMessage()
                            : directory + ": " + FileCommitter.reason(cause));
            if (served == null) {
                publish(Report.of(site.options.name(), Report.Kind.UNKNOWN));
            } else if (served.loss() == null) {
                decided = served.control.state();
            }
        }
    }

    private boolean isChanged(final SiteState state) {
        return state.commit != decided.commit || state.isSettled != decided.isSettled;
    }

    /** Returns whether the directory has a journal. Opens it again if its control file was deleted or replaced. */
    private boolean open() throws IOException {
        if (served != null && served.loss() != null) {
            log("the control file was deleted or replaced, so the journal is opened again");
            close();
        }
        if (served == null && JournalDirectory.hasJournal(directory)) {
            served = site.source.add(
                    new LinkSource.Options(directory, site.options.retention(), 0, _ -> null, site.options.log()),
                    false);
            decided = served.control.state();
            log(role(decided));
        }
        return served != null;
    }

    private static String role(final SiteState state) {
        return (state.role().isCopy()
                        ? "this site is a copy"
                        : state.role().fence() == null ? "this site is the original" : "this site was the original")
                + " in epoch " + state.epoch().text();
    }

    private boolean mayCreate() {
        for (final Site.Link link : site.links) {
            final Report answer = reportOf(link);
            if (answer == null || answer.kind() != Report.Kind.NOTHING) {
                if (answer == null || answer.kind() != Report.Kind.JOURNAL) {
                    logOnce("--create waits, because " + link.name()
                            + (answer == null
                                    ? " has not answered yet"
                                    : answer.kind() == Report.Kind.CREATING
                                            ? " wants to create the stream too. Give --create to one site only"
                                            : " cannot open its journal, or this site lacks the permission read:"
                                                    + PrintableText.of(name) + " there"));
                }
                return false;
            }
        }
        return site.exchanges.stream()
                .map(exchange -> exchange.received(name))
                .allMatch(other -> other == null || other.kind() != Report.Kind.JOURNAL);
    }

    Report reportOf(final Site.Link link) {
        final ReportExchange exchange = link.sink().reports();
        return exchange == null ? null : exchange.received(name);
    }

    private void takeRole(final long nowNs) throws IOException {
        final List<Heard> heard = meetPeers();
        handover.decide(heard, nowNs);
        succession.decide(heard, nowNs);
        final SiteState state = served.control.state();
        if (!role(state).equals(role(decided))) {
            log(role(state));
            logged.clear();
            served.control.peers().stream()
                    .filter(peer -> peer.alert() == Alert.NEEDS_REWIND)
                    .forEach(peer -> peer.alert(null));
        }
        decided = state;
        follow(state, nowNs);
        watchForOriginal(state, heard, nowNs);
        if (handover.isActive()
                || succession.isActive()
                || (state.role().fence() != null
                        && copy == null
                        && !heard.isEmpty()
                        && FrameJournal.hasWriter(directory))) {
            dueNs = nowNs;
            site.hurry();
        }
        claim();
    }

    /** Shows that this site runs the stream. A writer then creates no second original in an empty directory. */
    private void claim() throws IOException {
        if (lock == null || lockKeys == null || !lockKeys.equals(SiteLocks.keys(directory))) {
            CloseHelper.quietClose(lock);
            lock = null;
            if (site.options
                    .directories()
                    .list()
                    .contains(directory)) { // the operator can have just removed the stream
                lock = SiteLocks.takeForService(directory);
                lockKeys = SiteLocks.keys(directory);
            }
        }
    }

    private List<Heard> meetPeers() throws IOException {
        final List<Heard> heard = new ArrayList<>();
        for (final ReportExchange exchange : site.exchanges) {
            final Report other = exchange.received(name);
            if (other == null || other.journal() == null) {
                continue;
            }
            if (!other.journal().streamId().equals(served.control.header().streamId())) {
                served.alert(exchange.peer(), Alert.OTHER_STREAM);
                continue;
            }
            heard.add(new Heard(exchange.peer(), other));
            final boolean isTwin = served.meet(exchange.peer(), other.journal().lineage()) == Lineage.Relation.SAME
                    && other.journal().isOriginal()
                    && served.control.state().isWritable();
            final PeerStatus entry = served.site(exchange.peer());
            if (served.control.isCopy()
                    && !entry.isSource()
                    && !entry.isStreaming()
                    && entry.failure().endsWith(LEFT)) {
                entry.durable(0, entry.heardMs()); // it follows another site, so it does not lag behind this one
                entry.failure("");
            }
            if (other.journal().isFenced()) { // it acknowledges nothing in an earlier epoch
                entry.met(
                        LinkProtocol.EPOCHS_VERSION,
                        served.control.state().epoch().id());
            }
            if (isTwin) {
                served.alert(exchange.peer(), Alert.TWIN);
            }
        }
        return heard;
    }

    /** Two copies follow each other only if neither reaches an original. */
    private void watchForOriginal(final SiteState state, final List<Heard> heard, final long nowNs) {
        final Report answer = followed == null ? null : reportOf(followed);
        final String source =
                answer == null || answer.journal() == null || !answer.journal().isCopy()
                        ? null
                        : followed.sink().reports().peer();
        if (!state.role().isCopy() || source == null || !served.streamsTo(served.site(source))) {
            originalNs = nowNs;
        }
        for (final Heard peer : heard) {
            final Alert alert = served.site(peer.peer()).alert();
            if (alert == null || alert == Alert.NO_ORIGINAL) {
                served.alert(
                        peer.peer(),
                        peer.peer().equals(source) && nowNs - originalNs >= NO_ORIGINAL_NS ? Alert.NO_ORIGINAL : null);
            }
        }
    }

    /** Follows the best peer, or none. The state is null without a journal. */
    private void follow(final SiteState state, final long nowNs) throws IOException {
        if (copy != null && copy.finalFailure() != null) {
            giveUp(nowNs);
        }
        final boolean heals = state != null && state.isWritable() && updateHealing();
        final SourceChoice choice = new SourceChoice(this, state, heals ? healedEnd : -1);
        final Site.Link best = choice.best(followed, link -> isRefused(link, nowNs));
        if (copy != null && (best == null ? state != null && state.isWritable() : !best.equals(followed))) {
            stopCopying();
        }
        if (copy == null && best != null && !(served != null && FrameJournal.hasWriter(directory))) {
            final Site.Options options = site.options;
            copy = best.sink()
                    .add(
                            new LinkSink.Copy(
                                    name,
                                    options.rewinds(),
                                    new LinkSink.Options(
                                            directory,
                                            options.name(),
                                            options.restarts(),
                                            false,
                                            options.retention(),
                                            options.log())),
                            false);
            followed = best;
            copy.heals(heals);
            copy.admits(lineage ->
                    served == null || new SourceChoice(this, served.control.state(), -1).admits(best, lineage));
        } else if (copy == null && best != null && state.isWritable() && !heals) {
            logOnce("this site follows " + best.name() + " when its writer has ended");
        }
        if (copy != null && site.options.rewinds()) {
            copy.allowRewind();
        }
    }

    /** Returns whether this original lacks its last frames. */
    private boolean updateHealing() throws IOException {
        final JournalControl control = served.control;
        if (copy != null && copy.journal() != null) {
            healedEnd = copy.journal().next() < control.expectedEnd()
                    ? copy.journal().next()
                    : -1;
        } else {
            try (JournalReader reader = new JournalReader(directory, control, site.env.kernels())) {
                healedEnd = control.expectedEnd() > control.durable()
                                || (control.damaged() != JournalControl.NOT_DAMAGED && reader.lacksLastFrame())
                        ? Math.max(0, healedEnd)
                        : -1;
            }
        }
        return healedEnd >= 0;
    }

    private void giveUp(final long nowNs) {
        final Report answer = reportOf(followed);
        refusals.put(
                followed,
                new Refusal(
                        answer == null || answer.journal() == null
                                ? null
                                : answer.journal().lineage(),
                        nowNs + RETRY_NS));
        logOnce(copy.finalFailure().getMessage());
        if (served != null
                && copy.needsRewind()
                && followed.sink().reports() != null
                && followed.sink().reports().peer() != null) {
            served.alert(followed.sink().reports().peer(), Alert.NEEDS_REWIND);
        }
        stopCopying();
    }

    private boolean isRefused(final Site.Link link, final long nowNs) {
        final Refusal refusal = refusals.get(link);
        final Report answer = reportOf(link);
        return refusal != null
                && nowNs - refusal.untilNs() < 0
                && Objects.equals(
                        refusal.lineage(),
                        answer == null || answer.journal() == null
                                ? null
                                : answer.journal().lineage());
    }

    /** Returns whether the source has been told of all frames. */
    boolean isReported() {
        return copy == null || copy.isReported();
    }

    /** Releases the journal, so that it can take another role. */
    void stopCopying() {
        if (copy != null) {
            followed.sink().remove(copy, LEFT);
            copy = null;
            followed = null;
        }
    }

    /** Opens the journal for a change of its role. */
    FrameJournal openJournal() throws IOException {
        stopCopying();
        return FrameJournal.open(directory, site.env.kernels(), site.env.epochClock(), true);
    }

    private Report describe() throws IOException {
        final Report.Journal journal = served.describe();
        if (journal == null && report.journal() != null) {
            return report; // another process is writing the state. To the peers, the original must not seem gone
        }
        return journal == null
                ? Report.of(site.options.name(), Report.Kind.UNKNOWN)
                : new Report(
                        site.options.name(),
                        Report.Kind.JOURNAL,
                        site.options.rewinds(),
                        journal,
                        succession.request(),
                        handover.refused(),
                        handover.refusal());
    }

    private void publish(final Report next) {
        if (!next.equals(report)) {
            report = next;
            site.onChange();
        }
    }

    /** See {@link Site#catchUp}. */
    BooleanSupplier catchUp() {
        final long written = served == null ? 0 : served.control.written();
        final long startMs = site.env.epochClock().time() + TimeUnit.NANOSECONDS.toMillis(LinkProtocol.BEAT_NS);
        return () -> served != null
                && served.loss() == null
                && (served.control.state().isWritable()
                        ? site.links.isEmpty()
                                || served.control.peers().stream()
                                        .anyMatch(peer -> peer.isStreaming() && peer.confirmed() >= written)
                        : served.control.peers().stream()
                                .anyMatch(peer -> peer.isStreaming()
                                        && peer.isSource()
                                        && peer.heardMs() > startMs
                                        && served.control.durable() >= peer.durable()));
    }

    @Override
    public void close() {
        stopCopying();
        if (served != null) {
            site.source.remove(served);
            served = null;
        }
        CloseHelper.quietClose(lock);
        lock = null;
        healedEnd = -1;
    }
}
