package io.venation.link.internal.site;

import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.Members;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.arbiter.ArbiterRecord.Row;
import io.venation.link.internal.arbiter.Generations;
import io.venation.link.internal.arbiter.RecordClient;
import io.venation.link.internal.wire.PositionChecks;
import io.venation.link.internal.wire.Report;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Applies the rules of automatic failover to one open journal. They keep this invariant: each member of the recorded set has each message
 * that was acknowledged as in-sync.
 *
 * <ol>
 *   <li>The original awaits each directory that is, or may be, a member.
 *   <li>It stops awaiting one only after its own compare-and-set without that directory is confirmed.
 *   <li>Only an intact member in the recorded epoch takes over, and it shrinks the set to itself.
 *   <li>The original first awaits a new site, then lets it catch up, and only then asks to record it.
 *   <li>A new stream acknowledges nothing until the members of the other streams have joined, or have had the time for that.
 *   <li>The original replaces a lost row only after each peer has stored the start of its new series of {@link Generations}.
 * </ol>
 */
final class Seat {
    /** An original that was heard within this time can hand over. */
    private static final long HEARD_NS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private final StreamContext stream;
    private final JournalControl control;
    private final ArbiterSettings settings;
    private final MemberWatch watch;

    /** The end of the frames, and the ticket of the shared positions, that can have been acknowledged without a site. */
    private record Debt(long end, long ticket) {}

    /** By each awaited directory that is not recorded yet. */
    private final Map<Long, Debt> joining = new LinkedHashMap<>();

    /** The directories that only an older row of this original names. It awaits them until it has removed that row. */
    private final Set<Long> restored = new HashSet<>();

    /** Of the last record; null if that lacks the stream. */
    private Row row;

    /** The highest generation that a connected peer with the permission to promote reports. */
    private long heardGeneration;

    /** Whether the arbiter or the set has shown, since the journal was opened, that no other site has taken over. */
    private boolean isConfirmed;

    /** Whether the original had stopped when this site last asked to take over. */
    private boolean isSuccessor;

    private long tag;
    private UUID joiningEpoch;

    /** When this site has last led the stream as recorded, or has heard a site that does. */
    private long servedNs;

    Seat(final StreamContext stream, final ArbiterSettings settings, final long nowNs) {
        this.stream = stream;
        this.settings = settings;
        control = stream.served.control;
        watch = new MemberWatch(nowNs);
        servedNs = nowNs;
    }

    long tag() {
        return tag;
    }

    Row row() {
        return row;
    }

    private Members members() {
        final Members stored = control.state().members;
        return stored == null ? Members.NONE : stored;
    }

    boolean leads() {
        return control.state().role().leads();
    }

    /** Returns whether the row exists, and is not older than one that this site has seen. */
    boolean isCurrent() {
        return row != null && row.generation() >= members().generation();
    }

    boolean isNamedOriginal() {
        return isCurrent() && row.original() == tag;
    }

    boolean isRecorded() {
        return isNamedOriginal()
                && leads()
                && row.epochId().equals(control.state().epoch().id());
    }

    boolean isMember() {
        return isCurrent() && row.members().contains(tag);
    }

    UUID streamId() {
        return control.header().streamId();
    }

    /** Returns whether the journal has no frames, and this site has never seen a row of it. */
    boolean isBlank() {
        return members().generation() == 0 && control.written() == 0 && control.expectedEnd() == 0;
    }

    /** Returns the stored value. */
    Members.Health health() {
        return members().health();
    }

    /** Returns whether this site leads the stream as recorded, or only needs a further step for that. */
    boolean hasOrGetsRow() {
        return isRecorded() || succeeds() || (isNamedOriginal() && isNew(row.epochId()));
    }

    boolean replacesOlderRow() {
        return row != null && !isCurrent() && claimsAbandoned();
    }

    /** Returns whether this original may renew a record that no other site renews. */
    boolean claimsAbandoned() {
        return isRecorded()
                || (leads()
                        && !isCurrent()
                        && !health().isDeleted()
                        && (isUndisputed() || Watermark.isAlone(control.state())));
    }

    /** Returns whether a lineage has the recorded epoch, and this journal does not. The site then gives up its own frames for it. */
    boolean yieldsTo(final Lineage other) {
        return mustYield() && other.contains(row.epochId());
    }

    boolean mustYield() {
        return isCurrent()
                && row.original() != tag
                && !control.state().lineage.contains(row.epochId())
                && !row.epochId().equals(members().overruled());
    }

