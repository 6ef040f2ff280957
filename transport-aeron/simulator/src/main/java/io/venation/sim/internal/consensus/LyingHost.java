package io.venation.sim.internal.consensus;

import io.venation.consensus.internal.Ballot;
import io.venation.consensus.internal.Block;
import io.venation.consensus.internal.ConsensusClusters;
import io.venation.consensus.internal.ConsensusMessage.InEpoch;
import io.venation.consensus.internal.ConsensusMessage.Proposal;
import io.venation.consensus.internal.ConsensusMessage.Vote;
import io.venation.consensus.internal.ConsensusTypes;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.Host;
import io.venation.node.internal.HostDecorator;
import io.venation.node.internal.Message;
import io.venation.node.internal.Signer;
import io.venation.receipt.Digest;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Lets a member lie: it signs several votes in each round, and sends them to different members. For trials, which show that the others
 * notice it. One thread, that of the host.
 */
public final class LyingHost extends HostDecorator implements Signer {
    private final Supplier<List<Digest>> peers;
    private final BooleanSupplier lies;
    /** The last vote that this member has signed, or null. */
    private Statement vote;

    /**
     * Creates a host for {@link ConsensusClusters}.
     *
     * @param host  of an honest node.
     * @param peers returns the other members.
     * @param lies  returns whether the member lies now.
     */
    public LyingHost(final Host host, final Supplier<List<Digest>> peers, final BooleanSupplier lies) {
        super(host);
        this.peers = peers;
        this.lies = lies;
    }

    /** Returns a function that lets a member lie while a condition holds. It takes the member's host and its peers. */
    public static BiFunction<Host, Supplier<List<Digest>>, Host> whenever(final BooleanSupplier lies) {
        return (host, peers) -> new LyingHost(host, peers, lies);
    }

    @Override
    public Signer signer() {
        return this;
    }

    @Override
    public void sign(final Statement statement, final Consumer<Signature> onSigned) {
        if (statement.kind() == Statement.Kind.VOTE) {
            vote = statement;
        }
        super.signer().sign(statement, onSigned);
    }

    @Override
    public void verify(
            final Digest node,
            final Statement statement,
            final Signature signature,
            final Consumer<Boolean> onVerified) {
        super.signer().verify(node, statement, signature, onVerified);
    }

    private void sign(final Ballot ballot, final Consumer<Signature> onSigned) {
        super.signer()
                .sign(new Statement(vote.network(), vote.epoch(), vote.kind(), vote.slot(), ballot.hash()), onSigned);
    }

    @Override
    public void send(final Digest to, final Message message) {
        if (!lies.getAsBoolean()) {
            super.send(to, message);
            return;
        }
        final List<Digest> others = peers.get();
        switch (message) {
            case InEpoch(final Digest epoch, final Vote honest) -> {
                super.send(to, message);
                for (final Digest peer : others) {
                    if (!peer.equals(to)) {
                        final Ballot ballot = honest.ballot();
                        final Ballot other = new Ballot(ballot.round(), peer, ballot.parentRound(), ballot.decided());
                        sign(other, signature -> super.send(peer, new InEpoch(epoch, new Vote(other, signature))));
                    }
                }
            }
            case InEpoch(final Digest epoch, final Proposal honest)
            when to.equals(others.getFirst()) -> {
                final Block block = honest.block();
                final Block other =
                        new Block(block.round(), block.timeMs() + 1, block.parent(), block.timeouts(), block.frames());
                final Digest id = ConsensusTypes.hash(epoch, ConsensusTypes.toBytes(other));
                sign(
                        Ballot.of(other, id),
                        signature -> super.send(to, new InEpoch(epoch, new Proposal(other, signature))));
            }
            default -> super.send(to, message);
        }
    }
}
