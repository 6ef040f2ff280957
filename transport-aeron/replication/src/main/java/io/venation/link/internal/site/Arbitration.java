package io.venation.link.internal.site;

import io.venation.frame.internal.PrintableText;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.Members;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.SiteView;
import io.venation.link.internal.arbiter.ArbiterRecord;
import io.venation.link.internal.arbiter.ArbiterRecord.Row;
import io.venation.link.internal.arbiter.FormerRecord;
import io.venation.link.internal.arbiter.RecordClient;
import io.venation.link.internal.replica.Listing;
import io.venation.link.internal.replica.Standing;
import io.venation.link.internal.request.Order;
import io.venation.link.internal.request.Reply;
import io.venation.link.internal.wire.Report;
import io.venation.link.internal.wire.ReportExchange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Keeps the streams together with an arbiter. The recorded original of the list renews the record, and the other sites read it. An entry of the
 * list is committed when the record has a later position. Time decides only when a site asks, and the seats decide what it may ask. One thread.
 */
final class Arbitration extends Together {
    private static final long READ_NS = TimeUnit.MILLISECONDS.toNanos(400);
    private static final int RENEWALS_PER_SILENCE = 4;

    final DiskProbe probe;
    private final ArbiterSettings settings;
    private final RecordClient client;
    private final RecordCheck check;
    private final ListedStreams listed;

    /** How far the list had come at the last turn. */
    private long progress;

    /** Whether this site takes all streams over, from its request until it has listed their epochs. */
    private boolean seizes;

    /** Whether the original had stopped when this site last asked to take over. */
    private boolean isSuccessor;

    /** Whether a stream that this site leads has failed, as of the last turn of the streams. */
    private boolean hasFailingStream;

    /** Until then, only an answer of the arbiter begins a turn. The turns of many streams would otherwise slow a switchover down. */
    private long resumeNs;

    /** Whether this site converts a record of version 1. */
    private boolean migrates;

    /** The size of the set in that record, while the writers of its original still await the former members. Otherwise 0. */
    private int formerSize;

    private long migratedNs;

    /** Whether the operator gives up the streams that no site has. */
    private boolean isForced;

    /** The first error of an arbiter that is still down. */
    private String failure = "";

    private String problem = "";
    private String fault = "";

    Arbitration(final SiteContext site, final StreamTable streams, final ArbiterSettings settings) {
        super(site, streams);
        this.settings = settings;
        check = new RecordCheck(site, streams, settings.silenceNs());
        listed = new ListedStreams(site, streams, settings.silenceNs());
        probe = new DiskProbe(site.env, settings.silenceNs());
        client = new RecordClient(settings.arbiter(), site.env.clock(), site.env.turns()::wake);
        resumeNs = turnNs;
    }

    /** Returns null unless the list is open. */
    private GroupSeat seat() {
        return list != null && streams.get(StreamList.NAME).seat() instanceof GroupSeat seat ? seat : null;
    }

    @Override
    public String fault() {
        return fault;
    }

    SiteView.Membership membership() {
        final ArbiterRecord record = client.record();
        final boolean isMember = record != null
                && (record.former() != null
                        ? new RecordMigration(record.former(), listed).isMember()
                        : record.isEmpty() || (seat() != null && seat().isMember() && listed.isAdmitted()));
        return isMember
                ? SiteView.Membership.COMPLETE
                : failure.isEmpty() ? SiteView.Membership.INCOMPLETE : SiteView.Membership.NO_ANSWER;
    }

    @Override
    public int mark() {
        return settings.name();
    }

    @Override
    public boolean isOwner() {
        return seat() != null && seat().isRecorded() && list.isRead();
    }

    /** The new original could acknowledge nothing until it is recorded. */
    @Override
    public Optional<String> obstacleToSwitchover() {
        return client.problem().isEmpty()
                ? Optional.empty()
                : Optional.of("this site cannot use the arbiter (" + PrintableText.of(client.problem())
                        + "), so it could acknowledge nothing as the original."
                        + " Repair the arbiter first. If the original is lost too, add --force --alone");
    }

