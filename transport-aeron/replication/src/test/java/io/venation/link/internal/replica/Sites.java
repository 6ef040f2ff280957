package io.venation.link.internal.replica;

import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.wire.Report;
import io.venation.link.internal.wire.SiteFacts;
import java.util.List;
import java.util.UUID;

/** Makes the epochs and reports of sites without frames. */
final class Sites {
    private Sites() {}

    static Lineage takenOver(final Lineage former) {
        final ChainPosition start = new ChainPosition(0, SegmentHeader.NO_HEAD);
        return former.with(former.last().next(UUID.randomUUID(), start, 0, StreamEpoch.Cause.TAKE_OVER));
    }

    /** Returns the report of a site with an arbiter. */
    static Report report(final SiteState state, final boolean rewinds, final long generation) {
        final Report.Journal journal = new Report.Journal(
                state.streamId(),
                state.lineage,
                state.role().isCopy(),
                false,
                0,
                0,
                null,
                0,
                SegmentHeader.NO_HEAD,
                SiteFacts.UNKNOWN);
        return new Report(
                "peer",
                Report.Kind.JOURNAL,
                rewinds,
                journal,
                null,
                null,
                "",
                new Report.Inquiry(0, List.of(), "", 1, generation));
    }
}
