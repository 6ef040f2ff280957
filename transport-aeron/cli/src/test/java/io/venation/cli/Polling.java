package io.venation.cli;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Repeats a check until it succeeds, or until the timeout of the test. A check can be a whole command, so the pause grows with its
 * processor time.
 */
public final class Polling {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final int PAUSE_FACTOR = 10;
    private static final long SHORTEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long LONGEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private Polling() {}

    /** Waits until a condition is true. */
    public static void until(final Callable<Boolean> condition) throws Exception {
        until(condition, Boolean::booleanValue);
    }

    /** Repeats an action until it has the expected result, and returns that. */
    public static <T> T until(final Callable<T> action, final Predicate<T> isExpected) throws Exception {
        while (true) {
            final long startNs = THREADS.getCurrentThreadCpuTime();
            final T result = action.call();
            if (isExpected.test(result)) {
                return result;
            }
            final long usedNs = THREADS.getCurrentThreadCpuTime() - startNs;
            TimeUnit.NANOSECONDS.sleep(Math.clamp(PAUSE_FACTOR * usedNs, SHORTEST_PAUSE_NS, LONGEST_PAUSE_NS));
        }
    }
}
