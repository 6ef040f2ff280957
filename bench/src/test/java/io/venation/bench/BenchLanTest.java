package io.venation.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.bench.internal.measure.RandomFile;
import io.venation.bench.internal.wan.EmulatedLine;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

/** Runs {@code bench lan} with a short file, and tests its check of copies. */
final class BenchLanTest {
    private static final int ETHERNET_HEADER_LENGTH = 14;

    @TempDir
    private Path directory;

    @Test
    @Tag("nightly")
    void shouldCompareSendWithTlsInEthernetPacketsAndLeaveNoFile() throws IOException, InterruptedException {
        final String cause = EmulatedLine.ethernetUnavailabilityCause();
        assumeTrue(cause == null, cause);
        assumeTrue(EmulatedLine.isCommand("python3") && EmulatedLine.isCommand("openssl"));
        final Map<String, Map<?, ?>> rows = new HashMap<>();
        for (final Object element : JSON.std.listFrom(BenchRuns.output(
                "bench",
                "lan",
                "--variants=send",
                "--mb=2",
                "--rounds=1",
                "--no-offloads",
                "--json",
                "--dir=" + directory,
                "--disk=" + directory))) {
            final Map<?, ?> row = (Map<?, ?>) element;
            rows.put(row.get("what") + " " + row.get("variant"), row);
        }
        final ToDoubleFunction<String> median = name -> ((Number) rows.get(name).get("median")).doubleValue();
        final double ratio = median.applyAsDouble("send-rate venation") / median.applyAsDouble("send-rate peer:tls");
        assertEquals(ratio, median.applyAsDouble("send-rate venation / peer:tls"), ratio / 100);
        for (final String variant : List.of("venation", "peer:tls")) {
            assertTrue(
                    median.applyAsDouble("send-packet " + variant)
                            <= EmulatedLine.ETHERNET_MTU + ETHERNET_HEADER_LENGTH,
                    rows::toString);
        }
        assertTrue(median.applyAsDouble("send-cpu venation") > 0);
        assertTrue(rows.get("send-threads venation").get("threads").toString().contains("receiver: "), rows::toString);
        assertEquals(true, rows.get("send-cores venation").get("calculated"));
        assertFalse(rows.containsKey("send-cores peer:tls"));
        assertTrue(median.applyAsDouble("send-receiver-memory venation") > 10, "a JVM has more MB");
        try (Stream<Path> left = Files.list(directory)) {
            assertEquals(List.of(), left.toList());
        }
    }

    @Test
    void shouldNoticeAShorterLongerOrChangedCopy() throws IOException {
        final int length = 70_001;
        final byte[] bytes = Files.readAllBytes(RandomFile.write(directory.resolve("file"), length));
        assertTrue(RandomFile.matches(new ByteArrayInputStream(bytes), length));
        assertFalse(RandomFile.matches(new ByteArrayInputStream(bytes), length + 1));
        assertFalse(RandomFile.matches(new ByteArrayInputStream(bytes), length - 1));
        bytes[length - 1] ^= 1;
        assertFalse(RandomFile.matches(new ByteArrayInputStream(bytes), length));
    }
}
