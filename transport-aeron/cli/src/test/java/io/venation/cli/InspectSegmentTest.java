package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.hashing.Kernels;
import io.venation.journal.Retention;
import io.venation.journal.internal.FrameLocation;
import io.venation.link.Acknowledgement;
import io.venation.link.LinkWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Inspects a segment of format 2 with three frames, from a pipe. */
final class InspectSegmentTest {
    private static FrameLocation second;
    private static byte[] segment;

    @BeforeAll
    static void write(@TempDir final Path folder) throws IOException {
        try (LinkWriter writer =
                LinkWriter.open(folder, Kernels.select(), new Acknowledgement.Durable(), Retention.ALL)) {
            final UnsafeBuffer payload = new UnsafeBuffer(new byte[] {1, 2, 3, 4, 5, 6});
            for (int i = 0; i < 3; i++) {
                assertEquals(i, writer.offer(payload, i, 2 * i));
            }
        }
        second = FrameLocation.of(folder, 1);
        segment = Files.readAllBytes(second.file());
    }

    private static void assertPrints(final byte[] input, final int exitCode, final String text) {
        final CommandRun run = CommandRun.withInput(input, "inspect", "-");
        assertEquals(exitCode, run.exitCode(), run::toString);
        assertTrue(run.out().contains(text), run::toString);
    }

    @Test
    void shouldContinueAfterADamagedFrame() {
        assertPrints(segment, 0, "3 records, 0 bad");
        for (final long offset : new long[] {second.digestOffset(), second.lengthOffset(), second.payloadOffset()}) {
            final byte[] damaged = segment.clone();
            damaged[(int) offset] ^= 1;
            assertPrints(damaged, 1, "3 records, 1 bad");
        }
    }

    @Test
    void shouldReportWhereTheFileEnds() {
        assertPrints(Arrays.copyOf(segment, segment.length - 1), 1, "cut off, 3 of 4 bytes");
        assertPrints(Arrays.copyOf(segment, (int) second.digestOffset()), 1, "cut off, 32 of 80 bytes");
    }
}
