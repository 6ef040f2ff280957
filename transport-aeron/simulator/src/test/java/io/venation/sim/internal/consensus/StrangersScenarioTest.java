package io.venation.sim.internal.consensus;

import static org.junit.jupiter.api.Assertions.assertNull;

import io.venation.sim.Fault;
import io.venation.sim.internal.ScenarioContract;
import io.venation.sim.internal.Simulation;
import java.util.EnumSet;
import org.junit.jupiter.api.Test;

final class StrangersScenarioTest extends ScenarioContract {
    StrangersScenarioTest() {
        super(StrangersScenario::new, 10, 10);
    }

    /** With this seed, a liar sends a requested block in which a vote names another member than its key does. */
    @Test
    void shouldUseOnlyWhatTheIdOfABlockCovers() {
        assertNull(new Simulation(StrangersScenario::new)
                .run(3_518_718_591_371_362_709L, EnumSet.allOf(Fault.class), null)
                .failure());
    }

    @Test
    void shouldWorkWithEncodedMessagesAndRealSignatures() {
        assertNull(new Simulation(StrangersScenario::new)
                .run(99, EnumSet.allOf(Fault.class), null)
                .failure());
    }
}
