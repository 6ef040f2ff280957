package io.venation.security.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.transfer.Turns;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.Test;

final class CarrierWatchTest {
    private static final CompletableFuture<Integer> RELEASE = new CompletableFuture<>();

    /** Each virtual thread that needs this class keeps its carrier until the release. */
    private static final class Awaited {
        static final int VALUE = RELEASE.join();
    }

    @Test
    void shouldRunAThreadForWhichAllCarriersWait() throws Exception {
        final VirtualThreadSchedulerMXBean scheduler =
                ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        final int configured = scheduler.getParallelism();
        final List<Thread> waiting = Stream.generate(
                        () -> Thread.startVirtualThread(() -> assertEquals(1, Awaited.VALUE)))
                .limit(scheduler.getPoolSize() + 3L * configured)
                .toList();
        try {
            Turns.until(() -> scheduler.getMountedVirtualThreadCount() >= configured);
            Thread.startVirtualThread(() -> RELEASE.complete(1));
            for (int i = 0; i < 20 && !RELEASE.isDone(); i++) {
                CarrierWatch.check(Duration.ofMillis(50));
            }
            assertEquals(1, RELEASE.getNow(0));
        } finally {
            RELEASE.complete(1);
        }
        Turns.until(() -> waiting.stream().noneMatch(Thread::isAlive) && scheduler.getParallelism() == configured);
    }
}
