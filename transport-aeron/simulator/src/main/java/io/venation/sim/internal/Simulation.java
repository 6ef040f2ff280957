package io.venation.sim.internal;

import io.venation.sim.Fault;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Runs scenarios, and finds the faults that break them. */
public final class Simulation {
    private static final long STEP_MS = 500;
    private static final long FAULTY_MS = 60_000;
    private static final long HEALED_LIMIT_MS = 120_000;
    /** The last one of so many seeds uses real messages and signatures. */
    private static final int REAL_INTERVAL = 100;
    /**
     * Seeds between two full garbage collections. Only a collection frees the native memory of finished runs. They use little heap, so the
     * JVM would otherwise keep gigabytes of this memory.
     */
    private static final int COLLECTION_INTERVAL = 128;

    private final Supplier<Scenario> scenarios;

    /**
     * The result of one run.
     *
     * @param seed         of the run.
     * @param faults       that could happen.
     * @param failure      what went wrong, with its time; null if nothing.
     * @param messageCount messages that the nodes have sent.
     * @param digest       hash over all deliveries.
     */
    public record Result(long seed, Set<Fault> faults, String failure, long messageCount, long digest) {}

    /**
     * Creates a simulation.
     *
     * @param scenarios returns a new instance for each run.
     */
    public Simulation(final Supplier<Scenario> scenarios) {
        this.scenarios = scenarios;
    }

    /**
     * Runs a seed: one virtual minute with faults, then without, until all work is done.
     *
     * @param seed   determines the run.
     * @param faults that can happen, if the scenario allows them.
     * @param trace  receives a line for each event; null for none.
     * @return the result.
     */
    public Result run(final long seed, final Set<Fault> faults, final Consumer<String> trace) {
        if (Math.floorMod(seed, COLLECTION_INTERVAL) == COLLECTION_INTERVAL - 1) {
            System.gc();
        }
        try (Scenario scenario = scenarios.get()) {
            final boolean isReal = Math.floorMod(seed, REAL_INTERVAL) == REAL_INTERVAL - 1;
            final Set<Fault> possible = new HashSet<>(faults);
            possible.retainAll(scenario.faults());
            final World world = new World(seed, possible, trace, isReal ? scenario.codec() : null);
            String failure;
            try {
                failure = failure(world, scenario);
            } catch (final RuntimeException e) {
                failure = e + " at "
                        + Arrays.stream(e.getStackTrace()).findFirst().orElse(null); // the JVM can omit the trace
            }
            return new Result(
                    seed,
                    faults,
                    failure == null ? null : "after %,d ms: %s".formatted(world.nanoTime() / 1_000_000, failure),
                    world.messageCount(),
                    world.digest());
        }
    }

    private static String failure(final World world, final Scenario scenario) {
        scenario.start(world);
        String failure = null;
        for (long timeMs = 0; timeMs < FAULTY_MS && failure == null; timeMs += STEP_MS) {
            failure = step(world, scenario);
        }
        world.heal();
        String missing = null;
        for (long timeMs = 0; timeMs < HEALED_LIMIT_MS && failure == null; timeMs += STEP_MS) {
            failure = step(world, scenario);
            missing = scenario.missing(world);
            if (missing == null) {
                break;
            }
        }
        return failure == null && missing != null
                ? missing + ", " + HEALED_LIMIT_MS / 1_000 + " s after all faults have ended"
                : failure;
    }

    /** Lets some time pass. Returns the first problem, or null. */
    private static String step(final World world, final Scenario scenario) {
        world.run(STEP_MS);
        return world.violation() == null ? scenario.violation(world) : world.violation();
    }

    /**
     * Finds out which faults a failure needs. Runs its seed with all sets of fewer kinds of faults, the smallest sets first.
     *
     * @param failed result of a run that has failed.
     * @return the result of the first run that fails too, or else the argument.
     */
    public Result reduce(final Result failed) {
        final List<Fault> kinds = failed.faults().stream().sorted().toList();
        for (int size = 0; size < kinds.size(); size++) {
            for (int bits = 0; bits < 1 << kinds.size(); bits++) {
                if (Integer.bitCount(bits) == size) {
                    final Result result = run(failed.seed(), select(kinds, bits), null);
                    if (result.failure() != null) {
                        return result;
                    }
                }
            }
        }
        return failed;
    }

    private static Set<Fault> select(final List<Fault> kinds, final int bits) {
        final Set<Fault> selected = EnumSet.noneOf(Fault.class);
        IntStream.range(0, kinds.size()).filter(i -> (bits >> i & 1) == 1).forEach(i -> selected.add(kinds.get(i)));
        return selected;
    }
}
