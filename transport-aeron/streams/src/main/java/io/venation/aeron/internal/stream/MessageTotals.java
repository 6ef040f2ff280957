package io.venation.aeron.internal.stream;

import io.aeron.Subscription;
import io.venation.message.MessageLoss;
import io.venation.metrics.Metric;
import io.venation.metrics.Metrics;
import io.venation.metrics.Samples;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Sums the messages and losses of a plane by stream id. Each open stream writes its own counters, so it needs no atomic operation. The
 * next stream with its id continues them. Any thread.
 */
public final class MessageTotals implements Metrics.Source {
    /** Index of the sent or delivered messages. */
    public static final int MESSAGES = 0;

    public static final int LOST = 1;
    private static final int LOSSES = 2;

    private static final String STREAM_ID = "stream_id";

    private record Entry(int streamId, StreamCounters counters, BooleanSupplier isClosed) {}

    private final List<Entry> sent = new ArrayList<>();
    private final List<Entry> received = new ArrayList<>();

    @SuppressWarnings("EnumOrdinal")
    public // the counters stay in this process
    static int indexOf(final MessageLoss loss) {
        return LOSSES + loss.ordinal();
    }

    public StreamCounters ofPublication(final int streamId, final BooleanSupplier isClosed) {
        return take(sent, streamId, isClosed);
    }

    public StreamCounters of(final Subscription subscription) {
        return take(received, subscription.streamId(), subscription::isClosed);
    }

    private synchronized StreamCounters take(
            final List<Entry> entries, final int streamId, final BooleanSupplier isClosed) {
        final Entry former = entries.stream()
                .filter(entry -> entry.streamId == streamId && entry.isClosed.getAsBoolean())
                .findFirst()
                .orElse(null);
        entries.remove(former);
        final StreamCounters counters =
                former == null ? new StreamCounters(LOSSES + MessageLoss.values().length, null) : former.counters;
        entries.add(new Entry(streamId, counters, isClosed));
        return counters;
    }

    @Override
    public synchronized void addTo(final Samples samples) {
        for (final Entry entry : sent) {
            samples.add(Metric.SENT_MESSAGES_TOTAL, Map.of(STREAM_ID, Integer.toString(entry.streamId)), (double)
                    entry.counters.get(MESSAGES));
        }
        for (final Entry entry : received) {
            final String id = Integer.toString(entry.streamId);
            samples.add(Metric.RECEIVED_MESSAGES_TOTAL, Map.of(STREAM_ID, id), (double) entry.counters.get(MESSAGES));
            samples.add(Metric.LOST_MESSAGES_TOTAL, Map.of(STREAM_ID, id), (double) entry.counters.get(LOST));
            for (final MessageLoss loss : MessageLoss.values()) {
                samples.add(
                        Metric.MESSAGE_LOSSES_TOTAL,
                        Map.of(STREAM_ID, id, Samples.REASON, loss.name().toLowerCase(Locale.ROOT)),
                        (double) entry.counters.get(indexOf(loss)));
            }
        }
    }
}
