package io.venation.aeron.internal.path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Gives probes of strangers to the socket of a server without keys. */
final class PathSocketTest {
    private long nowNs;
    private final NetworkPaths paths = new NetworkPaths("", () -> nowNs, () -> {});
    private DatagramChannel server;
    private DatagramChannel first;
    private DatagramChannel second;
    private PathSocket socket;

    private static DatagramChannel open() throws IOException {
        final DatagramChannel channel =
                DatagramChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        channel.configureBlocking(false);
        return channel;
    }

    @BeforeEach
    void listen() throws IOException {
        server = open();
        first = open();
        second = open();
        socket = paths.add(1, server, null, (_, _) -> {});
        socket.acceptStrangers();
    }

    @AfterEach
    void close() {
        CloseHelper.quietCloseAll(paths, server, first, second);
    }

    /** Returns the path that the probe has begun, or null. */
    private NetworkPath probe(final DatagramChannel from, final int flags, final int length) throws IOException {
        final ByteBuffer datagram = ByteBuffer.allocateDirect(length);
        PathLayout.putProbe(new UnsafeBuffer(datagram), PathLayout.PROBE_TYPE, flags, 1, 7, 0, 0);
        final InetSocketAddress source = (InetSocketAddress) from.getLocalAddress();
        socket.take(datagram.position(length), source, null, length);
        return socket.path(source);
    }

    @Test
    void shouldSendAtMostThreeTimesAsMuchAndThenForgetAStranger() throws IOException {
        assertNotNull(probe(first, 0, 1_000));
        for (; nowNs < TimeUnit.SECONDS.toNanos(20); nowNs += TimeUnit.MILLISECONDS.toNanos(10)) {
            assertEquals(0, paths.onReceiverTurn());
        }
        final ByteBuffer received = ByteBuffer.allocate(1 << 20);
        int count = 0;
        while (first.receive(received) != null) {
            count++;
        }
        assertTrue(count >= 2 && received.position() <= 3_000, count + " datagrams, " + received);
        assertNull(socket.path((InetSocketAddress) first.getLocalAddress()));
    }

    @Test
    void shouldBeginNoPathForAServer() throws IOException {
        assertNull(probe(first, PathLayout.FROM_SERVER, 1_000));
    }

    @Test
    void shouldGiveMemoryOnlyToAPathWithASession() throws IOException {
        final NetworkPath one = probe(first, 0, PathLayout.PROBE_LENGTH);
        final NetworkPath other = probe(second, 0, PathLayout.PROBE_LENGTH);
        assertSame(one.pieces(), other.pieces());
        assertTrue(one.retain());
        assertNotSame(one.pieces(), other.pieces());
    }
}
