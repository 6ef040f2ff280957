package io.venation.consensus.internal;

import io.venation.ledger.Epoch;
import io.venation.node.Statement;
import io.venation.receipt.Digest;
import java.util.List;

/**
 * Identifies an epoch, so that a signature proves nothing in another one.
 *
 * @param network id of the network.
 * @param epoch   its number.
 * @param id      hash of the epoch with its members, of which 192 bits count. Two attempts to begin an epoch have the same number, but
 *                different ids.
 */
public record Scope(Digest network, long epoch, Digest id) {
    /** Shortens the hash, because a slot also contains a round. */
    public Scope {
        id = new Digest(id.word0(), id.word1(), id.word2(), 0);
    }

    /** Returns the scope of an epoch of a ledger. */
    static Scope of(final Digest network, final Epoch epoch) {
        return new Scope(network, epoch.number(), Digest.of(epoch.toBytes()));
    }

    /** Returns the statement that a member signs to vote. A member votes once in a round. */
    public Statement statement(final Ballot ballot) {
        return new Statement(network, epoch, Statement.Kind.VOTE, slot(ballot.round()), ballot.hash());
    }

    /**
     * Returns the statement that a member signs to give up all rounds up to one.
     *
     * @param round          the last one.
     * @param certifiedRound round of the highest certificate that the member knows.
     */
    public Statement statement(final long round, final long certifiedRound) {
        return new Statement(network, epoch, Statement.Kind.TIMEOUT, slot(round), new Digest(certifiedRound, 0, 0, 0));
    }

    /** Returns the statement that a node signs to submit a frame of commands. */
    Statement statement(final Digest frame) {
        return new Statement(network, epoch, Statement.Kind.COMMANDS, id, frame);
    }

    /** Returns the same if a group of frames can share the signature. The slot then contains their number. */
    Statement statement(final Digest frame, final List<Digest> group) {
        return group.isEmpty()
                ? statement(frame)
                : new Statement(
                        network,
                        epoch,
                        Statement.Kind.COMMANDS,
                        new Digest(id.word0(), id.word1(), id.word2(), group.size()),
                        Digest.of(ConsensusTypes.toBytes(group)));
    }

    private Digest slot(final long round) {
        return new Digest(round, id.word0(), id.word1(), id.word2());
    }
}
