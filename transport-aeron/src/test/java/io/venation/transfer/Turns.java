package io.venation.transfer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.Agent;

/** Drives agents on the test's own thread. */
public final class Turns {
    private static final long DEADLINE_NS = TimeUnit.SECONDS.toNanos(120); // for hundreds of syncs of a busy disk
    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(20);

    private Turns() {}

    /** Gives each agent a turn until the condition is true. Fails after a deadline. */
    public static void until(final BooleanSupplier condition, final Agent... agents) throws Exception {
        final long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - startNs > DEADLINE_NS) {
                throw new AssertionError("not reached within " + DEADLINE_NS + " ns");
            }
            if (Thread.interrupted()) { // by the timeout of the test
                throw new InterruptedException();
            }
            int work = 0;
            for (final Agent agent : agents) {
                work += agent.doWork();
            }
            if (work == 0) {
                LockSupport.parkNanos(PAUSE_NS);
            }
        }
    }

    /** Wraps an action as an agent. */
    public static Agent of(final Runnable turn) {
        return new Agent() {
            @Override
            public int doWork() {
                turn.run();
                return 0;
            }

            @Override
            public String roleName() {
                return "test";
            }
        };
    }
}
