package io.venation.link.internal.sim;

import io.venation.link.internal.sim.Messages.Message;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/** Checks that only the right commits move the shared consumer. */
final class ConsumerAudit {
    private record Commit(Reign reign, long next) {}

    private final LinkWorld world;

    /** The ids that the consumer has received at sites that may promote. */
    private final BitSet permitted = new BitSet();

    /** By reign: the lowest position that any site can have committed in it. */
    private final Map<Reign, Long> lowest = new HashMap<>();

    /** By site: its last commit after a message of the present reign. */
    private final Map<Host, Commit> commits = new HashMap<>();

    /** Whether the consumer was created after deleted messages. An earlier position then wins, so that it skips none. */
    private boolean hasBegunLate;

    ConsumerAudit(final LinkWorld world) {
        this.world = world;
    }

    void onCreation(final Host host) {
        beforeCommit(host, 0);
        hasBegunLate |= host.holdings.state.first > 0;
    }

    /** Notes that a site has got another directory. */
    void forget(final Host host) {
        commits.remove(host);
    }

    void beforeCommit(final Host host, final long next) {
        lowest.merge(host.holdings.reign, next, Math::min);
    }

    void onCommitted(final Host host, final Message last) {
        if (last.reign.equals(host.holdings.reign)) {
            commits.put(host, new Commit(last.reign, last.number + 1));
        }
    }

    /** Checks that a position behind the site's own commit does not come from a reign that had ended before. */
    void onStart(final Host host, final long position) {
        final Commit own = commits.get(host);
        if (own != null
                && own.reign.equals(host.holdings.reign)
                && position < lowest.get(own.reign)
                && lowest.keySet().stream().allMatch(reign -> reign.equals(own.reign) || own.reign.isAfter(reign))
                && !hasBegunLate
                && !host.holdings.isDamaged
                && !world.roles.isRolledBack()) {
            world.fail("a commit from before " + own.reign + " moves the shared consumer at " + host + " back from "
                    + own.next + " to " + position);
        }
    }

    /** Checks that the consumer at the original does not continue where a read-only site has stopped. */
    void onMessage(final Host host, final Message message, final boolean maySkip) {
        if (host.isDrilled) {
            return;
        }
        if (host.holdings.isOriginal()
                && message.previous != null
                && !permitted.get(message.previous.id)
                && !permitted.get(message.id)
                && !maySkip
                && !world.siteAudit.hasTwinMessage(host) // it has copied a clone of the original while it was empty
                && !world.roles.isRolledBack()) {
            world.fail("a read-only site has moved the shared consumer of the original at " + host + " past "
                    + message.previous);
        }
        permitted.set(message.id);
    }
}
