package io.venation.link.internal.replica;

import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.SiteState;
import io.venation.link.internal.wire.Report;
import java.util.Set;

/**
 * Describes another site with the same stream, as one connection has last reported it.
 *
 * @param commonEnd  the end of its frames that continue the epochs of this site.
 * @param vouchedEnd the end of its frames that may change an original.
 * @param failure    the last error of its lane, or an empty text.
 */
public record Neighbour(String name, Report report, Set<Fact> facts, long commonEnd, long vouchedEnd, String failure) {
    /** What this site knows of it, besides its report. */
    public enum Fact {
        /** It has opened the connection, so it can follow this site. */
        INBOUND,
        /** It has made the report after the last {@link Effect.Ask}. */
        ANSWERED,
        MAY_PROMOTE,
        /** It is not known to be a clone of the original. */
        MAY_BE_ORIGINAL,
        /** It has other frames than this site, in the same epoch. */
        DIFFERS,
        /** It has stored the positions of the last {@link Effect.CheckPositions}. */
        HAS_POSITIONS,
        /** The connection has failed to bring the next frame. */
        FAILED_FETCH
    }

    boolean is(final Fact fact) {
        return facts.contains(fact);
    }

    Report.Journal journal() {
        return report.journal();
    }

    boolean isIn(final SiteState state) {
        return state.lineage.relationOf(journal().lineage()) == Lineage.Relation.SAME;
    }
}
