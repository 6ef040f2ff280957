package io.venation.link.internal.sim;

import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.sim.Messages.Message;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Follows {@code link promote --alone}: which messages need no copy, and whether an original begins and ends that at the right time. */
final class AloneAudit {
    private final LinkWorld world;
    /** The sites at which the operator has ever used the option. */
    private final Set<Host> asked = new HashSet<>();
    /** The reigns that are alone now, or have ended so. */
    private final Set<Reign> alone = new HashSet<>();
    /** By each reign that has been alone: the number of all messages when that last ended. */
    private final Map<Reign, Integer> ends = new HashMap<>();

    AloneAudit(final LinkWorld world) {
        this.world = world;
    }

    void onAsked(final Host host) {
        asked.add(host);
    }

    /** Takes each new state of a site. */
    void observe(final Host host) {
        final Holdings site = host.holdings;
        if (site.state == null) {
            return;
        }
        final Reign reign = site.isTwin() ? site.twinReign : site.reign;
        final boolean isOrdinary = !site.isTwin() && !host.isInDrill() && !world.roles.isRolledBack();
        if (reign.beginsDrill || !host.equals(reign.host)) {
            return;
        }
        if (Watermark.isAlone(site.state)) {
            alone.add(reign);
            if (isOrdinary && !asked.contains(host)) {
                world.fail(host + " is alone without an order of the operator");
            }
        } else if (site.state.isWritable() && alone.remove(reign)) {
            ends.put(reign, world.messages.count());
            if (isOrdinary && !host.hasLostPower) {
                checkEnd(host, site.state);
            }
        }
    }

    /** An original that ends too early can acknowledge nothing, although the operator has provided for that. */
    private void checkEnd(final Host host, final SiteState state) {
        if (state.members != null && state.members.size() == 0) {
            world.fail(host + " is no longer alone, but has no recorded set");
        } else if (state.members == null && host.holdings.reign.reported.isEmpty()) {
            world.fail(host + " is no longer alone, but no site has followed it");
        }
    }

    boolean isAlone(final Reign reign) {
        return alone.contains(reign);
    }

    boolean hasBeenAlone(final Reign reign) {
        return ends.containsKey(reign);
    }

    /** Returns whether an original can have let a message count without another site. */
    boolean covers(final Reign reign, final Message message) {
        return isAlone(reign) || message.id < ends.getOrDefault(reign, 0);
    }
}
