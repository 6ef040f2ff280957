package io.venation.link.internal.site;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.Members;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.arbiter.ArbiterRecord.Row;
import io.venation.link.internal.arbiter.Generations;
import io.venation.link.internal.arbiter.RecordClient;
import io.venation.link.internal.wire.Report;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;

/**
 * Decides which row this site wants at the arbiter. It sits on the list of the streams, whose directory stands for the site.
 *
 * <ol>
 *   <li>The original awaits each site that is, or may be, a member.
 *   <li>It stops awaiting one only after its own compare-and-set without that site is confirmed.
 *   <li>Only a member with an intact list in the recorded epoch takes over, and it shrinks the set to itself.
 *   <li>The original first awaits a new site, then lets it catch up with each stream, and only then asks to record it.
 *   <li>A site changes the set, or records itself without being a member, only while it leads all streams.
 *   <li>The original replaces a lost row only after each peer has stored the start of its new series of {@link Generations}.
 * </ol>
 */
final class GroupSeat extends Seat {
    private final MemberWatch watch;

    /** The awaited sites that are not recorded yet. */
    private final Set<Long> joining = new LinkedHashSet<>();

    /** The sites that only an older row of this original names. It awaits them until it has removed that row. */
    private final Set<Long> restored = new HashSet<>();

    /** Of the last record; null if that has none for this list. */
    private Row row;

    private List<Long> others = List.of();
    private Standing streams = Standing.UNKNOWN;

    /** The highest generation that a connected peer with the permission to promote reports. */
    private long heardGeneration;

    /** Whether the arbiter or the set has shown, since the journal was opened, that no other site has taken over. */
    private boolean isConfirmed;

    /** The start of the series that this original has begun in its present epoch and process, or 0. */
    private long ownSeries;

    private UUID joiningEpoch;

    /** When this site has last led as recorded, or has heard a site that does. */
    private long servedNs;

    GroupSeat(final StreamContext stream, final ArbiterSettings settings, final long nowNs) {
        super(stream, settings);
        watch = new MemberWatch(nowNs);
        servedNs = nowNs;
    }

    Row row() {
        return row;
    }

    @Override
    UUID namedEpoch() {
        return row == null ? null : row.epochId();
    }

    @Override
    boolean isCurrent() {
        return row != null && Generations.admits(generation(), row.generation());
    }

    /** Returns whether the arbiter has ever recorded this list, as far as this site knows. */
    boolean isFormed() {
        return generation() > 0;
    }

    private boolean isNamedOriginal() {
        return isCurrent() && row.original() == tag;
    }

    boolean isRecorded() {
        return isNamedOriginal() && leads() && descentFrom(row.epochId()) == Descent.SAME;
    }

    boolean isMember() {
        return isCurrent() && row.members().contains(tag);
    }

    /** Returns whether no other site is, or can become, a member. */
    boolean isSole() {
        return isRecorded() && row.members().size() == 1 && members().awaited().isEmpty();
    }

    /** Returns the other members of the last row. */
    List<Long> others() {
        return others;
    }

    Set<Long> joining() {
        return joining;
    }

    /** Returns the sites that follow the list closely, and are no members. */
    List<Long> applicants() {
        return watch.candidates().stream()
                .filter(site -> !others().contains(site))
                .toList();
    }

    /** Returns the name that a site has at all streams, or null. */
    String nameOf(final long site) {
        return watch.nameOf(site);
    }

    long silentNs(final long site) {
        return watch.silentNs(site);
    }

    @Override
    boolean mustYield() {
        return isCurrent() && row.original() != tag && !has(row.epochId()) && !overrules();
    }

    /** Returns the end of the own frames that the row has committed, or nothing if the row says nothing about them. */
    OptionalLong committedEnd() {
        return isCurrent() && has(row.epochId())
                ? OptionalLong.of(control.state().lineage.epochs().reversed().stream()
                        .takeWhile(epoch -> !epoch.id().equals(row.epochId()))
                        .mapToLong(StreamEpoch::sequence)
                        .reduce(row.position(), Math::min))
                : OptionalLong.empty();
    }

    /** Returns the end of the frames that this site and the other members have. */
    long reachedEnd() {
        return reachedBy(others());
    }

    private long reachedBy(final List<Long> sites) {
        long end = control.durable();
        for (final long site : sites) {
            end = Math.min(end, control.confirmedBy(site, epochId()));
        }
        return end;
    }

    void observe(final Row known, final long nowNs) throws IOException {
        row = known != null && known.link().equals(streamId()) ? known : null;
        tag = stream.served.peers.own.facts().tag();
        others = row == null ? List.of() : row.without(tag);
        watch.observe(control, stream.served.peers.list(), members().awaited(), nowNs);
        if (!leads() || !epochId().equals(joiningEpoch)) {
            servedNs = leads() && joiningEpoch != null ? nowNs : servedNs; // it needs time to record a new epoch
            joining.clear();
            ownSeries = 0;
            joiningEpoch = epochId();
        }
        isConfirmed = isConfirmed || !leads() || isRecorded() || isFollowedBySet();
        final long silentNs = isRecorded() || (succeeds() && !isEntitled())
                ? 0
                : row == null ? Long.MAX_VALUE : originalSilentNs(row.epochId(), watch::silentNs, nowNs);
        if (silentNs < nowNs - servedNs) {
            servedNs = nowNs - silentNs;
        }
    }

