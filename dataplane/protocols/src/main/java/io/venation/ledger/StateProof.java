package io.venation.ledger;

import io.venation.internal.codec.ledger.StateProofDecoder;
import io.venation.internal.codec.ledger.StateProofEncoder;
import io.venation.node.Certificate;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Proves a state of the ledger, and its members, to anyone who knows the id of the network. Immutable.
 *
 * @param first       epoch of the ledger.
 * @param nonce       of the network.
 * @param changes     {@link EpochHistory#changes} of the members up to this state.
 * @param state       of the ledger.
 * @param certificate signatures of enough members.
 */
public record StateProof(
        Epoch first, Digest nonce, List<EpochProof> changes, LedgerState state, Certificate certificate) {
    /** Copies the list. */
    public StateProof {
        changes = List.copyOf(changes);
    }

    /**
     * Checks the proof.
     *
     * @return the changes of the members, with the id of the network.
     * @throws IllegalArgumentException if it proves nothing. The message is one line for the user.
     */
    public EpochHistory check() {
        EpochHistory history = new EpochHistory(first, nonce, Certificate::isValid);
        for (final EpochProof change : changes) {
            history = history.with(change);
        }
        if (!history.changes(state).equals(changes) || !history.isValid(state, certificate)) {
            throw new IllegalArgumentException("the members of the ledger have not signed this state");
        }
        return history;
    }

    /** Returns the encoded proof, for {@link #parse}. */
    public byte[] toBytes() {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final StateProofEncoder encoder = new StateProofEncoder().wrap(buffer, 0);
        NodeTypes.put(encoder.founder(), first.founder());
        NodeTypes.put(encoder.nonce(), nonce);
        state.write(encoder.state());
        final StateProofEncoder.SignaturesEncoder signatures =
                encoder.signaturesCount(certificate.signatures().size());
        certificate.signatures().forEach(vote -> NodeTypes.put(signatures.next().signature(), vote.signature()));
        final StateProofEncoder.ChangesEncoder group = encoder.changesCount(changes.size());
        for (final EpochProof change : changes) {
            final byte[] proof = change.toBytes();
            group.next().putProof(proof, 0, proof.length);
        }
        return first.appendTo(Arrays.copyOf(buffer.byteArray(), encoder.limit()));
    }

    /**
     * Decodes a proof without checking it.
     *
     * @param bytes from anywhere.
     * @return the proof.
     * @throws IllegalArgumentException if the bytes are not a proof.
     */
    public static StateProof parse(final byte... bytes) {
        try {
            final StateProofDecoder decoder = new StateProofDecoder()
                    .wrap(new UnsafeBuffer(bytes), 0, StateProofDecoder.BLOCK_LENGTH, StateProofDecoder.SCHEMA_VERSION);
            final Digest founder = NodeTypes.digest(decoder.founder());
            final Digest nonce = NodeTypes.digest(decoder.nonce());
            final LedgerState state = LedgerState.read(decoder.state());
            final List<Certificate.Vote> votes = new ArrayList<>();
            for (final StateProofDecoder.SignaturesDecoder entry : decoder.signatures()) {
                votes.add(NodeTypes.vote(entry.signature()));
            }
            final List<EpochProof> changes = new ArrayList<>();
            for (final StateProofDecoder.ChangesDecoder entry : decoder.changes()) {
                final byte[] proof = new byte[entry.proofLength()];
                entry.getProof(proof, 0, proof.length);
                changes.add(EpochProof.parse(proof));
            }
            final Epoch first = Epoch.parseAppended(founder, decoder.buffer(), decoder.limit());
            final Digest network = EpochHistory.network(first, nonce);
            return new StateProof(first, nonce, changes, state, new Certificate(state.statement(network), votes));
        } catch (final IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("the proof is cut off", e);
        }
    }
}
