package io.venation.link.internal.replica;

import io.venation.journal.internal.SiteState;
import io.venation.link.internal.arbiter.ArbiterRecord.Row;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Describes what a site with an arbiter knows of one stream at one time.
 *
 * @param progress by the tag of each site that has a {@linkplain StreamReplica#debts debt}.
 */
public record StreamSituation(
        SiteState state,
        long tag,
        long durable,
        Group group,
        Listing listing,
        boolean isCommitted,
        Listing lastCommitted,
        Map<Long, Progress> progress)
        implements StreamClaim {
    /**
     * Describes the list of the streams.
     *
     * @param joining the sites that the group awaits, and that are not recorded yet.
     */
    public record Group(SiteState state, long tag, long durable, Row row, List<Long> others, Set<Long> joining)
            implements GroupClaim {}

    /**
     * Describes how far a joining directory is.
     *
     * @param confirmed    the end of the frames that it has confirmed in this epoch.
     * @param hasFrames    whether it has all frames that this site keeps before the end of its debt.
     * @param hasPositions whether it has confirmed the ticket of its debt.
     */
    public record Progress(long confirmed, boolean hasFrames, boolean hasPositions) {}
}
