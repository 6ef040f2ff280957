package io.venation.link.internal.replica;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.Members;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.arbiter.ArbiterRecord.Row;
import io.venation.link.internal.arbiter.Generations;
import io.venation.link.internal.arbiter.RecordClient;
import io.venation.link.internal.wire.Report;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Decides for which sites the writers wait, and which row this site wants at the arbiter. It keeps these rules:
 *
 * <ol>
 *   <li>The original awaits each site that is, or may be, a member.
 *   <li>It stops awaiting one only after its own compare-and-set without that site is confirmed.
 *   <li>Only a member with an intact list in the recorded epoch takes over, and it shrinks the set to itself.
 *   <li>The original first awaits a new site, then lets it catch up with each stream, and only then asks to record it.
 *   <li>A site changes the set, or records itself without being a member, only while it leads all streams.
 *   <li>The original replaces a lost row only after each peer has stored the start of its new series of {@link Generations}.
 * </ol>
 *
 * <p>It keeps nothing that must survive a restart. One thread.
 */
public final class GroupReplica {
    private static final GroupEffect NONE = new GroupEffect.None();

    private final int minimum;
    private final Supplier<UUID> epochIds;

    /** The awaited sites that are not recorded yet. */
    private final Set<Long> joining = new LinkedHashSet<>();

    /** The sites that only an older row of this original names. It awaits them until it has removed that row. */
    private final Set<Long> restored = new HashSet<>();

    /** The start of the series that this original has begun in its present epoch and process, or 0. */
    private long ownSeries;

    /** The highest generation that the peers had reported before the present request to the arbiter began. */
    private long askedGeneration;

    /** Of the last turn; null before the first. */
    private UUID epochId;

    /** The minimum is that of {@code --min-in-sync}. */
    public GroupReplica(final int minimum, final Supplier<UUID> epochIds) {
        this.minimum = minimum;
        this.epochIds = epochIds;
    }

    /** Returns a view of the sites that the writers await, and that are not recorded yet. */
    public Set<Long> joining() {
        return Collections.unmodifiableSet(joining);
    }

    /** Returns what the site must do. It throws instead if that would break one of the {@link GroupInvariants}. */
    public GroupEffect step(final GroupEvent event, final GroupSituation now) {
        final GroupEffect effect = switch (event) {
            case GroupEvent.Turn() -> {
                if (!now.leads() || !now.epochId().equals(epochId)) {
                    joining.clear();
                    ownSeries = 0;
                    epochId = now.epochId();
                }
                yield NONE;
            }
            case GroupEvent.Answered(RecordClient.Answer answer, Members.Health health) ->
                now.tag() == 0 ? NONE : store(now, answer, health);
            case GroupEvent.Applied(List<Long> sites) -> invite(now, sites);
            case GroupEvent.Awaited(long site) -> {
                joining.add(site);
                yield NONE;
            }
            case GroupEvent.Idle(boolean isInPlace) -> new GroupEffect.Propose(propose(now, isInPlace));
            case GroupEvent.Deserted(boolean isIntact) ->
                now.isMember() && isIntact
                        ? new GroupEffect.Propose(
                                nextRow(now, epochIds.get(), now.row().position(), List.of(now.tag())))
                        : NONE;
            case GroupEvent.Shrink() -> new GroupEffect.Propose(alone(now));
        };
        GroupInvariants.check(event, now, effect);
        return effect;
    }

    private GroupEffect store(final GroupSituation now, final RecordClient.Answer answer, final Members.Health health) {
        final boolean isOwnWrite = answer == RecordClient.Answer.CONFIRMED;
        final Members known = now.ownMembers();
        final Members set = now.leads() ? setOf(now, known, isOwnWrite) : known;
        final Members next = new Members(
                now.tag(),
                highestGeneration(now, answer),
                set.size(),
                set.awaited(),
                minimum,
                now.isRecorded() ? null : known.overruled(),
                health);
        final boolean endsAlone = isOwnWrite
                && now.isRecorded()
                && Watermark.isAlone(now.state())
                && now.others().isEmpty();
        return endsAlone || !next.equals(now.state().members) ? new GroupEffect.Store(next, endsAlone) : NONE;
    }

    private Members setOf(final GroupSituation now, final Members known, final boolean isOwnWrite) {
        if (now.row() == null) { // no site can take such a group over
            final List<Long> awaited = new ArrayList<>(known.awaited());
            if (isOwnWrite) {
                awaited.removeAll(restored);
                restored.clear();
            }
            return known.withSet(known.size(), awaited);
        }
        if (now.isCurrent() || now.row().original() != now.tag()) {
            restored.clear();
        } else {
            now.others().stream()
                    .filter(site -> !known.awaited().contains(site))
                    .forEach(restored::add);
        }
        final List<Long> awaited = new ArrayList<>(mayStopAwaiting(now, isOwnWrite) ? joining : known.awaited());
        if (now.isCurrent() && !now.isRecorded()) {
            return known.withSet(0, awaited);
        }
        awaited.addAll(now.others());
        return known.withSet(now.isCurrent() ? workingSize(now) : known.size(), awaited);
    }

    private static boolean mayStopAwaiting(final GroupSituation now, final boolean isOwnWrite) {
        return isOwnWrite && now.isRecorded();
    }

    /** A silent member stays in a set of the minimum size. It then does not count, so that the writers are refused. */
    private int workingSize(final GroupSituation now) {
        final int size = now.row().members().size();
        final int working = size
                - (int) now.others().stream()
                        .filter(site -> now.sites().get(site).isSilent())
                        .count();
        return working < minimum ? working : size;
    }

