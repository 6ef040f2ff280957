package io.venation.aeron.internal.send;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.UnicastFlowControl;
import io.aeron.driver.media.UdpChannel;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.venation.aeron.LineOptions;
import io.venation.aeron.internal.DriverInternals;
import io.venation.aeron.internal.TermMemory;
import io.venation.aeron.internal.congestion.LineFigures;
import io.venation.aeron.internal.congestion.LineRate;
import io.venation.aeron.internal.congestion.LineReport;
import io.venation.aeron.internal.path.NetworkPath;
import io.venation.aeron.internal.path.NetworkPaths;
import io.venation.aeron.internal.path.PathOutput;
import io.venation.aeron.internal.repair.ParityEncoder;
import io.venation.aeron.internal.repair.ParityStrength;
import io.venation.aeron.internal.repair.RepairQueue;
import io.venation.aeron.internal.repair.RepairWatch;
import io.venation.security.internal.DatagramPeer;
import java.net.InetSocketAddress;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.status.CountersManager;

/**
 * Sends one stream at the rate of its line, repairs first. Pacing begins with the first {@link LineReport}.
 *
 * <p>One thread: the driver's sender.
 */
final class PacedFlow extends UnicastFlowControl {
    /** Aeron passes so many bytes of frames in one turn. The driver receives twice as much in its next turn, so it keeps up. */
    private static final int RUN_LENGTH = 96 * 1024;

    /** Filler costs 2 % of a line. From 400 Mbit/s on a short line, the processors are more likely to limit the stream. */
    private static final double FILLER_RATE = 0.05;

    private static final long FILLER_ROUND_TRIP_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final int PART_BITS = 10;
    private static final int PART_COUNT = 1 << PART_BITS;

    private final SendPacing pacing;
    private final LineOptions options;
    private final Supplier<DatagramPeer> peer;
    /** Null if the stream uses the socket of its endpoint. */
    private final NetworkPath path;

    private final LineFigures status = new LineFigures();

    /** The driver's clock, which also gives the time of {@link #onIdle}. After a pause of the process, it is behind the system's. */
    private NanoClock clock;

    private Runnable allocation;
    private PacedSendEndpoint endpoint;
    private NetworkPublication publication;
    /** Null until the stream is paced. */
    private LineOutput output;
    /** Null without a path. */
    private PathOutput pathOutput;

    private int pathChangeCount;
    private boolean mayGrow;
    private LineRate rate;
    private RepairQueue repairs;
    private final RepairWatch watch = new RepairWatch();
    /** Null while the stream has no parity. */
    private ParityEncoder parity;
    /** Null if the options fix the parity. */
    private ParityStrength strength;

    /** When the first datagram of the parity's group has left. */
    private long groupNs;

    private boolean fillsDatagrams;
    /** Another publication can copy the MTU of one with a tag, so Aeron must keep the true value. */
    private boolean hasTag;
    /** 0 until the stream has announced itself through {@link PacedSendEndpoint#send}. */
    private int mtu;

    private long newCount;
    private long repairCount;
    private long sentBytes;
    private long repairedBytes;
    private int termBits;
    private int initialTermId;
    private long windowEnd;
    private long sentPosition;
    /** Is ahead of Aeron's position if the socket has taken only a part of a run. */
    private long addedPosition;

    private long arrivedPosition;
    /** Bytes of new data that {@code ZeroTail} has omitted. They do not count for the window, because they are not on the line. */
    private long omittedBytes;
    /** Divides a term into equal parts. Each entry is {@link #omittedBytes} after the last datagram that ended in that part. */
    private long[] omittedBytesAt;

    /**
     * Creates the flow of a stream.
     *
     * @param peer returns the receiver of the stream, or null if there is no connection; null if the stream is not encrypted.
     * @param path to the receiver, or null.
     */
    PacedFlow(
            final SendPacing pacing,
            final LineOptions options,
            final Supplier<DatagramPeer> peer,
            final NetworkPath path) {
        this.path = path;
        this.pacing = pacing;
        this.options = options;
        this.peer = peer;
    }

