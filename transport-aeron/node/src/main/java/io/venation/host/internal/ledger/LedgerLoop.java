package io.venation.host.internal.ledger;

import io.venation.aeron.internal.idle.DriverTurns;
import io.venation.aeron.internal.idle.Waiter;
import io.venation.consensus.internal.ConsensusClusters;
import io.venation.host.internal.cluster.EpochClusters;
import io.venation.ledger.Epoch;
import io.venation.ledger.internal.LedgerNode;
import io.venation.receipt.Digest;
import java.util.concurrent.atomic.AtomicBoolean;

/** Polls the clusters of a ledger, and sends its commands. It works on the thread of the ledger. */
final class LedgerLoop implements Waiter {
    /** Time between two turns while the node connects to a cluster, or while commands wait. No signal triggers the retry of a refused one. */
    private static final long BUSY_MS = 5;

    private static final long IDLE_MS = 100;

    private final LedgerReplica replica;
    private final EpochClusters clusters;
    private final ConsensusClusters consensus;
    private final DriverTurns turns;
    private final LedgerProgress progress;
    private final CommandQueue commands;

    /** Whether the thread of the ledger will look for submitted commands soon. */
    private final AtomicBoolean isWoken = new AtomicBoolean();

    /** Whether the signals of the driver wake the thread. They can stand for the answers of the clusters. */
    private volatile boolean isListening;

    private boolean isTurnPlanned;
    /** See {@link #leader}. */
    private volatile Digest leader;

    LedgerLoop(
            final LedgerReplica replica,
            final EpochClusters clusters,
            final ConsensusClusters consensus,
            final DriverTurns turns,
            final LedgerProgress progress,
            final LedgerResources shared) {
        this.replica = replica;
        this.clusters = clusters;
        this.consensus = consensus;
        this.turns = turns;
        this.progress = progress;
        commands = new CommandQueue(this::wakeSoon, shared.peers().counters(), shared.errors());
    }

    /** Works every {@value #IDLE_MS} ms. While commands wait, the driver wakes the thread more often. */
    void turn() {
        replica.thread().after(IDLE_MS, this::turn);
        progress.updateReports(replica.node());
        work();
    }

    private void work() {
        final LedgerNode node = replica.node();
        isListening = true; // before the poll, so that no answer is missed
        turns.add(this);
        final boolean isConnected = clusters.poll();
        final Epoch latest = node.history().latest();
        leader = latest.trust() == Epoch.Trust.MEMBERS ? clusters.leader(latest) : consensus.leader(latest);
        progress.updateHeights(node);
        commands.passTo(node);
        final boolean isWaiting = node.sendCommands();
        isListening = isWaiting;
        if ((isWaiting || !isConnected) && !isTurnPlanned) {
            isTurnPlanned = true;
            replica.thread().after(BUSY_MS, () -> {
                isTurnPlanned = false;
                work();
            });
        }
    }

    /** This thread never sleeps on the sockets of the driver, so the result is false. */
    @Override
    public boolean wake(final long events) {
        if (isListening && (events & OTHER) != 0) {
            wakeSoon();
        }
        return false;
    }

    @Override
    public boolean isGone() {
        return !isListening;
    }

    /** Lets the thread of the ledger work soon, unless it will do so anyway. Any thread. */
    private void wakeSoon() {
        if (!isWoken.get() && !isWoken.getAndSet(true)) {
            replica.thread().run(this::resume);
        }
    }

    private void resume() {
        isWoken.set(false);
        work();
    }

    CommandQueue commands() {
        return commands;
    }

    /** Returns the member that leads the others, or null if this node has no connection to it. */
    Digest leader() {
        return leader;
    }
}
