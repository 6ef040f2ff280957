package io.venation.host.internal.ledger;

import io.venation.ledger.internal.LedgerNode;
import io.venation.ledger.internal.LedgerProtocol;
import io.venation.metrics.Metric;
import io.venation.metrics.Samples;
import io.venation.overlay.Member;
import io.venation.receipt.Digest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/** The heights of a ledger at this node and at its neighbours. The thread of the ledger writes them, and any thread reads them. */
final class LedgerProgress {
    /** If a running node has been silent for this time, this node is no longer one of its neighbours. */
    private static final long REPORT_NS = TimeUnit.SECONDS.toNanos(5);

    private final NanoClock clock;
    /** Of the latest certified state, and of the latest one that this node can read. */
    private volatile long height;

    private volatile long localHeight;
    private volatile Map<Digest, LedgerProtocol.Report> reports = Map.of();

    LedgerProgress(final NanoClock clock) {
        this.clock = clock;
    }

    void updateHeights(final LedgerNode node) {
        localHeight = node.localState() == null ? 0 : node.localState().height();
        height = node.state() == null ? 0 : node.state().height();
    }

    void updateReports(final LedgerNode node) {
        reports = node.reports();
    }

    long height() {
        return height;
    }

    /** Adds the metrics of the ledger, with the lag of each known node that has reported its height. */
    void addTo(final Samples samples, final List<Member> members, final int waitingCount) {
        final long known = height;
        samples.add(Metric.LEDGER_HEIGHT, (double) known);
        samples.add(Metric.LEDGER_UNCOPIED_HEIGHTS, (double) Math.max(0, known - localHeight));
        samples.add(Metric.LEDGER_WAITING_COMMANDS, waitingCount);
        final Map<String, Long> lags = new HashMap<>(); // a node can claim the address of another one
        for (final Member member : members) {
            final LedgerProtocol.Report report = reports.get(member.node());
            if (report != null
                    && member.state() != Member.State.REMOVED
                    && (member.state() != Member.State.ALIVE || clock.nanoTime() - report.timeNs() < REPORT_NS)) {
                lags.merge(member.address(), known - Math.clamp(report.height(), 0, known), Math::max);
            }
        }
        lags.forEach((address, lag) -> samples.add(Metric.LEDGER_LAG_HEIGHTS, Map.of(Samples.PEER, address), lag));
    }
}
