package io.venation.link.internal.aeron;

import io.aeron.Aeron;
import io.aeron.Counter;
import io.venation.aeron.SubscriptionCounters;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.journal.internal.PeerStatus;
import io.venation.link.internal.peer.Peer;
import io.venation.link.internal.source.SourceStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemEpochClock;

/**
 * Shows the status of each sink as Aeron counters, with type ids from {@link #TYPE_ID}. Frames and bytes are sums over the streams of
 * the sink, and the other values are maxima. One thread: that of the source.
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

    private final Aeron aeron;
    /** The registration ids. A commit would have to wait if this thread waited for the driver. */
    private final Map<String, long[]> sinks = new HashMap<>();

    SinkCounters(final Aeron aeron) {
        this.aeron = aeron;
    }

    void update(final List<SourceStream> streams) throws IOException {
        final Map<String, long[]> values = new HashMap<>();
        for (final SourceStream stream : streams) {
            for (final Peer site : stream.sites()) {
                if (site.hasEntry()) {
                    add(values.computeIfAbsent(site.name, _ -> noValues()), stream, site.entry());
                }
            }
        }
        for (final String sink : List.copyOf(sinks.keySet())) {
            if (!values.containsKey(sink)) {
                remove(sinks.remove(sink));
            }
        }
        values.forEach(this::set);
    }

    private static long[] noValues() {
        return new long[] {0, 0, 0, PeerStatus.UNKNOWN, 0, 0, PeerStatus.UNKNOWN, PeerStatus.UNKNOWN};
    }

    private static void add(final long[] values, final SourceStream stream, final PeerStatus site) throws IOException {
        final long durable = site.isSource() ? site.durable() : site.confirmed();
        values[0] += durable;
        values[1] += Math.max(0, stream.control.written() - durable);
        values[2] =
                Math.max(values[2], stream.control.ageMs(stream.directory, durable, SystemEpochClock.INSTANCE.time()));
        values[5] = values[1] * SealedFrameLayout.LENGTH;
        if (site.isStreaming()) {
            values[3] = Math.max(values[3], site.roundTripNs());
            values[4] += site.bytesPerSecond();
            values[6] = Math.max(values[6], site.lossPpm());
            values[7] = Math.max(values[7], site.lineBytesPerSecond());
        }
    }

    private void set(final String sink, final long[] values) {
        final long[] ids = sinks.computeIfAbsent(
                sink,
                _ -> IntStream.range(0, NAMES.length)
                        .mapToLong(i -> aeron.asyncAddCounter(TYPE_ID + i, NAMES[i] + ": " + sink))
                        .toArray());
        for (int i = 0; i < NAMES.length; i++) {
            final Counter counter = aeron.getCounter(ids[i]);
            if (counter != null && !counter.isClosed()) {
                counter.setRelease(values[i]);
            }
        }
    }

    private void remove(final long[] ids) {
        CloseHelper.quietClose(() -> LongStream.of(ids).forEach(aeron::asyncRemoveCounter));
    }

    @Override
    public void close() {
        sinks.values().forEach(this::remove);
    }
}
