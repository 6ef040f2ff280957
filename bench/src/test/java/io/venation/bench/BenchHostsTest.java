package io.venation.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.jr.ob.JSON;

@Tag("long")
final class BenchHostsTest {
    @Test
    void shouldCompareEachPartWithAeron() throws IOException, InterruptedException {
        final List<Object> compared = new ArrayList<>();
        for (final Object each : JSON.std.listFrom(
                BenchRuns.output("bench", "hosts", "--rounds=2", "--warm-up=0", "--millis=30", "--json"))) {
            final Map<?, ?> row = (Map<?, ?>) each;
            assertTrue(((Number) row.get("median")).doubleValue() > 0, row::toString);
            if (List.of("venation / peer:aeron", "venation / one receiver", "venation / seal")
                    .contains(row.get("variant"))) {
                compared.add(row.get("what"));
            }
        }
        assertEquals(
                List.of(
                        "round-trip-p50",
                        "round-trip-p99",
                        "sleep-p50",
                        "sleep-p99",
                        "invoked-p50",
                        "invoked-p99",
                        "delay-10000/s-p50",
                        "delay-10000/s-p99",
                        "delay-100000/s-p50",
                        "delay-100000/s-p99",
                        "delay-500000/s-p50",
                        "delay-500000/s-p99",
                        "rate",
                        "rate",
                        "fan-out-cpu",
                        "fan-out-cpu",
                        "fan-out-cpu",
                        "fan-out-cpu",
                        "ipc"),
                compared);
    }
}
