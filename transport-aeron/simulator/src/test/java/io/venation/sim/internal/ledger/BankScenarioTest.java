package io.venation.sim.internal.ledger;

import io.venation.sim.internal.ScenarioContract;

final class BankScenarioTest extends ScenarioContract {
    BankScenarioTest() {
        super(BankScenario::new, 12, 10);
    }
}
