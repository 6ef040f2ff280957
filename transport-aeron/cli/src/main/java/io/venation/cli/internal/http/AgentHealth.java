package io.venation.cli.internal.http;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/** Runs an agent, and tells other threads whether it still takes turns. A hanging disk can stop it. */
final class AgentHealth implements Agent {
    private static final long READY_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long LIVE_NS = TimeUnit.SECONDS.toNanos(60);

    private final Agent agent;
    private final NanoClock clock;
    private final AtomicLong turnNs;
    private volatile boolean isClosed;

    AgentHealth(final Agent agent, final NanoClock clock) {
        this.agent = agent;
        this.clock = clock;
        turnNs = new AtomicLong(clock.nanoTime());
    }

    boolean isReady() {
        return !isClosed && clock.nanoTime() - turnNs.get() < READY_NS;
    }

    boolean isLive() {
        return clock.nanoTime() - turnNs.get() < LIVE_NS;
    }

    @Override
    public void onStart() {
        agent.onStart();
    }

    @Override
    public int doWork() throws Exception {
        final int work = agent.doWork();
        turnNs.lazySet(clock.nanoTime());
        return work;
    }

    @Override
    public void onClose() {
        isClosed = true;
        agent.onClose();
    }

    @Override
    public String roleName() {
        return agent.roleName();
    }
}
