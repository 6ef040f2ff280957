package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.Halves;
import io.venation.MixedMessages;
import io.venation.SmallDisk;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.FreePort;
import io.venation.hashing.Kernels;
import io.venation.journal.Retention;
import io.venation.journal.internal.PeerStatus;
import io.venation.link.internal.aeron.LinkAgent;
import io.venation.link.internal.aeron.SitePlan;
import io.venation.seal.ResultCode;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;

/** Writes a stream to a block device that fails. */
@Timeout(120)
@Tag("slow")
final class FailedDiskTest {
    private static final int DURABLE_COUNT = 10;
    private static final int WRITTEN_COUNT = 15;
    private static final int FRAME_COUNT = 20;
    private static final int CYCLE = MixedMessages.CYCLE;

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
    void shouldWriteEachMessageOnceAcrossAFullAndAFailedDisk() throws Exception {
        try (FailingDisk disk = FailingDisk.create(folder)) {
            assumeTrue(disk != null, "skipped: this user cannot mount a loop device");
            final Path directory = disk.root().resolve("journal");
            leaveAnUnfinishedMessage(disk, directory);
            assertEquals(CYCLE - 1, MixedMessages.verify(directory));

            final LinkMessageWriter failed = openMessages(directory);
            writeDurably(failed, MixedMessages.firstToWrite(failed), 2 * CYCLE - 1);
            disk.fail();
            final long ticket = MixedMessages.offer(failed, 2 * CYCLE - 1);
            Turns.until(() -> failed.failure() != null || failed.diskState() == ResultCode.DISK_FAILED);
            disk.notice();
            assertThrows(IOException.class, failed::close);
            assertFalse(failed.isAcknowledged(ticket));
            assertEquals(MixedMessages.positionAfter(2 * CYCLE - 1), failed.acknowledgedPosition());

            disk.repair();
            try (LinkMessageWriter writer = openMessages(directory)) {
                assertEquals(2 * CYCLE - 1, writer.recoveredCount());
                writeDurably(writer, MixedMessages.firstToWrite(writer), 3 * CYCLE);
            }
            assertEquals(3 * CYCLE, MixedMessages.verify(directory));
        }
    }

    /** Lets the disk become full inside the first long message, and ends the writer there. */
    private static void leaveAnUnfinishedMessage(final FailingDisk disk, final Path directory) throws Exception {
        final LinkMessageWriter writer = openMessages(directory);
        writeDurably(writer, 0, CYCLE - 1);
        final long frameCount = writer.control().durable();
        final Path reserve =
                Files.write(disk.root().resolve("reserve"), new byte[MixedMessages.message(CYCLE - 1).length - 20_000]);
        SmallDisk.fillUp(disk.root());
        Files.delete(reserve);
        final long ticket = MixedMessages.offer(writer, CYCLE - 1);
        Turns.until(() -> writer.diskState() < 0 || writer.isAcknowledged(ticket));
        assertEquals(ResultCode.DISK_FULL, writer.diskState());
        assertTrue(writer.control().written() > frameCount);
        assertThrows(IOException.class, writer::close);
        Files.delete(disk.root().resolve("filler"));
    }

    @Test
    void shouldConfirmNothingMoreAtAFailedSinkAndContinueAfterTheRepair() throws Throwable {
        try (LinkWriter writer = open(folder.resolve("origin"))) {
            failSink(
                    (from, end) -> {
                        write(writer, from, end);
                        writer.commit().doWork();
                        return end;
                    },
                    copy -> assertEquals(
                            LongStream.range(0, FRAME_COUNT).boxed().toList(), read(copy)));
        }
    }

    @Test
    void shouldCopyEachMessageOnceToASinkWhoseDiskFails() throws Throwable {
        try (LinkMessageWriter writer = openMessages(folder.resolve("origin"))) {
            failSink(
                    (from, end) -> {
                        writeDurably(writer, 2 * from, 2 * end); // both parts have a long message
                        return writer.control().durable();
                    },
                    copy -> assertEquals(2 * FRAME_COUNT, MixedMessages.verify(copy)));
        }
    }

    @FunctionalInterface
    private interface Input {
        /** Writes a part of the input durably, and returns the number of frames in the journal. */
        long write(long from, long end) throws Exception;
    }

    private void failSink(final Input input, final ThrowingConsumer<Path> checkCopy) throws Throwable {
        final Path origin = folder.resolve("origin");
        final int port = FreePort.find();
        final List<String> log = new ArrayList<>();
        final AtomicInteger laneEndCount = new AtomicInteger();
        final Consumer<String> sourceLog = line -> {
            if (line.contains(" reported: ")) {
                laneEndCount.incrementAndGet();
            }
        };
        try (FailingDisk disk = FailingDisk.create(folder)) {
            assumeTrue(disk != null, "skipped: this user cannot mount a loop device");
            final Path copy = disk.root().resolve("journal");
            final Halves.Copied options = new Halves.Copied(copy, "copy", false, false, Retention.ALL, log::add);
            final SitePlan.Resolver address = () -> SessionEndpoint.to("127.0.0.1", port, 0);
            try (EmbeddedDriver driver = EmbeddedDriver.launch();
                    LinkAgent source = Halves.source(
                            context(driver),
                            SessionEndpoint.at("127.0.0.1", port),
                            new Halves.Served(origin, Retention.ALL, 0, _ -> null, sourceLog))) {
                final PeerStatus status = Halves.control(source).peer("copy");
                final long frameCount;
                try (LinkAgent sink = Halves.sink(context(driver), address, options)) {
                    final long durableCount = input.write(0, DURABLE_COUNT);
                    Turns.until(() -> status.durable() == durableCount, source, sink);

                    disk.fail();
                    frameCount = input.write(DURABLE_COUNT, FRAME_COUNT);
                    Turns.until(() -> log.getLast().endsWith("; connecting again"), source, sink);
                    assertTrue(log.getLast().startsWith(copy + ": "), log::toString);
                    disk.notice();
                    // The source takes the position in the next request for durable. Wait until that lane has ended
                    // too.
                    // The source can still learn the end of the former one.
                    final int firstCount = laneEndCount.get();
                    Turns.until(
                            () -> laneEndCount.get() > firstCount + 1 || status.durable() > durableCount, source, sink);
                    assertEquals(durableCount, status.durable());
                }

                disk.repair();
                try (LinkAgent sink = Halves.sink(context(driver), address, options)) {
                    Turns.until(() -> status.durable() == frameCount, source, sink);
                }
            }
            checkCopy.accept(copy);
        }
    }

    private static SessionContext context(final EmbeddedDriver driver) {
        return SessionContext.of(driver.aeron(), Kernels.select());
    }

    private static LinkWriter open(final Path directory) throws IOException {
        return LinkWriter.open(directory, Kernels.select(), new Acknowledgement.Durable(), Retention.ALL);
    }

    private static LinkMessageWriter openMessages(final Path directory) throws IOException {
        return LinkMessageWriter.open(directory, new Acknowledgement.Durable(), Retention.ALL);
    }

    private static void writeDurably(final LinkMessageWriter writer, final long from, final long end) throws Exception {
        for (long next = from; next < end; next++) {
            final long number = next;
            Turns.until(() -> MixedMessages.offer(writer, number) > 0);
        }
        Turns.until(() -> writer.acknowledgedPosition() == MixedMessages.positionAfter(end));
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
