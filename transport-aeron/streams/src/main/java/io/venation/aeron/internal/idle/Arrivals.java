package io.venation.aeron.internal.idle;

/** Describes the incoming streams of a driver, as far as they determine how its thread waits. */
public interface Arrivals {
    /** Returns whether a stream arrives from another machine. */
    boolean hasLine();

    /** Returns the number of announcements of streams so far. */
    long setupCount();

    long shortestRoundTripNs();
}
