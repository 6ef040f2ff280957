package io.venation.consensus;

import io.venation.ledger.Epoch;

/** The members trust each other. */
final class ModelLedgerContractTest extends SimulatedLedgerContract {
    ModelLedgerContractTest() {
        super(Epoch.Trust.MEMBERS);
    }
}
