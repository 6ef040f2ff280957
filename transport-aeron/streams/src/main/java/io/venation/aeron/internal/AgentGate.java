package io.venation.aeron.internal;

import io.aeron.Aeron;
import io.venation.internal.CallGate;
import org.agrona.concurrent.AgentTerminationException;

/** Lets any thread close an agent, or its plane or driver, beside a turn. The release waits for the end of that turn. Allocates nothing. */
public final class AgentGate {
    private final Aeron aeron;
    private final CallGate own;
    private final CallGate client;

    /** Creates an open gate. The release never runs beside that of the client. */
    public AgentGate(final Aeron aeron, final Runnable release) {
        this.aeron = aeron;
        client = ClientGates.of(aeron);
        own = new CallGate(() -> {
            if (client.enter()) {
                try {
                    release.run();
                } finally {
                    client.leave();
                }
            } else {
                synchronized (aeron.context()) {
                    release.run();
                }
            }
        });
    }

    /**
     * Returns false if the agent is closed. Otherwise the caller must {@link #leave}.
     *
     * @throws AgentTerminationException if its plane or driver is closed, or can no longer work.
     */
    public boolean enter() {
        if (!own.enter()) {
            return false;
        }
        final Throwable failure = AeronThreads.failure(aeron);
        if (failure != null || !client.enter()) {
            own.leave();
            throw new AgentTerminationException(
                    failure == null ? "the Aeron client is closed" : AeronThreads.sentence(failure), failure);
        }
        return true;
    }

    public void leave() {
        try {
            own.leave();
        } finally {
            client.leave();
        }
    }

    /** Returns whether the agent, its plane or its driver is closed. */
    public boolean isClosed() {
        return own.isClosed() || client.isClosed();
    }

    /** Idempotent. */
    public void close() {
        own.close();
    }
}
