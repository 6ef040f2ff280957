package io.venation.sim.internal.cam;

import static org.junit.jupiter.api.Assertions.assertNull;

import io.venation.sim.Fault;
import io.venation.sim.internal.ScenarioContract;
import io.venation.sim.internal.Simulation;
import java.util.EnumSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NetworkScenarioTest extends ScenarioContract {
    NetworkScenarioTest() {
        super(NetworkScenario::new, 6, 10);
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                4887755731217376621L, // a repair copies old marks after the last sweep
                -9055080312691128147L, // an upload is open during that sweep
                5862745789889370586L, // a node begins another sweep, and loses its disk
                -5350109602469930702L // a node begins another sweep, and crashes
            })
    void shouldFreeAllFramesThatWereGarbageDuringTwoSweeps(final long seed) {
        assertNull(new Simulation(NetworkScenario::new)
                .run(seed, EnumSet.allOf(Fault.class), null)
                .failure());
    }
}
