package io.venation.link.internal.sim;

import io.venation.journal.internal.Epoch;
import io.venation.link.internal.sim.Messages.Message;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** One epoch, as the audit knows it. */
final class Reign {
    final int index;
    final Host host;
    final Epoch.Cause cause;

    /** Null for the first one. */
    final Reign parent;

    /** The messages of this reign that a reader has seen or a writer has acknowledged, by their numbers. */
    final Map<Long, Message> exposed = new HashMap<>();

    /** By site: the ids that were durable there when it reported to this reign. */
    final Map<Host, BitSet> reported = new LinkedHashMap<>();

    /** The last message that was acknowledged with all other sites, or null. */
    Message safe;

    /** The number after the last message that was acknowledged at all. */
    long acknowledgedCount;

    /** The fewest other sites for which one of its writers has waited. */
    int leastSiteCount = Integer.MAX_VALUE;

    /** Whether the reign has begun on a damaged disk, so that it can lack acknowledged messages. */
    boolean mayLackMessages;

    boolean isHandedOver;

    /** Whether its site has got an older directory, which the guarantees exclude. */
    boolean isRolledBack;

    Reign(final int index, final Host host, final Epoch.Cause cause, final Reign parent) {
        this.index = index;
        this.host = host;
        this.cause = cause;
        this.parent = parent;
    }

    boolean isAfter(final Reign other) {
        return parent != null && (parent.equals(other) || parent.isAfter(other));
    }

    @Override
    public String toString() {
        return "reign " + index + " at " + host;
    }
}
