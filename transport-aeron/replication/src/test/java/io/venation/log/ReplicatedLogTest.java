package io.venation.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.aeron.LatticePlane;
import io.venation.aeron.internal.idle.DriverTurns;
import io.venation.internal.Timers;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.journal.internal.FrameLocation;
import io.venation.link.Acknowledgement;
import io.venation.link.Failover;
import io.venation.link.LinkMessageWriter;
import io.venation.link.StreamStatus;
import io.venation.seal.ResultCode;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a log at several sites, through changes of the role. */
@Tag("slow")
final class ReplicatedLogTest extends Sites {
    private static final Duration SHORT = Duration.ofMillis(200);

    /** Leaves the sites a and b stopped, with two acknowledged messages. */
    private void prepare() throws Exception {
        try (Site a = start("a", "b");
                Site b = start("b", "a")) {
            final Cursor copy = b.log("orders").read(Position.START);
            append(a.log("orders"), "one", "two");
            assertEquals(List.of("one", "two"), take(copy, 2));
        }
    }

    /** Adds a message at site a that b lacks, and returns the position after it. */
    private Position appendInDoubt() throws Exception {
        try (Site a = start(builder("a", "b").timeout(SHORT))) {
            final Log log = a.log("orders");
            awaitOriginal(log);
            final InDoubtException doubt = failure(InDoubtException.class, log.append(bytes("lonely")));
            assertEquals(log.end(), doubt.position());
            assertEquals(List.of("one", "two"), rest(log.read(Position.START)));
            final Cursor all = log.readUnacknowledged(doubt.position());
            assertEquals(List.of("lonely"), take(all, 1));
            return all.position();
        }
    }

    @Test
    void shouldMoveAllLogsWithOne() throws Exception {
        final Site a = start(builder("a", "b").together(true));
        final Site b = start(builder("b", "a").together(true));
        append(a.log("orders"), "one");
        append(a.log("stocks"), "two"); // b has not asked for this log
        b.log("orders").promote();
        assertEquals(1, awaitOriginal(b.log("stocks")).position().number());
        append(b.log("stocks"), "three");
        assertEquals(List.of("two", "three"), take(a.log("stocks").read(Position.START), 2));
        assertFalse(a.log("stocks").role().isOriginal());
    }

    @Test
    void shouldWakeALogWhenItsJournalArrives() throws Exception {
        final LatticePlane plane = plane();
        final Site a = start(builder("a", "b").plane(plane));
        final Log log;
        Timers.prolong(TimeUnit.HOURS.toNanos(1));
        try {
            log = a.log("orders"); // the site creates it only when b has answered
        } finally {
            Timers.prolong(0);
            DriverTurns.of(plane.driver().aeron()).onChange();
        }
        start("b", "a").log("orders");
        assertEquals(0, awaitOriginal(log).position().number());
    }

    @Test
    void shouldPromoteALogAsSoonAsItsSiteHasConfirmedAMessage() throws Exception {
        final Log copy = start("b", "a").log("orders");
        append(start("a", "b").log("orders"), "one");
        copy.promote();
        assertEquals(1, awaitOriginal(copy).position().number());
    }