    /** Returns whether following a lineage would take this journal out of the recorded epoch. */
    boolean wouldLeave(final Lineage other) {
        return isCurrent() && control.state().lineage.contains(row.epochId()) && !other.contains(row.epochId());
    }

    /** Returns whether this site may skip frames that the original has deleted. */
    boolean mayRestart() {
        return isCurrent() && !isMember();
    }

    void observe(final Row known, final long nowNs) throws IOException {
        row = known;
        tag = stream.served.peers.own.facts().tag();
        watch.observe(control, stream.served.peers.list(), members().awaited(), nowNs);
        if (!leads() || !control.state().epoch().id().equals(joiningEpoch)) {
            servedNs = leads() && joiningEpoch != null ? nowNs : servedNs; // it needs time to record a new epoch
            joining.clear();
            joiningEpoch = control.state().epoch().id();
        }
        isConfirmed = isConfirmed || !leads() || isRecorded() || isFollowedBySet();
        final long silentNs = isRecorded() ? 0 : originalSilentNs(nowNs);
        if (silentNs < nowNs - servedNs) {
            servedNs = nowNs - silentNs;
        }
    }

    /** Keeps the clients away from an original that has just started, because a member can have replaced it meanwhile. */
    void doubtRole() throws IOException {
        if (leads() && !members().awaited().isEmpty()) {
            control.update(state -> state.members = state.members.isolated());
        }
    }

    private boolean isFollowedBySet() {
        final List<Long> following = new ArrayList<>();
        for (final Link link : stream.site.links) {
            final Report report = stream.reportOf(link);
            final Report.Journal other = report == null ? null : report.journal();
            if (other != null
                    && other.isCopy()
                    && !other.isFenced()
                    && other.lineage().equals(control.state().lineage)) {
                following.add(other.site().tag());
            }
        }
        return following.containsAll(members().awaited());
    }

    boolean isConfirmed() {
        return isConfirmed;
    }

    void hear(final List<Heard> heard) {
        heardGeneration = 0;
        for (final Heard each : heard) {
            if (each.peer().mayPromote()) {
                heardGeneration =
                        Math.max(heardGeneration, each.report().inquiry().generation());
            }
        }
    }

    /** Returns the highest generation that this site has stored. */
    long generation() {
        return members().generation();
    }

    /** Returns whether a peer has seen a later row than this site. */
    boolean lacksRowOfPeer() {
        return Generations.isOfRow(heardGeneration) && heardGeneration > generation();
    }

    /** Returns the generation to store. An original without a current row begins a series above all rows that any site knows. */
    private long highestGeneration(final boolean hasAnswer, final Members.Health health) {
        final long known = Math.max(generation(), Generations.startOf(heardGeneration));
        if (row != null && row.generation() >= known) {
            return row.generation();
        }
        final long highest = Math.max(known, heardGeneration);
        return hasAnswer && leads() && !health.isDeleted() && Generations.isOfRow(highest)
                ? Generations.nextStart(highest)
                : known;
    }

    private long originalSilentNs(final long nowNs) {
        long silentNs = Long.MAX_VALUE;
        for (final Link link : stream.site.links) {
            final Report report = stream.reportOf(link);
            if (row != null && report != null && report.journal() != null && serves(report)) {
                silentNs = Math.min(
                        silentNs,
                        Math.min(
                                link.sink().silentNs(nowNs),
                                watch.silentNs(report.journal().site().tag())));
            }
        }
        return silentNs;
    }

    /** A slow switchover of many streams must not turn into a failover. */
    private boolean serves(final Report report) {
        final Report.Journal journal = report.journal();
        return (journal.isOriginal() || (journal.grant() != null && stream.replica.isCandidate()))
                && journal.lineage().contains(row.epochId())
                && report.inquiry().fault().isEmpty();
    }

    /** Returns for how long the stream has had no working original, as far as this site can tell. */
    long unservedNs(final long nowNs) {
        return isRecorded() ? 0 : nowNs - servedNs;
    }

    /** Returns whether another site is the recorded original, and can hand over. */
    boolean hearsOtherOriginal(final long nowNs) {
        return isCurrent() && !isNamedOriginal() && !leads() && unservedNs(nowNs) < HEARD_NS;
    }

    /** Returns whether this original cannot make its frames durable, or lacks some. */
    boolean isFailing() {
        return watch.diskStalledNs() >= settings.silenceNs()
                || control.durable() < Math.max(control.expectedEnd(), isRecorded() ? row.position() : 0);
    }