    @Override
    public void initialize(
            final MediaDriver.Context context,
            final CountersManager counters,
            final UdpChannel channel,
            final int streamId,
            final int sessionId,
            final long registrationId,
            final int firstTermId,
            final int termLength) {
        TermMemory.require(context, channel, termLength);
        super.initialize(context, counters, channel, streamId, sessionId, registrationId, firstTermId, termLength);
        clock = context.nanoClock();
        hasTag = channel.channelUri().entityTag() != null;
        mayGrow = channel.channelUri().containsKey(NetworkPaths.GROWTH_PARAMETER);
        initialTermId = firstTermId;
        termBits = LogBufferDescriptor.positionBitsToShift(termLength);
        pacing.add(channel.canonicalForm(), streamId, sessionId, this);
        allocation = () -> TermMemory.allocate(context, channel, TermMemory.PUBLICATIONS, registrationId);
    }

    void start(final PacedSendEndpoint sendEndpoint, final NetworkPublication networkPublication) {
        endpoint = sendEndpoint;
        publication = networkPublication;
        pathOutput = path == null ? null : new PathOutput(path, endpoint.cipher());
        allocation.run(); // its file exists now
    }

    /** Returns the peer that receives the stream, or null if it is not encrypted, or there is no connection. */
    DatagramPeer peer() {
        return peer == null ? null : peer.get();
    }

    PacedSendEndpoint endpoint() {
        return endpoint;
    }

    NetworkPath path() {
        return path;
    }

    PathOutput pathOutput() {
        return pathOutput;
    }

    LineOutput output() {
        return output;
    }

    boolean isPaced() {
        return rate != null;
    }

    /** Reads the MTU from the first announcement of the stream. Later ones would contain {@link #RUN_LENGTH} instead. */
    void onOwnSetup(final SetupFlyweight setup) {
        if (mtu == 0) {
            mtu = setup.mtuLength();
        }
        setup.mtuLength(mtu);
    }

    int mtu() {
        return mtu;
    }

    /** Returns up to which length a datagram can take further frames, if the path carries more than the MTU of the stream. */
    int fullLength() {
        return path == null || parity != null || !(mayGrow || path.usesTcp())
                ? mtu
                : Math.max(1, path.fullLength() / mtu) * mtu;
    }

    private boolean usesTcp() {
        return path != null && path.usesTcp();
    }

    void onReport(final DirectBuffer message) {
        final long nowNs = clock.nanoTime();
        if (rate == null) {
            output = path == null ? endpoint.output() : new LineOutput(pathOutput);
            beginPacing(nowNs);
            if (!hasTag) {
                DriverInternals.setRunLength(publication, RUN_LENGTH);
            }
        }
        if (path != null && path.changeCount() != pathChangeCount) {
            pathChangeCount = path.changeCount();
            beginRate(nowNs);
        }
        chooseFormat(
                message.getInt(LineReport.FEATURES_OFFSET, ByteOrder.LITTLE_ENDIAN),
                rate.roundTripNs(),
                rate.bandwidth());
        setParity(usesTcp() ? 0 : groupLength(nowNs));
        arrivedPosition = Math.max(
                arrivedPosition,
                position(
                        message.getInt(LineReport.TERM_ID_OFFSET, ByteOrder.LITTLE_ENDIAN),
                        message.getInt(LineReport.TERM_OFFSET_OFFSET, ByteOrder.LITTLE_ENDIAN)));
        final long roundTripNs = message.getLong(LineReport.ROUND_TRIP_NS_OFFSET, ByteOrder.LITTLE_ENDIAN);
        if (roundTripNs > 0) {
            rate.onRoundTrip(roundTripNs, nowNs);
        }
        rate.onArrival(
                message.getLong(LineReport.ARRIVED_BYTES_OFFSET, ByteOrder.LITTLE_ENDIAN),
                message.getLong(LineReport.ARRIVED_NS_OFFSET, ByteOrder.LITTLE_ENDIAN),
                nowNs);
        status.update(
                sentBytes,
                rate.roundTripNs(),
                (long) (rate.bandwidth() * 1e9),
                repairedBytes * 1_000_000 / Math.max(1, arrivedPosition + repairedBytes));
    }

