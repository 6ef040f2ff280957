package io.venation.host.internal.byzantine;

import io.venation.consensus.internal.Committee;
import io.venation.consensus.internal.ConsensusClusters;
import io.venation.consensus.internal.ConsensusCodec;
import io.venation.consensus.internal.Evidence;
import io.venation.host.internal.Equivocation;
import io.venation.host.internal.cluster.EpochClusters;
import io.venation.host.internal.runtime.NodeFiles;
import io.venation.host.internal.runtime.ProtocolHost;
import io.venation.ledger.Epoch;
import io.venation.ledger.internal.LedgerNode;
import io.venation.node.Certificate;
import io.venation.node.Statement;
import io.venation.node.internal.Host;
import io.venation.node.internal.Message;
import io.venation.receipt.Digest;
import java.io.IOException;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Orders the commands of the epochs whose members do not trust each other, and keeps the evidence against them. It passes the other epochs to
 * Aeron Cluster. The thread of the ledger, except for {@link #lies} and {@link #close}.
 */
public final class ByzantineMember implements AutoCloseable {
    private static final String CONSENSUS = "consensus";

    private final NodeFiles directory;
    private final Digest ledger;
    private final Supplier<LedgerNode> node;
    private final ProvenLies lies;
    private final ProtocolHost host;
    private final ConsensusClusters consensus;

    /**
     * Creates a member that does not vote yet.
     *
     * @param ledger id of the ledger.
     * @param output sends a message of the ledger to another node.
     */
    public ByzantineMember(
            final ProtocolHost.Node parts,
            final Digest ledger,
            final BiConsumer<Digest, byte[]> output,
            final EpochClusters clusters,
            final Supplier<LedgerNode> node,
            final ProvenLies lies,
            final CertificateFiles certificates) {
        directory = parts.directory();
        this.ledger = ledger;
        this.node = node;
        this.lies = lies;
        host = new ProtocolHost(parts, CONSENSUS, new ConsensusCodec(), output);
        final Host voter = new VotingHost(host, directory, ledger, parts.errors());
        consensus = new ConsensusClusters(
                Equivocation.hostOf(voter, clusters::others),
                clusters,
                node,
                Committee.TURN_LENGTH,
                lies::add,
                certificates::add);
    }

    public ConsensusClusters consensus() {
        return consensus;
    }

    /** Reads the durable state of the run before, or null. Fails if this node has voted, and has lost that state. */
    public Message readVotes() throws IOException {
        final Message consensusState = host.state();
        if (consensusState == null && directory.hasVoted(ledger)) {
            throw new IOException(directory.stateFile(CONSENSUS)
                    + ": is missing or empty, so this node has lost its votes, and could contradict them. Give it a new key: venation keys rotate"
                    + directory.keys().option() + ". Then join again: venation node start --join FILE");
        }
        return consensusState;
    }

    /** Stores the valid evidence that the ledger contains. */
    public void collectEvidence() {
        node.get().lies().forEach((liar, evidence) -> {
            // the members of a named ledger could invent evidence against any node
            if (!lies.isKnown(liar) && liar.equals(consensus.liar(evidence, this::counts))) {
                lies.add(Evidence.parse(evidence));
            }
        });
    }

    /** Returns whether a signature can be evidence. Members that trust each other can make an honest one sign two states. */
    private boolean counts(final Certificate signed) {
        final Statement statement = signed.statement();
        return statement.network().equals(ledger)
                && (statement.kind() != Statement.Kind.LEDGER
                        || node.get().history().trustIn(statement.epoch()) == Epoch.Trust.NOBODY)
                && signed.isValid();
    }

    /** Returns what other members have done to deceive this one, and the files that prove it. */
    public Map<Digest, String> lies() {
        return lies.all();
    }

    @Override
    public void close() {
        host.close();
    }
}
