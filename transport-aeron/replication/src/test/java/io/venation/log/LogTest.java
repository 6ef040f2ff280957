package io.venation.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.SmallDisk;
import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.journal.internal.Expiry;
import io.venation.journal.internal.SegmentHeader;
import io.venation.link.Acknowledgement;
import io.venation.link.Compression;
import io.venation.link.LinkMessageReader;
import io.venation.link.LinkMessageWriter;
import io.venation.message.MessageAttributes;
import io.venation.message.MessageAttributes.Header;
import io.venation.receipt.Suite;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a log at a site without peers. */
final class LogTest extends Sites {
    @Test
    void shouldTakeEachKindOfBufferAndNumberTheMessages() throws Exception {
        final Log log = start("a").log("orders");
        final ByteBuffer direct =
                ByteBuffer.allocateDirect(9).put(bytes("..direct.")).position(2).limit(8);
        final byte[] reused = bytes("array");
        final List<CompletableFuture<Long>> appends = List.of(
                log.append(reused),
                log.append(direct),
                log.append(
                        ByteBuffer.wrap(bytes(".read-only")).position(1).slice().asReadOnlyBuffer()),
                log.append(new UnsafeBuffer(bytes("..agrona.")), 2, 6),
                log.append(new byte[0]));
        reused[0] = '?';

        assertEquals(
                List.of(0L, 1L, 2L, 3L, 4L),
                appends.stream().map(CompletableFuture::join).toList());
        assertEquals(2, direct.position());
        assertEquals(List.of("array", "direct", "read-only", "agrona", ""), rest(log.read(Position.START)));
        assertEquals(5, log.end().number());
    }

    @Test
    void shouldDeliverKeysAndHeaders() throws Exception {
        final Log log = start("a").log("orders");
        final List<Header> headers = List.of(new Header("größe", ByteBuffer.wrap(bytes("7"))), new Header("", null));
        log.append(bytes("key"), bytes("value"), headers.toArray(Header[]::new)).join();
        log.append(ByteBuffer.wrap(bytes("gone")), null).join();
        append(log, "plain");

        final List<MessageAttributes> found = new ArrayList<>();
        log.read(Position.START).poll((_, _, _, header) -> found.add(header.attributes()), PATIENCE);
        final long none = MessageAttributes.NO_TIMESTAMP;
        assertEquals(
                List.of(
                        new MessageAttributes(none, ByteBuffer.wrap(bytes("key")), headers, false),
                        new MessageAttributes(none, ByteBuffer.wrap(bytes("gone")), List.of(), true),
                        MessageAttributes.NONE),
                found);
        assertEquals(List.of("value", "", "plain"), rest(log.read(Position.START)));
    }

    @Test
    void shouldTakeTheLongestMessagesAndRefuseLongerOnes() throws Exception {
        final Log log = start("a").log("orders");
        final int limit = 4 << 20;
        assertThrows(IllegalArgumentException.class, () -> log.append(new byte[limit + 1]));
        assertThrows(IllegalArgumentException.class, () -> log.append(new byte[1], new byte[limit]));
        assertThrows(IndexOutOfBoundsException.class, () -> log.append(new UnsafeBuffer(new byte[4]), 2, 3));
        final CompletableFuture<Long> first = log.append(new byte[limit]);
        assertEquals(1, log.append(new byte[10], new byte[limit - 100]).get());
        assertEquals(0, first.get());

        final List<Integer> lengths =
                take(log.read(Position.START), 2).stream().map(String::length).toList();
        assertEquals(List.of(limit, limit - 100), lengths);
    }

