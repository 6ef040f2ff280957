package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.LogBuffers;
import io.aeron.Publication;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.venation.SmallProfile;
import io.venation.aeron.internal.TermMemory;
import io.venation.message.MessageHandler;
import io.venation.metrics.Metric;
import io.venation.security.KeyDirectory;
import io.venation.security.internal.HostAddresses;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a sender that listens, and answers. Each message contains its own number. */
@SmallProfile
@Timeout(120)
final class SeveralReceiversTest {
    /** More than the buffers of a receiver hold. */
    private static final int MANY = 10_000;

    private final String address = FreePort.findAddress();
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final List<String> changes = new CopyOnWriteArrayList<>();
    private final List<Integer> sessionIds = new CopyOnWriteArrayList<>();
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[1_000]);

    private Path folder;
    private KeyDirectory feedKeys;
    private LatticePlane feedPlane;
    private EncryptedSender feed;
    private MessagePublication prices;
    private long sentCount;

    @BeforeEach
    void createKeys(@TempDir final Path temporary) {
        folder = temporary;
        feedKeys = new KeyDirectory(folder.resolve("feed"));
        message.setMemory(0, message.capacity(), (byte) 1);
    }

    @AfterEach
    void closeAll() {
        CloseHelper.quietCloseAll(resources);
    }

    private <T extends AutoCloseable> T own(final T resource) {
        resources.push(resource);
        return resource;
    }

    private PlaneContext context() {
        return new PlaneContext()
                .closeTimeoutNs(TimeUnit.SECONDS.toNanos(60))
                .errorHandler(error -> errors.add(error.getMessage()));
    }

    private void listen(final PlaneContext context) throws IOException {
        feedPlane = own(LatticePlane.launch(context));
        feed = own(EncryptedSender.listen(feedPlane, feedKeys, address));
        feed.onReceiver((streamId, node, sessionId, change) -> {
            sessionIds.add(sessionId);
            changes.add(streamId + " " + node + " " + change);
        });
    }

    private KeyDirectory keysOf(final String node, final String... permissions) throws IOException {
        final KeyDirectory keys = new KeyDirectory(folder.resolve(node));
        keys.trust("feed", feedKeys.key().id(), address, "publish:10");
        feedKeys.trust(node, keys.key().id(), "", permissions);
        return keys;
    }

    private Reader join(final String node) throws Exception {
        final Reader reader = new Reader(keysOf(node, "subscribe:10"), context(), "feed");
        Turns.until(() -> changes.contains("10 " + node + " JOINED"), Turns.of(feedPlane::doWork));
        return reader;
    }

    private boolean offer(final int length) {
        message.putLong(0, sentCount);
        final boolean isSent = prices.offer(message, 0, length) > 0;
        sentCount += isSent ? 1 : 0;
        return isSent;
    }

    /** Sends and reads until a condition is true. */
    private void runUntil(final BooleanSupplier condition, final Reader... readers) throws Exception {
        Turns.rapidlyUntil(() -> {
            for (int i = 0; i < 50; i++) {
                offer(message.capacity());
            }
            List.of(readers).forEach(Reader::poll);
            return condition.getAsBoolean();
        });
    }

    private void readAll(final Reader... readers) throws Exception {
        for (final Reader reader : readers) {
            Turns.rapidlyUntil(
                    () -> {
                        List.of(readers).forEach(Reader::poll);
                        return reader.next == sentCount;
                    },
                    Turns.of(feedPlane::doWork));
        }
    }

    private static void awaitFailure(final String part, final EncryptedEndpoint end) throws Exception {
        Turns.until(() -> {
            try {
                end.requireOpen();
                return false;
            } catch (final IOException e) {
                assertTrue(e.getMessage().contains(part), e::getMessage);
                return true;
            }
        });
    }

    private void awaitError(final String part) throws Exception {
        Turns.until(() -> errors.stream().anyMatch(error -> error.contains(part)));
    }

    @Test
    @Tag("slow")
    void shouldSealOnceForReceiversThatJoinAndLeaveUnderLoad() throws Exception {
        listen(context());
        prices = feed.addMessagePublication(10);
        assertEquals(Publication.NOT_CONNECTED, prices.offer(message, 0, 8));
        final Reader first = join("a");
        final Reader second = join("b");
        runUntil(() -> second.next > 1_000, first, second);
        final Reader late = new Reader(keysOf("c", "subscribe:10"), context(), "feed");
        runUntil(() -> late.count > 1_000, first, second, late);
        second.receiver.close();
        final long target = sentCount + MANY;
        runUntil(() -> sentCount > target && changes.contains("10 b LEFT"), first, late);
        readAll(first, late);
        assertEquals(sentCount, MessageStreamTest.total(feedPlane, Metric.SENT_MESSAGES_TOTAL, 10));
        assertEquals(first.prices.counters().framesVerified(), prices.counters().framesSealed());
        feed.close();

        assertEquals(List.of("10 a JOINED", "10 b JOINED", "10 c JOINED", "10 b LEFT"), changes);
        assertEquals(sentCount, first.count);
        assertTrue(late.count < sentCount);
        for (final Reader reader : List.of(first, late)) {
            Turns.until(() -> reader.events.contains("feed has gone"), Turns.of(reader::poll));
            assertEquals(List.of("feed has come", "feed has gone"), reader.events);
            awaitFailure("has closed", reader.receiver);
        }
        assertEquals(List.of(), errors);
    }

    /** Otherwise the thread that moves the data of all streams would allocate them. */
    @Test
    void shouldAllocateTheBuffersOfANewReceiverInTheBackground() throws Exception {
        listen(context());
        prices = feed.addMessagePublication(10);
        final Reader reader = join("a");
        assertTrue(hasSparseTerms(feedPlane, TermMemory.PUBLICATIONS));
        assertTrue(hasSparseTerms(reader.plane, TermMemory.IMAGES));
    }

    private static boolean hasSparseTerms(final LatticePlane plane, final String kind) throws IOException {
        try (Stream<Path> files = Files.list(Path.of(plane.aeron.context().aeronDirectoryName(), kind));
                LogBuffers terms = new LogBuffers(files.findAny().orElseThrow().toString())) {
            return LogBufferDescriptor.sparse(terms.metaDataBuffer());
        }
    }

    @Test
    void shouldWaitForASlowReceiver() throws Exception {
        listen(context());
        prices = feed.addMessagePublication(10);
        final Reader fast = join("a");
        final Reader slow = join("b");
        runUntil(() -> prices.counters().backPressured() > 2_000, fast);
        assertTrue(sentCount < MANY, () -> "sent " + sentCount);
        runUntil(() -> sentCount > MANY, fast, slow);
        readAll(fast, slow);
        assertEquals(sentCount, slow.count);
        assertEquals(List.of("feed has come"), slow.events);
        assertEquals(List.of("10 a JOINED", "10 b JOINED"), changes);
    }

    /** Sends in steps that the fast receiver's buffers hold, so only the other one is slow. */
    private void outrun(final Reader fast) throws Exception {
        while (sentCount < MANY) {
            final long target = sentCount + 50;
            Turns.rapidlyUntil(() -> {
                while (sentCount < target && offer(message.capacity())) {
                    fast.poll();
                }
                return sentCount == target;
            });
            readAll(fast);
        }
        Turns.until(() -> changes.contains("10 b DROPPED"));
    }

    @Test
    void shouldTellADroppedReceiverWhatItHasMissedAlthoughNoMessageFollows() throws Exception {
        listen(context());
        prices = feed.addMessagePublication(10, Duration.ofMillis(10));
        final Reader fast = join("a");
        final Reader slow = join("b");
        outrun(fast);
        readAll(slow);
        assertEquals(List.of("feed has come", "MISSING_FRAMES", "gap"), slow.events);
        assertEquals(sentCount - slow.count, MessageStreamTest.total(slow.plane, Metric.LOST_MESSAGES_TOTAL, 10));
        assertTrue(offer(8));
        readAll(fast, slow);
        Turns.until(() -> changes.size() == 4);
        assertEquals(List.of("10 a JOINED", "10 b JOINED", "10 b DROPPED", "10 b JOINED"), changes);
        assertEquals(sentCount, fast.count);
        feed.close();
    }

    @Test
    void shouldTellBothEndsIfAReceiverIsStillDroppedAtTheClose() throws Exception {
        awaitFailure("has closed", closeWithDroppedReceiver().receiver);
    }

    @Test
    @Tag("nightly") // the stream ends by its timeout
    void shouldReportTheMissingEndBeforeThePublisherGoes() throws Exception {
        final Reader slow = closeWithDroppedReceiver();
        Turns.until(() -> slow.events.contains("feed has gone"), Turns.of(slow::poll));
        assertEquals(List.of("feed has come", "MISSING_FRAMES", "feed has gone"), slow.events);
    }

    private Reader closeWithDroppedReceiver() throws Exception {
        listen(context().closeTimeoutNs(TimeUnit.MILLISECONDS.toNanos(50)));
        prices = feed.addMessagePublication(10, Duration.ZERO);
        final Reader fast = join("a");
        final Reader slow = join("b");
        outrun(fast);
        fast.receiver.close();
        final String loss = assertThrows(IOException.class, feed::close).getMessage();
        assertTrue(loss.contains("b has not confirmed"), loss);
        awaitError("before this node had read all of it");
        return slow;
    }

    @Test
    @Tag("slow")
    void shouldNotBlameARestartedReceiverForItsFormerProcess() throws Exception {
        listen(context());
        prices = feed.addMessagePublication(10);
        final KeyDirectory keys = keysOf("a", "subscribe:10");
        final Reader former = new Reader(keys, context().usesInvoker(true), "feed");
        Turns.until(() -> changes.size() == 1, Turns.of(former::poll));
        final Reader restarted = new Reader(keys, context(), "feed");
        Turns.until(() -> changes.size() == 2);
        runUntil(() -> changes.size() == 3, restarted);
        assertEquals(List.of("10 a JOINED", "10 a JOINED", "10 a DROPPED"), changes);
        assertEquals(sessionIds.getFirst(), sessionIds.getLast());
        assertNotEquals(sessionIds.getFirst(), sessionIds.get(1));
        readAll(restarted);
        feed.close();
    }

    @Test
    @Tag("slow")
    void shouldContinueWithoutASilentReceiver() throws Exception {
        listen(context());
        prices = feed.addMessagePublication(10);
        final Reader fast = join("a");
        final Reader stopped = new Reader(keysOf("b", "subscribe:10"), context().usesInvoker(true), "feed");
        Turns.until(() -> changes.contains("10 b JOINED"), Turns.of(stopped::poll));
        runUntil(() -> sentCount > MANY && changes.contains("10 b DROPPED"), fast);
        readAll(fast, stopped);
        assertEquals(sentCount, fast.count);
        assertEquals(List.of("feed has come", "MISSING_FRAMES", "gap"), stopped.events);
    }

    @Test
    void shouldServeANewSubscriptionAndANewPublicationOnTheSameConnection() throws Exception {
        listen(context());
        prices = feed.addMessagePublication(10);
        final Reader reader = join("a");
        reader.prices.close();
        final MessageSubscription again = reader.receiver.addMessageSubscription(10);
        Turns.until(() -> changes.size() == 3);
        assertEquals(List.of("10 a JOINED", "10 a LEFT", "10 a JOINED"), changes);
        prices.close();
        prices = feed.addMessagePublication(10);
        Turns.until(() -> offer(8));
        Turns.until(() -> again.poll(reader.handler, 1) == 1);
        reader.receiver.requireOpen();
        feed.close();
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldFailToCloseIfNoReceiverHasGotTheLastMessage() throws Exception {
        listen(context());
        prices = feed.addMessagePublication(10);
        final Reader reader = join("a");
        assertTrue(offer(8));
        reader.receiver.close();
        Turns.until(() -> changes.contains("10 a LEFT"));
        final String loss = assertThrows(IOException.class, feed::close).getMessage();
        assertTrue(loss.contains("stream 10 can be lost"), loss);
    }

    @Test
    @Tag("slow")
    void shouldServeAWaitingReceiverOnAPlaneWithoutThreadsAndNotContinueAfterARestart() throws Exception {
        listen(context().usesInvoker(true).closeTimeoutNs(0));
        final NatGateway nat = own(new NatGateway(HostAddresses.parse(address).getPort()));
        final Reader reader = new Reader(keysOf("a", "subscribe:10"), context(), "feed:" + nat.port());
        prices = feed.addMessagePublication(10);
        Turns.until(() -> offer(8), Turns.of(feedPlane::doWork));
        readAll(reader);

        nat.silenceConnections(); // the receiver does not learn of the close
        CloseHelper.quietCloseAll(feed, feedPlane);
        listen(context());
        prices = feed.addMessagePublication(10);
        nat.resetConnections();
        awaitFailure("has restarted", reader.receiver);
        assertFalse(prices.isConnected());
    }

    @Test
    void shouldSendOnlyToPeersWithThePermission() throws Exception {
        listen(context());
        prices = feed.addMessagePublication(10);
        final Reader refused = new Reader(keysOf("a", "subscribe:11", "publish:10"), context(), "feed");
        awaitFailure("has not given this node the permission subscribe:10", refused.receiver);
        awaitError("--allow subscribe:11,publish:10,subscribe:10");

        final KeyDirectory wary = keysOf("b", "subscribe:10");
        wary.trust("feed", feedKeys.key().id(), address, "publish:12");
        awaitFailure("could not begin stream 10", new Reader(wary, context(), "feed").receiver);
        awaitError("--allow publish:12,publish:10");
        assertFalse(prices.isConnected());

        final Reader allowed = join("c");
        keysOf("c", "subscribe:11");
        awaitFailure("has withdrawn a permission", allowed.receiver);
        Turns.until(() -> changes.contains("10 c LEFT"));
        assertEquals(List.of("10 c JOINED", "10 c LEFT"), changes);

        assertThrows(IllegalStateException.class, () -> feed.addMessagePublication(10));
        assertThrows(IllegalStateException.class, () -> feed.addPublication(12));
        assertThrows(IllegalArgumentException.class, () -> feed.addMessagePublication(12, Duration.ofMillis(-1)));
        assertThrows(IllegalStateException.class, () -> allowed.receiver.addMessagePublication(12, Duration.ZERO));
        assertThrows(IOException.class, () -> feed.addAnswerPublication(7, 12));
    }

    @Test
    void shouldAnswerOnlyTheSenderOfAMessageBehindNat() throws Exception {
        final EncryptedReceiver server =
                own(EncryptedReceiver.listen(own(LatticePlane.launch(context())), feedKeys, address));
        final MessageSubscription orders = server.addMessageSubscription(11);
        final NatGateway nat = own(new NatGateway(HostAddresses.parse(address).getPort()));
        final List<EncryptedSender> senders = new ArrayList<>();
        final List<MessageSubscription> answers = new ArrayList<>();
        final List<MessagePublication> answering = new ArrayList<>();
        for (final String node : List.of("a", "b")) {
            final EncryptedSender sender = own(EncryptedSender.connect(
                    own(LatticePlane.launch(context())), keysOf(node, "publish:11"), "feed:" + nat.port()));
            senders.add(sender);
            answers.add(sender.addMessageSubscription(10));
            assertTrue(sender.addMessagePublication(11).offer(message, 0, 1) > 0);
            final int[] sessionId = new int[1];
            Turns.until(() -> orders.poll((_, _, _, header) -> sessionId[0] = header.sessionId(), 1) > 0);
            answering.add(server.addAnswerPublication(sessionId[0], 10));
        }
        for (int i = 0; i < 2; i++) {
            assertTrue(answering.get(i).offer(message, 0, 100 + i) > 0);
        }
        final List<Integer> lengths = new ArrayList<>();
        for (final MessageSubscription subscription : answers) {
            Turns.until(() -> subscription.poll((_, _, length, _) -> lengths.add(length), 10) > 0);
        }
        assertEquals(List.of(100, 101), lengths);

        senders.getFirst().close();
        Turns.until(answering.getFirst()::isClosed);
        assertEquals(List.of(), errors);
        assertTrue(answering.getLast().offer(message, 0, 1) > 0);
        senders.getLast().close();
        awaitError("the last data of stream 10 can be lost: b has closed");
        server.close();
    }

    @Test
    void shouldReportAnUnreadAnswerInTheCloseOfAReceiver() throws Exception {
        listen(context());
        final MessageSubscription orders = feed.addMessageSubscription(11);
        final EncryptedReceiver receiver = new Reader(
                        keysOf("a", "publish:11"), context().closeTimeoutNs(TimeUnit.MILLISECONDS.toNanos(50)), "feed")
                .receiver;
        final MessagePublication answers = receiver.addMessagePublication(11);
        assertTrue(answers.offer(message, 0, 1) > 0);
        Turns.until(() -> orders.poll((_, _, _, header) -> assertEquals("a", feed.sender(header.sessionId())), 1) > 0);
        assertTrue(answers.offer(message, 0, 1) > 0);
        final String loss =
                assertThrows(UncheckedIOException.class, receiver::close).getMessage();
        assertTrue(loss.contains("stream 11 can be lost"), loss);
    }

    /** Subscribes on a plane of its own, and records all that is not the next message. */
    private final class Reader {
        private final List<String> events = new ArrayList<>();
        private final LatticePlane plane;
        private final EncryptedReceiver receiver;
        private final MessageSubscription prices;
        private long count;
        private long next;

        private final MessageHandler handler = (buffer, offset, _, header) -> {
            assertEquals(header.number(), buffer.getLong(offset));
            if (count++ > 0 && header.number() != next) {
                events.add(header.number() > next ? "gap" : "repetition");
            }
            next = header.number() + 1;
        };

        Reader(final KeyDirectory keys, final PlaneContext context, final String sender) throws IOException {
            plane = own(LatticePlane.launch(context));
            receiver = own(EncryptedReceiver.connect(plane, keys, sender));
            prices = receiver.addMessageSubscription(10, (_, loss) -> events.add(loss.name()));
            prices.onPublisher((sessionId, isConnected) ->
                    events.add(receiver.sender(sessionId) + (isConnected ? " has come" : " has gone")));
        }

        void poll() {
            plane.doWork();
            prices.poll(handler, 1_000);
        }
    }
}
