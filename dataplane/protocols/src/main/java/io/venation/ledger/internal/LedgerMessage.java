package io.venation.ledger.internal;

import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.EpochProof;
import io.venation.ledger.LedgerState;
import io.venation.ledger.Recovery;
import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.internal.Message;
import io.venation.receipt.Digest;
import java.util.List;

/** The messages of the {@link LedgerProtocol}. */
public sealed interface LedgerMessage extends Message {
    /** Contains the signature of the sender, which is a member. */
    record Vote(LedgerState state, Signature signature) implements LedgerMessage {}

    /** Contains a certified state. */
    record Head(LedgerState state, List<Certificate.Vote> votes) implements LedgerMessage {
        /** Returns the state with which an epoch has begun. */
        static Head of(final EpochProof proof) {
            return new Head(proof.state(), proof.certificate().signatures());
        }

        /** Returns the signatures as a certificate, which the message does not contain. */
        Certificate certificate(final Digest network) {
            return new Certificate(state.statement(network), votes);
        }

        public Head {
            votes = List.copyOf(votes);
            if (votes.size() > Epoch.STRANGER_LIMIT
                    || votes.stream().map(Certificate.Vote::node).distinct().count() < votes.size()) {
                throw new IllegalArgumentException("votes=" + votes + ": must be those of 1 to 13 different members");
            }
        }
    }

    /** Requests the next known proof with which an epoch after this one has begun. */
    record WantProof(long epoch) implements LedgerMessage {}

    /** Contains the proof with which an epoch has begun. */
    record Proof(EpochProof proof) implements LedgerMessage {}

    /** Contains a recovery that only the sender has confirmed. */
    record Confirm(Recovery recovery) implements LedgerMessage {}

    /**
     * The durable state: the proofs of {@link EpochHistory}, the latest state whose frames are durable too, and the root of the
     * {@link ProvisionalWrites}. The last two can be null.
     */
    record History(List<EpochProof> proofs, Head copy, Digest branch) implements LedgerMessage {
        public History {
            proofs = List.copyOf(proofs);
        }
    }
}
