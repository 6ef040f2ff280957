package io.venation.aeron;

import io.aeron.AeronCounters;
import io.aeron.CommonContext;
import io.aeron.Publication;
import io.venation.aeron.internal.send.ArrivalFlow;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.status.CountersReader;

/**
 * Follows the readers of a closed publication through the counters of the driver, until each has reached the end or has left. The readers are
 * the subscribers on this driver, and the receivers of a UDP stream. Aeron's own drivers only show how far they have sent such a stream.
 *
 * <p>One thread at a time. The Aeron client must be open.
 */
final class ClosedStream {
    /** Key of a driver's stream counter: registration id i64, session id i32, stream id i32, channel. */
    private static final int SESSION_ID_OFFSET = Long.BYTES;

    private static final int STREAM_ID_OFFSET = SESSION_ID_OFFSET + Integer.BYTES;
    private static final int SUBSCRIBER = AeronCounters.DRIVER_SUBSCRIBER_POSITION_TYPE_ID;
    private static final int SENDER = AeronCounters.DRIVER_SENDER_POSITION_TYPE_ID;
    private static final long SETTLE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    final int sessionId;
    private final int streamId;
    private final long endPosition;
    private final CountersReader counters;
    private final List<Reader> readers = new ArrayList<>();
    private final boolean wasConnected;
    /** Of the readers that have left before the close, if no other one is there. */
    private final long formerPosition;

    /**
     * Finds the readers.
     *
     * @param publication   which the caller closes next.
     * @param endPosition   after its last data.
     * @param subscriptions of the same plane.
     */
    ClosedStream(
            final Publication publication,
            final long endPosition,
            final CountersReader counters,
            final List<FrameSubscription> subscriptions) {
        this.endPosition = endPosition;
        this.counters = counters;
        sessionId = publication.sessionId();
        streamId = publication.streamId();
        wasConnected = publication.isConnected();
        counters.forEach((counterId, typeId, key, _) -> {
            if ((typeId == SUBSCRIBER || typeId == SENDER || typeId == ArrivalFlow.TYPE_ID) && isOwn(key, 0)) {
                readers.add(new Reader(counterId, typeId, key.getLong(0), subscriptions));
            }
        });
        if (readers.stream().anyMatch(reader -> reader.typeId == ArrivalFlow.TYPE_ID)) {
            readers.removeIf(reader -> reader.typeId == SENDER);
        }
        formerPosition = readers.isEmpty() ? formerPosition(publication, subscriptions) : endPosition;
    }

    private boolean isOwn(final DirectBuffer buffer, final int keyOffset) {
        return buffer.getInt(keyOffset + SESSION_ID_OFFSET) == sessionId
                && buffer.getInt(keyOffset + STREAM_ID_OFFSET) == streamId;
    }

    /** In the turn in which the last subscriber of an IPC stream leaves, the driver lowers the limit to the position that was read. */
    private long formerPosition(final Publication publication, final List<FrameSubscription> subscriptions) {
        final long startNs = System.nanoTime();
        while (publication.channel().startsWith(CommonContext.IPC_CHANNEL)
                && publication.positionLimit() > publication.position()
                && System.nanoTime() - startNs < SETTLE_NS) {
            LockSupport.parkNanos(1);
        }
        final long limit = publication.positionLimit();
        return subscriptions.stream()
                .filter(subscription -> subscription.streamId() == streamId && subscription.image(sessionId) != null)
                .mapToLong(subscription -> subscription.deliveredPosition(sessionId, limit))
                .max()
                .orElse(limit);
    }

    /** Reads the counters again. Returns whether a reader has advanced. */
    boolean update() {
        boolean hasAdvanced = false;
        for (final Reader reader : readers) {
            final long before = reader.position;
            reader.update();
            hasAdvanced |= before < endPosition && reader.position > before;
        }
        return hasAdvanced;
    }

    /** Returns whether no more data can arrive. */
    boolean isOver() {
        return readers.stream().allMatch(reader -> reader.hasLeft || reader.position >= endPosition);
    }

    /** Returns how many bytes at the end of the stream are not known to have reached all readers. */
    long missingLength() {
        long lowest = Math.min(formerPosition, endPosition);
        for (final Reader reader : readers) {
            lowest = Math.min(lowest, reader.position);
        }
        return endPosition - lowest;
    }

    IllegalStateException loss() {
        return new IllegalStateException("streamId=" + streamId + ": closed, but its last " + missingLength()
                + " bytes are not known to have arrived. A subscriber has left, has stopped reading, or cannot be reached."
                + " If it has only paused, raise closeTimeoutNs");
    }

    private final class Reader {
        private final int counterId;
        private final int typeId;
        private final long registrationId;
        /** Null unless the reader belongs to the same plane. Its polls take more frames from the driver than they deliver. */
        private final FrameSubscription local;

        private long counted;
        private long position;
        private boolean isFreed;
        private boolean hasLeft;

        Reader(
                final int counterId,
                final int typeId,
                final long registrationId,
                final List<FrameSubscription> subscriptions) {
            this.counterId = counterId;
            this.typeId = typeId;
            this.registrationId = registrationId;
            local = subscriptions.stream()
                    .filter(subscription -> subscription.aeronSubscription().registrationId() == registrationId)
                    .findAny()
                    .orElse(null);
        }

        void update() {
            final boolean isClosed = local != null && local.isClosed();
            boolean hasReceivers = typeId != SENDER || wasConnected;
            if (!isFreed) {
                isFreed = !isAllocated();
                final long value = counters.getCounterValue(counterId);
                // a freed counter keeps its last value for a second
                if (isAllocated() || counters.getCounterState(counterId) == CountersReader.RECORD_RECLAIMED) {
                    counted = Math.max(counted, value < 0 ? ~value : value);
                    hasReceivers &= value >= 0;
                }
            }
            position = local == null ? counted : local.deliveredPosition(sessionId, counted);
            hasLeft = isClosed || !hasReceivers || (isFreed && position == counted);
        }

        private boolean isAllocated() {
            final int keyOffset = CountersReader.metaDataOffset(counterId) + CountersReader.KEY_OFFSET;
            return counters.getCounterState(counterId) == CountersReader.RECORD_ALLOCATED
                    && counters.getCounterTypeId(counterId) == typeId
                    && counters.metaDataBuffer().getLong(keyOffset) == registrationId
                    && isOwn(counters.metaDataBuffer(), keyOffset);
        }
    }
}
