package io.venation.message;

/** Learns about messages that are not delivered, on the polling thread. If it throws, the poll rethrows, and no other message is lost. */
@FunctionalInterface
public interface MessageLossHandler {
    /**
     * Reports a loss. The {@linkplain MessageHeader#number() number} of the next message shows its extent.
     *
     * @param sessionId as in {@link MessageHeader#sessionId()}.
     * @param loss      the cause.
     */
    void onLoss(int sessionId, MessageLoss loss);
}
