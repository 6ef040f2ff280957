package io.venation.ledger;

import io.venation.hashing.Kernels;
import io.venation.merkle.InclusionProof;
import io.venation.merkle.MerkleHasher;
import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.receipt.Digest;
import java.util.List;
import java.util.function.Function;

/** Invents valid receipts of the first epoch, as a hostile founder can do at any time. */
record FounderReceipts(Digest network, Function<Statement, Certificate.Vote> founder) {
    CommitReceipt of(final CommandResult applied) {
        final MerkleHasher hasher = MerkleHasher.blake3();
        final Digest commandsRoot = hasher.leaf(applied.toBytes());
        final LedgerState state =
                new LedgerState(1, 1, 1, CommitReceipt.frameLeaf(hasher, network, commandsRoot), network, 0);
        final InclusionProof only = new InclusionProof(0, 1, List.of());
        final Statement statement = state.statement(network);
        return new CommitReceipt(
                applied,
                only,
                commandsRoot,
                network,
                only,
                state,
                new Certificate(statement, List.of(founder.apply(statement))));
    }

    CommitReceipt handOver(final Epoch next) {
        final LogFrame frame = new LogFrame(Kernels.select());
        frame.seal(new LogCommand.Close(next.attempt(), Signature.NONE));
        return of(new CommandResult(0, 0, 1, 0, frame.payload(), next.toBytes()));
    }
}
