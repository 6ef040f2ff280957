package io.venation.link.internal.site;

import io.venation.file.internal.target.FileCommitter;
import io.venation.frame.internal.PrintableText;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.Consumers;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.SharedFile;
import io.venation.journal.internal.SharedPosition;
import io.venation.journal.internal.SiteRole;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.peer.Peer;
import io.venation.link.internal.replica.Effect;
import io.venation.link.internal.replica.Event;
import io.venation.link.internal.replica.Neighbour;
import io.venation.link.internal.replica.Neighbour.Fact;
import io.venation.link.internal.request.Answer;
import io.venation.link.internal.request.Call;
import io.venation.link.internal.request.Request;
import io.venation.link.internal.wire.PositionChecks;
import io.venation.link.internal.wire.Report;
import io.venation.store.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Tells the replica of a stream what the commands want and what the site knows, and carries out its effects. One thread. */
final class RoleChanges implements AutoCloseable {
    /** A switchover takes at most three steps in a row. A step that keeps failing must not hold the thread. */
    private static final int STEP_LIMIT = 4;

    /** The commands learn of a disk that has failed for so long. */
    private static final long FAULT_NS = TimeUnit.SECONDS.toNanos(3);

    private final StreamContext stream;
    private final Following following;
    private final Supplier<Optional<UUID>> recordedEpoch;
    private final List<PromotionCall> calls = new ArrayList<>();
    /** Those of the calls that the present attempt serves. */
    private List<PromotionCall> served = List.of();

    private Event.Intent intent = Event.Intent.NONE;
    private Canvass canvass;
    private Optional<Answer.Promoted> outcome = Optional.empty();
    /** Of the shared positions that a successor needs; 0 if there are none. */
    private long ticket;

    /** When a decision has first failed while a command waits, since the last step that has succeeded. */
    private OptionalLong failedNs = OptionalLong.empty();

    /** Of the present decision. */
    private int stepCount;

    /** The end of the journal in the last situation. */
    private ChainPosition end;

    /** Null if the last effects have changed the situation. */
    private Watched watched;

    /** The facts of the last situation that can change without a report. */
    private record Watched(long durable, Event.Lane lane, boolean isLocked, boolean hasFetched, List<Long> tickets) {}

    /** The supplier returns the epoch at the arbiter, which a forced take-over overrules. */
    RoleChanges(final StreamContext stream, final Following following, final Supplier<Optional<UUID>> recordedEpoch) {
        this.stream = stream;
        this.following = following;
        this.recordedEpoch = recordedEpoch;
        canvass = new Canvass(stream, following);
    }

    boolean hasCalls() {
        return !calls.isEmpty();
    }

    void add(final Call call, final Request.Promote request) throws IOException {
        failedNs = hasCalls() ? failedNs : OptionalLong.empty();
        calls.add(new PromotionCall(stream, call, request, recordedEpoch.get()));
    }

    /**
     * Answers the commands that have their result. The others share one attempt. A further forced command begins a new one, because it must
     * name what the sites have after its own start.
     *
     * @return whether the replica has a new intent.
     */
    boolean update(final long nowNs) {
        calls.forEach(call -> stream.attempt(() -> call.update(outcome, nowNs)));
        calls.removeIf(PromotionCall::isEnded);
        final List<PromotionCall> waiting = calls.stream()
                .filter(call -> call.intent() != Event.Intent.NONE)
                .toList();
        final Event.Intent next = waiting.stream()
                .map(PromotionCall::intent)
                .max(Comparator.naturalOrder())
                .orElse(Event.Intent.NONE);
        final boolean isNew = next != intent || (next == Event.Intent.FORCED && !served.containsAll(waiting));
        served = waiting;
        if (isNew) {
            intent = next;
            stream.replica.step(next);
        }
        return isNew;
    }

    /** Begins a drill. A site with an arbiter could otherwise replace the real original in its record. */
    Answer drill() throws IOException {
        if (stream.site.options.arbitration() != null) {
            return new Answer.Refused(
                    "cannot be a drill while its site has an arbiter. Start the site without --arbiter");
        }
        return Drills.begin(stream.directory, control(), following::openJournal);
    }

    /** Returns whether something has happened that a busy replica can be waiting for. This is much cheaper than a decision. */
    boolean hasNews() {
        try {
            return !watch().equals(watched);
        } catch (final IOException _) { // the decision reports it
            return true;
        }
    }

    private Watched watch() throws IOException {
        final boolean leads = control().state().role().leads();
        return new Watched(
                control().durable(),
                following.lane(),
                leads && FrameJournal.hasWriter(stream.directory),
                canvass.hasFetched(),
                leads && ticket != 0
                        ? control().peers().stream()
                                .map(peer -> PositionChecks.of(control()).confirmedBy(peer.directoryTag()))
                                .toList()
                        : List.of());
    }

