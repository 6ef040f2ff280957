package io.venation.link.internal.site;

import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.SiteState;
import io.venation.link.internal.peer.Peer;
import io.venation.link.internal.wire.Report;
import io.venation.link.internal.wire.ReportExchange;

/** The last report that a connection has brought of a peer with the same stream. */
record Heard(Peer peer, Report report, ReportExchange via) {
    Report.Journal journal() {
        return report.journal();
    }

    String name() {
        return peer.name;
    }

    boolean isIn(final SiteState state) {
        return state.lineage.relationOf(journal().lineage()) == Lineage.Relation.SAME;
    }
}
