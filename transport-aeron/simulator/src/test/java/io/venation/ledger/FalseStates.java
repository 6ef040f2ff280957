package io.venation.ledger;

import io.venation.ledger.internal.LedgerMessage;
import io.venation.node.internal.Message;
import io.venation.receipt.Digest;
import io.venation.sim.internal.World;
import java.util.ArrayList;
import java.util.List;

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

    /** Returns whether a message confirms a recovery. */
    public static boolean isConfirmation(final Message message) {
        return message instanceof LedgerMessage.Confirm;
    }

    /** Returns a message with the recovery that a member has confirmed, and with the confirmations of liars. */
    public static Message recovery(final World world, final Message confirmation, final Digest... liars) {
        final Recovery honest = ((LedgerMessage.Confirm) confirmation).recovery();
        final List<Recovery.Confirmation> all = new ArrayList<>(honest.confirmations());
        for (final Digest liar : liars) {
            all.add(new Recovery.Confirmation(
                    Long.MAX_VALUE,
                    world.sign(
                            liar,
                            Recovery.statement(honest.network(), honest.state(), honest.next(), Long.MAX_VALUE))));
        }
        return new LedgerMessage.Proof(
                new Recovery(honest.state(), honest.certificate(), honest.next(), honest.signature(), all));
    }

    /** Returns the content of such a message. */
    public static EpochProof proofOf(final Message message) {
        return ((LedgerMessage.Proof) message).proof();
    }
}
