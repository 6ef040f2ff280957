package io.venation.aeron.internal.send;

import io.aeron.driver.Configuration;
import io.aeron.driver.FlowControl;
import io.aeron.driver.FlowControlSupplier;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.SendChannelEndpointSupplier;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.venation.aeron.LineOptions;
import io.venation.aeron.internal.congestion.GroupFlow;
import io.venation.aeron.internal.congestion.LineFigures;
import io.venation.aeron.internal.encryption.ChannelNodes;
import io.venation.aeron.internal.encryption.EndpointKeys;
import io.venation.aeron.internal.path.NetworkPath;
import io.venation.aeron.internal.path.NetworkPaths;
import io.venation.aeron.internal.socket.LocalUsers;
import io.venation.security.internal.DatagramKeys;
import io.venation.security.internal.DatagramPeer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Creates the sending ends of a driver, and brings the two parts of each together: Aeron creates the {@link PacedFlow} of
 * a stream and the {@link PacedSendEndpoint} of its socket apart from each other.
 */
public final class SendPacing implements SendChannelEndpointSupplier, FlowControlSupplier {
    private record Key(String channel, int streamId, int sessionId) {}

    private final Map<Key, PacedFlow> flows = new ConcurrentHashMap<>();
    /** The sockets by channel. */
    private final Map<String, PacedSendEndpoint> endpoints = new ConcurrentHashMap<>();

    private final FlowControlSupplier multicast = Configuration.multicastFlowControlSupplier();
    private final LineOptions options;
    private final DatagramKeys keys;
    private final ChannelNodes nodes;
    private final NetworkPaths paths;
    private final PathAnswers answers;

    // of the current turn of the sender, and of the last one
    private int openedCount;
    private boolean holds;
    private boolean hasHeld;

    /**
     * Creates the pacing of a driver without streams.
     *
     * @param options of all streams.
     * @param keys    for encrypted channels.
     * @param nodes   of the network, or null.
     * @param paths   of the driver.
     */
    public SendPacing(
            final LineOptions options, final DatagramKeys keys, final ChannelNodes nodes, final NetworkPaths paths) {
        this.options = options;
        this.keys = keys;
        this.nodes = nodes;
        this.paths = paths;
        answers = new PathAnswers(paths);
    }

    PathAnswers answers() {
        return answers;
    }

    /** Notes that a stream may send data that it has held back. Aeron does that only in its next turn. */
    void onOpened() {
        openedCount++;
    }

    /** Notes that a stream holds data back for the rate of its line. */
    void onHeld() {
        holds = true;
    }

    /** Ends a turn of the driver's sender. Returns the work that Aeron does not count. */
    public int onTurn() {
        final int work = openedCount + answers.poll();
        openedCount = 0;
        hasHeld = holds;
        holds = false;
        return work;
    }

    /** Returns whether data has waited for the rate of its line in the last turn. For the driver's sender. */
    public boolean isHolding() {
        return hasHeld;
    }

    LocalUsers localUsers() {
        return paths.localUsers();
    }

    /** Returns the nodes of the network, or null. */
    ChannelNodes nodes() {
        return nodes;
    }

    void add(final String channel, final int streamId, final int sessionId, final PacedFlow flow) {
        flows.put(new Key(channel, streamId, sessionId), flow);
    }

    void remove(final PacedFlow flow) {
        flows.values().remove(flow);
    }

    PacedFlow flow(final String channel, final int streamId, final int sessionId) {
        return flows.get(new Key(channel, streamId, sessionId));
    }

    void remove(final PacedSendEndpoint endpoint) {
        endpoints.remove(endpoint.udpChannel().canonicalForm(), endpoint);
    }

    /** Returns the status of a stream, or null if there is none. */
    public LineFigures status(final int streamId, final int sessionId) {
        for (final Map.Entry<Key, PacedFlow> entry : flows.entrySet()) {
            if (entry.getKey().streamId == streamId && entry.getKey().sessionId == sessionId) {
                return entry.getValue().status();
            }
        }
        return null;
    }

    @Override
    public SendChannelEndpoint newInstance(
            final UdpChannel channel, final AtomicCounter status, final MediaDriver.Context context) {
        final PacedSendEndpoint endpoint =
                new PacedSendEndpoint(this, EndpointKeys.sendKeys(channel, keys, nodes), channel, status, context);
        endpoints.put(channel.canonicalForm(), endpoint);
        return endpoint;
    }

    @Override
    public FlowControl newInstance(final UdpChannel channel, final int streamId, final long registrationId) {
        final Supplier<DatagramPeer> peer = EndpointKeys.peer(channel, keys, nodes);
        if (nodes != null && channel.isMultiDestination()) {
            return new GroupFlow();
        }
        if (channel.isMulticast() || channel.isMultiDestination()) {
            return multicast.newInstance(channel, streamId, registrationId);
        }
        final PacedSendEndpoint endpoint = endpoints.get(channel.canonicalForm());
        if (endpoint != null && endpoint.isEncrypted() != (peer != null)) { // a channel with a tag can have none
            throw new IllegalArgumentException(channel.originalUriString() + ": another stream to this address is "
                    + (peer == null ? "" : "not ") + "encrypted. Close it first");
        }
        return new PacedFlow(this, options, peer, path(channel));
    }

    /** Returns the path of a channel, or null if its datagrams use its own socket. */
    private NetworkPath path(final UdpChannel channel) {
        final String id = channel.channelUri().get(NetworkPaths.PATH_PARAMETER);
        final NetworkPath path = id == null ? null : paths.find(Integer.parseInt(id));
        if (id != null && path == null) {
            throw new IllegalArgumentException(
                    NetworkPaths.PATH_PARAMETER + "=" + id + ": the connection to this peer has ended");
        }
        return path;
    }
}