    private int groupLength(final long nowNs) {
        if (strength == null) {
            return options.parity();
        }
        final int groupLength = strength.groupLength(newCount, repairCount);
        return strength.isUseful(sentBytes, rate.roundTripNs(), nowNs) ? groupLength : 0;
    }

    void beginPacing(final long nowNs) {
        beginRate(nowNs);
        repairs = new RepairQueue();
        strength = options.parity() == LineOptions.PARITY_AUTO ? new ParityStrength(nowNs) : null;
        omittedBytesAt = new long[PART_COUNT];
    }

    private void beginRate(final long nowNs) {
        rate = new LineRate(options.bytesPerSecond() / 1e9, nowNs, nowNs);
    }

    private void setParity(final int groupLength) {
        if (groupLength == 0) {
            if (parity != null) {
                parity.free();
            }
            parity = null;
        } else if (parity == null) {
            parity = new ParityEncoder(groupLength);
        } else {
            parity.groupLength(groupLength);
        }
    }

    /** Chooses among the features of the receiver. The bandwidth is in bytes per nanosecond. */
    void chooseFormat(final int features, final long roundTripNs, final double bandwidth) {
        fillsDatagrams = (features & LineReport.FILLER) != 0
                && options.bytesPerSecond() == LineOptions.NO_LIMIT
                && !usesTcp()
                && roundTripNs <= FILLER_ROUND_TRIP_NS
                && bandwidth >= FILLER_RATE;
    }

    /** Returns whether zeros should extend nearly full datagrams to the MTU, so that they do not end a batch. */
    boolean fillsDatagrams() {
        return fillsDatagrams;
    }

    LineFigures status() {
        return status;
    }

    /** Returns the parity of the stream, or null if it has none. */
    ParityEncoder parity() {
        return parity;
    }

    /** Counts datagrams with the length that each has on the line. */
    void onSent(final int length, final int count) {
        final int packetBytes = count * (length + LineReport.PACKET_OVERHEAD);
        rate.onSent(packetBytes);
        sentBytes += packetBytes;
    }

    /** Records adjacent datagrams of new data, which each fill so many bytes of the term, and how many of their bytes were omitted. */
    void onAdded(final long position, final int spanLength, final int count, final int omittedLength) {
        omittedBytes += omittedLength;
        newCount += count;
        if (strength != null && parity != null && parity.isEmpty()) {
            groupNs = clock.nanoTime();
        }
        addedPosition = position;
        for (int i = 0; i < count; i++) {
            addedPosition += spanLength;
            omittedBytesAt[part(addedPosition)] = omittedBytes;
        }
    }

    long addedPosition() {
        return addedPosition;
    }

    /** Returns the part of its term in which a position or a term offset lies. */
    private int part(final long position) {
        return (int) (position >>> (termBits - PART_BITS)) & (PART_COUNT - 1);
    }

    void onRequest(final int termId, final int termOffset, final int length) {
        final long position = position(termId, termOffset);
        if (position >= 0 && termOffset >>> termBits == 0 && termOffset % FrameDescriptor.FRAME_ALIGNMENT == 0) {
            repairs.add(position, Math.min(length, (1 << termBits) - termOffset));
        }
    }

