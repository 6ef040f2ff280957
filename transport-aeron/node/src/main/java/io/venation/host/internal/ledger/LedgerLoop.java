package io.venation.host.internal.ledger;

import io.venation.aeron.internal.idle.WorkSignal;
import io.venation.consensus.internal.ConsensusClusters;
import io.venation.host.internal.cluster.EpochClusters;
import io.venation.ledger.Epoch;
import io.venation.ledger.internal.LedgerNode;
import io.venation.receipt.Digest;
import java.util.concurrent.atomic.AtomicBoolean;

/** Polls the clusters of a ledger, and sends its commands. It works on the thread of the ledger. */
final class LedgerLoop {
    /** Time between two turns while the node connects to a cluster, or while commands wait. No signal triggers the retry of a refused one. */
    private static final long BUSY_MS = 5;

    private static final long IDLE_MS = 100;

    private final LedgerReplica replica;
    private final EpochClusters clusters;
    private final ConsensusClusters consensus;
    private final WorkSignal signal;
    private final LedgerProgress progress;
    private final CommandQueue commands;

    /** Whether the thread of the ledger will look for submitted commands soon. */
    private final AtomicBoolean isWoken = new AtomicBoolean();

    private WorkSignal.Listener answers;
    private boolean isTurnPlanned;
    /** See {@link #leader}. */
    private volatile Digest leader;

    LedgerLoop(
            final LedgerReplica replica,
            final EpochClusters clusters,
            final ConsensusClusters consensus,
            final WorkSignal signal,
            final LedgerProgress progress,
            final LedgerResources shared) {
        this.replica = replica;
        this.clusters = clusters;
        this.consensus = consensus;
        this.signal = signal;
        this.progress = progress;
        commands = new CommandQueue(this::wakeSoon, shared.peers().counters(), shared.errors());
    }

    /** Lets the answers of the clusters wake the thread. Call this method before the first {@link #turn}. */
    void listen() {
        answers = signal.newListener(this::wakeSoon);
    }

    /** Works every {@value #IDLE_MS} ms. While commands wait, {@link #answers} wakes the thread more often. */
    void turn() {
        replica.thread().after(IDLE_MS, this::turn);
        progress.updateReports(replica.node());
        work();
    }

    private void work() {
        final LedgerNode node = replica.node();
        final long seen = signal.count();
        final boolean isConnected = clusters.poll();
        final Epoch latest = node.history().latest();
        leader = latest.trust() == Epoch.Trust.MEMBERS ? clusters.leader(latest) : consensus.leader(latest);
        progress.updateHeights(node);
        commands.passTo(node);
        final boolean isWaiting = node.sendCommands();
        if (isWaiting) {
            answers.runAfter(seen);
        }
        if ((isWaiting || !isConnected) && !isTurnPlanned) {
            isTurnPlanned = true;
            replica.thread().after(BUSY_MS, () -> {
                isTurnPlanned = false;
                work();
            });
        }
    }

    /** Lets the thread of the ledger work soon, unless it will do so anyway. Any thread. */
    private void wakeSoon() {
        if (!isWoken.get() && !isWoken.getAndSet(true)) {
            replica.thread().run(this::wake);
        }
    }

    private void wake() {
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
