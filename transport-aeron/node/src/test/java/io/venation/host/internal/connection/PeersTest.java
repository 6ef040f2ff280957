package io.venation.host.internal.connection;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.host.internal.runtime.NodeThread;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import io.venation.security.TrustedNode;
import io.venation.security.internal.ConnectionHandler;
import io.venation.security.internal.ConnectionKeys;
import io.venation.security.internal.DatagramKeys;
import io.venation.security.internal.DatagramPeer;
import io.venation.security.internal.KeyNumbers;
import io.venation.security.internal.SecureListener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Connects to a real listener. The test moves the clock. */
@Timeout(60)
class PeersTest {
    private static final Digest FIRST_ID = new Digest(0, 0, 0, 0);

    @TempDir
    private Path folder;

    private final AtomicLong skippedNs = new AtomicLong();
    private final BlockingQueue<byte[]> received = new LinkedBlockingQueue<>();
    private final Map<Digest, String> addresses = new ConcurrentHashMap<>();
    private final DatagramKeys datagrams = DatagramKeys.ofNodes();
    private final NodeThread thread = new NodeThread("node", () -> {}, error -> {});
    private boolean isMember = true;
    private KeyDirectory keys;
    private SecureListener listener;
    private Digest other;
    private Peers peers;

    @BeforeEach
    void start() throws IOException {
        keys = new KeyDirectory(folder.resolve("a"), new char[0]);
        final KeyDirectory otherKeys = new KeyDirectory(folder.resolve("b"), new char[0]);
        trust(keys, otherKeys.key().id());
        trust(otherKeys, keys.key().id());
        listener = SecureListener.open(
                new InetSocketAddress("127.0.0.1", 0), otherKeys, node -> new Receiver(), this::nanoTime);
        other = otherKeys.key().id().digest();
        addresses.put(other, "127.0.0.1:" + listener.port());
        peers = new Peers(
                FIRST_ID,
                keys,
                datagrams,
                node -> isMember,
                null,
                addresses::get,
                thread,
                (from, output, message, length) -> () -> {},
                this::nanoTime);
    }

    @AfterEach
    void close() {
        peers.close();
        thread.close();
        listener.close();
    }

    private long nanoTime() {
        return System.nanoTime() + skippedNs.get();
    }

    private static void trust(final KeyDirectory directory, final NodeId id) throws IOException {
        directory.changeTrusted(nodes -> nodes.with(TrustedNode.unnamed(id, List.of(), "")));
    }

    private static byte[] message(final int number) {
        return new byte[] {0, 0, (byte) number, 0, 99, 0, 0, 0}; // only a header, of an unknown schema
    }

    private final class Receiver implements ConnectionHandler {
        @Override
        public KeyNumbers onConnect(final ConnectionKeys connection) {
            return KeyNumbers.NO_DATAGRAMS;
        }

        @Override
        public void onReady(final ConnectionKeys connection, final KeyNumbers numbers) {
            // sends nothing
        }

        @Override
        public void onMessage(final DirectBuffer message, final int length) {
            final byte[] copy = new byte[length];
            message.getBytes(0, copy);
            received.add(copy);
        }

        @Override
        public void onEnd(final String reason, final boolean isTemporary) {
            // the test does not wait for it
        }
    }

    private void assertReceives(final int number) throws InterruptedException {
        assertArrayEquals(message(number), received.poll(10, TimeUnit.SECONDS));
    }

    /** Two nodes connect at the same time. The connection of the other one ends last. */
    @Test
    void shouldContinueOnItsOwnConnection() throws Exception {
        peers.send(other, message(1));
        assertReceives(1);
        final ConnectionHandler second = peers.accept(TrustedNode.unnamed(NodeId.of(other), List.of(), ""));
        second.onOpen(lost -> {});
        second.onMessage(new UnsafeBuffer(message(2)), message(2).length);
        second.onEnd(null, false);
        peers.send(other, message(3));
        assertReceives(3);
    }

    /** The other node was killed, so its connection has no end. */
    @Test
    void shouldOpenItsOwnConnectionAfterALoss() throws Exception {
        final ConnectionHandler lost = peers.accept(TrustedNode.unnamed(NodeId.of(other), List.of(), ""));
        lost.onOpen(message -> {
            throw new IOException("Broken pipe");
        });
        lost.onMessage(new UnsafeBuffer(message(1)), message(1).length);
        do {
            peers.send(other, message(2));
        } while (received.poll(10, TimeUnit.MILLISECONDS) == null);
    }

