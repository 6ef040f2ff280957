package io.venation.link.internal.replica;

import static io.venation.link.internal.replica.Neighbour.Fact.ANSWERED;
import static io.venation.link.internal.replica.Neighbour.Fact.DIFFERS;
import static io.venation.link.internal.replica.Neighbour.Fact.FAILED_FETCH;
import static io.venation.link.internal.replica.Neighbour.Fact.INBOUND;
import static io.venation.link.internal.replica.Neighbour.Fact.MAY_BE_ORIGINAL;
import static io.venation.link.internal.replica.Neighbour.Fact.MAY_PROMOTE;

import io.venation.frame.internal.PrintableText;
import io.venation.journal.internal.SiteRole;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.replica.Event.Situation;
import io.venation.link.internal.wire.Report;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * One attempt to become the original. The site hears all others, gets their frames, and asks the original to hand over. If that fails, it
 * takes over by force, or refuses. A refusal names a site as the original only if that site is certain not to hand over.
 */
final class Attempt {
    /** A site that runs connects within this time. */
    private static final long ANSWER_NS = TimeUnit.SECONDS.toNanos(6);
    /** Longer than the time after which the original gives up its writer. */
    private static final long STALL_NS = TimeUnit.SECONDS.toNanos(12);
    /** The original repeats a failed step every second. */
    private static final long FAULT_NS = TimeUnit.SECONDS.toNanos(3);

    private enum Stage {
        /** The site waits for answers, and copies the frames that the original had at the start. Its writer still runs. */
        CATCHING_UP,
        /** The site asks the original for an epoch. From here on, that one can hand over. */
        ASKING,
        OVER
    }

    /**
     * Tells why the original does not hand over.
     *
     * @param original      the site that is certain to stay the original.
     * @param yieldsToForce false if a forced take-over would only do harm.
     */
    private record Obstacle(String reason, Optional<String> original, boolean yieldsToForce) {
        static Optional<Obstacle> of(final String reason) {
            return Optional.of(new Obstacle(reason, Optional.empty(), true));
        }

        static Optional<Obstacle> at(final Neighbour original, final String reason) {
            return Optional.of(new Obstacle(reason, Optional.of(original.name()), true));
        }
    }

    final UUID request;
    private final String stream;
    private final Path directory;
    private final boolean isForced;
    private final long startNs;
    private Stage stage = Stage.CATCHING_UP;
    /** The end of the original's frames at its first answer. */
    private OptionalLong target = OptionalLong.empty();

    private List<Neighbour> sources = List.of();
    private long progress;
    private long progressNs;

    Attempt(final String stream, final Path directory, final boolean isForced, final Situation start) {
        this.stream = stream;
        this.directory = directory;
        this.isForced = isForced;
        request = start.own().state().request;
        startNs = start.nowNs();
        progress = start.own().end().sequence();
        progressNs = startNs;
    }

    boolean isAsking() {
        return stage == Stage.ASKING;
    }

    boolean isOver() {
        return stage == Stage.OVER;
    }

    boolean isFetching() {
        return !sources.isEmpty();
    }

    List<Effect> step(final Situation now, final boolean isGranted) {
        if (progress != now.own().end().sequence()) {
            progress = now.own().end().sequence();
            progressNs = now.nowNs();
        }
        sources = List.of();
        final SiteRole role = now.own().state().role();
        final Optional<Obstacle> obstacle =
                role.leads() ? ofOriginal(now) : role.fence() != null ? ofFence(now) : ofCopy(now, isGranted);
        if (obstacle.isEmpty() || (isForced && awaitsAnswers(now))) {
            return isFetching() ? List.of(new Effect.Fetch(sources)) : List.of();
        }
        final Effect end = conclude(now, obstacle.get());
        stage = Stage.OVER;
        return List.of(end);
    }

    private boolean isStalled(final Situation now) {
        return now.nowNs() - progressNs >= STALL_NS;
    }

