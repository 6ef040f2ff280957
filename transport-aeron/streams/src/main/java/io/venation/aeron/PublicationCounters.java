package io.venation.aeron;

import io.aeron.Aeron;
import io.venation.aeron.internal.stream.StreamCounters;
import io.venation.metrics.Metric;
import io.venation.metrics.Samples;
import java.util.Map;

/**
 * Counts the frames of one publication. AeronStat shows these counters with type ids from {@link #TYPE_ID}. The sending
 * agent writes them; any thread may read them.
 */
public final class PublicationCounters implements AutoCloseable {
    /** Type id of the first counter in Aeron's counters file; the others follow. */
    public static final int TYPE_ID = 12_288;

    private static final String[] NAMES = {
        "venation frames sealed",
        "venation payload bytes sealed",
        "venation frames aborted",
        "venation claims back-pressured",
        "venation seals of 1 frame",
        "venation seals of 2-3 frames",
        "venation seals of 4-7 frames",
        "venation seals of 8-15 frames",
        "venation seals of 16 frames"
    };
    private static final int SEALED = 0;
    private static final int BYTES = 1;
    private static final int ABORTED = 2;
    private static final int BACK_PRESSURED = 3;
    private static final int BATCHES = 4;

    private final StreamCounters counters;

    PublicationCounters(final StreamTotals totals) {
        counters = new StreamCounters(NAMES.length, totals == null ? null : totals.sent.counters);
    }

    PublicationCounters(final Aeron aeron, final String stream) {
        counters = new StreamCounters(aeron, TYPE_ID, NAMES, stream);
    }

    /** Adds the value of an Aeron counter, if it is one of these and a metric. */
    public static void addTo(
            final Samples samples, final int typeId, final Map<String, String> labels, final long value) {
        switch (typeId - TYPE_ID) {
            case SEALED -> samples.add(Metric.SENT_FRAMES_TOTAL, labels, value);
            case BYTES -> samples.add(Metric.SENT_BYTES_TOTAL, labels, value);
            case BACK_PRESSURED -> samples.add(Metric.BACK_PRESSURE_TOTAL, labels, value);
            default -> {}
        }
    }

    /** Counts frames that were sealed earlier. */
    void passedOn(final int frameCount, final long payloadBytes) {
        counters.add(SEALED, frameCount);
        counters.add(BYTES, payloadBytes);
    }

    void sealed(final int frameCount, final int[] payloadLengths) {
        long bytes = 0;
        for (int i = 0; i < frameCount; i++) {
            bytes += payloadLengths[i];
        }
        passedOn(frameCount, bytes);
        counters.add(BATCHES + StreamCounters.bucket(frameCount), 1);
    }

    void aborted(final int frameCount) {
        if (frameCount > 0) {
            counters.add(ABORTED, frameCount);
        }
    }

    void backPressure() {
        counters.add(BACK_PRESSURED, 1);
    }

    /**
     * Returns the number of sealed frames.
     *
     * @return frames.
     */
    public long framesSealed() {
        return counters.get(SEALED);
    }

    /**
     * Returns the payload bytes of all sealed frames.
     *
     * @return bytes.
     */
    public long payloadBytes() {
        return counters.get(BYTES);
    }

    /**
     * Returns the number of frames that the caller, the claim deadline or a close has aborted.
     *
     * @return frames.
     */
    public long framesAborted() {
        return counters.get(ABORTED);
    }

    /**
     * Returns how often a claim or a send was back-pressured.
     *
     * @return attempts.
     */
    public long backPressured() {
        return counters.get(BACK_PRESSURED);
    }

    /**
     * Returns how many kernel calls have sealed a number of frames.
     *
     * @param bucket 0..4: 1, 2–3, 4–7, 8–15, 16 frames.
     * @return calls.
     */
    public long seals(final int bucket) {
        return counters.get(BATCHES + bucket);
    }

    @Override
    public void close() {
        counters.close();
    }
}
