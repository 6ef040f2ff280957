package io.venation.link.internal.site;

import io.venation.journal.internal.Members;
import io.venation.journal.internal.SiteState;
import io.venation.link.internal.replica.Listing;
import io.venation.link.internal.replica.Standing;
import io.venation.link.internal.wire.Report;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Lets all streams of a site with an arbiter follow their group, and sums them up for it. One thread. */
final class ListedStreams {
    /** The original must renew the record between two such batches of writes. */
    private static final int WRITE_LIMIT = 256;

    private static final long ROUND_NS = TimeUnit.SECONDS.toNanos(1);

    /** Streams without a change get a turn so often. */
    private static final long REST_NS = TimeUnit.SECONDS.toNanos(5);

    @FunctionalInterface
    private interface SeatStep {
        void run(SiteStream stream, StreamSeat seat) throws IOException;
    }

    /** The number of streams that wait to admit a site, and when it has last changed. */
    private record Wait(int count, long sinceNs) {}

    private final SiteContext site;
    private final StreamTable streams;
    private final long silenceNs;
    private final Map<Long, Wait> waits = new HashMap<>();

    /** The listed streams that this site does not lead. Those that it lacks count only if they can have acknowledged a message. */
    private final List<String> missing = new ArrayList<>();

    // Both are null without a list.
    private GroupSeat group;
    private StreamList list;

    /** When each of the missing streams has last had a working original, or this site has not led the list. */
    private long servedNs;

    private long roundNs;
    private boolean hasMoreWrites;

    /** All on which the last turn has depended; null if that turn has left work. */
    private List<Object> restingFacts;

    private long lookedNs;

    ListedStreams(final SiteContext site, final StreamTable streams, final long silenceNs) {
        this.site = site;
        this.streams = streams;
        this.silenceNs = silenceNs;
        servedNs = site.env.clock().nanoTime();
        roundNs = servedNs;
        lookedNs = servedNs;
    }

    /** Returns null if this site has no open journal with that name. */
    StreamSeat seatOf(final String name) {
        return streams.get(name) != null && streams.get(name).seat() instanceof StreamSeat seat ? seat : null;
    }

    /** Returns null unless this site has the stream that the list names. */
    private StreamSeat listedSeat(final String name) {
        return seatOf(name) == null || seatOf(name).listing() == null ? null : seatOf(name);
    }

    private void forEach(final SeatStep step) {
        for (final SiteStream stream : streams.all()) {
            if (stream.seat() instanceof StreamSeat seat) {
                stream.attempt(() -> step.run(stream, seat));
            }
        }
    }

    boolean any(final Predicate<StreamSeat> condition) {
        return streams.all().stream()
                .anyMatch(stream -> stream.seat() instanceof StreamSeat seat && condition.test(seat));
    }

    /** Returns whether the streams need a turn. The facts are those of the group that can change a decision. */
    boolean needTurn(final Object groupFacts, final long nowNs) {
        long changes = site.version() + site.reportCount;
        for (final SiteStream stream : streams.all()) {
            changes += stream.orders.size() + (stream.seat() instanceof StreamSeat seat ? seat.changes() : 0);
        }
        final List<Object> facts = List.of(groupFacts, changes);
        final boolean rests = facts.equals(restingFacts) && nowNs - lookedNs < REST_NS;
        restingFacts = facts;
        servedNs = rests ? nowNs : servedNs;
        return !rests;
    }

    /** Drops what the streams know of a list that is closed. */
    void forgetGroup() {
        forEach((_, seat) -> seat.forgetGroup());
        missing.clear();
        restingFacts = null;
    }