    private boolean awaitsAnswers(final Situation now) {
        return now.nowNs() - startNs < ANSWER_NS && now.surroundings().isAnswerDue();
    }

    /** An original needs a new epoch to give up lost frames or to outrank a rival. It first takes back the frames that its copies have. */
    private Optional<Obstacle> ofOriginal(final Situation now) {
        if (!isForced
                && now.own().state().role() instanceof SiteRole.HandingOver) { // it resumes or becomes a copy soon
            return isStalled(now) ? Obstacle.of("this site is handing the stream over") : Optional.empty();
        }

        final boolean heals = now.own().lane() != Event.Lane.NONE;
        if (!heals && !now.own().isLocked()) {
            sources = ableToSend(now.neighbours().stream()
                    .filter(site -> site.isIn(now.own().state())
                            && site.journal().isCopy()
                            && site.vouchedEnd() >= site.journal().durable())
                    .toList());
        }
        return (heals || isFetching()) && !isStalled(now)
                ? Optional.empty()
                : Obstacle.of("this original has lost frames, or has a rival");
    }

    private Optional<Obstacle> ofFence(final Situation now) {
        if (!isStalled(now)) {
            return Optional.empty();
        }
        final StreamEpoch fence = now.own().state().role().fence();
        return Optional.of(new Obstacle(
                "this site does not follow the latest epoch, " + fence.text()
                        + ". The remedy is in: venation link status " + directory,
                now.neighbours().stream()
                        .filter(site -> site.journal().isOriginal()
                                && site.journal().lineage().contains(fence.id()))
                        .map(Neighbour::name)
                        .findAny(),
                true));
    }

    private Optional<Obstacle> ofCopy(final Situation now, final boolean isGranted) {
        final SiteState state = now.own().state();
        final List<Neighbour> able = ableToSend(now.neighbours());
        // The report of a lane's connection can be older than that of the other one.
        final boolean hasLane = now.neighbours().stream()
                .anyMatch(site -> !site.is(INBOUND)
                        && able.stream().anyMatch(other -> other.name().equals(site.name()))
                        && site.isIn(state)
                        && !site.journal().isFenced());
        sources = hasLane ? List.of() : able;
        final Optional<Neighbour> original = now.neighbours().stream()
                .filter(site -> site.journal().isOriginal() && site.isIn(state) && site.is(MAY_BE_ORIGINAL))
                .filter(site -> site.is(MAY_PROMOTE) || !isAsking()) // a clone says nothing about the asked original
                .max(Comparator.<Neighbour, Boolean>comparing(site -> site.is(MAY_PROMOTE))
                        .thenComparing(site -> site.is(ANSWERED)));
        if (original.isPresent() && !isGranted) {
            return ask(now, original.get());
        }
        if (isGranted || now.neighbours().stream().anyMatch(site -> site.commonEnd() > progress)) {
            return isStalled(now) ? Obstacle.of("the last frames of the original do not arrive") : Optional.empty();
        }
        final Optional<Neighbour> handedOver = now.neighbours().stream()
                .filter(site -> site.isIn(state) && site.journal().grant() != null)
                .findAny();
        if (handedOver.isPresent() && !isForced) { // the next original can hand over in turn
            return isStalled(now)
                    ? Obstacle.of("the original at " + handedOver.get().name()
                            + " has handed over to another site, which has not taken over")
                    : Optional.empty();
        }
        final boolean waits = (isAsking() && !isForced) ? !isStalled(now) : awaitsAnswers(now);
        return waits
                ? Optional.empty()
                : Obstacle.of("the original is unreachable, or no peer of this site is the original"
                        + now.surroundings().failures());
    }

    private List<Neighbour> ableToSend(final List<Neighbour> sites) {
        return sites.stream()
                .filter(site ->
                        site.commonEnd() > progress && site.journal().first() <= progress && !site.is(FAILED_FETCH))
                .toList();
    }

