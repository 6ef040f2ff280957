package io.venation.link;

import io.aeron.Aeron;
import io.aeron.Counter;
import io.venation.aeron.SubscriptionCounters;
import io.venation.frame.SealedFrameLayout;
import io.venation.journal.PeerStatus;
import org.agrona.CloseHelper;

/**
 * Shows the status of a sink as Aeron counters, with type ids from {@link #TYPE_ID}. One thread: that of the {@link
 * LinkSource}.
 */
final class SinkCounters implements AutoCloseable {
    /** Type id of the first counter; the others follow. */
    static final int TYPE_ID = SubscriptionCounters.TYPE_ID + 64;

    private static final String[] NAMES = {
        "venation link frames durable there",
        "venation link frames behind",
        "venation link ms behind",
        "venation link round trip ns",
        "venation link bytes per second",
        "venation link bytes behind",
        "venation link loss ppm",
        "venation link line bytes per second"
    };

    private final Counter[] counters = new Counter[NAMES.length];

    SinkCounters(final Aeron aeron, final String sink) {
        try {
            for (int i = 0; i < NAMES.length; i++) {
                counters[i] = aeron.addCounter(TYPE_ID + i, NAMES[i] + ": " + sink);
            }
        } catch (final RuntimeException e) {
            close();
            throw e;
        }
    }

    void set(final PeerStatus status, final long behindFrames, final long behindMs) {
        final boolean isStreaming = status.isStreaming();
        set(0, status.durable());
        set(1, behindFrames);
        set(2, behindMs);
        set(3, isStreaming ? status.roundTripNs() : PeerStatus.UNKNOWN);
        set(4, isStreaming ? status.bytesPerSecond() : 0);
        set(5, behindFrames * SealedFrameLayout.LENGTH);
        set(6, isStreaming ? status.lossPpm() : PeerStatus.UNKNOWN);
        set(7, isStreaming ? status.lineBytesPerSecond() : PeerStatus.UNKNOWN);
    }

    private void set(final int index, final long value) {
        if (!counters[index].isClosed()) {
            counters[index].setRelease(value);
        }
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(counters);
    }
}
