package io.venation.host.internal.ledger;

import io.venation.host.NodeClient.RecoveryPlan;
import io.venation.host.internal.connection.LedgerTimeouts;
import io.venation.host.internal.connection.LocalNode;
import io.venation.ledger.Epoch;
import io.venation.ledger.LedgerState;
import io.venation.ledger.Outcome;
import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Recovers the ledger for a user, after a majority of its members was lost for good. The methods wait, so each request needs a
 * thread of its own.
 */
public final class LedgerRecovery {
    /** Time for the members to answer, and then to fetch a newer state from another node. */
    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long CONFIRM_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final String WORKS =
            "the ledger works, because enough of its members run. To replace members: venation ledger members NODE…";

    private static final String SILENT = "more than half of the members run, but the ledger does not answer. ";

    private final LocalNode node;
    private final HostedLedger ledger;
    private final Digest self;

    public LedgerRecovery(final LocalNode node, final HostedLedger ledger) {
        this.node = node;
        this.ledger = ledger;
        self = node.id();
    }

    /**
     * Finds out what a recovery would do.
     *
     * @param nodes the next members; empty for this node, and two others if they run.
     * @return the plan.
     * @throws IOException if the ledger cannot be recovered here, or need not be.
     */
    public RecoveryPlan plan(final List<NodeId> nodes) throws IOException {
        final Epoch epoch = ledger.members().epoch();
        if (!epoch.members().contains(self)) {
            throw new IOException(otherMember(epoch.members()));
        }
        requireLoss(epoch);
        await(ledger.states()::hasLatestState, WAIT_NS); // another node may have a newer one
        if (!epoch.equals(ledger.members().epoch())) { // this node has just started, or the members have changed
            return plan(nodes);
        }
        final List<Digest> next = nodes.isEmpty()
                ? ledger.members().survivors(node.members()::zoneOf)
                : nodes.stream().map(NodeId::digest).toList();
        if (!next.contains(self)) {
            throw new IOException("the next members must include " + node.address()
                    + ", because it has the state. You can replace it later: venation ledger members NODE…"
                    + ledger.arguments());
        }
        requireMembers(epoch, next, nodes.isEmpty());
        final LedgerState last = ledger.members().recoveredState(next);
        if (last == null) {
            throw new IOException(
                    "no running node has a state of the ledger. Start one that has used the ledger before");
        }
        final List<Digest> lost = new ArrayList<>(epoch.members());
        lost.removeAll(ledger.members().runningMembers());
        lost.remove(self);
        return new RecoveryPlan(last.height(), last.logTimeMs(), ids(next), ids(lost));
    }

    private void requireMembers(final Epoch epoch, final List<Digest> next, final boolean isDefault)
            throws IOException {
        if (epoch.remainingIn(next).size() < epoch.survivorCount()) {
            throw new IOException("the members do not trust each other, so " + epoch.survivorCount()
                    + " of them must confirm a recovery, and be among the next members. Start and name enough of these: "
                    + names(epoch.members(), ", "));
        }
        if (isDefault
                && epoch.trust() == Epoch.Trust.NOBODY
                && next.size() < epoch.members().size()) {
            throw new IOException("only " + next.size() + " nodes run for a ledger of "
                    + epoch.members().size() + " members. Start more nodes with --ledger");
        }
        if (!epoch.trust().allows(next.size())) {
            throw new IOException(next.size() + " nodes cannot keep this ledger: it needs "
                    + epoch.trust().sizes() + " members. Name other nodes, or start more nodes with --ledger");
        }
    }

    /**
     * Waits until it is certain that the ledger does not work. A node that has just started knows nothing about the others. A single
     * member that leads and does not answer has the wrong log, for example from a backup.
     */
    private void requireLoss(final Epoch epoch) throws IOException {
        final CompletableFuture<Outcome> test = ledger.submit(new UnsafeBuffer(new byte[0]), true);
        await(test::isDone, MemberChoice.SILENCE_NS);
        if (!test.isDone()) {
            await(() -> test.isDone() || !hasQuorum(epoch), WAIT_NS);
        }
        if (test.isDone()) {
            throw new IOException(WORKS + ledger.arguments());
        }
        if (epoch.trust() == Epoch.Trust.MEMBERS // otherwise members can run, and refuse to vote
                && hasQuorum(epoch)
                && (epoch.members().size() > 1 || !self.equals(ledger.leader()))) {
            throw new IOException(SILENT + ledger.diagnosis().remedyOr("Wait a minute, and check their error output"));
        }
    }

