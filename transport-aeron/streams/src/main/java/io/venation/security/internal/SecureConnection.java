package io.venation.security.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.internal.codec.security.DatagramsEncoder;
import io.venation.internal.codec.security.EndEncoder;
import io.venation.internal.codec.security.HeartbeatEncoder;
import io.venation.internal.codec.security.KeyNumbersEncoder;
import io.venation.internal.codec.security.MessageHeaderEncoder;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import io.venation.security.NodeKey;
import io.venation.security.TrustedNode;
import io.venation.security.TrustedNodes;
import io.venation.security.internal.ConnectionInput.Greeting;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.GeneralSecurityException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.HKDFParameterSpec;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/**
 * One end of a TLS 1.3 connection between two nodes. One thread makes the handshake and reads. Any thread may call the
 * other methods.
 */
public final class SecureConnection implements ConnectionKeys, MessageOutput {
    public static final String PROTOCOL = "venation/1";
    private static final String EXPORT_LABEL = "EXPORTER-venation-datagrams";
    private static final byte EXPORT_VERSION = 1;
    private static final int SECRET_LENGTH = 32;

    private static final long HEARTBEAT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(10);
    /** A node that has replaced its key connects again in this time. Another one has been removed. */
    private static final long RECONNECT_NS = TimeUnit.SECONDS.toNanos(3);

    private static final long END_MS = 1_000;

    private static final AtomicBoolean IS_PREPARED = new AtomicBoolean();

    private final Socket socket;
    private final SSLSocket tls;
    private final NodeKey ownKey;
    private final PeerCheck peer;
    private final SecretKey secret;
    private final ConnectionInput input;
    private final AtomicBoolean isWriting = new AtomicBoolean(true); // no heartbeat before the greeting
    /** Protects {@link #sent}. */
    private final Lock sending = new ReentrantLock();
    /** Buffer for the messages to the peer. It has space for the longest one so far, and its length. */
    private byte[] sent = {};

    /** Whether this end has sent a message since the last check. The peer then needs no heartbeat. */
    private volatile boolean hasSent;

    private volatile boolean hasSentDatagrams;

    private long sentNs;
    private long trustedNs;

    /**
     * Makes the handshake.
     *
     * @param socket   connected. The caller closes it.
     * @param consumed bytes that the caller has read from a client; null at the client.
     * @param peer     decides about the key of the other end.
     * @throws IOException if the handshake fails. If the reason is the other end's key, {@code peer} has no node.
     */
    SecureConnection(
            final Socket socket,
            final InputStream consumed,
            final NodeKey ownKey,
            final PeerCheck peer,
            final NanoClock clock)
            throws IOException {
        final boolean isClient = consumed == null;
        this.socket = socket;
        this.ownKey = ownKey;
        this.peer = peer;
        try {
            // A resumed session would skip the check of the key. A new context has no session to resume.
            final SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(new KeyManager[] {new OwnCertificate(ownKey)}, new TrustManager[] {peer}, null);
            tls = (SSLSocket)
                    (isClient
                            ? context.getSocketFactory().createSocket(socket, null, socket.getPort(), false)
                            : context.getSocketFactory().createSocket(socket, consumed, false));
            tls.setSSLParameters(parameters());
            tls.setUseClientMode(isClient);
            tls.startHandshake();
            if (peer.node() == null) {
                throw new IOException("the peer has presented no key");
            }
            secret = ((ExtendedSSLSession) tls.getSession())
                    .exportKeyingMaterialKey(
                            "HKDF",
                            EXPORT_LABEL,
                            isClient ? context(ownKey.id(), peer.id()) : context(peer.id(), ownKey.id()),
                            SECRET_LENGTH);
        } catch (final GeneralSecurityException e) {
            throw new IOException("TLS: " + e.getMessage(), e);
        }
        input = new ConnectionInput(tls.getInputStream(), clock);
        sentNs = input.heardNs();
        trustedNs = sentNs;
    }

