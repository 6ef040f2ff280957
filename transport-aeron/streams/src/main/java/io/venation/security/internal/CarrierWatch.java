package io.venation.security.internal;

import io.venation.internal.Loops;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import jdk.management.VirtualThreadSchedulerMXBean;

/**
 * Ends a deadlock of the JDK's scheduler of virtual threads.
 *
 * <p>A virtual thread keeps its carrier while it waits for a class. The thread that loads the class can wait for a monitor that the JVM
 * has passed to another virtual thread. If a message makes all carriers wait for that class, this other thread never runs, and all
 * connections stop. The watch notices that no virtual thread starts, and adds carriers until one does.
 */
final class CarrierWatch {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    /** The watch counts intervals, so a pause of the whole process counts only once. */
    private static final int PATIENCE = 3;

    private static final int CARRIER_LIMIT = 4_096;
    private static final int TASK_LIMIT = 65_536;

    private CarrierWatch() {}

    /** Starts a thread that watches until the condition is true. */
    static void start(final BooleanSupplier isClosed) {
        Thread.ofPlatform().daemon().name("carrier-watch").start(Loops.lasting(() -> watch(isClosed)));
    }

    private static void watch(final BooleanSupplier isClosed) {
        try {
            for (Thread.sleep(INTERVAL); !isClosed.getAsBoolean(); Thread.sleep(INTERVAL)) {
                check(INTERVAL);
            }
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Synchronized, because all listeners of a process share the scheduler. Needs no class from the class path. */
    static synchronized void check(final Duration interval) throws InterruptedException {
        final Thread probe = Thread.startVirtualThread(() -> {});
        for (int i = 0; i < PATIENCE; i++) {
            if (probe.join(interval)) {
                return;
            }
        }
        final VirtualThreadSchedulerMXBean scheduler =
                ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        final int configured = scheduler.getParallelism();
        try {
            for (int count = 2 * Math.max(configured, scheduler.getPoolSize());
                    count <= CARRIER_LIMIT && probe.isAlive();
                    count *= 2) {
                scheduler.setParallelism(count);
                startCarrier(scheduler, probe);
                probe.join(interval);
            }
        } finally {
            scheduler.setParallelism(configured);
        }
    }

    /** The scheduler starts a carrier only for a task that finds its queue empty or full. */
    private static void startCarrier(final VirtualThreadSchedulerMXBean scheduler, final Thread probe) {
        final int before = scheduler.getPoolSize();
        for (int i = 0; i < TASK_LIMIT && probe.isAlive() && scheduler.getPoolSize() <= before; i++) {
            Thread.startVirtualThread(() -> {});
        }
    }
}
