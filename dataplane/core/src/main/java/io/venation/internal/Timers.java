package io.venation.internal;

/**
 * Marks the sleeps that a signal must end. Their timers only serve events without a signal, but they would also hide a lost one. So a
 * test can prolong all of them. Any thread.
 */
public final class Timers {
    private static volatile long shortestNs;

    private Timers() {}

    /** Returns how long such a sleep lasts without a signal. */
    public static long ns(final long usualNs) {
        return Math.max(usualNs, shortestNs);
    }

    /** Prolongs the next sleeps of this process to a time, or ends that with 0. */
    public static void prolong(final long sleepNs) {
        shortestNs = sleepNs;
    }
}
