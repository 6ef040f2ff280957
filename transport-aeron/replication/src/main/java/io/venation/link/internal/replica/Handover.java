package io.venation.link.internal.replica;

import static io.venation.link.internal.replica.Neighbour.Fact.HAS_POSITIONS;
import static io.venation.link.internal.replica.Neighbour.Fact.MAY_PROMOTE;

import io.venation.frame.internal.PrintableText;
import io.venation.journal.internal.SiteRole;
import io.venation.link.internal.replica.Event.Situation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** The original's half of a switchover: stops the writer, and grants the next epoch to the site that asks for it. */
final class Handover {
    /** A writer stops within a second, unless a claim is open or its disk is slow. */
    private static final long STOP_NS = TimeUnit.SECONDS.toNanos(8);

    private record Refusal(UUID request, String reason) {}

    private final String stream;
    /** By site: the question of its last refused promotion. A slower connection can still bring that request after its withdrawal. */
    private final Map<String, Long> refusedQuestions = new HashMap<>();

    /** Lasts while a site reports its request. */
    private Optional<Refusal> refusal = Optional.empty();

    private OptionalLong stoppingNs = OptionalLong.empty();

    Handover(final String stream) {
        this.stream = PrintableText.of(stream);
    }

    boolean isStopping() {
        return stoppingNs.isPresent();
    }

    UUID refused() {
        return refusal.map(Refusal::request).orElse(null);
    }

    String refusal() {
        return refusal.map(Refusal::reason).orElse("");
    }

    List<Effect> step(final Situation now) {
        refusal = refusal.filter(last -> now.neighbours().stream()
                .anyMatch(site -> last.request().equals(site.report().request())));
        final Optional<Neighbour> asking = now.neighbours().stream()
                .filter(site -> site.report().request() != null
                        && !isRefused(site)
                        && site.isIn(now.own().state()))
                .filter(site -> switch (now.own().state().role()) {
                    case SiteRole.Original _ -> true;
                    case SiteRole.HandingOver(String successor) -> successor.equals(site.name());
                    default -> false;
                })
                .findFirst();
        if (now.own().state().role() instanceof SiteRole.HandingOver) {
            return finish(now, asking);
        }
        stoppingNs = OptionalLong.empty();
        return asking.filter(site -> !isFetchingFrom(now, site))
                .map(site -> begin(now, site))
                .orElse(List.of());
    }

    /** The site has the frames that this original has lost, so its request waits until they are back. */
    private static boolean isFetchingFrom(final Situation now, final Neighbour site) {
        return now.own().hasLostFrames()
                && site.is(MAY_PROMOTE)
                && site.vouchedEnd() >= now.own().expectedEnd()
                && site.journal().durable() >= now.own().expectedEnd();
    }

    private boolean isRefused(final Neighbour site) {
        return site.report().request().equals(refused())
                || Objects.equals(site.report().inquiry().question(), refusedQuestions.get(site.name()));
    }

    private List<Effect> begin(final Situation now, final Neighbour site) {
        final Optional<String> objection = objection(now, site);
        return objection.isPresent()
                ? List.of(refuse(site, objection.get()))
                : List.of(
                        new Effect.Apply(new SiteRole.StopWriter(site.name())),
                        new Effect.Log("stopping the writer, because " + site.name() + " is being promoted"));
    }

    private Optional<String> objection(final Situation now, final Neighbour site) {
        if (!site.is(MAY_PROMOTE)) {
            return Optional.of("does not allow it. Give this site the permission promote:" + stream + " there");
        }
        if (!now.surroundings().canFollow()) {
            return Optional.of("has no peer, so it could not follow this site. Give it this site as a peer");
        }
        if (now.own().hasLostFrames() || now.own().damaged() >= site.journal().durable()) {
            return Optional.of("has damaged frames that this site lacks. Run `venation link verify` there");
        }
        return now.own().state().lineage.contains(site.report().request())
                ? Optional.of("has used this request before")
                : Optional.empty();
    }

    private List<Effect> finish(final Situation now, final Optional<Neighbour> asking) {
        if (stoppingNs.isEmpty()) {
            stoppingNs = OptionalLong.of(now.nowNs());
            return List.of(new Effect.CheckPositions(), new Effect.EndLane());
        }
        if (now.own().lane() != Event.Lane.NONE) {
            return List.of(new Effect.EndLane());
        }
        if (asking.isPresent() && isFetchingFrom(now, asking.get())) {
            return resume(Optional.empty());
        }
        if (asking.isPresent() && asking.get().is(HAS_POSITIONS) && !now.own().isLocked()) {
            final Neighbour site = asking.get();
            final Optional<String> objection = objection(now, site); // it can have arisen since the beginning
            return objection.isPresent()
                    ? resume(Optional.of(refuse(site, objection.get())))
                    : List.of(new Effect.Grant(site.name(), site.report().request()));
        }
        if (now.nowNs() - stoppingNs.getAsLong() < STOP_NS) {
            return List.of();
        }
        return resume(
                asking.map(
                        site -> refuse(
                                site,
                                site.is(HAS_POSITIONS)
                                        ? "has a writer that does not stop. It can be suspended. End it first"
                                        : "has offsets of groups or settings that this site has not stored. Check this site's disk, and that it follows the original")));
    }

    private Effect refuse(final Neighbour site, final String reason) {
        refusal = Optional.of(new Refusal(site.report().request(), reason));
        refusedQuestions.put(site.name(), site.report().inquiry().question());
        return new Effect.Log(
                "refused to hand over to " + site.name() + ", and answered: \"the original " + reason + "\"");
    }

    private static List<Effect> resume(final Optional<Effect> cause) {
        final List<Effect> effects = new ArrayList<>(cause.stream().toList());
        effects.add(new Effect.Apply(new SiteRole.Resume()));
        effects.add(new Effect.Log("the switchover has not happened, so a writer can start here again"));
        return effects;
    }
}
