package io.venation.link.internal.site;

import io.venation.frame.internal.PrintableText;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.SiteRole;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.arbiter.ArbiterRecord.Row;
import io.venation.link.internal.sink.DiskFault;
import io.venation.store.StoreException;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Carries out a {@link Promotion} at its own site: asks the original, waits for its last frames, and enters the granted epoch. */
final class Succession {
    /** Longer than the time after which the original gives up its writer. */
    private static final long STALL_NS = TimeUnit.SECONDS.toNanos(12);

    /** The original repeats a failed step every second. */
    private static final long FAULT_NS = TimeUnit.SECONDS.toNanos(3);

    private enum State {
        IDLE,
        /** The site waits for answers, and copies the frames that the original had at the start. Its writer still runs. */
        CATCHING_UP,
        /** The site asks the original for an epoch. From here on, that one can hand over. */
        ASKING,
        /** The site has the grant and all frames, and lets the former original acknowledge them. */
        ENTERING
    }

    /**
     * Tells why the original does not hand over.
     *
     * @param original the site that is certain to stay the original, or null.
     * @param yieldsToForce false if a forced take-over would only do harm.
     */
    private record Obstacle(String reason, String original, boolean yieldsToForce) {
        Obstacle(final String reason, final String original) {
            this(reason, original, true);
        }
    }

    private final SiteStream stream;
    private State phase = State.IDLE;

    /** The request that a command waits for. The next fields belong to it. */
    private SiteState.Request pending;

    /** The id of the epoch that the site is entering. */
    private UUID granted;

    private Canvass canvass;
    private long target;
    private long progress;
    private long progressNs;

    Succession(final SiteStream stream) {
        this.stream = stream;
    }

    boolean isActive() {
        return phase != State.IDLE;
    }

    private boolean isCanvassing() {
        return phase == State.CATCHING_UP || phase == State.ASKING;
    }

    boolean isFetching() {
        return isCanvassing() && canvass.isFetching();
    }

    /** Returns the id for which the site asks the original, or null. */
    UUID request() {
        return phase == State.ASKING ? pending.id() : phase == State.ENTERING ? granted : null;
    }

    void decide(final List<Heard> heard, final long nowNs) throws IOException {
        final JournalControl control = stream.served.control;
        final SiteState state = control.state();
        final SiteState.Request request = state.request;
        final Heard granter =
                heard.stream().filter(peer -> grants(peer, state)).findAny().orElse(null);
        // The original has ended with the grant, so this step does not depend on the command.
        if (granter != null && state.role() instanceof SiteRole.Copy && enter(granter, heard)) {
            return;
        }
        if (request == null || !request.answer().isEmpty() || !SiteLocks.isHeld(stream.directory, SiteLocks.PROMOTE)) {
            phase = State.IDLE;
            return;
        }
        if (!isCanvassing() || !request.equals(pending)) {
            phase = State.CATCHING_UP;
            pending = request;
            canvass = new Canvass(stream, nowNs);
            target = -1;
            progress = -1;
        }
        if (progress != control.durable()) {
            progress = control.durable();
            progressNs = nowNs;
        }
        final Obstacle obstacle = obstacle(state, heard, granter, nowNs - progressNs);
        if (obstacle != null && !(request.isForced() && canvass.awaitsAnswers())) {
            conclude(obstacle);
        }
    }

    private static boolean grants(final Heard peer, final SiteState state) {
        final StreamEpoch grant = peer.journal().grant();
        return grant != null
                && state.request != null
                && grant.id().equals(state.request.id())
                && grant.parent().equals(state.epoch().id())
                && peer.peer().mayPromote();
    }

