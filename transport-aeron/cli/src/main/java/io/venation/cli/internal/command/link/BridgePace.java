package io.venation.cli.internal.command.link;

import io.venation.cli.internal.process.Signals;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Lets a bridge sleep while it has no work, because Aeron cannot wake it, and limits its time after a signal. One thread. */
final class BridgePace {
    private static final long SHORTEST_PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(20);
    private static final long LONGEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long DRAIN_NS = TimeUnit.SECONDS.toNanos(3);

    private long pauseNs = SHORTEST_PAUSE_NS;
    private boolean isStopping;
    private long deadlineNs;

    void idle(final boolean hasWorked) {
        if (hasWorked) {
            pauseNs = SHORTEST_PAUSE_NS;
        } else {
            LockSupport.parkNanos(pauseNs);
            pauseNs = Math.min(LONGEST_PAUSE_NS, 2 * pauseNs);
        }
    }

    /** Starts the time for draining, as a signal does. */
    void stop() {
        if (!isStopping) {
            isStopping = true;
            deadlineNs = System.nanoTime() + DRAIN_NS;
        }
    }

    boolean isStopping() {
        if (!Signals.pause(0)) {
            stop();
        }
        return isStopping;
    }

    /** Returns whether the time for draining is over. */
    boolean isOverdue() {
        return isStopping() && System.nanoTime() - deadlineNs >= 0;
    }
}