    @Test
    void shouldGiveEachOfManyThreadsTheNumberOfItsMessage() throws Exception {
        final Log log = start("a").log("orders");
        final Map<Long, String> texts = new ConcurrentHashMap<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            IntStream.range(0, 2_000)
                    .forEach(thread -> threads.execute(() -> {
                        final CompletableFuture<Long> first = log.append(bytes(thread + "a"));
                        final CompletableFuture<Long> second =
                                log.append(bytes(thread + "b")).thenApply(number -> number);
                        texts.put(second.join(), thread + "b");
                        texts.put(first.join(), thread + "a");
                    }));
        }
        assertEquals(4_000, texts.size());
        assertEquals(List.copyOf(new TreeMap<>(texts).values()), rest(log.read(Position.START)));
    }

    @Test
    void shouldCommitWhileCallbacksAndListenersBlock() throws Exception {
        final Log log = start("a").log("orders");
        final CompletableFuture<Void> release = new CompletableFuture<>();
        final CountDownLatch blocking = new CountDownLatch(21);
        final Runnable block = () -> {
            blocking.countDown();
            release.join();
        };
        log.onRole(_ -> block.run());
        final Thread caller = Thread.currentThread();
        while (blocking.getCount() > 0) {
            final CompletableFuture<Void> _ = log.append(new byte[1]).thenRun(() -> {
                if (!Thread.currentThread().equals(caller)) { // it runs here if the append is complete already
                    block.run();
                }
            });
            append(log, "behind it");
        }
        assertEquals(log.end().number(), log.append(new byte[1]).get());
        release.complete(null);
    }

    @Test
    void shouldReportTheWholeStateAfterARestart() throws Exception {
        final Position snapshot;
        try (Site site = start("a")) {
            final Log log = site.log("orders");
            assertSame(log, site.log("orders"));
            append(log, "one", "two", "three");
            final Cursor cursor = log.read(Position.START);
            take(cursor, 1);
            snapshot = Position.parse(cursor.position().toString());
        }
        final Log log = start("a").log("orders");
        assertEquals(new Role(true, log.end()), log.role());
        assertEquals(3, log.role().position().number());
        assertEquals(List.of("two", "three"), rest(log.read(snapshot)));
    }

    @Test
    void shouldWakeACursorForAMessageAnInterruptAndAClose() throws Exception {
        final Site site = start("a");
        final Log log = site.log("orders");
        final Cursor cursor = log.read(Position.START);
        assertEquals(0, cursor.poll(into(List.of()), Duration.ofMillis(1)));

        final FutureTask<List<String>> taking = blocked(() -> take(cursor, 1));
        assertThrows(IllegalStateException.class, () -> rest(cursor));
        append(log, "one");
        assertEquals(List.of("one"), taking.get());

        Thread.currentThread().interrupt();
        assertThrows(InterruptedException.class, () -> take(cursor, 1));
        final FutureTask<Integer> waiting = blocked(() -> cursor.poll(into(List.of()), Duration.ofDays(1_000_000)));
        site.close();
        assertEquals(Cursor.CLOSED, waiting.get());
        assertContains("closed", failure(NotStoredException.class, log.append(new byte[1])));
        assertThrows(IllegalStateException.class, () -> log.read(Position.START));
    }

    @Test
    void shouldRepeatTheMessageWhoseHandlerHasThrownUntilItIsSkipped() throws Exception {
        final Log log = start("a").log("orders");
        append(log, "retried", "bad", "good");
        final Cursor cursor = log.read(Position.START);
        assertThrows(UnsupportedOperationException.class, () -> cursor.poll(into(List.of()), PATIENCE));
        assertEquals(0, cursor.position().number());
        assertEquals(List.of("retried"), take(cursor, 1));
        assertThrows(UnsupportedOperationException.class, () -> cursor.poll(into(List.of()), PATIENCE));
        assertEquals(2, cursor.skip().number());
        assertEquals(2, cursor.skip().number());
        assertEquals(List.of("good"), rest(cursor));
    }

    @Test
    void shouldNotGiveANumberAgainAfterItsJournalWasDeleted() throws Exception {
        final Log log = start("a").log("orders");
        append(log, "one");
        Files.move(log.directory(), folder.resolve("moved"));
        Turns.until(() -> log.keeper.phase() instanceof Keeper.Refusing(String reason, Throwable _)
                && reason.contains("another stream"));
        assertContains("another stream", failure(NotStoredException.class, log.append(bytes("two"))));
    }

    @Test
    void shouldContinueInTheSuccessorOfAStreamWithoutMessages() throws Exception {
        final Log log = start("a").log("orders");
        Turns.until(() -> log.role().isOriginal());
        final Position former = log.role().position();
        Files.move(log.directory(), folder.resolve("moved"));
        Turns.until(() ->
                log.role() instanceof Role(boolean isOriginal, Position start) && isOriginal && !start.equals(former));
        assertEquals(0, log.append(bytes("one")).get());
    }

    @Test
    void shouldReportTheGapOfAnotherWriter() throws Exception {
        try (LinkMessageWriter writer =
                LinkMessageWriter.open(folder.resolve("a/orders"), new Acknowledgement.Durable(), Retention.ALL)) {
            writer.offerGap(true, "missed");
        }
        final Log log = start("a").log("orders");
        append(log, "one");
        final List<String> events = new ArrayList<>();
        final Cursor cursor = log.read(Position.START);
        cursor.onGap(note -> events.add(note.text()));
        assertEquals(1, cursor.poll(into(events), PATIENCE));
        assertEquals(List.of("missed", "one"), events);
    }

    @Test
    void shouldRefuseThePositionOfAnotherStream() throws Exception {
        final Site site = start("a");
        append(site.log("orders"), "one");
        append(site.log("prices"), "one");
        final Position end = site.log("orders").end();
        assertContains(
                "another stream",
                assertThrows(IOException.class, () -> site.log("prices").read(end)));
    }

    @Test
    void shouldNoticeAPositionBeyondARestoredJournal() throws Exception {
        final Log log = start("a").log("orders");
        append(log, "one");
        final Position beyond = log.end().at(5);
        assertEquals(
                log.end(),
                assertThrows(RewoundException.class, () -> log.read(beyond)).fork());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "..", "../b", "a/b", "line\nbreak", "nul\0"})
    void shouldRefuseANameThatIsNoDirectory(final String name) throws Exception {
        final Site site = start("a");
        assertThrows(IllegalArgumentException.class, () -> site.log(name));
    }

    @Test
    void shouldRefuseBadSettingsAndForeignDirectories() throws Exception {
        final Site.Builder builder = Site.builder(folder.resolve("a"));
        for (final String keep : List.of("", "7", "30m", "-1d", "soon")) {
            assertThrows(IllegalArgumentException.class, () -> builder.keep(keep), keep);
        }
        assertThrows(IllegalArgumentException.class, () -> builder.timeout(Duration.ZERO));
        final Site site = start("a");
        assertThrows(IOException.class, () -> site.log("keys"));
        assertEquals(0, site.log("orders").append(new byte[1]).get());
    }

    @Test
    void shouldKeepTheMessagesOfASnapshotAndSkipOnlyOnRequest() throws Exception {
        createWithSmallSegments(folder.resolve("a/orders"));
        final Position snapshot;
        try (Site site = start("a")) {
            final Log log = site.log("orders");
            IntStream.range(0, 40).forEach(i -> append(log, "order " + i));
            snapshot = log.end().at(20);
            log.keepFrom("snapshot", snapshot);
        }
        final Log log = start(builder("a").keep("1kB")).log("orders");
        while (log.first().number() == 0) {
            Thread.sleep(5);
        }
        assertEquals("order 20", take(log.read(snapshot), 1).getFirst());

        assertContains("deleted", assertThrows(IOException.class, () -> log.keepFrom("late", Position.START)));

        final Cursor cursor = log.read(Position.START);
        assertContains("not kept", assertThrows(IOException.class, () -> rest(cursor)));
        final long first = cursor.skip().number();
        assertTrue(first > 0 && first <= 20, "first=" + first);
        assertEquals("order " + first, take(cursor, 1).getFirst());
    }

    @Test
    void shouldStopAPausedCursorAtAnExpiredMessage() throws Exception {
        final Log log = start("a").log("orders");
        IntStream.range(0, 4).forEach(i -> append(log, "order " + i));
        final Cursor cursor = log.read(Position.START);
        assertEquals(List.of("order 0"), take(cursor, 1));
        final JournalControl control = log.keeper.control();
        Expiry.raise(control, 3, control.state().epoch().id());
        assertContains("message 1 is not kept", assertThrows(IOException.class, () -> rest(cursor)));
        assertEquals(3, cursor.skip().number());
        assertEquals(List.of("order 3"), rest(cursor));
    }

    private static void createWithSmallSegments(final Path directory) throws IOException {
        final SegmentHeader header = new SegmentHeader(UUID.randomUUID(), Suite.DEFAULT, 8, 0, SegmentHeader.NO_HEAD);
        FrameJournal.create(directory, header, Kernels.select(), SystemEpochClock.INSTANCE, false)
                .close();
    }

    @Test
    void shouldTakeKeysInAStreamThatAnotherWriterHasBegun() throws Exception {
        try (LinkMessageWriter writer =
                LinkMessageWriter.open(folder.resolve("a/orders"), new Acknowledgement.Durable(), Retention.ALL)) {
            writer.offer(new UnsafeBuffer(bytes("old")), 0, 3);
        }
        final Log log = start("a").log("orders");
        append(log, "plain");
        assertEquals(2, log.append(bytes("key"), bytes("keyed")).get());
        assertEquals(List.of("old", "plain", "keyed"), rest(log.read(Position.START)));
        try (LinkMessageReader reader = LinkMessageReader.open(log.directory())) {
            assertEquals(Compression.NONE, reader.compression());
        }
    }

    @Test
    @Tag("slow")
    void shouldTellTheTruthOnAFullDiskAndContinue() throws Exception {
        final Path disk = Files.createDirectory(folder.resolve("disk"));
        assumeTrue(SmallDisk.mount(disk, "size=4m"), "skipped: this user may not mount");
        final Site.Builder builder =
                Site.builder(disk).keys(keys("a")).plane(plane()).listen(address("a"));
        try (Site site = builder.create(true).timeout(Duration.ofSeconds(2)).start()) {
            final Log log = site.log("orders");
            awaitOriginal(log);
            append(log, "before");
            SmallDisk.fillUp(disk);
            final InDoubtException doubt = failure(InDoubtException.class, log.append(new byte[2 << 20]));
            assertContains("disk is full", doubt);
            assertEquals(1, doubt.position().number());
            assertContains("disk is full", failure(NotStoredException.class, log.append(bytes("refused"))));

            Files.delete(disk.resolve("filler"));
            take(log.read(doubt.position()), 1);
            assertEquals(2, log.append(bytes("after")).get());
        } finally {
            SmallDisk.unmount(disk);
        }
    }
}
