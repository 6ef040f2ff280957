package io.venation.link.internal.site;

import io.venation.frame.internal.PrintableText;
import io.venation.journal.internal.Members;
import io.venation.link.internal.SiteView;
import io.venation.link.internal.arbiter.ArbiterRecord;
import io.venation.link.internal.arbiter.ArbiterRecord.Row;
import io.venation.link.internal.arbiter.RecordClient;
import io.venation.link.internal.request.Order;
import io.venation.link.internal.wire.Report;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.agrona.CloseHelper;

/**
 * Decides what a site asks of its arbiter. One site, the <i>owner</i>, renews the record, changes the in-sync sets, and moves all streams
 * to itself. The others read the record. Time decides only when a site asks, and each {@link Seat} decides what it may ask. One thread.
 */
final class Arbitration implements Ownership {

    private static final long TURN_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long READ_NS = TimeUnit.MILLISECONDS.toNanos(400);
    private static final int RENEWALS_PER_SILENCE = 4;

    @FunctionalInterface
    private interface Step {
        void run(SiteStream stream, Seat seat) throws IOException;
    }

    private final ArbiterSettings settings;

    final DiskProbe probe;

    private final SiteContext site;
    private final StreamTable streams;
    private final RecordClient client;
    private final RecordCheck check;
    private final Catalog catalog;
    private final Gathering gathering = new Gathering();

    private long turnNs;

    /** The number of rows that are forming, and when it has last changed. */
    private long formingCount;

    private long formingNs;

    /** Each site is the owner of a record without streams. */
    private boolean isOwner;

    /** The first error of an arbiter that is still down. */
    private String failure = "";

    private String problem = "";
    private String fault = "";

    Arbitration(final SiteContext site, final StreamTable streams, final ArbiterSettings settings) {
        this.site = site;
        this.streams = streams;
        this.settings = settings;
        catalog = new Catalog(site, streams);
        check = new RecordCheck(site, streams, settings.silenceNs());
        probe = new DiskProbe(site.env, settings.silenceNs());
        client = new RecordClient(settings.arbiter(), site.env.clock(), site.env.turns()::wake);
        turnNs = site.env.clock().nanoTime() - TURN_NS;
    }

    @Override
    public String fault() {
        return fault;
    }

    SiteView.Membership membership() {
        final boolean isMember = client.record() != null
                && client.record().rows().keySet().stream()
                        .map(name -> lacks(name) ? null : streams.get(name).seat())
                        .allMatch(seat -> seat != null && seat.isMember());
        return isMember
                ? SiteView.Membership.COMPLETE
                : failure.isEmpty() ? SiteView.Membership.INCOMPLETE : SiteView.Membership.NO_ANSWER;
    }

    @Override
    public int mark() {
        return settings.name();
    }

    @Override
    public boolean allows(final String name, final Order order) {
        final Seat seat = streams.get(name).seat();
        return seat != null && (order == Order.REWIND ? seat.mustYield() : order == Order.RESTART && seat.mayRestart());
    }

    @Override
    public boolean mayCreate(final String name) {
        return isOwner && !client.record().rows().containsKey(name);
    }

    @Override
    public boolean isOwner() {
        return isOwner;
    }

    @Override
    public boolean mayBegin() {
        return isOwner;
    }

    /** A record with streams lists them all. */
    @Override
    public boolean isNew(final String name) {
        return mayCreate(name) && !client.record().rows().isEmpty();
    }

    @Override
    public boolean precedes(final String name, final Report peer) {
        return isNew(name);
    }

    @Override
    public boolean isDeleted(final UUID streamId) {
        return client.record() != null && client.record().deleted().contains(streamId);
    }

    @Override
    public boolean isForeign(final String name, final UUID streamId) {
        final Row row = client.record() == null ? null : client.record().rows().get(name);
        return isDeleted(streamId) || (row != null && !row.describes(streamId));
    }

    @Override
    public boolean isVoid(final String name) {
        final SiteStream stream = streams.get(name);
        return stream.seat() != null && stream.seat().isBlank() && isForeign(stream.name, stream.streamId());
    }

    @Override
    public void onRoleChanged() {
        turnNs -= TURN_NS;
    }

    private List<Seat> seats() {
        return streams.all().stream()
                .map(SiteStream::seat)
                .filter(Objects::nonNull)
                .toList();
    }

    private void forEachSeat(final Step step) {
        for (final SiteStream stream : streams.all()) {
            if (stream.seat() != null) {
                stream.attempt(() -> step.run(stream, stream.seat()));
            }
        }
    }

