package io.venation.link.internal.site;

import io.venation.journal.internal.Members;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.arbiter.ArbiterRecord.Row;
import io.venation.link.internal.arbiter.Generations;
import io.venation.link.internal.arbiter.RecordClient;
import io.venation.link.internal.replica.GroupClaim;
import io.venation.link.internal.replica.GroupEffect;
import io.venation.link.internal.replica.GroupEvent;
import io.venation.link.internal.replica.GroupReplica;
import io.venation.link.internal.replica.GroupSituation;
import io.venation.link.internal.replica.Standing;
import io.venation.link.internal.replica.StreamSituation;
import io.venation.link.internal.wire.Report;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Watches the list of the streams and the clock, tells the {@link GroupReplica} what it finds, and stores its sets. One thread. */
final class GroupSeat extends Seat implements GroupClaim {
    private final GroupReplica replica;
    private final MemberWatch watch;
    private Row row;
    private List<Long> others = List.of();
    private Standing streams = Standing.UNKNOWN;
    private long heardGeneration;

    /** Whether the arbiter or the set has shown, since the journal was opened, that no other site has taken over. */
    private boolean isConfirmed;

    /** Of the last turn; null before the first. */
    private UUID observedEpoch;

    /** When this site has last led as recorded or alone, or has heard a site that does. */
    private long servedNs;

    GroupSeat(final StreamContext stream, final ArbiterSettings settings, final long nowNs) {
        super(stream, settings);
        replica = new GroupReplica(settings.minimum(), UUID::randomUUID);
        watch = new MemberWatch(nowNs);
        servedNs = nowNs;
    }

    @Override
    public Row row() {
        return row;
    }

    /** Each stream asks for them in each turn, so this method allocates nothing. */
    @Override
    public List<Long> others() {
        return others;
    }

    @Override
    int firstSize() {
        return 1;
    }

    Set<Long> joining() {
        return replica.joining();
    }

    StreamSituation.Group forStreams() {
        return new StreamSituation.Group(state(), tag, durable(), row, others, joining());
    }

    /** Returns the sites that follow the list closely, and are no members. */
    List<Long> applicants() {
        return watch.candidates().stream()
                .filter(site -> !others.contains(site))
                .toList();
    }

    /** Returns the name that a site has at all streams, or null. */
    String nameOf(final long site) {
        return watch.nameOf(site);
    }

    long silentNs(final long site) {
        return watch.silentNs(site);
    }

    /** Returns the end of the frames that this site and the other members have. */
    long reachedEnd() {
        long end = control.durable();
        for (final long site : others) {
            end = Math.min(end, control.confirmedBy(site, epochId()));
        }
        return end;
    }

    void observe(final Row known, final long nowNs) throws IOException {
        row = known != null && known.link().equals(streamId()) ? known : null;
        tag = stream.served.peers.own.facts().tag();
        others = GroupClaim.super.others();
        watch.observe(control, stream.served.peers.list(), members().awaited(), nowNs);
        step(new GroupEvent.Turn());
        if (leads() && observedEpoch != null && !epochId().equals(observedEpoch)) {
            servedNs = nowNs; // it needs time to record a new epoch
        }
        observedEpoch = epochId();
        isConfirmed = isConfirmed || !leads() || isRecorded() || isFollowedBySet();
        final long silentNs = isRecorded() || Watermark.isAlone(state()) || (succeeds() && !streams.entitles(this))
                ? 0
                : row == null ? Long.MAX_VALUE : originalSilentNs(row.epochId(), watch::silentNs, nowNs);
        if (silentNs < nowNs - servedNs) {
            servedNs = nowNs - silentNs;
        }
    }

    private GroupEffect step(final GroupEvent event) {
        final Map<Long, GroupSituation.Site> sites = new HashMap<>();
        final List<GroupSituation.Peer> peers = stream.site.links.stream()
                .map(link -> new GroupSituation.Peer(
                        stream.reportOf(link), stream.site.env.trust().mayPromote(link.peer(), stream.name)))
                .toList();
        final GroupSituation now =
                new GroupSituation(state(), tag, durable(), row, streams, sites, peers, heardGeneration);
        if (now.isRecorded()) {
            Stream.concat(others.stream(), joining().stream()).forEach(site -> sites.put(site, describe(site)));
        }
        return replica.step(event, now);
    }

    private GroupSituation.Site describe(final long site) {
        return new GroupSituation.Site(
                control.confirmedBy(site, epochId()),
                stalledNs(site) >= settings.silenceNs(),
                watch.isBarred(site) || streams.barred().contains(site));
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
                    && other.lineage().equals(state().lineage)) {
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
        return Generations.isOfRow(heardGeneration)
                && !Generations.admits(heardGeneration, generation())
                && !(row != null
                        && Generations.admits(heardGeneration, row.generation())); // a dead disk stores no generation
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

    /** Returns whether frames have waited so long for a member that it can have left the set. */
    boolean suspectsMember(final long patienceNs) {
        return leads() && members().awaited().stream().anyMatch(member -> stalledNs(member) >= patienceNs);
    }

    /** Stores what the last record means for the list. */
    void store(final RecordClient.Answer answer, final Members.Health health) throws IOException {
        final UUID epochId = epochId();
        final int size = ownMembers().size();
        if (step(new GroupEvent.Answered(answer, health))
                instanceof GroupEffect.Store(Members next, boolean endsAlone)) {
            write(epochId, next, endsAlone);
            if (isRecorded() && size != next.size()) {
                stream.site
                        .options
                        .log()
                        .accept("the in-sync set has "
                                + (next.size() == 1 ? "only this site" : next.size() + " sites"));
            }
        }
    }

    /** Begins to await the sites that have nearly caught up. */
    void invite() throws IOException {
        while (step(new GroupEvent.Applied(applicants())) instanceof GroupEffect.Await(long site, Members next)) {
            write(epochId(), next, false);
            step(new GroupEvent.Awaited(site));
        }
    }

    /** Returns the row that this site wants to have recorded, or null for none. */
    Row propose() throws IOException {
        return rowFor(new GroupEvent.Idle(isCurrent() || !leads() || stream.served.isInPlace()))
                .orElse(null);
    }

    /** Returns a row whose set has only this original. */
    Row alone() {
        return rowFor(new GroupEvent.Shrink()).orElseThrow();
    }

    /** Returns the row with which this site takes the group over, or nothing if it must not. */
    Optional<Row> seize() throws IOException {
        return rowFor(new GroupEvent.Deserted(isIntact(row.epochId(), row.position())));
    }

    private Optional<Row> rowFor(final GroupEvent event) {
        return step(event) instanceof GroupEffect.Propose(Row next) ? Optional.ofNullable(next) : Optional.empty();
    }

    /** Returns whether writers wait for a site that the row lacks, and that is not joining. Only a confirmed request ends that. */
    boolean awaitsFormerMember() {
        return isRecorded()
                && members().awaited().stream()
                        .anyMatch(site ->
                                !row.members().contains(site) && !joining().contains(site));
    }

    /** Returns whether this is the recorded original, and a member that could replace it is connected. */
    boolean hasSuccessor() {
        return isRecorded()
                && streams.leadsAll()
                && control.peers().stream()
                        .anyMatch(peer -> peer.isStreaming() && others.contains(peer.directoryTag()));
    }

    /** Returns whether this is a member whose original runs, and can do without it. */
    boolean mayLeave(final long nowNs) {
        return isMember()
                && !leads()
                && row.members().size() > settings.minimum()
                && unservedNs(nowNs) < settings.silenceNs() / 2;
    }
}
