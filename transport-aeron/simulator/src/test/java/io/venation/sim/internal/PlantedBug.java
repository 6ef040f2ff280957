package io.venation.sim.internal;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.venation.sim.Fault;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A mistake in a protocol, with the seed that found it.
 *
 * @param name    of the bug.
 * @param seed    of a run that fails only with the bug.
 * @param wrong   creates the scenario with the bug.
 * @param correct creates the scenario without it.
 */
public record PlantedBug(String name, long seed, Supplier<Scenario> wrong, Supplier<Scenario> correct) {
    private static final int SEED_LIMIT = 10_000;
    private static final Set<Fault> ALL = EnumSet.allOf(Fault.class);

    /** If the protocol or the simulator has changed, {@code -Dvenation.sim.search=true} finds new seeds. */
    public void assertFound() {
        final Simulation simulation = new Simulation(wrong);
        long found = seed;
        if (Boolean.getBoolean("venation.sim.search")
                && simulation.run(found, ALL, null).failure() == null) {
            found = 0;
            while (found < SEED_LIMIT && simulation.run(found, ALL, null).failure() == null) {
                found++;
            }
            System.out.println(name + ": seed " + found);
        }
        assertNotNull(simulation.run(found, ALL, null).failure(), "the bug has another seed now");
        assertNull(new Simulation(correct).run(found, ALL, null).failure(), "without the bug");
    }
}