    @Override
    public int doWork(final long nowNs) {
        final RecordClient.Answer answer = client.poll();
        if (answer == RecordClient.Answer.NONE && nowNs - turnNs < TURN_NS) {
            return 0;
        }
        turnNs = nowNs;
        probe.doWork(streams.all(), nowNs);
        final ArbiterRecord record = client.record();
        final Map<String, Row> rows = record == null ? Map.of() : record.rows();
        forEachSeat((stream, seat) ->
                seat.observe(isForeign(stream.name, seat.streamId()) ? null : rows.get(stream.name), nowNs));
        isOwner = record != null
                && (rows.isEmpty()
                        || (!record.isReleased() && seats().stream().anyMatch(seat -> seat.tag() == record.owner())));
        if (answer.hasRecord()) {
            final long count = rows.values().stream().filter(Row::isForming).count();
            formingNs = count == formingCount && count > 0 ? formingNs : nowNs;
            formingCount = count;
            check.onAnswer(record, nowNs);
        }
        updateProblem();
        forEachSeat((stream, seat) -> {
            final Members.Health health = health(seat);
            if (seat.isElected()) {
                stream.takeOver();
            }
            seat.store(answer, health);
        });
        if (record != null) {
            catalog.follow(rows.keySet(), nowNs);
            if (isOwner && client.problem().isEmpty()) {
                forEachSeat((_, seat) -> seat.invite());
            }
            forEachSeat((stream, seat) ->
                    gathering.pull(stream, seat.isRecorded(), isOwner && seat.hearsOtherOriginal(nowNs), nowNs));
        }
        updateFault(rows, nowNs);
        if (client.isIdle()) {
            request(record, nowNs);
        }
        return answer == RecordClient.Answer.NONE ? 0 : 1;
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

    private Members.Health health(final Seat seat) {
        final ArbiterRecord record = client.record();
        return new Members.Health(
                record == null ? seat.health().isMember() : seat.isMember(),
                seat.leads() && (!seat.isConfirmed() || (!problem.isEmpty() && seat.hearsNoMember())),
                record != null && record.isPaused(),
                record == null ? seat.health().isDeleted() : isDeleted(seat.streamId()),
                problem);
    }

    private void updateFault(final Map<String, Row> rows, final long nowNs) {
        String next = "";
        for (final SiteStream stream : streams.all()) {
            final Seat seat = stream.seat();
            final boolean leads = seat != null && seat.leads();
            if (probe.isFailing() || (leads && seat.isFailing())) {
                next = "its disk fails, hangs or has lost frames";
            } else if (leads && !problem.isEmpty() && seat.hearsNoMember()) {
                next = "it reaches neither the arbiter nor a member";
            } else if (rows.containsKey(stream.name)
                    && (leads || isOwner)
                    && stream.unservedNs(nowNs) >= settings.silenceNs()) {
                next = "it is not the recorded original of " + PrintableText.of(stream.name);
            }
        }
        next = next.isEmpty() ? "" : Report.Inquiry.OBSTACLE + next;
        if (!next.equals(fault)) {
            fault = next;
            site.options.log().accept(fault.isEmpty() ? "this site can continue" : "this site " + fault);
            streams.all().forEach(SiteStream::wake);
        }
    }

    private void request(final ArbiterRecord record, final long nowNs) {
        final ArbiterRecord next =
                record == null || !client.isFresh() || !probe.isWorking() ? null : propose(record, nowNs);
        if (next != null) {
            client.write(next);
        } else if (client.idleNs()
                >= (client.isFresh() && isSoleOwner(record) && fault.isEmpty() && !hasSuspect()
                        ? settings.silenceNs()
                        : READ_NS)) {
            client.read();
        }
    }

    /** While the record has no streams, another site can create the first one. */
    private boolean isSoleOwner(final ArbiterRecord record) {
        return isOwner && !record.rows().isEmpty();
    }

    /** A stopping copy leaves the set by itself. */
    private boolean hasSuspect() {
        return seats().stream().anyMatch(seat -> seat.suspectsMember(TURN_NS));
    }

    /** Returns the record to write now, or null. */
    private ArbiterRecord propose(final ArbiterRecord record, final long nowNs) {
        final boolean isAbandoned = record.isReleased() || client.unchangedNs() >= settings.silenceNs();
        final Map<String, Row> seized =
                !record.isPaused() && (isAbandoned || isOwner) ? seize(record, nowNs) : Map.of();
        final boolean owns =
                isOwner || !seized.isEmpty() || streams.all().stream().anyMatch(stream -> claims(stream, isAbandoned));
        final Map<String, Row> rows = new HashMap<>(record.rows());
        final List<UUID> deleted = new ArrayList<>(record.deleted());
        final Set<String> partners = partners(nowNs);
        if (owns) {
            final boolean isForced = seats().stream().anyMatch(Seat::overrules);
            rows.entrySet()
                    .removeIf(row -> lacks(row.getKey())
                            && (row.getValue().isForming() || (isForced && !isAtPeer(row.getKey()))));
        }
        forEachSeat((stream, seat) -> {
            if (isDeleted(seat.streamId())) { // its name can belong to a new stream
                return;
            }
            final boolean isForeign = isForeign(stream.name, seat.streamId());
            if (owns && seat.leads() && stream.allows(Order.DELETE)) {
                rows.computeIfPresent(stream.name, (_, row) -> isForeign ? row : null);
                deleted.add(seat.streamId());
            } else if (!isVoid(stream.name)) {
                final Row row = seat.propose(owns && !isForeign, partners);
                rows.compute(stream.name, (_, recorded) -> row == null && isForeign ? recorded : row);
            }
        });
        rows.putAll(seized);
        final long owner = !owns
                ? record.owner()
                : seats().stream()
                        .map(Seat::tag)
                        .filter(tag -> rows.values().stream().anyMatch(row -> row.original() == tag))
                        .findFirst()
                        .orElse(record.owner());
        final boolean renews = owns
                && !rows.isEmpty()
                && ((fault.isEmpty() && client.writtenNs() >= settings.silenceNs() / RENEWALS_PER_SILENCE)
                        || seats().stream().anyMatch(Seat::awaitsFormerMember));
        final boolean isChanged = owner != record.owner()
                || !deleted.equals(record.deleted())
                || !rows.keySet().equals(record.rows().keySet())
                || rows.entrySet().stream()
                        .anyMatch(row -> row.getValue().generation()
                                != record.rows().get(row.getKey()).generation());
        return isChanged || renews ? new ArbiterRecord(owner, record.isPaused(), rows, deleted) : null;
    }

    /** Returns the sites for which the new streams wait. That ends when no stream has got its set for the time of a silence. */
    private Set<String> partners(final long nowNs) {
        final boolean isLate = formingCount > 0 && nowNs - formingNs >= settings.silenceNs();
        return isLate || seats().stream().noneMatch(Seat::isBeginning)
                ? Set.of()
                : seats().stream().flatMap(seat -> seat.heardMembers().stream()).collect(Collectors.toSet());
    }

    private boolean lacks(final String name) {
        return streams.get(name) == null || streams.get(name).streamId() == null;
    }

    private boolean isAtPeer(final String name) {
        return site.exchanges.stream()
                .map(exchange -> exchange.received(name))
                .anyMatch(report -> report != null && report.journal() != null);
    }

    /** A site becomes the owner if the operator has moved a stream to it, or if it leads one and no site renews the record. */
    private boolean claims(final SiteStream stream, final boolean isAbandoned) {
        final Seat seat = stream.seat();
        return seat != null
                && ((seat.succeeds() && !gathering.hasPulled(stream))
                        || seat.replacesOlderRow()
                        || (isAbandoned && seat.claimsAbandoned()));
    }

    /** Returns the rows of all streams that this site does not lead, if none has a working original and it may take each over. */
    private Map<String, Row> seize(final ArbiterRecord record, final long nowNs) {
        final Set<String> needed = new HashSet<>(record.rows().keySet());
        needed.removeIf(name -> record.rows().get(name).isForming() && lacks(name));
        final List<SiteStream> others = streams.all().stream()
                .filter(stream -> needed.contains(stream.name)
                        && (stream.seat() == null || !stream.seat().hasOrGetsRow()))
                .toList();
        if (others.isEmpty()
                || !Set.copyOf(streams.names()).containsAll(needed)
                || (!record.isReleased()
                        && others.stream().anyMatch(stream -> stream.unservedNs(nowNs) < settings.silenceNs()))) {
            return Map.of();
        }
        final Map<String, Row> rows = new HashMap<>();
        forEachSeat((stream, seat) -> {
            if (others.contains(stream)) {
                final Row row = seat.seize(record.isReleased());
                if (row != null) {
                    rows.put(stream.name, row);
                }
            }
        });
        others.stream()
                .filter(stream -> !rows.containsKey(stream.name))
                .forEach(
                        stream -> stream.logOnce(
                                "the original is silent or has stopped, but this site does not take over, because it is not in sync or is damaged"));
        return rows.size() == others.size() ? rows : Map.of();
    }

    private boolean mayRelease() {
        return isOwner
                && !client.record().isPaused()
                && seats().stream().allMatch(seat -> !seat.isCurrent() || seat.hasSuccessor());
    }

    /** Returns whether this owner could hand over at its stop, if the members had its last frames. */
    boolean awaitsMembers() {
        return mayRelease() && seats().stream().anyMatch(Seat::hasLaggingMember);
    }

    /** Returns the sets that this site may leave, and its ownership if a member can replace it without a loss. */
    Departure departure() {
        final long nowNs = site.env.clock().nanoTime();
        final Map<String, Long> leaving = new HashMap<>();
        forEachSeat((stream, seat) -> {
            if (seat.mayLeave(nowNs)) {
                leaving.put(stream.name, seat.tag());
            }
        });
        return new Departure(
                mayRelease() && !awaitsMembers() ? client.record().owner() : ArbiterRecord.NO_OWNER, leaving);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(catalog, probe);
    }

    @Override
    public void onClosed(final String name) {
        gathering.stop(name);
    }
}