    void onStreams(final Standing standing) {
        streams = standing;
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

    /** Returns whether a peer has seen a later row than this site. */
    boolean lacksRowOfPeer() {
        return Generations.isOfRow(heardGeneration) && !Generations.admits(heardGeneration, generation());
    }

    /**
     * Returns the generation to store. An original without a current row begins a series above all that any site knows. It uses no series
     * of another epoch or process, because a request of that one can still land at another arbiter.
     */
    private long highestGeneration(final boolean hasAnswer) {
        final long known = Math.max(generation(), Generations.startOf(heardGeneration));
        if (row != null && Generations.admits(known, row.generation())) {
            return row.generation();
        }
        final long highest = Math.max(known, heardGeneration);
        if (hasAnswer
                && leads()
                && (Generations.isOfRow(highest) || (highest != ownSeries && isUndisputed((_, _) -> true)))) {
            ownSeries = Generations.nextStart(highest);
        }
        return Math.max(known, ownSeries);
    }

    /** Returns for how long the list has had no working original, as far as this site can tell. */
    long unservedNs(final long nowNs) {
        return isRecorded() ? 0 : nowNs - servedNs;
    }

    /** Returns whether this original cannot make its frames durable, or lacks some. */
    boolean isFailing() {
        return watch.diskStalledNs() >= settings.silenceNs() || lacksFrames(isRecorded() ? row.position() : 0);
    }

    boolean hearsNoMember() {
        final List<Long> awaited = members().awaited();
        return !awaited.isEmpty()
                && awaited.stream().allMatch(member -> watch.silentNs(member) >= settings.silenceNs());
    }

    private long stalledNs(final long site) {
        return Math.max(watch.stalledNs(site), streams.stalledNs().getOrDefault(site, 0L));
    }

    private boolean isSilent(final long site) {
        return stalledNs(site) >= settings.silenceNs();
    }

    /** Returns whether frames have waited so long for a member that it can have left the set. */
    boolean suspectsMember(final long patienceNs) {
        return leads() && members().awaited().stream().anyMatch(member -> stalledNs(member) >= patienceNs);
    }

    /** A silent member stays in a set of the minimum size. It then does not count, so that the writers are refused. */
    int workingSize() {
        final int size = row.members().size();
        final int working =
                size - (int) others().stream().filter(this::isSilent).count();
        return working < settings.minimum() ? working : size;
    }

    /** Stores what the last record means for the list. */
    void store(final RecordClient.Answer answer, final Members.Health health) throws IOException {
        if (tag == 0) {
            return;
        }
        final boolean isOwnWrite = answer == RecordClient.Answer.CONFIRMED;
        final SiteState state = control.state();
        final Members known = ownMembers();
        final Members set = leads() ? setOf(known, isOwnWrite) : known;
        final Members next = new Members(
                tag,
                highestGeneration(answer.hasRecord()),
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
            write(state.epoch().id(), next, endsAlone);
            if (isRecorded() && known.size() != next.size()) {
                stream.site
                        .options
                        .log()
                        .accept("the in-sync set has "
                                + (next.size() == 1 ? "only this site" : next.size() + " sites"));
            }
        }
    }

    private Members setOf(final Members known, final boolean isOwnWrite) {
        if (row == null) { // no site can take such a group over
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
            others().stream().filter(site -> !known.awaited().contains(site)).forEach(restored::add);
        }
        final List<Long> awaited = new ArrayList<>(mayStopAwaiting(isOwnWrite) ? joining : known.awaited());
        if (isCurrent() && !isRecorded()) {
            return known.withSet(0, awaited);
        }
        awaited.addAll(others());
        return known.withSet(isCurrent() ? workingSize() : known.size(), awaited);
    }

    private boolean mayStopAwaiting(final boolean isOwnWrite) {
        return isOwnWrite && isRecorded();
    }

    @Override
    boolean isElected() {
        return tag != 0 && isNamedOriginal() && !leads() && isNew(row.epochId());
    }

    @Override
    int firstSize() {
        return 1;
    }

    /** Begins to await the sites that have nearly caught up. */
    void invite() throws IOException {
        if (!isRecorded() || members().size() == 0 || !streams.leadsAll()) {
            return;
        }
        for (final long site : applicants()) {
            if (streams.near().contains(site)
                    && !joining.contains(site)
                    && row.members().size() + joining.size() <= JournalControl.PEER_LIMIT) {
                final List<Long> awaited = new ArrayList<>(members().awaited());
                awaited.add(site);
                write(epochId(), members().withSet(members().size(), awaited), false);
                joining.add(site);
            }
        }
    }

    /** Returns whether this original has a row to record that has another epoch or another original. */
    boolean succeeds() {
        return leads()
                && isCurrent()
                && tag != 0
                && !isRecorded()
                && (overrules()
                        || (isNamedOriginal()
                                && isNew(row.epochId())) // its request to take over has landed after a promotion
                        || (has(row.epochId())
                                && (descentFrom(row.epochId()) != Descent.SAME || Watermark.isAlone(control.state()))));
    }

    /** Returns whether this site has each acknowledged message, or the operator has given up the others. */
    private boolean isEntitled() {
        return isMember() || streams.leadsAll();
    }

    /** Returns the row that this site wants to have recorded, or null for none. */
    Row propose() throws IOException {
        if (!leads() || tag == 0) {
            return row;
        }
        final boolean isForced = Watermark.isAlone(control.state());
        if (!isCurrent()) {
            return (isForced || isUndisputed(this::refusesEarlierRows)) && isEntitled() && stream.served.isInPlace()
                    ? alone()
                    : null; // an older row would let a dropped member take over
        }
        if (succeeds() && isEntitled()) {
            return isForced || descentFrom(row.epochId()) != Descent.ORDERLY ? alone() : successor();
        }
        return !isRecorded() ? row : isForced && row.members().size() > 1 ? alone() : renewal();
    }

    /** Returns whether a peer cannot take over by any row that has existed so far. Its report is then also recent enough. */
    private boolean refusesEarlierRows(final Link link, final Report report) {
        return !report.inquiry().hasArbiter()
                || !stream.site.env.trust().mayPromote(link.peer(), stream.name)
                || (report.inquiry().generation() == ownSeries && generation() == ownSeries);
    }

    private Row nextRow(final UUID epochId, final long position, final List<Long> members) {
        return new Row(
                streamId(),
                Generations.next(Math.max(generation(), row == null ? 0 : row.generation()), epochId, members),
                epochId,
                position,
                List.copyOf(members));
    }

    /** Returns a row whose set has only this original. */
    Row alone() {
        joining.clear();
        return nextRow(epochId(), control.durable(), List.of(tag));
    }

    private Row successor() {
        final List<Long> members = new ArrayList<>(others());
        members.addFirst(tag);
        return nextRow(
                epochId(),
                Math.max(row.position(), control.state().epoch().sequence()),
                members.subList(0, Math.min(members.size(), JournalControl.PEER_LIMIT + 1)));
    }

    private Row renewal() {
        joining.removeIf(site -> row.members().contains(site) || isSilent(site));
        final List<Long> members = new ArrayList<>(row.members());
        if (streams.leadsAll()) {
            joining.stream()
                    .filter(site -> streams.ready().contains(site)
                            && reachedBy(List.of(site)) >= Math.max(streams.listEnd(), row.position()))
                    .forEach(members::add);
            for (final long member : others()) { // below the minimum, the member is worth more as a successor
                if ((isSilent(member)
                                || watch.isBarred(member)
                                || streams.barred().contains(member))
                        && members.size() > settings.minimum()) {
                    members.remove(Long.valueOf(member));
                }
            }
        }
        // A new member needs the entries that admit its directories, even if another member lacks them.
        final long position = Math.max(
                Math.max(row.position(), row.members().containsAll(members) ? 0 : streams.listEnd()),
                reachedBy(members.subList(1, members.size())));
        return members.equals(row.members()) && epochId().equals(row.epochId())
                ? new Row(row.link(), row.generation(), row.epochId(), position, row.members())
                : nextRow(epochId(), position, members);
    }

    /** Returns whether writers wait for a site that the row lacks, and that is not joining. Only a confirmed request ends that. */
    boolean awaitsFormerMember() {
        return isRecorded()
                && members().awaited().stream()
                        .anyMatch(site -> !row.members().contains(site) && !joining.contains(site));
    }

    /** Returns whether another site is recorded, and this one does not lead in a later epoch. */
    boolean isRuled() {
        return isCurrent() && !isRecorded() && !succeeds() && !(isNamedOriginal() && isNew(row.epochId()));
    }

    /** Returns the row with which this site takes the group over, or null if it must not. */
    Row seize() throws IOException {
        return isMember() && isIntact(row.epochId(), row.position())
                ? nextRow(UUID.randomUUID(), row.position(), List.of(tag))
                : null;
    }

    /** Returns whether this is the recorded original, and a member that could replace it is connected. */
    boolean hasSuccessor() {
        return isRecorded()
                && streams.leadsAll()
                && control.peers().stream()
                        .anyMatch(peer -> peer.isStreaming() && others().contains(peer.directoryTag()));
    }

    /** Returns whether this is a member whose original runs, and can do without it. */
    boolean mayLeave(final long nowNs) {
        return isMember()
                && !leads()
                && row.members().size() > settings.minimum()
                && unservedNs(nowNs) < settings.silenceNs() / 2;
    }
}
