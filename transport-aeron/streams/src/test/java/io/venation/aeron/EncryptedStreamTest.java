package io.venation.aeron;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.SmallProfile;
import io.venation.aeron.internal.connection.InboundSessions;
import io.venation.aeron.internal.connection.StreamNotice;
import io.venation.aeron.internal.encryption.ChannelKeys;
import io.venation.metrics.Metric;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import io.venation.security.Permission;
import io.venation.security.internal.DatagramPeer;
import io.venation.security.internal.HostAddresses;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SmallProfile
@Timeout(120)
final class EncryptedStreamTest {
    private final String address = FreePort.findAddress();
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    private KeyDirectory siteA;
    private KeyDirectory siteB;
    private LatticePlane sending;
    private LatticePlane receiving;
    private EncryptedReceiver receiver;
    private MessageSubscription orders;

    @BeforeEach
    void listen(@TempDir final Path folder) throws IOException {
        siteA = new KeyDirectory(folder.resolve("a"));
        siteB = new KeyDirectory(folder.resolve("b"));
        siteA.trust("site-b", siteB.key().id(), address);
        siteB.trust("site-a", siteA.key().id(), "", "publish:10", "publish:11");
        sending = own(
                LatticePlane.launch(new PlaneContext().mtuLength(1_440).closeTimeoutNs(TimeUnit.SECONDS.toNanos(60))));
        receiving = own(LatticePlane.launch(new PlaneContext().errorHandler(error -> errors.add(error.getMessage()))));
        receiver = own(EncryptedReceiver.listen(receiving, siteB, address));
        orders = receiver.addMessageSubscription(10);
    }

    @AfterEach
    void closeAll() {
        CloseHelper.quietCloseAll(resources);
    }

    private <T extends AutoCloseable> T own(final T resource) {
        resources.push(resource);
        return resource;
    }

    private EncryptedSender connect() throws IOException {
        return own(EncryptedSender.connect(sending, siteA, "site-b"));
    }

    private static void offer(final MessagePublication publication, final String text) throws Exception {
        Turns.until(() -> publication.offer(new UnsafeBuffer(text.getBytes(UTF_8)), 0, text.length()) > 0);
    }

    private String next() throws Exception {
        final List<String> texts = new ArrayList<>();
        Turns.until(() -> orders.poll(
                        (buffer, offset, length, header) -> texts.add(receiver.sender(header.sessionId()) + ": "
                                + buffer.getStringWithoutLengthUtf8(offset, length)),
                        1)
                > 0);
        return texts.getFirst();
    }

    private static void assertFails(final String part, final Executable action) {
        final String message = assertThrows(IOException.class, action).getMessage();
        assertTrue(message.contains(part), message);
    }

    private static void assertEnds(final String part, final EncryptedSender sender) {
        assertFails(part, () -> {
            while (!Thread.currentThread().isInterrupted()) {
                sender.requireOpen();
                LockSupport.parkNanos(1_000_000);
            }
        });
    }

