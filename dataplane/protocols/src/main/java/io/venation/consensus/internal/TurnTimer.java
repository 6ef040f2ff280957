package io.venation.consensus.internal;

import java.util.concurrent.TimeUnit;

/**
 * Decides when this member gives up the turn of a leader. The time runs only while a command is undecided. It depends on how long
 * commands usually took before this turn, and doubles with each turn that was given up, until a block is decided.
 *
 * <p>A leader can also decide blocks, but none with a certain command. So that command has a longer time of its own. One thread.
 * Tests plant bugs in a subclass.
 */
class TurnTimer {
    private static final long SHORTEST_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long LONGEST_NS = TimeUnit.SECONDS.toNanos(16);
    /** The limit of a turn, as a multiple of the usual time of a command. */
    private static final int USUAL_FACTOR = 8;
    /** The limit of a single command, as a multiple of the limit of a turn. */
    private static final int COMMAND_FACTOR = 8;
    /** The limit doubles at most this many times. */
    private static final int DOUBLE_LIMIT = 8;

    /** Longest usual time. Otherwise a leader could become slower and slower, and keep its turn. */
    private static final long USUAL_LIMIT_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** About half of the commands have taken longer. So a lying leader has little influence. */
    private long usualNs = SHORTEST_NS / USUAL_FACTOR;
    /** The same at the beginning of the turn, but at most twice the time of the turn before. So a leader cannot extend its own limit. */
    private long limitingNs = usualNs;
    /** Last round of the turn. */
    private long turnEnd;
    /** Turns that this member has given up since the last decision. */
    private int lostCount;

    private boolean hasLostTurn;
    /** When the turn has begun, or its latest certificate has arrived. */
    private long progressNs;

    private long turnNs;

    TurnTimer(final long nowNs) {
        progressNs = nowNs;
        turnNs = nowNs;
    }

    /** Returns the time without progress after which the turn ends. */
    long limitNs() {
        return Math.min(LONGEST_NS, USUAL_FACTOR * limitingNs << lostCount);
    }

    /** Returns whether a turn was given up since the last decision. */
    boolean hasLostTurn() {
        return hasLostTurn;
    }

    /** Notes that a quorum has given up a turn. The next one ends with a round. */
    void onTurn(final long nowNs, final long nextEnd) {
        hasLostTurn = true;
        turnNs = nowNs;
        onCertificate(nowNs, nextEnd);
    }

    /** Notes that a block has a certificate. The next round belongs to a turn that ends with a round. */
    void onCertificate(final long nowNs, final long nextEnd) {
        progressNs = nowNs;
        if (nextEnd != turnEnd) {
            turnEnd = nextEnd;
            limitingNs = Math.min(usualNs, 2 * limitingNs);
        }
    }

    /** Notes that a block is decided. */
    void onDecision() {
        lostCount = 0;
        hasLostTurn = false;
    }

    /** Notes how long a command has taken until its decision. */
    void onCommand(final long durationNs) {
        usualNs = Math.clamp(
                durationNs > usualNs ? usualNs * 5 / 4 : usualNs * 4 / 5, SHORTEST_NS / USUAL_FACTOR, USUAL_LIMIT_NS);
    }

    /** Notes that this member has given up a turn. */
    void onGiveUp(final long nowNs) {
        lostCount = Math.min(lostCount + 1, DOUBLE_LIMIT);
        progressNs = nowNs;
        turnNs = nowNs;
    }

    /** Returns whether half of the time without progress is over. The leader may lack the oldest undecided command. */
    boolean isSlow(final long nowNs, final long arrivedNs) {
        return nowNs - Math.max(progressNs, arrivedNs) >= limitNs() / 2;
    }

    /**
     * Returns whether the turn must end.
     *
     * @param nowNs     current time.
     * @param arrivedNs when the oldest undecided command has arrived.
     */
    boolean isOver(final long nowNs, final long arrivedNs) {
        final long limitNs = limitNs();
        return nowNs - Math.max(progressNs, arrivedNs) >= limitNs
                || nowNs - Math.max(turnNs, arrivedNs) >= COMMAND_FACTOR * limitNs;
    }
}
