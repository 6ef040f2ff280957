package io.venation.aeron.internal.congestion;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Decides how fast one stream sends on a line that others share. It follows the rate at which the receiver gets data,
 * as TCP's BBR does. Loss alone never reduces the rate: a lossy line would then stay nearly empty.
 *
 * <pre>
 * start:  multiply the rate by 2.5 each round trip, until more sending brings no more arrivals
 * drain:  send less for a round trip, so that the queue of the line becomes empty
 * follow: send at the highest arrival rate of the last rounds; now and then send a quarter more for a round,
 *         and a quarter less in the next one; while all of it arrives without a queue, take ever larger steps
 * </pre>
 *
 * <p>A round takes a round trip, so what was sent in one round arrives in the next.
 *
 * <p>All times are nanoseconds of one clock, except those of the arrivals, which come from the receiver's. One thread;
 * allocates nothing after its constructor.
 */
public final class LineRate {
    /** Until the first report: 20 Mbit/s. */
    private static final double FIRST_RATE = 0.0025;

    /** 0.5 Mbit/s. */
    private static final double LEAST_RATE = FIRST_RATE / 40;

    private static final double START_GAIN = 2.5;
    private static final double DRAIN_GAIN = 0.5;
    private static final double MORE_GAIN = 1.25;
    private static final double LESS_GAIN = 0.75;
    /**
     * Drains a long queue. The highest arrival rate is a little above that of the line, so a queue grows and delays each repair.
     * The stream uses this gain only while its arrivals keep their rate. If they fall, other streams fill the queue.
     */
    private static final double QUEUE_GAIN = 0.95;
    /** Between two attempts to send more are 4 to 11 rounds. Streams that share a line must not attempt it together. */
    private static final int STEADY_ROUNDS = 4;

    /** The line is full if less than this share of what was sent in one round arrives in the next. */
    private static final double FULL_SHARE = 0.8;
    /**
     * If the line has a queue, and less arrives than this part of the usual share, other streams need a part of the line. A
     * line that always loses packets has a lower usual share.
     */
    private static final double CROWDED_SHARE = 0.97;

    /** The rate falls to no less than this share in one round, because one of the ends may only have paused. */
    private static final double LEAST_KEPT_SHARE = 0.7;

    /** By so much the usual share becomes lower in a round. */
    private static final double FORGOTTEN_SHARE = 0.001;

    /** A round trip that is longer by this share indicates a queue. */
    private static final double QUEUE_SHARE = 0.125;

    private static final double LONG_QUEUE_SHARE = 0.25;
    private static final long SHORTEST_QUEUE_NS = TimeUnit.MILLISECONDS.toNanos(3);
    /** The stream goes on sending more if the last round with more has brought this much more. */
    private static final double GROWTH = 1.12;

    /** If the arrivals have grown by this share of the last gain, and the line has no queue, the next gain is larger. */
    private static final double ROOM_SHARE = 0.92;

    /** A round counts as busy if it used this share of its budget. */
    private static final double BUSY_SHARE = 0.7;

    private static final int SILENT_ROUNDS = 4;
    private static final int MEMORY_ROUNDS = 14;
    private static final int REPORTS = 64;
    private static final int QUEUE_SAMPLES = 3;
    private static final long SHORTEST_ROUND_NS = TimeUnit.MILLISECONDS.toNanos(40);
    /** Shortest time over which a rate is measured. After the start, it is a round trip. */
    private static final long START_SPAN_NS = TimeUnit.MILLISECONDS.toNanos(15);

    private static final long FIRST_ROUND_TRIP_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long ROUND_TRIP_MEMORY_NS = TimeUnit.SECONDS.toNanos(10);
    /**
     * A sender that was not scheduled for this long may catch up. Otherwise a busy machine would send less than its rate, and
     * the rate would follow.
     */
    private static final long CATCH_UP_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** The sender catches up at this multiple of its rate, because the queue of the line is finite. */
    private static final double CATCH_UP_GAIN = 2;

