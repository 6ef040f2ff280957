package io.venation.aeron;

/**
 * Claims one frame. The caller fills it, then calls {@link #commit()} or {@link #abort()}. {@link FrameBatch} is much
 * faster for several frames.
 *
 * <p>Reusable. Call its methods on the publication's thread. Allocates nothing after it has been used in each term.
 */
public final class FrameClaim {
    final FrameBatch batch = new FrameBatch(1);

    /** Creates an empty claim. */
    public FrameClaim() {}

    /**
     * Returns the frame to fill in place. Its initial content is undefined.
     *
     * @return the frame, valid until commit or abort.
     * @throws IndexOutOfBoundsException if nothing is claimed.
     */
    public FrameView frame() {
        return batch.frame(0);
    }

    /**
     * Sets how many bytes carry data. The default is 12,288. The seal zeroes the rest.
     *
     * @param payloadLength bytes, 0..12,288.
     * @return this.
     * @throws IllegalArgumentException  if the length is out of range.
     * @throws IndexOutOfBoundsException if nothing is claimed.
     */
    public FrameClaim payloadLength(final int payloadLength) {
        batch.payloadLength(0, payloadLength);
        return this;
    }

    /**
     * Seals and publishes the frame.
     *
     * @return the results of {@link FrameBatch#commit()}.
     * @throws IllegalStateException if nothing is claimed.
     */
    public long commit() {
        return batch.commit();
    }

    /** Aborts the frame, which becomes padding. Does nothing if nothing is claimed. */
    public void abort() {
        batch.abort();
    }
}
