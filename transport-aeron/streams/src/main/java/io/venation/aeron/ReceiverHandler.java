package io.venation.aeron;

/** Learns about the receivers of the publications at an end that listens. A thread of that end calls it, in the order of the changes. */
@FunctionalInterface
public interface ReceiverHandler {
    /** Tells which messages a receiver gets. */
    enum Change {
        /** It gets all messages that are offered from now on. A dropped receiver joins again when it has caught up. */
        JOINED,
        /** It is slow or silent, so it misses messages, and does not hold the sender back. */
        DROPPED,
        /** It has closed its subscription, or its connection has ended. It can have missed the last messages. */
        LEFT
    }

    /**
     * Reports a change.
     *
     * @param streamId  of the publication.
     * @param node      the name of the receiver among the trusted nodes.
     * @param sessionId tells the subscriptions of one node apart. After a restart, the new one can join before the former one is dropped.
     * @param change    what has happened to it.
     */
    void onReceiver(int streamId, String node, int sessionId, Change change);
}
