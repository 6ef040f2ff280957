package io.venation.link.internal.site;

import io.venation.file.internal.target.FileCommitter;
import io.venation.frame.internal.PrintableText;
import io.venation.internal.PrivateFiles;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Alert;
import io.venation.journal.internal.JournalDirectory;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.Members;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.SiteRole;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamSettings;
import io.venation.link.internal.FileErrors;
import io.venation.link.internal.peer.Peer;
import io.venation.link.internal.request.Answer;
import io.venation.link.internal.request.LocalCall;
import io.venation.link.internal.request.Order;
import io.venation.link.internal.request.Reply;
import io.venation.link.internal.request.Request;
import io.venation.link.internal.source.SourceStream;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.link.internal.wire.Report;
import io.venation.link.internal.wire.ReportExchange;
import io.venation.link.internal.wire.SiteFacts;
import io.venation.link.internal.write.Originals;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;

/** One stream of a site: opens or creates its journal, follows the best peer while it is a copy, and makes its report. */
final class SiteStream extends StreamContext implements AutoCloseable {
    private static final long CHECK_NS = TimeUnit.SECONDS.toNanos(1);
    /** Of a stream that is {@linkplain #isAtRest at rest}. Only its files and the permissions can then change unannounced. */
    private static final long REST_NS = TimeUnit.SECONDS.toNanos(4);

    /** During a promotion, so that its timeouts and the end of a connection count soon. */
    private static final long BUSY_CHECK_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** No report announces that a connection has failed, or that the last frames have arrived. */
    private static final long RESUMING_CHECK_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long IDENTITY_NS = TimeUnit.SECONDS.toNanos(10);

    /** A switchover has no original for a shorter time. */
    private static final long NO_ORIGINAL_NS = TimeUnit.SECONDS.toNanos(5);

    private final Following following = new Following(this, this::seat);
    private final RoleChanges roles = new RoleChanges(this, following, this::recordedEpoch);
    private final Calls calls = new Calls(this, roles);
    private final Resumption resumption = new Resumption(this);
    private final ConflictWatch conflicts = new ConflictWatch();

    /** Null unless this site shows that it runs the stream. */
    private ServiceLock lock;

    /** Null without an arbiter or a journal. */
    private Seat seat;

    /** Whether the present decision continues after a durable step. */
    private boolean isDeferred;

    private boolean mayHavePlan;
    private Report report;

    private SiteState decided;
    private long dueNs;

    /** Until then, a due decision is skipped if the journal is as reported. */
    private long restNs;

    /** When the files of the identity are checked next. */
    private long identityNs;

    /** When this site last had a way to an original. */
    private long originalNs;

    SiteStream(final SiteContext site, final String name, final Path directory) {
        super(site, name, directory);
        report = Report.of(site.options.name(), Report.Kind.UNKNOWN);
        wake();
    }

    Seat seat() {
        return isOpen() ? seat : null;
    }

    private Optional<UUID> recordedEpoch() {
        return Optional.ofNullable(seat()).map(Seat::namedEpoch).or(() -> site.group.formerEpoch(name));
    }

    /** Ends the lane. Returns a step for any thread, which first releases the journal of that lane. */
    Step afterLane(final Step step) {
        return following.afterLane(step);
    }

    /** Begins a promotion that this site asks for itself. */
    Reply promote(final boolean isForced) {
        final LocalCall call = new LocalCall(Request.Promote.of(isForced));
        calls.receive(call);
        return call.reply();
    }

    /** Begins a drill that this site asks for itself. */
    Answer drill() throws IOException {
        wake();
        return roles.drill();
    }

    /** Returns whether a promotion waits at this site. */
    boolean isBeingPromoted() {
        return roles.hasCalls();
    }

    Report report() {
        return report;
    }

    /** Makes the next decision due. */
    void wake() {
        dueNs = site.env.clock().nanoTime();
        restNs = dueNs;
    }

