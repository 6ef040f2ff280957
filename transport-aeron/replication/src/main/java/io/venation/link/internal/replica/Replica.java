package io.venation.link.internal.replica;

import io.venation.journal.internal.SiteRole;
import io.venation.journal.internal.SiteState;
import io.venation.link.internal.wire.Report;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/**
 * Decides when a site hands a stream over, and when it takes one. It keeps these invariants:
 *
 * <ol>
 *   <li>An original grants an epoch only to the site for which it has stopped its writer, and only if it has all its frames.
 *   <li>A copy enters a granted epoch only if it has stored that request, and its journal ends exactly at the grant.
 *   <li>A site takes over without a grant only while a command with {@code --force} waits.
 * </ol>
 *
 * <p>It keeps nothing that must survive a restart. One thread.
 */
public final class Replica {
    private final Handover handover;
    private final Candidacy candidacy;

    /** The name and the directory appear only in messages. */
    public Replica(final String stream, final Path directory) {
        handover = new Handover(stream);
        candidacy = new Candidacy(stream, directory);
    }

    /** Returns what the site must do, in this order. If there is something, the next situation is due at once. */
    public List<Effect> step(final Event event) {
        return switch (event) {
            case Event.Intent intent -> {
                candidacy.begin(intent);
                yield List.of();
            }
            case Event.Situation now -> {
                final List<Effect> ofOriginal = handover.step(now);
                final List<Effect> effects = ofOriginal.isEmpty() ? candidacy.step(now) : ofOriginal;
                for (final Effect effect : effects) {
                    if (!isAllowed(effect, now.own())) {
                        throw new IllegalStateException("effect=" + effect + ", role="
                                + now.own().state().role() + ", own=" + now.own());
                    }
                }
                yield effects;
            }
        };
    }

    private boolean isAllowed(final Effect effect, final Event.Own own) {
        final SiteState state = own.state();
        return switch (effect) {
            case Effect.Grant(String successor, UUID epochId) ->
                state.role().equals(new SiteRole.HandingOver(successor))
                        && !own.isLocked()
                        && !own.hasLostFrames()
                        && !state.lineage.contains(epochId);
            case Effect.Enter enter ->
                state.role() instanceof SiteRole.Copy
                        && enter.grant().id().equals(state.request)
                        && enter.grant().parent().equals(state.epoch().id())
                        && enter.grant().start().equals(own.end());
            case Effect.TakeOver _ -> candidacy.intent() == Event.Intent.FORCED;
            default -> true;
        };
    }

    /** Returns false if a situation with this state and these reports would have no effect. The site then need not collect its facts. */
    public boolean needsSituation(final SiteState state, final List<Report> reports) {
        return isBusy()
                || candidacy.intent() != Event.Intent.NONE
                || handover.refused() != null
                || state.role().successor() != null
                || reports.stream()
                        .anyMatch(report ->
                                report.request() != null || report.journal().grant() != null);
    }

    /** Returns whether it waits for something that no report announces, such as the end of a writer. */
    public boolean isBusy() {
        return handover.isStopping() || isCandidate();
    }

    /** Returns whether this site is being promoted. */
    public boolean isCandidate() {
        return candidacy.isActive();
    }

    /** Returns whether the last step had an {@link Effect.Fetch}. No lane may take the journal meanwhile. */
    public boolean isFetching() {
        return candidacy.isFetching();
    }

    /** Returns {@link Report#request()}. */
    public UUID request() {
        return candidacy.request();
    }

    /** Returns {@link Report#refused()}. */
    public UUID refused() {
        return handover.refused();
    }

    /** Returns {@link Report#refusal()}. */
    public String refusal() {
        return handover.refusal();
    }
}