    /** Returns false while frames before the granted epoch are missing. */
    private boolean enter(final Heard granter, final List<Heard> heard) throws IOException {
        final StreamEpoch grant = granter.journal().grant();
        if (!new JournalControl.Position(grant.sequence(), grant.chainHead())
                .equals(stream.served.control.durablePosition())) {
            return false;
        }
        phase = State.ENTERING;
        granted = grant.id();
        if (stream.following.isReported()) {
            final boolean canFollow = heard.stream()
                    .anyMatch(peer ->
                            peer.name().equals(granter.name()) && peer.via().isInbound());
            final String warning = granter.name()
                    + " cannot follow this site, so it acknowledges nothing. It needs this site as a --peer, a network path to it, and the permission read:"
                    + PrintableText.of(stream.name) + " here";
            try (FrameJournal journal = stream.openJournal()) {
                if (journal.next() == grant.sequence()) {
                    Promotion.lead(journal, grant, "", canFollow ? List.of() : List.of(warning), null);
                }
            }
            phase = State.IDLE;
        }
        return true;
    }

    /** Returns null while it is worth waiting. */
    private Obstacle obstacle(final SiteState state, final List<Heard> heard, final Heard granter, final long stalledNs)
            throws IOException {
        final boolean isStalled = stalledNs >= STALL_NS;
        if (state.role().leads()) {
            final boolean heals = stream.following.link() != null;
            canvass.fetch(
                    heals || FrameJournal.hasWriter(stream.directory)
                            ? List.of()
                            : heard.stream()
                                    .filter(peer -> peer.isIn(state)
                                            && peer.journal().isCopy()
                                            && peer.peer()
                                                            .vouchedEnd(peer.journal()
                                                                    .site())
                                                    >= peer.journal().durable())
                                    .toList());
            return (heals || canvass.isFetching()) && !isStalled
                    ? null
                    : new Obstacle("this original has lost frames, or has a rival", null);
        }
        if (state.role().fence() != null) {
            final String leader = heard.stream()
                    .filter(peer -> peer.journal().isOriginal()
                            && peer.journal()
                                    .lineage()
                                    .contains(state.role().fence().id()))
                    .map(Heard::name)
                    .findAny()
                    .orElse(null);
            return isStalled
                    ? new Obstacle(
                            "this site does not follow the latest epoch, "
                                    + state.role().fence().text() + ". The remedy is in: venation link status "
                                    + stream.directory,
                            leader)
                    : null;
        }
        final boolean hasMore = canvass.fetch(heard);
        final Heard original = heard.stream()
                .filter(peer -> peer.journal().isOriginal()
                        && peer.isIn(state)
                        && peer.peer().mayBeOriginal())
                .max(Comparator.<Heard, Boolean>comparing(peer -> peer.peer().mayPromote())
                        .thenComparing(peer -> stream.hasAnswered(peer.via())))
                .orElse(null);
        if (original != null && granter == null) {
            return ask(original, stalledNs);
        }
        if (granter != null || hasMore) {
            return isStalled ? new Obstacle("the last frames of the original do not arrive", null) : null;
        }
        if ((phase == State.ASKING && !pending.isForced()) ? !isStalled : canvass.awaitsAnswers()) {
            return null;
        }
        return new Obstacle(
                "the original is unreachable, or no peer of this site is the original"
                        + stream.site.links.stream()
                                .filter(link -> link.sink().failure() != null)
                                .map(link -> " (" + link.peer() + ": "
                                        + PrintableText.of(link.sink().failure()) + ")")
                                .collect(Collectors.joining()),
                null);
    }

