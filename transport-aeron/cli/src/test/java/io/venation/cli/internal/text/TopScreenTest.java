package io.venation.cli.internal.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.metrics.Metric;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TopScreenTest {
    private static TopScreen.Status status(final double uptime, final Map<String, Double> rejected) {
        return new TopScreen.Status(
                "receive in",
                Map.of(Metric.UPTIME_SECONDS, Map.of("", uptime), Metric.REJECTED_FRAMES_TOTAL, rejected),
                List.of(),
                List.of());
    }

    @Test
    void shouldShowTheRateOfRejectedFramesByReason() {
        final List<String> lines = TopScreen.lines(
                status(10, Map.of("digest", 4.0, "sequence", 1.0, "length", 0.0)),
                status(12, Map.of("digest", 10.0, "sequence", 1.0, "length", 0.0)));
        assertEquals(
                List.of("rejected frames: digest 3 10", "rejected frames: sequence 0 1"),
                lines.stream()
                        .skip(3)
                        .map(line -> line.replaceAll(" +", " "))
                        .sorted()
                        .toList());
    }
}
