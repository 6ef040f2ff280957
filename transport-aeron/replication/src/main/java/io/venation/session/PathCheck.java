package io.venation.session;

import io.aeron.Subscription;
import io.venation.aeron.internal.connection.Access;
import io.venation.aeron.internal.encryption.ChannelKeys;
import io.venation.aeron.internal.path.NetworkPath;
import io.venation.aeron.internal.path.NetworkPaths;
import io.venation.aeron.internal.path.PathState;
import io.venation.aeron.internal.path.UdpState;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Tests the network path to a running server. It opens no session, so it needs no permission and moves no data. One thread. */
public final class PathCheck {
    private static final int SAMPLE_COUNT = 200;
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(5);
    /** Limit of each step. */
    private static final long STEP_NS = TimeUnit.SECONDS.toNanos(20);
    /** The last replies can take this long, besides their round trip. */
    private static final long LATE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final SessionContext context;
    /** Null without keys. */
    private final NodeConnection connection;

    private final Runnable onLostBatches;

    private PathCheck(final SessionContext context, final NodeConnection connection, final Runnable onLostBatches) {
        this.onLostBatches = onLostBatches;
        this.context = context;
        this.connection = connection;
    }

    /**
     * Runs the test, which takes a few seconds.
     *
     * @param context  with an embedded driver. Its connections should have {@link TcpFallback#NEVER}, so that both ends probe UDP.
     * @param endpoint of the server.
     * @return the result.
     * @throws SessionException         if there is no TLS connection, for example because one end does not trust the other.
     * @throws IllegalArgumentException if the driver is not embedded, or the endpoint has no UDP address.
     */
    public static PathReport run(final SessionContext context, final SessionEndpoint endpoint) {
        return run(context, endpoint, () -> {});
    }

    /**
     * Runs the test, as above.
     *
     * @param context       with an embedded driver.
     * @param endpoint      of the server.
     * @param onLostBatches is called if single datagrams arrive, but in one direction none that leave in a batch (segmentation offload).
     * @return the result.
     */
    public static PathReport run(
            final SessionContext context, final SessionEndpoint endpoint, final Runnable onLostBatches) {
        final NetworkPaths paths = NetworkPaths.of(context.aeron());
        final InetSocketAddress server = PathChannels.server(endpoint);
        if (paths == null || server == null) {
            throw new IllegalArgumentException(endpoint.name() + ": a check needs UDP and an embedded driver");
        }
        final NodeConnection connection =
                context.hasNoKeys(endpoint) ? null : context.nodes().connect(endpoint);
        final String channel = connection == null
                ? endpoint.replyChannel()
                : ChannelKeys.receive(
                        PathChannels.shared(PathChannels.replies(endpoint), connection.socketTag(context.aeron())));
        try (Subscription socket = ChannelKeys.addSubscription(
                context.aeron(), channel, context.random().nextInt())) {
            final PathCheck check = new PathCheck(context, connection, onLostBatches);
            if (connection == null) {
                return check.withoutKeys(paths.connect(socket, server));
            }
            paths.attach(connection.path(), socket);
            return check.withKeys();
        } finally {
            if (connection != null) {
                context.nodes().release(connection);
            }
        }
    }

    private PathReport withoutKeys(final NetworkPath path) {
        try {
            await(() -> path.isSupported() || !path.state().isAnswering(), STEP_NS);
            return report(path);
        } finally {
            path.release();
        }
    }

    private PathReport withKeys() {
        await(connection::isReady, STEP_NS);
        if (connection.path().isSupported()) {
            connection.sendLater(Access.request());
            await(() -> connection.access() != null, STEP_NS);
        }
        return report(connection.path());
    }

    private PathReport report(final NetworkPath path) {
        if (path.isSupported()) {
            measure(path);
        }
        final Access access = connection == null ? null : connection.access();
        final PathState state = path.state();
        if (state.losesBatches()) {
            onLostBatches.run();
        }
        return new PathReport(
                connection == null ? null : connection.peer().node(),
                access == null ? null : access.command(),
                access == null || access.missingPermission().isEmpty() ? null : access.missingPermission(),
                connection == null ? null : connection.peerFallback(),
                path.isSupported() ? PathStatus.of(path) : null,
                state.local(),
                state.observed(),
                state.samples().sentCount(),
                Math.max(state.samples().arrivedCount(), state.samples().returnedCount()),
                state.samples().returnedCount());
    }

    private void measure(final NetworkPath path) {
        await(() -> path.state().udp() != UdpState.UNKNOWN, STEP_NS);
        final int endCount = path.state().samples().sentCount() + SAMPLE_COUNT;
        path.sample(SAMPLE_COUNT);
        await(() -> path.state().samples().sentCount() >= endCount, STEP_NS);
        await(
                () -> path.state().samples().returnedCount() >= endCount,
                LATE_NS + 2 * path.state().roundTripNs());
        await(() -> path.state().udp() != UdpState.WORKS || !path.state().isSearching(), STEP_NS);
    }

    /** Waits for a condition, or at most for a time. */
    private void await(final BooleanSupplier condition, final long limitNs) {
        final long startNs = context.clock().nanoTime();
        while (!condition.getAsBoolean() && context.clock().nanoTime() - startNs < limitNs) {
            if (connection != null) {
                connection.requireNoFailure();
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
    }
}
