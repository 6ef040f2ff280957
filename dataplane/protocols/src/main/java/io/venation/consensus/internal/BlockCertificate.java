package io.venation.consensus.internal;

import io.venation.node.Certificate;
import java.util.List;

/**
 * Proves that a quorum has voted for a block. {@link Committee} checks it.
 *
 * @param ballot that all have signed.
 * @param votes  their signatures.
 */
public record BlockCertificate(Ballot ballot, List<Certificate.Vote> votes) {
    public BlockCertificate {
        votes = List.copyOf(votes);
    }

    public long round() {
        return ballot.round();
    }
}
