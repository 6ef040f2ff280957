package io.venation.aeron.internal.receive;

import io.aeron.CommonContext;
import io.aeron.driver.Configuration;
import io.aeron.driver.CongestionControl;
import io.aeron.driver.CongestionControlSupplier;
import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.DefaultCongestionControlSupplier;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ReceiveChannelEndpointSupplier;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.venation.aeron.LineOptions;
import io.venation.aeron.internal.TermMemory;
import io.venation.aeron.internal.encryption.ChannelNodes;
import io.venation.aeron.internal.encryption.EndpointKeys;
import io.venation.aeron.internal.encryption.StreamGates;
import io.venation.aeron.internal.idle.Arrivals;
import io.venation.aeron.internal.idle.Waiter;
import io.venation.aeron.internal.path.NetworkPaths;
import io.venation.security.internal.DatagramKeys;
import io.venation.security.internal.DatagramPeer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.status.AtomicCounter;
import org.agrona.concurrent.status.CountersManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects a media driver from hostile datagrams. It creates the driver's receive endpoints. The driver's calls for
 * congestion control tell it when an image begins and ends.
 *
 * <pre>
 * datagram ──► {@link GuardedReceiveEndpoint} ──► Aeron ──► term buffer
 *     │ one per socket
 *     ├─ {@link ImageGuard}     one per image: the bytes that have arrived
 *     └─ {@link ReceiveMemory}  one per driver: shared memory of each address
 * </pre>
 */
public final class ReceiveGuard implements Arrivals, ReceiveChannelEndpointSupplier, CongestionControlSupplier {
    private static final Logger LOGGER = LoggerFactory.getLogger(ReceiveGuard.class);
    private static final long REPORT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    private final ReceiveMemory memory;
    private final DatagramKeys keys;
    private final ChannelNodes nodes;
    private final NetworkPaths paths;
    private final NanoClock clock;
    private final CongestionControlSupplier congestionControls = new DefaultCongestionControlSupplier();
    private final List<GuardedReceiveEndpoint> endpoints = new CopyOnWriteArrayList<>();
    /** The lines of all images from other machines. The driver's conductor changes the list. */
    private final List<ImageLine> lines = new CopyOnWriteArrayList<>();

    private final StreamGates gates = new StreamGates();
    private final AtomicLong setupCount = new AtomicLong();

    private long arrivedStreams;
    private long refusedCount;
    private long nextReportNs;

    /**
     * Creates a guard for a driver that has no endpoints yet.
     *
     * @param memory for all images of the driver.
     * @param keys   for encrypted channels.
     * @param nodes  of the network, or null.
     * @param paths  of the driver.
     * @param clock  for the interval between reports.
     */
    public ReceiveGuard(
            final ReceiveMemory memory,
            final DatagramKeys keys,
            final ChannelNodes nodes,
            final NetworkPaths paths,
            final NanoClock clock) {
        this.paths = paths;
        this.memory = memory;
        this.keys = keys;
        this.nodes = nodes;
        this.clock = clock;
        nextReportNs = clock.nanoTime();
    }

    NetworkPaths paths() {
        return paths;
    }

    public StreamGates gates() {
        return gates;
    }

    ReceiveMemory memory() {
        return memory;
    }

    /** Returns the nodes of the network, or null. */
    ChannelNodes nodes() {
        return nodes;
    }

    @Override
    public ReceiveChannelEndpoint newInstance(
            final UdpChannel channel,
            final DataPacketDispatcher dispatcher,
            final AtomicCounter status,
            final MediaDriver.Context context) {
        final GuardedReceiveEndpoint endpoint = new GuardedReceiveEndpoint(
                this, EndpointKeys.receiveKeys(channel, keys, nodes), channel, dispatcher, status, context);
        endpoints.add(endpoint);
        return endpoint;
    }

    void remove(final GuardedReceiveEndpoint endpoint) {
        endpoints.remove(endpoint);
    }

    @Override
    public CongestionControl newInstance(
            final long registrationId,
            final UdpChannel channel,
            final int streamId,
            final int sessionId,
            final int termLength,
            final int senderMtuLength,
            final InetSocketAddress controlAddress,
            final InetSocketAddress source,
            final NanoClock nanoClock,
            final MediaDriver.Context context,
            final CountersManager counters) {
        final GuardedReceiveEndpoint endpoint = endpoint(channel);
        final CongestionControl congestionControl = congestionControls.newInstance(
                registrationId,
                channel,
                streamId,
                sessionId,
                termLength,
                senderMtuLength,
                controlAddress,
                source,
                nanoClock,
                context,
                counters);
        TermMemory.require(context, channel, termLength);
        TermMemory.allocate(context, channel, TermMemory.IMAGES, registrationId);
        final ReceiveMemory.Share share = memory.take(source.getAddress(), termLength);
        final ImageLine line = isLine(source.getAddress()) && isPlainUnicast(channel, context)
                ? new ImageLine(endpoint, source, streamId, sessionId, termLength)
                : null;
        final ImageGuard image = new ImageGuard(source, line, termLength);
        endpoint.addImage(streamId, sessionId, image);
        if (line != null) {
            lines.add(line);
        }
        final Runnable onEnd = () -> {
            lines.remove(line);
            endpoint.removeImage(streamId, sessionId, image);
            memory.release(share);
        };
        return new ImageLife(line == null ? congestionControl : new LineControl(line, termLength / 2), onEnd);
    }

