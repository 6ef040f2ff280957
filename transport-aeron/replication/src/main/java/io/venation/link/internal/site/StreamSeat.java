package io.venation.link.internal.site;

import io.venation.journal.internal.Members;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.wire.PositionChecks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Derives the set of one stream from that of its group, and decides what the list should say of it.
 *
 * <ol>
 *   <li>The stream acknowledges only in the epoch of a committed {@link Listing}, and only if that admits a directory of each member.
 *   <li>The original awaits a directory, then lets it catch up, and only then admits it. It does that again each time that a site joins.
 *   <li>It awaits an admitted directory until its site has left the set, or until a listing without it is committed.
 *   <li>Only an admitted and intact directory takes the stream over, in an epoch that a committed listing gives it.
 * </ol>
 */
final class StreamSeat extends Seat {

    /** A joining directory, with the end of the frames and the ticket of the shared positions that can have been acknowledged without it. */
    private record Debt(long directory, long end, long ticket) {
        static final long UNKNOWN = Long.MAX_VALUE;
    }

    private final PositionChecks checks;

    /** By the tag of a site. */
    private final Map<Long, Debt> joining = new TreeMap<>();

    /** By each site that only an older row names: the directory that the writers await for it. */
    private final Map<Long, Long> restored = new TreeMap<>();

    /** Null without a list. */
    private GroupSeat group;

    /** Null if the list has none for this stream. */
    private Listing listing;

    private boolean isCommitted;

    /** Null if the list has committed none. */
    private Listing lastCommitted;

    /** Null unless this original waits for something. */
    private MemberWatch watch;

    /** The last ticket of the shared positions that all awaited directories have confirmed. */
    private long quietTicket;

    private UUID joiningEpoch;

    StreamSeat(final StreamContext stream, final ArbiterSettings settings) {
        super(stream, settings);
        checks = PositionChecks.of(control);
    }

    Listing listing() {
        return listing;
    }

    @Override
    public UUID namedEpoch() {
        return listing == null ? null : listing.epochId();
    }

    @Override
    public boolean isCurrent() {
        return listing != null && group.isCurrent() && group.has(group.namedEpoch());
    }

    @Override
    public boolean mustYield() {
        return isCurrent()
                && (isCommitted || lacksCommittedEpoch())
                && !has(listing.epochId())
                && !isChosen()
                && !overrules();
    }

    /** A later entry must not hold a rewind up, because its commit can wait until this site leads the stream. */
    private boolean lacksCommittedEpoch() {
        return lastCommitted != null
                && lastCommitted.streamId().equals(streamId())
                && isNew(lastCommitted.epochId())
                && !(lastCommitted.directories().size() == 1 && lastCommitted.admits(group.tag, tag))
                && !lastCommitted.epochId().equals(members().overruled());
    }

    /** Returns whether the list counts on this directory. Each will do for a stream that has acknowledged nothing. */
    boolean isAdmitted() {
        return listing != null && tag != 0 && (listing.isForming() || listing.admits(group.tag, tag));
    }

    /** Returns whether this site may skip frames that the original has deleted. */
    boolean mayRestart() {
        return isCurrent() && !(group.isMember() && listing.admits(group.tag, tag));
    }

    /** Returns whether the journal has no frames, and has never had a set. */
    boolean isBlank() {
        return generation() == 0 && control.written() == 0 && control.expectedEnd() == 0;
    }

    private boolean isListed() {
        return isAdmitted() && leads() && descentFrom(listing.epochId()) == Descent.SAME;
    }

    /** Returns whether this site leads the stream as listed, and the group as recorded. */
    boolean isHeld() {
        return isListed() && group.isRecorded();
    }

    /** Returns whether the listing has a new epoch for this directory. */
    private boolean isChosen() {
        return listing.directories().size() == 1 && listing.admits(group.tag, tag) && isNew(listing.epochId());
    }

    /** Returns whether this original has an epoch to list that a promotion has given it. */
    private boolean succeeds() {
        return listing != null
                && leads()
                && tag != 0
                && switch (descentFrom(listing.epochId())) {
                    case SAME -> false;
                    case ORDERLY, FORCED -> true;
                    case NONE -> overrules() || isChosen();
                };
    }

    /** Returns whether the operator has taken the stream over here, and the list does not show that yet. */
    boolean isForced() {
        return succeeds() && control.state().epoch().cause() == StreamEpoch.Cause.TAKE_OVER;
    }

    /** Returns whether this site leads the listed stream, or only needs a further step for that. */
    boolean isLed() {
        return isListed() || succeeds() || (listing != null && isChosen());
    }

    /** Returns whether this directory has each acknowledged message of the listed stream, provided that its site is a member. */
    boolean mayTakeOver() throws IOException {
        return isLed() ? !(leads() && isFailing()) : isAdmitted() && isIntact(listing.epochId(), listing.end());
    }

    /** Returns the listing with which this site takes the stream over. */
    Listing seize() {
        return Listing.of(streamId(), UUID.randomUUID(), listing.end(), group.tag, tag);
    }