    private boolean hasQuorum(final Epoch epoch) {
        return LedgerDiagnosis.isQuorum(epoch, ledger.members().runningMembers().size());
    }

    /** Tells a user of a node that is no member what to do. */
    private String otherMember(final List<Digest> members) {
        if (ledger.diagnosis().hasLiveQuorum()) {
            return "only a member can recover the ledger, and the nodes of enough members are alive: "
                    + names(members.stream().filter(node.members()::isAlive).toList(), ", ")
                    + ". If the ledger does not answer, read their messages";
        }
        return members.stream()
                .filter(node.members()::isAlive)
                .findFirst()
                .map(member -> "only a member can recover the ledger. Run this command on the machine of "
                        + node.members().addressOf(member) + ": venation ledger recover" + ledger.arguments())
                .orElseGet(
                        () -> "no member of the ledger runs. Start one of these again, if necessary with its directory"
                                + " from a backup: "
                                + names(members, ", "));
    }

    private String names(final List<Digest> nodes, final String separator) {
        return nodes.stream().map(this::name).collect(Collectors.joining(separator));
    }

    private String name(final Digest member) {
        final String address = node.members().addressOf(member);
        return address == null ? NodeId.of(member).toString() : address;
    }

    /**
     * Recovers the ledger, and waits until the next members keep it.
     *
     * @param nodes the next members.
     * @return the plan that was carried out.
     * @throws IOException if too few of them run, if the old members work again, or if other members must confirm it too.
     */
    public RecoveryPlan run(final List<NodeId> nodes) throws IOException {
        final RecoveryPlan plan = plan(nodes);
        final long before = ledger.members().epoch().number();
        if (!ledger.members().recover(plan.members())) {
            throw new IOException("the ledger has other members now. Try again");
        }
        if (ledger.trustsNobody()) {
            requireConfirmations(plan, before);
        }
        final BooleanSupplier isKept = () -> {
            final LedgerState state = ledger.states().localState();
            return state != null && state.epoch() > before;
        };
        await(isKept, TimeUnit.MILLISECONDS.toNanos(LedgerTimeouts.LEDGER_MS));
        if (!isKept.getAsBoolean()) {
            throw new IOException("the ledger is recovered, but too few of its new members run. "
                    + Objects.requireNonNullElse(
                            ledger.diagnosis().udpRemedy(),
                            "Start them with --ledger, or repeat the command with other nodes"));
        }
        return plan;
    }

    /** Tells the user which members must do the same. They repeat their confirmations once a second. */
    private void requireConfirmations(final RecoveryPlan plan, final long before) throws IOException {
        await(() -> ledger.members().epoch().number() > before, CONFIRM_NS);
        final List<Digest> missing = ledger.members().missingConfirmations();
        if (ledger.members().epoch().number() > before || List.of().equals(missing)) {
            return;
        }
        if (missing == null) {
            throw new IOException(WORKS + ledger.arguments());
        }
        throw new IOException("this member has confirmed the recovery at height " + plan.height() + ", and waits for "
                + names(missing, ", ") + ". Run there: venation ledger recover "
                + names(plan.members().stream().map(NodeId::digest).toList(), " ") + ledger.arguments());
    }

    private static List<NodeId> ids(final List<Digest> nodes) {
        return nodes.stream().map(NodeId::of).toList();
    }

    private static void await(final BooleanSupplier condition, final long durationNs) {
        final long startNs = System.nanoTime();
        while (!condition.getAsBoolean() && System.nanoTime() - startNs < durationNs) {
            LockSupport.parkNanos(POLL_NS);
        }
    }
}
