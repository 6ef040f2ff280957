package io.venation.sim.internal.ledger;

import static org.junit.jupiter.api.Assertions.assertNull;

import io.venation.sim.Fault;
import io.venation.sim.internal.ScenarioContract;
import io.venation.sim.internal.Simulation;
import java.util.EnumSet;
import org.junit.jupiter.api.Test;

final class CutScenarioTest extends ScenarioContract {
    CutScenarioTest() {
        super(CutScenario::new, 20, 5);
    }

    /** A node is too slow for a copy. Its member then begins to fetch a state, but the epoch ends before the state has arrived. */
    @Test
    void shouldCopyStatesAfterAMemberHasLeftAFetch() {
        assertNull(new Simulation(CutScenario::new)
                .run(5321558573511021628L, EnumSet.allOf(Fault.class), null)
                .failure());
    }
}
