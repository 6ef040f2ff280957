package io.venation.cli.internal.command.store;

import io.venation.store.GroupCommit;
import io.venation.store.MappedFrameStore;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Forces a store every 100 ms on a thread of its own while the caller fills it. The disk then writes while the caller
 * hashes frames. If a force fails, the next put or {@link #finish} throws the error.
 */
final class BackgroundForce implements AutoCloseable {
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long IDLE_MS = 10;

    private final MappedFrameStore store;
    private final AgentRunner runner;

    BackgroundForce(final MappedFrameStore store) {
        this.store = store;
        runner = new AgentRunner(
                new SleepingMillisIdleStrategy(IDLE_MS),
                error -> {}, // the store throws it at the next put or force
                null,
                new GroupCommit(store, SystemNanoClock.INSTANCE, INTERVAL_NS));
        AgentRunner.startOnThread(runner, Thread.ofPlatform().daemon().factory());
    }

    /** Stops the thread and forces the remaining frames. */
    void finish() {
        runner.close();
        store.force();
    }

    @Override
    public void close() {
        runner.close();
    }
}
