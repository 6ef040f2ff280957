package io.venation.bench.internal.stream;

/** Moves frames from one thread to another. One thread calls {@link #send}, another calls {@link #receive}. */
public interface FrameWay extends AutoCloseable {
    /**
     * Sends one frame or one batch, and never waits.
     *
     * @return the number of frames sent, or 0 if there is no room until the receiver reads.
     */
    int send();

    /**
     * Continues with the frames that {@link #send} has counted but not yet published. The sending thread calls it. It never waits.
     *
     * @return true if no such frame remains.
     */
    default boolean flush() {
        return true;
    }

    /**
     * Takes the frames that have arrived, and reads or verifies them.
     *
     * @return the number of frames received, or 0 if none has arrived.
     */
    int receive();

    @Override
    void close();
}