    @Override
    public boolean isReplaced() {
        return client.problem().isEmpty() && seat() != null && seat().mustYield();
    }

    @Override
    public Optional<Reply> promoteList(final boolean byForce) {
        isForced |= byForce;
        return super.promoteList(byForce);
    }

    @Override
    public boolean allows(final String name, final Order order) {
        final Seat seat = streams.get(name).seat();
        return switch (order) {
            case REWIND -> seat != null && seat.mustYield();
            case RESTART -> seat instanceof StreamSeat own && own.mayRestart();
            case CREATE ->
                isList(name)
                        && (migrates || (isUnused() && streams.all().stream().anyMatch(this::needsList)));
            case DELETE -> false;
        };
    }

    /** The first list begins at a site that leads a stream, or wants to create the first one. Another site could lack acknowledged messages. */
    private boolean needsList(final SiteStream stream) {
        final Stream<Report.Journal> others = site.exchanges.stream()
                .flatMap(exchange -> exchange.received().values().stream())
                .map(Report::journal)
                .filter(Objects::nonNull);
        if (stream.isWritable()) {
            final SiteState state = stream.served.control.state();
            return others.noneMatch(other -> other.streamId().equals(stream.streamId())
                    && state.lineage.relationOf(other.lineage()) == Lineage.Relation.NEWER);
        }
        return !stream.isList()
                && stream.streamId() == null
                && stream.allows(Order.CREATE)
                && others.noneMatch(Report.Journal::isOriginal);
    }

    private boolean isUnused() {
        return client.record() != null && client.record().isEmpty();
    }

    @Override
    public boolean mayBegin() {
        return isUnused() ? streams.get(StreamList.NAME).isWritable() || super.mayBegin() : isOwner();
    }

    @Override
    public boolean mayCreate(final String name) {
        return isList(name)
                ? allows(name, Order.CREATE)
                : isOwner() && !list.listings().containsKey(name);
    }

    /** A member takes over after a silence, and could then create a stream with the same name. */
    @Override
    public Optional<String> obstacleToCreation() {
        if (!isOwner() || client.confirmedNs() < settings.silenceNs()) {
            return Optional.empty();
        }
        return Optional.of(
                fault.isEmpty() || !problem.isEmpty()
                        ? "this site cannot use the arbiter ("
                                + PrintableText.of(client.problem().isEmpty() ? RecordClient.SILENT : client.problem())
                                + ")"
                        : "this site " + fault);
    }

    @Override
    public boolean isNew(final String name) {
        return isList(name)
                ? migrates
                : mayCreate(name)
                        && !list.names().contains(name)
                        && !list.listings().isEmpty();
    }

    @Override
    public boolean precedes(final String name, final Report peer) {
        return isList(name) ? migrates || super.precedes(name, peer) : isOwner();
    }

    @Override
    public boolean isBehind(final ReportExchange peer) {
        final Report report = peer.received(StreamList.NAME);
        return isOwner()
                && report != null
                && report.journal() != null
                && !report.journal().lineage().contains(seat().epochId());
    }

    @Override
    public Optional<UUID> formerEpoch(final String name) {
        return Optional.ofNullable(client.record())
                .map(ArbiterRecord::former)
                .map(former -> former.rows().get(name))
                .map(FormerRecord.Row::epochId);
    }

    @Override
    public void onCreated(final String name) {
        onRoleChanged();
    }

    /** A site copies no list before it knows that the record has no other one. */
    @Override
    public boolean isForeign(final String name, final UUID streamId) {
        if (isList(name)) {
            final ArbiterRecord record = client.record();
            return record == null
                    || !(record.isEmpty()
                            || (record.row() != null && record.row().link().equals(streamId)));
        }
        final Listing listing = list == null ? null : list.listings().get(name);
        return isDeleted(streamId)
                || (listing != null
                        && list.isCommitted(name)
                        && !listing.streamId().equals(streamId));
    }

