package io.venation.ledger;

import io.venation.sim.ScenarioContract;

final class LedgerScenarioTest extends ScenarioContract {
    LedgerScenarioTest() {
        super(LedgerScenario::new, 300, 10);
    }
}
