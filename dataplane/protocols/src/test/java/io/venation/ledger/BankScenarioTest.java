package io.venation.ledger;

import io.venation.sim.ScenarioContract;

final class BankScenarioTest extends ScenarioContract {
    BankScenarioTest() {
        super(BankScenario::new, 12, 10);
    }
}
