package io.venation.host.internal.ledger;

import io.venation.host.PlannedChange;
import io.venation.host.internal.cluster.EpochClusters;
import io.venation.ledger.Epoch;
import io.venation.ledger.LedgerState;
import io.venation.ledger.internal.LedgerNode;
import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/** Reads and changes the members of a ledger. Thread-safe. */
public final class LedgerMembers {
    private final LedgerReplica replica;
    private final EpochClusters clusters;
    private final EpochPlan plan;
    private final Digest self;
    private final boolean needsTrust;

    /** See {@link #plannedChanges}. */
    private volatile List<PlannedChange> changes = List.of();

    LedgerMembers(
            final LedgerReplica replica,
            final EpochClusters clusters,
            final EpochPlan plan,
            final Digest self,
            final boolean needsTrust) {
        this.replica = replica;
        this.clusters = clusters;
        this.plan = plan;
        this.self = self;
        this.needsTrust = needsTrust;
    }

    /** Returns the latest epoch that this node knows. */
    public Epoch epoch() {
        return replica.call(() -> replica.node().history().latest());
    }

    /** Returns whether the ledger can get members with this trust. */
    public boolean allows(final Epoch.Trust trust) {
        return clusters.allows(trust);
    }

    /** Returns whether this is the ledger of a store, whose members must trust each other. */
    public boolean needsTrust() {
        return needsTrust;
    }

    /** Returns whether a node is one of the members that do not trust each other. Other nodes must not remove it from the network. */
    public boolean isProtected(final Digest id) {
        final Epoch latest = replica.node().history().latest();
        return latest.trust() == Epoch.Trust.NOBODY && latest.members().contains(id);
    }

    /** Returns the nodes that have sent invalid messages, and what was wrong. */
    public Map<Digest, String> invalidMessages() {
        return clusters.invalidMessages();
    }

    /**
     * Finds the changes that members have signed, but not enough of them. Without those that only confirm the current members. The thread
     * of the ledger.
     */
    void updateChanges() {
        final Epoch latest = replica.node().history().latest();
        changes = replica.node().plannedChanges().entrySet().stream()
                .map(change -> new PlannedChange(
                        change.getKey().members(), change.getKey().trust(), change.getValue(), latest.approvalCount()))
                .filter(change -> !change.members().equals(latest.members()) || change.trust() != latest.trust())
                .toList();
    }

    /** Returns the changes of the members that wait for more signatures, as they were in the last second. */
    public List<PlannedChange> plannedChanges() {
        return changes;
    }

    /** Returns how many members must still sign a change. Returns 0 if the ledger does not have the signature of this node, or needs no more. */
    public int missingSigners(final List<NodeId> members, final Epoch.Trust trust) {
        final List<Digest> next = members.stream().map(NodeId::digest).toList();
        return replica.call(() -> replica.node().plannedChanges().entrySet().stream()
                .filter(change -> change.getKey().members().equals(next)
                        && change.getKey().trust() == trust
                        && change.getValue().contains(self))
                .mapToInt(change -> replica.node().history().latest().approvalCount()
                        - change.getValue().size())
                .findFirst()
                .orElse(0));
    }

    /** Changes the longest time to apply the log of an epoch. For tests. */
    void limitLog(final long durationNs) {
        replica.thread().run(() -> plan.limitLog(durationNs));
    }

    /** Changes the most rounds of an epoch whose members do not trust each other. For tests. */
    void limitRounds(final long count) {
        replica.thread().run(() -> plan.limitRounds(count));
    }

    /**
     * Replaces the members from now on, whenever this node leads the ledger and {@link MemberChoice} finds better ones.
     *
     * @param zones     returns the zone of a node.
     * @param isRemoved returns whether a node has been removed from the network.
     * @param trust     whom the members trust.
     */
    public void chooseMembers(
            final Function<Digest, String> zones, final Predicate<Digest> isRemoved, final Epoch.Trust trust) {
        replica.thread().run(() -> plan.chooseMembers(zones, isRemoved, trust));
    }

    /** Gives the ledger other members, which trust each other, or nobody. */
    public void replaceMembers(final List<NodeId> nodes, final Epoch.Trust trust) {
        if (!allows(trust)) {
            throw new IllegalArgumentException(
                    "trust=" + trust + ": the first members of this named ledger did not trust each other");
        }
        if (needsTrust() && trust == Epoch.Trust.NOBODY) {
            throw new IllegalArgumentException("trust=" + trust + ": a store needs members that trust each other");
        }
        final Epoch next = new Epoch(1, 0, nodes.stream().map(NodeId::digest).toList(), trust); // checks the members
        replica.thread().run(() -> plan.replaceMembers(next.members(), trust));
    }

    /** Continues the ledger after a majority of its members was lost for good. */
    public boolean recover(final List<NodeId> nodes) {
        final List<Digest> next = nodes.stream().map(NodeId::digest).toList();
        return replica.call(() -> {
            plan.cancel();
            return replica.node().recover(next);
        });
    }

    /** See {@link LedgerNode#recoveredState}. */
    LedgerState recoveredState(final List<Digest> nodes) {
        return replica.call(() -> replica.node().recoveredState(nodes));
    }

    /** See {@link LedgerNode#missingConfirmations}. */
    List<Digest> missingConfirmations() {
        return replica.call(replica.node()::missingConfirmations);
    }

    /** Returns the members that take part in the latest epoch. */
    List<Digest> runningMembers() {
        return replica.call(plan::runningMembers);
    }

    /** Returns the best members after the loss of too many members. */
    List<Digest> survivors(final Function<Digest, String> zones) {
        return replica.call(() -> plan.survivors(zones));
    }
}
