package io.venation.aeron;

import io.aeron.Aeron;
import io.venation.seal.RejectReason;

/**
 * Sums the counters of many streams in Aeron's counters file. The sums remain when a stream ends, until the Aeron client is
 * closed. One thread: that of all the streams.
 */
public final class StreamTotals {
    /** The labels of the counters have this text instead of the name of a stream. */
    public static final String NAME = "all sessions";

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

    /** Counts frames that a protocol has sent without a {@link FramePublication}. */
    public void countSent(final int frameCount, final long payloadBytes) {
        sent.passedOn(frameCount, payloadBytes);
    }

    /** Counts an offer of such frames that was back-pressured. */
    public void countBackPressure() {
        sent.backPressure();
    }

    /** Counts one verification of {@code frameCount} ≥ 1 frames that have arrived without a {@code FrameImage}. */
    public void countVerified(final int frameCount, final int goodCount, final long payloadBytes) {
        received.verified(frameCount, goodCount, payloadBytes);
    }

    /** Counts such a frame that did not verify. */
    public void countRejected(final RejectReason reason) {
        received.rejected(reason);
    }
}
