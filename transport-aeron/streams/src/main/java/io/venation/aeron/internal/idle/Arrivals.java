package io.venation.aeron.internal.idle;

/** Describes the incoming streams of a driver, as far as they determine how its threads wait. */
public interface Arrivals {
    /** Returns whether a stream arrives from another machine. */
    boolean hasLine();

    /** Returns the number of announcements of streams so far. */
    long setupCount();

    long shortestRoundTripNs();

    /** Returns the {@linkplain Waiter#bitOf bits} of the streams that have got data since the last call. For the driver's receiver. */
    long takeStreams();
}