    private static final long BURST_NS = TimeUnit.MILLISECONDS.toNanos(8);
    /** A busy stream sends the data of this time together, because that takes fewer system calls. */
    private static final long BATCH_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** A sealed frame must not wait if the line was idle. */
    private static final int LEAST_BURST = 16 * 1024;

    private enum Phase {
        START,
        DRAIN,
        FOLLOW
    }

    private final double limit;

    private Phase phase = Phase.START;
    private double rate;
    /** Highest arrival rate of the last rounds, bytes per nanosecond. */
    private double bandwidth;

    /** Bytes that the stream may send in total. */
    private double budget = LEAST_BURST;
    /** Bytes that it may send at once. */
    private double burst = LEAST_BURST;

    /** Whether the stream has sent nothing of a full burst: it has no data, or its window is closed. */
    private boolean isBurstUnused;

    private long budgetNs;

    // this round: its start, its budget, what was sent, and the highest arrival rate
    private long roundNs;
    private double roundBudget;
    private long roundBytes;
    private double roundRate;
    private long roundArrivedBytes;
    private long roundArrivedNs;

    // the rounds before
    private long sentBytes;
    private double sentRate;
    /** Whether the last round used its budget. */
    private boolean wasBusy;
    /** Highest share of the sent data that arrived in one of the last rounds. */
    private double usualShare;

    private final double[] rates = new double[MEMORY_ROUNDS];
    private int round;
    private int fullRounds;
    /** Rounds until the stream sends more again. */
    private int steadyRounds;

    private boolean hasSentMore;
    /** Gain of the last round in which the stream has sent more. */
    private double moreGain = MORE_GAIN;

    private long random;

    // the last reports
    private final long[] arrivedBytes = new long[REPORTS];
    private final long[] arrivedNs = new long[REPORTS];
    private int reportCount;
    private long reportNs;

    private long roundTripNs = FIRST_ROUND_TRIP_NS;
    private long nextRoundTripNs = Long.MAX_VALUE;
    private long roundTripEndNs;
    /** The last measured round trips. A queue prolongs all of them, but a thread that waits for the processor only some. */
    private final long[] lastRoundTripsNs = new long[QUEUE_SAMPLES];

    private int roundTripIndex;
    private boolean isRoundTripKnown;

    /**
     * Creates the rate of a stream that has sent nothing.
     *
     * @param limit highest rate in bytes per nanosecond.
     * @param seed  selects the rounds in which the stream sends more. Streams on one line need different ones.
     * @param nowNs time.
     */
    public LineRate(final double limit, final long seed, final long nowNs) {
        this.limit = limit;
        rate = Math.min(limit, FIRST_RATE);
        budgetNs = nowNs;
        roundNs = nowNs;
        reportNs = nowNs;
        roundTripEndNs = nowNs + ROUND_TRIP_MEMORY_NS;
        random = seed | 1;
    }

    /** Returns how many bytes the stream may send now. */
    public int budget(final long nowNs) {
        final double added = (nowNs - budgetNs) * rate;
        budgetNs = nowNs;
        roundBudget += added;
        final double burstLimit = Math.max(LEAST_BURST, rate * BURST_NS);
        if (isBurstUnused) { // the stream has not waited for the processor, so there is nothing to catch up
            budget = Math.min(budget, burstLimit);
        }
        budget = Math.min(budget + added, Math.max(LEAST_BURST, rate * CATCH_UP_NS));
        burst = Math.min(burst + CATCH_UP_GAIN * added, burstLimit);
        isBurstUnused = burst == burstLimit;
        final double allowed = Math.min(budget, burst);
        return allowed < rate * BATCH_NS ? 0 : (int) allowed;
    }

    /** Records that the stream has sent bytes, new ones or repairs. */
    public void onSent(final int length) {
        budget -= length;
        burst -= length;
        isBurstUnused = false;
        roundBytes += length;
    }

    /** Returns how many bytes of packets may be on their way: twice what the line holds without a queue. */
    public long windowLength() {
        return (long) (2 * Math.max(bandwidth, FIRST_RATE / 2) * (roundTripNs + SHORTEST_ROUND_NS)) + 4 * LEAST_BURST;
    }

