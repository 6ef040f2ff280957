package io.venation.aeron.internal.connection;

import io.venation.aeron.internal.path.NetworkPath;
import io.venation.security.internal.ConnectionHandler;
import io.venation.security.internal.ConnectionKeys;
import io.venation.security.internal.DatagramKeys;
import io.venation.security.internal.DatagramPeer;
import io.venation.security.internal.KeyNumbers;
import io.venation.security.internal.MessageOutput;
import io.venation.security.internal.TunnelEnd;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Locale;
import org.agrona.DirectBuffer;

/**
 * One end of the TLS connections to a process at another node. It passes their keys to the driver, and negotiates the path of the datagrams.
 * Sessions and encrypted streams add their own messages. Thread-safe.
 */
public abstract class PeerConnection implements ConnectionHandler, TunnelEnd {
    /** System property: when datagrams travel over TCP. */
    public static final String TCP_PROPERTY = "venation.line.tcp";

    /** The server at this end of a connection. Threads of the connection call it. */
    public interface Server {
        /** Lets a path use the socket of the server. */
        void attach(NetworkPath path);

        Access access(String node);
    }

    private final DatagramKeys keys;
    private final DatagramPeer peer;
    private final int features;
    /** Null if this end has no paths. */
    private final NetworkPath path;
    /** Null at a client, which attaches the path to a socket of its own. */
    private final Server own;

    private volatile int peerFeatures;
    private volatile Access access;
    /** Null before the first connection. */
    private volatile MessageOutput output;

    /**
     * Creates a connection, without keys.
     *
     * @param features of {@link TunnelEnd}; 0 for no path.
     * @param server   its UDP address at a client, otherwise null.
     */
    protected PeerConnection(
            final DatagramKeys keys, final int features, final InetSocketAddress server, final Server own) {
        this.keys = keys;
        this.features = features;
        this.own = own;
        peer = keys.add(own == null);
        path = features == 0 ? null : NetworkPath.withKeys(peer, server);
    }

    /** Returns the features that {@link #TCP_PROPERTY} chooses. */
    public static int featuresOfProperties() {
        final String value = System.getProperty(TCP_PROPERTY, "auto");
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "auto" -> PATH | TCP_ALLOWED;
            case "never" -> PATH;
            case "always" -> PATH | TCP_ALLOWED | TCP_FORCED;
            default ->
                throw new IllegalArgumentException(TCP_PROPERTY + "=" + value + ": must be auto, never or always");
        };
    }

    @Override
    public int features() {
        return features;
    }

    @Override
    public void onFeatures(final int other, final InetSocketAddress address) {
        peerFeatures = other;
        if (path != null) {
            path.onGreeting(features, other, address);
            if (own != null && path.isSupported()) {
                own.attach(path);
            }
        }
    }

    @Override
    public void onTunnel(final Output tunnel) {
        if (path != null) {
            path.onKeys(tunnel);
        }
    }

    @Override
    public void onDatagrams(final DirectBuffer message, final int offset, final int length) throws IOException {
        if (path == null || !path.isSupported()) {
            throw new IOException("the other end sent an unexpected message");
        }
        path.onDatagrams(message, offset, length);
    }

    @Override
    public boolean carriesStreams() {
        return path != null && path.state().usesTcp();
    }

    @Override
    public void onAccessRequest() throws IOException {
        if (own != null) {
            output.send(own.access(peer.node()).encode());
        }
    }

    @Override
    public void onAccessReply(final DirectBuffer message, final int length) throws IOException {
        access = Access.decode(message, length);
    }

    @Override
    public KeyNumbers onConnect(final ConnectionKeys connected) {
        return keys.accept(peer, connected);
    }

    @Override
    public void onReady(final ConnectionKeys connected, final KeyNumbers numbers) {
        keys.sendUnder(peer, connected, numbers);
    }

    @Override
    public void onOpen(final MessageOutput opened) {
        output = opened;
    }

    @Override
    public void onEnd(final String reason, final boolean isTemporary) {
        cutOff();
    }

    /** Lets no further datagram pass, over UDP or TCP. */
    protected final void cutOff() {
        keys.remove(peer);
        if (path != null) {
            path.close();
        }
    }

    /** Returns the other process, for channels to it. */
    public DatagramPeer peer() {
        return peer;
    }

    /** Returns the path to the other process, or null. */
    public NetworkPath path() {
        return path;
    }

    /** Returns the answer to {@link Access#request}, or null. */
    public Access access() {
        return access;
    }

    /** Returns the features in the last greeting of the other process. */
    protected int peerFeatures() {
        return peerFeatures;
    }

    /** Returns whether the connection has been open. */
    public boolean isReady() {
        return output != null;
    }

    /** Sends a message, which can wait for the peer. Returns false if the connection is lost. The client then connects again. */
    public boolean trySend(final byte[] message) {
        try {
            if (isReady()) {
                output.send(message);
                return true;
            }
            return false;
        } catch (final IOException _) {
            return false;
        }
    }
}
