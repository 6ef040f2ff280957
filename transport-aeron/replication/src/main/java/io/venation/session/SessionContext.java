package io.venation.session;

import io.aeron.Aeron;
import io.venation.aeron.StreamTotals;
import io.venation.aeron.internal.encryption.ChannelKeys;
import io.venation.aeron.internal.stream.ChannelPolicy;
import io.venation.hashing.FrameKernels;
import java.security.SecureRandom;
import java.util.random.RandomGenerator;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Contains what the sessions of one thread share.
 *
 * @param aeron   connected client.
 * @param kernels of the thread that drives the sessions.
 * @param clock   nanoseconds.
 * @param random  creates session ids. If other processes can guess them, they can disturb a session on IPC.
 * @param nodes   authenticates the peers of UDP sessions and encrypts these; null to do neither.
 * @param isOpen  whether sessions without keys may leave this machine, or use UDP through an external driver.
 * @param totals  receives the counters of all streams of frames; null if nothing reads them.
 */
public record SessionContext(
        Aeron aeron,
        FrameKernels kernels,
        NanoClock clock,
        RandomGenerator random,
        NodeConnections nodes,
        boolean isOpen,
        StreamTotals totals) {
    /** Creates a context without totals. */
    public SessionContext(
            final Aeron aeron,
            final FrameKernels kernels,
            final NanoClock clock,
            final RandomGenerator random,
            final NodeConnections nodes,
            final boolean isOpen) {
        this(aeron, kernels, clock, random, nodes, isOpen, null);
    }

    /**
     * Returns a context with the system's clock and randomness, for sessions on this machine.
     *
     * @param aeron   connected client.
     * @param kernels of the thread that drives the sessions.
     * @return the context.
     */
    public static SessionContext of(final Aeron aeron, final FrameKernels kernels) {
        return new SessionContext(aeron, kernels, SystemNanoClock.INSTANCE, new SecureRandom(), null, false);
    }

    /**
     * Returns a context with the system's clock and randomness, for sessions with other machines.
     *
     * @param aeron   connected client.
     * @param kernels of the thread that drives the sessions.
     * @param nodes   authenticates and encrypts; null in a closed network.
     * @return the context.
     */
    public static SessionContext of(final Aeron aeron, final FrameKernels kernels, final NodeConnections nodes) {
        return new SessionContext(aeron, kernels, SystemNanoClock.INSTANCE, new SecureRandom(), nodes, nodes == null);
    }

    /**
     * Returns the same context with new totals, which {@link io.venation.aeron.internal.CounterMetrics} and AeronStat read.
     *
     * @return the context.
     */
    public SessionContext counted() {
        return new SessionContext(aeron, kernels, clock, random, nodes, isOpen, new StreamTotals(aeron));
    }

    /**
     * Returns whether the sessions at an endpoint use no keys.
     *
     * @throws IllegalArgumentException if they would leave this machine or be open to its other users, and {@link #isOpen} is false.
     */
    boolean hasNoKeys(final SessionEndpoint endpoint) {
        if (nodes != null && !endpoint.isIpc()) {
            return false;
        }
        if (!isOpen) {
            ChannelKeys.requireProtected(endpoint.controlChannel());
            new ChannelPolicy(false).checkDriver(aeron, endpoint.controlChannel());
        }
        return true;
    }
}
