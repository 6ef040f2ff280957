package io.venation.aeron;

/** Learns when a publisher comes or goes, on the polling thread. If it throws, the poll rethrows, and no message is lost. */
@FunctionalInterface
public interface PublisherHandler {
    /**
     * Reports a publisher, before its first message, and again after its last message and its last loss.
     *
     * @param sessionId   as in the header of its messages, or in its frames.
     * @param isConnected true if it has come; false if it has closed, or has been silent for too long.
     */
    void onPublisher(int sessionId, boolean isConnected);
}
