package io.venation.aeron.internal.send;

import io.aeron.driver.DriverConductorProxy;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.venation.aeron.internal.congestion.LineReport;
import io.venation.aeron.internal.encryption.EndpointKeys;
import io.venation.aeron.internal.idle.SocketWait;
import io.venation.aeron.internal.socket.DatagramBatch;
import io.venation.aeron.internal.socket.PeerFilter;
import io.venation.aeron.internal.socket.SocketOutput;
import io.venation.security.internal.DatagramCipher;
import io.venation.security.internal.DatagramKeys;
import io.venation.security.internal.DatagramLayout;
import io.venation.security.internal.DatagramPeer;
import io.venation.security.internal.PeerAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.BufferUtil;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Sends the datagrams of one socket. It passes requests for repairs and {@link LineReport}s on to the {@link PacedFlow}
 * of their stream.
 *
 * <p>On an encrypted socket, each stream has its own {@link PacedFlow#peer}. A stream with a {@link PacedFlow#path} does not use the
 * socket at all. A socket without keys exchanges nothing with other users of this machine ({@link PeerFilter}).
 *
 * <p>One thread: the driver's sender.
 */
final class PacedSendEndpoint extends SendChannelEndpoint {
    /** Result of {@link #repair} if the socket is full. */
    static final int BLOCKED = -1;

    private static final int NO_KEYS = -1;

    /** Aeron passes fewer bytes in a turn only if the stream has no more, or may send no more. */
    private static final int SHORT_RUN = 16 * 1024;

    /** Position of session and stream in all messages that a receiver sends, and in replies to them. */
    private static final int ANSWER_IDS_OFFSET = HeaderFlyweight.MIN_HEADER_LENGTH;

    private final SendPacing pacing;
    private final DatagramCipher cipher;
    private final Long2ObjectHashMap<PacedFlow> flows = new Long2ObjectHashMap<>();
    /**
     * The first message of each stream whose peer has no keys yet, in the order in which the streams were opened. Aeron
     * repeats this message only after 100 ms.
     */
    private final Map<PacedFlow, ByteBuffer> setups = new LinkedHashMap<>();

    /** The last datagram for several destinations. Aeron sends it to one after the other. */
    private ByteBuffer shared;
    /** The same datagram, encrypted for one of them; null if the channel has only one destination, or is not encrypted. */
    private final ByteBuffer copy;

    private final UnsafeBuffer datagram = new UnsafeBuffer(0, 0);
    /** Both are null until a stream of this socket is paced. */
    private DatagramBatch batch;

    private LineOutput output;
    /** The stream of the running {@link #repair}, or null. */
    private PacedFlow repairedFlow;

    private int repairedLength;
    /** Null if the socket is encrypted. */
    private PeerFilter filter;
    /** Whether the filter has withheld the current datagram from one of several destinations. */
    private boolean isWithheld;

    PacedSendEndpoint(
            final SendPacing pacing,
            final DatagramKeys keys,
            final UdpChannel channel,
            final AtomicCounter status,
            final MediaDriver.Context context) {
        super(channel, status, context);
        this.pacing = pacing;
        cipher = keys == null
                ? null
                : new DatagramCipher(
                        keys,
                        true,
                        super::receive,
                        context.senderCachedNanoClock(),
                        context.systemCounters().get(SystemCounterDescriptor.INVALID_PACKETS));
        copy = channel.isMultiDestination() && keys != null
                ? ByteBuffer.allocateDirect(DatagramLayout.DATAGRAM_LIMIT)
                : null;
        if (cipher != null) {
            EndpointKeys.mark(status);
        }
    }

    /** Returns null if the socket is not encrypted. */
    DatagramCipher cipher() {
        return cipher;
    }

    InetSocketAddress destination() {
        return connectAddress;
    }

    boolean isEncrypted() {
        return cipher != null;
    }

    @Override
    public void openDatagramChannel(final AtomicCounter indicator) {
        super.openDatagramChannel(indicator);
        SocketWait.watch(receiveDatagramChannel, context);
        if (cipher == null) {
            filter = new PeerFilter(
                    pacing.localUsers(),
                    sendDatagramChannel,
                    udpChannel.hasExplicitControl()
                            && udpChannel.localControl().getAddress().isLoopbackAddress(),
                    context.senderCachedNanoClock());
        }
    }

    @Override
    public void close() {
        super.close();
        SocketWait.release(context);
        pacing.remove(this);
        flows.values().forEach(PacedFlow::close); // a driver that ends does not close its publications
        BufferUtil.free(copy);
        if (cipher != null) {
            cipher.free();
        }
        if (output != null) {
            output.free();
            batch.free();
        }
    }

    /** Receives a message. On an encrypted socket, it must come from the peer that receives the stream. */
    @Override
    public InetSocketAddress receive(final ByteBuffer buffer) {
        if (cipher == null) {
            final InetSocketAddress source = super.receive(buffer);
            return source != null && filter.mayContinue(source) ? source : null;
        }
        final InetSocketAddress source = cipher.receive(buffer);
        if (source == null || buffer.position() < ANSWER_IDS_OFFSET + 2 * Integer.BYTES) {
            return null;
        }
        datagram.wrap(buffer, 0, buffer.position());
        return receives(PeerAddress.peer(source)) ? source : null;
    }

    /** Returns whether a peer receives the stream that its message names. */
    private boolean receives(final DatagramPeer peer) {
        if (copy != null) {
            final int streamId = datagram.getInt(ANSWER_IDS_OFFSET + Integer.BYTES, ByteOrder.LITTLE_ENDIAN);
            return pacing.nodes().isAllowed(peer.node(), streamId);
        }
        final PacedFlow flow = flow(ANSWER_IDS_OFFSET);
        return flow != null && peer.sharesStreams(flow.peer());
    }

    /** Returns the stream of a datagram that contains its session and stream at this offset. */
    private PacedFlow flow(final int offset) {
        return flows.get(Hashing.compoundKey(
                datagram.getInt(offset + Integer.BYTES, ByteOrder.LITTLE_ENDIAN),
                datagram.getInt(offset, ByteOrder.LITTLE_ENDIAN)));
    }

    /** Sends a datagram, encrypted if the socket is. Without keys, the datagram is lost. */
    private int transmit(final ByteBuffer message, final PacedFlow flow, final boolean isSetup) {
        final int length = message.remaining();
        if (copy != null) {
            shared = message;
            final int encryptedLength = length + DatagramLayout.OVERHEAD;
            return super.send(copy.clear().limit(encryptedLength)) == encryptedLength ? length : 0;
        }
        final int result = trySend(message, flow);
        if (isSetup && flow != null && cipher != null && result != length) {
            setups.computeIfAbsent(flow, ignored -> copyOf(message));
        }
        return result == NO_KEYS ? length : result;
    }

    /** Returns the length, 0 if the datagram must wait, or {@link #NO_KEYS}. */
    private int trySend(final ByteBuffer message, final PacedFlow flow) {
        final int length = message.remaining();
        if (flow != null && flow.path() != null) {
            return flow.pathOutput().send(message, flow.peer()) ? length : 0;
        }
        if (cipher == null) {
            isWithheld = false;
            final int sentLength = write(message);
            return isWithheld ? length : sentLength;
        }
        final ByteBuffer encrypted = flow == null ? null : cipher.encrypt(message, flow.peer());
        if (encrypted == null) {
            return NO_KEYS;
        }
        return write(encrypted) == length + DatagramLayout.OVERHEAD ? length : 0;
    }

    private int write(final ByteBuffer message) {
        return batch == null ? super.send(message) : batch.send(message);
    }

    /** Returns the output of the paced streams that use this socket. */
    LineOutput output() {
        if (output == null) {
            batch = new DatagramBatch(sendDatagramChannel, super::send);
            output = new LineOutput(new SocketOutput(batch, cipher));
        }
        return output;
    }

    /**
     * Aeron calls this before it sends {@link #copy} to one of several destinations. If there is no connection to that node,
     * it gets a datagram that it cannot decrypt. Without keys, a destination that the filter refuses gets an empty datagram.
     */
    @Override
    public void sendHook(final ByteBuffer buffer, final InetSocketAddress destination) {
        if (copy != null) {
            final ByteBuffer encrypted =
                    cipher.encrypt(shared, pacing.nodes().keys().peer(destination.getHostString()));
            if (encrypted != null) {
                copy.put(0, encrypted, 0, encrypted.limit());
            }
        } else if (filter != null && connectAddress == null && !filter.maySend(destination)) {
            buffer.position(buffer.limit());
            isWithheld = true;
        }
    }

    private static ByteBuffer copyOf(final ByteBuffer message) {
        return ByteBuffer.allocateDirect(message.remaining())
                .put(message.duplicate())
                .flip();
    }

    /** Sends the first messages of the streams that have waited for the keys of their peers. */
    void sendSetups() {
        if (!setups.isEmpty()) {
            setups.entrySet().removeIf(setup -> trySend(setup.getValue(), setup.getKey()) > 0);
        }
    }

    @Override
    public void registerForSend(final NetworkPublication publication) {
        super.registerForSend(publication);
        final PacedFlow flow =
                pacing.flow(udpChannel().canonicalForm(), publication.streamId(), publication.sessionId());
        if (flow != null) {
            flow.start(this, publication);
            final long key = Hashing.compoundKey(publication.streamId(), publication.sessionId());
            flows.put(key, flow);
            if (flow.path() != null) {
                pacing.answers().add(key, flow, context);
            }
        }
    }

    @Override
    public void unregisterForSend(final NetworkPublication publication) {
        final long key = Hashing.compoundKey(publication.streamId(), publication.sessionId());
        final PacedFlow flow = flows.remove(key);
        if (flow != null) {
            setups.remove(flow);
            pacing.answers().remove(key, flow);
            if (flow.isPaced()) {
                flow.output().flush(flow);
            }
        }
        super.unregisterForSend(publication);
    }

    @Override
    public void onNakMessage(
            final NakFlyweight message, final UnsafeBuffer buffer, final int length, final InetSocketAddress source) {
        final PacedFlow flow = flows.get(Hashing.compoundKey(message.streamId(), message.sessionId()));
        if (flow != null && flow.isPaced()) {
            flow.onRequest(message.termId(), message.termOffset(), message.length());
        } else {
            super.onNakMessage(message, buffer, length, source);
        }
    }

    @Override
    public void onStatusMessage(
            final StatusMessageFlyweight message,
            final UnsafeBuffer buffer,
            final int length,
            final InetSocketAddress source,
            final DriverConductorProxy conductorProxy) {
        final PacedFlow flow = flows.get(Hashing.compoundKey(message.streamId(), message.sessionId()));
        if (flow != null) {
            flow.trimWindow(message);
            // The datagrams of a paced stream bypass the code of Aeron that writes timestamps.
            if (length >= LineReport.END && flow.mtu() > 0 && !udpChannel().isChannelSendTimestampEnabled()) {
                flow.onReport(buffer);
            }
        }
        super.onStatusMessage(message, buffer, length, source, conductorProxy);
    }

    /**
     * Repeats the first datagram of a range.
     *
     * @return the bytes of the term that it covered; 0 if the stream no longer has them; or {@link #BLOCKED}.
     */
    int repair(
            final PacedFlow flow,
            final NetworkPublication publication,
            final int termId,
            final int termOffset,
            final int length) {
        repairedFlow = flow;
        repairedLength = 0;
        try {
            publication.resend(termId, termOffset, Math.min(length, flow.mtu()));
        } catch (final IndexOutOfBoundsException e) {
            return 0; // the request begins inside a frame, whose data looks like a wrong length
        } finally {
            repairedFlow = null;
        }
        return Math.min(repairedLength, length);
    }

    /** Aeron calls this for each datagram, also during {@link #repair}. For a paced stream, it passes the frames of several datagrams. */
    @Override
    public int send(final ByteBuffer buffer) {
        final int length = buffer.remaining();
        if (repairedFlow != null) {
            if (!maySend(repairedFlow)) {
                return length;
            }
            final int spanLength = repairedFlow.output().addRepair(buffer, repairedFlow);
            repairedLength = spanLength == BLOCKED ? BLOCKED : repairedLength + spanLength;
            return spanLength > 0 ? length : 0;
        }
        datagram.wrap(buffer, buffer.position(), length);
        final int type = FrameDescriptor.frameType(datagram, 0);
        final boolean hasFrames = (type == HeaderFlyweight.HDR_TYPE_DATA || type == HeaderFlyweight.HDR_TYPE_PAD)
                && DataHeaderFlyweight.fragmentLength(datagram, 0) > 0;
        final PacedFlow flow = flow(
                type == HeaderFlyweight.HDR_TYPE_RTTM
                        ? ANSWER_IDS_OFFSET
                        : DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET);
        if (!maySend(flow)) {
            return length; // the datagram is lost
        }
        final boolean isSetup = type == HeaderFlyweight.HDR_TYPE_SETUP;
        if (flow != null && isSetup) {
            flow.onOwnSetup(new SetupFlyweight(datagram));
        } else if (flow != null && hasFrames && flow.isPaced()) {
            final boolean isAdded = flow.output().addNew(buffer, flow);
            if (length < SHORT_RUN) { // the stream has no more, so the datagram need not wait for the next turn
                flow.output().flush(flow);
            }
            return isAdded ? length : 0;
        }
        return transmit(buffer, flow, isSetup);
    }

    /**
     * Checks the only destination of a stream, which can be null. {@link #sendHook} checks each of several. A path uses another socket, and
     * has a destination on loopback only on an emulated line.
     */
    private boolean maySend(final PacedFlow flow) {
        return filter == null
                || connectAddress == null
                || (flow != null && flow.path() != null)
                || filter.maySend(connectAddress);
    }
}