    /** Throws for a mistake of the user. The site outlasts other errors, because its other streams must run. */
    void openAtStart() throws IOException {
        if ((isList() || site.options.directories().isRequired(directory)) && !JournalDirectory.hasJournal(directory)) {
            PrivateFiles.claim(directory, StoreFiles.PLAIN::forceDirectory);
        }
        if (ServiceLock.isHeld(directory)) {
            throw new StoreException(
                    directory,
                    "has a running `venation link run` already, or an application's site. End that one first");
        }
        decide(site.env.clock().nanoTime());
    }

    /** Does nothing, and allocates nothing, until a report, the state or the time requires a decision. */
    void decide(final long nowNs) {
        final boolean isCalled = calls.update(nowNs);
        final boolean isChanged = served == null
                ? following.hasJournal() && report.kind() != Report.Kind.UNKNOWN
                : served.loss() != null || isChanged(served.control.state()) || (replica.isBusy() && roles.hasNews());
        if (replica.isBusy() || roles.hasCalls()) {
            site.hurry();
        }
        final boolean hasCause = isCalled || isChanged || following.hasFailed();
        if (!hasCause && nowNs - dueNs < 0) {
            return;
        }
        dueNs = nowNs + CHECK_NS;
        if (!hasCause && nowNs - restNs < 0 && isAsReported()) {
            return;
        }
        restNs = nowNs;
        roles.begin();
        proceed(() -> {
            try {
                open();
            } finally {
                calls.accept(nowNs);
            }
            if (served != null) {
                takeRole(nowNs);
            } else if (!claim()) {
                following.stop();
            } else if (following.link() == null && isCreationWanted() && mayCreate()) {
                create(nowNs);
            } else {
                following.decide(null, nowNs);
            }
        });
    }

    @Override
    void defer(final Step step, final Step then) {
        isDeferred = true;
        site.steps.add(
                step,
                outcome -> proceed(() -> {
                    outcome.run();
                    then.run();
                }));
    }

    /** Runs a part of a decision. After the last one, it makes the report. */
    private void proceed(final Step part) {
        isDeferred = false;
        try {
            part.run();
            if (isDeferred) {
                return;
            }
            if (served == null) {
                publish(allows(Order.CREATE) ? Report.Kind.CREATING : Report.Kind.NOTHING, null, true, "");
            } else {
                describe(site.group.fault());
                restNs += isAtRest() ? REST_NS : 0;
            }
        } catch (final IOException | UncheckedIOException e) {
            final IOException cause =
                    e instanceof final UncheckedIOException wrapper ? wrapper.getCause() : (IOException) e;
            onError(cause);
            roles.onFailure(FileCommitter.reason(cause), site.env.clock().nanoTime());
            if (served == null) {
                publish(Report.Kind.UNKNOWN, null, false, "");
            } else if (served.loss() == null) {
                decided = served.control.state();
                describe(FileCommitter.reason(cause));
            }
        }
    }

    /** Returns whether all peers are connected and in this epoch, and this site is the original or follows it. No timer then runs. */
    private boolean isAtRest() {
        final SiteState state = served.control.state();
        final Report source = following.link() == null ? null : reportOf(following.link());
        return !replica.isBusy()
                && !resumption.isAsking()
                && state.isSettled
                && (state.isWritable()
                        ? source == null
                        : source != null
                                && source.journal() != null
                                && source.journal().isOriginal())
                && site.links.stream()
                        .map(this::reportOf)
                        .allMatch(peer -> peer != null
                                && peer.journal() != null
                                && peer.journal().lineage().equals(state.lineage));
    }

    private boolean isAsReported() {
        final Report.Journal reported = report.journal();
        return served != null
                && reported != null
                && reported.durable() == served.control.durable()
                && reported.first() == served.control.first()
                && served.control.damaged() == JournalControl.NOT_DAMAGED
                && served.control.expectedEnd() <= reported.durable();
    }

    private void create(final long nowNs) throws IOException {
        final SegmentHeader header = Originals.newHeader(site.group.newStreamId(), site.options.segmentFrames());
        createdId = header.streamId();
        if (site.options.directories().hasTopics() && !isList() && !StreamSettings.exist(directory)) {
            StreamSettings.NONE.plan(directory);
        }
        final SiteState state = new SiteState(header, false);
        state.members = site.options.arbitration() == null ? null : Members.NONE;
        state.hasPeer = !site.links.isEmpty();
        FrameJournal.create(directory, state, site.env.kernels(), site.env.epochClock())
                .close();
        log("created the stream, because no peer has it");
        open();
        site.group.onCreated(name);
        checkIdentity(nowNs);
    }

