package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.FreePort;
import io.venation.hashing.Kernels;
import io.venation.journal.PeerStatus;
import io.venation.journal.Retention;
import io.venation.seal.ResultCode;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Writes a stream to a block device that fails. */
@Timeout(120)
@Tag("slow")
final class FailedDiskTest {
    private static final int DURABLE_COUNT = 10;
    private static final int WRITTEN_COUNT = 15;
    private static final int FRAME_COUNT = 20;

    @TempDir
    private Path folder;

    @Test
    void shouldReportAFailedDiskAndLoseNoAcknowledgedFrame() throws Exception {
        try (FailingDisk disk = FailingDisk.create(folder)) {
            assumeTrue(disk != null, "skipped: this user cannot mount a loop device");
            final Path directory = disk.root().resolve("journal");
            final LinkWriter failed = open(directory);
            write(failed, 0, DURABLE_COUNT);
            failed.commit().doWork();
            write(failed, DURABLE_COUNT, WRITTEN_COUNT);

            disk.fail();
            failed.commit().doWork();
            assertNotNull(failed.commit().failure());
            disk.notice();
            assertEquals(ResultCode.DISK_FAILED, offer(failed, WRITTEN_COUNT));
            assertEquals(ResultCode.DISK_FAILED, offer(failed, WRITTEN_COUNT));
            assertEquals(DURABLE_COUNT, failed.acknowledged());
            assertThrows(IOException.class, failed::close);

            disk.repair();
            try (LinkWriter writer = open(directory)) {
                final long keptCount = writer.acknowledged(); // the system can write frames before a force
                assertTrue(keptCount >= DURABLE_COUNT && keptCount <= WRITTEN_COUNT, "keptCount=" + keptCount);
                write(writer, keptCount, FRAME_COUNT);
            }
            assertEquals(LongStream.range(0, FRAME_COUNT).boxed().toList(), read(directory));
        }
    }

    @Test
    void shouldConfirmNothingMoreAtAFailedSinkAndContinueAfterTheRepair() throws Exception {
        final Path origin = folder.resolve("origin");
        final int port = FreePort.find();
        final List<String> log = new ArrayList<>();
        final AtomicInteger connectionCount = new AtomicInteger();
        try (FailingDisk disk = FailingDisk.create(folder)) {
            assumeTrue(disk != null, "skipped: this user cannot mount a loop device");
            final Path copy = disk.root().resolve("journal");
            final LinkSink.Options options = new LinkSink.Options(copy, "copy", false, false, Retention.ALL, log::add);
            final LinkSink.Source address = () -> {
                connectionCount.incrementAndGet();
                return SessionEndpoint.to("127.0.0.1", port, 0);
            };
            try (EmbeddedDriver driver = EmbeddedDriver.launch();
                    LinkWriter writer = open(origin);
                    LinkSource source = new LinkSource(
                            context(driver),
                            SessionEndpoint.at("127.0.0.1", port),
                            new LinkSource.Options(origin, Retention.ALL, 0, _ -> null, _ -> {}))) {
                final PeerStatus status = source.control().peer("copy");
                try (LinkSink sink = new LinkSink(context(driver), address, options)) {
                    write(writer, 0, DURABLE_COUNT);
                    writer.commit().doWork();
                    Turns.until(() -> status.durable() == DURABLE_COUNT, source, sink);

                    disk.fail();
                    write(writer, DURABLE_COUNT, FRAME_COUNT);
                    writer.commit().doWork();
                    Turns.until(() -> log.getLast().endsWith("; connecting again"), source, sink);
                    assertTrue(log.getLast().startsWith(copy + ": "), log::toString);
                    disk.notice();
                    // The source takes the position in the next request for durable. Wait until that connection has
                    // ended too.
                    final int firstCount = connectionCount.get();
                    Turns.until(
                            () -> connectionCount.get() > firstCount + 1 || status.durable() > DURABLE_COUNT,
                            source,
                            sink);
                    assertEquals(DURABLE_COUNT, status.durable());
                }

                disk.repair();
                try (LinkSink sink = new LinkSink(context(driver), address, options)) {
                    Turns.until(() -> status.durable() == FRAME_COUNT, source, sink);
                }
            }
            assertEquals(LongStream.range(0, FRAME_COUNT).boxed().toList(), read(copy));
        }
    }

    private static SessionContext context(final EmbeddedDriver driver) {
        return SessionContext.of(driver.aeron(), Kernels.select());
    }

    private static LinkWriter open(final Path directory) throws IOException {
        return LinkWriter.open(directory, Kernels.select(), new Acknowledgement.Durable(), Retention.ALL);
    }

    private static void write(final LinkWriter writer, final long from, final long end) {
        for (long sequence = from; sequence < end; sequence++) {
            assertEquals(sequence, offer(writer, sequence));
        }
    }

    private static long offer(final LinkWriter writer, final long value) {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[Long.BYTES]);
        payload.putLong(0, value);
        return writer.offer(payload, 0, Long.BYTES);
    }

    private static List<Long> read(final Path directory) throws IOException {
        final List<Long> values = new ArrayList<>();
        try (LinkReader reader = new LinkReader(directory, 0, Kernels.select())) {
            int count;
            do {
                count = reader.poll((sequence, buffer, offset, length) -> values.add(buffer.getLong(offset)));
            } while (count > 0);
            assertEquals(0, count);
        }
        return values;
    }
}
