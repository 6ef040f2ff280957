package io.venation.sim.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.venation.sim.Fault;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each scenario keeps its guarantees under all faults. A seed always leads to the same run. */
public abstract class ScenarioContract {
    private final Simulation simulation;
    private final int seedCount;
    private final int repeatInterval;

    /**
     * Creates the tests of a scenario.
     *
     * @param scenario       creates it for each run.
     * @param seedCount      number of fixed seeds. The quick test runs a twentieth of them, and the slow one as many new seeds.
     *                       {@code venation.sim.seeds} replaces this number and that of the new seeds.
     * @param repeatInterval the seeds that are multiples of it run twice; 1 for all.
     */
    protected ScenarioContract(final Supplier<Scenario> scenario, final int seedCount, final int repeatInterval) {
        simulation = new Simulation(scenario);
        this.seedCount = Integer.getInteger("venation.sim.seeds", seedCount);
        this.repeatInterval = repeatInterval;
    }

    /** Uses all cores. */
    private void run(final LongStream seeds) {
        seeds.boxed()
                .gather(Gatherers.mapConcurrent(4 * Runtime.getRuntime().availableProcessors(), this::results))
                .forEach(results -> {
                    final Simulation.Result first = results.getFirst();
                    assertNull(first.failure(), () -> simulation.reduce(first).toString());
                    assertEquals(first, results.getLast(), "the run does not repeat");
                });
    }

    private List<Simulation.Result> results(final long seed) {
        return Stream.generate(() -> simulation.run(seed, EnumSet.allOf(Fault.class), null))
                .limit(seed % repeatInterval == 0 ? 2 : 1)
                .toList();
    }

    @Test
    void shouldKeepItsGuaranteesAfterAnyFaults() {
        run(LongStream.range(0, quickSeedCount()));
    }

    @Test
    @Tag("long")
    void shouldKeepItsGuaranteesWithFurtherSeeds() {
        run(LongStream.range(quickSeedCount(), seedCount));
    }

    private int quickSeedCount() {
        return Math.ceilDiv(seedCount, 20);
    }

    /** The message of a failure contains the seed. */
    @Test
    @Tag("nightly")
    void shouldKeepItsGuaranteesWithNewSeeds() {
        run(new SplittableRandom().longs(Integer.getInteger("venation.sim.seeds", quickSeedCount())));
    }
}