    /** An owner also creates a stream for a peer that wants to. */
    boolean isCreationAsked() {
        return report.kind() != Report.Kind.UNKNOWN
                && (allows(Order.CREATE)
                        || site.links.stream().map(this::reportOf).anyMatch(this::yieldsCreation));
    }

    private boolean isCreationWanted() {
        return site.group.mark() == 0
                ? allows(Order.CREATE)
                : site.group.mayCreate(name)
                        && isCreationAsked()
                        && site.group.obstacleToCreation().isEmpty();
    }

    private boolean yieldsCreation(final Report answer) {
        return answer != null && answer.kind() == Report.Kind.CREATING && site.group.precedes(name, answer);
    }

    private boolean isChanged(final SiteState state) {
        return state.commit != decided.commit || state.isSettled != decided.isSettled;
    }

    /** Opens the journal if there is one, and again if its control file was deleted or replaced. */
    private void open() throws IOException {
        if (served != null && (served.loss() != null || (following.hasFailed() && !served.isInPlace()))) {
            log("the control file was deleted or replaced, so the journal is opened again");
            close();
        }
        if (served == null && JournalDirectory.hasJournal(directory)) {
            served = site.source.add(new SourceStream.Options(directory, retention(), site.options.log()), false);
            decided = served.control.state();
            log(role(decided));
            mayHavePlan = true;
            final long nowNs = site.env.clock().nanoTime();
            identityNs = nowNs - IDENTITY_NS; // due in this turn, which has read the clock earlier
            resumption.onOpened(nowNs);
            final ArbiterSettings settings = site.options.arbitration();
            seat = settings == null
                    ? null
                    : isList() ? new GroupSeat(this, settings, nowNs) : new StreamSeat(this, settings);
            if (seat != null) {
                attempt(seat::doubtRole);
            }
            site.options.directories().onOpened(name);
        }
        if (served != null && !site.links.isEmpty()) {
            served.control.notePeer(true);
        }
        if (served != null && mayHavePlan) {
            StreamSettings.adoptPlan(
                    directory, served.control, site.env.epochClock().time(), UUID::randomUUID);
            mayHavePlan = false;
        }
        if (served != null && (served.control.state().members == null) != (seat == null)) {
            served.control.update(state -> state.members = seat == null ? null : Members.NONE);
            log(seat == null ? "the stream no longer has an arbiter" : "the stream has an arbiter");
        }
    }

    private static String role(final SiteState state) {
        return (state.role().isCopy()
                        ? "this site is a copy"
                        : state.role().fence() == null ? "this site is the original" : "this site was the original")
                + " in epoch " + state.epoch().text();
    }

    private boolean mayCreate() {
        for (final Link link : site.links) {
            final Report answer = reportOf(link);
            final boolean isNew = site.group.isNew(name);
            if (answer == null ? !isNew : answer.kind() != Report.Kind.NOTHING && !yieldsCreation(answer)) {
                if (answer == null || answer.kind() != Report.Kind.JOURNAL) {
                    logOnce("--create waits, because " + link.name()
                            + (answer == null
                                    ? " has not answered yet"
                                    : answer.kind() == Report.Kind.CREATING
                                            ? " wants to create the stream too. Give --create to one site only"
                                            : " has not said that it lacks the stream. If this lasts, it cannot open its journal, or this site lacks the permission read:"
                                                    + PrintableText.of(name) + " there"));
                }
                return false;
            }
        }
        return site.exchanges.stream()
                .map(this::reportOf)
                .allMatch(other -> other == null || other.kind() != Report.Kind.JOURNAL);
    }

    private void takeRole(final long nowNs) throws IOException {
        checkIdentity(nowNs);
        final List<Heard> heard = hearPeers();
        final SiteState state = served.control.state();
        if (state.role().fence() == null
                && heard.stream()
                        .anyMatch(
                                each -> state.lineage.relationOf(each.journal().lineage()) == Lineage.Relation.NEWER)) {
            defer(() -> meet(heard), () -> changeRole(heard, nowNs)); // it stores a fence
        } else {
            meet(heard);
            changeRole(heard, nowNs);
        }
    }

