package io.venation.consensus;

import io.venation.consensus.internal.Ballot;
import io.venation.consensus.internal.Block;
import io.venation.consensus.internal.Committee;
import io.venation.consensus.internal.ConsensusMessage;
import io.venation.consensus.internal.ConsensusTypes;
import io.venation.consensus.internal.Scope;
import io.venation.ledger.Epoch;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.Message;
import io.venation.receipt.Digest;
import java.util.List;
import java.util.function.Function;

/** Makes the first block of an epoch and its messages, which docs/internals/protocols shows. */
public final class ConsensusExamples {
    private final Scope scope;
    private final Block block;

    /** Makes a block without frames. */
    public ConsensusExamples(final Digest network, final Epoch epoch, final long timeMs) {
        scope = new Scope(network, epoch.number(), Digest.of(epoch.toBytes()));
        final Committee committee = new Committee(scope, epoch.members(), Committee.TURN_LENGTH);
        block = new Block(1, timeMs, committee.startCertificate(), null, List.of());
    }

    /** Returns the encoded block. */
    public byte[] block() {
        return ConsensusTypes.toBytes(block);
    }

    /** Returns the statement of a vote for the block. */
    public byte[] vote() {
        return scope.statement(Ballot.of(block, block.id(scope))).toBytes();
    }

    /** Returns the proposal of the block, and the message with which a member gives up the first turn. */
    public List<Message> messages(final Function<Statement, Signature> signer) {
        final Signature vote = signer.apply(scope.statement(Ballot.of(block, block.id(scope))));
        final Signature timeout = signer.apply(scope.statement(Committee.TURN_LENGTH, 0));
        return List.of(
                new ConsensusMessage.InEpoch(scope.id(), new ConsensusMessage.Proposal(block, vote)),
                new ConsensusMessage.InEpoch(
                        scope.id(), new ConsensusMessage.GiveUp(Committee.TURN_LENGTH, 0, block.parent(), timeout)));
    }
}