    boolean isAwaitingEpoch() {
        return listing != null && !leads() && isChosen();
    }

    @Override
    public boolean isElected() {
        return isAwaitingEpoch() && isCurrent() && isCommitted && group.isMember();
    }

    @Override
    int firstSize() {
        return group.isSole() ? 1 : 0;
    }

    /** Returns whether this original cannot make its frames durable, or lacks some. */
    boolean isFailing() {
        return (watch != null && watch.diskStalledNs() >= settings.silenceNs())
                || lacksFrames(isListed() ? listing.end() : 0);
    }

    /** Takes the facts of a turn. The sites are the members and those that want to join. */
    void observe(
            final GroupSeat seat,
            final Listing known,
            final Listing committed,
            final boolean isSettled,
            final List<Long> sites,
            final boolean looksAtPeers,
            final long nowNs)
            throws IOException {
        group = seat;
        listing = known != null && known.streamId().equals(streamId()) ? known : null;
        isCommitted = isSettled;
        lastCommitted = committed;
        tag = stream.served.peers.own.facts().tag();
        if (!isHeld() || !epochId().equals(joiningEpoch)) {
            joining.clear();
            joiningEpoch = epochId();
        }
        if (!joining.isEmpty()) {
            joining.entrySet()
                    .removeIf(debt -> group.others().contains(debt.getKey())
                            ? listing.admits(debt.getKey(), debt.getValue().directory())
                            : !group.joining().contains(debt.getKey()));
        }
        if (leads() && (looksAtPeers || needsWatch(sites))) {
            watch = watch == null ? new MemberWatch(nowNs) : watch;
            watch.observe(control, stream.served.peers.list(), members().awaited(), nowNs);
        }
        watch = leads() && needsWatch(sites) ? watch : null;
    }

    private boolean needsWatch(final List<Long> sites) {
        return isWaiting() || (isHeld() && hasUnusual(sites));
    }

    /** Drops what it knows of a list that is closed. */
    void forgetGroup() {
        group = null;
        listing = null;
    }

    /** Returns whether this stream waits for nothing. */
    boolean isCalm() {
        return watch == null && joining.isEmpty() && (listing == null ? group == null : round().isEmpty());
    }

    /** Returns a number that changes with the state, and with each frame or shared position of an original. */
    long changes() {
        final SiteState state = control.state();
        return state.commit + (state.role().leads() ? control.written() + checks.lastTicket() : 0);
    }

    /** Returns whether frames or shared positions wait for the disk or for an awaited directory. */
    boolean isWaiting() {
        final long ticket = checks.lastTicket();
        final long written = control.written();
        for (final long directory : members().awaited()) {
            if (control.confirmedBy(directory, epochId()) < written
                    || (ticket > quietTicket && checks.confirmedBy(directory) < ticket)) {
                return true;
            }
        }
        quietTicket = ticket;
        return control.durable() < written;
    }

    private boolean hasUnusual(final List<Long> sites) {
        for (final long site : sites) {
            if (!group.others().contains(site)
                    || !listing.directories().containsKey(site)
                    || (watch != null && (!listing.admits(site, directoryOf(site)) || isBarred(site)))) {
                return true;
            }
        }
        return false;
    }

    private long directoryOf(final long site) {
        return watch == null ? 0 : watch.directoryOf(group.nameOf(site));
    }

    boolean isBarred(final long site) {
        return directoryOf(site) != 0 && watch.isBarred(directoryOf(site));
    }

    boolean isNear(final long site) {
        return watch != null && watch.candidates().contains(directoryOf(site));
    }

    /** Returns for how long a site has let frames or shared positions wait. */
    long stalledNs(final long site) {
        if (watch == null) {
            return 0;
        }
        // The former directory of a site outside the set does not count, because it would keep the new one from
        // joining.
        final Long directory = group.others().contains(site)
                ? listing.directories().get(site)
                : joining.containsKey(site) ? Long.valueOf(joining.get(site).directory()) : null;
        if (directory == null || !members().awaited().contains(directory) || !watch.isAwaited(directory)) {
            return 0;
        }
        return Math.max(watch.stalledNs(directory), group.nameOf(site) == null ? 0 : group.silentNs(site));
    }

    /** Returns whether the list admits a directory of a member, or the directory of a joining site that has caught up. */
    boolean hasAdmitted(final long site) {
        return group.others().contains(site)
                ? listing.directories().containsKey(site)
                : joining.containsKey(site)
                        && listing.admits(site, joining.get(site).directory())
                        && hasCaughtUp(joining.get(site));
    }

    /** Lets the writers await the directory of a member or of a joining site, if it has nearly caught up and is not admitted. */
    void invite(final long site) {
        final long directory = directoryOf(site);
        if (isNear(site)
                && !(group.others().contains(site) && listing.admits(site, directory))
                && !(joining.containsKey(site) && joining.get(site).directory() == directory)) {
            joining.put(site, new Debt(directory, Debt.UNKNOWN, 0));
        }
    }

