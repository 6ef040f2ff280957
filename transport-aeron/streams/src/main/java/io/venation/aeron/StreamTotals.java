package io.venation.aeron;

import io.aeron.Aeron;

/**
 * Sums the counters of many streams in Aeron's counters file. The sums remain when a stream ends, until the Aeron client is
 * closed. One thread: that of all the streams.
 */
public final class StreamTotals {
    /** The labels of the counters have this text instead of the name of a stream. */
    static final String NAME = "all sessions";

    final PublicationCounters sent;
    final SubscriptionCounters received;

    /**
     * Creates the counters.
     *
     * @param aeron connected client.
     */
    public StreamTotals(final Aeron aeron) {
        sent = new PublicationCounters(aeron, NAME);
        received = new SubscriptionCounters(aeron, NAME);
    }
}
