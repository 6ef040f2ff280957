package io.venation.consensus;

import io.venation.node.Certificate;
import java.util.List;

/**
 * Proves that a quorum has voted for a block. {@link Committee} checks it.
 *
 * @param ballot that all have signed.
 * @param votes  their signatures.
 */
record BlockCertificate(Ballot ballot, List<Certificate.Vote> votes) {
    BlockCertificate {
        votes = List.copyOf(votes);
    }

    long round() {
        return ballot.round();
    }
}
