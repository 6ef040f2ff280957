package io.venation.link.internal.aeron;

import io.aeron.Aeron;
import io.venation.aeron.internal.AgentGate;
import io.venation.aeron.internal.ClientGates;
import io.venation.aeron.internal.idle.DriverTurns;
import io.venation.aeron.internal.idle.Sleeper;
import io.venation.internal.CallGate;
import io.venation.link.internal.Turns;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Keeps the turns of an agent, the steps of other threads and its close apart. Only the close waits. Allocates nothing. */
public final class AgentTurns implements Turns {
    private final Aeron aeron;
    private final CallGate client;
    /** Null if the driver runs in another process. */
    private final DriverTurns driver;
    /** Is held until {@link #open}, and again from the close on. */
    private final AtomicBoolean isTaken = new AtomicBoolean(true);

    private AgentGate gate;
    /** The thread of the last turn, or null. */
    private volatile Sleeper agent;
    /** Whether a step has kept the agent from a turn. */
    private volatile boolean isTurnDue;

    public AgentTurns(final Aeron aeron) {
        this.aeron = aeron;
        client = ClientGates.of(aeron);
        driver = DriverTurns.of(aeron);
    }

    /** Admits turns and steps. The release runs after {@link #close}, as soon as none of them does. */
    public void open(final Runnable release) {
        gate = new AgentGate(aeron, () -> {
            while (!isTaken.compareAndSet(false, true)) {
                LockSupport.parkNanos(1);
            }
            release.run();
        });
        isTaken.set(false);
    }

    /** Begins a turn as {@link AgentGate#enter} does. It also returns false during a step, whose end then wakes the calling thread. */
    public boolean enter() {
        if (!gate.enter()) {
            return false;
        }
        agent = Sleeper.current();
        isTurnDue = true;
        if (!isTaken.compareAndSet(false, true)) {
            gate.leave();
            return false;
        }
        isTurnDue = false;
        return true;
    }

    public void leave() {
        isTaken.set(false);
        gate.leave();
    }

    @Override
    public void wake() {
        final Sleeper sleeper = agent;
        if (sleeper != null) {
            sleeper.wake();
        }
    }

    @Override
    public void standIn(final BooleanSupplier step) {
        boolean isDone = false;
        if (client.enter()) {
            try {
                isDone = isTaken.compareAndSet(false, true) && run(step);
            } finally {
                client.leave();
            }
        }
        if (!isDone || isTurnDue) {
            wake();
        }
    }

    private boolean run(final BooleanSupplier step) {
        final boolean isDone;
        try {
            isDone = step.getAsBoolean();
        } finally {
            isTaken.set(false);
        }
        if (driver != null) {
            driver.onWork(agent);
        }
        return isDone;
    }

    /** Idempotent. Any thread. */
    public void close() {
        gate.close();
    }
}
