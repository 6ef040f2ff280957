package io.venation.host;

import io.venation.consensus.internal.ConsensusClusters;
import io.venation.host.internal.ledger.HostedLedger;
import io.venation.host.internal.ledger.NamedLedgers;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.Epoch;
import io.venation.ledger.Ledger;
import io.venation.ledger.LedgerState;
import io.venation.ledger.Outcome;
import io.venation.ledger.internal.LedgerNode;
import io.venation.security.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/**
 * The main ledger of a network or a named one, as one of its nodes uses it. An Aeron Cluster orders the commands of each epoch. If the members do not trust
 * each other, {@link ConsensusClusters} does it instead.
 *
 * <p>Thread-safe. The outcomes arrive on the thread of the ledger. Do not call {@link #epoch}, {@link #state} or
 * {@link #staleState} on that thread, or after {@link #close}: they wait for the thread. After {@link #close}, no more outcomes arrive.
 */
public final class ClusterLedger implements Ledger, AutoCloseable {
    private final HostedLedger hosted;
    /** Ends the locks of transactions. Null for the main ledger, which has none. */
    private final NamedLedgers named;

    ClusterLedger(final HostedLedger hosted, final NamedLedgers named) {
        this.hosted = hosted;
        this.named = named;
    }

    HostedLedger hosted() {
        return hosted;
    }

    @Override
    public long submit(
            final DirectBuffer command,
            final int offset,
            final int length,
            final boolean withReceipt,
            final Consumer<Outcome> then) {
        return hosted.submit(command, offset, length, withReceipt, then);
    }

    /**
     * Gives the ledger other members, which trust each other. This node must be a current member. Tries until the ledger has these
     * members, until another call, or until this node is no longer a member. Until then, the current members continue.
     *
     * @param nodes up to 7, of which a majority must run.
     */
    public void replaceMembers(final List<NodeId> nodes) {
        replaceMembers(nodes, Epoch.Trust.MEMBERS);
    }

    /**
     * Does the same for members that trust each other, or nobody. If f of the current members may lie, 2f + 1 of them need the same call.
     *
     * @param nodes the next members: 4, 7, 10 or 13 that do not trust each other. Two thirds of them must run.
     * @param trust whom they trust. If a named ledger has begun with {@link Epoch.Trust#NOBODY}, this cannot change.
     * @throws IllegalArgumentException if the ledger cannot have these members or this trust. The main ledger of a store needs trust.
     */
    public void replaceMembers(final List<NodeId> nodes, final Epoch.Trust trust) {
        hosted.members().replaceMembers(nodes, trust);
    }

    /**
     * Continues the ledger after a majority of its members was lost for good. All commands after the last state of this node are
     * lost. This node must be a member. The lost members must stay off until this call: if one of them returns later, it ends its
     * cluster, and keeps its log.
     *
     * <p>If the members do not trust each other, each member that is among the next ones needs the same call.
     *
     * @param nodes the next members, with this node. See {@link LedgerNode#recover}.
     * @return false if this node cannot recover the ledger with these members, or has no state.
     */
    public boolean recover(final List<NodeId> nodes) {
        return hosted.members().recover(nodes);
    }

    /** Returns whether this node can read, without others, the latest state that a majority has signed, as far as this node knows. */
    public boolean hasLatestState() {
        return hosted.states().hasLatestState();
    }

    /** Returns the latest epoch that this node knows. */
    public Epoch epoch() {
        return hosted.members().epoch();
    }

    /**
     * Returns the current state, which contains all commands and transactions that have an outcome. The members order an empty command for
     * it. A named ledger also ends the locks of its transactions, and aborts the undecided ones. {@link Transactions#read} does not.
     *
     * @throws UncheckedIOException if a majority of the members does not answer within 20 s.
     */
    public LedgerState state() {
        try {
            return (named == null ? hosted.latest() : named.latest(hosted, new byte[0], true)).state();
        } catch (final IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    /** Returns the latest signed state that this node knows, or null. This needs no other node, so the state can be out of date. */
    public LedgerState staleState() {
        return hosted.states().state();
    }

    /**
     * Changes the map without a majority of the members. They merge the change as soon as this node, or another one that has the change, can
     * reach a majority. The state machine must be an {@link io.venation.ledger.OrderedMap}, or that of {@link NodeContext#ledger()}.
     *
     * @param key   up to 152 bytes.
     * @param value up to 1,024 bytes; null to delete the key.
     * @return the number of nodes that have the change on disk. It fails if the members do not trust each other, or if too many changes wait.
     *     It also fails if the disk is full, or if the node closes. In these two cases, the change can still take effect.
     */
    public CompletableFuture<Integer> putProvisional(final byte[] key, final byte[] value) {
        return hosted.provisional().putProvisional(key, value);
    }

    /**
     * Opens the map of a state for the calling thread. The state machine must be an {@link io.venation.ledger.OrderedMap}, or that of
     * {@link NodeContext#ledger()}. This method and the map wait for the thread of the ledger, so do not use them on that thread.
     *
     * @param state from {@link #state} or {@link #staleState}, or from the receipt of a command. The state of a receipt contains that command.
     * @return the map. Read it at once, because the nodes free the frames of old states.
     * @throws io.venation.tree.TreeDamageException if no node has a frame of the state.
     */
    public CertifiedMap map(final LedgerState state) {
        return hosted.states().map(state);
    }

    @Override
    public void close() {
        hosted.close();
    }
}
