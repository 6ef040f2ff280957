package io.venation.aeron.internal.path;

import java.util.concurrent.TimeUnit;

/**
 * Chooses a simpler way to send while data is lost although probes arrive. Each stall takes one step down. After a minute, the path tries the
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

    void onStall(final boolean mayUseTcp, final long nowNs) {
        final Step lower = switch (step) {
            case BATCHES -> Step.SINGLE_DATAGRAMS;
            case SINGLE_DATAGRAMS -> Step.SHORT_DATAGRAMS;
            case SHORT_DATAGRAMS, TCP -> mayUseTcp ? Step.TCP : Step.SHORT_DATAGRAMS;
        };
        if (lower != step && (step == Step.BATCHES || nowNs - changedNs >= SETTLE_NS)) {
            holdNs = isTrying && nowNs - changedNs < holdNs ? Math.min(2 * holdNs, LONGEST_HOLD_NS) : FIRST_HOLD_NS;
            change(lower, false, nowNs);
        }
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
