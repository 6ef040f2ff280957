package io.venation.ledger;

import io.venation.node.Message;
import io.venation.receipt.Digest;
import io.venation.sim.World;

/** Makes the votes of a lying member, for tests in other packages. */
public final class FalseStates {
    private FalseStates() {}

    /** Returns a vote for a state whose roots are invented. */
    public static Message vote(
            final World world, final Digest liar, final EpochHistory history, final long height, final Digest root) {
        final long epoch = history.latest().number();
        final LedgerState state = new LedgerState(epoch, epoch, height, root, root, 0);
        return new LedgerMessage.Vote(state, world.sign(liar, state.statement(history.network())));
    }
}
