package io.venation.link.internal.replica;

import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.SiteState;
import java.util.List;

/** Tells a {@link Replica} what the commands want, or what the site knows. */
public sealed interface Event {
    /** What the waiting commands want, in rising strength. Each such event begins a new attempt. */
    enum Intent implements Event {
        NONE,
        SWITCHOVER,
        FORCED
    }

    /** What the site knows at one time. The neighbours have one entry for each connection, so a site can appear twice. */
    record Situation(long nowNs, Own own, List<Neighbour> neighbours, Surroundings surroundings) implements Event {}

    /**
     * Describes the journal.
     *
     * @param end         of its durable frames.
     * @param expectedEnd is beyond that if the disk has lost frames.
     * @param damaged     a damaged frame; negative if there is none.
     * @param isLocked    whether this site leads, and a writer or its own lane has the journal.
     * @param diskFault   why the disk has refused frames of other sites during this attempt, or an empty text.
     */
    record Own(
            SiteState state,
            ChainPosition end,
            long expectedEnd,
            long damaged,
            boolean isLocked,
            Lane lane,
            String diskFault) {
        boolean hasLostFrames() {
            return expectedEnd > end.sequence();
        }
    }

    /** The state of the lane on which the journal copies another site. */
    enum Lane {
        NONE,
        /** The source has not been told of the last frames. */
        UNREPORTED,
        REPORTED
    }

    /**
     * Describes the site's place among the others.
     *
     * @param canFollow      false if it has no peer.
     * @param canBeFollowed  false if it does not listen.
     * @param lacksList      whether the streams move together, and only the peers have their list.
     * @param isAnswerDue    whether a site that is worth waiting for has not answered the last {@link Effect.Ask}.
     * @param failures       why connections fail, each in parentheses after a space.
     */
    record Surroundings(
            boolean canFollow, boolean canBeFollowed, boolean lacksList, boolean isAnswerDue, String failures) {}
}
