package io.venation.aeron.internal.idle;

/** Receives the signals of a driver. */
public interface Waiter {
    /** The bit of all events that are no data of a stream. */
    long OTHER = 1;

    long ALL = -1;

    /** Returns the bit that stands for the data of a stream. Several streams share it. */
    static long bitOf(final int streamId) {
        return 2L << Math.floorMod(streamId, Long.SIZE - 1);
    }

    /**
     * Wakes a thread if it waits for one of some events, and does not block. Any thread.
     *
     * @return whether there is such a thread.
     */
    boolean wake(long events);

    /** Returns whether the driver can forget this waiter. */
    default boolean isGone() {
        return false;
    }
}