    /**
     * Returns the generation to store. An original without a current row begins a series above all that any site knows. It uses no series
     * of another epoch or process, because a request of that one can still land at another arbiter.
     */
    private long highestGeneration(final GroupSituation now, final RecordClient.Answer answer) {
        // A peer can have seen a row that has landed after this answer was read.
        final boolean isConclusive =
                answer.hasRecord() && now.heardGeneration() <= Math.max(now.generation(), askedGeneration);
        if (answer != RecordClient.Answer.NONE) {
            askedGeneration = now.heardGeneration();
        }
        final long known = Math.max(now.generation(), Generations.startOf(now.heardGeneration()));
        if (now.row() != null && Generations.admits(known, now.row().generation())) {
            return now.row().generation();
        }
        final long highest = Math.max(known, now.heardGeneration());
        if (isConclusive
                && now.leads()
                && (Generations.isOfRow(highest) || (highest != ownSeries && isUndisputed(now)))) {
            ownSeries = Generations.nextStart(highest);
        }
        return Math.max(known, ownSeries);
    }

    private static boolean isUndisputed(final GroupSituation now) {
        return now.peers().stream().allMatch(peer -> now.isConcededBy(peer.report()));
    }

    /** Begins to await the first site that has nearly caught up with all streams. */
    private GroupEffect invite(final GroupSituation now, final List<Long> applicants) {
        if (!now.isRecorded()
                || now.members().size() == 0
                || !now.streams().leadsAll()
                || now.row().members().size() + joining.size() > JournalControl.PEER_LIMIT) {
            return NONE;
        }
        for (final long site : applicants) {
            if (now.streams().near().contains(site) && !joining.contains(site)) {
                final List<Long> awaited = new ArrayList<>(now.members().awaited());
                awaited.add(site);
                return new GroupEffect.Await(
                        site, now.members().withSet(now.members().size(), awaited));
            }
        }
        return NONE;
    }

    private Row propose(final GroupSituation now, final boolean isInPlace) {
        if (!now.leads() || now.tag() == 0) {
            return now.row();
        }
        final boolean isForced = Watermark.isAlone(now.state());
        final boolean isEntitled = now.streams().entitles(now);
        if (!now.isCurrent()) {
            final boolean isAgreed =
                    isUndisputed(now) && now.peers().stream().allMatch(peer -> refusesEarlierRows(now, peer));
            // An older row would let a dropped member take over.
            return (isForced || isAgreed) && isEntitled && isInPlace ? alone(now) : null;
        }
        if (now.succeeds() && isEntitled) {
            return isForced || now.descentFrom(now.namedEpoch()) != Claim.Descent.ORDERLY ? alone(now) : successor(now);
        }
        if (!now.isRecorded()) {
            return now.row();
        }
        return isForced && !now.others().isEmpty() ? alone(now) : renewal(now);
    }

    /** Returns whether a peer cannot take over by any row that has existed so far. Its report is then also recent enough. */
    private boolean refusesEarlierRows(final GroupSituation now, final GroupSituation.Peer peer) {
        final Report report = peer.report();
        return report.journal() == null
                || !report.inquiry().hasArbiter()
                || !peer.mayPromote()
                || (report.inquiry().generation() == ownSeries && now.generation() == ownSeries);
    }

    private static Row nextRow(
            final GroupSituation now, final UUID epoch, final long position, final List<Long> members) {
        final long last =
                Math.max(now.generation(), now.row() == null ? 0 : now.row().generation());
        return new Row(now.streamId(), Generations.next(last, epoch, members), epoch, position, List.copyOf(members));
    }

    private Row alone(final GroupSituation now) {
        joining.clear();
        return nextRow(now, now.epochId(), now.durable(), List.of(now.tag()));
    }

    private static Row successor(final GroupSituation now) {
        final List<Long> members = new ArrayList<>(now.others());
        members.addFirst(now.tag());
        return nextRow(
                now,
                now.epochId(),
                Math.max(now.row().position(), now.state().epoch().sequence()),
                members.subList(0, Math.min(members.size(), JournalControl.PEER_LIMIT + 1)));
    }

    private Row renewal(final GroupSituation now) {
        final Row row = now.row();
        final Standing streams = now.streams();
        joining.removeIf(
                site -> row.members().contains(site) || now.sites().get(site).isSilent());
        final List<Long> members = new ArrayList<>(row.members());
        if (streams.leadsAll()) {
            joining.stream()
                    .filter(site -> streams.ready().contains(site)
                            && reachedBy(now, List.of(site)) >= Math.max(streams.listEnd(), row.position()))
                    .forEach(members::add);
            for (final long member : now.others()) { // below the minimum, the member is worth more as a successor
                final GroupSituation.Site site = now.sites().get(member);
                if ((site.isSilent() || site.isBarred()) && members.size() > minimum) {
                    members.remove(Long.valueOf(member));
                }
            }
        }
        // A new member needs the entries that admit its directories, even if another member lacks them.
        final long position = Math.max(
                Math.max(row.position(), row.members().containsAll(members) ? 0 : streams.listEnd()),
                reachedBy(now, members.subList(1, members.size())));
        return members.equals(row.members()) && now.epochId().equals(row.epochId())
                ? new Row(row.link(), row.generation(), row.epochId(), position, row.members())
                : nextRow(now, now.epochId(), position, members);
    }

    private static long reachedBy(final GroupSituation now, final List<Long> sites) {
        return sites.stream()
                .mapToLong(site -> now.sites().get(site).confirmed())
                .reduce(now.durable(), Math::min);
    }
}
