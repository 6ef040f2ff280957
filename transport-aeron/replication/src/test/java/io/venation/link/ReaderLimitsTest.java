package io.venation.link;

import static io.venation.link.MessageJournal.numbers;
import static io.venation.link.MessageJournal.readUntil;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.MemoryFolder;
import io.venation.hashing.Kernels;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.journal.internal.Expiry;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.peer.OwnSite;
import io.venation.link.internal.read.CatchUp;
import io.venation.store.StoreException;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests where readers stop and start: at the watermark, at a copy that is behind, and in deleted segments. */
@Timeout(60)
final class ReaderLimitsTest {
    @TempDir(factory = MemoryFolder.class)
    private Path directory;

    /** Writes one frame for each message. */
    private static void write(final MessageJournal journal, final int count) throws IOException {
        for (int i = 0; i < count; i++) {
            journal.batch(10);
        }
    }

    private static void expire(final JournalControl control, final long end) {
        Expiry.raise(control, end, control.state().epoch().id());
    }

    private static <T> FutureTask<T> start(final FutureTask<T> task) throws Exception {
        final Thread thread = Thread.ofPlatform().daemon().start(task);
        Turns.until(() -> task.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
        return task;
    }

    @Test
    void shouldStopAtTheWatermarkUnlessAskedForMore() throws Exception {
        try (MessageJournal journal = new MessageJournal(directory, false);
                JournalControl control = JournalControl.open(directory)) {
            write(journal, 2);
            control.requireSites(1, false);
            write(journal, 3);
            try (LinkMessageReader reader = LinkMessageReader.open(directory);
                    LinkMessageReader all = LinkMessageReader.open(directory).readUnacknowledged();
                    LinkConsumer consumer = LinkConsumer.open(directory, "billing")) {
                assertEquals(numbers(0, 2), readUntil(0, reader));
                assertEquals(numbers(0, 5), readUntil(0, all));
                assertEquals(numbers(0, 2), readUntil(0, consumer.messages()));
                assertEquals(numbers(0, 5), readUntil(0, consumer.messages().readUnacknowledged()));
                assertEquals(List.of(2L, 5L), List.of(reader.end(), all.end()));
                reader.seekToTime(Long.MAX_VALUE);
                assertEquals(2, reader.next());

                control.peer("b").durable(4, 1);
                reader.await(2, TimeUnit.HOURS.toNanos(1));
                assertEquals(numbers(2, 4), readUntil(0, reader));
            }
        }
    }

    @Test
    void shouldSleepInAPollUntilAMessageIsAcknowledged() throws Exception {
        final Duration hour = Duration.ofHours(1);
        try (MessageJournal journal = new MessageJournal(directory, false);
                JournalControl control = JournalControl.open(directory);
                LinkMessageReader reader = LinkMessageReader.open(directory)) {
            control.requireSites(1, false);
            write(journal, 1);
            assertEquals(0, reader.poll((_, _, _, _) -> {}, 9, Duration.ofMillis(1)));

            final FutureTask<Integer> confirmed = startSleeping(() -> reader.poll((_, _, _, _) -> {}, 9, hour));
            control.peer("b").durable(1, 1);
            assertEquals(1, confirmed.get());

            Thread.currentThread().interrupt();
            assertThrows(InterruptedException.class, () -> reader.poll((_, _, _, _) -> {}, 9, hour));
        }
    }

    @Test
    void shouldEndTheSleepOfAPollAfterAClose() throws Exception {
        try (LinkWriter writer =
                LinkWriter.open(directory, Kernels.select(), new Acknowledgement.Durable(), Retention.ALL)) {
            final LinkReader reader = new LinkReader(directory, 0, Kernels.select());
            final Callable<Integer> poll = () -> reader.poll((_, _, _, _) -> {}, Duration.ofHours(1));
            final FutureTask<Integer> written = startSleeping(poll);
            assertEquals(0, writer.offer(MessageJournal.message(0, 5), 0, 5));
            writer.commit().doWork();
            assertEquals(1, written.get());

            final FutureTask<Integer> closed = startSleeping(poll);
            reader.close();
            assertEquals(0, closed.get());
        }
    }

    /** A thread that sleeps at a futex counts as running. */
    private static FutureTask<Integer> startSleeping(final Callable<Integer> poll) throws Exception {
        final FutureTask<Integer> task = new FutureTask<>(poll);
        final Thread thread = Thread.ofPlatform().daemon().start(task);
        Turns.until(() -> List.of(thread.getStackTrace()).toString().contains("ReadLimit.await"));
        return task;
    }

    @Test
    void shouldStopAByteStreamAtTheWatermark() throws Exception {
        try (LinkWriter writer =
                        LinkWriter.open(directory, Kernels.select(), new Acknowledgement.Durable(), Retention.ALL);
                JournalControl control = JournalControl.open(directory)) {
            control.notePeer(true);
            assertEquals(0, writer.offer(MessageJournal.message(0, 5), 0, 5));
        }
        try (LinkReader reader = new LinkReader(directory, 0, Kernels.select())) {
            assertEquals(0, reader.poll((_, _, _, _) -> {}));
            assertEquals(1, reader.readUnacknowledged().poll((_, _, _, _) -> {}));
        }
    }

    @Test
    void shouldFindTheEndOfACopyOnlyAfterItHasCaughtUp() throws Exception {
        try (MessageJournal journal = new MessageJournal(directory, true);
                JournalControl control = JournalControl.open(directory);
                LinkMessageReader reader = LinkMessageReader.open(directory)) {
            final UUID epochId = control.state().epoch().id();
            new OwnSite(directory, control).establish(UUID::randomUUID);
            assertThrows(StoreException.class, () -> CatchUp.await(directory, control, 0, () -> {}));
            final PeerStatus source = control.peer("a");
            source.met(epochId);
            source.announce(5, 5, 1);
            write(journal, 5);
            assertEquals(List.of(), readUntil(0, reader), "the frames have overtaken the watermark");
            assertThrows(StoreException.class, () -> CatchUp.await(directory, control, 0, () -> {}));

            Watermark.onAnnounced(control, Watermark.ALL, epochId);
            source.announce(7, 7, 1);
            final FutureTask<Long> end = start(new FutureTask<>(() -> {
                reader.seekToEnd();
                return reader.next();
            }));
            write(journal, 2);
            assertEquals(7, end.get());

            source.announce(10, 10, 1);
            final FutureTask<Long> timed = start(new FutureTask<>(() -> {
                reader.seekToTime(100);
                return reader.next();
            }));
            write(journal, 3);
            assertEquals(9, timed.get());
        }
    }

    @Test
    void shouldStartANewConsumerOfANewCopyAtItsFirstMessage() throws Exception {
        try (MessageJournal journal = new MessageJournal(directory, true);
                LinkConsumer consumer = LinkConsumer.open(directory, "billing")) {
            journal.restart(80, 500);
            assertTrue(assertThrows(StoreException.class, consumer::messages)
                    .getMessage()
                    .contains("has not received its first message"));
            assertThrows(StoreException.class, consumer::share);
            write(journal, 1);
            assertEquals(List.of(500L), readUntil(0, consumer.messages()));
        }
    }

    @Test
    void shouldReportARestartToAConsumerThatHasReadAllEarlierMessages() throws Exception {
        try (MessageJournal journal = new MessageJournal(directory, true);
                LinkConsumer consumer = LinkConsumer.open(directory, "billing")) {
            write(journal, 3);
            assertEquals(numbers(0, 3), readUntil(0, consumer.messages()));
            consumer.commit();
            journal.restart(80, 500);
            assertEquals(List.of(), readUntil(LinkMessageReader.NOT_KEPT, consumer.messages()));
            write(journal, 1);
            assertEquals(List.of(), readUntil(LinkMessageReader.NOT_KEPT, consumer.messages()));
            assertEquals(3, consumer.position());
        }
    }

    @Test
    void shouldHideExpiredMessages() throws Exception {
        try (MessageJournal journal = new MessageJournal(directory, false);
                LinkMessageReader running = LinkMessageReader.open(directory)) {
            journal.batch(10, 10, 10, 10);
            expire(running.control(), 3);
            assertEquals(List.of(), readUntil(LinkMessageReader.NOT_KEPT, running));
            try (LinkMessageReader reader = LinkMessageReader.open(directory)) {
                assertEquals(numbers(3, 4), readUntil(0, reader));
                reader.seek(1);
                assertEquals(List.of(), readUntil(LinkMessageReader.NOT_KEPT, reader));
                assertEquals(3, reader.skip());
                assertEquals(numbers(0, 4), readUntil(0, reader.readExpired()));
            }
        }
    }

    /** The messages share a frame, or a block of several frames. */
    @ParameterizedTest
    @ValueSource(ints = {-1, 0})
    void shouldStopAtAMessageThatExpiresDuringAPoll(final int level) throws Exception {
        try (MessageJournal journal = new MessageJournal(directory, false);
                LinkMessageReader reader = LinkMessageReader.open(directory)) {
            journal.level = level;
            journal.batch(10, 10, 10, 10, 30_000);
            assertEquals(1, reader.poll((_, _, _, _) -> expire(reader.control(), 3), 100));
            assertEquals(List.of(), readUntil(LinkMessageReader.NOT_KEPT, reader));
            assertEquals(1, reader.next());
            assertFalse(reader.isRepairable());
            assertEquals(3, reader.skip());
            assertEquals(numbers(3, 5), readUntil(0, reader));
        }
    }

    @Test
    void shouldReportARewindBeforeAnExpiry() throws Exception {
        try (MessageJournal journal = new MessageJournal(directory, true);
                LinkMessageReader reader = LinkMessageReader.open(directory)) {
            write(journal, 3);
            assertEquals(numbers(0, 3), readUntil(0, reader));
            journal.rewind(2);
            write(journal, 3);
            expire(reader.control(), 4);
            assertThrows(StoreException.class, () -> readUntil(0, reader));
        }
    }

    @Test
    void shouldHideExpiredFrames() throws Exception {
        try (LinkWriter writer =
                LinkWriter.open(directory, Kernels.select(), new Acknowledgement.Durable(), Retention.ALL)) {
            for (int i = 0; i < 3; i++) {
                assertEquals(i, writer.offer(MessageJournal.message(i, 5), 0, 5));
            }
        }
        try (LinkReader running = LinkReader.open(directory, Kernels.select())) {
            assertEquals(1, running.poll((_, _, _, _) -> expire(running.control(), 2)));
            assertEquals(LinkReader.NOT_KEPT, running.poll((_, _, _, _) -> {}));
            assertEquals(2, running.skip());
        }
        try (LinkReader reader = LinkReader.open(directory, Kernels.select())) {
            assertEquals(2, reader.next());
            reader.seek(0);
            assertEquals(LinkReader.NOT_KEPT, reader.poll((_, _, _, _) -> {}));
            assertEquals(2, reader.skip());
            assertEquals(1, reader.poll((_, _, _, _) -> {}));
        }
    }

    @Test
    void shouldReleaseTheDeletedSegmentOfAnIdleReader() throws Exception {
        try (MessageJournal journal = new MessageJournal(directory, false);
                LinkMessageReader reader = LinkMessageReader.open(directory)) {
            write(journal, 1);
            assertEquals(numbers(0, 1), readUntil(0, reader));
            write(journal, 2 * MessageJournal.SEGMENT_FRAMES);
            journal.keepLastSegment();
            Turns.until(() -> !holdsDeletedSegment());
            assertEquals(List.of(), readUntil(LinkMessageReader.NOT_KEPT, reader));
        }
    }

    private boolean holdsDeletedSegment() {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            return descriptors.anyMatch(descriptor -> {
                try {
                    final Path file = Files.readSymbolicLink(descriptor);
                    return file.startsWith(directory) && file.toString().endsWith("(deleted)");
                } catch (final IOException _) {
                    return false; // closed meanwhile
                }
            });
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
    }
}