    @Test
    void shouldDeliverALongLastMessageBeforeCloseReturns() throws Exception {
        final EncryptedSender sender = connect();
        final String text = "x".repeat(3_000_000);
        offer(sender.addMessagePublication(10), text);
        final FutureTask<String> read = new FutureTask<>(this::next);
        Thread.ofPlatform().start(read);
        sender.close();
        sending.close();
        assertEquals("site-a: " + text, read.get());
        assertEquals(List.of(), errors);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void shouldFollowItsPathThroughNatATunnelLostUdpAndASilentConnection(final boolean probesPass) throws Exception {
        final NatGateway nat = own(new NatGateway(HostAddresses.parse(address).getPort()));
        final EncryptedSender sender = own(EncryptedSender.connect(sending, siteA, "site-b:" + nat.port()));
        final MessagePublication publication = sender.addMessagePublication(10);
        final String text = "x".repeat(20_000);
        for (final Runnable change : List.<Runnable>of(
                () -> {},
                nat::forgetMappings,
                () -> nat.mtu(1_300),
                probesPass ? () -> nat.dataLimit = 0 : () -> nat.mtu(0),
                nat::silenceConnections)) {
            change.run();
            offer(publication, text);
            assertEquals("site-a: " + text, next());
        }
        sender.close();
        assertEquals(List.of(), errors);
    }

    @Test
    @Tag("slow")
    void shouldOpenAStreamOverTcpUntilThePermissionIsWithdrawn() throws Exception {
        final NatGateway nat = own(new NatGateway(HostAddresses.parse(address).getPort()));
        nat.mtu(0);
        final EncryptedSender sender = own(EncryptedSender.connect(sending, siteA, "site-b:" + nat.port()));
        offer(sender.addMessagePublication(10), "tea");
        assertEquals("site-a: tea", next());
        siteB.trust("site-a", siteA.key().id(), "", "publish:11");
        assertEnds("has withdrawn a permission", sender);
    }

    @Test
    void shouldContinueItsMetricsAfterAReconnection() throws Exception {
        for (int count = 1; count <= 2; count++) {
            try (EncryptedSender sender = connect()) {
                offer(sender.addMessagePublication(10), "a");
                next();
            }
            orders.close();
            assertEquals(count, MessageStreamTest.total(sending, Metric.SENT_MESSAGES_TOTAL, 10));
            assertEquals(count, MessageStreamTest.total(receiving, Metric.RECEIVED_MESSAGES_TOTAL, 10));
            orders = receiver.addMessageSubscription(10);
        }
    }

    @Test
    void shouldConfirmFramesAfterAllStreamsAndTheReceiverHaveClosed() throws Exception {
        final EncryptedSender sender = connect();
        final Recorder received = new Recorder();
        try (FrameSubscription frames = receiver.addSubscription(11);
                FramePublication publication = sender.addPublication(11)) {
            assertTrue(publication.offer(new UnsafeBuffer(new byte[] {4, 0, 0, 0, 0, 0, 0, 0}), 0, Long.BYTES) > 0);
            Turns.until(() -> frames.poll(received.each, 1) == 1);
        }
        receiver.close();
        sender.close();
        assertEquals(List.of("frame 4"), received.take());
    }

    @Test
    void shouldReportUnreadDataAndWorkAgainAfterARestart() throws Exception {
        final EncryptedSender sender = connect();
        offer(sender.addMessagePublication(10), "unread");
        receiver.close();
        receiver = own(EncryptedReceiver.listen(receiving, siteB, address));
        orders = receiver.addMessageSubscription(10);
        assertEnds("has closed", sender);
        assertFails("stream 10 can be lost", sender::close);
        offer(connect().addMessagePublication(10), "tea");
        assertEquals("site-a: tea", next());
    }

    @Test
    void shouldReportAReceiverThatDoesNotPoll() throws Exception {
        sending = own(LatticePlane.launch(new PlaneContext().closeTimeoutNs(50_000_000)));
        final EncryptedSender sender = connect();
        offer(sender.addMessagePublication(10), "unread");
        assertFails("has not confirmed", sender::close);
    }

    @Test
    void shouldWorkOnAPlaneWithoutThreads() throws Exception {
        receiver.close();
        sending = own(LatticePlane.launch(new PlaneContext().usesInvoker(true)));
        receiver = own(EncryptedReceiver.listen(sending, siteB, address));
        orders = receiver.addMessageSubscription(10);
        final EncryptedSender sender = connect();
        offer(sender.addMessagePublication(10), "tea");
        Turns.until(() -> orders.poll((_, _, length, _) -> assertEquals(3, length), 1) == 1, Turns.of(sending::doWork));
        sender.close();
    }

    @Test
    void shouldEndASessionOfAnEarlierProcessAndRejectInvalidNotices() throws IOException {
        final byte[] query = new StreamNotice(StreamNotice.QUERY, 10, 7, StreamNotice.NO_IMAGE, "").encode();
        final UnsafeBuffer message = new UnsafeBuffer(query);
        final InboundSessions restarted =
                new InboundSessions(receiving.client, null, receiving.driver().gates(), siteB, _ -> {});
        final DatagramPeer peer = receiving.keys().add(false);
        final StreamNotice answer = restarted.answer(peer, StreamNotice.decode(message, query.length));
        assertEquals(StreamNotice.ENDED, answer.type());
        assertTrue(answer.reason().startsWith("has restarted"), answer::reason);
        assertFails("unexpected message", () -> restarted.answer(peer, answer));
        assertFails("unexpected message", () -> StreamNotice.decode(message, query.length - 1));
    }

    @Test
    void shouldRefuseStreamsThatAreNotAllowed() throws Exception {
        final EncryptedSender sender = connect();
        assertFails("permission publish:12", () -> sender.addMessagePublication(12));
        assertTrue(errors.getFirst().contains("--allow publish:10,publish:11,publish:12"), errors::toString);
        assertFails("expects messages", () -> sender.addPublication(10));
        assertThrows(IllegalStateException.class, () -> receiver.addSubscription(10));
        assertThrows(IllegalArgumentException.class, () -> Permission.parse("publish:orders"));
        assertThrows(IllegalArgumentException.class, () -> EncryptedSender.connect(sending, siteA, "site-c"));
        assertThrows(IllegalArgumentException.class, () -> EncryptedReceiver.listen(sending, siteA, "127.0.0.1:0"));

        final MessagePublication allowed = sender.addMessagePublication(10);
        final MessageSubscription other = receiver.addMessageSubscription(12);
        final long refusedCount = EmbeddedDriver.refusedDatagrams(receiving.aeron());
        sending.addMessagePublication(allowed.channel(), 12); // has valid keys, but has not asked
        Turns.until(() -> other.isConnected() || EmbeddedDriver.refusedDatagrams(receiving.aeron()) > refusedCount + 2);
        assertFalse(other.isConnected());
        offer(allowed, "tea");
        assertEquals("site-a: tea", next());
    }

    @Test
    void shouldKeepItsSendersFromOtherKeyedStreams() throws Exception {
        final MessagePublication allowed = connect().addMessagePublication(10);
        final MessageSubscription other =
                receiving.addMessageSubscription(ChannelKeys.receive("aeron:udp?endpoint=" + address), 13);
        final long refusedCount = EmbeddedDriver.refusedDatagrams(receiving.aeron());
        sending.addMessagePublication(allowed.channel(), 13);
        Turns.until(() -> other.isConnected() || EmbeddedDriver.refusedDatagrams(receiving.aeron()) > refusedCount + 2);
        assertFalse(other.isConnected());
    }

    @Test
    void shouldNameTheEndThatLacksTrust() throws Exception {
        siteB.remove("site-a");
        assertFails("does not trust this node", this::connect);
        siteA.remove("site-b");
        assertFails("not trusted here", () -> EncryptedSender.connect(sending, siteA, address));
    }

    @Test
    @Tag("slow")
    void shouldContinueWithNewKeysUntilThePermissionIsWithdrawn() throws Exception {
        final EncryptedSender sender = connect();
        final MessagePublication publication = sender.addMessagePublication(10);
        final NodeId newA = siteA.rotate().id();
        final NodeId newB = siteB.rotate().id();
        Turns.until(() -> siteB.trustedOrNone().find(newA) != null
                && siteA.trustedOrNone().find(newB) != null);
        offer(publication, "tea");
        assertEquals("site-a: tea", next());
        siteB.trust("site-a", newA, "", "publish:11");
        assertEnds("has withdrawn a permission", sender);
        sender.close();
    }

    @Test
    @Tag("slow")
    void shouldReportARemovedNodeABusyPortAndAnAbsentPeer() throws Exception {
        final FutureTask<EncryptedSender> absent =
                new FutureTask<>(() -> EncryptedSender.connect(sending, siteA, "site-b:" + FreePort.find()));
        Thread.ofPlatform().start(absent);
        final EncryptedSender sender = connect();
        assertFails("has no subscription for stream 11", () -> sender.addMessagePublication(11));
        siteB.remove("site-a");
        assertFails("cannot listen at " + address, () -> EncryptedReceiver.listen(sending, siteA, address));
        assertEnds("no longer trusts this node", sender);
        assertTrue(
                assertThrows(ExecutionException.class, absent::get).getMessage().contains("no TLS connection"));
    }
}
