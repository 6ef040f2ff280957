package io.venation.cli.internal.trial;

import io.venation.host.NodeClient;
import io.venation.ledger.Epoch;
import io.venation.security.NodeId;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.IoUtil;

/** Kills and stops the nodes of a trial, cuts their lines, deletes their logs, and changes the members of a ledger. One thread. */
final class LedgerFaults {
    /** Random numbers from here on change neither the members nor their disks. */
    private static final int FIRST_KILL = 15;

    private static final long SHORTEST_STOP_MS = 1_000;
    private static final long LONGEST_STOP_MS = 15_000;

    private final LedgerTrial trial;
    private final Random random;
    private final String ledger;
    /** By stopped node: when it continues. */
    private final Map<TriedNode, Long> continueNs = new HashMap<>();

    /** When the current cut ends; 0 if there is none. */
    private long healNs;

    /** Whether the last change of the members has succeeded. Incomplete while it runs. */
    private CompletableFuture<Boolean> change = CompletableFuture.completedFuture(true);
    /** Whether a member has lost its log since the last change. If a majority loses it, the ledger is lost. */
    private boolean isLogLost;

    /**
     * Creates an object that does nothing before {@link #disturb}.
     *
     * @param ledger name of the ledger that gets other members and loses logs; null for the main ledger.
     */
    LedgerFaults(final LedgerTrial trial, final Random random, final String ledger) {
        this.trial = trial;
        this.random = random;
        this.ledger = ledger;
    }

    /** Returns whether a change of the members runs. */
    boolean isChanging() {
        return !change.isDone();
    }

    /** Injects a fault, or ends one. */
    void disturb() throws IOException {
        for (final TriedNode node : List.copyOf(continueNs.keySet())) {
            if (continueNs.get(node) - System.nanoTime() <= 0) {
                continueNs.remove(node);
                trial.pause(node, false);
            }
        }
        if (healNs != 0 && healNs - System.nanoTime() <= 0) {
            healNs = 0;
            trial.heal();
        }
        for (final TriedNode node : trial.nodes()) {
            if (!node.isRunning() && !node.isStopped() && random.nextBoolean()) {
                trial.restart(node);
            }
        }
        final List<TriedNode> running = trial.running();
        if (running.isEmpty()) {
            return;
        }
        final TriedNode node = running.get(random.nextInt(running.size()));
        final int fault = random.nextInt(trial.trust() == Epoch.Trust.MEMBERS ? 0 : FIRST_KILL, 32);
        if (fault == 0) {
            running.forEach(this::kill);
        } else if (fault < 11) {
            changeMembers();
        } else if (running.size() < trial.nodes().size() || healNs != 0) {
            return; // most of the time, a majority of the members runs
        } else if (fault < FIRST_KILL) {
            loseLog(node);
        } else if (fault < 21) {
            kill(node);
        } else if (fault < 27) {
            trial.pause(node, true);
            continueNs.put(node, endNs());
        } else {
            trial.cut(random);
            healNs = endNs();
        }
    }

    /** Returns when a stop or a cut ends that begins now. */
    private long endNs() {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(random.nextLong(SHORTEST_STOP_MS, LONGEST_STOP_MS));
    }

    private void kill(final TriedNode node) {
        trial.killNow(node);
        trial.print("node " + node.number() + " is killed");
    }

    /** Deletes the ledger of a node, or only the archive with its log. If a majority of the members lost their logs, the ledger would be lost. */
    private void loseLog(final TriedNode node) throws IOException {
        if (!isLogLost && change.isDone() && change.join()) {
            isLogLost = true;
            trial.killNow(node);
            final boolean isArchive = random.nextBoolean();
            try (DirectoryStream<Path> logs = Files.newDirectoryStream(
                    node.directory().path(), ledger == null ? "ledger" : "ledger-" + ledger + "-*")) {
                logs.forEach(log -> IoUtil.delete((isArchive ? log.resolve("archive") : log).toFile(), true));
            }
            trial.print("node " + node.number() + " has lost its " + (isArchive ? "archive" : "ledger"));
            trial.restart(node);
        }
    }

    private void changeMembers() throws IOException {
        if (!change.isDone()) {
            return;
        }
        final List<TriedNode> nodes = new ArrayList<>(trial.nodes());
        Collections.shuffle(nodes, random);
        final List<TriedNode> next = nodes.subList(0, LedgerTrial.MEMBER_COUNT);
        trial.countFault();
        trial.print(
                "the members change to " + next.stream().map(TriedNode::number).toList());
        isLogLost = false;
        final List<NodeId> ids = new ArrayList<>();
        for (final TriedNode node : next) {
            ids.add(LedgerTrial.id(node));
        }
        change = new CompletableFuture<>();
        final CompletableFuture<Boolean> result = change;
        Thread.startVirtualThread(() -> result.complete(nodes.stream().anyMatch(node -> changeMembers(node, ids))));
    }

    /** Changes the members, if a node runs and is a member. */
    private boolean changeMembers(final TriedNode node, final List<NodeId> next) {
        try (NodeClient client = node.connect()) {
            client.selectLedger(ledger);
            client.state(true); // so that the node knows the current members
            client.replaceMembers(next, Epoch.Trust.MEMBERS);
            return true;
        } catch (final IOException e) {
            return false;
        }
    }
}
