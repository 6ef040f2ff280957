package io.venation.aeron;

import io.aeron.Aeron;
import io.venation.aeron.internal.stream.StreamCounters;
import io.venation.metrics.Metric;
import io.venation.metrics.Samples;
import io.venation.seal.RejectReason;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Counts the frames of one subscription, over all its images. AeronStat shows these counters with type ids from {@link
 * #TYPE_ID}. The polling agent writes them; any thread may read them.
 */
public final class SubscriptionCounters implements AutoCloseable {
    /** Type id of the first counter in Aeron's counters file; the others follow. */
    public static final int TYPE_ID = PublicationCounters.TYPE_ID + 32;

    private static final String[] FIXED_NAMES = {
        "venation frames verified",
        "venation payload bytes verified",
        "venation frames delivered for later verification",
        "venation frames delivered UNVERIFIED",
        "venation verifications of 1 frame",
        "venation verifications of 2-3 frames",
        "venation verifications of 4-7 frames",
        "venation verifications of 8-15 frames",
        "venation verifications of 16-31 frames",
        "venation verifications of 32-64 frames"
    };
    private static final int VERIFIED = 0;
    private static final int BYTES = 1;
    private static final int DEFERRED = 2;
    private static final int UNVERIFIED = 3;
    private static final int BATCHES = 4;
    /** The counter of reason code c ≥ 1 has index REJECTED + c − 1. */
    private static final int REJECTED = FIXED_NAMES.length;

    private static final String[] NAMES = names();

    private final StreamCounters counters;

    public SubscriptionCounters(final StreamTotals totals) {
        counters = new StreamCounters(NAMES.length, totals == null ? null : totals.received.counters);
    }

    SubscriptionCounters(final Aeron aeron, final String stream) {
        counters = new StreamCounters(aeron, TYPE_ID, NAMES, stream);
    }

    private static String[] names() {
        final RejectReason[] reasons = RejectReason.values();
        final String[] names = Arrays.copyOf(FIXED_NAMES, REJECTED + reasons.length - 1);
        for (int code = 1; code < reasons.length; code++) {
            names[REJECTED + code - 1] =
                    "venation rejected, " + RejectReason.ofCode(code).sentence();
        }
        return names;
    }

    /** Adds the value of an Aeron counter, if it is one of these and a metric. */
    public static void addTo(
            final Samples samples, final int typeId, final Map<String, String> labels, final long value) {
        final int index = typeId - TYPE_ID;
        if (index == VERIFIED || index == BYTES) {
            samples.add(index == BYTES ? Metric.VERIFIED_BYTES_TOTAL : Metric.VERIFIED_FRAMES_TOTAL, labels, value);
        } else if (index == DEFERRED || index == UNVERIFIED) {
            samples.add(Metric.UNVERIFIED_FRAMES_TOTAL, labels, value);
        } else if (index >= REJECTED && index < NAMES.length) {
            final Map<String, String> withReason = new TreeMap<>(labels);
            withReason.put(
                    Samples.REASON,
                    RejectReason.ofCode(index - REJECTED + 1).name().toLowerCase(Locale.ROOT));
            samples.add(Metric.REJECTED_FRAMES_TOTAL, withReason, value);
        }
    }

    public void verified(final int frameCount, final int goodCount, final long bytes) {
        counters.add(BATCHES + StreamCounters.bucket(frameCount), 1);
        counters.add(VERIFIED, goodCount);
        counters.add(BYTES, bytes);
    }

    public void unverified(final VerifyMode mode, final int frameCount) {
        counters.add(mode == VerifyMode.DEFERRED ? DEFERRED : UNVERIFIED, frameCount);
    }

    public void rejected(final RejectReason reason) {
        counters.add(REJECTED + reason.code() - 1, 1);
    }

    /**
     * Returns the number of verified frames.
     *
     * @return frames.
     */
    public long framesVerified() {
        return counters.get(VERIFIED);
    }

    /**
     * Returns the payload bytes of all verified frames.
     *
     * @return bytes.
     */
    public long payloadBytes() {
        return counters.get(BYTES);
    }

    /**
     * Returns the number of frames that were delivered without verification.
     *
     * @return frames of {@link VerifyMode#DEFERRED} and {@link VerifyMode#OFF_UNVERIFIED}.
     */
    public long framesUnverified() {
        return counters.get(DEFERRED) + counters.get(UNVERIFIED);
    }

    /**
     * Returns the number of messages that were rejected for one reason.
     *
     * @param reason not {@link RejectReason#NONE}.
     * @return messages.
     */
    public long rejections(final RejectReason reason) {
        return counters.get(REJECTED + reason.code() - 1);
    }

    /**
     * Returns the number of messages that were rejected for any reason.
     *
     * @return messages.
     */
    public long rejections() {
        long count = 0;
        for (int i = REJECTED; i < NAMES.length; i++) {
            count += counters.get(i);
        }
        return count;
    }

    /**
     * Returns how many kernel calls have verified a number of frames.
     *
     * @param bucket 0..5: 1, 2–3, 4–7, 8–15, 16–31, 32–64 frames.
     * @return calls.
     */
    public long verifications(final int bucket) {
        return counters.get(BATCHES + bucket);
    }

    @Override
    public void close() {
        counters.close();
    }
}
