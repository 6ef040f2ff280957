package io.venation.link.internal.replica;

import io.venation.journal.internal.Members;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.replica.Claim.Descent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Derives the set of one stream from that of its group, and decides what the list should say of it. It keeps these rules:
 *
 * <ol>
 *   <li>The stream acknowledges only in the epoch of a committed {@link Listing}, and only if that admits a directory of each member.
 *   <li>The original awaits a directory, then lets it catch up, and only then admits it. It does that again each time that a site joins.
 *   <li>It awaits an admitted directory until its site has left the set, or until a listing without it is committed.
 *   <li>Only an admitted and intact directory takes the stream over, in an epoch that a committed listing gives it.
 * </ol>
 *
 * <p>It keeps nothing that must survive a restart. One thread.
 */
public final class StreamReplica {
    private static final StreamEffect NONE = new StreamEffect.None();

    /** A joining directory, with the end of the frames and the ticket of the shared positions that can have been acknowledged without it. */
    public record Debt(long directory, long end, long ticket) {
        private static final long UNKNOWN = Long.MAX_VALUE;
    }

    private final int minimum;

    /** By the tag of a site. */
    private final Map<Long, Debt> debts = new TreeMap<>();

    private final Map<Long, Debt> debtsView = Collections.unmodifiableMap(debts);

    /** By each site that only an older row names: the directory that the writers await for it. */
    private final Map<Long, Long> restored = new TreeMap<>();

    /** Of the last turn; null before the first. */
    private UUID epochId;

    /** The minimum is that of {@code --min-in-sync}. */
    public StreamReplica(final int minimum) {
        this.minimum = minimum;
    }

    /** Returns a view of the joining directories, by the tags of their sites. */
    public Map<Long, Debt> debts() {
        return debtsView;
    }

    /** Returns what the site must do. It throws instead if that would break one of the {@link StreamInvariants}. */
    public StreamEffect step(final StreamEvent event, final StreamSituation now) {
        final StreamEffect effect = switch (event) {
            case StreamEvent.Turn() -> {
                dropDebts(now);
                yield NONE;
            }
            case StreamEvent.Applied(long site, long directory) -> {
                invite(now, site, directory);
                yield NONE;
            }
            case StreamEvent.Awaited(long end, long ticket) -> {
                debts.replaceAll((_, debt) -> needsEnd(now, debt) ? new Debt(debt.directory(), end, ticket) : debt);
                yield NONE;
            }
            case StreamEvent.Settle(Members.Health health, boolean keepsAwaiting) -> store(now, health, keepsAwaiting);
            case StreamEvent.Idle(boolean isNew, boolean isUndisputed) ->
                now.listing() == null ? listFirst(now, isNew, isUndisputed) : propose(now, nextListing(now));
            case StreamEvent.Deserted(UUID nextEpochId) ->
                propose(now, alone(now, nextEpochId, now.listing().end()));
        };
        StreamInvariants.check(now, effect);
        return effect;
    }

    private void dropDebts(final StreamSituation now) {
        if (!now.isHeld() || !now.epochId().equals(epochId)) {
            debts.clear();
            epochId = now.epochId();
        }
        debts.entrySet()
                .removeIf(debt -> now.group().others().contains(debt.getKey())
                        ? now.listing().admits(debt.getKey(), debt.getValue().directory())
                        : !now.group().joining().contains(debt.getKey()));
    }

    private void invite(final StreamSituation now, final long site, final long directory) {
        if (!(now.group().others().contains(site) && now.listing().admits(site, directory))
                && !(debts.containsKey(site) && debts.get(site).directory() == directory)) {
            debts.put(site, new Debt(directory, Debt.UNKNOWN, 0));
        }
    }

    /** Returns whether the site must send {@link StreamEvent.Awaited}. */
    public boolean needsEnd(final Claim now) {
        return !debts.isEmpty() && debts.values().stream().anyMatch(debt -> needsEnd(now, debt));
    }

    /** The end counts only after the write that awaits the directory, because a writer reads in the opposite order. */
    private static boolean needsEnd(final Claim now, final Debt debt) {
        return debt.end() == Debt.UNKNOWN
                && now.state().isSettled
                && now.members().awaited().contains(debt.directory());
    }

    /** Returns whether a joining site has caught up, and the list admits its directory. */
    public boolean isReady(final StreamSituation now, final long site) {
        return debts.containsKey(site)
                && now.listing().admits(site, debts.get(site).directory())
                && hasCaughtUp(now, site);
    }

    private boolean hasCaughtUp(final StreamSituation now, final long site) {
        final Debt debt = debts.get(site);
        final StreamSituation.Progress progress = now.progress().get(site);
        return now.members().awaited().contains(debt.directory())
                && progress.confirmed() >= Math.max(debt.end(), now.listing().end())
                && progress.hasFrames()
                && progress.hasPositions();
    }