    /** Returns the peer that sends an image, or null. Any thread. */
    public DatagramPeer peer(final int channelStatusId, final int streamId, final int sessionId) {
        for (final GuardedReceiveEndpoint endpoint : endpoints) {
            if (endpoint.statusIndicatorCounter().id() == channelStatusId) {
                return endpoint.peer(streamId, sessionId);
            }
        }
        return null;
    }

    void onSetup() {
        setupCount.getAndIncrement();
    }

    @Override
    public long setupCount() {
        return setupCount.get();
    }

    void onData(final int streamId) {
        arrivedStreams |= Waiter.bitOf(streamId);
    }

    @Override
    public long takeStreams() {
        final long streams = arrivedStreams;
        arrivedStreams = 0;
        return streams;
    }

    @Override
    public boolean hasLine() {
        return !lines.isEmpty();
    }

    @Override
    public long shortestRoundTripNs() {
        long shortestNs = lines.isEmpty() ? 0 : Long.MAX_VALUE;
        for (int i = 0; i < lines.size(); i++) {
            shortestNs = Math.min(shortestNs, lines.get(i).roundTripNs());
        }
        return shortestNs;
    }

    static boolean isLine(final InetAddress source) {
        return !source.isLoopbackAddress() || Boolean.getBoolean(LineOptions.LOOPBACK_PROPERTY);
    }

    /**
     * Returns whether a channel can have a line. A line sends its requests to the source of the data, puts its report in the place of a
     * group tag, and replaces the congestion control.
     */
    private static boolean isPlainUnicast(final UdpChannel channel, final MediaDriver.Context context) {
        return !channel.isMulticast()
                && !channel.isManualControlMode()
                && !channel.hasExplicitControl()
                && channel.groupTag() == null
                && context.receiverGroupTag() == null
                && !channel.channelUri().containsKey(CommonContext.CONGESTION_CONTROL_PARAM_NAME);
    }

    private GuardedReceiveEndpoint endpoint(final UdpChannel channel) {
        for (final GuardedReceiveEndpoint endpoint : endpoints) {
            if (endpoint.subscriptionUdpChannel() == channel) {
                return endpoint;
            }
        }
        throw new IllegalStateException("no endpoint for " + channel);
    }

    /** Logs a refusal, at most one every ten seconds, because a hostile sender could fill the log. */
    synchronized void refused(final InetSocketAddress source, final String reason) {
        refusedCount++;
        final long nowNs = clock.nanoTime();
        if (nowNs - nextReportNs >= 0) {
            LOGGER.warn(
                    "refused {} from {}: {}",
                    refusedCount == 1 ? "a datagram" : refusedCount + " datagrams, the last",
                    Configuration.sourceIdentity(source),
                    reason);
            refusedCount = 0;
            nextReportNs = nowNs + REPORT_INTERVAL_NS;
        }
    }

    /** Delegates to the congestion control of the channel. Its {@code close} marks the end of the image. */
    private record ImageLife(CongestionControl control, Runnable onEnd) implements CongestionControl {
        @Override
        public boolean shouldMeasureRtt(final long nowNs) {
            return control.shouldMeasureRtt(nowNs);
        }

        @Override
        public void onRttMeasurementSent(final long nowNs) {
            control.onRttMeasurementSent(nowNs);
        }

        @Override
        public void onRttMeasurement(final long nowNs, final long rttNs, final InetSocketAddress source) {
            control.onRttMeasurement(nowNs, rttNs, source);
        }

        @Override
        public long onTrackRebuild(
                final long nowNs,
                final long newConsumptionPosition,
                final long lastSmPosition,
                final long hwmPosition,
                final long startingRebuildPosition,
                final long endingRebuildPosition,
                final boolean lossOccurred) {
            return control.onTrackRebuild(
                    nowNs,
                    newConsumptionPosition,
                    lastSmPosition,
                    hwmPosition,
                    startingRebuildPosition,
                    endingRebuildPosition,
                    lossOccurred);
        }

        @Override
        public int initialWindowLength() {
            return control.initialWindowLength();
        }

        @Override
        public int maxWindowLength() {
            return control.maxWindowLength();
        }

        @Override
        public void close() {
            control.close();
            onEnd.run();
        }
    }
}
