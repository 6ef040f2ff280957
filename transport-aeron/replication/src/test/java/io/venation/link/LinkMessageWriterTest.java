package io.venation.link;

import static io.venation.link.MessageJournal.message;
import static io.venation.link.MessageJournal.numbers;
import static io.venation.link.MessageJournal.readUntil;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.Halves;
import io.venation.MemoryFolder;
import io.venation.SmallDisk;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.Retention;
import io.venation.link.internal.write.Originals;
import io.venation.message.MessageClaim;
import io.venation.message.MessageHandler;
import io.venation.seal.ResultCode;
import io.venation.store.StoreException;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class LinkMessageWriterTest {
    private static final Duration LONG = Duration.ofSeconds(50);

    @TempDir(factory = MemoryFolder.class)
    private Path directory;

    private static LinkMessageWriter open(final Path journal) throws IOException {
        return LinkMessageWriter.open(journal, new Acknowledgement.Durable(), Retention.ALL);
    }

    private static List<Long> read(final Path journal) throws IOException {
        try (LinkMessageReader reader = LinkMessageReader.open(journal)) {
            return readUntil(0, reader);
        }
    }

    private static void assertRefused(final String problem, final Executable call) {
        final String error = assertThrows(StoreException.class, call).getMessage();
        assertTrue(error.contains(problem), error);
    }

    @Test
    void shouldWriteAllAcceptedMessagesOfThreadsThatRaceWithClose() throws Exception {
        final List<FutureTask<Integer>> tasks = new ArrayList<>();
        try (LinkMessageWriter writer = open(directory)) {
            for (int i = 0; i < 3; i++) {
                final int thread = i;
                tasks.add(new FutureTask<>(() -> claimUntilClosed(writer, thread)));
                Thread.ofPlatform().start(tasks.getLast());
            }
            Turns.until(() -> writer.acknowledgedCount() > 20_000);
        }
        final int[] counts = new int[tasks.size()];
        try (LinkMessageReader reader = LinkMessageReader.open(directory)) {
            reader.poll(
                    (buffer, offset, _, _) -> assertEquals(counts[buffer.getInt(offset)]++, buffer.getInt(offset + 4)),
                    Integer.MAX_VALUE);
        }
        for (int i = 0; i < counts.length; i++) {
            assertEquals(tasks.get(i).get(), counts[i]);
        }
    }

    private static int claimUntilClosed(final LinkMessageWriter writer, final int thread) {
        final MessageClaim claim = new MessageClaim();
        int count = 0;
        long result = 0;
        while (result != ResultCode.CLOSED && count < 200_000) {
            result = writer.tryClaim(count % 10_000 == 7 ? 300_000 : 8, claim);
            if (result > 0) {
                claim.buffer().putInt(0, thread);
                claim.buffer().putInt(4, count++);
                claim.commit();
            } else {
                LockSupport.parkNanos(1);
            }
        }
        return count;
    }

    @Test
    void shouldAcknowledgeOnlyWholeMessagesThatAnotherSiteHas() throws Exception {
        final Acknowledgement replicated = new Acknowledgement.Replicated(1);
        try (LinkMessageWriter writer = LinkMessageWriter.open(directory, replicated, Retention.ALL)) {
            final long first = writer.offer(message(0, 5), 0, 5, 70);
            Turns.until(() -> writer.control().durable() == 1);
            final long second = writer.offer(message(1, 30_000), 0, 30_000, 80);
            Turns.until(() -> writer.control().durable() == 4);
            assertFalse(writer.awaitAcknowledged(first, Duration.ofMillis(1)));
            writer.control().peer("b").durable(3, 0);
            assertTrue(writer.awaitAcknowledged(first, LONG));
            assertFalse(writer.isAcknowledged(second));
            assertThrows(IllegalArgumentException.class, () -> writer.isAcknowledged(ResultCode.BACK_PRESSURED));
        }
        final LinkMessageWriter writer = LinkMessageWriter.open(directory, replicated, Retention.ALL);
        final long third;
        try (writer) {
            assertEquals(
                    List.of(80L, 70L, 1L),
                    List.of(writer.recoveredPosition(), writer.acknowledgedPosition(), writer.acknowledgedCount()));
            writer.control().peer("b").durable(4, 0);
            third = writer.offer(message(2, 0), 0, 0);
        }
        assertFalse(writer.awaitAcknowledged(third, Duration.ofDays(1)));
        assertEquals(List.of(80L, 2L), List.of(writer.acknowledgedPosition(), writer.acknowledgedCount()));
        assertEquals(80, LinkMessageWriter.lastPosition(directory));
    }

    @Test
    void shouldNotCountASiteThatWasAheadOfThisJournal() throws Exception {
        try (FrameJournal journal = Originals.open(directory, Kernels.select(), SystemEpochClock.INSTANCE)) {
            journal.control().peer("b").durable(9, 0); // as a sink does before its first frame
        }
        try (LinkMessageWriter writer =
                LinkMessageWriter.open(directory, new Acknowledgement.Replicated(1), Retention.ALL)) {
            final long ticket = writer.offer(message(0, 5), 0, 5);
            Turns.until(() -> writer.control().durable() == 1);
            assertFalse(writer.awaitAcknowledged(ticket, Duration.ofMillis(1)));
            writer.control().peer("b").durable(1, 0);
            assertTrue(writer.awaitAcknowledged(ticket, LONG));
        }
    }

    @Test
    void shouldKeepMessagesWhileTheDiskFailsAndReportThemAtClose() throws Exception {
        final Path segment = directory.resolve("frames-0000000000000000");
        try (LinkMessageWriter writer = open(directory)) {
            Files.createDirectory(segment);
            final long ticket = writer.offer(message(0, 5), 0, 5);
            assertRefused("from number 0 on were not written, because the disk has failed", writer::close);
            assertFalse(writer.isAcknowledged(ticket));
        }
        Files.delete(segment);
        try (LinkMessageWriter writer = open(directory)) {
            Files.createDirectory(segment);
            final long ticket = writer.offer(message(0, 5), 0, 5);
            Turns.until(() -> writer.diskState() == ResultCode.DISK_FAILED);
            assertEquals(ResultCode.DISK_FAILED, writer.offer(message(1, 1), 0, 1));
            Files.delete(segment);
            assertTrue(writer.awaitAcknowledged(ticket, LONG));
        }
        assertEquals(numbers(0, 1), read(directory));
    }

    @Test
    @Tag("slow")
    void shouldReportTheMessagesFromAnOpenClaimOnAtClose() throws IOException {
        try (LinkMessageWriter writer = open(directory)) {
            final MessageClaim claim = new MessageClaim();
            final List<Long> tickets = List.of(
                    writer.offer(message(0, 5), 0, 5), writer.tryClaim(5, claim), writer.offer(message(2, 5), 0, 5));
            assertRefused("from number 1 on were not written, because a claim is still open", writer::close);
            claim.commit();
            assertEquals(
                    List.of(true, false, false),
                    tickets.stream().map(writer::isAcknowledged).toList());
        }
        assertEquals(numbers(0, 1), read(directory));
    }

    @Test
    void shouldContinueAfterTheLastWholeMessageOfALostSite() throws Exception {
        try (MessageJournal copy = new MessageJournal(directory, true)) {
            copy.append(3, 5, 6, 40_000);
        }
        assertRefused("is a copy", () -> open(directory));
        Halves.failOver(directory);
        MessageJournal.flip(directory, 2);
        assertRefused("the last frame, 2, is damaged", () -> open(directory));
        MessageJournal.flip(directory, 2);
        try (LinkMessageWriter writer =
                LinkMessageWriter.open(directory, new Acknowledgement.Written(), Retention.ALL)) {
            assertEquals(List.of(2L, 1L), List.of(writer.recoveredCount(), writer.recoveredPosition()));
            assertTrue(writer.awaitAcknowledged(writer.offer(message(2, 50_000), 0, 50_000), LONG));
        }
        assertEquals(numbers(0, 3), read(directory));
    }

    @Test
    void shouldNotGuessTheNumberAfterAGap() throws IOException {
        try (MessageJournal journal = new MessageJournal(directory, false)) {
            journal.batch(5);
            journal.restart(16, 100);
        }
        assertRefused("the last frame, 15, is not in this journal", () -> open(directory));
    }

    @Test
    void shouldNotMixBytesAndMessages() throws IOException {
        final FrameKernels kernels = Kernels.select();
        final Path bytes = directory.resolve("bytes");
        open(bytes).close();
        try (LinkWriter writer = LinkWriter.open(bytes, kernels, new Acknowledgement.Durable(), Retention.ALL)) {
            assertEquals(0, writer.offer(message(0, 5), 0, 5));
        }
        assertRefused("byte", () -> open(bytes));
        assertRefused("contains a byte stream", () -> LinkMessageReader.open(bytes));
        final Path other = directory.resolve("other");
        try (LinkMessageWriter writer = open(other)) {
            assertTrue(writer.offer(message(0, 5), 0, 5) > 0);
        }
        assertRefused("messages", () -> LinkWriter.open(other, kernels, new Acknowledgement.Durable(), Retention.ALL));
        try (LinkReader reader = new LinkReader(other, 0, kernels)) {
            assertRefused("contains messages", () -> reader.poll((_, _, _, _) -> {}));
        }
    }

    @Test
    void shouldKeepMessagesWhileTheDiskIsFullAndReportThemAtClose() throws Exception {
        assumeTrue(SmallDisk.mount(directory, "size=4m"), "skipped: this user cannot mount a small disk");
        final Path journal = directory.resolve("journal");
        final int length = 2 << 20;
        try (LinkMessageWriter writer = open(journal)) {
            final Path filler = Files.write(directory.resolve("filler"), new byte[length]);
            final long ticket = writer.offer(message(0, length), 0, length);
            Turns.until(() -> writer.diskState() == ResultCode.DISK_FULL);
            assertEquals(ResultCode.DISK_FULL, writer.offer(message(1, 1), 0, 1));
            assertFalse(writer.awaitAcknowledged(ticket, Duration.ofMillis(1)));
            Files.delete(filler);
            assertTrue(writer.awaitAcknowledged(ticket, LONG));
            assertTrue(writer.offer(message(1, length), 0, length) > 0);
            assertRefused("from number 1 on were not written, because the disk is full", writer::close);
            assertEquals(numbers(0, 1), read(journal));
        } finally {
            SmallDisk.unmount(directory);
        }
    }

    @Test
    void shouldAllocateNothingForAMessageInAnyThread() throws Exception {
        final com.sun.management.ThreadMXBean threads =
                (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        final Set<Thread> others = new HashSet<>(Thread.getAllStackTraces().keySet());
        final UnsafeBuffer message = message(0, 100);
        final MessageHandler handler = (_, _, length, _) -> assertEquals(100, length);
        long allocated = -1;
        try (LinkMessageWriter writer = open(directory);
                LinkMessageReader reader = LinkMessageReader.open(directory)) {
            final long[] ids = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.equals(Thread.currentThread())
                            || (!others.contains(thread) && thread.getName().startsWith("venation-link-")))
                    .mapToLong(Thread::threadId)
                    .toArray();
            assertTrue(ids.length >= 3);
            long last = 0;
            for (int round = 0; round < 200 && allocated != 0; round++) {
                long ticket = 0;
                for (int i = 0; i < 1_000; i++) {
                    ticket = writer.offer(message, 0, 100);
                }
                assertTrue(writer.awaitAcknowledged(ticket, LONG));
                assertEquals(1_000, reader.poll(handler, 2_000));
                long total = 0;
                for (final long id : ids) {
                    total += threads.getThreadAllocatedBytes(id);
                }
                allocated = total - last;
                last = total;
            }
        }
        assertEquals(0, allocated);
    }
}
