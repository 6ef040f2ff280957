package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.BenchOutput;
import io.venation.bench.internal.measure.Machine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import org.agrona.IoUtil;

/** Measures the disk space of messages: the blocks of a closed journal, beyond those of an empty one. */
final class DiskUse {
    private DiskUse() {}

    static void measure(final Plan plan, final BenchOutput output, final int loneCount)
            throws IOException, InterruptedException, ExecutionException {
        final Path directory = plan.folder().resolve("journal");
        final RatioTable figures = new RatioTable();
        LinkLog.durable(directory).close();
        final long emptyBytes = delete(directory);
        for (final int length : plan.lengths()) {
            final double payloadBytes;
            try (LinkLog log = LinkLog.durable(directory)) {
                log.turn(length, Long.MAX_VALUE, plan.byteLimit() / 2);
                payloadBytes = (double) log.count() * length;
            }
            figures.add(
                    "disk-load",
                    length,
                    RatioTable.VENATION,
                    (delete(directory) - emptyBytes) / payloadBytes,
                    "times the payload");
        }
        try (LinkLog log = LinkLog.durable(directory)) {
            log.writeLone(Payload.TYPICAL_LENGTH, loneCount);
        }
        final double loneBytes = (double) (delete(directory) - emptyBytes) / loneCount;
        figures.add(
                "disk-lone",
                Payload.TYPICAL_LENGTH,
                RatioTable.VENATION,
                loneBytes - Payload.TYPICAL_LENGTH,
                "bytes beyond the payload");
        figures.print(
                output, "Allocated blocks of a journal, without the " + emptyBytes / 1_024 + " KiB of an empty one");
    }

    /** Deletes a directory, and returns the bytes that become free. */
    private static long delete(final Path directory) throws IOException, InterruptedException {
        final long bytes = Machine.diskBytes(directory);
        IoUtil.delete(directory.toFile(), false);
        return bytes;
    }
}
