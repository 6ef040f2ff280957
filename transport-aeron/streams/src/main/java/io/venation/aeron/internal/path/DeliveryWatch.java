package io.venation.aeron.internal.path;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Notices that a path loses all data above some length, which can be 0. The peer reports the longest datagram of data that has arrived in
 * each round of probes. This covers setups and heartbeats, and streams that send too slowly to repeat one repair often.
 *
 * <p>The driver's sender calls {@link #onSent}, and its receiver the other methods.
 */
final class DeliveryWatch {
    static final long STALL_NS = TimeUnit.SECONDS.toNanos(2);
    /** At a loss of 30 %, about one datagram in 200,000 begins such a series. */
    static final int LOSS_LIMIT = 10;

    private volatile int arrivedLength;
    /** Counts the datagrams that were longer than {@link #arrivedLength} when they left. */
    private final AtomicInteger longerCount = new AtomicInteger();

    private int takenCount;
    private int round;
    /** The longer datagrams before the probe of {@link #round}; -1 after its report. */
    private int roundCount = -1;

    private int lostCount;
    private long firstNs;

    void onSent(final int length) {
        if (length > arrivedLength) {
            longerCount.incrementAndGet();
        }
    }

    /** Records that the probes of a round leave. */
    void onRound(final int number) {
        final int count = longerCount.get();
        round = number;
        roundCount = count - takenCount;
        takenCount = count;
    }

    /** Takes the report of a round. Returns true if the path stalls, and then begins again. */
    boolean onReport(final int answeredRound, final int longestLength, final long nowNs) {
        if (answeredRound != round || roundCount < 0) {
            return false;
        }
        final boolean isLost = roundCount > 0 && longestLength <= arrivedLength;
        lostCount += roundCount;
        roundCount = -1;
        if (isLost && (lostCount < LOSS_LIMIT || nowNs - firstNs < STALL_NS)) {
            return false;
        }
        arrivedLength = longestLength;
        takenCount = longerCount.get();
        lostCount = 0;
        firstNs = nowNs;
        return isLost;
    }

    /** Begins with the first probe, or on another route. */
    void restart(final long nowNs) {
        lostCount = 0;
        firstNs = nowNs;
    }
}