    /** A node that starts knows the others only after some time. Until then, it gives them no keys for datagrams. */
    @Test
    void shouldLetANewMemberConnectAgain() throws Exception {
        final ConnectionHandler early = peers.accept(TrustedNode.unnamed(NodeId.of(other), List.of(), ""));
        isMember = false;
        assertEquals(KeyNumbers.NO_DATAGRAMS, early.onConnect(null));
        isMember = true;
        final UnsafeBuffer message = new UnsafeBuffer(message(1));
        assertThrows(IOException.class, () -> early.onMessage(message, message.capacity()));
    }

    /** Two nodes connect at the same time. The other one closes its connection, but this node does not notice it. */
    @Test
    void shouldSendDatagramsUnderTheKeysOfAConnectionThatWorks() throws Exception {
        final ConnectionKeys handshake = new ConnectionKeys() {
            @Override
            public byte[] key(final boolean isFromClient, final int keyNumber) {
                return new byte[32];
            }

            @Override
            public String peer() {
                return "other";
            }
        };
        final TrustedNode node = TrustedNode.unnamed(NodeId.of(other), List.of(), "");
        final ConnectionHandler working = peers.accept(node);
        working.onReady(handshake, working.onConnect(handshake));
        final DatagramPeer first = datagrams.peer(node.id().name());
        assertNotNull(first);
        final ConnectionHandler lost = peers.accept(node);
        lost.onReady(handshake, lost.onConnect(handshake));
        assertNotSame(first, datagrams.peer(node.id().name()));
        working.onMessage(new UnsafeBuffer(message(1)), message(1).length);
        assertSame(first, datagrams.peer(node.id().name()));
    }

    @Test
    void shouldCountAMessageThatMeetsAFullQueue() throws Exception {
        peers.send(other, new byte[2 << 20]);
        peers.send(other, message(1));
        assertReceives(1);
        assertEquals(1, peers.counters().backPressure.sum());
    }

    @Test
    void shouldTellWhyThereIsNoConnection() throws Exception {
        listener.close();
        peers.send(other, message(1));
        while (peers.problem(other) == null) {
            skippedNs.addAndGet(TimeUnit.SECONDS.toNanos(1));
            Thread.sleep(10);
        }
        assertTrue(peers.problem(other).contains("no TLS connection"), peers.problem(other));
    }

    /** Another member chooses the address. */
    @Test
    void shouldRefuseAnInvalidPort() {
        addresses.put(other, "127.0.0.1:65536");
        peers.send(other, message(1));
        assertNotNull(peers.problem(other));
        assertNull(datagrams.peer(1)); // it would stay for ever
    }

    @Test
    void shouldForgetStrangers() throws Exception {
        peers.send(other, message(1));
        assertReceives(1);
        for (long i = 0; i < 100; i++) {
            peers.accept(TrustedNode.unnamed(NodeId.of(new Digest(i, i, i, i)), List.of(), ""))
                    .onEnd(null, false);
        }
        skippedNs.addAndGet(TimeUnit.SECONDS.toNanos(31));
        peers.closeIdle();
        assertEquals(1, peers.count());
    }

    /** A hostile member can invent nodes, and make this one connect to all of them. */
    @Test
    @Tag("nightly")
    void shouldLimitItsConnections() throws IOException {
        final List<TrustedNode> invented = LongStream.range(0, 500)
                .mapToObj(i -> TrustedNode.unnamed(NodeId.of(new Digest(i, i, i, i)), List.of(), ""))
                .toList();
        keys.trustMembers(() -> invented);
        try (ServerSocket silent = new ServerSocket(0, invented.size())) {
            for (final TrustedNode node : invented) {
                addresses.put(node.id().digest(), "127.0.0.1:" + silent.getLocalPort());
                peers.send(node.id().digest(), message(1));
            }
            assertTrue(peers.clientCount() < invented.size(), () -> peers.clientCount() + " connections");
        }
    }

    @Test
    void shouldNotConnectAfterItsEnd() {
        peers.close();
        peers.send(other, message(1));
        assertEquals(0, peers.clientCount());
    }
}