    boolean hearsNoMember() {
        final List<Long> awaited = members().awaited();
        return !awaited.isEmpty()
                && awaited.stream().allMatch(member -> watch.silentNs(member) >= settings.silenceNs());
    }

    /** Returns whether frames have waited so long for a member that it can have left the set. */
    boolean suspectsMember(final long patienceNs) {
        return leads() && members().awaited().stream().anyMatch(member -> watch.stalledNs(member) >= patienceNs);
    }

    /** Stores what the last record means for the writers. */
    void store(final RecordClient.Answer answer, final Members.Health health) throws IOException {
        if (tag == 0) {
            return;
        }
        final boolean isOwnWrite = answer == RecordClient.Answer.CONFIRMED;

        final SiteState state = control.state();
        final Members known =
                members().directory() == tag ? members() : members().unrecorded();
        final Members set =
                health.isDeleted() ? known.withSet(0, known.awaited()) : leads() ? setOf(known, isOwnWrite) : known;
        final Members next = new Members(
                tag,
                highestGeneration(answer.hasRecord(), health),
                set.size(),
                set.awaited(),
                settings.minimum(),
                isRecorded() ? null : known.overruled(),
                health);
        final boolean endsAlone = isOwnWrite
                && isRecorded()
                && Watermark.isAlone(state)
                && row.members().size() == 1;
        if (endsAlone || !next.equals(state.members)) {
            write(state, next, endsAlone);
            if (isRecorded() && known.size() != next.size()) {
                stream.log("the in-sync set has " + (next.size() == 1 ? "only this site" : next.size() + " sites"));
            }
        }
    }

    private boolean isNew(final UUID epochId) {
        return !control.state().lineage.contains(epochId)
                && !control.state().departures.containsKey(epochId);
    }

    private Members setOf(final Members known, final boolean isOwnWrite) {
        if (row == null) { // no site can take such a stream over
            final List<Long> awaited = new ArrayList<>(known.awaited());
            if (isOwnWrite) {
                awaited.removeAll(restored);
                restored.clear();
            }
            return known.withSet(known.size(), awaited);
        }
        if (isCurrent() || row.original() != tag) {
            restored.clear();
        } else {
            row.without(tag).stream()
                    .filter(site -> !known.awaited().contains(site))
                    .forEach(restored::add);
        }
        final List<Long> awaited = new ArrayList<>(mayStopAwaiting(isOwnWrite) ? joining.keySet() : known.awaited());
        if (isCurrent() && !isRecorded()) {
            return known.withSet(0, awaited);
        }
        awaited.addAll(row.without(tag));
        return known.withSet(!isCurrent() ? known.size() : row.isForming() ? 0 : workingSize(), awaited);
    }

    /** A silent member stays in a set of the minimum size. It then does not count, so that the writers are refused. */
    private int workingSize() {
        final int size = row.members().size();
        final int working =
                size - (int) row.without(tag).stream().filter(this::isSilent).count();
        return working < settings.minimum() ? working : size;
    }

    private boolean isSilent(final long site) {
        return watch.stalledNs(site) >= settings.silenceNs();
    }

    private boolean mayStopAwaiting(final boolean isOwnWrite) {
        return isOwnWrite && isRecorded();
    }

    /** Keeps the watermark, which would fall if the set grows. */
    private void write(final SiteState before, final Members next, final boolean endsAlone) throws IOException {
        final long watermark = Watermark.of(control);
        control.update(state -> {
            if (state.epoch().equals(before.epoch())) {
                state.members = next;
                if (state.role().leads()) {
                    state.watermark = endsAlone ? watermark : Math.max(state.watermark, watermark);
                }
            }
        });
    }

    /** Returns whether the record names this copy as the original of a new epoch. */
    boolean isElected() {
        return tag != 0 && isNamedOriginal() && !leads() && isNew(row.epochId());
    }

    /** Enters that epoch. */
    void takeOver(final FrameJournal journal) throws IOException {
        final Members alone = members().unrecorded().withSet(1, List.of());
        journal.lead(journal.nextEpoch(row.epochId(), StreamEpoch.Cause.TAKE_OVER), state -> state.members = alone);
        stream.log("took the stream over, because the original " + (isSuccessor ? "has stopped" : "was silent")
                + " and this site was in sync");
    }

