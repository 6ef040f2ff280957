package io.venation.cli.internal.trial;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.venation.ledger.LedgerState;
import io.venation.merkle.InclusionProof;
import io.venation.merkle.MerkleHasher;
import io.venation.receipt.Digest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compares certified states of a log with four frames. */
final class CertificateChainTest {
    private final MerkleHasher hasher = MerkleHasher.blake3();
    private final Digest firstTwo = hasher.node(leaf(1), leaf(2));
    private final CertificateChain chain = new CertificateChain();

    private Digest leaf(final int frame) {
        return hasher.leaf(new byte[] {(byte) frame});
    }

    @Test
    void shouldFindAForkBetweenTwoHeights() {
        chain.add(new LedgerState(1, 1, 2, firstTwo, leaf(0), 0));
        chain.add(new InclusionProof(3, 4, List.of(leaf(3), firstTwo)));
        chain.add(new InclusionProof(0, 3, List.of(leaf(2), leaf(3))));
        assertNull(chain.conflict());
        chain.add(new LedgerState(1, 1, 3, hasher.node(firstTwo, leaf(9)), leaf(0), 0));
        assertEquals("two certificates have different logs at the heights 1 to 3", chain.conflict());
    }

    @Test
    void shouldFindTwoStatesOfOneLog() {
        chain.add(new LedgerState(1, 1, 2, firstTwo, leaf(0), 0));
        chain.add(new LedgerState(1, 1, 2, firstTwo, leaf(1), 0));
        assertEquals("two certificates have different states at height 2", chain.conflict());
    }
}