    /** Notes that a decision has failed. The replica would repeat its step for ever. */
    void onFailure(final String reason, final long nowNs) {
        failedNs = hasCalls() ? OptionalLong.of(failedNs.orElse(nowNs)) : OptionalLong.empty();
        if (nowNs - failedNs.orElse(nowNs) >= FAULT_NS) {
            failedNs = OptionalLong.empty();
            refuse("this site cannot use its disk (" + reason
                    + "). The original can have stopped its writer and handed over."
                    + " To find the original, run `venation link status` at the other sites");
        }
    }

    /** Begins a decision of the stream. */
    void begin() {
        stepCount = 0;
    }

    /** Takes the steps that the replica wants, and then continues the decision. */
    void decide(final List<Heard> heard, final long nowNs, final Step then) throws IOException {
        if (++stepCount > STEP_LIMIT
                || !stream.replica.needsSituation(
                        control().state(), heard.stream().map(Heard::report).toList())) {
            then.run();
            return;
        }
        if (stream.replica.isFetching()) {
            canvass.appendFetched();
        }
        watched = watch(); // before the other facts, so that no later change is missed
        end = findEnd();
        final IdentityHashMap<Neighbour, Heard> neighbours = new IdentityHashMap<>();
        final List<Neighbour> described = new ArrayList<>();
        for (final Heard each : heard) {
            described.add(describe(each));
            neighbours.put(described.getLast(), each);
        }
        final List<Effect> effects = stream.replica.step(new Event.Situation(nowNs, own(), described, surroundings()));
        final Step all = () -> {
            for (final Effect effect : effects) {
                run(effect, neighbours);
            }
        };
        final Step next = effects.isEmpty() || stream.replica.isFetching()
                ? then
                : () -> {
                    update(nowNs);
                    watched = null;
                    failedNs = OptionalLong.empty();
                    decide(heard, nowNs, then);
                };
        if (effects.stream().anyMatch(Effect.OfEpoch.class::isInstance)) {
            stream.defer(following.afterLane(all), next);
        } else if (effects.stream().anyMatch(Effect.OfState.class::isInstance)) {
            stream.defer(all, next);
        } else {
            all.run();
            next.run();
        }
    }

    private JournalControl control() {
        return stream.served.control;
    }

    /** A take-over gives up the frames that the disk has lost, so it must first fetch them like any others that it lacks. */
    private ChainPosition findEnd() throws IOException {
        final JournalControl.Position found = intent == Event.Intent.FORCED && !FrameJournal.hasWriter(stream.directory)
                ? control().presentEnd(stream.site.env.kernels())
                : control().durablePosition();
        return found == null
                ? new ChainPosition(control().durable(), SegmentHeader.NO_HEAD)
                : new ChainPosition(found.sequence(), found.chainHead());
    }

    private Event.Own own() {
        return new Event.Own(
                control().state(),
                end,
                control().expectedEnd(),
                control().damaged(),
                watched.isLocked(),
                watched.lane(),
                canvass.diskFault());
    }

    private Neighbour describe(final Heard heard) throws IOException {
        final Report.Journal journal = heard.journal();
        final Peer peer = heard.peer();
        final Set<Fact> facts = EnumSet.noneOf(Fact.class);
        for (final Fact fact : Fact.values()) {
            final boolean holds = switch (fact) {
                case INBOUND -> heard.via().isInbound();
                case ANSWERED -> stream.hasAnswered(heard.via());
                case MAY_PROMOTE -> peer.mayPromote();
                case MAY_BE_ORIGINAL -> peer.mayBeOriginal();
                case DIFFERS ->
                    stream.replica.isCandidate()
                            && stream.replica.request() == null
                            && journal.isOriginal()
                            && stream.served.differsFrom(journal);
                case HAS_POSITIONS ->
                    ticket == 0
                            || PositionChecks.of(control())
                                    .isConfirmedBy(
                                            ticket,
                                            journal.site().tag(),
                                            control().state().epoch().id());
                case FAILED_FETCH -> canvass.hasFailed(heard.via(), end.sequence());
            };
            if (holds) {
                facts.add(fact);
            }
        }
        return new Neighbour(
                heard.name(),
                heard.report(),
                facts,
                canvass.endOf(peer, journal),
                peer.vouchedEnd(journal.site()),
                peer.entry().failure());
    }

    private Event.Surroundings surroundings() {
        final SiteContext site = stream.site;
        // Such a stream goes where its group is, which can have been forced there.
        final boolean isLed = site.group.mark() != 0 && !stream.isList();
        return new Event.Surroundings(
                isLed || !site.links.isEmpty(),
                isLed || site.options.listens(),
                site.group.lacksList(),
                stream.replica.isCandidate() && canvass.isAnswerDue(),
                site.links.stream()
                        .filter(link -> link.sink().failure() != null)
                        .map(link -> " (" + link.peer() + ": "
                                + PrintableText.of(link.sink().failure()) + ")")
                        .collect(Collectors.joining()));
    }

