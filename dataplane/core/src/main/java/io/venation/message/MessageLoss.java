package io.venation.message;

/** Tells why a receiver does not deliver messages. */
public enum MessageLoss {
    /** A frame has failed verification. */
    DAMAGED_FRAME("a frame has failed verification, and its messages are lost"),
    /** A valid frame does not have the format of messages. */
    NOT_MESSAGES("a frame does not contain messages. Send frames and messages on separate streams"),
    /** The numbers of the messages have a gap. */
    MISSING_FRAMES("frames are missing, and their messages are lost"),
    /** A frame has the numbers of earlier messages. */
    REPEATED_FRAME("a frame repeats the numbers of earlier messages, and was dropped"),
    /** A message is longer than {@link MessageLimits#maxLength()}. */
    TOO_LONG("a message is longer than the receiver's limit. Set the same limit at both ends"),
    /** The publisher has ended inside a long message, or has paused there while others needed the memory. */
    INCOMPLETE("the publisher did not send the rest of a long message");

    private final String sentence;

    MessageLoss(final String sentence) {
        this.sentence = sentence;
    }

    /** Returns an explanation for users, without a full stop. */
    public String sentence() {
        return sentence;
    }
}
