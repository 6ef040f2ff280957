package io.venation.link.internal.sim;

/** Kinds of faults in a simulated link. Each seed draws how often each kind happens. */
public enum LinkFault {
    /** A process ends at once, or within one of its next disk operations. */
    KILLS,
    /** A site loses its processes and a part of the writes that are not durable. */
    POWER,
    /** The next forces of a disk fail, and drop their pages. */
    FSYNC,
    /** A disk is full for some seconds. */
    FULL_DISK,
    /** Nothing passes between two sites for some seconds. */
    CUTS,
    /** The time of day of a site jumps by up to a day. */
    CLOCKS,
    /** The sites keep only their last segments. */
    RETENTION,
    /** A copy becomes the original, and the other sites follow it sooner or later. */
    FAILOVER,
    /** Files of one site get flipped bits or zeroed pages, or are truncated, deleted or replaced by older versions. */
    DAMAGE,
    /** The whole directory of that site is replaced by an older version. */
    ROLLBACK,
    /** The operator adds and retires sites. A new one begins empty, or with a copy of another site's directory. */
    SITES,
    /** A site gets another name or another key. */
    IDENTITIES,
    /** The machine of a copy is cloned, and both run with one name and one key. */
    CLONES,
    /** Some sites may only read. One of them starts on a copy of the original's directory, and gets a writer. */
    PERMISSIONS,
    /** A list of peers lacks some sites, or has the site's own address. */
    PEERS,
    /** Nothing passes in one direction for up to 30 s, often from the start of a switchover on. */
    ONE_WAY,
    /** A service is down for some seconds, while the applications continue. A promotion can race with its start. */
    OUTAGES,
    /** With keys, a sink notices at once that its source has ended, because the TCP connection closes. */
    RESETS,
    /** The operator runs {@code link rewind} and {@code link restart} instead of restarting a service, and forgets absent sites. */
    COMMANDS,
    /** The services fail over by themselves. They lose their arbiter for seconds, and their requests to it are late or lost. */
    ARBITER,
    /** The services run with {@code --together}, unless they have an arbiter. */
    TOGETHER,
    /** If the streams move together, the operator creates and deletes a second stream, also at an original that is cut off. */
    SECOND_STREAM,
    /** The arbiter loses its record. */
    LOST_RECORD,
    /** Groups commit positions at each site that considers itself the original, as Kafka's consumers do. */
    GROUPS,
    /** A copy whose list of peers changes can also stop listening. */
    NO_LISTEN,

    /** With an arbiter, a file system refuses all writes until its machine restarts. */
    DEAD_DISK,

    /** The arbiter returns to an older record, after each site has stored the latest one. */
    OLD_RECORD,

    /** The operator moves to a second arbiter, and some sites keep the address of the first one for a long time. */
    SECOND_ARBITER,

    /** The sites start after an upgrade: the arbiter has a record of version 1, and no site has a list of the streams. */
    FORMER_RECORD,
    /** The operator lets the original or a copy continue on one disk, with {@code link promote --force --alone}. */
    ALONE;

    /** Returns whether this kind changes how the sites and the operator react, and has no time of its own. */
    boolean isHabit() {
        return compareTo(RESETS) >= 0;
    }

    /** Returns whether {@link Fleet} causes this kind. */
    boolean isOperation() {
        return compareTo(SITES) >= 0 && !isHabit();
    }
}