    private void run(final Effect effect, final IdentityHashMap<Neighbour, Heard> neighbours) throws IOException {
        switch (effect) {
            case Effect.Log(String line) -> stream.log(line);
            case Effect.Apply(SiteRole.Event event) -> control().update(state -> state.apply(event));
            case Effect.CheckPositions() ->
                ticket = hasNotedPositions() ? PositionChecks.of(control()).ask() : 0;
            case Effect.EndLane() -> following.stop();
            case Effect.Grant(String successor, UUID epochId) -> grant(successor, epochId);
            case Effect.StoreRequest() -> storeRequest();
            case Effect.Ask() -> {
                canvass = new Canvass(stream, following);
                stream.ask();
                stream.site.links.forEach(link -> link.sink().hurry());
            }
            case Effect.Fetch(List<Neighbour> sources) ->
                sources.forEach(source -> canvass.fetch(neighbours.get(source), end));
            case Effect.Enter(StreamEpoch grant, List<String> warnings) -> enter(grant, warnings);
            case Effect.TakeOver(String cause, String whereabouts) -> takeOver(cause, whereabouts);
            case Effect.Refuse(String reason, boolean advisesForce) ->
                refuse(reason + (advisesForce ? Losses.adviseForce(canvass.missing()) : ""));
        }
    }

    /** Without its position, a group would skip messages, and a topic would lose its settings. */
    private boolean hasNotedPositions() throws IOException {
        for (final String name :
                Consumers.names(stream.directory, other -> Consumers.isName(other) || Consumers.isReserved(other))) {
            final SharedPosition position = new SharedFile(stream.directory, control(), name).read();
            if (position != null && position.note() != null) {
                return true;
            }
        }
        return false;
    }

    private void grant(final String successor, final UUID epochId) throws IOException {
        if (!following.hasStart()) { // this reports the loss, so that a repair begins
            FrameJournal.recover(stream.directory, stream.site.env.newKernels(), stream.site.env.epochClock());
            return;
        }
        try (FrameJournal journal = following.openJournal()) {
            if (journal.next() >= journal.control().expectedEnd()) { // the recovery can have found a loss
                final StreamEpoch grant = journal.nextEpoch(epochId, StreamEpoch.Cause.SWITCHOVER);
                journal.control().update(state -> {
                    state.apply(new SiteRole.Grant(successor, grant));
                    if (grant.equals(state.role().grant())) {
                        state.end = grant.start();
                    }
                });
                stream.log("handed over to " + successor + " at frame " + grant.sequence());
            }
        }
    }

    private void storeRequest() {
        final UUID id = UUID.randomUUID();
        try {
            control().update(state -> state.request = Objects.requireNonNullElse(state.request, id));
        } catch (final IOException e) {
            refuse(
                    "this site cannot store its request (" + FileCommitter.reason(e)
                            + "). This attempt has changed no role, but it is unknown whether the original has handed over before");
        }
    }

    private void enter(final StreamEpoch grant, final List<String> warnings) throws IOException {
        try (FrameJournal journal = following.openJournal()) {
            if (journal.next() == grant.sequence()) {
                lead(journal, new Answer.Promoted(grant, true, "", warnings, ""), Optional.empty());
            }
        }
    }

    private void takeOver(final String cause, final String whereabouts) throws IOException {
        following.stop();
        if (FrameJournal.hasWriter(stream.directory)) {
            refuse("a writer runs here. End it first. " + whereabouts);
            return;
        }
        try (FrameJournal journal = following.openJournal()) {
            final String missing = canvass.missing();
            final StreamEpoch epoch = journal.nextEpoch(UUID.randomUUID(), StreamEpoch.Cause.TAKE_OVER);
            final List<String> warnings = canvass.warnings();
            // before the write, because a kill after it would lose the answer
            stream.log("taking the stream over by force, because " + cause
                    + (missing.isEmpty() ? "" : ". Given up: " + missing)
                    + warnings.stream().map(warning -> ". Warning: " + warning).collect(Collectors.joining()));
            lead(journal, new Answer.Promoted(epoch, true, missing, warnings, ""), recordedEpoch.get());
        } catch (final StoreException e) {
            refuse(e.getMessage() + ". " + whereabouts);
        }
    }

    private void lead(final FrameJournal journal, final Answer.Promoted answer, final Optional<UUID> overruled)
            throws IOException {
        outcome = Optional.of(answer); // a write that fails can still take effect
        journal.lead(
                answer.epoch(),
                state -> state.members =
                        state.members == null ? null : state.members.overruling(overruled.orElse(null)));
    }

    private void refuse(final String reason) {
        calls.forEach(call -> call.refuse(reason));
    }

    /** Ends the waiting commands, because the journal closes. */
    @Override
    public void close() {
        calls.forEach(PromotionCall::close);
        calls.clear();
        served = List.of();
        intent = Event.Intent.NONE;
        stream.replica.step(intent);
    }
}
