package io.venation.link.internal.replica;

import java.util.Map;
import java.util.Set;

/**
 * Sums up the listed streams of a site for its {@link GroupReplica}. The other sites appear as their tags.
 *
 * @param leadsAll  whether this site leads each stream that can have acknowledged a message, or is elected to.
 * @param stalledNs for how long a site has kept some stream waiting.
 * @param barred    the sites that lack the permission to take some stream over.
 * @param near      the sites that follow each stream closely.
 * @param ready     the joining sites that have caught up with each stream, and whose directories the list admits.
 * @param listEnd   the end of the list's frames that say so.
 */
public record Standing(
        boolean leadsAll, Map<Long, Long> stalledNs, Set<Long> barred, Set<Long> near, Set<Long> ready, long listEnd) {
    /** Of a site that cannot read its list. */
    public static final Standing UNKNOWN = new Standing(false, Map.of(), Set.of(), Set.of(), Set.of(), 0);

    /** Returns whether a site has each acknowledged message, or the operator has given up the others. */
    public boolean entitles(final GroupClaim site) {
        return site.isMember() || leadsAll;
    }
}
