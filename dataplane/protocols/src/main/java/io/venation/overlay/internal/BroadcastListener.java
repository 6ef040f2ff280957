package io.venation.overlay.internal;

import io.venation.node.internal.Payload;
import io.venation.receipt.Digest;

/** Receives broadcast messages, each once while the node runs, and the reasons to stop the node. */
@FunctionalInterface
public interface BroadcastListener {
    /**
     * Handles a message. Its origin has signed it.
     *
     * @param origin  node that has sent it.
     * @param id      of the message.
     * @param payload of the message.
     */
    void onBroadcast(Digest origin, Digest id, Payload payload);

    /**
     * Returns whether another node may remove a node from the network. If not, this node ignores the removal.
     *
     * @param node to remove. It can be this one.
     */
    default boolean mayRemove(final Digest node) {
        return true;
    }

    /**
     * Stops the node, because it was removed from the network. All others ignore its messages.
     *
     * @param remover node that has removed it.
     */
    default void onRemoval(final Digest remover) {}

    /**
     * Stops the node or the other process, because both use the same key.
     *
     * @param otherAddress {@code HOST:PORT} of that process.
     */
    default void onCopy(final String otherAddress) {}
}
