package io.venation.node.internal;

import io.venation.receipt.Digest;
import java.util.random.RandomGenerator;

/**
 * The node that runs a protocol. Everything that a protocol can do goes through this interface. The host runs all callbacks
 * on the thread of the protocol, and none after the node has stopped.
 */
public interface Host {
    /** Returns the id of this node. */
    Digest self();

    /** Returns a time in ns that never goes back. Only differences have a meaning. */
    long nanoTime();

    /** Returns the time in ms since 1970. It can jump, so never use it for timeouts. */
    long clockMs();

    /** Returns the source of all randomness. */
    RandomGenerator random();

    /**
     * Runs an action later.
     *
     * @param delayMs shortest delay. A busy node can be later.
     * @param action  to run once.
     */
    void after(long delayMs, Runnable action);

    /**
     * Sends a message. It can be lost, delayed, duplicated and reordered.
     *
     * @param to      a node.
     * @param message for its instance of this protocol.
     */
    void send(Digest to, Message message);

    /**
     * Replaces the durable state, or applies a {@link StateChange} to it.
     *
     * @param state     what {@link Protocol#onStart} receives after a restart, or a change of it.
     * @param onDurable runs when the state survives a loss of power. These callbacks run in the order of the calls.
     */
    void persist(Message state, Runnable onDurable);

    /** Returns the object that signs and verifies statements. */
    Signer signer();
}
