package io.venation.link.internal.sim;

import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;

/** Runs links with faults, and finds the faults that break them. Any thread. */
public final class LinkSimulation {
    private static final long FAULTY_MS = 25_000;
    private static final long HEALED_LIMIT_MS = 240_000;

    /**
     * The result of one run.
     *
     * @param seed         of the run.
     * @param faults       that could happen.
     * @param failure      what went wrong, with its time; null if nothing.
     * @param messageCount messages that the writers have accepted.
     * @param digest       hash over the times and lengths of all that the sites have sent.
     */
    public record Result(long seed, Set<LinkFault> faults, String failure, long messageCount, long digest) {}

    private LinkSimulation() {}

    /** Runs a seed with faults, then without, until all sites have the same stream. The trace can be null. */
    public static Result run(final long seed, final Set<LinkFault> faults, final Consumer<String> trace) {
        try (LinkWorld world = new LinkWorld(seed, faults, trace)) {
            try {
                run(world);
            } catch (final RuntimeException | AssertionError e) {
                world.fail(e);
            }
            return new Result(seed, faults, world.failure(), world.messages.count(), world.network.digest());
        }
    }

    private static void run(final LinkWorld world) {
        final Operator operator = new Operator(world);
        final Faults faults = new Faults(world, operator);
        final Users users = new Users(world);
        final Fleet fleet = new Fleet(world, operator, users);
        while (world.failure() == null && world.nowMs() < FAULTY_MS) {
            faults.step();
            fleet.step();
            operator.step();
            users.step();
            world.secondStream.step();
            world.step();
        }
        faults.end();
        fleet.end();
        heal(world, operator, fleet, users, FAULTY_MS);
        if (world.failure() == null && QuietPeriod.hasAge(operator.original())) {
            final QuietPeriod quiet = new QuietPeriod(world, operator.original());
            operator.beginHealing(QuietPeriod.LIMIT_MS);
            while (world.failure() == null && !quiet.isOver()) {
                operator.step();
                world.step();
            }
            heal(world, operator, fleet, users, world.nowMs());
        }
    }

    /** Continues until a new message has reached all sites. */
    private static void heal(
            final LinkWorld world, final Operator operator, final Fleet fleet, final Users users, final long startMs) {
        operator.beginHealing(0);
        users.finish();
        while (world.failure() == null && !users.isFinished(operator.original())) {
            if (world.nowMs() > startMs + HEALED_LIMIT_MS) {
                world.fail(users.missing() + ", " + HEALED_LIMIT_MS / 1_000 + " s after all faults have ended");
            }
            fleet.heal();
            operator.step();
            world.step();
        }
    }

    /** Runs the seed of a failure again without each kind of fault. Returns a failed run that needs all its kinds. */
    public static Result reduce(final Result failed) {
        Result smallest = failed;
        for (final LinkFault kind : failed.faults()) {
            final Set<LinkFault> fewer = EnumSet.copyOf(smallest.faults());
            fewer.remove(kind);
            final Result result = run(failed.seed(), fewer, null);
            smallest = result.failure() == null ? smallest : result;
        }
        return smallest;
    }
}