    /** Begins to await the sites that have nearly caught up. */
    void invite() throws IOException {
        if (!isRecorded() || (members().size() == 0 && !row.isForming())) {
            return;
        }
        for (final long site : watch.candidates()) {
            if (!row.members().contains(site)
                    && !joining.containsKey(site)
                    && row.members().size() + joining.size() <= JournalControl.PEER_LIMIT) {
                await(site);
                // after the write, because a writer reads in the opposite order
                joining.put(
                        site,
                        new Debt(
                                Math.max(control.durable(), control.expectedEnd()),
                                PositionChecks.of(control).ask()));
            }
        }
    }

    private void await(final long site) throws IOException {
        final List<Long> awaited = new ArrayList<>(members().awaited());
        awaited.add(site);
        write(control.state(), members().withSet(members().size(), awaited), false);
    }

    /** Returns whether this original has a row to record that has another epoch or another original. */
    boolean succeeds() {
        final SiteState state = control.state();
        if (!leads() || row == null || !isCurrent() || tag == 0 || isRecorded()) {
            return false;
        }
        return row.epochId().equals(members().overruled())
                || (isNamedOriginal() && isNew(row.epochId())) // its request to take over has landed after a promotion
                || (state.lineage.contains(row.epochId())
                        && (!row.epochId().equals(state.epoch().id()) || Watermark.isAlone(state)));
    }

    /** Returns whether this original has a forced take-over to record. */
    boolean overrules() {
        return succeeds() && control.state().epoch().cause() == StreamEpoch.Cause.TAKE_OVER;
    }

    /** Returns the names of the other members that this original hears. */
    Set<String> heardMembers() {
        return isRecorded()
                ? namesOf(row.without(tag).stream()
                        .filter(member -> watch.silentNs(member) < settings.silenceNs())
                        .toList())
                : Set.of();
    }

    private Set<String> namesOf(final List<Long> tags) {
        return stream.served.peers.list().stream()
                .filter(peer -> tags.contains(peer.entry().directoryTag()))
                .map(peer -> peer.name)
                .collect(Collectors.toSet());
    }

    /** Returns whether this is the original of a stream that has never had an in-sync set. */
    boolean isBeginning() {
        return leads() && generation() == 0;
    }

    /** Returns the row that this site wants to have recorded, or null for none. A new stream waits for the sites with the names in {@code partners}. */
    Row propose(final boolean isOwner, final Set<String> partners) throws IOException {
        if (!leads() || tag == 0) {
            return row;
        }
        final SiteState state = control.state();
        final boolean isForced = Watermark.isAlone(state);
        if (!isCurrent()) {
            return (isForced
                                    || isUndisputed()
                                    || (isOwner
                                            && row == null
                                            && members().generation() == 0
                                            && (isBlank() || streamId().equals(stream.createdId))))
                            && stream.served.isInPlace()
                    ? isBeginning() && !isForced && !partners.isEmpty() ? forming() : alone()
                    : null; // an older row would let a dropped member take over
        }
        if (succeeds()) {
            return isForced || !isOrderly(state.lineage) ? alone() : successor(state);
        }
        return isRecorded() && isOwner ? (isForced && row.members().size() > 1 ? alone() : renewal(partners)) : row;
    }

    private long nextGeneration() {
        return Math.max(members().generation(), row == null ? 0 : row.generation()) + 1;
    }

    private Row newRow(final long generation, final UUID epochId, final long position, final List<Long> members) {
        return new Row(streamId().getLeastSignificantBits(), generation, epochId, position, members);
    }

    private Row alone() {
        joining.clear();
        return newRow(nextGeneration(), control.state().epoch().id(), control.durable(), List.of(tag));
    }

    private Row forming() {
        return newRow(0, control.state().epoch().id(), 0, List.of(tag));
    }

    /** Returns whether only switchovers have led from the recorded epoch to this one. The members then still have all that they had. */
    private boolean isOrderly(final Lineage lineage) {
        return lineage.contains(row.epochId())
                && lineage.epochs().reversed().stream()
                        .takeWhile(epoch -> !epoch.id().equals(row.epochId()))
                        .allMatch(epoch -> epoch.cause() == StreamEpoch.Cause.SWITCHOVER);
    }

    private Row successor(final SiteState state) {
        final List<Long> members = new ArrayList<>(row.without(tag));
        members.addFirst(tag);
        return newRow(
                nextGeneration(),
                state.epoch().id(),
                Math.max(row.position(), state.epoch().sequence()),
                List.copyOf(members.subList(0, Math.min(members.size(), JournalControl.PEER_LIMIT + 1))));
    }

