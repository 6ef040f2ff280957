package io.venation.sim.internal.cam;

import static org.junit.jupiter.api.Assertions.assertNull;

import io.venation.sim.internal.Simulation;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("nightly")
final class LoadsScenarioTest {
    /** The first seeds fail without a plan. In the last two, one small shard is too busy. */
    @ParameterizedTest
    @ValueSource(longs = {38, 42, 48, 146, 438})
    void shouldBalanceTheReads(final long seed) {
        assertNull(new Simulation(LoadsScenario::new).run(seed, Set.of(), null).failure());
    }
}