    /** The site asks only an original that has answered, because the grant must be able to come back. */
    private Obstacle ask(final Heard original, final long stalledNs) throws IOException {
        final String name = original.name();
        final String fault = original.report().inquiry().fault();
        if (!fault.isEmpty() && stalledNs >= FAULT_NS) {
            return new Obstacle(
                    "the original at " + name + (fault.startsWith(Arbitration.FAULT) ? " " : " cannot use its disk: ")
                            + fault,
                    null);
        }
        final boolean hasAnswered = stream.hasAnswered(original.via());
        // Streams that move together follow their list, which can have been forced here.
        if (hasAnswered && !stream.site.options.listens() && (stream.site.ownership == null || stream.isList())) {
            return new Obstacle(
                    "this site does not listen, so no other site could follow it. Give it an address", name, false);
        }
        if (phase == State.ASKING && pending.id().equals(original.report().refused())) {
            return new Obstacle(
                    "the original at " + name + " " + original.report().refusal(), name);
        }
        if (phase == State.CATCHING_UP && Together.lacksList(stream.site)) { // its original would take the stream back
            return stalledNs < STALL_NS
                    ? null
                    : new Obstacle("this site has not copied the list of the streams from its peers yet", name);
        }
        target = hasAnswered && target < 0 ? original.journal().durable() : target;
        if (hasAnswered && progress >= target) {
            if (!original.peer().mayPromote()) {
                return new Obstacle(
                        name + " lacks the permission promote:" + PrintableText.of(stream.name)
                                + " here, so it cannot hand over",
                        name);
            }
            if (phase == State.CATCHING_UP && stream.served.differsFrom(original.journal())) {
                return new Obstacle( // this site could not enter the granted epoch
                        name + " has other frames than this site, as after a restore. To give those up, add --force",
                        name);
            }
            phase = State.ASKING;
        }
        if (stalledNs < STALL_NS) {
            return null;
        }
        final String failure = original.peer().entry().failure();
        return progress >= original.journal().durable()
                ? new Obstacle("the original at " + name + " does not answer", null)
                : new Obstacle(
                        "the last frames of the original do not arrive"
                                + (failure.isEmpty() ? "" : ": " + PrintableText.of(failure)),
                        hasAnswered && phase == State.CATCHING_UP ? name : null);
    }

    private void conclude(final Obstacle obstacle) throws IOException {
        final DiskFault fault = canvass.diskFault();
        // A take-over would give up frames that other sites offer, for an original that cannot write.
        final String refusal = fault != null
                ? "this site cannot store the frames of the other sites, because " + fault.reason()
                        + ". Correct that, or promote another site"
                : pending.isForced() && obstacle.yieldsToForce() ? takeOver(obstacle) : obstacle.reason();
        if (refusal != null) {
            final String answer = refusal + ". " + whereabouts(obstacle)
                    + (pending.isForced() || fault != null || obstacle.original() != null
                            ? ""
                            : Losses.adviseForce(canvass.missing()));
            stream.served.control.update(state -> state.request = pending.equals(state.request)
                    ? new SiteState.Request(pending.id(), pending.isForced(), answer)
                    : state.request);
        }
        phase = State.IDLE;
    }

    private String whereabouts(final Obstacle obstacle) {
        if (obstacle.original() != null && stream.served.control.state().role().fence() != null) {
            return obstacle.original() + " is the original now. The former one has handed over, or was replaced";
        }
        if (obstacle.original() != null || stream.served.control.state().role().leads()) {
            return Objects.requireNonNullElse(obstacle.original(), "This site") + " is still the original";
        }
        return (phase == State.ASKING
                        ? "The original can have stopped its writer and handed over. This site then becomes the original as soon as it gets the answer and the last frames"
                        : "This attempt has changed no role, but it is unknown whether the original has handed over before")
                + ". To find the original, run `venation link status` at the other sites";
    }

    /** Returns null, or the reason for a refusal. */
    private String takeOver(final Obstacle obstacle) throws IOException {
        stream.following.stop();
        if (FrameJournal.hasWriter(stream.directory)) {
            return "a writer runs here. End it first";
        }
        try (FrameJournal journal = stream.openJournal()) {
            final String missing = canvass.missing();
            final Row row = stream.seat() == null ? null : stream.seat().row();
            Promotion.lead(
                    journal,
                    journal.nextEpoch(UUID.randomUUID(), StreamEpoch.Cause.TAKE_OVER),
                    missing,
                    canvass.warnings(),
                    row == null ? null : row.epochId());
            stream.log("took the stream over by force, because " + obstacle.reason()
                    + (missing.isEmpty() ? "" : ". Given up: " + missing));
            return null;
        } catch (final StoreException e) {
            return e.getMessage();
        }
    }
}