    private static StreamEffect listFirst(final StreamSituation now, final boolean isNew, final boolean isUndisputed) {
        if (!now.leads() || now.tag() == 0 || !(isNew || isUndisputed || Watermark.isAlone(now.state()))) {
            return NONE;
        }
        return new StreamEffect.Propose(new Listing(
                now.streamId(),
                now.epochId(),
                isNew ? 0 : now.durable(),
                isNew && !now.group().members().awaited().isEmpty(),
                Map.of(now.group().tag(), now.tag())));
    }

    private static StreamEffect propose(final StreamSituation now, final Listing next) {
        return next.equals(now.listing()) ? NONE : new StreamEffect.Propose(next);
    }

    private static Listing alone(final StreamSituation now, final UUID nextEpochId, final long end) {
        return Listing.of(now.streamId(), nextEpochId, end, now.group().tag(), now.tag());
    }

    private Listing nextListing(final StreamSituation now) {
        final Listing listing = now.listing();
        final boolean succeeds = now.succeeds();
        if (succeeds && now.descentFrom(listing.epochId()) != Descent.ORDERLY) {
            return alone(now, now.epochId(), now.durable());
        }
        if (!succeeds && !(now.isListed() && (listing.isForming() || !debts.isEmpty()))) {
            return listing;
        }
        final List<Long> sites = now.group().members().awaited();
        final Map<Long, Long> directories = new HashMap<>(listing.directories());
        directories.keySet().retainAll(sites);
        directories.put(now.group().tag(), now.tag());
        debts.forEach((site, debt) -> {
            if (hasCaughtUp(now, site)) {
                directories.put(site, debt.directory());
            }
        });
        // A request to admit a site can have landed unnoticed.
        final boolean isForming = listing.isForming() && !directories.keySet().containsAll(sites);
        final Listing next = new Listing(now.streamId(), listing.epochId(), listing.end(), isForming, directories);
        return succeeds
                ? next.reaching(
                        now.epochId(),
                        Math.max(listing.end(), now.state().epoch().sequence()))
                : next;
    }

    private StreamEffect store(final StreamSituation now, final Members.Health health, final boolean keepsAwaiting) {
        final Members known = now.ownMembers();
        final Members set = health.isDeleted()
                ? known.withSet(0, known.awaited())
                : now.leads() ? setOf(now, known, keepsAwaiting) : known;
        final boolean isFormed =
                now.listing() != null && now.isCommitted() && !now.listing().isForming();
        final Members next = new Members(
                now.tag(),
                Math.max(now.generation(), isFormed ? 1 : 0),
                set.size(),
                set.awaited(),
                minimum,
                now.isListed() ? null : known.overruled(),
                health);
        final boolean endsAlone = Watermark.isAlone(now.state())
                && next.size() > 0
                && now.isHeld()
                && now.isCommitted()
                && now.group().isSole()
                && !Watermark.isAlone(now.group().state());
        return now.tag() != 0 && (endsAlone || !next.equals(now.state().members))
                ? new StreamEffect.Store(next, endsAlone)
                : NONE;
    }

    private Members setOf(final StreamSituation now, final Members known, final boolean keepsAwaiting) {
        final GroupClaim group = now.group();
        final Listing listing = now.listing();
        if (group != null && group.isCurrent() && !(group.isMember() && (listing == null || now.isListed()))) {
            return known.withSet(0, known.awaited());
        }
        if (listing == null || !group.leads() || (group.isCurrent() && !group.isRecorded())) {
            return known;
        }
        if (!group.isCurrent()) {
            return withRestored(group, listing, known);
        }
        restored.clear();
        final List<Long> awaited = new ArrayList<>(now.isCommitted() && !keepsAwaiting ? List.of() : known.awaited());
        debts.values().forEach(debt -> awaited.add(debt.directory()));
        listing.directories().forEach((site, directory) -> {
            if (group.others().contains(site)
                    || (group.members().awaited().contains(site)
                            && known.awaited().contains(directory))) {
                awaited.add(directory);
            }
        });
        final int size = group.members().size();
        final boolean isFormed =
                !listing.isForming() && listing.directories().keySet().containsAll(group.others());
        if (!now.isCommitted() || !(isFormed || size < minimum)) {
            return known.withSet(isFormed ? Math.min(size, known.size()) : 0, awaited);
        }
        return known.withSet(size, awaited);
    }

    /** A member of an older row can take over until that row is removed. */
    private Members withRestored(final GroupClaim group, final Listing listing, final Members known) {
        final List<Long> awaited = new ArrayList<>(known.awaited());
        for (final long site : List.copyOf(restored.keySet())) {
            if (!group.members().awaited().contains(site)) {
                awaited.remove(restored.remove(site));
            }
        }
        for (final long site : group.others()) {
            final long directory = listing.directories().getOrDefault(site, site);
            if (!awaited.contains(directory)) {
                restored.put(site, directory);
                awaited.add(directory);
            }
        }
        return known.withSet(known.size(), awaited);
    }
}
