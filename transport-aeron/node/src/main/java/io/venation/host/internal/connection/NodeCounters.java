package io.venation.host.internal.connection;

import io.venation.metrics.Metric;
import io.venation.metrics.Samples;
import io.venation.seal.RejectReason;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** Counts the traffic on the TLS connections of a node, which Aeron does not see. Thread-safe. */
public final class NodeCounters {
    final LongAdder sentBytes = new LongAdder();
    final LongAdder receivedBytes = new LongAdder();
    public final LongAdder sentFrames = new LongAdder();

    /** Messages and commands that have met a full queue. */
    public final LongAdder backPressure = new LongAdder();

    private final LongAdder verifiedFrames = new LongAdder();
    private final LongAdder rejectedFrames = new LongAdder();

    /** Counts a received frame, and whether it has the digest that its sender has claimed. */
    public void onFrame(final boolean isValid) {
        (isValid ? verifiedFrames : rejectedFrames).increment();
    }

    public void addTo(final Samples samples) {
        samples.add(Metric.TLS_SENT_BYTES_TOTAL, sentBytes.sum());
        samples.add(Metric.TLS_RECEIVED_BYTES_TOTAL, receivedBytes.sum());
        samples.add(Metric.SENT_FRAMES_TOTAL, sentFrames.sum());
        samples.add(Metric.BACK_PRESSURE_TOTAL, backPressure.sum());
        samples.add(Metric.VERIFIED_FRAMES_TOTAL, verifiedFrames.sum());
        samples.add(
                Metric.REJECTED_FRAMES_TOTAL,
                Map.of(Samples.REASON, RejectReason.DIGEST.name().toLowerCase(Locale.ROOT)),
                rejectedFrames.sum());
    }
}