    /**
     * Begins a turn. While this site appends to the list, that can say more than it has read. While the arbiter is down, the streams admit no
     * directory, so that time does not count against a site.
     */
    void observe(
            final GroupSeat seat,
            final StreamList entries,
            final boolean isAppending,
            final boolean hasArbiter,
            final long nowNs) {
        if (!hasArbiter) {
            waits.clear();
        }
        group = seat;
        list = entries;
        final Map<String, Listing> listings = group == null ? Map.of() : list.listings();
        final List<Long> sites = group == null || !group.isRecorded()
                ? List.of()
                : Stream.of(group.others(), group.joining(), group.applicants())
                        .flatMap(Collection::stream)
                        .distinct()
                        .toList();
        final boolean looksAtPeers = nowNs - lookedNs >= REST_NS;
        lookedNs = looksAtPeers ? nowNs : lookedNs;
        forEach((stream, each) -> each.observe(
                group,
                listings.get(stream.name),
                group == null ? null : list.lastCommitted(stream.name),
                group != null && !isAppending && list.isCommitted(stream.name),
                sites,
                looksAtPeers,
                nowNs));
        missing.clear();
        long silentNs = 0;
        boolean leadsAll = true;
        if (group != null && group.leads()) {
            leadsAll = !listings.isEmpty() || group.isMember() || !hasOnlyCopies();
            for (final Map.Entry<String, Listing> entry : listings.entrySet()) {
                final StreamSeat each = listedSeat(entry.getKey());
                if (each == null ? !entry.getValue().isForming() : !each.isLed()) {
                    missing.add(entry.getKey());
                    leadsAll &= entry.getValue().isForming();
                    silentNs = Math.max(
                            silentNs,
                            each == null
                                    ? Long.MAX_VALUE
                                    : each.originalSilentNs(each.namedEpoch(), _ -> Long.MAX_VALUE, nowNs));
                }
            }
        }
        servedNs = silentNs < nowNs - servedNs ? nowNs - silentNs : servedNs;
        if (group != null) {
            group.onStreams(group.leads() ? standing(leadsAll, sites, isAppending, nowNs) : Standing.UNKNOWN);
        }
    }

    /** Such a site can lack acknowledged messages, which a list without listings does not show. */
    private boolean hasOnlyCopies() {
        return !any(Seat::leads) && any(seat -> !seat.isBlank() && !list.hasDeletion(seat.streamId()));
    }

    /** A stream keeps the set of an earlier record until it is listed. A new member would not have to copy it. */
    private boolean acknowledgesUnlisted(final StreamSeat seat) {
        return seat.leads()
                && seat.ownMembers().size() > 0
                && seat.listing() == null
                && !list.hasDeletion(seat.streamId());
    }

    private Standing standing(
            final boolean leadsAll, final List<Long> sites, final boolean isAppending, final long nowNs) {
        final Standing standing = new Standing(
                leadsAll, new HashMap<>(), new HashSet<>(), new HashSet<>(sites), new HashSet<>(), list.changedEnd());
        final List<StreamSeat> held = sites.isEmpty()
                ? List.of()
                : list.listings().keySet().stream()
                        .map(this::listedSeat)
                        .filter(seat -> seat != null && seat.isHeld())
                        .toList();
        waits.keySet().retainAll(sites);
        for (final long other : sites) {
            final boolean isAwaited =
                    group.others().contains(other) || group.joining().contains(other);
            int count = 0;
            long stalledNs = 0;
            for (final StreamSeat seat : held) {
                if (!seat.isNear(other)) {
                    standing.near().remove(other);
                }
                if (seat.isBarred(other)) {
                    standing.barred().add(other);
                }
                count += isAwaited && !seat.hasAdmitted(other) ? 1 : 0;
                stalledNs = Math.max(stalledNs, seat.stalledNs(other));
            }
            if (count == 0 || !waits.containsKey(other) || waits.get(other).count() != count) {
                waits.put(other, new Wait(count, nowNs));
            }
            standing.stalledNs()
                    .put(other, Math.max(stalledNs, nowNs - waits.get(other).sinceNs()));
            if (count == 0
                    && held.size() == list.listings().size()
                    && !isAppending
                    && group.joining().contains(other)
                    && !any(this::acknowledgesUnlisted)) {
                standing.ready().add(other);
            }
        }
        return standing;
    }

    /** Returns a stream that this original of the list does not lead, if one has had no working original for the time of a silence. */
    Optional<String> unserved(final long nowNs) {
        return nowNs - servedNs >= silenceNs ? missing.stream().findFirst() : Optional.empty();
    }

    boolean leadsAll() {
        return missing.isEmpty();
    }

    /** Returns whether the list admits this site's directory of each stream. */
    boolean isAdmitted() {
        return list.listings().entrySet().stream()
                .allMatch(entry -> entry.getValue().isForming()
                        || (listedSeat(entry.getKey()) != null
                                && seatOf(entry.getKey()).isAdmitted()));
    }