    @Override
    public boolean isVoid(final String name) {
        final StreamSeat seat = listed.seatOf(name);
        return seat != null
                && seat.isBlank()
                && (isForeign(name, seat.streamId()) || isAbandoned(name, seat.streamId()));
    }

    @Override
    public boolean isAbandoned(final String name, final Report peer) {
        if (isList(name)) { // this site would have to give that list up again
            final Row row = client.record() == null ? null : client.record().row();
            return row != null && !peer.journal().lineage().contains(row.epochId());
        }
        return peer.journal().durable() == 0
                && peer.inquiry().generation() == 0
                && isAbandoned(name, peer.journal().streamId());
    }

    private boolean isAbandoned(final String name, final UUID streamId) {
        return seat() != null
                && !list.listings().containsKey(name)
                && StreamIds.precedesTakeOver(streamId, seat().control.state().lineage, list.readEnd());
    }

    @Override
    boolean overrulesRivals() {
        return seat() != null && seat().succeeds() && seat().overrules();
    }

    @Override
    public UUID newStreamId() {
        return isOwner() ? StreamIds.next(seat().epochId()) : super.newStreamId();
    }

    @Override
    public int doWork(final long nowNs) {
        final RecordClient.Answer answer = client.poll();
        if (answer == RecordClient.Answer.NONE
                && !listed.hasMoreWrites()
                && (nowNs - resumeNs < 0 || (nowNs - turnNs < TURN_NS && progress == progress()))) {
            return 0;
        }
        turnNs = nowNs;
        progress = progress();
        probe.doWork(streams.all(), nowNs);
        final ArbiterRecord record = client.record();
        final SiteStream own = streams.get(StreamList.NAME);
        own.attempt(() -> writer.check(nowNs));
        final boolean isIdle = writer.isIdle(nowNs);
        if (own.seat() instanceof GroupSeat seat) {
            own.attempt(() -> observe(own, seat, record, nowNs));
        }
        final GroupSeat seat = seat();
        final boolean isKnown = seat == null ? own.streamId() == null : list.isRead();
        if (isOwner() && (seat.row().members().size() >= formerSize || nowNs - migratedNs >= settings.silenceNs())) {
            formerSize = 0;
        }
        final boolean runsStreams = isKnown && listed.needTurn(facts(seat, isIdle), nowNs);
        if (runsStreams) {
            listed.observe(seat, list, !isIdle, client.problem().isEmpty(), nowNs);
        } else if (!isKnown && seat != null) {
            seat.onStreams(Standing.UNKNOWN);
        }
        if (answer.hasRecord()) {
            check.onAnswer(
                    record, seat == null || !seat.leads() || listed.leadsAll() ? Map.of() : list.listings(), nowNs);
        }
        updateProblem();
        if (seat != null) {
            own.attempt(() -> store(seat, answer, nowNs));
        }
        if (runsStreams) {
            runStreams(own, seat, isIdle, nowNs);
        }
        updateFault(seat, nowNs);
        if (client.isIdle()) {
            own.attempt(() -> write(own, isKnown, isIdle, nowNs));
        }
        if (client.isIdle()
                && client.idleNs()
                        >= (client.isFresh() && isOwner() && fault.isEmpty() && !seat().suspectsMember(TURN_NS)
                                ? settings.silenceNs()
                                : READ_NS)) { // a stopping copy leaves the set by itself
            client.read();
        }
        final long endNs = site.env.clock().nanoTime();
        resumeNs = endNs + Math.min(TURN_NS, 3 * (endNs - nowNs));
        return answer == RecordClient.Answer.NONE ? 0 : 1;
    }

