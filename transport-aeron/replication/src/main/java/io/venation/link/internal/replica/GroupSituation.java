package io.venation.link.internal.replica;

import io.venation.journal.internal.SiteState;
import io.venation.link.internal.arbiter.ArbiterRecord.Row;
import io.venation.link.internal.wire.Report;
import java.util.List;
import java.util.Map;

/**
 * Describes what a site with an arbiter knows at one time.
 *
 * @param state           of the list of the streams, to which the tag and the durable end belong too.
 * @param sites           by their tags: the other members and the joining sites, if this site is the recorded original.
 * @param peers           one for each configured peer.
 * @param heardGeneration the highest that a connected peer with the permission to promote reports.
 */
public record GroupSituation(
        SiteState state,
        long tag,
        long durable,
        Row row,
        Standing streams,
        Map<Long, Site> sites,
        List<Peer> peers,
        long heardGeneration)
        implements GroupClaim {
    /**
     * Describes a site for which the original waits.
     *
     * @param confirmed the end of the list's frames that it has confirmed in this epoch.
     * @param isSilent  whether it has kept a stream waiting for too long.
     * @param isBarred  whether it lacks the permission to take some stream over.
     */
    public record Site(long confirmed, boolean isSilent, boolean isBarred) {}

    /** The report is that of the list, and null without a connection. */
    public record Peer(Report report, boolean mayPromote) {}
}
