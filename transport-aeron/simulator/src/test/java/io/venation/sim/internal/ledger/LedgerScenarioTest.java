package io.venation.sim.internal.ledger;

import io.venation.sim.internal.ScenarioContract;

final class LedgerScenarioTest extends ScenarioContract {
    LedgerScenarioTest() {
        super(LedgerScenario::new, 300, 10);
    }
}
