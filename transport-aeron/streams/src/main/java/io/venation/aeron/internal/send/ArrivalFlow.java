package io.venation.aeron.internal.send;

import io.aeron.Aeron;
import io.aeron.driver.FlowControl;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.UdpChannel;
import io.aeron.driver.status.StreamCounter;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.ErrorFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.venation.aeron.PublicationCounters;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.agrona.concurrent.status.CountersManager;
import org.agrona.concurrent.status.CountersReader;

/**
 * Shows in a counter how far the receivers of a UDP stream have confirmed it, and leaves the flow control to another object. A receiver confirms
 * the position that its subscribers have read. If it answers the end of the stream, its driver has all data.
 *
 * <p>The counter has the key of Aeron's stream counters. Its value is the lowest position of the receivers. If all have left, it is the
 * complement ({@code ~}) of the highest position. Before the first receiver, it is {@link Long#MAX_VALUE}.
 *
 * <p>The driver's conductor initializes and closes it, and its sender calls the other methods. Allocates nothing while the receivers stay.
 */
public final class ArrivalFlow implements FlowControl {
    public static final int TYPE_ID = PublicationCounters.TYPE_ID - 1;

    private static final class Receiver {
        private final long id;
        private long position;
        private long heardNs;

        Receiver(final long id) {
            this.id = id;
        }
    }

    private final FlowControl flow;
    private final List<Receiver> receivers = new ArrayList<>();
    private AtomicCounter counter;
    private long silenceNs;
    private long highestPosition;
    private long endPosition;
    private boolean isEnded;

    public ArrivalFlow(final FlowControl flow) {
        this.flow = flow;
    }

    @Override
    public void initialize(
            final MediaDriver.Context context,
            final CountersManager counters,
            final UdpChannel channel,
            final int streamId,
            final int sessionId,
            final long registrationId,
            final int initialTermId,
            final int termLength) {
        flow.initialize(context, counters, channel, streamId, sessionId, registrationId, initialTermId, termLength);
        silenceNs = context.publicationConnectionTimeoutNs();
        final int id = StreamCounter.allocateCounterId(
                new UnsafeBuffer(new byte[CountersReader.METADATA_LENGTH]),
                "snd-arrived",
                TYPE_ID,
                counters,
                Aeron.NULL_VALUE,
                registrationId,
                sessionId,
                streamId,
                channel.originalUriString(),
                Aeron.NULL_VALUE);
        counter = new AtomicCounter(counters.valuesBuffer(), id, counters);
        counter.setRelease(Long.MAX_VALUE);
    }

    @Override
    public long onStatusMessage(
            final StatusMessageFlyweight status,
            final InetSocketAddress source,
            final long senderLimit,
            final int initialTermId,
            final int positionBits,
            final long nowNs) {
        final long position = LogBufferDescriptor.computePosition(
                status.consumptionTermId(), status.consumptionTermOffset(), positionBits, initialTermId);
        highestPosition = Math.max(highestPosition, position);
        Receiver receiver = find(status.receiverId());
        if ((status.flags() & StatusMessageFlyweight.END_OF_STREAM_FLAG) == 0) {
            if (receiver == null) {
                receiver = new Receiver(status.receiverId());
                receivers.add(receiver);
            }
            receiver.position = Math.max(receiver.position, position);
            receiver.heardNs = nowNs;
        } else if (receiver != null && isEnded) {
            receiver.position = endPosition;
        } else { // before the end, this flag means that its subscribers have left
            receivers.remove(receiver);
        }
        publish();
        return flow.onStatusMessage(status, source, senderLimit, initialTermId, positionBits, nowNs);
    }

    private Receiver find(final long id) {
        for (int i = 0; i < receivers.size(); i++) {
            if (receivers.get(i).id == id) {
                return receivers.get(i);
            }
        }
        return null;
    }

    private void publish() {
        long lowest = Long.MAX_VALUE;
        for (int i = 0; i < receivers.size(); i++) {
            lowest = Math.min(lowest, receivers.get(i).position);
        }
        counter.setRelease(receivers.isEmpty() ? ~highestPosition : lowest);
    }

    @Override
    public long onIdle(final long nowNs, final long senderLimit, final long senderPosition, final boolean isEos) {
        if (!isEos) { // after the end, a silent receiver still counts, because the others would hide its loss
            dropSilent(nowNs);
        } else if (!isEnded) {
            isEnded = true;
            endPosition = senderPosition;
            if (flow instanceof final PacedFlow paced) {
                paced.announceEnd(nowNs);
            }
        }
        return flow.onIdle(nowNs, senderLimit, senderPosition, isEos);
    }

    private void dropSilent(final long nowNs) {
        for (int i = receivers.size() - 1; i >= 0; i--) {
            if (nowNs - receivers.get(i).heardNs > silenceNs) {
                receivers.remove(i);
                publish();
            }
        }
    }

    @Override
    public void onTriggerSendSetup(
            final StatusMessageFlyweight status, final InetSocketAddress source, final long nowNs) {
        flow.onTriggerSendSetup(status, source, nowNs);
    }

    @Override
    public long onSetup(
            final SetupFlyweight setup,
            final long senderLimit,
            final long senderPosition,
            final int positionBits,
            final long nowNs) {
        return flow.onSetup(setup, senderLimit, senderPosition, positionBits, nowNs);
    }

    @Override
    public void onError(final ErrorFlyweight error, final InetSocketAddress source, final long nowNs) {
        flow.onError(error, source, nowNs);
    }

    @Override
    public boolean hasRequiredReceivers() {
        return flow.hasRequiredReceivers();
    }

    @Override
    public int maxRetransmissionLength(final int termOffset, final int length, final int termLength, final int mtu) {
        return flow.maxRetransmissionLength(termOffset, length, termLength, mtu);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(flow, counter);
    }
}
