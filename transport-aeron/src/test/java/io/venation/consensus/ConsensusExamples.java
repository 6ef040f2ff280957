package io.venation.consensus;

import io.venation.ledger.Epoch;
import io.venation.receipt.Digest;
import java.util.List;

/** Makes the first block of an epoch, which WIRE.md shows. */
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
}
