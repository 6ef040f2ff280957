package io.venation.aeron;

import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.seal.internal.ShortFrames;
import org.agrona.concurrent.UnsafeBuffer;

/** Offers the frames to one Aeron publication. */
final class SingleOutlet extends MessageOutlet {
    private final ExclusivePublication publication;
    private final UnsafeBuffer frame = new UnsafeBuffer(0, 0);
    private volatile boolean isAtEnd;
    /** After the last frame, or 0. */
    private long endPosition;

    SingleOutlet(final LatticePlane plane, final ExclusivePublication publication, final PublicationCounters counters) {
        super(plane, publication.channel(), publication.streamId(), counters);
        this.publication = publication;
    }

    @Override
    public long state() {
        if (publication.isConnected()) {
            return isAtEnd ? Publication.MAX_POSITION_EXCEEDED : 0;
        }
        return publication.isClosed() ? Publication.CLOSED : Publication.NOT_CONNECTED;
    }

    @Override
    int send(final long address, final int count) {
        int sent = 0;
        while (sent < count && send(address + (long) sent * SealedFrameLayout.STRIDE)) {
            sent++;
        }
        if (sent > 0) {
            turns.onOffer();
        }
        return sent;
    }

    private boolean send(final long address) {
        frame.wrap(address, ShortFrames.length(address));
        final long result = offer(publication, frame);
        if (result >= 0) {
            endPosition = result;
        } else if (result == Publication.BACK_PRESSURED) {
            counters.backPressure();
            turns.onBackPressure();
        } else if (result == Publication.MAX_POSITION_EXCEEDED) {
            isAtEnd = true;
        }
        return result >= 0;
    }

    @Override
    long progress() {
        return publication.position();
    }

    @Override
    ExclusivePublication publication() {
        return publication;
    }

    @Override
    String channel() {
        return publication.channel();
    }

    @Override
    int sessionId() {
        return publication.sessionId();
    }

    @Override
    boolean isClosed() {
        return publication.isClosed();
    }

    @Override
    void closeStreams() {
        closeStream(publication, endPosition);
    }
}
