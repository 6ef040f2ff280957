package io.venation.ledger.internal;

import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.ledger.LedgerState;
import io.venation.node.Certificate;
import io.venation.receipt.Digest;
import java.util.Set;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;

/**
 * Orders the entries of the log for a {@link LedgerNode}. Each epoch has a cluster of its own. One thread, that of the node.
 */
public interface Clusters {
    /**
     * Starts the member of this node, which passes all entries of the log to {@link LedgerNode#apply}. Does nothing if it runs.
     *
     * @param epoch of which this node is a member.
     */
    void start(Epoch epoch);

    /**
     * Lets the members of the next epoch call {@link LedgerNode#prepare}, so that they start their cluster.
     *
     * @param next    the latest attempt to begin the next epoch.
     * @param onReady runs when the cluster has a leader, and again until the epoch begins. It never runs if too few
     *                members start.
     */
    void prepare(Epoch next, Runnable onReady);

    /**
     * Ends the member of this node, because it cannot apply the log. Its data stays, and {@link #start} can start it again.
     *
     * @param epoch of the member.
     * @param cause for example, that the majority has another state.
     */
    void fail(Epoch epoch, Throwable cause);

    /**
     * Tells the user that the ledger is split, as in {@link LedgerProtocol.Listener#onSplit}.
     *
     * @param node on the other side.
     */
    void onSplit(Digest node);

    /**
     * Tells the user that the members have different states, as in {@link LedgerProtocol.Listener#onDifference}.
     *
     * @param one   of the states.
     * @param other another one.
     */
    default void onDifference(final LedgerState one, final LedgerState other) {}

    /**
     * Reports a member that has signed two states, as in {@link LedgerProtocol.Listener#onTwoStates}. Only members that do not trust each
     * other use this as evidence.
     *
     * @param one   of the states.
     * @param other the other one.
     */
    default void onTwoStates(final Certificate one, final Certificate other) {}

    /**
     * Reports a node that has submitted an entry which no honest node makes. This proves nothing to others.
     *
     * @param node    that has signed the entry.
     * @param problem what is wrong.
     */
    default void onInvalid(final Digest node, final String problem) {}

    /**
     * Checks evidence. All members of an epoch must get the same result.
     *
     * @param evidence   from anywhere.
     * @param signatures checks the signatures of a certificate.
     * @return the node that has lied; null if the bytes prove nothing.
     */
    default Digest liar(final byte[] evidence, final Predicate<Certificate> signatures) {
        return null;
    }

    /**
     * Sends an entry to the members of an epoch. It can be lost.
     *
     * @param epoch  the latest known one, or a candidate for the next one.
     * @param entry  contains the entry from index 0. It is valid until the method returns.
     * @param length in bytes.
     * @return false if there is no connection, or no space at the moment.
     */
    boolean offer(Epoch epoch, DirectBuffer entry, int length);

    /**
     * Returns whether the member of this node leads the cluster.
     *
     * @param epoch of which this node is a member.
     * @return false if another one leads, or none.
     */
    boolean isLeader(Epoch epoch);

    /**
     * Returns the only member that sends receipts, as far as the member of this node knows.
     *
     * @param epoch of which this node is a member.
     * @return the leader; null if it is unknown, or if all members send receipts.
     */
    default Digest receiptSender(final Epoch epoch) {
        return null;
    }

    /**
     * Sends a receipt to the node that has submitted the command. It can be lost.
     *
     * @param node    to call {@link LedgerNode#onReceipt}.
     * @param receipt of its command.
     */
    void send(Digest node, CommitReceipt receipt);

    /**
     * Makes everything in the store durable.
     *
     * @param onDurable runs on the thread of the host then.
     */
    void force(Runnable onDurable);

    /**
     * Returns the last state of {@link #recordSigned}, also after a restart. The member signs only states that extend it.
     *
     * @param epoch of which this node is a member.
     * @return the state; null if there is none, or if these clusters keep no record.
     */
    default LedgerState lastSigned(final Epoch epoch) {
        return null;
    }

    /**
     * Makes the store durable, and records apart from the log that the member of this node signs a state.
     *
     * @param epoch     of the member.
     * @param state     which {@link #lastSigned} returns from now on.
     * @param onDurable runs on the thread of the host when both are durable.
     */
    default void recordSigned(final Epoch epoch, final LedgerState state, final Runnable onDurable) {
        force(onDurable);
    }

    /**
     * Runs an action when the member of this node is not in an election. During an election, a member can apply entries that a later leader
     * removes.
     *
     * @param epoch  of which this node is a member.
     * @param action runs on the thread of the host, possibly at once. It does not run if the member ends first, or if another action
     *               arrives while it waits.
     */
    default void afterElection(final Epoch epoch, final Runnable action) {
        action.run();
    }

    /**
     * Notes that a state is durable, so that the log before it is not needed after a restart. Only for members that do not trust each
     * other.
     *
     * @param epoch of which this node is a member.
     * @param state of this member, or one that enough members have signed.
     * @param block the last block of the state, as it was passed to {@link LedgerNode#endBlock}.
     */
    default void save(final Epoch epoch, final LedgerState state, final byte... block) {
        throw new UnsupportedOperationException("the log has no blocks");
    }

    /** Returns the roots of the states with which the members of this node continue after a restart. They must stay in the store. */
    default Set<Digest> savedStates() {
        return Set.of();
    }
}
