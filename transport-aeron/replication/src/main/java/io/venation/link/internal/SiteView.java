package io.venation.link.internal;

import io.venation.link.internal.wire.Report;
import java.util.List;
import java.util.Map;

/**
 * Contains the facts from which a command derives the health of its site. They are valid until the next turn of the link's thread.
 *
 * @param diskAwaitedNs for how long no test of the disks has succeeded.
 * @param diskError     of the last test, without a path; or an empty text.
 * @param streams       the last own report of each stream.
 * @param peers         for each site to which this one connects: its last reports, by stream. A site that is not connected has none.
 * @param membership    in the in-sync sets.
 */
public record SiteView(
        long diskAwaitedNs,
        String diskError,
        Map<String, Report> streams,
        List<Map<String, Report>> peers,
        Membership membership) {
    /** Tells whether the arbiter lets a site take over. */
    public enum Membership {
        /** The last record that this process has read has the site in each set, or the site has no arbiter. */
        COMPLETE,
        /** A set lacks the site. */
        INCOMPLETE,
        /** The site is not known to be in each set, and the arbiter does not answer. */
        NO_ANSWER
    }
}
