package io.venation.link.internal.aeron;

import io.aeron.AeronCounters;
import io.aeron.Publication;
import io.venation.aeron.internal.path.LineStatus;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.link.internal.wire.Channel;
import org.agrona.concurrent.status.CountersReader;

/**
 * Infers from the counters of the source's driver whether the frame stream of a session reaches the sink. The sink reports only
 * durable frames, so its messages do not tell a lost frame from one that waits for the disk.
 *
 * <p>One thread: that of the source. Allocates nothing.
 */
final class FrameDelivery {
    /** Evidence of loss counts for so many beats, because repairs become rare if they fail. */
    private static final int LOSS_BEATS = 3;

    /** With headers and parity, the network path carries up to this multiple of the new bytes. More bytes are repairs. */
    private static final int OVERHEAD_FACTOR = 3;

    private final CountersReader counters;
    private final Publication publication;
    private final int positionId;
    private final int requestsId;

    private long offeredPosition;
    private long sentPosition;
    private long requestCount;
    private long lineBytes;
    private int lossBeats;

    FrameDelivery(final CountersReader counters, final Publication publication) {
        this.counters = counters;
        this.publication = publication;
        positionId = find(AeronCounters.DRIVER_SENDER_POSITION_TYPE_ID);
        requestsId = find(AeronCounters.DRIVER_SENDER_NAKS_RECEIVED_TYPE_ID);
    }

    private int find(final int typeId) {
        return counters.findByTypeIdAndRegistrationId(typeId, publication.registrationId());
    }

    /** Reads the counters, once a second. The line is null if the driver has not measured it. */
    Channel.Delivery onBeat(final LineStatus line) {
        if (positionId == CountersReader.NULL_COUNTER_ID || requestsId == CountersReader.NULL_COUNTER_ID) {
            return Channel.Delivery.CLEAR; // IPC loses nothing
        }
        final long position = counters.getCounterValue(positionId);
        final long requests = counters.getCounterValue(requestsId);
        final long newBytes = position - sentPosition;
        final boolean hasQueue = position < offeredPosition;
        // On a measured line, the pacer repairs the losses, and Aeron does not count the requests.
        final boolean repeats =
                line == null ? requests != requestCount : line.sentBytes() - lineBytes > OVERHEAD_FACTOR * newBytes;
        lossBeats = repeats || (hasQueue && newBytes == 0) ? LOSS_BEATS : Math.max(0, lossBeats - 1);

        offeredPosition = publication.position();
        sentPosition = position;
        requestCount = requests;
        lineBytes = line == null ? 0 : line.sentBytes();
        if (lossBeats > 0) {
            return Channel.Delivery.FAILING;
        }
        if (!hasQueue) {
            return Channel.Delivery.CLEAR;
        }
        return newBytes < SealedFrameLayout.LENGTH ? Channel.Delivery.CRAWLING : Channel.Delivery.QUEUED;
    }
}
