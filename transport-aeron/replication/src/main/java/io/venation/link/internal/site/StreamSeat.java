package io.venation.link.internal.site;

import io.venation.journal.internal.Members;
import io.venation.journal.internal.SiteState;
import io.venation.link.internal.replica.Listing;
import io.venation.link.internal.replica.StreamClaim;
import io.venation.link.internal.replica.StreamEffect;
import io.venation.link.internal.replica.StreamEvent;
import io.venation.link.internal.replica.StreamReplica;
import io.venation.link.internal.replica.StreamSituation;
import io.venation.link.internal.wire.PositionChecks;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Watches one stream, its peers and the clock, tells the {@link StreamReplica} what it finds, and stores its sets. One thread. */
final class StreamSeat extends Seat implements StreamClaim {
    private final StreamReplica replica;
    private final PositionChecks checks;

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

    StreamSeat(final StreamContext stream, final ArbiterSettings settings) {
        super(stream, settings);
        replica = new StreamReplica(settings.minimum());
        checks = PositionChecks.of(control);
    }

    @Override
    public GroupSeat group() {
        return group;
    }

    @Override
    public Listing listing() {
        return listing;
    }

    @Override
    public boolean isCommitted() {
        return isCommitted;
    }

    @Override
    public Listing lastCommitted() {
        return lastCommitted;
    }

    private StreamSituation situation() {
        final Map<Long, StreamSituation.Progress> progress = new HashMap<>();
        replica.debts().forEach((site, debt) -> progress.put(site, describe(debt)));
        return new StreamSituation(
                state(),
                tag,
                durable(),
                group == null ? null : group.forStreams(),
                listing,
                isCommitted,
                lastCommitted,
                progress);
    }

    private StreamSituation.Progress describe(final StreamReplica.Debt debt) {
        return new StreamSituation.Progress(
                control.confirmedBy(debt.directory(), epochId()),
                watch != null && watch.hasAllBefore(debt.directory(), debt.end()),
                checks.isConfirmedBy(debt.ticket(), debt.directory(), epochId()));
    }

    private StreamEffect step(final StreamEvent event) {
        return replica.step(event, situation());
    }

    /** Returns whether the journal has no frames, and has never had a set. */
    boolean isBlank() {
        return generation() == 0 && control.written() == 0 && control.expectedEnd() == 0;
    }

    /** Returns whether this directory has each acknowledged message of the listed stream, provided that its site is a member. */
    boolean mayTakeOver() throws IOException {
        return isLed() ? !(leads() && isFailing()) : isAdmitted() && isIntact(listing.epochId(), listing.end());
    }

    /** Returns the listing with which this site takes the stream over. */
    Optional<Listing> seize() {
        return listingFor(new StreamEvent.Deserted(UUID.randomUUID()));
    }

    private Optional<Listing> listingFor(final StreamEvent event) {
        return step(event) instanceof StreamEffect.Propose(Listing next) ? Optional.of(next) : Optional.empty();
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
        step(new StreamEvent.Turn());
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
        return watch == null && replica.debts().isEmpty() && (listing == null ? group == null : round().isEmpty());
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
        final StreamReplica.Debt debt = replica.debts().get(site);
        final Long directory = group.others().contains(site)
                ? listing.directories().get(site)
                : debt == null ? null : Long.valueOf(debt.directory());
        if (directory == null || !members().awaited().contains(directory) || !watch.isAwaited(directory)) {
            return 0;
        }
        return Math.max(watch.stalledNs(directory), group.nameOf(site) == null ? 0 : group.silentNs(site));
    }

    /** Returns whether the list admits a directory of a member, or the directory of a joining site that has caught up. */
    boolean hasAdmitted(final long site) {
        return group.others().contains(site)
                ? listing.directories().containsKey(site)
                : replica.isReady(situation(), site);
    }

    /** Lets the writers await the directory of a member or of a joining site, if it has nearly caught up and is not admitted. */
    void invite(final long site) {
        if (isNear(site)) {
            step(new StreamEvent.Applied(site, directoryOf(site)));
        }
    }

    /** Notes what the invited directories must reach. Call it after the write that awaits them. */
    void noteDebts() {
        if (replica.needsEnd(this)) {
            step(new StreamEvent.Awaited(Math.max(control.durable(), control.expectedEnd()), checks.ask()));
        }
    }

    /** Returns what the recorded original of the group wants the list to say, if that is news apart from a round. */
    Optional<Listing> propose() throws IOException {
        final boolean isNew = isBlank() || (generation() == 0 && streamId().equals(stream.createdId));
        final Optional<Listing> next = listingFor(new StreamEvent.Idle(isNew, listing == null && isUndisputed()));
        return listing == null && next.isPresent() && !stream.served.isInPlace() ? Optional.empty() : next;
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
        final StreamSituation now = situation();
        return replica.step(new StreamEvent.Settle(health, keepsAwaiting), now)
                        instanceof StreamEffect.Store(Members next, boolean endsAlone)
                ? Optional.of(() -> write(now.epochId(), next, endsAlone))
                : Optional.empty();
    }
}