    @Test
    void shouldLeaveNothingInDoubtInSwitchoversUnderLoad() throws Exception {
        final List<Log> logs =
                List.of(start("a", "b").log("orders"), start("b", "a").log("orders"));
        append(logs.getFirst(), "first");
        final List<Cursor> cursors =
                List.of(logs.get(0).read(Position.START), logs.get(1).read(Position.START));
        final Map<Long, String> acknowledged = new ConcurrentHashMap<>(Map.of(0L, "first"));
        final AtomicBoolean isRunning = new AtomicBoolean(true);
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            final List<Future<Void>> clients = IntStream.range(0, 4)
                    .mapToObj(i -> threads.submit(() -> send(logs.get(i % 2), "client " + i, isRunning, acknowledged)))
                    .toList();
            try {
                for (int round = 1; round <= 6; round++) {
                    final int count = acknowledged.size();
                    Turns.until(() -> acknowledged.size() > count + 100
                            || clients.stream().anyMatch(Future::isDone));
                    logs.get(round % 2).promote();
                    assertTrue(awaitOriginal(logs.get(round % 2)).position().number() >= count);
                    assertFalse(logs.get(1 - round % 2).role().isOriginal());
                }
            } finally {
                isRunning.set(false);
            }
            for (final Future<Void> client : clients) {
                client.get();
            }
        }
        append(logs.getFirst(), "last");
        acknowledged.put((long) acknowledged.size(), "last");
        for (final Cursor cursor : cursors) {
            assertEquals(List.copyOf(new TreeMap<>(acknowledged).values()), take(cursor, acknowledged.size()));
        }
        assertEquals(List.of(), errors);
    }

    /** Appends bursts, and throws if a message is in doubt. */
    private static Void send(
            final Log log, final String name, final AtomicBoolean isRunning, final Map<Long, String> acknowledged)
            throws Exception {
        for (int count = 0; isRunning.get(); ) {
            final Map<String, CompletableFuture<Long>> burst = new HashMap<>();
            while (burst.size() < 10) {
                final String text = name + ": " + count++;
                burst.put(text, log.append(bytes(text)));
            }
            for (final Map.Entry<String, CompletableFuture<Long>> append : burst.entrySet()) {
                try {
                    assertNull(acknowledged.put(append.getValue().get(), append.getKey()));
                } catch (final ExecutionException e) {
                    assertInstanceOf(NotStoredException.class, e.getCause());
                    Thread.sleep(1);
                }
            }
        }
        return null;
    }

    @Test
    void shouldAcknowledgeAllThatAReleasedWriterHasAcceptedBeforeASwitchover() throws Exception {
        prepare();
        start("a", "b");
        final Log b = start("b", "a").log("orders");
        final LinkMessageWriter writer =
                LinkMessageWriter.open(folder.resolve("a/orders"), new Acknowledgement.Replicated(1), Retention.ALL);
        final UnsafeBuffer message = new UnsafeBuffer(new byte[100]);
        assertTrue(writer.awaitAcknowledged(writer.offer(message, 0, 100), PATIENCE));
        final FutureTask<Void> promotion = new FutureTask<>(() -> {
            b.promote();
            return null;
        });
        Thread.ofPlatform().start(promotion);
        long last = 0;
        long count = 3;
        for (long ticket = 0; ticket != ResultCode.CLOSED; LockSupport.parkNanos(1)) {
            ticket = writer.offer(message, 0, 100);
            count += ticket > 0 ? 1 : 0;
            last = Math.max(last, ticket);
        }
        assertContains("moves the stream to b", writer.failure());
        assertTrue(writer.awaitAcknowledged(last, PATIENCE));
        promotion.get();
        assertEquals(count, awaitOriginal(b).position().number());
        assertThrows(IOException.class, writer::close);
    }

    @Test
    void shouldStartWithoutAPeerAndTakeOver() throws Exception {
        prepare();
        final Log log = start(builder("b", "a").timeout(Duration.ofSeconds(5))).log("orders");
        final BlockingQueue<Role> roles = new LinkedBlockingQueue<>();
        log.onRole(roles::add);
        assertEquals(new Role(false, Position.START), roles.take());
        assertEquals(List.of("one", "two"), rest(log.read(Position.START)));
        assertContains("not the original", failure(NotStoredException.class, log.append(bytes("refused"))));
        assertEquals(StreamStatus.Role.COPY, log.status().role());

        final String warnings = log.failOver();
        assertTrue(warnings.contains("no answer from a"), warnings);
        assertEquals(new Role(true, log.end()), roles.take());
        assertEquals(2, log.end().number());
        final CompletableFuture<Long> waiting = log.append(bytes("three"));
        assertThrows(TimeoutException.class, () -> waiting.get(1, TimeUnit.MILLISECONDS));
        log.continueAlone();
        assertEquals(2, waiting.get());
        assertEquals(3, log.append(bytes("four")).get());
    }

    @Test
    void shouldNotWeakenAnAcknowledgementThatTheApplicationHasSet() throws Exception {
        prepare();
        final Log log = start(builder("a", "b")
                        .acknowledge(new Acknowledgement.Replicated(1))
                        .timeout(SHORT))
                .log("orders");
        assertThrows(IllegalStateException.class, log::continueAlone);
        awaitOriginal(log);
        failure(InDoubtException.class, log.append(bytes("three")));
        assertEquals(List.of("one", "two"), rest(log.read(Position.START)));
    }

    /** An original that starts has another reason at first, while it asks its peers. */
    private static void awaitRefusal(final String reason, final Log log) throws Exception {
        Turns.until(() -> failure(NotStoredException.class, log.append(bytes("refused")))
                .getMessage()
                .contains(reason));
    }

    @Test
    void shouldReportNoRoleUntilItsArbiterOrTheOperatorNamesIt() throws Exception {
        prepare();
        final Failover absent = Failover.of(URI.create("http://" + FreePort.findAddress() + "/shop"), null)
                .withMinInSync(1);
        final Log log = start(builder("a", "b").failover(absent).timeout(SHORT)).log("orders");
        awaitRefusal("the arbiter does not name", log);
        assertFalse(log.role().isOriginal());
        log.continueAlone();
        assertEquals(2, awaitOriginal(log).position().number());
    }

    @Test
    void shouldNotTakeOverAfterItsSiteIsClosed() throws Exception {
        prepare();
        final Site site = start("b", "a");
        final Log log = site.log("orders");
        final FutureTask<String> failover = blocked(log::failOver);
        site.close();
        assertContains("has stopped", assertThrows(ExecutionException.class, failover::get));
        try (JournalControl control = JournalControl.open(log.directory())) {
            assertTrue(control.isCopy());
        }
    }

    @Test
    void shouldReportTheRoleOnlyWhenTheCursorsGetTheWholeJournal() throws Exception {
        prepare();
        final Position end = appendInDoubt();
        final Log log = start(builder("a", "b").timeout(SHORT)).log("orders");
        awaitRefusal("no other site has confirmed", log);
        assertFalse(log.role().isOriginal());

        start("b", "a");
        assertEquals(end, awaitOriginal(log).position());
        assertEquals(List.of("one", "two", "lonely"), rest(log.read(Position.START)));
    }

    @Test
    void shouldNameTheForkOfAPositionThatARewindHasRemoved() throws Exception {
        prepare();
        final Position removed = appendInDoubt();
        final Log b = start("b", "a").log("orders");
        b.failOver();
        assertEquals(
                2,
                assertThrows(RewoundException.class, () -> b.read(removed))
                        .fork()
                        .number());
        final CompletableFuture<Long> other = b.append(bytes("other"));

        final Log a = start(builder("a", "b").rewind(true)).log("orders");
        final Cursor acknowledged = a.read(Position.START);
        final Position fork = assertThrows(RewoundException.class, () -> take(a.readUnacknowledged(removed), 1))
                .fork();
        assertEquals(2, other.get());
        assertEquals(List.of("one", "two", "other"), take(acknowledged, 3));
        assertEquals(List.of("other"), take(a.read(fork), 1));
        assertEquals(List.of("two", "other"), take(a.read(removed.at(1)), 2));
        assertThrows(RewoundException.class, () -> a.keepFrom("snapshot", removed));

        a.promote();
        assertEquals(3, a.append(bytes("back")).get());
        assertEquals(
                2,
                assertThrows(RewoundException.class, () -> b.read(removed))
                        .fork()
                        .number());
    }

    @Test
    void shouldHideAMessageAtEachSiteUntilEnoughSitesHaveIt() throws Exception {
        final Log a = start(builder("a", "b", "c").acknowledge(new Acknowledgement.Replicated(2)))
                .log("orders");
        final Log b = start("b", "a", "c").log("orders");
        final Cursor cursor = b.read(Position.START);
        try (Site c = start("c", "a", "b")) {
            c.log("orders");
            append(a, "one");
            assertEquals(List.of("one"), take(cursor, 1));
        }
        final CompletableFuture<Long> second = a.append(bytes("two"));
        assertEquals(List.of("two"), take(b.readUnacknowledged(cursor.position()), 1));
        assertEquals(List.of(), rest(cursor));
        assertEquals(List.of("one"), rest(a.read(Position.START)));
        assertFalse(second.isDone());

        start("c", "a", "b");
        assertEquals(1, second.get());
        assertEquals(List.of("two"), take(cursor, 1));
    }

    @Test
    void shouldRepairADamagedMessageForACursorAndForVerify() throws Exception {
        prepare();
        damage(1); // frame 0 declares the format
        try (Site b = start(builder("b", "a").timeout(SHORT))) {
            final Log log = b.log("orders");
            assertContains("damaged", assertThrows(IOException.class, () -> take(log.read(Position.START), 1)));
        }
        start("a", "b");
        final Log log = start("b", "a").log("orders");
        assertEquals(List.of("one", "two"), take(log.read(Position.START), 2));
        damage(2);
        assertEquals(List.of(), log.verify());
        assertEquals(List.of("one", "two"), rest(log.read(Position.START)));
    }

    private void damage(final long sequence) throws IOException {
        final FrameLocation location = FrameLocation.of(folder.resolve("b/orders"), sequence);
        try (RandomAccessFile file = new RandomAccessFile(location.file().toFile(), "rw")) {
            file.seek(location.payloadOffset() + Long.BYTES);
            final int old = file.read();
            file.seek(location.payloadOffset() + Long.BYTES);
            file.write(~old);
        }
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // the test checks both the task and the future that it returns
    void shouldLimitWhatWaitsForAnAbsentSiteAndDoubtItAtTheClose() throws Exception {
        prepare();
        final Site site = start("a", "b");
        final Log log = site.log("orders");
        awaitOriginal(log);
        final List<CompletableFuture<Long>> accepted = IntStream.range(0, 1 << 18)
                .mapToObj(_ -> log.append(new byte[1]))
                .toList();
        final FutureTask<CompletableFuture<Long>> surplus = blocked(() -> log.append(new byte[1]));
        assertFalse(surplus.isDone());
        site.close();
        failure(NotStoredException.class, surplus.get());
        assertEquals(
                2,
                failure(InDoubtException.class, accepted.getFirst()).position().number());
        failure(InDoubtException.class, accepted.getLast());
    }

    /** Each timer that could find the work lasts an hour. So a lost signal stops the test. */
    @Test
    void shouldCompleteFuturesAndWakeCursorsWithoutTimers() throws Exception {
        final List<LatticePlane> planes = List.of(plane(), plane());
        final Log a = start(builder("a", "b").plane(planes.get(0))).log("orders");
        final Log b = start(builder("b", "a").plane(planes.get(1))).log("orders");
        append(a, "first");
        final List<Cursor> cursors = List.of(a.read(a.end()), b.read(a.end()));
        append(a, "second");
        for (final Cursor cursor : cursors) { // a copy asks for the watermark by a timer
            assertEquals(List.of("second"), take(cursor, 1));
        }
        Turns.until(() -> planes.stream()
                .allMatch(plane -> DriverTurns.of(plane.driver().aeron()).isSignalled()));
        Timers.prolong(TimeUnit.HOURS.toNanos(1));
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (long i = 2; i <= 100; i++) {
                final List<Future<List<String>>> polls = cursors.stream()
                        .map(cursor -> threads.submit(() -> take(cursor, 1)))
                        .toList();
                final CompletableFuture<Long> append = a.append(bytes("order " + i));
                assertEquals(i, (i % 2 == 0 ? append : append.copy()).get(30, TimeUnit.SECONDS));
                for (final Future<List<String>> poll : polls) {
                    assertEquals(List.of("order " + i), poll.get(30, TimeUnit.SECONDS));
                }
            }
        } finally {
            Timers.prolong(0);
            planes.forEach(plane -> DriverTurns.of(plane.driver().aeron()).onChange()); // ends all sleeps
        }
    }
}