    /** Notes what the invited directories must reach. That comes after the write which awaits them, because a writer reads in the opposite order. */
    void noteDebts() {
        joining.replaceAll((_, debt) -> debt.end() == Debt.UNKNOWN && isAwaited(debt.directory())
                ? new Debt(debt.directory(), Math.max(control.durable(), control.expectedEnd()), checks.ask())
                : debt);
    }

    private boolean isAwaited(final long directory) {
        return control.state().isSettled && members().awaited().contains(directory);
    }

    private boolean hasCaughtUp(final Debt debt) {
        return watch != null
                && control.confirmedBy(debt.directory(), epochId()) >= Math.max(debt.end(), listing.end())
                && watch.hasAllBefore(debt.directory(), debt.end())
                && checks.isConfirmedBy(debt.ticket(), debt.directory(), epochId());
    }

    /** Returns what the recorded original of the group wants the list to say, apart from a round. Returns null for nothing. */
    Listing propose() throws IOException {
        if (listing == null) {
            final boolean isCreated =
                    isBlank() || (generation() == 0 && streamId().equals(stream.createdId));
            return leads()
                            && tag != 0
                            && (isCreated || Watermark.isAlone(control.state()) || isUndisputed())
                            && stream.served.isInPlace()
                    ? new Listing(
                            streamId(),
                            epochId(),
                            isCreated ? 0 : control.durable(),
                            isCreated && !group.members().awaited().isEmpty(),
                            Map.of(group.tag, tag))
                    : null;
        }
        if (succeeds() && descentFrom(listing.epochId()) != Descent.ORDERLY) {
            return Listing.of(streamId(), epochId(), control.durable(), group.tag, tag);
        }
        if (!succeeds() && !(isListed() && (listing.isForming() || !joining.isEmpty()))) {
            return listing;
        }
        final Map<Long, Long> directories = new HashMap<>(listing.directories());
        directories.keySet().retainAll(group.members().awaited());
        directories.put(group.tag, tag);
        joining.forEach((site, debt) -> {
            if (hasCaughtUp(debt)) {
                directories.put(site, debt.directory());
            }
        });
        // A request to admit a site can have landed unnoticed.
        final boolean isForming = listing.isForming()
                && !directories.keySet().containsAll(group.members().awaited());
        return succeeds()
                ? new Listing(
                        streamId(),
                        epochId(),
                        Math.max(listing.end(), control.state().epoch().sequence()),
                        isForming,
                        directories)
                : new Listing(streamId(), listing.epochId(), listing.end(), isForming, directories);
    }

    private boolean isUndisputed() {
        return stream.site.links.stream().map(stream::reportOf).allMatch(this::isConcededBy);
    }

    /** Returns the end that the set has reached, if that is news for the list. */
    Optional<ListEntry> round() {
        long end = isHeld() && members().size() > 0 ? control.durable() : 0;
        for (final long directory : members().awaited()) {
            end = Math.min(end, control.confirmedBy(directory, epochId()));
        }
        return end > 0 && end > listing.end()
                ? Optional.of(new ListEntry.Round(stream.name, epochId(), end))
                : Optional.empty();
    }

    /** Returns the write that gives the writers their set, if one is needed. Any thread can run it. */
    Optional<Step> store(final Members.Health health, final boolean keepsAwaiting) {
        final SiteState state = control.state();
        final Members known = ownMembers();
        final Members set =
                health.isDeleted() ? known.withSet(0, known.awaited()) : leads() ? setOf(known, keepsAwaiting) : known;
        final boolean isFormed = listing != null && isCommitted && !listing.isForming();
        final Members next = new Members(
                tag,
                Math.max(generation(), isFormed ? 1 : 0),
                set.size(),
                set.awaited(),
                settings.minimum(),
                isListed() ? null : known.overruled(),
                health);
        final boolean endsAlone = Watermark.isAlone(state)
                && isHeld()
                && isCommitted
                && group.isSole()
                && !Watermark.isAlone(group.control.state());
        return tag != 0 && (endsAlone || !next.equals(state.members))
                ? Optional.of(() -> write(state.epoch().id(), next, endsAlone))
                : Optional.empty();
    }

    private Members setOf(final Members known, final boolean keepsAwaiting) {
        if (group != null && group.isCurrent() && !(group.isMember() && (listing == null || isListed()))) {
            return known.withSet(0, known.awaited());
        }
        if (listing == null || !group.leads() || (group.isCurrent() && !group.isRecorded())) {
            return known;
        }
        if (!group.isCurrent()) {
            return withRestored(known);
        }
        restored.clear();
        final List<Long> awaited = new ArrayList<>(isCommitted && !keepsAwaiting ? List.of() : known.awaited());
        joining.values().forEach(debt -> awaited.add(debt.directory()));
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
        if (!isCommitted || !(isFormed || size < settings.minimum())) {
            return known.withSet(isFormed ? Math.min(size, known.size()) : 0, awaited);
        }
        return known.withSet(size, awaited);
    }

    /** A member of an older row can take over until that row is removed. */
    private Members withRestored(final Members known) {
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