    /** Returns the highest arrival rate of the last rounds in bytes per nanosecond. */
    public double bandwidth() {
        return bandwidth;
    }

    /** Returns the shortest round trip of the last seconds. */
    public long roundTripNs() {
        return roundTripNs;
    }

    /**
     * Records a measured round trip.
     *
     * @param measuredNs its duration.
     * @param nowNs      time.
     */
    public void onRoundTrip(final long measuredNs, final long nowNs) {
        if (nowNs - roundTripEndNs >= 0) {
            roundTripNs = nextRoundTripNs == Long.MAX_VALUE ? roundTripNs : nextRoundTripNs;
            nextRoundTripNs = Long.MAX_VALUE;
            roundTripEndNs = nowNs + ROUND_TRIP_MEMORY_NS;
        }
        if (measuredNs != lastRoundTripsNs[roundTripIndex]) { // reports repeat the last one
            roundTripIndex = (roundTripIndex + 1) % QUEUE_SAMPLES;
            lastRoundTripsNs[roundTripIndex] = measuredNs;
        }
        nextRoundTripNs = Math.min(nextRoundTripNs, measuredNs);
        roundTripNs = isRoundTripKnown ? Math.min(roundTripNs, measuredNs) : measuredNs;
        isRoundTripKnown = true;
    }

    /**
     * Records what has arrived.
     *
     * @param totalBytes of the stream that have reached the receiver, repeated ones too.
     * @param receivedNs when the last of them arrived, by the receiver's clock.
     * @param nowNs      time.
     */
    public void onArrival(final long totalBytes, final long receivedNs, final long nowNs) {
        final int newest = (reportCount - 1) & REPORTS - 1;
        final long spanNs = Math.max(roundTripNs, SHORTEST_ROUND_NS);
        final boolean wasSilent = nowNs - reportNs > SILENT_ROUNDS * spanNs;
        final long laterNs = receivedNs - arrivedNs[newest];
        // After a silence, an earlier time can also come from a receiver whose machine has restarted.
        if (reportCount > 0 && (laterNs == 0 || laterNs < 0 && !wasSilent)) {
            return; // nothing new, or an old report that was late
        }
        if (wasSilent) { // the line was cut, or the application idle: the rate stays
            reportCount = 0;
            sentBytes = 0;
            beginRound(nowNs);
            roundArrivedBytes = totalBytes;
            roundArrivedNs = receivedNs;
        }
        reportNs = nowNs;
        final double arrivalRate = arrivalRate(totalBytes, receivedNs, phase == Phase.START ? START_SPAN_NS : spanNs);
        // No more can arrive than was sent. If the receiver was not scheduled for a while, it seems so.
        final double sendRate = (double) roundBytes / Math.max(nowNs - roundNs, START_SPAN_NS);
        roundRate = Math.max(roundRate, Math.min(arrivalRate, Math.max(sentRate, sendRate)));
        arrivedBytes[reportCount & REPORTS - 1] = totalBytes;
        arrivedNs[reportCount & REPORTS - 1] = receivedNs;
        reportCount++;
        if (nowNs - roundNs >= spanNs) {
            endRound(nowNs);
        } else if (phase == Phase.START && roundRate > bandwidth) {
            bandwidth = roundRate;
            rate = Math.min(limit, Math.max(rate, START_GAIN * bandwidth));
        }
    }

    /** Returns the rate of the arrivals since the last report that is old enough, or 0 if there is none. */
    private double arrivalRate(final long totalBytes, final long receivedNs, final long spanNs) {
        for (int i = 1; i <= Math.min(reportCount, REPORTS); i++) {
            final int index = reportCount - i & REPORTS - 1;
            final long elapsedNs = receivedNs - arrivedNs[index];
            if (elapsedNs >= spanNs) {
                return (double) (totalBytes - arrivedBytes[index]) / elapsedNs;
            }
        }
        return 0;
    }