    /** The site asks only an original that has answered, because the grant must be able to come back. */
    private Optional<Obstacle> ask(final Situation now, final Neighbour original) {
        final String name = original.name();
        final String fault = original.report().inquiry().fault();
        if (!fault.isEmpty() && now.nowNs() - progressNs >= FAULT_NS) {
            return Obstacle.of("the original at " + name
                    + (fault.startsWith(Report.Inquiry.OBSTACLE) ? " " : " cannot use its disk: ") + fault);
        }
        if (original.is(ANSWERED) && !now.surroundings().canBeFollowed()) {
            return Optional.of(new Obstacle(
                    "this site does not listen, so no other site could follow it. Give it an address",
                    Optional.of(name),
                    false));
        }
        if (isAsking() && request.equals(original.report().refused())) {
            return Obstacle.at(
                    original,
                    "the original at " + name + " " + original.report().refusal());
        }
        if (!isAsking() && now.surroundings().lacksList()) { // its original would take the stream back
            return isStalled(now)
                    ? Obstacle.at(original, "this site has not copied the list of the streams from its peers yet")
                    : Optional.empty();
        }
        if (original.is(ANSWERED) && hasCaughtUp(original)) {
            if (!original.is(MAY_PROMOTE)) {
                return Obstacle.at(
                        original, name + " lacks the permission promote:" + stream + " here, so it cannot hand over");
            }
            if (!isAsking() && original.is(DIFFERS)) { // this site could not enter the granted epoch
                return Obstacle.at(
                        original,
                        name + " has other frames than this site, as after a restore. To give those up, add --force");
            }
            if (!isAsking() && progress > 0 && progress == now.own().state().first) {
                return Optional.of(new Obstacle(
                        "this site has no frame before frame " + progress
                                + ", so the number of the next message is unknown. Let it copy a frame first, or promote another site",
                        Optional.of(name),
                        false));
            }
            stage = Stage.ASKING;
        }
        return isStalled(now) ? ofStall(original) : Optional.empty();
    }

    private boolean hasCaughtUp(final Neighbour original) {
        target = OptionalLong.of(target.orElse(original.journal().durable()));
        return progress >= target.getAsLong();
    }

    private Optional<Obstacle> ofStall(final Neighbour original) {
        if (progress >= original.journal().durable()) {
            return Obstacle.of("the original at " + original.name() + " does not answer");
        }
        final String reason = "the last frames of the original do not arrive"
                + (original.failure().isEmpty() ? "" : ": " + PrintableText.of(original.failure()));
        return original.is(ANSWERED) && !isAsking() ? Obstacle.at(original, reason) : Obstacle.of(reason);
    }

    private Effect conclude(final Situation now, final Obstacle obstacle) {
        final String whereabouts = whereabouts(now.own().state().role(), obstacle);
        if (!now.own().diskFault().isEmpty()) { // a take-over would give up frames, for an original that cannot write
            return new Effect.Refuse(
                    "this site cannot store the frames of the other sites, because "
                            + now.own().diskFault() + ". Correct that, or promote another site. " + whereabouts,
                    false);
        }
        return isForced && obstacle.yieldsToForce()
                ? new Effect.TakeOver(obstacle.reason(), whereabouts)
                : new Effect.Refuse(
                        obstacle.reason() + ". " + whereabouts,
                        !isForced && obstacle.original().isEmpty());
    }

    private String whereabouts(final SiteRole role, final Obstacle obstacle) {
        if (obstacle.original().isPresent() && role.fence() != null) {
            return obstacle.original().get() + " is the original now. The former one has handed over, or was replaced";
        }
        if (obstacle.original().isPresent() || role.leads()) {
            return obstacle.original().orElse("This site") + " is still the original";
        }
        return (isAsking()
                        ? "The original can have stopped its writer and handed over. This site then becomes the original as soon as it gets the answer and the last frames"
                        : "This attempt has changed no role, but it is unknown whether the original has handed over before")
                + ". To find the original, run `venation link status` at the other sites";
    }
}
