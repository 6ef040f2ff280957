package io.venation.message.internal;

/**
 * Contains what a writer needs to continue a stream of messages.
 *
 * @param sequence of the next frame.
 * @param number   of the next message.
 * @param position the last one that a writer has attached, or {@link MessageLayout#NO_POSITION}.
 * @param timeMs   of the last frame.
 */
public record StreamEnd(long sequence, long number, long position, long timeMs) {
    /** Returns the end of a stream without messages, whose first frame gets the given sequence. */
    public static StreamEnd empty(final long sequence) {
        return new StreamEnd(sequence, 0, MessageLayout.NO_POSITION, 0);
    }

    /** Returns the end after a {@linkplain MessageLayout#isValid valid} frame with the given sequence. */
    public static StreamEnd after(final long frame, final long sequence) {
        return new StreamEnd(
                sequence + 1,
                MessageLayout.nextNumber(frame),
                MessageLayout.position(frame),
                MessageLayout.timeMs(frame));
    }
}
