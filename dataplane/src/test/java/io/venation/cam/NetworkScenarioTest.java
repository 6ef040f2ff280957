package io.venation.cam;

import static org.junit.jupiter.api.Assertions.assertNull;

import io.venation.sim.Fault;
import io.venation.sim.ScenarioContract;
import io.venation.sim.Simulation;
import java.util.EnumSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NetworkScenarioTest extends ScenarioContract {
    NetworkScenarioTest() {
        super(NetworkScenario::new, 6, 10);
    }

    /** With the first seed, a repair copies old marks after the last sweep. With the second, an upload is open during that sweep. */
    @ParameterizedTest
    @ValueSource(longs = {4887755731217376621L, -9055080312691128147L})
    void shouldFreeAllFramesThatWereGarbageDuringTwoSweeps(final long seed) {
        assertNull(new Simulation(NetworkScenario::new)
                .run(seed, EnumSet.allOf(Fault.class), null)
                .failure());
    }
}