    /**
     * Moves the beginning of a reported window forward, if a padding has taken the sender more than half a term ahead of it. Aeron would
     * reject the message, and disconnect the stream while the subscriber pauses. The end of the window stays.
     */
    void trimWindow(final StatusMessageFlyweight message) {
        final int termMask = (1 << termBits) - 1;
        final long lowest = sentPosition - (1 << termBits - 1);
        final long excess = lowest - position(message.consumptionTermId(), message.consumptionTermOffset());
        if ((sentPosition & termMask) == 0 && excess > 0 && excess <= message.receiverWindowLength()) {
            message.consumptionTermId(initialTermId + (int) (lowest >> termBits))
                    .consumptionTermOffset((int) lowest & termMask)
                    .receiverWindowLength(message.receiverWindowLength() - (int) excess);
        }
    }

    @Override
    public long onStatusMessage(
            final StatusMessageFlyweight message,
            final InetSocketAddress receiver,
            final long senderLimit,
            final int firstTermId,
            final int positionBitsToShift,
            final long nowNs) {
        windowEnd = super.onStatusMessage(message, receiver, windowEnd, firstTermId, positionBitsToShift, nowNs);
        return isPaced() ? senderLimit : Math.max(senderLimit, windowEnd);
    }

    /** The driver's sender calls this in each turn in which the stream has sent nothing. */
    @Override
    public long onIdle(
            final long nowNs, final long senderLimit, final long senderPosition, final boolean isEndOfStream) {
        sentPosition = senderPosition;
        if (peer != null) {
            endpoint.sendSetups();
        }
        if (!isPaced()) {
            if (pathOutput != null) {
                pathOutput.flush();
            }
            return senderLimit;
        }
        // If there is room for the next datagram, none waits.
        final boolean isDrained = senderLimit - senderPosition >= mtu;
        if (isDrained) {
            onDrained(nowNs);
        }
        final int budget = repair(rate.budget(nowNs));
        output.flush(this);
        final long windowLength = rate.windowLength() + omittedBytes - omittedBytesAt[part(arrivedPosition)];
        final long limit = repairs.isEmpty()
                ? Math.clamp(
                        Math.min(windowEnd, arrivedPosition + windowLength),
                        senderPosition,
                        senderPosition + (budget > 0 ? Math.max(budget, mtu) : 0)) // a datagram can exceed any budget
                : senderPosition;
        if (!isDrained && limit > senderLimit) {
            pacing.onOpened();
        } else if (budget <= 0 && !(isDrained && repairs.isEmpty())) {
            pacing.onHeld();
        }
        return limit;
    }

    /** Sends the end of the stream at once, because a close waits for the answer. Aeron would wait up to 100 ms. */
    void announceEnd(final long nowNs) {
        DriverInternals.hastenHeartbeat(publication, nowNs);
    }

    private void onDrained(final long nowNs) {
        if (strength != null) {
            strength.onDrained(nowNs);
        }
        if (parity != null
                && !parity.isEmpty()
                && (strength == null || nowNs - groupNs >= ParityStrength.waitNs(rate.roundTripNs()))) {
            output.addParity(this);
        }
    }

    /** Sends repairs, and returns the rest of the budget. */
    private int repair(final int budget) {
        final long limit = sentBytes + budget;
        while (!repairs.isEmpty() && sentBytes < limit) {
            final long position = repairs.position();
            final int length = endpoint.repair(
                    this,
                    publication,
                    initialTermId + (int) (position >>> termBits),
                    (int) position & (1 << termBits) - 1,
                    repairs.length());
            if (length == PacedSendEndpoint.BLOCKED) {
                return 0;
            }
            if (length > 0 && path != null && watch.onRepair(position, rate.roundTripNs(), clock.nanoTime())) {
                path.onStall();
            }
            repairedBytes += length;
            repairCount += length > 0 ? 1 : 0;
            repairs.remove(length > 0 ? length : repairs.length());
        }
        return (int) (limit - sentBytes);
    }

    long position(final int termId, final int termOffset) {
        return LogBufferDescriptor.computePosition(termId, termOffset, termBits, initialTermId);
    }

    @Override
    public void close() {
        pacing.remove(this);
        setParity(0);
        if (pathOutput != null) {
            pathOutput.free();
            if (output != null) { // otherwise it belongs to the socket
                output.free();
            }
        }
    }
}