    private List<Object> facts(final GroupSeat seat, final boolean isIdle) {
        final ArbiterRecord record = client.record();
        return Arrays.asList(
                record,
                problem,
                client.problem(),
                isIdle,
                isForced,
                seizes,
                formerSize,
                seat == null
                        ? null
                        : List.of(
                                seat.control.state().commit,
                                seat.control.awaitsPeers(),
                                list.readEnd(),
                                seat.applicants(),
                                List.copyOf(seat.joining())));
    }

    private void runStreams(final SiteStream own, final GroupSeat seat, final boolean isIdle, final long nowNs) {
        listed.store(
                this::health,
                isOwner() && client.problem().isEmpty(),
                formerSize > 0,
                isSuccessor ? "has stopped" : "was silent");
        if (seat != null) {
            catalog.removeDeleted(
                    list,
                    seat.committedEnd().isPresent()
                            && list.readEnd() >= seat.row().position());
            addListed(nowNs);
            own.attempt(() -> lead(own, seat, isIdle, nowNs));
        }
        gather(seat != null && mayGather(seat), nowNs);
        hasFailingStream = listed.any(each -> each.leads() && each.isFailing());
    }

    /** Returns whether this site leads a list that can become the recorded one, and gets no streams by a take-over. */
    private boolean mayGather(final GroupSeat seat) {
        final boolean takesOver = seizes || (seat.isCurrent() && listed.any(StreamSeat::isAwaitingEpoch));
        return seat.leads()
                && !seat.isRuled()
                && !takesOver
                && (seat.isRecorded()
                        || ((seat.isFormed() || isUnused())
                                && check.rivals(seat).findAny().isEmpty()));
    }

    /** Returns a number that changes when a change of the list has come a step further. The next step then need not wait for the time of a turn. */
    private long progress() {
        final GroupSeat seat = seat();
        return seat == null || !seat.leads() || !writer.isIdle(turnNs)
                ? progress
                : seat.control.durable() + (list.isComplete() ? 0 : seat.reachedEnd());
    }

    private void observe(final SiteStream own, final GroupSeat seat, final ArbiterRecord record, final long nowNs)
            throws IOException {
        seat.observe(record == null ? null : record.row(), nowNs);
        if (seat.isElected()) {
            own.afterLane(seat::takeOver).run();
            own.wake();
        }
        final Optional<String> flaw = check.flawOfList(seat, record);
        if (flaw.isPresent()) {
            catalog.discardList(own, flaw.get());
            return;
        }
        read(own);
        seat.committedEnd().ifPresent(list::commit);
        list.shorten();
    }

    private void store(final GroupSeat seat, final RecordClient.Answer answer, final long nowNs) throws IOException {
        seat.store(answer, health(seat));
        if (client.problem().isEmpty() && !mustBeSole(seat, nowNs)) {
            seat.invite();
        }
    }

    private void updateProblem() {
        final boolean isDown = client.failingNs() >= settings.silenceNs();
        if (isDown == failure.isEmpty()) {
            failure = isDown ? client.problem().isEmpty() ? RecordClient.SILENT : client.problem() : "";
        }
        final String next = isDown ? failure : check.problem();
        if (!next.equals(problem)) {
            problem = next;
            site.options
                    .log()
                    .accept(next.isEmpty() ? "the arbiter works again" : "the arbiter cannot be used: " + next);
        }
    }

    private Members.Health health(final Seat journal) {
        final ArbiterRecord record = client.record();
        final GroupSeat seat = seat();
        final Members.Health stored = journal.members().health();
        final boolean isKnown = record != null && record.former() == null;
        boolean isIsolated = stored.isIsolated();
        if (seat != null && seat.leads() && seat.isFormed()) {
            isIsolated = !seat.isConfirmed() || (!problem.isEmpty() && seat.hearsNoMember());
        } else if (isKnown && !record.isEmpty()) {
            isIsolated = seat == null || seat.row() == null;
        }
        return new Members.Health(
                isKnown
                        ? seat != null
                                && seat.isMember()
                                && (!(journal instanceof StreamSeat each) || each.isAdmitted())
                        : stored.isMember(),
                journal.leads() && isIsolated,
                record != null && record.isPaused(),
                isDeleted(journal.streamId())
                        || (stored.isDeleted()
                                && (seat == null || !seat.isCurrent() || list.hasDeletion(journal.streamId()))),
                problem);
    }

