package io.venation.link.internal.replica;

import static io.venation.link.internal.replica.Neighbour.Fact.INBOUND;
import static io.venation.link.internal.replica.Neighbour.Fact.MAY_PROMOTE;

import io.venation.frame.internal.PrintableText;
import io.venation.journal.internal.SiteRole;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.replica.Event.Intent;
import io.venation.link.internal.replica.Event.Situation;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The half of a promotion at the site that becomes the original: makes an {@link Attempt} while a command waits, and uses each grant. */
final class Candidacy {
    private sealed interface Phase {}

    private record Idle() implements Phase {}

    private record Trying(Attempt attempt) implements Phase {}

    /** The site has the grant and all frames, and lets the former original acknowledge them. */
    private record Entering(UUID epochId) implements Phase {}

    private final String stream;
    private final Path directory;
    private Intent intent = Intent.NONE;
    private Phase phase = new Idle();

    Candidacy(final String stream, final Path directory) {
        this.stream = PrintableText.of(stream);
        this.directory = directory;
    }

    void begin(final Intent next) {
        intent = next;
        phase = new Idle();
    }

    Intent intent() {
        return intent;
    }

    boolean isActive() {
        return !(phase instanceof Idle);
    }

    boolean isFetching() {
        return phase instanceof Trying(Attempt attempt) && attempt.isFetching();
    }

    /** Returns the id for which the site asks the original, or null. */
    UUID request() {
        return switch (phase) {
            case Idle _ -> null;
            case Trying(Attempt attempt) -> attempt.isAsking() ? attempt.request : null;
            case Entering(UUID epochId) -> epochId;
        };
    }

    List<Effect> step(final Situation now) {
        final SiteState state = now.own().state();
        final Optional<Neighbour> granter =
                now.neighbours().stream().filter(site -> grants(site, state)).findAny();
        // The original has ended with the grant, so this step does not depend on a command.
        if (granter.isPresent()
                && state.role() instanceof SiteRole.Copy
                && granter.get().journal().grant().start().equals(now.own().end())) {
            return enter(now, granter.get());
        }
        if (intent == Intent.NONE || state.request == null) {
            phase = new Idle();
            return intent == Intent.NONE ? List.of() : List.of(new Effect.StoreRequest());
        }
        if (!(phase instanceof Trying(Attempt attempt) && attempt.request.equals(state.request))) {
            phase = new Trying(new Attempt(stream, directory, intent == Intent.FORCED, now));
            return List.of(new Effect.Ask());
        }
        final List<Effect> effects = attempt.step(now, granter.isPresent());
        if (attempt.isOver()) {
            phase = new Idle();
        }
        return effects;
    }

    private static boolean grants(final Neighbour site, final SiteState state) {
        final StreamEpoch grant = site.journal().grant();
        return grant != null
                && grant.id().equals(state.request)
                && grant.parent().equals(state.epoch().id())
                && site.is(MAY_PROMOTE);
    }

    private List<Effect> enter(final Situation now, final Neighbour granter) {
        final StreamEpoch grant = granter.journal().grant();
        phase = new Entering(grant.id());
        if (now.own().lane() == Event.Lane.UNREPORTED) {
            return List.of();
        }
        final boolean canFollow =
                now.neighbours().stream().anyMatch(site -> site.name().equals(granter.name()) && site.is(INBOUND));
        final String warning = granter.name()
                + " cannot follow this site, so it acknowledges nothing. It needs this site as a --peer, a network path to it, and the permission read:"
                + stream + " here";
        return List.of(new Effect.Enter(grant, canFollow ? List.of() : List.of(warning)));
    }
}
