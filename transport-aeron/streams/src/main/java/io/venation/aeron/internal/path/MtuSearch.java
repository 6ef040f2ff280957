package io.venation.aeron.internal.path;

import java.util.function.IntConsumer;

/**
 * Finds the longest packet that a path carries in one direction, as RFC 8899 describes. Each step tries several lengths at once: first
 * the usual ones, then others between the longest answered one and the shortest lost one. One thread; allocates nothing.
 */
final class MtuSearch {
    /** Each IPv6 path carries this length. Packets up to it may be fragmented. */
    static final int BASE_MTU = 1_280;

    static final int ETHERNET_MTU = 1_500;
    static final int JUMBO_MTU = 9_000;

    /** A length is too long after so many lost probes, while shorter ones were answered. */
    private static final int ATTEMPT_LIMIT = 3;

    private static final int STEP_LIMIT = 4;

    /** The lengths of this step in ascending order. */
    private final int[] step = new int[STEP_LIMIT];

    private int stepCount;
    private int attemptCount;
    private int limit = BASE_MTU;
    private int mtu = BASE_MTU;
    private int lostMtu = BASE_MTU + 1;

    /** Forgets the result, and searches up to a limit. */
    void restart(final int highestMtu) {
        limit = highestMtu;
        mtu = BASE_MTU;
        resume();
    }

    /** Keeps the result, and tries longer packets again. */
    void resume() {
        lostMtu = limit + 1;
        stepCount = 0;
    }

    /** Returns the longest packet that has arrived, at least {@link #BASE_MTU}. */
    int mtu() {
        return mtu;
    }

    int limit() {
        return limit;
    }

    boolean isDone() {
        return lostMtu == mtu + 1;
    }

    void onAnswer(final int probeMtu) {
        if (probeMtu > mtu && probeMtu <= limit) {
            mtu = probeMtu;
            lostMtu = Math.max(lostMtu, mtu + 1);
        }
    }

    /** Sends the next probes. Call this method only if the path has answered since the last call, so that a cut does not end the search. */
    void probe(final IntConsumer sender) {
        if (stepCount == 0 || step[stepCount - 1] <= mtu || attemptCount == ATTEMPT_LIMIT) {
            endStep();
            beginStep();
        }
        attemptCount++;
        for (int i = 0; i < stepCount; i++) {
            if (step[i] > mtu) {
                sender.accept(step[i]);
            }
        }
    }

    private void endStep() {
        for (int i = stepCount - 1; i >= 0 && step[i] > mtu; i--) {
            lostMtu = step[i];
        }
    }

    private void beginStep() {
        stepCount = 0;
        attemptCount = 0;
        add(ETHERNET_MTU);
        add(JUMBO_MTU);
        add(limit);
        if (stepCount == 0) {
            add(mtu + 1); // mostly the result is known already
            for (int i = 1; i < STEP_LIMIT; i++) {
                add(mtu + (lostMtu - mtu) * i / STEP_LIMIT);
            }
        }
    }

    private void add(final int probeMtu) {
        if (probeMtu > (stepCount == 0 ? mtu : step[stepCount - 1]) && probeMtu < lostMtu) {
            step[stepCount++] = probeMtu;
        }
    }
}