    /** Appends to the list, or takes it if the operator has taken a stream over without it. */
    private void lead(final SiteStream own, final GroupSeat seat, final boolean isIdle, final long nowNs)
            throws IOException {
        if (seat.leads()
                && !seat.isSole()
                && !Watermark.isAlone(seat.control.state())
                && listed.any(each -> each.isHeld() && Watermark.isAlone(each.control.state()))) {
            onAlone(); // the members can lack what that stream has acknowledged
        }
        gathering.pull(own, !seat.leads() && listed.any(each -> each.isCurrent() && each.isForced()), true, nowNs);
        if (own.isWritable() && !seat.control.awaitsPeers() && isIdle && seat.isFormed() && !seat.isRuled()) {
            final List<ListEntry> entries = new ArrayList<>(listed.omissions(isForced
                    || (!seat.isRecorded()
                            && seat.control.state().epoch().cause() == StreamEpoch.Cause.TAKE_OVER
                            && seat.succeeds())));
            if (seat.isRecorded() && entries.isEmpty()) {
                entries.addAll(list.summary());
            }
            if (seat.isRecorded() && entries.isEmpty()) {
                entries.addAll(listed.entries(seat.isSole() && wantsStreams(nowNs), nowNs));
                seizes &= entries.stream().anyMatch(ListEntry.Update.class::isInstance);
                entries.addAll(namingEntries());
            }
            writer.append(own, entries);
        }
        isForced &= own.isBeingPromoted() || (own.isWritable() && !isIdle);
    }

    /** Returns whether this original of the list should take over the streams that it does not lead. */
    private boolean wantsStreams(final long nowNs) {
        return seizes || (!client.record().isPaused() && listed.unserved(nowNs).isPresent());
    }

    /** Returns whether this original is about to take streams over, which only the sole member does. */
    private boolean mustBeSole(final GroupSeat seat, final long nowNs) throws IOException {
        return seat.isRecorded() && wantsStreams(nowNs) && !listed.leadsAll() && listed.mayTakeOver();
    }

    private void updateFault(final GroupSeat seat, final long nowNs) {
        final boolean leads = seat != null && seat.leads();
        String next = "";
        if (probe.isFailing() || (leads && (seat.isFailing() || !list.isRead())) || hasFailingStream) {
            next = "its disk fails, hangs or has lost frames";
        } else if (leads && !problem.isEmpty() && seat.hearsNoMember()) {
            next = "it reaches neither the arbiter nor a member";
        } else if (leads && seat.row() != null && seat.unservedNs(nowNs) >= settings.silenceNs()) {
            next = "it is not the recorded original";
        } else if (leads && listed.unserved(nowNs).isPresent()) {
            next = "it is not the recorded original of "
                    + PrintableText.of(listed.unserved(nowNs).get())
                    + ". If no site is, run: venation link promote --force PARENT";
        }
        next = next.isEmpty() ? "" : Report.Inquiry.OBSTACLE + next;
        if (!next.equals(fault)) {
            fault = next;
            site.options.log().accept(fault.isEmpty() ? "this site can continue" : "this site " + fault);
            streams.all().forEach(SiteStream::wake);
        }
    }

