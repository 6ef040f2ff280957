package io.venation.consensus.internal;

import io.venation.receipt.Digest;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;

/**
 * The 3f + 1 members of an epoch, of which f may lie. Immutable. Tests plant bugs in subclasses.
 *
 * <pre>
 *   round    1 … 1,000     1,001 … 2,000     2,001 …
 *   leader   member 1      member 2          member 3        each has a turn
 * </pre>
 */
public class Committee {
    /** Rounds of a turn. */
    public static final int TURN_LENGTH = 1_000;

    private final Scope scope;
    private final List<Digest> members;
    private final int turnLength;

    /**
     * Creates a committee.
     *
     * @param scope      the epoch.
     * @param members    4, 7, 10 or 13 nodes.
     * @param turnLength {@link #TURN_LENGTH}. Simulations use shorter turns.
     */
    public Committee(final Scope scope, final List<Digest> members, final int turnLength) {
        if (members.size() < 4 || members.size() % 3 != 1 || members.size() > ConsensusTypes.VOTE_LIMIT) {
            throw new IllegalArgumentException("members.size()=" + members.size() + ": must be 4, 7, 10 or 13");
        }
        this.scope = scope;
        this.members = List.copyOf(members);
        this.turnLength = turnLength;
    }

    /** Returns the epoch. */
    public Scope scope() {
        return scope;
    }

    /** Returns the members. */
    public List<Digest> members() {
        return members;
    }

    /** Returns f: how many members may lie. */
    public int faultLimit() {
        return (members.size() - 1) / 3;
    }

    /** Returns how many members must vote: 2f + 1, so that two quorums have an honest member in common. */
    public int quorum() {
        return members.size() - faultLimit();
    }

    /** Returns whether the signers of a certificate are a quorum. */
    boolean isQuorum(final Collection<Digest> signers) {
        return members.containsAll(signers)
                && new HashSet<>(signers).size() == signers.size()
                && signers.size() >= quorum();
    }

    /** Returns the block that a certificate decides, or {@link Ballot#NONE}. Tests plant bugs here. */
    Digest decided(final Ballot ballot) {
        return ballot.decided();
    }

    /** Returns the member that proposes the block of a round ≥ 1. */
    Digest leader(final long round) {
        return members.get((int) ((round - 1) / turnLength % members.size()));
    }

    /** Returns the last round of the turn that contains a round. */
    long endOfTurn(final long round) {
        return ((round - 1) / turnLength + 1) * turnLength;
    }

    /** Returns the position before the first block. */
    DecidedBlock start() {
        return new DecidedBlock(0, scope.id(), 0);
    }

    /** Returns the certificate that the first block contains. It has no signatures. */
    public BlockCertificate startCertificate() {
        return new BlockCertificate(new Ballot(0, scope.id(), 0, Ballot.NONE), List.of());
    }
}
