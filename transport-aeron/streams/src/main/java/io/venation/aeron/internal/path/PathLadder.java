package io.venation.aeron.internal.path;

import java.util.concurrent.TimeUnit;

/**
 * Chooses a simpler way to send while data is lost although probes arrive. Each stall takes a step down. After a minute, the path tries the
 * step above. If that stalls again, it waits twice as long. One thread: the driver's receiver.
 */
final class PathLadder {
    enum Step {
        BATCHES,
        SINGLE_DATAGRAMS,
        SHORT_DATAGRAMS,
        TCP
    }

    /** The streams of a path stall together, and need this long to notice another stall. */
    static final long SETTLE_NS = TimeUnit.SECONDS.toNanos(2);

    static final long FIRST_HOLD_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long LONGEST_HOLD_NS = TimeUnit.MINUTES.toNanos(16);

    private Step step = Step.BATCHES;
    private long changedNs;
    private long holdNs = FIRST_HOLD_NS;
    private boolean isTrying;

    Step step() {
        return step;
    }

    /** Takes the next step that changes how the lost data leaves. Returns false if there is none. */
    boolean onStall(final boolean usesBatches, final boolean isLong, final boolean mayUseTcp, final long nowNs) {
        final Step lower;
        if (step == Step.BATCHES && usesBatches) {
            lower = Step.SINGLE_DATAGRAMS;
        } else if (step.compareTo(Step.SHORT_DATAGRAMS) < 0 && isLong) {
            lower = Step.SHORT_DATAGRAMS;
        } else {
            lower = mayUseTcp ? Step.TCP : step;
        }
        final boolean isSettled = step == Step.BATCHES || nowNs - changedNs >= SETTLE_NS;
        if (lower != step && isSettled) {
            holdNs = isTrying && nowNs - changedNs < holdNs ? Math.min(2 * holdNs, LONGEST_HOLD_NS) : FIRST_HOLD_NS;
            change(lower, false, nowNs);
            return true;
        }
        return !isSettled;
    }

    void onTurn(final long nowNs) {
        if (step != Step.BATCHES && nowNs - changedNs >= holdNs) {
            change(
                    switch (step) {
                        case TCP -> Step.SHORT_DATAGRAMS;
                        case SHORT_DATAGRAMS -> Step.SINGLE_DATAGRAMS;
                        case SINGLE_DATAGRAMS, BATCHES -> Step.BATCHES;
                    },
                    true,
                    nowNs);
        }
    }

    /** Begins at the top, for another route. */
    void reset() {
        change(Step.BATCHES, false, changedNs);
    }

    private void change(final Step next, final boolean isUp, final long nowNs) {
        step = next;
        isTrying = isUp;
        changedNs = nowNs;
    }
}
