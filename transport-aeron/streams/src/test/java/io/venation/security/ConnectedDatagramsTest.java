package io.venation.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.security.internal.ConnectionHandler;
import io.venation.security.internal.ConnectionKeys;
import io.venation.security.internal.DatagramCipher;
import io.venation.security.internal.DatagramKeys;
import io.venation.security.internal.DatagramPeer;
import io.venation.security.internal.KeyNumbers;
import io.venation.security.internal.SecureClient;
import io.venation.security.internal.SecureListener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.agrona.BufferUtil;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.agrona.concurrent.status.CountersManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Encrypts datagrams under the keys of TLS connections. */
class ConnectedDatagramsTest {
    private static final InetSocketAddress SOURCE = new InetSocketAddress("127.0.0.1", 4_000);

    @TempDir
    private Path folder;

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final Deque<byte[]> line = new ArrayDeque<>();
    private final AtomicCounter refusals = new CountersManager(direct(4_096), direct(1_024)).newCounter("refusals");

    private static UnsafeBuffer direct(final int length) {
        return new UnsafeBuffer(BufferUtil.allocateDirectAligned(length, 64));
    }

    private InetSocketAddress take(final ByteBuffer target) {
        target.clear().put(line.remove());
        return SOURCE;
    }

    private ConnectionHandler handler(final DatagramKeys keys, final DatagramPeer peer) {
        return new ConnectionHandler() {
            @Override
            public KeyNumbers onConnect(final ConnectionKeys connection) {
                return keys.accept(peer, connection);
            }

            @Override
            public void onReady(final ConnectionKeys connection, final KeyNumbers numbers) {
                keys.sendUnder(peer, connection, numbers);
                events.add("ready");
            }

            @Override
            public void onEnd(final String reason, final boolean isTemporary) {
                keys.remove(peer);
                events.add("end");
            }
        };
    }

    private void await(final String event) throws InterruptedException {
        for (int i = 0; i < 2; i++) {
            assertEquals(event, events.poll(20, TimeUnit.SECONDS));
        }
    }

    private boolean isReceived(
            final DatagramKeys from, final DatagramPeer peer, final DatagramKeys to, final boolean isSender) {
        final ByteBuffer encrypted = new DatagramCipher(from, isSender, this::take, SystemNanoClock.INSTANCE, refusals)
                .encrypt(ByteBuffer.allocateDirect(3).put(0, new byte[] {1, 2, 3}), peer);
        if (encrypted == null) {
            return false;
        }
        final byte[] datagram = new byte[encrypted.remaining()];
        encrypted.get(datagram);
        line.add(datagram);
        final ByteBuffer buffer = ByteBuffer.allocateDirect(2_000);
        return new DatagramCipher(to, !isSender, this::take, SystemNanoClock.INSTANCE, refusals).receive(buffer) != null
                && buffer.position() == 3;
    }

    @Test
    void shouldEncryptUnderTheKeysOfEachConnection() throws Exception {
        final KeyDirectory keysA = new KeyDirectory(folder.resolve("a"), new char[0]);
        final KeyDirectory keysB = new KeyDirectory(folder.resolve("b"), new char[0]);
        trust(keysA, "site-b", keysB);
        trust(keysB, "site-a", keysA);
        final DatagramKeys client = new DatagramKeys();
        final DatagramKeys server = new DatagramKeys();
        final DatagramPeer serverPeer = client.add(true);
        final DatagramPeer clientPeer = server.add(false);
        try (SecureListener listener = SecureListener.open(
                        new InetSocketAddress("127.0.0.1", 0),
                        keysB,
                        node -> handler(server, clientPeer),
                        SystemNanoClock.INSTANCE);
                SecureClient _ = SecureClient.open(
                        "127.0.0.1",
                        listener.port(),
                        null,
                        keysA,
                        handler(client, serverPeer),
                        SystemNanoClock.INSTANCE)) {
            for (int i = 0; i < 2; i++) {
                await("ready");
                assertTrue(isReceived(client, serverPeer, server, true));
                assertTrue(isReceived(client, serverPeer, server, false));
                assertTrue(isReceived(server, clientPeer, client, true));
                assertTrue(isReceived(server, clientPeer, client, false));
                if (i == 0) {
                    keysA.rotate(); // the client connects again under its new key
                }
            }
        }
        await("end");
        assertFalse(isReceived(client, serverPeer, server, true));
    }

    /** Two nodes can have several connections, which end at any time. */
    @Test
    void shouldSendToANodeOnItsLastOpenConnection() {
        final DatagramKeys client = DatagramKeys.ofNodes();
        final DatagramKeys server = DatagramKeys.ofNodes();
        final List<DatagramPeer> servers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            servers.add(client.add(true));
            assertSame(i == 0 ? null : servers.get(i - 1), client.peer("server"));
            SharedSecret.connect(client, servers.get(i), server, server.add(false), new byte[] {(byte) i});
            assertSame(servers.get(i), client.peer("server"));
            assertTrue(servers.get(i).sharesStreams(servers.getFirst()));
            assertTrue(isReceived(client, client.peer("server"), server, true));
        }
        client.remove(servers.get(1));
        assertSame(servers.get(2), client.peer("server"));
        client.remove(servers.get(2));
        assertSame(servers.get(0), client.peer("server"));
        assertTrue(isReceived(client, client.peer("server"), server, true));
        client.remove("server");
        assertNull(client.peer("server"));
        assertFalse(isReceived(client, servers.getFirst(), server, true));
    }

    @Test
    void shouldSendToItself() {
        final DatagramKeys keys = DatagramKeys.ofNodes();
        keys.addSelf("self");
        assertTrue(isReceived(keys, keys.peer("self"), keys, true));
        assertTrue(isReceived(keys, keys.peer("self"), keys, false));
    }

    private static void trust(final KeyDirectory keys, final String name, final KeyDirectory other) throws IOException {
        final TrustedNode node = new TrustedNode(name, other.key().id(), List.of(), "");
        keys.changeTrusted(nodes -> nodes.with(node));
    }
}