    private static SSLParameters parameters() {
        final SSLParameters parameters =
                new SSLParameters(new String[] {"TLS_AES_256_GCM_SHA384"}, new String[] {"TLSv1.3"});
        parameters.setApplicationProtocols(new String[] {PROTOCOL});
        // The defaults make the client compute a second key that this protocol never uses.
        parameters.setNamedGroups(new String[] {"x25519"});
        parameters.setSignatureSchemes(new String[] {"ed25519"});
        parameters.setNeedClientAuth(true);
        return parameters;
    }

    /** Prepares TLS and Ed25519 in the background, while the first client of a process waits for the network. Later calls do nothing. */
    static void prepare() {
        if (!IS_PREPARED.getAndSet(true)) {
            Thread.ofPlatform().daemon().name("tls-prepare").start(SecureConnection::computeTables);
        }
    }

    private static void computeTables() {
        try {
            final SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(new KeyManager[0], new TrustManager[0], null);
            final SSLEngine engine = context.createSSLEngine();
            engine.setUseClientMode(true);
            engine.setSSLParameters(parameters());
            engine.wrap(
                    ByteBuffer.allocate(0),
                    ByteBuffer.allocate(engine.getSession().getPacketBufferSize()));
        } catch (final GeneralSecurityException | IOException _) {
            // the handshake reports the problem
        }
        Ed25519.precompute();
    }

    private static byte[] context(final NodeId client, final NodeId listener) {
        return ByteBuffer.allocate(1 + 2 * NodeId.LENGTH)
                .put(EXPORT_VERSION)
                .put(client.bytes())
                .put(listener.bytes())
                .array();
    }