    /** Returns whether this site has each acknowledged message, provided that it is a member. */
    boolean mayTakeOver() throws IOException {
        for (final Map.Entry<String, Listing> entry : list.listings().entrySet()) {
            final StreamSeat seat = listedSeat(entry.getKey());
            if (!entry.getValue().isForming() && (seat == null || !seat.mayTakeOver())) {
                return false;
            }
        }
        return true;
    }

    /** Enters the epochs for which this site is elected, invites the sites that may join, and gives the writers their sets. */
    void store(
            final Function<StreamSeat, Members.Health> health,
            final boolean invites,
            final boolean keepsAwaiting,
            final String cause) {
        final Map<SiteStream, Step> writes = new LinkedHashMap<>();
        final List<SiteStream> elected = new ArrayList<>();
        forEach((stream, seat) -> {
            if (writes.size() == WRITE_LIMIT) {
                return;
            }
            if (seat.isElected()) {
                writes.put(stream, stream.afterLane(seat::takeOver));
                elected.add(stream);
                return;
            }
            if (invites && seat.isHeld()) {
                group.others().forEach(seat::invite);
                group.joining().forEach(seat::invite);
            }
            seat.store(health.apply(seat), keepsAwaiting).ifPresent(write -> writes.put(stream, write));
        });
        final List<SiteState> before = writes.keySet().stream()
                .map(stream -> stream.served.control.state())
                .toList();
        writes.forEach((stream, write) -> site.steps.add(write, stream::attempt));
        site.steps.run();
        hasMoreWrites = writes.size() == WRITE_LIMIT
                && before.getLast().commit
                        != List.copyOf(writes.keySet()).getLast().served.control.state().commit;
        for (final SiteStream stream : elected) {
            if (stream.isWritable()) {
                stream.log("took the stream over, because the original " + cause + " and this site was in sync");
                stream.wake();
            }
        }
        forEach((_, seat) -> seat.noteDebts());
        if (!writes.isEmpty() || !missing.isEmpty() || any(seat -> !seat.isCalm())) {
            restingFacts = null;
        }
    }

    /** Returns whether the last {@link #store} has left writes for the next. */
    boolean hasMoreWrites() {
        return hasMoreWrites;
    }

    /** Returns the entries that take the streams out of the list which this site lacks, if they are new or the operator gives them up. */
    List<ListEntry> omissions(final boolean isForced) {
        return list.listings().keySet().stream()
                .filter(name -> (isForced || list.listings().get(name).isForming()) && isLost(name))
                .<ListEntry>map(ListEntry.Omission::new)
                .toList();
    }

    /** Returns whether neither this site nor a connected one has a listed stream. */
    boolean isLost(final String name) {
        final UUID streamId = list.listings().get(name).streamId();
        final Predicate<Report> hasIt = report -> report != null
                && report.journal() != null
                && report.journal().streamId().equals(streamId);
        final SiteStream own = streams.get(name);
        return listedSeat(name) == null
                && (own == null || own.report().kind() != Report.Kind.UNKNOWN)
                && site.exchanges.stream()
                        .map(exchange -> exchange.received(name))
                        .noneMatch(hasIt);
    }

    /** Returns the entries of the recorded original. With {@code seizes}, they give it the streams that it does not lead. */
    List<ListEntry> entries(final boolean seizes, final long nowNs) {
        final List<ListEntry> entries = new ArrayList<>();
        final boolean isRoundDue = nowNs - roundNs >= ROUND_NS;
        roundNs = isRoundDue ? nowNs : roundNs;
        final Set<String> seized = seizes ? Set.copyOf(missing) : Set.of();
        forEach((stream, seat) -> {
            if (list.hasDeletion(seat.streamId())
                    || (seat.listing() == null && list.listings().containsKey(stream.name))) {
                return;
            }
            final Optional<Listing> next =
                    seized.contains(stream.name) && seat.mayTakeOver() ? seat.seize() : seat.propose();
            if (next.isPresent()) {
                entries.add(new ListEntry.Update(stream.name, next.get()));
            } else if (isRoundDue) {
                seat.round().ifPresent(entries::add);
            }
        });
        return entries;
    }
}
