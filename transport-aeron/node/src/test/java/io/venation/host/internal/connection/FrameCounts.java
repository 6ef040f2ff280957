package io.venation.host.internal.connection;

import io.venation.metrics.Metric;
import io.venation.metrics.Samples;
import java.util.List;
import java.util.Map;

/** Reads the counters of received frames. */
public final class FrameCounts {
    private FrameCounts() {}

    public static List<Double> verifiedAndRejected(final NodeCounters counters) {
        final Samples samples = new Samples();
        counters.addTo(samples);
        return List.of(
                samples.values().get(Metric.VERIFIED_FRAMES_TOTAL).get(Map.of()),
                samples.values().get(Metric.REJECTED_FRAMES_TOTAL).get(Map.of(Samples.REASON, "digest")));
    }
}
