package io.venation.store;

import java.io.UncheckedIOException;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Forces a store at most once per interval if it has new data, for {@link Durability#GROUP}. The application owns the
 * thread. If this is the writer's own thread, puts wait for the disk. If it is another thread, they continue.
 */
public final class GroupCommit implements Agent {
    private final MappedFrameStore store;
    private final NanoClock clock;
    private final long intervalNs;
    private long lastForceNs;

    /**
     * Creates an agent for one store.
     *
     * @param store      the store to force.
     * @param clock      the current time.
     * @param intervalNs minimum time between the starts of two forces, in nanoseconds, ≥ 0.
     */
    public GroupCommit(final MappedFrameStore store, final NanoClock clock, final long intervalNs) {
        this.store = store;
        this.clock = clock;
        this.intervalNs = intervalNs;
        lastForceNs = clock.nanoTime() - intervalNs;
    }

    /**
     * Forces the store if the interval has passed or if the clock was set back.
     *
     * @return 1 if the store was forced, otherwise 0.
     * @throws UncheckedIOException if the disk fails. Threads that wait for a position get an error too.
     */
    @Override
    public int doWork() {
        final long nowNs = clock.nanoTime();
        final long elapsedNs = nowNs - lastForceNs;
        if (elapsedNs >= 0 && elapsedNs < intervalNs || store.durablePosition() == store.position()) {
            return 0;
        }
        lastForceNs = nowNs;
        store.force();
        return 1;
    }

    @Override
    public String roleName() {
        return "store-commit";
    }
}
