package io.venation.host.internal.ledger;

import io.venation.host.internal.cluster.ClusterCodec;
import io.venation.host.internal.cluster.EpochClusters;
import io.venation.internal.codec.cluster.LogLostEncoder;
import io.venation.internal.codec.cluster.PresentEncoder;
import io.venation.ledger.Epoch;
import io.venation.ledger.LedgerState;
import io.venation.ledger.internal.LedgerNode;
import io.venation.receipt.Digest;
import java.util.function.BiConsumer;

/** Reports to the members of a ledger whether this node can keep it. The thread of the ledger. */
final class MemberReports {
    private final Digest self;
    private final EpochClusters clusters;
    private final EpochPlan plan;
    private final Dropouts dropouts;
    private final LedgerProgress progress;
    private final BiConsumer<Digest, byte[]> output;

    MemberReports(
            final Digest self,
            final EpochClusters clusters,
            final EpochPlan plan,
            final Dropouts dropouts,
            final LedgerProgress progress,
            final BiConsumer<Digest, byte[]> output) {
        this.self = self;
        this.clusters = clusters;
        this.plan = plan;
        this.dropouts = dropouts;
        this.progress = progress;
        this.output = output;
    }

    /** Tells the members that this node can keep the ledger. A member that has failed must not do so. */
    void announce(final LedgerNode node) {
        final Epoch latest = node.history().latest();
        if (clusters.isRunning(latest)
                || latest.trust() == Epoch.Trust.NOBODY
                || !latest.members().contains(self)) {
            plan.onPresent(self);
            final byte[] message =
                    ClusterCodec.encode((buffer, header) -> new PresentEncoder().wrapAndApplyHeader(buffer, 0, header));
            clusters.others().forEach(member -> output.accept(member, message));
        }
        if (clusters.hasLostLog(latest) || (latest.members().contains(self) && isStuck(node, latest))) {
            plan.onLogLost(self);
            final byte[] message =
                    ClusterCodec.encode((buffer, header) -> new LogLostEncoder().wrapAndApplyHeader(buffer, 0, header));
            clusters.others().forEach(member -> output.accept(member, message));
        }
    }

    private boolean isStuck(final LedgerNode node, final Epoch latest) {
        final LedgerState own = clusters.lastSigned(latest);
        final long knownHeight = Math.max(progress.height(), own == null ? 0 : own.height());
        return dropouts.check(latest, plan.runningMembers(), node.appliedHeight(latest), knownHeight);
    }
}
