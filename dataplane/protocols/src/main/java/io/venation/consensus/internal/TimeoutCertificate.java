package io.venation.consensus.internal;

import io.venation.node.Signature;
import io.venation.receipt.Digest;
import java.util.List;

/**
 * Proves that a quorum has given up all rounds up to one, so that the next leader can continue.
 *
 * @param round    the last one.
 * @param timeouts signatures of distinct members.
 */
public record TimeoutCertificate(long round, List<Timeout> timeouts) {
    /**
     * The signature of a member.
     *
     * @param node           the member.
     * @param certifiedRound round of the highest certificate that it knew.
     * @param signature      of both rounds.
     */
    record Timeout(Digest node, long certifiedRound, Signature signature) {}

    public TimeoutCertificate {
        timeouts = List.copyOf(timeouts);
    }

    /** Returns the round of the highest certificate that any of the members knew. */
    long certifiedRound() {
        return timeouts.stream().mapToLong(Timeout::certifiedRound).max().orElse(0);
    }
}