    @Override
    public byte[] key(final boolean isFromClient, final int keyNumber) {
        final byte[] info = ByteBuffer.allocate(1 + Integer.BYTES)
                .put((byte) (isFromClient ? 1 : 0))
                .putInt(keyNumber)
                .array();
        try {
            return KDF.getInstance("HKDF-SHA256").deriveData(HKDFParameterSpec.expandOnly(secret, info, SECRET_LENGTH));
        } catch (final GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public String peer() {
        return peer.node().name();
    }

    /** Returns the node at the other end, with the id of its key. */
    TrustedNode node() {
        return peer.node().withId(peer.id());
    }

    /**
     * If the peer has replaced its key, records the new one instead of the old one.
     *
     * @throws IOException if the list of trusted nodes cannot be written. The message is for the user of this node.
     */
    void recordNewKey(final KeyDirectory keys) throws IOException {
        final NodeId oldId = peer.node().id();
        if (!oldId.equals(peer.id())) {
            try {
                keys.changeTrusted(nodes -> {
                    final TrustedNode node = nodes.find(oldId); // null if another process has recorded it
                    return node == null ? nodes : nodes.replace(node, node.withId(peer.id()));
                });
            } catch (final IOException e) {
                throw new IOException("cannot record the new key of " + peer() + ": " + e.getMessage(), e);
            }
        }
    }

    /** Sends the numbers of the keys that this end has installed. */
    void sendGreeting(final Greeting greeting) throws IOException {
        final UnsafeBuffer out = new UnsafeBuffer(new byte[ConnectionInput.MESSAGE_LIMIT]);
        final KeyNumbersEncoder encoder = new KeyNumbersEncoder()
                .wrapAndApplyHeader(out, Short.BYTES, new MessageHeaderEncoder())
                .clientId(greeting.clientId())
                .sender(greeting.numbers().sender() & 0xFFFF_FFFFL)
                .receiver(greeting.numbers().receiver() & 0xFFFF_FFFFL)
                .features(greeting.features() & 0xFFFF_FFFFL);
        send(out, encoder.encodedLength());
        isWriting.set(false);
    }

    private void send(final UnsafeBuffer out, final int bodyLength) throws IOException {
        final int length = MessageHeaderEncoder.ENCODED_LENGTH + bodyLength;
        out.putShort(0, (short) length, ByteOrder.LITTLE_ENDIAN);
        tls.getOutputStream().write(out.byteArray(), 0, Short.BYTES + length);
    }

    @Override
    public void send(final byte[] message) throws IOException {
        if (message.length > ConnectionInput.NODE_MESSAGE_LIMIT) {
            throw new IOException(
                    "message.length=" + message.length + ": must be at most " + ConnectionInput.NODE_MESSAGE_LIMIT);
        }
        final int length = Short.BYTES + message.length;
        sending.lock();
        try {
            if (sent.length < length) {
                sent = new byte[length];
            }
            sent[0] = (byte) message.length;
            sent[1] = (byte) (message.length >>> Byte.SIZE);
            System.arraycopy(message, 0, sent, Short.BYTES, message.length);
            tls.getOutputStream().write(sent, 0, length);
            hasSent = true;
        } finally {
            sending.unlock();
        }
    }

    /** Lets a handler send, after both greetings. */
    void open(final ConnectionHandler handler, final Greeting greeting) {
        if (handler instanceof final TunnelEnd end) {
            end.onFeatures(greeting.features(), (InetSocketAddress) socket.getRemoteSocketAddress());
        }
        handler.onReady(this, greeting.numbers());
        if (handler instanceof final TunnelEnd end) {
            end.onTunnel(this::sendDatagrams);
        }
        handler.onOpen(this);
    }

    private void sendDatagrams(final byte[] message, final int end) throws IOException {
        final UnsafeBuffer out = new UnsafeBuffer(message);
        new DatagramsEncoder().wrapAndApplyHeader(out, Short.BYTES, new MessageHeaderEncoder());
        hasSentDatagrams = true;
        send(out, end - TunnelEnd.Output.OFFSET);
        hasSent = true;
    }

    /** Returns the messages of the peer. */
    ConnectionInput input() {
        return input;
    }

    /**
     * Sends heartbeats, and closes the connection if it is lost or if this node has another key now. Call this method
     * often.
     *
     * @param trusted the current list.
     * @param ownId   the current id of this node.
     * @return false if the peer is no longer trusted, or has another name, to which other permissions belong.
     */
    boolean check(final long nowNs, final TrustedNodes trusted, final NodeId ownId) {
        if (nowNs - input.heardNs() > SILENCE_NS || !ownId.equals(ownKey.id())) {
            drop();
        }
        if (hasSent) {
            hasSent = false;
            sentNs = nowNs;
        } else if (nowNs - sentNs >= HEARTBEAT_NS && isWriting.compareAndSet(false, true)) {
            sentNs = nowNs;
            Thread.startVirtualThread(this::sendHeartbeat);
        }
        final TrustedNode node = trusted.find(peer.id());
        if (node != null && node.name().equals(peer())) {
            trustedNs = nowNs;
        }
        return nowNs - trustedNs < RECONNECT_NS;
    }

    private void sendHeartbeat() {
        final UnsafeBuffer out = new UnsafeBuffer(new byte[ConnectionInput.MESSAGE_LIMIT]);
        new HeartbeatEncoder().wrapAndApplyHeader(out, Short.BYTES, new MessageHeaderEncoder());
        try {
            send(out, 0);
            isWriting.set(false);
        } catch (final IOException e) {
            drop(); // the reading thread reports the loss
        }
    }

    /** Ends the connection, because this node no longer trusts the peer. */
    void endRemoved() {
        end("no longer trusts this node. On that machine: venation keys trust NAME " + peer.id());
    }

    /** Ends the connection, and tells the peer why. Waits up to two seconds for a slow peer. */
    void end(final String reason) {
        final UnsafeBuffer out = new UnsafeBuffer(new byte[ConnectionInput.MESSAGE_LIMIT]);
        final byte[] text = reason.getBytes(UTF_8);
        final EndEncoder encoder = new EndEncoder()
                .wrapAndApplyHeader(out, Short.BYTES, new MessageHeaderEncoder())
                .putReason(text, 0, Math.min(text.length, ConnectionInput.REASON_LIMIT));
        final Thread sending = Thread.startVirtualThread(() -> {
            try {
                send(out, encoder.encodedLength());
            } catch (final IOException e) {
                // the connection is lost already
            }
        });
        try {
            sending.join(END_MS);
            if (hasSentDatagrams) { // the next datagram of the peer would reset a closed socket, with all that waits in
                // it
                input.awaitEnd(END_MS);
            }
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            drop();
        }
    }

    /** Closes the socket without a message, so a client connects again. */
    void drop() {
        CloseHelper.quietClose(socket);
    }

    /** Returns the name of the peer, not the keys. */
    @Override
    public String toString() {
        return "connection to " + peer();
    }
}