    private void changeRole(final List<Heard> heard, final long nowNs) throws IOException {
        if (seat instanceof final GroupSeat group) {
            group.hear(heard);
        }
        resumption.decide(heard, nowNs);
        roles.decide(heard, nowNs, () -> playRole(heard, nowNs));
    }

    private void playRole(final List<Heard> heard, final long nowNs) throws IOException {
        final SiteState state = served.control.state();
        conflicts.observe(served, state, site.env.epochClock().time());
        if (!role(state).equals(role(decided))) {
            log(role(state));
            logAgain();
            site.group.onRoleChanged();
            served.control.peers().stream()
                    .filter(peer -> peer.alert() == Alert.NEEDS_REWIND)
                    .forEach(peer -> peer.alert(null));
        }
        decided = state;
        watchForOriginal(state, heard, nowNs);
        if (resumption.isAsking()) {
            dueNs = nowNs + RESUMING_CHECK_NS;
        }
        if (replica.isBusy()) {
            dueNs = nowNs + BUSY_CHECK_NS;
            site.hurry();
        }
        if (state.role().fence() != null
                && following.link() == null
                && !heard.isEmpty()
                && FrameJournal.hasWriter(directory)) {
            dueNs = nowNs;
            site.hurry();
        }
        claim();
        if (!replica.isFetching()) {
            following.decide(state, nowNs);
        }
    }

    /**
     * Shows that this site runs the stream. A writer then creates no second original in an empty directory. Only this method creates a missing
     * directory.
     *
     * @return false if the operator has just removed the stream.
     */
    private boolean claim() throws IOException {
        if (lock == null || !lock.isInPlace()) {
            CloseHelper.quietClose(lock);
            lock = null;
            if (!site.directories().contains(directory)) {
                return false;
            }
            lock = new ServiceLock(directory);
        }
        try {
            lock.listen(site.options.requests(), calls::receive);
        } catch (final IOException e) {
            logOnce("commands cannot reach this stream, because its socket cannot be created: "
                    + FileErrors.describe(directory, e));
        }
        return true;
    }

    /** A full disk can refuse the files. An original still hands over then, and a copy reports the error when it follows. */
    private void checkIdentity(final long nowNs) {
        if (nowNs - identityNs >= 0) {
            identityNs = nowNs + IDENTITY_NS;
            try {
                served.peers.own.establish(UUID::randomUUID);
            } catch (final IOException e) {
                served.report(e);
            }
        }
    }

    private List<Heard> hearPeers() throws IOException {
        final List<Heard> heard = new ArrayList<>();
        final Map<UUID, String> names = new HashMap<>();
        final Map<Peer, Lineage> strangers = new LinkedHashMap<>();
        for (final ReportExchange exchange : List.copyOf(site.exchanges).reversed()) {
            final Report other = reportOf(exchange);
            if (other == null || other.journal() == null) {
                continue;
            }
            final UUID id = other.journal().site().id();
            if (!id.equals(SiteFacts.NO_ID)
                    && !names.computeIfAbsent(id, _ -> exchange.peer()).equals(exchange.peer())) {
                continue; // the connection of a killed process lasts for some seconds, and has the former name
            }
            final Peer peer = served.peers.named(exchange.peer());
            if (!other.journal().streamId().equals(served.control.state().streamId())) {
                strangers.put(peer, other.journal().lineage());
                continue;
            }
            heard.addFirst(new Heard(peer, other, exchange));
        }
        heard.forEach(each -> strangers.remove(each.peer())); // one of its two connections can be behind
        strangers.forEach((peer, lineage) -> peer.alert(alertFor(lineage)));
        return heard;
    }

    private void meet(final List<Heard> heard) throws IOException {
        for (final Heard each : heard) {
            final Report other = each.report();
            final Peer peer = each.peer();
            peer.onReport(other.journal());
            compareArbiters(peer, other);
            final PeerStatus entry = peer.entry();
            if (served.control.state().role() instanceof SiteRole.Copy
                    && !entry.isSource()
                    && !entry.isStreaming()
                    && entry.durable() != 0
                    && other.journal().durable() >= served.control.durable()) {
                entry.durable(0, entry.heardMs()); // it follows another site, so it does not lag behind this one
                entry.failure("");
            }
        }
    }

