package io.venation.aeron;

/** Sends frames with consecutive numbers. */
final class NumberedSender {
    final FramePublication publication;
    final FrameBatch batch = new FrameBatch();
    long next;

    NumberedSender(final FramePublication publication) {
        this.publication = publication;
    }

    /** Claims up to {@code count} frames. Returns whether any are claimed. */
    boolean claim(final int count) {
        return publication.tryClaim(batch, count) >= 0;
    }

    void fill() {
        for (int i = 0; i < batch.count(); i++) {
            batch.frame(i).buffer().putLong(0, next++);
        }
    }

    /** Sends up to {@code count} frames, as many as fit. */
    void send(final int count) {
        if (claim(count)) {
            fill();
            batch.commit();
        }
    }
}