    private Row renewal(final Set<String> partners) {
        final UUID epochId = row.epochId();
        joining.keySet().removeIf(site -> row.members().contains(site) || isSilent(site) || watch.beganLate(site));
        final List<Long> members = new ArrayList<>(row.members());
        joining.forEach((site, debt) -> {
            if (hasCaughtUp(site, debt)) {
                members.add(site);
            }
        });
        for (final long member : row.without(tag)) { // below the minimum, the member is worth more as a successor
            if ((isSilent(member) || watch.isBarred(member)) && members.size() > settings.minimum()) {
                members.remove(Long.valueOf(member));
            }
        }
        if (row.isForming() && !namesOf(members).containsAll(partners)) {
            return row;
        }
        long position = control.durable();
        for (final long member : members.subList(1, members.size())) {
            position = Math.min(position, control.confirmedBy(member, epochId));
        }
        return newRow(
                members.equals(row.members()) && !row.isForming() ? row.generation() : nextGeneration(),
                epochId,
                Math.max(position, row.position()),
                List.copyOf(members));
    }

    private boolean hasCaughtUp(final long site, final Debt debt) {
        return control.confirmedBy(site, row.epochId()) >= Math.max(debt.end, row.position())
                && watch.hasAllBefore(site, debt.end)
                && PositionChecks.of(control).isConfirmedBy(debt.ticket, site, row.epochId());
    }

    /** Returns whether writers wait for a site that the row lacks, and that is not joining. Only a confirmed request ends that. */
    boolean awaitsFormerMember() {
        return isRecorded()
                && members().awaited().stream()
                        .anyMatch(site -> !row.members().contains(site) && !joining.containsKey(site));
    }

    /** Returns whether each peer has answered, and none has a claim on the stream. An empty or older record needs that. */
    private boolean isUndisputed() {
        final SiteState state = control.state();
        return stream.site.links.stream().allMatch(link -> {
            final Report report = stream.reportOf(link);
            if (report == null || report.journal() == null) {
                return report != null && report.kind() != Report.Kind.UNKNOWN;
            }
            final Report.Journal other = report.journal();
            if (isBlank() && other.durable() == 0 && !other.streamId().equals(streamId())) {
                return true; // two former owners have created an empty stream, and the record chooses one
            }
            if (!refusesEarlierRows(link, report)) {
                return false;
            }
            return switch (state.lineage.relationOf(other.lineage())) {
                case SAME ->
                    other.isCopy()
                            && !other.isFenced()
                            && other.grant() == null
                            && other.durable() <= control.durable();
                case OLDER -> true;
                case NEWER, CONFLICT -> false;
            };
        });
    }

    /** Returns whether a peer cannot take over by any row that has existed so far. Its report is then also recent enough. */
    private boolean refusesEarlierRows(final Link link, final Report report) {
        return !report.inquiry().hasArbiter()
                || !stream.site.env.trust().mayPromote(link.peer(), stream.name)
                || (report.inquiry().generation() == generation() && !Generations.isOfRow(generation()));
    }

    /** Returns the row with which this site takes the stream over, or null if it must not. */
    Row seize(final boolean hasOriginalStopped) throws IOException {
        isSuccessor = hasOriginalStopped;
        if (!(isMember() || (isCurrent() && row.isForming()))
                || !control.state().lineage.contains(row.epochId())
                || control.durable() < Math.max(row.position(), control.expectedEnd())
                || control.damaged() != JournalControl.NOT_DAMAGED
                || control.endProblem() != null
                || (control.written() > 0 && control.written() == control.first())) {
            return null;
        }
        try (JournalReader reader = new JournalReader(stream.directory, control, stream.site.env.kernels())) {
            return reader.lacksLastFrame()
                    ? null
                    : newRow(nextGeneration(), UUID.randomUUID(), row.position(), List.of(tag));
        }
    }

    /** Returns whether this is the recorded original, and a member is connected or the stream is too new to need one. */
    boolean hasSuccessor() {
        return isRecorded()
                && (row.isForming()
                        || control.peers().stream()
                                .anyMatch(peer ->
                                        peer.isStreaming() && row.members().contains(peer.directoryTag())));
    }

    /** Returns whether a member lacks frames that this original has written. */
    boolean hasLaggingMember() {
        return isRecorded()
                && row.without(tag).stream()
                        .anyMatch(member -> control.confirmedBy(member, row.epochId()) < control.written());
    }

    /** Returns whether this is a member whose original runs, and can do without it. */
    boolean mayLeave(final long nowNs) {
        return isMember()
                && !leads()
                && row.members().size() > settings.minimum()
                && unservedNs(nowNs) < settings.silenceNs() / 2;
    }
}
