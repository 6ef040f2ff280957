package io.venation.consensus;

import io.venation.ledger.Epoch;

/** The members do not trust each other. */
final class ReceiptConsensusContractTest extends SimulatedLedgerContract {
    ReceiptConsensusContractTest() {
        super(Epoch.Trust.NOBODY);
    }
}
