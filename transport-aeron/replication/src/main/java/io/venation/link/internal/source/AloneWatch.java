package io.venation.link.internal.source;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.Watermark;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Ends {@code link promote --alone} when enough sites have caught up. One thread: that of the source. */
final class AloneWatch {
    /** A site has caught up if it confirms the end of the journal within this time. */
    private static final long ROUND_NS = TimeUnit.SECONDS.toNanos(3);

    /** The sites that have answered in this round. A lost site counts as connected for some seconds. */
    private final Set<String> heard = new HashSet<>();

    private boolean isAlone;
    private long startNs;
    private long end;

    void onHeard(final String site) {
        if (isAlone) {
            heard.add(site);
        }
    }

    /** Returns true once, when the original is no longer alone. */
    boolean check(final JournalControl control, final long nowNs) throws IOException {
        final boolean wasAlone = isAlone;
        isAlone = Watermark.isAlone(control.state());
        if (wasAlone && isAlone && hasCaughtUp(control)) {
            control.update(state -> state.watermark = Watermark.isAlone(state) ? control.durable() : state.watermark);
            isAlone = false;
            return true;
        }
        if (!wasAlone || nowNs - startNs >= ROUND_NS) {
            heard.clear();
            startNs = nowNs;
            end = control.durable();
        }
        return false;
    }

    /** With an arbiter, the writers then wait for the recorded set. So that must be able to acknowledge. */
    private boolean hasCaughtUp(final JournalControl control) {
        final SiteState state = control.state();
        final List<Long> current = control.peers().stream()
                .filter(site -> heard.contains(site.name()) && site.confirmed() >= end)
                .map(PeerStatus::directoryTag)
                .toList();
        return current.size() >= Math.max(1, state.requiredSites)
                && (state.members == null
                        || (state.members.isComplete() && current.containsAll(state.members.awaited())));
    }
}
