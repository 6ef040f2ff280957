package io.venation.host.internal.ledger;

import io.venation.ledger.CertifiedMap;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.LedgerState;
import io.venation.ledger.StateProof;
import io.venation.ledger.internal.Beacon;
import io.venation.ledger.internal.LedgerDefinition;
import io.venation.node.Certificate;
import io.venation.receipt.Digest;
import java.util.List;
import java.util.function.Consumer;

/** Reads the certified states of a ledger, with their proofs and frames. Thread-safe. */
public final class LedgerStates {
    private final LedgerReplica replica;
    private final EpochHistory founding;
    private final LedgerFrames frames;
    /** See {@link #definitions}: the last result, and the state that contains it. */
    private volatile List<LedgerDefinition> definitions = List.of();

    private LedgerState definitionsState;

    LedgerStates(final LedgerReplica replica, final EpochHistory founding, final LedgerFrames frames) {
        this.replica = replica;
        this.founding = founding;
        this.frames = frames;
    }

    /** Returns the latest state that a majority has signed, or null. */
    public LedgerState state() {
        return replica.call(replica.node()::state);
    }

    /** Returns the latest state that this node can read without others, or null. */
    public LedgerState localState() {
        return replica.call(replica.node()::localState);
    }

    /** Returns whether {@link #localState} is the latest state that a majority has signed, as far as this node knows. */
    public boolean hasLatestState() {
        return replica.call(() -> replica.node().state() != null
                && replica.node().state().equals(replica.node().localState()));
    }

    /** Returns {@link #localState} with its proof. If there is none yet, returns {@link #state} with its proof, or null. */
    public StateProof proof() {
        return replica.call(() -> {
            if (replica.node().localState() != null) {
                return proof(replica.node().localState(), replica.node().localCertificate());
            }
            return replica.node().state() == null
                    ? null
                    : proof(replica.node().state(), replica.node().certificate());
        });
    }

    /** Returns the state that a receipt contains, with its proof. */
    StateProof proof(final CommitReceipt receipt) {
        return replica.call(() -> proof(receipt.state(), receipt.certificate()));
    }

    private StateProof proof(final LedgerState state, final Certificate certificate) {
        return new StateProof(
                founding.latest(), founding.nonce(), replica.node().history().changes(state), state, certificate);
    }

    /** Opens the map of a state for the calling thread. */
    public CertifiedMap map(final LedgerState state) {
        return new CertifiedMap(state, this::frame);
    }

    /** Returns a frame of a state. If this node does not have it, asks others. Returns null if no node has it. */
    public byte[] frame(final Digest digest) {
        return frames.frame(digest);
    }

    /** Does the same without other nodes. */
    public byte[] ownFrame(final Digest digest) {
        return frames.own(digest);
    }

    /** Returns the named ledgers at the last {@link #readDefinitions}, in the order of their creation. */
    List<LedgerDefinition> definitions() {
        return definitions;
    }

    /** Reads the named ledgers from {@link #localState}. An older state counts only if a recovery has lost the last one. */
    void readDefinitions() {
        replica.call(() -> {
            final LedgerState state = replica.node().localState();
            if (state != null
                    && (state.isAfter(definitionsState)
                            || replica.node().history().signers(definitionsState) == null)) {
                definitions = LedgerDefinition.all(replica.store(), state);
                definitionsState = state;
            }
            return true;
        });
    }

    /** Passes the valid beacons to a receiver, which runs on the thread of the ledger. */
    public void readBeacons(final Consumer<List<Beacon>> then) {
        replica.thread()
                .run(() -> then.accept(
                        replica.node().localState() == null
                                ? List.of()
                                : Beacon.of(replica.store(), replica.node().localState())));
    }
}
