package io.venation.overlay.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.receipt.Digest;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class OutliersTest {
    private static Set<Digest> outliers(final long... latenciesNs) {
        final Map<Digest, Long> latencies = new HashMap<>();
        for (int i = 0; i < latenciesNs.length; i++) {
            latencies.put(new Digest(i, 0, 0, 0), latenciesNs[i]);
        }
        return Outliers.of(latencies);
    }

    @Test
    void shouldSuspectOnlyNodesThatAreMuchSlower() {
        assertEquals(Set.of(new Digest(3, 0, 0, 0)), outliers(100, 110, 90, 2_000, 105));
        assertEquals(Set.of(), outliers(100, 101, 100, 140), "equally fast");
        assertEquals(Set.of(), outliers(10, 500, 1_000, 2_000, 3_000), "in different places");
        assertEquals(Set.of(), outliers(1, 1, 1_000), "too few");
    }
}
