package io.venation.consensus.internal;

/**
 * Decides whether this member may vote for a block, or give up rounds. With an error here or in {@link Committee}, two members could
 * decide different blocks. {@code docs/internals/consensus.md} has the reason for each rule.
 *
 * <pre>
 *   vote       round > lastRound, and the block {@link #isAllowed follows the highest certificate}
 *   give up    round ≥ lastRound, and the highest known certificate is not below lockedRound
 * </pre>
 *
 * <p>If a method returns true, the new state must be durable before a signature leaves this node. One thread. Tests plant bugs
 * in subclasses.
 */
public class SafetyRules {
    /**
     * The durable part.
     *
     * @param lastRound   this member takes no part in earlier rounds, and has voted in this one or given it up.
     * @param lockedRound the highest certified round of a parent for whose child this member has voted.
     * @param ballot      the last vote, or {@link Ballot#FIRST}. If it is requested again, send exactly this one.
     */
    public record State(long lastRound, long lockedRound, Ballot ballot) {}

    private State state = new State(0, 0, Ballot.FIRST);

    /** Creates the rules of a member that has never signed anything. */
    public SafetyRules() {}

    State state() {
        return state;
    }

    /** Continues after a restart. */
    void restore(final State durable) {
        state = durable;
    }

    /**
     * Returns whether the header of a block allows votes for it. The block must follow a certificate of the round before. Or a
     * quorum must have given up the rounds in between, and none of these members knew a higher certificate.
     */
    static boolean isAllowed(final Block block) {
        final long parentRound = block.parent().round();
        final TimeoutCertificate timeouts = block.timeouts();
        return timeouts == null
                ? block.round() == parentRound + 1
                : block.round() == timeouts.round() + 1
                        && parentRound < timeouts.round()
                        && parentRound >= timeouts.certifiedRound();
    }

    /** Returns whether this member takes no part in a round any more. */
    boolean isLate(final long round) {
        return round <= state.lastRound;
    }

    /** Calls {@link #isAllowed}. Tests and simulated liars replace this method. */
    protected boolean follows(final Block block) {
        return isAllowed(block);
    }

    /**
     * Votes for a block.
     *
     * @param block  with valid certificates.
     * @param ballot the vote.
     * @return false if this member must not vote.
     */
    boolean vote(final Block block, final Ballot ballot) {
        if (isLate(block.round()) || !follows(block)) {
            return false;
        }
        state = new State(
                block.round(), Math.max(state.lockedRound, block.parent().round()), ballot);
        return true;
    }

    /**
     * Gives up all rounds up to one.
     *
     * @param round          the last one.
     * @param certifiedRound round of the highest certificate that this member knows, and sends.
     * @return false if this member must not do so.
     */
    boolean giveUp(final long round, final long certifiedRound) {
        if (round < state.lastRound || certifiedRound < state.lockedRound) {
            return false;
        }
        state = new State(round, state.lockedRound, state.ballot);
        return true;
    }
}