    private void endRound(final long nowNs) {
        final boolean isBusy = roundBytes >= BUSY_SHARE * roundBudget;
        final int newest = reportCount - 1 & REPORTS - 1;
        final double averageRate = arrivedNs[newest] > roundArrivedNs
                ? (double) (arrivedBytes[newest] - roundArrivedBytes) / (arrivedNs[newest] - roundArrivedNs)
                : 0;
        roundArrivedBytes = arrivedBytes[newest];
        roundArrivedNs = arrivedNs[newest];
        final double growth = roundRate / bandwidth;
        final double share = sentRate == 0 ? 0 : Math.min(1, averageRate / sentRate);
        usualShare = Math.max(share, usualShare - FORGOTTEN_SHARE);
        final boolean hasQueue = hasQueue(QUEUE_SHARE);
        final boolean isCrowded = hasQueue && share < CROWDED_SHARE * usualShare;
        fullRounds = sentBytes > 4 * LEAST_BURST && share < FULL_SHARE ? fullRounds + 1 : 0;
        // Without a queue, the receiver may only have been late to read what has arrived.
        // If a full line has delivered so little of a round, the rest has made a long queue.
        final boolean isFull = fullRounds > (hasQueue(LONG_QUEUE_SHARE) ? 0 : 1);
        // If the application had too little to send in the last round, little arrives in this one.
        if (isBusy && wasBusy && (phase == Phase.START ? isFull : isCrowded)) {
            Arrays.fill(rates, 0); // what arrived before does not fit on the line any more
            roundRate = Math.max(averageRate, LEAST_KEPT_SHARE * bandwidth);
        }
        if (isBusy || roundRate > bandwidth) { // else the application had less to send than the line carries
            rates[round++ % MEMORY_ROUNDS] = roundRate;
            bandwidth = 0;
            for (final double measured : rates) {
                bandwidth = Math.max(bandwidth, measured);
            }
        }
        wasBusy = isBusy;
        sentBytes = roundBytes;
        sentRate = (double) roundBytes / (nowNs - roundNs);
        final double gain = nextGain(growth, isFull, averageRate >= CROWDED_SHARE * bandwidth);
        rate = Math.min(limit, Math.max(gain * bandwidth, phase == Phase.START ? FIRST_RATE : LEAST_RATE));
        beginRound(nowNs);
    }

    /** Returns whether the last round trips were longer than the shortest one by more than this share of it. */
    private boolean hasQueue(final double share) {
        long shortestNs = Long.MAX_VALUE;
        for (final long measuredNs : lastRoundTripsNs) {
            shortestNs = Math.min(shortestNs, measuredNs);
        }
        return shortestNs - roundTripNs > Math.max(share * roundTripNs, SHORTEST_QUEUE_NS);
    }

    private void beginRound(final long nowNs) {
        roundNs = nowNs;
        roundBytes = 0;
        roundBudget = 0;
        roundRate = 0;
    }

    private double nextGain(final double growth, final boolean isFull, final boolean keepsRate) {
        switch (phase) {
            case START -> {
                phase = isFull ? Phase.DRAIN : Phase.START;
                return isFull ? DRAIN_GAIN : START_GAIN;
            }
            case DRAIN -> {
                phase = Phase.FOLLOW;
                steadyRounds = STEADY_ROUNDS;
                return 1;
            }
            default -> {
                if (growth > GROWTH || steadyRounds == 0) {
                    random ^= random << 13; // xorshift
                    random ^= random >>> 7;
                    random ^= random << 17;
                    steadyRounds = 1 + STEADY_ROUNDS + (int) (random & 7);
                    hasSentMore = true;
                    final boolean hasRoom = !hasQueue(QUEUE_SHARE) && growth > ROOM_SHARE * moreGain;
                    moreGain = hasRoom ? Math.min(START_GAIN, moreGain * MORE_GAIN) : MORE_GAIN;
                    return moreGain;
                }
                steadyRounds--;
                final boolean isDraining = hasSentMore;
                hasSentMore = false;
                if (isDraining) {
                    return LESS_GAIN;
                }
                return keepsRate && hasQueue(LONG_QUEUE_SHARE) ? QUEUE_GAIN : 1;
            }
        }
    }
}
