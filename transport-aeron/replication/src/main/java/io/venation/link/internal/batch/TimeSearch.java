package io.venation.link.internal.batch;

import io.venation.link.LinkMessageReader;
import io.venation.message.MessageAttributes;
import io.venation.message.MessageHeader;
import java.io.IOException;
import org.agrona.DirectBuffer;

/** Finds a message by its timestamp. Timestamps can fall, so the binary search uses the highest one up to each batch. One thread. */
public final class TimeSearch {
    /** A message with its timestamp. */
    public record Result(long number, long timestampMs) {}

    private final Annotations annotations = new Annotations();
    private final LinkMessageReader reader;
    private long highestMs;
    private long timestampMs;

    private TimeSearch(final LinkMessageReader reader) {
        this.reader = reader;
    }

    /** Returns the producer's timestamp of a message, or else the time of its frame. */
    public static long timestampMs(final MessageHeader header, final MessageAttributes attributes) {
        return attributes.timestampMs() == MessageAttributes.NO_TIMESTAMP ? header.timeMs() : attributes.timestampMs();
    }

    /**
     * Returns the first message of a range whose timestamp is not earlier than a time, or null. Moves the reader.
     *
     * @throws IOException if a message that the search needs cannot be read.
     */
    public static Result find(final LinkMessageReader reader, final long first, final long end, final long timeMs)
            throws IOException {
        final TimeSearch search = new TimeSearch(reader);
        long low = first;
        for (long high = end; low < high; ) {
            final long middle = (low + high) >>> 1;
            reader.seek(middle);
            search.read(true);
            if (search.highestMs >= timeMs) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        reader.seek(low);
        for (long number = low; number < end; number++) {
            search.read(false);
            if (search.timestampMs >= timeMs) {
                return new Result(number, search.timestampMs);
            }
        }
        return null;
    }

    /** Does the same for the highest timestamp. If only deleted messages had it, the result is null. */
    public static Result findLatest(final LinkMessageReader reader, final long first, final long end)
            throws IOException {
        if (first >= end) {
            return null;
        }
        final TimeSearch search = new TimeSearch(reader);
        reader.seek(end - 1);
        search.read(true);
        return find(reader, first, end, search.highestMs);
    }

    private void read(final boolean isProbe) throws IOException {
        if (reader.poll(isProbe ? this::onProbe : this::onMessage, 1) <= 0) {
            throw new IOException("message " + reader.next() + " cannot be read");
        }
    }

    private void onProbe(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header) {
        highestMs = annotations.highestTimestampMs(header);
    }

    private void onMessage(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header) {
        timestampMs = timestampMs(header, header.attributes());
    }
}