    /** A site in a drill expects that its peers have another stream. */
    private Alert alertFor(final Lineage other) {
        if (served.control.state().lineage.drill() != null) {
            return null;
        }
        return other.drill() == null ? Alert.OTHER_STREAM : Alert.DRILL;
    }

    private void compareArbiters(final Peer peer, final Report other) {
        if (other.inquiry().arbiter() == site.group.mark()) {
            peer.clear(Alert.OTHER_ARBITER);
        } else if (peer.entry().alert() == null && other.journal().lineage().equals(served.control.state().lineage)) {
            peer.alert(Alert.OTHER_ARBITER);
        }
    }

    /** Two copies follow each other only if neither reaches an original. */
    private void watchForOriginal(final SiteState state, final List<Heard> heard, final long nowNs) {
        final Link followed = following.link();
        final Report answer = followed == null ? null : reportOf(followed);
        final String source =
                answer == null || answer.journal() == null || !answer.journal().isCopy()
                        ? null
                        : followed.sink().reports().peer();
        if (!state.role().isCopy() || source == null || !served.peers.isFollower(source)) {
            originalNs = nowNs;
        }
        for (final Heard peer : heard) {
            final Alert alert = peer.peer().entry().alert();
            if (alert == null || alert == Alert.NO_ORIGINAL) {
                peer.peer()
                        .alert(
                                peer.name().equals(source) && nowNs - originalNs >= NO_ORIGINAL_NS
                                        ? Alert.NO_ORIGINAL
                                        : null);
            }
        }
    }

    private void describe(final String fault) {
        Report.Journal journal = null;
        try {
            journal = served.describe();
        } catch (final IOException e) {
            served.report(e);
        }
        // While the state is being written, the original must not seem gone to its peers.
        final Report.Journal known = journal == null ? report.journal() : journal;
        publish(
                known == null ? Report.Kind.UNKNOWN : Report.Kind.JOURNAL,
                known,
                journal != null && served.control.endProblem() == null,
                fault);
    }

    /** A list without an arbiter also rewinds without an order, but never in a conflict. */
    private boolean canYield() {
        return (isOrdered(Order.REWIND) || (seat() != null && seat.mustYield()))
                && (!isOpen() || rivalry().canYield());
    }

    /** A new epoch ends the request, which the replica learns only in its next step. Nobody would use a grant for it. */
    private UUID storedRequest() {
        return isOpen() && Objects.equals(replica.request(), served.control.state().request) ? replica.request() : null;
    }

    /** Only a current report answers the questions of the peers. */
    private void publish(
            final Report.Kind kind, final Report.Journal journal, final boolean isCurrent, final String fault) {
        final List<Long> answered = isCurrent
                ? site.exchanges.stream()
                        .map(from -> from.received(name))
                        .filter(Objects::nonNull)
                        .map(other -> other.inquiry().question())
                        .toList()
                : report.inquiry().answered();
        final long generation = isCurrent && seat() != null
                ? seat().generation()
                : report.inquiry().generation();
        final Report next = new Report(
                site.options.name(),
                kind,
                canYield(),
                journal,
                storedRequest(),
                replica.refused(),
                replica.refusal(),
                new Report.Inquiry(question(), answered, fault, site.group.mark(), generation));
        if (!next.equals(report)) {
            report = next;
            site.onChange();
        }
    }

    /** Returns a condition: a copy has the frames that its source reports next, or an original has a site with its present frames. */
    BooleanSupplier catchUp() {
        final long written = served == null ? 0 : served.control.written();
        final long startMs = site.env.epochClock().time() + TimeUnit.NANOSECONDS.toMillis(LinkProtocol.BEAT_NS);
        return () -> isOpen()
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
        following.stop();
        site.group.onClosed(name);
        if (served != null) {

            site.source.remove(served);
            served = null;
        }
        CloseHelper.quietClose(lock);
        lock = null;
        calls.close();
        following.forget();
    }
}
