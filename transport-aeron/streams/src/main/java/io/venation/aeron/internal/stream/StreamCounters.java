package io.venation.aeron.internal.stream;

import io.aeron.Aeron;
import io.aeron.Counter;
import io.venation.aeron.internal.AeronClients;
import java.util.concurrent.atomic.AtomicLongArray;
import org.agrona.CloseHelper;

/**
 * Keeps the counters of one stream in this process's memory and copies them to Aeron's counters file, which AeronStat
 * and other processes read. One thread writes, the stream's. Any thread may read, also after the stream has ended.
 */
public final class StreamCounters implements AutoCloseable {
    private static final long REPLY_PAUSE_NS = 200_000;

    private final AtomicLongArray values;
    /** Empty if only this process uses the counters. */
    private final Counter[] published;

    /** Receives each addition too, or null. */
    private final StreamCounters totals;

    /** Creates counters for this process only. The totals may be null, and are not closed with them. */
    public StreamCounters(final int count, final StreamCounters totals) {
        this.totals = totals;
        values = new AtomicLongArray(count);
        published = new Counter[0];
    }

    /**
     * Creates counters in Aeron's file. The driver gets all requests at once, before this method waits for its replies.
     *
     * @param typeId of the first counter; the others follow.
     * @param names  one per counter.
     * @param stream describes the stream, as the second half of each label.
     */
    public StreamCounters(final Aeron aeron, final int typeId, final String[] names, final String stream) {
        totals = null;
        values = new AtomicLongArray(names.length);
        published = new Counter[names.length];
        final long[] registrationIds = new long[names.length];
        for (int i = 0; i < names.length; i++) {
            registrationIds[i] = aeron.asyncAddCounter(typeId + i, names[i] + ": " + stream);
        }
        try {
            for (int i = 0; i < names.length; i++) {
                while ((published[i] = aeron.getCounter(registrationIds[i])) == null) {
                    AeronClients.await(aeron, REPLY_PAUSE_NS);
                }
            }
        } catch (final RuntimeException e) {
            close();
            throw e;
        }
    }

    public void add(final int index, final long value) {
        final long sum = values.getPlain(index) + value;
        values.setRelease(index, sum);
        if (published.length > 0 && !published[index].isClosed()) {
            published[index].setRelease(sum);
        }
        if (totals != null) {
            totals.add(index, value);
        }
    }

    public long get(final int index) {
        return values.getAcquire(index);
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(published);
    }

    /** Returns the histogram bucket of a batch size: 1, 2–3, 4–7, 8–15, 16–31, 32–64. */
    public static int bucket(final int frameCount) {
        return Math.min(31 - Integer.numberOfLeadingZeros(frameCount), 5);
    }
}
