package io.venation.node.internal;

import io.venation.receipt.Digest;

/** A state machine that exchanges messages with its peers. The host calls all methods on one thread. */
public interface Protocol {
    /**
     * Starts the protocol. The constructor must not use the host.
     *
     * @param persisted the last durable state, or null if there is none.
     */
    void onStart(Message persisted);

    /**
     * Handles a message.
     *
     * @param from    the node that has sent it. The host has authenticated it.
     * @param message of this protocol. Its contents can be wrong, because a trusted node may be taken over.
     */
    void onMessage(Digest from, Message message);
}
