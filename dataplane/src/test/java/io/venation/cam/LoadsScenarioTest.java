package io.venation.cam;

import io.venation.sim.ScenarioContract;

final class LoadsScenarioTest extends ScenarioContract {
    LoadsScenarioTest() {
        super(LoadsScenario::new, 4, 10);
    }
}