    /** Writes the record, if that is due. */
    private void write(final SiteStream own, final boolean isKnown, final boolean wasIdle, final long nowNs)
            throws IOException {
        final ArbiterRecord record = client.record();
        final GroupSeat seat = seat();
        if (record == null || !client.isFresh() || !probe.isWorking()) {
            return;
        }
        migrates &= record.former() != null;
        if (record.former() != null && (seat == null || !seat.isFormed())) {
            if (isKnown && wasIdle) {
                migrate(own, record, nowNs);
            }
            return;
        }
        if (seat == null || (record.row() != null && seat.row() == null)) {
            return;
        }
        seizes &= !seat.isRuled();
        final Row row = propose(seat, record, isKnown, nowNs);
        final boolean renews = seat.isRecorded()
                && ((fault.isEmpty()
                                && (record.isReleased()
                                        || client.writtenNs() >= settings.silenceNs() / RENEWALS_PER_SILENCE))
                        || seat.awaitsFormerMember()
                        || (record.row().position() < list.changedEnd()
                                && row.position() > record.row().position()));
        if (renews
                || (record.former() != null && seat.leads())
                || (row == null
                        ? record.row() != null
                        : record.row() == null
                                || row.generation() != record.row().generation())) {
            client.write(record.with(row));
        }
    }

    private Row propose(final GroupSeat seat, final ArbiterRecord record, final boolean isKnown, final long nowNs)
            throws IOException {
        final boolean isOutdated = seat.row() != null && !seat.isCurrent() && !seat.leads();
        if ((seat.isRuled() || isOutdated)
                && !record.isPaused()
                && (record.isReleased()
                        || Math.min(client.unchangedNs(), seat.unservedNs(nowNs)) >= settings.silenceNs())) {
            final Optional<Row> seized =
                    seat.isMember() && isKnown && list.readEnd() >= record.row().position() && listed.mayTakeOver()
                            ? seat.seize()
                            : Optional.empty();
            if (seized.isPresent()) {
                seizes = true;
                isSuccessor = record.isReleased();
                return seized.get();
            }
            seat.stream.logOnce(
                    "the original is silent or has stopped, but this site does not take over, because it is not in sync or is damaged");
        }
        return !seat.isSole() && isKnown && mustBeSole(seat, nowNs) ? seat.alone() : seat.propose();
    }

    private void migrate(final SiteStream own, final ArbiterRecord record, final long nowNs) throws IOException {
        final RecordMigration migration = new RecordMigration(record.former(), listed);
        final boolean isSilent = client.unchangedNs() >= settings.silenceNs();
        final boolean isOriginal = migration.isOriginal(isSilent);
        migrates =
                !migration.isOutdated() && (isOriginal || migration.isSuccessor(isSilent, settings.silenceNs(), nowNs));
        final GroupSeat seat = seat();
        if (migration.isOutdated()) {
            client.write(record.with(null));
        } else if (migrates && seat == null) {
            own.wake();
        } else if (migrates && !own.isWritable()) {
            catalog.discardList(own, "the arbiter has never recorded it");
        } else if (migrates && seat.tag != 0) {
            final List<ListEntry> entries = migration.entries(list, seat.tag);
            writer.append(own, entries);
            if (entries.isEmpty()) {
                seizes = !isOriginal;
                formerSize = isOriginal ? migration.setSize() : 0;
                migratedNs = nowNs;
                isSuccessor = record.former().owner() == 0;
                client.write(record.with(seat.alone()));
            }
        }
    }

    private boolean mayRelease() {
        return isOwner() && !client.record().isPaused() && seat().hasSuccessor();
    }

    /** Returns whether this original could hand over at its stop, if the members had its last frames. */
    boolean awaitsMembers() {
        return mayRelease()
                && (!list.isComplete()
                        || listed.any(each -> each.isHeld()
                                && (each.isWaiting() || each.members().size() == 0)));
    }

    /** Lets this site leave the set, or lets a member replace it if that loses nothing. */
    Departure departure() {
        final GroupSeat seat = seat();
        return seat == null
                ? Departure.NONE
                : new Departure(
                        seat.tag,
                        mayRelease() && !awaitsMembers(),
                        seat.mayLeave(site.env.clock().nanoTime()) && !listed.any(Seat::leads));
    }

    @Override
    public void onClosed(final String name) {
        super.onClosed(name);
        if (isList(name)) {
            listed.forgetGroup();
        }
    }

    @Override
    public void close() {
        super.close();
        probe.close();
    }
}
