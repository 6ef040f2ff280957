package io.venation.ledger;

import io.venation.receipt.Digest;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The state that a ledger replicates. Every member applies the same commands in the same order, and must get the same
 * results and the same root. So an implementation uses no clock, thread or randomness, and no order of a hash map.
 *
 * <p>Different threads call an implementation, one at a time. It needs no locks, but must not keep state in a
 * {@link ThreadLocal}. A new object has an empty state.
 */
public interface StateMachine {
    /** Longest result of a command in bytes. */
    int RESULT_LIMIT = 960;

    /**
     * Receives the members that order the commands for this object. The ledger calls this method once, before all others.
     *
     * @param epoch with these members. Each epoch has an object of its own.
     */
    default void onEpoch(final Epoch epoch) {}

    /**
     * Applies a command.
     *
     * @param logTimeMs time of the ledger in ms since 1970. It never goes back.
     * @param command   contains the command. It can come from a faulty client, so this method must not throw because of it.
     * @param offset    of the first byte.
     * @param length    in bytes.
     * @param result    receives the result at index 0. It has {@link #RESULT_LIMIT} bytes.
     * @return length of the result in bytes.
     */
    int apply(long logTimeMs, DirectBuffer command, int offset, int length, MutableDirectBuffer result);

    /**
     * Writes the state to a store. The ledger calls this method before signatures, not after each command. The ledger frees all
     * frames that are not in one of its latest states. So write frames only in this method, not in {@link #apply}.
     *
     * @return root of a file, a directory or an ordered map, from which all frames of the state are reachable.
     */
    Digest root();

    /**
     * Replaces the state.
     *
     * @param root an earlier result of {@link #root}, of any member. The store has all its frames.
     */
    void open(Digest root);

    /**
     * Continues after a {@link Recovery}. The ledger has lost the commands after its state, but other parts of the application can know
     * their results.
     *
     * @param logTimeMs time of the ledger in ms since 1970.
     */
    default void onRecovery(final long logTimeMs) {}
}
