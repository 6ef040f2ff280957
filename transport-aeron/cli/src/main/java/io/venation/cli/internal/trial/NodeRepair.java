package io.venation.cli.internal.trial;

import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Signals;
import io.venation.host.NodeClient;
import io.venation.ledger.Epoch;
import io.venation.ledger.StateProof;
import io.venation.security.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.IoUtil;

/** Acts as the operator of a trial after a disk fault: applies the remedies that nodes print, until all are healthy. One thread. */
final class NodeRepair {
    private static final long PATIENCE_NS = TimeUnit.MINUTES.toNanos(3);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(250);
    /** Time for which {@link #signsIfNeeded} stops other members, and time in which they can then help the node to rejoin. */
    private static final long PROBE_NS = TimeUnit.SECONDS.toNanos(2);

    private final LedgerTrial trial;
    private final List<TriedNode> members;
    /** The ids of all nodes before the fault. */
    private final List<NodeId> oldIds;

    private final Set<Remedy> applied = new HashSet<>();
    /** The nodes that have not yet shown that they are healthy. */
    private final List<TriedNode> pending;

    /** The first height that was certified after the restart, or 0. */
    private long firstHeight;
    /** By member: since when it waits for its next probe. */
    private final Map<TriedNode, Long> probedNs = new HashMap<>();

    /** Records the nodes before a fault. */
    NodeRepair(final LedgerTrial trial) throws IOException {
        this.trial = trial;
        members = trial.currentMembers();
        oldIds = ids(trial.nodes());
        pending = new ArrayList<>(trial.nodes());
    }

    private static List<NodeId> ids(final List<TriedNode> nodes) throws IOException {
        final List<NodeId> ids = new ArrayList<>();
        for (final TriedNode node : nodes) {
            ids.add(LedgerTrial.id(node));
        }
        return ids;
    }

    /** Waits until each node has a new state, and each member has signed one. Returns the number of halts. */
    int awaitHealth() throws IOException {
        final long startNs = System.nanoTime();
        String problem = "";
        while (!pending.isEmpty()) {
            if (System.nanoTime() - startNs > PATIENCE_NS) {
                throw new CommandFailure("after a disk fault, the nodes "
                        + pending.stream().map(TriedNode::number).toList() + " neither work nor halt" + problem);
            }
            Signals.pause(POLL_NS);
            Signals.require();
            if (haveStarted()) {
                try {
                    check();
                    problem = "";
                } catch (final IOException | UncheckedIOException | CommandFailure e) { // an election, or a halt
                    problem = ": " + e.getMessage();
                    trial.nodes().forEach(TriedNode::disconnect);
                }
            }
        }
        removeOldIds();
        return applied.size();
    }

    /** Repairs the nodes that have halted. Returns whether all nodes run. */
    private boolean haveStarted() throws IOException {
        boolean haveStarted = true;
        for (final TriedNode node : trial.nodes()) {
            if (!node.isRunning()) {
                repair(node);
            }
            haveStarted &= node.hasStarted();
        }
        return haveStarted;
    }

    private void repair(final TriedNode node) throws IOException {
        final String line = node.errors().lines().reduce("", (_, next) -> next);
        final Remedy remedy =
                Remedy.parse(line, node.directory().path(), node.disk().damaged());
        if (remedy == null || !applied.add(remedy)) {
            throw new CommandFailure("node " + node.number() + " has halted "
                    + (remedy == null ? "without naming the damaged file and a remedy: " : "again after the remedy: ")
                    + line);
        }
        trial.print("node " + node.number() + " has halted, and gets its remedy: " + line);
        node.kill();
        boolean joins = applied.stream()
                .anyMatch(each -> each.action() == Remedy.Action.NEW_KEY || each.action() == Remedy.Action.JOIN);
        switch (remedy.action()) {
            case RESTORE -> node.disk().restore(remedy.file());
            case DELETE -> IoUtil.delete(remedy.file().toFile(), false);
            case JOIN -> joins = true;
            case NEW_KEY -> {
                node.directory().keys().rotate();
                node.disk().deleteCopies(); // they belong to the old key
            }
            case NEW_NODE -> {
                node.lose();
                joins = true;
            }
        }
        trial.start(node, joins ? trial.joinLine(trial.first()) : null);
        firstHeight = 0;
        if (!pending.contains(node)) {
            pending.add(node);
        }
    }

    private void check() throws IOException {
        final List<TriedNode> unchanged = new ArrayList<>();
        for (final TriedNode member : members) {
            if (oldIds.contains(LedgerTrial.id(member))) {
                unchanged.add(member);
            }
        }
        final StateProof latest = unchanged.getFirst().client().state(true);
        final Epoch epoch = latest.check().latest();
        final List<NodeId> wanted = ids(members);
        if (unchanged.size() < members.size()
                && !wanted.stream().allMatch(id -> epoch.members().contains(id.digest()))) {
            for (final TriedNode member : unchanged) {
                if (member.client().replaceMembers(wanted, trial.trust()) == 0) {
                    break;
                }
            }
            return;
        }
        firstHeight = firstHeight == 0 ? latest.state().height() : firstHeight;
        for (final TriedNode node : List.copyOf(pending)) {
            final NodeId id = LedgerTrial.id(node);
            final StateProof own = node.client().state(false);
            if (own.state().height() >= firstHeight
                    && (!epoch.members().contains(id.digest())
                            || hasSigned(id, own)
                            || hasSigned(id, latest)
                            || signsIfNeeded(node))) {
                pending.remove(node);
            }
        }
    }

    /** A certificate has only the fastest signatures. So this method briefly stops as many other members as the ledger tolerates. */
    private boolean signsIfNeeded(final TriedNode node) throws IOException {
        if (System.nanoTime() - probedNs.computeIfAbsent(node, _ -> System.nanoTime()) < PROBE_NS) {
            return false;
        }
        final NodeId leader = node.status().leader();
        final List<TriedNode> others = new ArrayList<>();
        for (final TriedNode member : members) {
            if (!member.equals(node) && !LedgerTrial.id(member).equals(leader)) {
                others.add(member);
            }
        }
        Collections.shuffle(others);
        final List<TriedNode> stopped =
                others.subList(0, (members.size() - 1) / (trial.trust() == Epoch.Trust.MEMBERS ? 2 : 3));
        final NodeId id = LedgerTrial.id(node);
        final NodeClient client = node.client();
        final CompletableFuture<Boolean> result = new CompletableFuture<>();
        try {
            for (final TriedNode member : stopped) {
                member.pause(true);
            }
            Thread.startVirtualThread(() -> {
                try {
                    result.complete(hasSigned(id, client.state(true)));
                } catch (final IOException e) {
                    result.complete(false);
                }
            });
            return result.completeOnTimeout(false, PROBE_NS, TimeUnit.NANOSECONDS)
                    .join();
        } finally {
            for (final TriedNode member : stopped) {
                member.pause(false);
            }
            probedNs.remove(node);
        }
    }

    private static boolean hasSigned(final NodeId id, final StateProof proof) {
        return proof.certificate().signatures().stream()
                .anyMatch(vote -> vote.node().equals(id.digest()));
    }

    private void removeOldIds() throws IOException {
        for (final TriedNode node : trial.nodes()) {
            final NodeId old = oldIds.get(node.number() - 1);
            if (!old.equals(LedgerTrial.id(node))) {
                final TriedNode other = trial.nodes().get(node.number() % oldIds.size());
                trial.await("the old key of node " + node.number() + " is removed", () -> {
                    other.client().remove(old);
                    return true;
                });
            }
        }
    }
}
