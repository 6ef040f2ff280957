package io.venation.bench.internal.handshake;

import io.venation.cli.CommandFailure;
import io.venation.security.ConnectionHandler;
import io.venation.security.ConnectionKeys;
import io.venation.security.DatagramKeys;
import io.venation.security.DatagramPeer;
import io.venation.security.KeyDirectory;
import io.venation.security.KeyNumbers;
import io.venation.security.SecureClient;
import io.venation.security.SecureListener;
import io.venation.security.TrustedNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemNanoClock;

/** A listener on the loopback interface, and clients of the only node that it trusts. All are in this process. */
final class HandshakeSite implements AutoCloseable {
    private static final InetAddress ADDRESS = InetAddress.getLoopbackAddress();

    private final KeyDirectory keys;
    private final DatagramKeys datagramKeys;
    private final SecureListener listener;

    /** One end of a connection, with the keys for its datagrams. */
    private static final class End implements ConnectionHandler {
        private final DatagramKeys keys;
        private final DatagramPeer peer;
        private final CountDownLatch done = new CountDownLatch(1);
        private volatile boolean isReady;
        private volatile String failure;

        End(final DatagramKeys keys, final boolean isServer) {
            this.keys = keys;
            peer = keys.add(isServer);
        }

        @Override
        public KeyNumbers onConnect(final ConnectionKeys connected) {
            return keys.accept(peer, connected);
        }

        @Override
        public void onReady(final ConnectionKeys connected, final KeyNumbers numbers) {
            keys.sendUnder(peer, connected, numbers);
            isReady = true;
            done.countDown();
        }

        @Override
        public void onEnd(final String reason, final boolean isTemporary) {
            keys.remove(peer);
            failure = reason;
            done.countDown();
        }
    }

    /**
     * Starts to listen.
     *
     * @param folder       for the keys.
     * @param datagramKeys of the media driver.
     */
    HandshakeSite(final Path folder, final DatagramKeys datagramKeys) throws IOException {
        this.datagramKeys = datagramKeys;
        keys = new KeyDirectory(folder.resolve("keys"), new char[0]);
        final TrustedNode self = new TrustedNode("self", keys.key().id(), List.of(), "");
        keys.changeTrusted(trusted -> trusted.with(self));
        listener = SecureListener.open(
                new InetSocketAddress(ADDRESS, 0), keys, _ -> new End(datagramKeys, false), SystemNanoClock.INSTANCE);
    }

    InetSocketAddress address() {
        return new InetSocketAddress(ADDRESS, listener.port());
    }

    /** A connection that is ready. */
    record Connection(DatagramPeer listener, SecureClient client) implements AutoCloseable {
        @Override
        public void close() {
            client.close();
        }
    }

    /** Connects, and waits until datagrams can be sent. */
    Connection connect() throws IOException, InterruptedException {
        final End end = new End(datagramKeys, true);
        final SecureClient client = SecureClient.open(
                ADDRESS.getHostAddress(), listener.port(), "self", keys, end, SystemNanoClock.INSTANCE);
        end.done.await();
        if (!end.isReady) {
            CloseHelper.quietClose(client);
            throw new CommandFailure("a trusted node did not get in: " + end.failure);
        }
        return new Connection(end.peer, client);
    }

    /** Connects and disconnects. Records the time until datagrams could be sent, in microseconds. */
    void visit(final Histogram times) throws IOException, InterruptedException {
        final long startNs = System.nanoTime();
        final Connection connection = connect();
        times.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - startNs));
        connection.close();
    }

    @Override
    public void close() {
        listener.close();
    }
}
