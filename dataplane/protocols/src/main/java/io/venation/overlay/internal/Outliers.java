package io.venation.overlay.internal;

import io.venation.receipt.Digest;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds nodes that are much slower than the others. A slow node is only suspected, because this proves nothing. */
final class Outliers {
    /** Fewer nodes have no typical latency. */
    private static final int FEWEST = 4;

    private static final int DEVIATIONS = 6;
    /** If all nodes are equally fast, a small difference has no meaning. */
    private static final int LEAST_PART = 2;

    private Outliers() {}

    /** Returns the nodes whose latency is above the median by six times the median deviation, and by half of the median. */
    static Set<Digest> of(final Map<Digest, Long> latenciesNs) {
        if (latenciesNs.size() < FEWEST) {
            return Set.of();
        }
        final long medianNs = median(latenciesNs.values());
        final long deviationNs = median(latenciesNs.values().stream()
                .map(latencyNs -> Math.abs(latencyNs - medianNs))
                .toList());
        final long limitNs = medianNs + Math.max(DEVIATIONS * deviationNs, medianNs / LEAST_PART);
        return latenciesNs.entrySet().stream()
                .filter(latency -> latency.getValue() > limitNs)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private static long median(final Collection<Long> values) {
        return values.stream().sorted().skip(values.size() / 2).findFirst().orElseThrow();
    }
}
