package io.venation.aeron.internal.congestion;

import io.aeron.driver.MaxMulticastFlowControl;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.StatusMessageFlyweight;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Controls the flow of a stream with several receivers, such as the log of a cluster. The sender waits for the slowest receiver that still
 * makes progress.
 *
 * <p>By default, Aeron waits only for the fastest receiver. Under load, another one soon needs data that the short terms no longer contain,
 * and drops out. Aeron's {@code fc=min} waits for all receivers, so one member with a hanging disk would stop the cluster.
 *
 * <p>Aeron ignores the status messages of a receiver that is more than half a term behind. So the sender does not wait for it.
 *
 * <p>One thread: the driver's sender.
 */
public final class GroupFlow extends MaxMulticastFlowControl {
    /**
     * The sender waits for a receiver for this time after its last progress. Progress is an advance of half a window, or a position within
     * half a window of the sender.
     */
    static final long PATIENCE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A node has another id after each start. So the sender forgets a receiver that is silent for this time. */
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(10);

    private static final class Receiver {
        private final long id;
        private long position;
        private int windowLength;
        private long heardNs;
        /** Position and time of the last progress. */
        private long progressPosition;

        private long progressNs;

        Receiver(final long id, final long position, final long nowNs) {
            this.id = id;
            progressPosition = position;
            progressNs = nowNs;
        }
    }

    private final List<Receiver> receivers = new ArrayList<>();
    private long sentPosition;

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
        final Receiver receiver = receiver(status.receiverId(), position, nowNs);
        receiver.position = Math.max(receiver.position, position);
        receiver.windowLength = status.receiverWindowLength();
        receiver.heardNs = nowNs;
        final int halfWindow = receiver.windowLength / 2;
        if (sentPosition - position < halfWindow || position - receiver.progressPosition >= halfWindow) {
            renewAfterPause(nowNs);
            receiver.progressPosition = position;
            receiver.progressNs = nowNs;
        }
        if ((status.flags() & StatusMessageFlyweight.END_OF_STREAM_FLAG) != 0) {
            receivers.remove(receiver);
        }
        return limit(senderLimit, nowNs);
    }

    /** Gives all running receivers new time if all have paused. Otherwise the first one that continues would leave the others behind. */
    private void renewAfterPause(final long nowNs) {
        for (int i = 0; i < receivers.size(); i++) {
            if (nowNs - receivers.get(i).progressNs < PATIENCE_NS) {
                return;
            }
        }
        for (final Receiver receiver : receivers) {
            if (nowNs - receiver.heardNs < PATIENCE_NS) {
                receiver.progressNs = nowNs;
            }
        }
    }

    private Receiver receiver(final long id, final long position, final long nowNs) {
        for (int i = 0; i < receivers.size(); i++) {
            if (receivers.get(i).id == id) {
                return receivers.get(i);
            }
        }
        receivers.removeIf(other -> nowNs - other.heardNs > SILENCE_NS);
        receivers.add(new Receiver(id, position, nowNs));
        return receivers.getLast();
    }

    @Override
    public long onIdle(final long nowNs, final long senderLimit, final long senderPosition, final boolean isEnded) {
        sentPosition = senderPosition;
        return limit(senderLimit, nowNs);
    }

    private long limit(final long senderLimit, final long nowNs) {
        long highest = senderLimit;
        long lowest = Long.MAX_VALUE;
        for (int i = 0; i < receivers.size(); i++) {
            final Receiver receiver = receivers.get(i);
            final long limit = receiver.position + receiver.windowLength;
            highest = Math.max(highest, limit);
            if (nowNs - receiver.progressNs < PATIENCE_NS) {
                lowest = Math.min(lowest, limit);
            }
        }
        return Math.clamp(lowest, senderLimit, highest);
    }
}
