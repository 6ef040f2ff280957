package io.venation.link.internal.sim;

import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.sim.Messages.Message;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** One epoch, as the audit knows it. */
final class Reign {
    final int index;
    final Host host;

    /** Null for the writers on a copy of the original's directory, which continue the epoch of the parent. */
    final StreamEpoch.Cause cause;

    /** Null for the first one. */
    final Reign parent;

    /** The messages of this reign that a reader has seen or a writer has acknowledged, by their numbers. */
    final Map<Long, Message> exposed = new HashMap<>();

    /** A site, with all by which another site can recognize it. Without keys, the key is the name. */
    record Reporter(Host host, String name, Object key, int directory) {
        boolean isSameSite(final Reporter other) {
            return host.equals(other.host)
                    && (name.equals(other.name) || key.equals(other.key) || directory == other.directory);
        }
    }

    /** By site: the ids that were durable there when it reported to this reign. */
    final Map<Reporter, BitSet> reported = new LinkedHashMap<>();

    /** The last message that was acknowledged with all other sites, or null. */
    Message safe;

    /** The number after the last message that was acknowledged at all. */
    long acknowledgedCount;

    /** The number at which its last writer has continued. */
    long writerStart;

    /** The fewest other sites for which one of its writers has waited. */
    int leastSiteCount = Integer.MAX_VALUE;

    /** Whether the reign has begun on a damaged disk or at a new site, so that it can lack acknowledged messages. */
    boolean mayLackMessages;

    /** Whether a drill has begun with it. Its watermark then needs no copy. */
    boolean beginsDrill;

    boolean isHandedOver;

    /** Whether its site has got an older directory, which the guarantees exclude. */
    boolean isRolledBack;

    Reign(final int index, final Host host, final StreamEpoch.Cause cause, final Reign parent) {
        this.index = index;
        this.host = host;
        this.cause = cause;
        this.parent = parent;
    }

    /** Returns how many sites have reported ids that pass a test. A machine with a new name, key and directory is a new site. */
    long siteCount(final Predicate<BitSet> test) {
        final List<Reporter> sites = new ArrayList<>();
        reported.forEach((site, ids) -> {
            if (test.test(ids) && sites.stream().noneMatch(site::isSameSite)) {
                sites.add(site);
            }
        });
        return sites.size();
    }

    boolean isReported(final Host site, final Message message) {
        return reported.entrySet().stream()
                .anyMatch(entry ->
                        entry.getKey().host.equals(site) && entry.getValue().get(message.id));
    }

    boolean isAfter(final Reign other) {
        return parent != null && (parent.equals(other) || parent.isAfter(other));
    }

    @Override
    public String toString() {
        return "reign " + index + " at " + host;
    }
}
