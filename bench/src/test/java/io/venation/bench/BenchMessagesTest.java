package io.venation.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.bench.internal.message.Payload;
import io.venation.bench.internal.wan.EmulatedLine;
import io.venation.cli.internal.process.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

/** Runs parts of {@code bench messages} with few messages. */
final class BenchMessagesTest {
    @Test
    @Tag("nightly")
    void shouldMeasurePeersInOneRunAndLeaveNoFile(@TempDir final Path directory)
            throws IOException, InterruptedException {
        final List<Object> rows = JSON.std.listFrom(BenchRuns.output(
                "bench",
                "messages",
                "--parts=ipc,journal,disk",
                "--sizes=100,20000",
                "--rounds=1",
                "--millis=5",
                "--warm-up=0",
                "--mib=1",
                "--lone=10",
                "--json",
                "--dir=" + directory));
        assertEquals(25, rows.size());
        assertEquals(
                List.of(
                        "ipc venation",
                        "ipc raw",
                        "ipc venation / raw",
                        "ipc seal",
                        "ipc venation / seal",
                        "ipc-exclusive venation-exclusive",
                        "ipc-exclusive raw",
                        "ipc-exclusive venation-exclusive / raw",
                        "journal venation",
                        "journal peer:chronicle-queue",
                        "journal venation / peer:chronicle-queue",
                        "disk-load venation",
                        "disk-lone venation"),
                rows.stream()
                        .map(row -> (Map<?, ?>) row)
                        .map(row -> row.get("what") + " " + row.get("variant"))
                        .distinct()
                        .toList());
        try (Stream<Path> left = Files.list(directory)) {
            assertEquals(List.of(), left.toList());
        }
    }

    @Test
    @Tag("long")
    void shouldCarryAnApplicationWithALinkAndWithAeronArchive(@TempDir final Path directory)
            throws IOException, InterruptedException {
        final String cause = EmulatedLine.unavailabilityCause();
        assumeTrue(cause == null, cause);
        final Map<String, Map<?, ?>> rows = new HashMap<>();
        for (final Object element : JSON.std.listFrom(BenchRuns.output(
                "bench",
                "messages",
                "--parts=bridge-wan",
                "--rounds=1",
                "--millis=20",
                "--warm-up=0",
                "--archive-window=200000",
                "--json",
                "--dir=" + directory))) {
            final Map<?, ?> row = (Map<?, ?>) element;
            rows.put(row.get("what") + " " + row.get("variant"), row);
        }
        assertEquals(14, rows.size(), rows::toString);
        for (final String variant : List.of("venation", "peer:aeron-archive")) {
            final double rate = ((Number) rows.get("bridge-wan " + variant).get("median")).doubleValue();
            final double percent =
                    ((Number) rows.get("bridge-wan-share " + variant).get("median")).doubleValue();
            assertEquals(rate / 1_250, percent, 0.01, "125,000 messages a second fill the path");
        }
        try (Stream<Path> left = Files.list(directory)) {
            assertEquals(List.of(), left.toList());
        }
    }

    @Test
    @Tag("long")
    void shouldMeasureRealMessagesOnAWan(@TempDir final Path directory) throws IOException, InterruptedException {
        final String cause = EmulatedLine.unavailabilityCause();
        assumeTrue(cause == null, cause);
        final Map<String, Double> medians = new HashMap<>();
        for (final Object element : JSON.std.listFrom(BenchRuns.output(
                "bench",
                "messages",
                "--parts=real-wan,delay-wan,kafka-wan,kafka-lan,kafka-topic,kafka-idle",
                "--partitions=3",
                "--streams=5",
                "--clients=4",
                "--rates=500",
                "--rounds=1",
                "--millis=20",
                "--warm-up=0",
                "--json",
                "--dir=" + directory))) {
            final Map<?, ?> row = (Map<?, ?>) element;
            medians.put(row.get("what") + " " + row.get("variant"), ((Number) row.get("median")).doubleValue());
        }
        assertTrue(medians.containsKey("real-wan-random venation-zstd / venation"), medians::toString);
        assertTrue(medians.get("delay-500/s-p50 no-loss") >= 80, "no message is faster than the round trip");
        assertTrue(medians.get("kafka-wan-p50 venation") >= 80, "acks=all waits for the other site");
        assertTrue(
                medians.keySet()
                        .containsAll(List.of(
                                "kafka-lan-memory venation", "kafka-topic venation", "kafka-idle-threads venation")),
                medians::toString);
    }

    @Test
    void shouldSkipABridgeThatTheMachineCannotMeasure(@TempDir final Path directory)
            throws IOException, InterruptedException {
        final ProcessBuilder command =
                BenchRuns.command("bench", "messages", "--parts=bridge-lan", "--json", "--dir=" + directory);
        command.environment().put("PATH", directory.toString()); // has no compiler
        final Process process = command.start();
        final String errors = new String(process.getErrorStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), errors);
        assertTrue(errors.contains("skipped bridge-lan: "), errors);
        assertEquals(List.of(), JSON.std.listFrom(process.getInputStream()));
    }

    @Test
    void shouldNoticeEveryChangeOfAMessage() {
        final int length = 100;
        final byte[] bytes = new byte[length];
        new Payload(length).numbered(7).getBytes(0, bytes);
        final UnsafeBuffer message = new UnsafeBuffer(bytes);
        final Payload expected = new Payload(length);
        expected.check(7, message, 0, length);
        assertThrows(CommandFailure.class, () -> expected.check(8, message, 0, length));
        assertThrows(CommandFailure.class, () -> expected.check(7, message, 0, length - 1));
        for (int i = 0; i < length; i++) {
            bytes[i] ^= 1;
            assertThrows(CommandFailure.class, () -> expected.check(7, message, 0, length));
            bytes[i] ^= 1;
        }
    }
}
