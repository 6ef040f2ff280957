package io.venation.link.internal.peer;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.Alert;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SiteRole;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.Trust;
import io.venation.link.internal.wire.Provenance;
import io.venation.link.internal.wire.Report;
import io.venation.link.internal.wire.SiteFacts;
import java.io.IOException;

/**
 * Knows one other site: its identity, its permissions, its epoch, and the frames that it has. Its {@link #entry} shows that to the
 * writers, the retention and the status, which can run in other processes. One thread.
 */
public final class Peer {
    /** Only a label. With keys, it is the name under which the site is trusted here. */
    public final String name;

    private final Peers all;
    private final JournalControl control;
    private PeerStatus entry;

    /** Of its last report, also after the end of the connection; null before the first one. */
    private Report.Journal journal;

    private long reportedMs;

    Peer(final Peers all, final String name) {
        this.all = all;
        this.name = name;
        control = all.control;
    }

    /** Returns its entry in the control file, which is new if there was none. */
    public PeerStatus entry() {
        if (!hasEntry()) {
            entry = control.peer(name);
        }
        return entry;
    }

    public boolean hasEntry() {
        return entry != null && entry.isIntact();
    }

    Peer at(final PeerStatus found) {
        entry = found;
        return this;
    }

    public Report.Journal journal() {
        return journal;
    }

    public long reportedMs() {
        return reportedMs;
    }

    Identity identity(final SiteFacts site) {
        return new Identity(name, site.tag(), key(), site.ancestors());
    }

    long key() {
        return all.env.trust().key(name);
    }

    public boolean mayPromote() {
        return all.env.trust().mayPromote(name, all.stream);
    }

    /** Returns the provenance that its frames have when they arrive here. */
    public Provenance provenance(final SiteFacts site, final boolean isOriginal) {
        return mayPromote() ? site.provenance() : new Provenance(Provenance.NOTHING, isOriginal ? key() : Trust.NO_KEY);
    }

    /** Returns the end of its frames that may change an original. */
    public long vouchedEnd(final SiteFacts site) {
        return provenance(site, false).endFor(all.env.trust());
    }

    /** Returns whether its epoch may replace that of this site. */
    public boolean vouchesForEpoch(final SiteFacts site) {
        return vouchedEnd(site) != Provenance.NOTHING;
    }

    /** Returns whether this site accepts it as the original of the present epoch. A clone of the original claims that too. */
    public boolean mayBeOriginal() {
        return mayPromote() || !all.own.knowsOtherOriginal(name, key());
    }

    /** Shows a disagreement with the site, or removes it with null. */
    public void alert(final Alert alert) {
        final Alert shown = all.runsTwice(this) ? Alert.DUPLICATE : alert;
        if (entry().alert() != shown) {
            entry().alert(shown);
            if (shown != null) {
                all.log.accept(shown.text(name, all.stream));
            }
        }
    }

    /** Removes an alert if the site has it. */
    public void clear(final Alert alert) {
        if (entry().alert() == alert) {
            alert(null);
        }
    }

    /** Takes a report of this stream. It ends the alerts of earlier reports, which a slow connection can have brought late. */
    public void onReport(final Report.Journal other) throws IOException {
        if (journal == null && !entry().isIdentified()) {
            all.introduce(this, identity(other.site()));
        }
        journal = other;
        clear(Alert.OTHER_STREAM);
        clear(Alert.DRILL);
        reportedMs = all.env.epochClock().time();
        final boolean isInEpoch = meet(other.lineage(), other.site()) == Lineage.Relation.SAME;
        final boolean claimsEpoch = isInEpoch && other.isOriginal();
        if (other.isFenced()) { // it acknowledges nothing in an earlier epoch
            entry().met(control.state().epoch().id());
        }
        if (control.state().isWritable() && !entry().isSource() && !entry().isStreaming()) {
            // The peer confirms nothing without a lane, but `link gap` must not give its frames up.
            final long fork = control.state().lineage.fork(other.lineage(), StreamEpoch::sequence);
            final long end = Math.min(fork, Math.max(control.written(), control.expectedEnd()));
            entry().hint(Math.max(entry().durable(), Math.min(other.durable(), end)));
        }
        if (claimsEpoch && control.state().isWritable()) {
            alert(Alert.TWIN);
        } else if (claimsEpoch && !mayBeOriginal()) {
            alert(Alert.NOT_PERMITTED);
        } else if (isInEpoch) { // it can have entered this epoch before this site
            clear(Alert.NOT_PERMITTED);
            clear(Alert.TWIN);
        }
    }

    /**
     * Notes its epoch. A later one stops this site's writer and its acknowledgements, if the peer vouches for it.
     *
     * @return how the peer's epoch relates to this site's.
     */
    public Lineage.Relation meet(final Lineage lineage, final SiteFacts site) throws IOException {
        final SiteState state = control.state();
        final Lineage.Relation relation = state.lineage.relationOf(lineage);
        final SiteRole.Fence fence = new SiteRole.Fence(lineage);
        entry().met(lineage.last().id());
        if (relation == Lineage.Relation.SAME) {
            clear(Alert.CONFLICT);
        } else if (relation == Lineage.Relation.OLDER) {
            alert(null);
        } else if (!vouchesForEpoch(site)) {
            alert(Alert.NOT_PERMITTED);
        } else if (!state.role().after(fence, state.lineage).equals(state.role())) {
            control.update(own -> own.apply(fence));
            alert(null);
            all.log.accept(name + " is in the later epoch " + lineage.last().text()
                    + ", so this site acknowledges nothing more in epoch "
                    + state.epoch().text());
        } else if ((relation == Lineage.Relation.CONFLICT
                        || isRival(state.role().fence(), lineage.last()))
                && !state.hasAbandoned(lineage.last().id())) {
            alert(Alert.CONFLICT);
        }
        return relation;
    }

    /** Returns whether an epoch is known to be no ancestor of the fence, and not the fence itself. */
    private static boolean isRival(final StreamEpoch fence, final StreamEpoch epoch) {
        return fence.number() - epoch.number() <= 1
                && !fence.id().equals(epoch.id())
                && !fence.parent().equals(epoch.id());
    }
}
