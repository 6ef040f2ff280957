package io.venation.aeron.internal.receive;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ImageConnection;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.ReceiveDestinationTransport;
import io.aeron.driver.media.UdpChannel;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.venation.aeron.internal.TermMemory;
import io.venation.aeron.internal.congestion.LineReport;
import io.venation.aeron.internal.encryption.DatagramInput;
import io.venation.aeron.internal.encryption.EndpointKeys;
import io.venation.aeron.internal.idle.DriverIdleStrategy;
import io.venation.aeron.internal.idle.DriverTurns;
import io.venation.aeron.internal.idle.SocketWait;
import io.venation.aeron.internal.path.NetworkPath;
import io.venation.aeron.internal.path.PathSocket;
import io.venation.aeron.internal.repair.ParityLayout;
import io.venation.aeron.internal.repair.ZeroTail;
import io.venation.aeron.internal.socket.PeerFilter;
import io.venation.security.internal.DatagramCipher;
import io.venation.security.internal.DatagramKeys;
import io.venation.security.internal.DatagramLayout;
import io.venation.security.internal.DatagramPeer;
import io.venation.security.internal.PeerAddress;
import io.venation.tuning.internal.ChannelLimits;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.agrona.BitUtil;
import org.agrona.collections.Hashing;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Receives the datagrams of one socket. It drops those that would harm this machine or other senders, before Aeron
 * processes them:
 *
 * <ul>
 * <li>a stream whose terms are too long, or that needs more shared memory than its sender may use ({@link
 *     ReceiveMemory}), or more than is free;
 * <li>data that is malformed, or that would change received data ({@link ImageGuard});
 * <li>datagrams that no peer has encrypted, if the channel requires keys;
 * <li>datagrams of other users of this machine, if it does not ({@link PeerFilter}, {@link HeldSetups});
 * <li>data from an address or a peer other than the one that announced the stream;
 * <li>more than {@value #ASK_LIMIT} datagrams per second of unknown streams from one address. Aeron asks the sender of
 *     each such stream to announce it, and remembers the stream for a second.
 * </ul>
 *
 * <p>If a source is not on this machine, it also repairs the line ({@link ImageLine}). The socket can also carry the paths of
 * sessions ({@link PathSocket}).
 *
 * <p>The driver's conductor adds and removes images. The driver's receiver does the rest. It allocates nothing for the data of a running
 * stream.
 */
final class GuardedReceiveEndpoint extends ReceiveChannelEndpoint {
    private static final int ASK_LIMIT = 64;
    private static final int ASK_GROUPS = 64;

    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    private final ReceiveGuard guard;
    private final DatagramInput input;
    private final DatagramCipher cipher;
    private final boolean isBetweenNodes;
    private final NanoClock clock;
    private final AtomicCounter receivedBytes;
    private final AtomicCounter overRuns;
    private final AtomicCounter underRuns;

    /**
     * The images by stream and session. The conductor replaces the map. It never changes a map that the receiver can
     * see.
     */
    private volatile Long2ObjectHashMap<ImageGuard> images = new Long2ObjectHashMap<>();

    private final StatusMessageFlyweight status = new StatusMessageFlyweight();
    private final StatusMessageFlyweight answer = new StatusMessageFlyweight();
    private final NakFlyweight missing = new NakFlyweight(ByteBuffer.allocate(NakFlyweight.HEADER_LENGTH));
    private final DataHeaderFlyweight arrived = new DataHeaderFlyweight();
    private final DataHeaderFlyweight header = new DataHeaderFlyweight();
    private final SetupFlyweight setup = new SetupFlyweight();
    private final RttMeasurementFlyweight measurement = new RttMeasurementFlyweight();

    /** By the index of the destination. An encrypted endpoint uses none. */
    private final Int2ObjectHashMap<PeerFilter> filters = new Int2ObjectHashMap<>();

    private final HeldSetups held = new HeldSetups();

    /** False after the one attempt, and in the driver of a node. */
    private boolean mayOpenBatch;

    private boolean needsBatch;
    private boolean isClosed;
    /** Null for multicast, and for several destinations. */
    private PathSocket paths;
    /** How many datagrams the current one stands for. */
    private int mergedCount = 1;

    private final int[] askCounts = new int[ASK_GROUPS];
    private long askResetNs;

    GuardedReceiveEndpoint(
            final ReceiveGuard guard,
            final DatagramKeys keys,
            final UdpChannel channel,
            final DataPacketDispatcher dispatcher,
            final AtomicCounter status,
            final MediaDriver.Context context) {
        super(channel, dispatcher, status, context);
        this.guard = guard;
        clock = context.receiverCachedNanoClock();
        input = new DatagramInput(super::receive, keys, context);
        cipher = input.cipher();
        mayOpenBatch = guard.nodes() == null;
        isBetweenNodes = guard.nodes() != null && keys == guard.nodes().keys();
        if (cipher != null) {
            EndpointKeys.mark(status);
        }
        receivedBytes = context.systemCounters().get(SystemCounterDescriptor.BYTES_RECEIVED);
        overRuns = context.systemCounters().get(SystemCounterDescriptor.FLOW_CONTROL_OVER_RUNS);
        underRuns = context.systemCounters().get(SystemCounterDescriptor.FLOW_CONTROL_UNDER_RUNS);
        askResetNs = clock.nanoTime();
    }

    @Override
    public void openDatagramChannel(final AtomicCounter indicator) {
        super.openDatagramChannel(indicator);
        SocketWait.watch(receiveDatagramChannel, context);
        filters.put(0, newFilter(receiveDatagramChannel, udpChannel()));
        if (!isMulticast()) {
            paths = guard.paths().add(indicator.id(), receiveDatagramChannel, cipher, this::onTunnelled);
            if (cipher != null) {
                cipher.acceptAnswers(paths::hasPath);
            }
        }
    }

    @Override
    public int addDestination(final ReceiveDestinationTransport transport) {
        SocketWait.watch(transport.receiveDatagramChannel(), context);
        final int transportIndex = super.addDestination(transport);
        filters.put(transportIndex, newFilter(transport.receiveDatagramChannel(), transport.udpChannel()));
        return transportIndex;
    }

    /** A subscription that names only the control address of its publication receives at all addresses. */
    private PeerFilter newFilter(final DatagramChannel socket, final UdpChannel channel) {
        final InetSocketAddress named = channel.hasExplicitControl()
                        && channel.remoteData().getAddress().isAnyLocalAddress()
                ? channel.localControl()
                : channel.remoteData();
        return new PeerFilter(
                guard.paths().localUsers(), socket, named.getAddress().isLoopbackAddress(), clock);
    }

    @Override
    public void removeDestination(final int transportIndex) {
        SocketWait.unwatch(destination(transportIndex).receiveDatagramChannel(), context);
        super.removeDestination(transportIndex);
    }

    /** Adds an image. Called before the driver creates it. */
    void addImage(final int streamId, final int sessionId, final ImageGuard image) {
        final Long2ObjectHashMap<ImageGuard> changed = new Long2ObjectHashMap<>(images);
        changed.put(Hashing.compoundKey(streamId, sessionId), image);
        images = changed;
    }

    /** Removes an image. Called after the driver has closed it. A later image of the same session stays. */
    void removeImage(final int streamId, final int sessionId, final ImageGuard image) {
        final Long2ObjectHashMap<ImageGuard> changed = new Long2ObjectHashMap<>(images);
        if (changed.remove(Hashing.compoundKey(streamId, sessionId), image)) {
            images = changed;
        }
    }

    /** Returns the peer that sends an image, or null. Any thread. */
    DatagramPeer peer(final int streamId, final int sessionId) {
        final ImageGuard image = images.get(Hashing.compoundKey(streamId, sessionId));
        return image == null ? null : image.peer();
    }

    /**
     * Returns the next datagram for Aeron. On a line, this method first processes waiting data and parity itself. Aeron reads one
     * datagram per turn, and scans the first gap of each image in each turn. A long gap would therefore overflow the socket buffer,
     * which makes more gaps.
     *
     * <p>No datagram stays in the batch, because Aeron may not call this method again until the socket has a new one.
     */
    @Override
    public InetSocketAddress receive(final ByteBuffer buffer) {
        if (mayOpenBatch && needsBatch) {
            mayOpenBatch = false;
            input.openBatch(receiveDatagramChannel, this::isAhead);
        }
        input.beginTurn();
        while (true) {
            final InetSocketAddress source = input.read(buffer);
            if (source != null
                    && paths != null
                    && paths.take(buffer, source, input.local(), input.sentLength(buffer))) {
                needsBatch |= paths.isWildcard() && ReceiveGuard.isLine(source.getAddress()); // for the local address
                continue;
            }
            mergedCount = input.mergedCount();
            if (source == null || !(input.hasWaiting() || mayContinue())) {
                return source;
            }
            if (arrived.byteBuffer() != buffer) {
                arrived.wrap(buffer);
            }
            if (!input.hasWaiting() && !hasData(buffer.position())) {
                return source;
            }
            dispatch(buffer.position(), source);
        }
    }

    private boolean mayContinue() {
        return input.mayContinue() && guard.hasLine() && guard.nodes() == null;
    }

    private void onTunnelled(final ByteBuffer datagram, final InetSocketAddress source) {
        arrived.wrap(datagram);
        mergedCount = 1;
        dispatch(datagram.position(), source);
    }

    private boolean hasPaths() {
        return paths != null && paths.isShared();
    }

    /** Returns the bytes that the current datagram has taken on the line. */
    private int lineLength(final int length) {
        return paths == null ? length : length + paths.extraLength();
    }

    /** Returns whether the socket receives several datagrams with one system call. Any thread. */
    boolean receivesBatches() {
        return input.receivesBatches();
    }

    /** Aeron writes a timestamp only into the first frame of a datagram, so a channel with timestamps merges none. */
    private boolean isAhead(final UnsafeBuffer buffer, final int offset) {
        final ImageGuard image = images.get(Hashing.compoundKey(
                DataHeaderFlyweight.streamId(buffer, offset), DataHeaderFlyweight.sessionId(buffer, offset)));
        return image != null
                && image.line() != null
                && !udpChannel().isChannelReceiveTimestampEnabled()
                && image.isAhead(
                        DataHeaderFlyweight.termId(buffer, offset), DataHeaderFlyweight.termOffset(buffer, offset));
    }

    /** Processes {@link #arrived} as Aeron's {@code DataTransportPoller} does. */
    private void dispatch(final int length, final InetSocketAddress source) {
        receivedBytes.getAndAddRelease(length);
        if (!isValidFrame(arrived, length)) {
            return;
        }
        receiveHook(arrived, length, source);
        final int type = arrived.headerType();
        if (type == HeaderFlyweight.HDR_TYPE_DATA || type == HeaderFlyweight.HDR_TYPE_PAD) {
            onDataPacket(arrived, arrived, length, source, 0);
        } else if (type == HeaderFlyweight.HDR_TYPE_SETUP) {
            setup.wrap(arrived);
            onSetupMessage(setup, arrived, length, source, 0);
        } else if (type == HeaderFlyweight.HDR_TYPE_RTTM) {
            measurement.wrap(arrived);
            onRttMeasurement(measurement, arrived, length, source, 0);
        }
    }

    private boolean hasData(final int length) {
        return length >= DataHeaderFlyweight.HEADER_LENGTH
                && arrived.version() == HeaderFlyweight.CURRENT_VERSION
                && (arrived.headerType() == HeaderFlyweight.HDR_TYPE_DATA
                        || ParityLayout.isParity(arrived.headerType()));
    }

    /** Returns whether this endpoint decrypts datagrams that Aeron receives at one of several addresses. */
    private boolean isGroup() {
        return cipher != null && hasDestinationControl();
    }

    private boolean checksUsers() {
        return cipher == null && !guard.paths().localUsers().isOpen();
    }

    /** Aeron calls this for each datagram before everything else. */
    @Override
    public boolean isValidFrame(final UnsafeBuffer datagram, final int length) {
        if (!isGroup()) {
            return super.isValidFrame(datagram, length);
        }
        final ByteBuffer buffer = datagram.byteBuffer();
        return cipher.decrypt(buffer) && super.isValidFrame(datagram, buffer.position());
    }

    /** Returns whether a datagram still has the length and the source that it had before {@link #isValidFrame}. */
    private boolean isRaw(final InetSocketAddress source) {
        return isGroup() && PeerAddress.peer(source) == null;
    }

    /** Sends a message to all sources of an image. */
    @Override
    protected void send(final ByteBuffer message, final int length, final ImageConnection[] connections) {
        if (!isGroup() && !(hasDestinationControl() && checksUsers())) {
            super.send(message, length, connections);
            return;
        }
        for (int i = 0; i < connections.length; i++) {
            if (connections[i] != null && hasDestination(i)) {
                send(message, length, i, connections[i].controlAddress);
            }
        }
    }

    @Override
    protected void send(
            final ByteBuffer message, final int length, final int transportIndex, final InetSocketAddress address) {
        if (!isGroup()) {
            if (!hasDestinationControl() || filters.get(transportIndex).maySend(address)) {
                super.send(message, length, transportIndex, address);
            }
            return;
        }
        final ByteBuffer encrypted = cipher.encryptAnswer(message, address);
        if (encrypted != null) {
            final InetSocketAddress other = otherSource(message, transportIndex, address);
            if (other != null) {
                super.send(encrypted, length + DatagramLayout.OVERHEAD, transportIndex, other);
            }
            super.send(encrypted.rewind(), length + DatagramLayout.OVERHEAD, transportIndex, address);
        }
    }

    /**
     * Returns a second address for an answer, or null. Aeron answers only to the first source of an image, but a NAT can give the sender
     * a new address. The first address still receives each answer, because the new one can belong to an attacker who copies datagrams.
     */
    private InetSocketAddress otherSource(
            final ByteBuffer message, final int transportIndex, final InetSocketAddress address) {
        answer.wrap(message); // session and stream have the same offsets in all answers
        final ImageGuard image = images.get(Hashing.compoundKey(answer.streamId(), answer.sessionId()));
        return image == null ? null : image.otherSource(transportIndex, address);
    }

    /** Sends a message, encrypted for the peer of the address if the socket requires keys. */
    private int transmit(final ByteBuffer message, final InetSocketAddress address) {
        final int length = message.remaining();
        final NetworkPath path = hasPaths() ? paths.path(address) : null;
        if (path != null && path.isSupported()) {
            path.answer(message);
            return length;
        }
        if (cipher == null) {
            return filters.get(0).maySend(address) ? write(message, address) : length;
        }
        final ByteBuffer encrypted = cipher.encryptAnswer(message, address);
        if (encrypted == null) {
            return length; // without keys, the message is lost
        }
        final InetSocketAddress other = otherSource(message, 0, address);
        if (other != null) {
            write(encrypted, other);
        }
        return write(encrypted.rewind(), address) == length + DatagramLayout.OVERHEAD ? length : 0;
    }

    private int write(final ByteBuffer datagram, final InetSocketAddress address) {
        if (!hasPaths()) {
            return super.sendTo(datagram, address);
        }
        final int length = datagram.remaining();
        paths.send(datagram, address);
        return length;
    }

    /** Aeron calls this for each datagram before it processes it. It ignores those of parity. */
    @Override
    public void receiveHook(final UnsafeBuffer datagram, final int length, final InetSocketAddress source) {
        if (ParityLayout.isParity(FrameDescriptor.frameType(datagram, 0))
                && length >= DataHeaderFlyweight.HEADER_LENGTH) {
            onParity(datagram, length, source);
        }
    }

    /** Rebuilds a lost datagram, and processes it as if it had arrived. */
    private void onParity(final UnsafeBuffer datagram, final int length, final InetSocketAddress source) {
        header.wrap(datagram);
        final ImageGuard image = images.get(Hashing.compoundKey(header.streamId(), header.sessionId()));
        if (image != null && image.line() != null && isFrom(image, source)) {
            final ImageLine line = image.line();
            line.onArrival(lineLength(length), 1, clock.nanoTime());
            final int rebuiltLength =
                    line.rebuild(header.termId(), header.termOffset(), datagram, ZeroTail.restore(datagram, length));
            if (rebuiltLength > 0) {
                process(line.rebuilt(), line.rebuilt(), rebuiltLength, source, 0, true);
            }
        }
    }

    @Override
    public int onDataPacket(
            final DataHeaderFlyweight header,
            final UnsafeBuffer buffer,
            final int length,
            final InetSocketAddress source,
            final int transportIndex) {
        if (isRaw(source)) {
            return onDataPacket(
                    header, buffer, length - DatagramLayout.OVERHEAD, cipher.source(source), transportIndex);
        }
        if (length < DataHeaderFlyweight.HEADER_LENGTH) {
            return refuse(source, "a datagram is shorter than its header");
        }
        return process(header, buffer, length, source, transportIndex, false);
    }

    /** Processes a datagram of data. A rebuilt one is complete, and does not count as an arrival. */
    private int process(
            final DataHeaderFlyweight header,
            final UnsafeBuffer buffer,
            final int arrivedLength,
            final InetSocketAddress source,
            final int transportIndex,
            final boolean isRebuilt) {
        if (cipher == null && !filters.get(transportIndex).mayContinue(source)) {
            return 0;
        }
        final ImageGuard image = images.get(Hashing.compoundKey(header.streamId(), header.sessionId()));
        if (image == null) {
            return mayAsk(source) ? super.onDataPacket(header, buffer, arrivedLength, source, transportIndex) : 0;
        }
        if (!isFrom(image, source)) {
            return refuse(source, "the stream belongs to another address");
        }
        if (isBetweenNodes && !guard.nodes().isAllowed(image.peer().node(), header.streamId())) {
            return 0; // the node was allowed when the stream began
        }
        if (cipher != null) {
            image.onSource(transportIndex, source);
        }
        final ImageLine line = image.line();
        int length = arrivedLength;
        if (line != null && !isRebuilt) {
            length = hasPaths() && mergedCount == 1 ? ZeroTail.withoutFiller(buffer, length) : length;
            line.onArrival(lineLength(length), mergedCount, clock.nanoTime());
            length = ZeroTail.restore(buffer, length);
        }
        final int termId = header.termId();
        final int termOffset = header.termOffset();
        if (DataHeaderFlyweight.isHeartbeat(buffer, length)) {
            if (line != null) {
                line.onData(termId, termOffset, 0, clock.nanoTime());
            }
            final long overRunCount = overRuns.get();
            final int result = super.onDataPacket(header, buffer, length, source, transportIndex);
            if (overRuns.get() == overRunCount) {
                return result;
            }
            if (!image.hasReached(header)) {
                image.onSenderAhead();
                return result;
            }
            // The padding ends beyond the window. Aeron ignores heartbeats there, so it would end the stream
            // while the subscriber pauses.
            image.writeLastPosition(header);
            return onSignOfLife(header, buffer, source, transportIndex);
        }
        final int newLength = image.newLength(buffer, length);
        if (newLength == ImageGuard.MALFORMED) {
            return refuse(source, "the frames of a datagram do not add up");
        }
        if (newLength == 0) {
            if (line != null) { // only the first frame is known to have arrived, so the line must request the others
                final int firstLength = BitUtil.align(header.frameLength(), FrameDescriptor.FRAME_ALIGNMENT);
                line.onData(termId, termOffset, firstLength, clock.nanoTime());
            }
            return onSignOfLife(header, buffer, source, transportIndex); // this data arrived before
        }
        final long outsideCount = overRuns.get() + underRuns.get();
        final int result = super.onDataPacket(header, buffer, newLength, source, transportIndex);
        if (result > 0 && overRuns.get() + underRuns.get() == outsideCount) {
            image.received(); // the datagram was in the window, so Aeron has written it
            guard.onData(header.streamId());
            if (line != null) {
                if (!isRebuilt) {
                    line.keep(termId, termOffset, buffer, newLength, image.spanLength(), mergedCount);
                }
                line.onData(termId, termOffset, image.spanLength(), clock.nanoTime());
                needsBatch = true;
            }
        }
        return result;
    }

    /** Passes a datagram to Aeron as a heartbeat that only shows that the sender is alive. */
    private int onSignOfLife(
            final DataHeaderFlyweight header,
            final UnsafeBuffer buffer,
            final InetSocketAddress source,
            final int transportIndex) {
        header.frameLength(0).flags((short) 0);
        return super.onDataPacket(header, buffer, DataHeaderFlyweight.HEADER_LENGTH, source, transportIndex);
    }

    @Override
    public void onSetupMessage(
            final SetupFlyweight header,
            final UnsafeBuffer buffer,
            final int length,
            final InetSocketAddress source,
            final int transportIndex) {
        if (isRaw(source)) {
            onSetupMessage(header, buffer, length - DatagramLayout.OVERHEAD, cipher.source(source), transportIndex);
            return;
        }
        begin(header, length, source, transportIndex, !checksUsers() || isMulticast());
    }

    private void begin(
            final SetupFlyweight header,
            final int length,
            final InetSocketAddress source,
            final int transportIndex,
            final boolean isSourceTrue) {
        if (cipher == null && !filters.get(transportIndex).mayBegin(source)) {
            return;
        }
        if (length < SetupFlyweight.HEADER_LENGTH || !isValid(header)) {
            refuse(source, "the announcement of a stream is malformed");
            return;
        }
        guard.onSetup();
        final ImageGuard image = images.get(Hashing.compoundKey(header.streamId(), header.sessionId()));
        if (image != null && !isFrom(image, source)) {
            refuse(source, "the stream belongs to another address");
            return;
        }
        if (image == null
                && DriverIdleStrategy.turnsOf(context) instanceof final DriverTurns turns
                && turns.isGuest()) {
            final SetupFlyweight copy = HeldSetups.copyOf(header); // Aeron would create the image's file in this call
            turns.defer(() -> {
                if (!isClosed && (!hasDestinationControl() || hasDestination(transportIndex))) {
                    begin(copy, SetupFlyweight.HEADER_LENGTH, source, transportIndex, isSourceTrue);
                }
            });
            return;
        }
        final DatagramPeer peer = PeerAddress.peer(source);
        if (peer != null && isBetweenNodes && !mayBegin(peer.node(), header.streamId())) {
            return; // the sender repeats the announcement, because nodes learn of changes at different times
        }
        if (peer != null && !guard.gates().admits(peer, header.streamId(), header.sessionId())) {
            if (image == null) { // otherwise the sender only repeats its announcement
                context.systemCounters()
                        .get(SystemCounterDescriptor.INVALID_PACKETS)
                        .increment();
                refuse(
                        source,
                        peer.node() + " announces stream " + header.streamId()
                                + ", but its connection has not opened that stream, or has ended it");
            }
            return;
        }
        final String refusal = guard.memory().refusal(source.getAddress(), header.termLength());
        if (refusal == null && image == null && !TermMemory.hasRoom(context, header.termLength())) {
            // If Aeron fails to create an image, it ignores that stream for good. After this refusal, the sender tries
            // again. The check reserves nothing, so two streams can still compete for the last free memory.
            refuse(
                    source,
                    "the shared memory in " + context.aeronDirectoryName()
                            + (context.aeronDirectory().exists() ? " is full" : " was removed"));
        } else if (refusal == null && image == null && !isSourceTrue) {
            sendRttMeasurement(
                    transportIndex, source, header.sessionId(), header.streamId(), held.hold(header, source), 0, true);
        } else if (refusal == null) {
            super.onSetupMessage(header, header, length, source, transportIndex);
        } else if (image == null) {
            refuse(source, refusal);
        } // else the sender repeats the announcement of a stream that has its memory
    }

    private boolean mayBegin(final String node, final int streamId) {
        return guard.nodes().isAllowed(node, streamId) && guard.nodes().isKnown(node);
    }

    /** Sends one of Aeron's messages to a source. On a line, status messages take a {@link LineReport} with them. */
    @Override
    public int sendTo(final ByteBuffer message, final InetSocketAddress source) {
        if (message.remaining() != StatusMessageFlyweight.HEADER_LENGTH) {
            return transmit(message, source);
        }
        status.wrap(message);
        // The status of an ended image gets no report. Otherwise the next image of the same session would begin at the
        // old position.
        final ImageGuard image = status.headerType() == HeaderFlyweight.HDR_TYPE_SM
                        && (status.flags()
                                        & (StatusMessageFlyweight.SEND_SETUP_FLAG
                                                | StatusMessageFlyweight.END_OF_STREAM_FLAG))
                                == 0
                ? images.get(Hashing.compoundKey(status.streamId(), status.sessionId()))
                : null;
        if (image == null || image.line() == null) {
            return transmit(message, source);
        }
        return transmit(image.line().report(message), source) == LineReport.END ? LineReport.OFFSET : 0;
    }

    /**
     * Sends a status message. If a heartbeat was beyond the window, requests the rest of the window. Aeron ignores such a heartbeat, so it
     * finds no gap if the last datagrams before a padding are lost. The stream would then time out, and begin again without their frames.
     */
    @Override
    public void sendStatusMessage(
            final ImageConnection[] connections,
            final int sessionId,
            final int streamId,
            final int termId,
            final int termOffset,
            final int windowLength,
            final short flags) {
        super.sendStatusMessage(connections, sessionId, streamId, termId, termOffset, windowLength, flags);
        final ImageGuard image = images.get(Hashing.compoundKey(streamId, sessionId));
        if (image != null
                && (flags & StatusMessageFlyweight.END_OF_STREAM_FLAG) == 0
                && image.takeMissingEnd(termId, termOffset, windowLength, missing)) {
            sendNakMessage(connections, sessionId, streamId, missing.termId(), missing.termOffset(), missing.length());
        }
    }

    /** Drops the request if the image has a line, because {@link ImageLine} requests all gaps sooner. */
    @Override
    public void sendNakMessage(
            final ImageConnection[] connections,
            final int sessionId,
            final int streamId,
            final int termId,
            final int termOffset,
            final int length) {
        final ImageGuard image = images.get(Hashing.compoundKey(streamId, sessionId));
        if (image == null || image.line() == null) {
            super.sendNakMessage(connections, sessionId, streamId, termId, termOffset, length);
        }
    }

    @Override
    public void onRttMeasurement(
            final RttMeasurementFlyweight header,
            final UnsafeBuffer buffer,
            final int length,
            final InetSocketAddress source,
            final int transportIndex) {
        if (isRaw(source)) {
            onRttMeasurement(header, buffer, length - DatagramLayout.OVERHEAD, cipher.source(source), transportIndex);
            return;
        }
        if (length < RttMeasurementFlyweight.HEADER_LENGTH) {
            return;
        }
        final ImageGuard image = images.get(Hashing.compoundKey(header.streamId(), header.sessionId()));
        if (image != null && isFrom(image, source)) {
            super.onRttMeasurement(header, buffer, length, source, transportIndex);
        } else if (image == null && held.take(header.echoTimestampNs()) instanceof final HeldSetups.Held first) {
            begin(first.setup(), SetupFlyweight.HEADER_LENGTH, first.source(), transportIndex, true);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        if (paths != null) {
            paths.close();
        }
        super.close();
        SocketWait.release(context);
        guard.remove(this);
        input.free();
    }

    /**
     * Returns whether a datagram belongs to the image. A subscription with several destinations receives one stream
     * from several addresses. If it is encrypted, they must be those of one node.
     */
    private boolean isFrom(final ImageGuard image, final InetSocketAddress source) {
        return cipher == null && hasDestinationControl() || image.isFrom(source);
    }

    private static boolean isValid(final SetupFlyweight header) {
        final int termLength = header.termLength();
        final int termOffset = header.termOffset();
        return BitUtil.isPowerOfTwo(termLength)
                && termLength >= LogBufferDescriptor.TERM_MIN_LENGTH
                && termOffset >= 0
                && termOffset < termLength
                && termOffset % 32 == 0
                && header.activeTermId() - header.initialTermId() >= 0
                && ChannelLimits.isMtu(header.mtuLength());
    }

    private boolean mayAsk(final InetSocketAddress source) {
        final long nowNs = clock.nanoTime();
        if (nowNs - askResetNs >= SECOND_NS) {
            Arrays.fill(askCounts, 0);
            askResetNs = nowNs;
        }
        final int hash = source.getAddress().hashCode();
        return ++askCounts[(hash ^ hash >>> 16 ^ hash >>> 24) & ASK_GROUPS - 1] <= ASK_LIMIT;
    }

    private int refuse(final InetSocketAddress source, final String reason) {
        guard.refused(source, reason);
        return 0;
    }
}
