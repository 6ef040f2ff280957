package io.venation.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.jr.ob.JSON;
import io.venation.bench.internal.message.Payload;
import io.venation.cli.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the parts of {@code bench messages} that need only one process. */
final class BenchMessagesTest {
    @Test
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
        assertEquals(15, rows.size());
        assertEquals(
                List.of(
                        "ipc venation",
                        "ipc raw",
                        "ipc venation / raw",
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
