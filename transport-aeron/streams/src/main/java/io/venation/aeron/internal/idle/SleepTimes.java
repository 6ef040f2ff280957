package io.venation.aeron.internal.idle;

import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/**
 * Computes how long the threads of a driver sleep. In a virtual machine, a thread that wakes every 200 µs can take a tenth of a core. So
 * the timers only serve events without a signal, and double while there is no work.
 *
 * <p>The thread that runs the driver measures the rate. Any thread can call the other methods.
 */
final class SleepTimes {
    /** Socket buffers of the default size hold what 5 Gbit/s bring in this time. */
    static final long SHORT_NS = TimeUnit.MICROSECONDS.toNanos(200);
    /** A selector cannot sleep for less. */
    static final long SELECT_NS = TimeUnit.MILLISECONDS.toNanos(1);

    static final long LONGEST_NS = TimeUnit.MILLISECONDS.toNanos(8);
    /** For a thread that waits for a silent stream. Only the failure of the driver gives it no signal. */
    static final long REST_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** Aeron's heartbeats have an interval of 100 ms. */
    static final long LONGEST_BACKUP_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long LONGEST_SERVICE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** A service sleeps for this part of the time since the last change, so a slow command is hardly delayed. */
    private static final int SERVICE_DIVISOR = 32;
    /** The steps that open or close a stream are over after this time. */
    private static final long CHANGE_NS = TimeUnit.MILLISECONDS.toNanos(75);

    private static final long PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** A period also ends after so many bytes, so that the timers follow a burst. */
    private static final int PERIOD_BYTES = 1_000_000;
    /** Half of a socket buffer of the default size. */
    private static final int BATCH_BYTES = 125_000;

    /** On a line with this round trip, a pause for a batch can take {@link #SELECT_NS}. */
    private static final double LONG_LINE_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /** At this rate, the pause has its full length on a long line: 20 Mbit/s, in bytes per nanosecond. */
    private static final double LONG_LINE_RATE = 0.0025;
    /** The same for a short line: 400 Mbit/s. */
    private static final double SHORT_LINE_RATE = 0.05;
    /** 800 Mbit/s. */
    private static final double BULK_RATE = 0.1;
    /** The system prolongs each sleep by about this time. */
    private static final long SLACK_NS = TimeUnit.MICROSECONDS.toNanos(50);

    private final NanoClock clock;
    private final int backupBytes;

    private volatile long workNs;
    private volatile long changeNs;
    private volatile boolean isChanging = true;
    private volatile boolean isBulk;
    private volatile long batchNs;
    private volatile long backupNs = LONGEST_BACKUP_NS;

    private long periodStartNs;
    private long periodBytes;

    /** Creates the timers of a driver whose thread looks at the sockets before so many bytes have arrived. */
    SleepTimes(final NanoClock clock, final int backupBytes) {
        this.backupBytes = Math.max(backupBytes, BATCH_BYTES);
        this.clock = clock;
        workNs = clock.nanoTime();
        changeNs = workNs;
        periodStartNs = workNs;
    }

    void onWork() {
        workNs = clock.nanoTime();
    }

    /** Notes that a stream opens or closes. Returns true unless one did so already. */
    boolean onChange() {
        changeNs = clock.nanoTime();
        final boolean isNew = !isChanging;
        isChanging = true;
        return isNew;
    }

    /** Returns whether a stream opens or closes. That takes steps of several threads, which do not wake each other. */
    boolean isChanging() {
        return isChanging;
    }

    /** Adds the bytes that a turn has sent and received. Returns whether the caller should end the period with {@link #measure}. */
    boolean add(final long bytes) {
        periodBytes += bytes;
        return periodBytes >= PERIOD_BYTES || clock.nanoTime() - periodStartNs >= PERIOD_NS;
    }

    /**
     * Ends a period.
     *
     * @param lineNs the round trip of the shortest line; 0 if there is no line, or one that is not measured yet.
     * @return whether the driver's thread must choose its sleep again.
     */
    boolean measure(final long lineNs) {
        final long nowNs = clock.nanoTime();
        final double rate = periodBytes / (double) Math.max(1, nowNs - periodStartNs);
        periodStartNs = nowNs;
        periodBytes = 0;
        if (isChanging && nowNs - changeNs >= CHANGE_NS) {
            isChanging = false;
        }
        final double share = Math.min(1, lineNs / LONG_LINE_NS);
        final double limitNs = Math.max((double) SHORT_NS, Math.min(share * SELECT_NS, BATCH_BYTES / rate));
        final double fullRate = Math.min(SHORT_LINE_RATE, LONG_LINE_RATE / (share * share));
        final long pauseNs = (long) (limitNs * Math.min(1, rate / fullRate));
        batchNs = pauseNs < SLACK_NS ? 0 : pauseNs;
        final long formerNs = backupNs;
        final boolean wasBulk = isBulk;
        backupNs = Math.clamp((long) (backupBytes / rate), SHORT_NS, LONGEST_BACKUP_NS);
        isBulk = rate >= BULK_RATE;
        return backupNs < formerNs / 2 || isBulk != wasBulk;
    }

    /** Returns whether so much data moves that a hand-over to the driver's thread no longer matters for its delay. */
    boolean isBulk() {
        return isBulk;
    }

    /**
     * Returns how long a thread pauses before it looks for datagrams again, because each wake-up costs as much as many of them. The time
     * grows with the rate and with the round trip, so it hardly changes the delay. It is 0 if each datagram should end a sleep.
     */
    long batchNs() {
        return batchNs;
    }

    /** Returns how long the driver's thread can leave the sockets to other threads, which may stop at any time. */
    long backupNs() {
        return backupNs;
    }

    /** Returns the longest sleep of a thread that waits for a signal. */
    long timerNs() {
        return isChanging ? SHORT_NS : Math.clamp(clock.nanoTime() - workNs, SHORT_NS, LONGEST_NS);
    }

    /** Returns the same for a thread that only opens and closes streams, and needs this time while one does so. */
    long serviceNs(final long usualNs) {
        final long restNs = (clock.nanoTime() - changeNs) / SERVICE_DIVISOR;
        return isChanging ? usualNs : Math.max(usualNs, Math.clamp(restNs, LONGEST_NS, LONGEST_SERVICE_NS));
    }
}
