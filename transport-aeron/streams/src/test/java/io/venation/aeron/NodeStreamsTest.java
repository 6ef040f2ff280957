package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.venation.aeron.internal.encryption.ChannelNodes;
import io.venation.security.SharedSecret;
import io.venation.security.internal.DatagramKeys;
import io.venation.security.internal.DatagramPeer;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends a stream between the drivers of two nodes. */
final class NodeStreamsTest {
    private static final String CHANNEL = "aeron:udp?endpoint=b:1|term-length=64k";
    private static final int STREAM_ID = 7;
    private static final int MESSAGE_LENGTH = 1_000;
    /** Several windows, so the stream needs status messages. */
    private static final int MESSAGE_COUNT = 200;

    private final Map<String, InetSocketAddress> addresses = Map.of(
            "a", new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePort.find()),
            "b", new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePort.find()));
    private final DatagramKeys keysOfA = DatagramKeys.ofNodes();
    private final DatagramKeys keysOfB = DatagramKeys.ofNodes();
    private long sentCount;
    private long receivedCount;

    private record Network(DatagramKeys keys, Map<String, InetSocketAddress> addresses) implements ChannelNodes {
        @Override
        public InetSocketAddress address(final String node) {
            return addresses.get(node);
        }

        @Override
        public InetAddress source() {
            return InetAddress.getLoopbackAddress();
        }

        @Override
        public boolean isAllowed(final String node, final int streamId) {
            return true;
        }
    }

    @AfterEach
    void clear() {
        System.clearProperty(LineOptions.LOOPBACK_PROPERTY);
    }

    private EmbeddedDriver launch(final DatagramKeys keys) throws IOException {
        return EmbeddedDriver.launch(
                LineOptions.ofProperties(),
                EmbeddedDriver.LOCAL_SILENCE_NS,
                new DatagramKeys(),
                new Network(keys, addresses));
    }

    /** Installs the keys of a connection at both nodes. Returns the action that removes them. */
    private Runnable connect(final byte... secret) {
        final DatagramPeer b = keysOfA.add(true);
        final DatagramPeer a = keysOfB.add(false);
        SharedSecret.connect(keysOfA, b, keysOfB, a, secret, "a", "b");
        return () -> {
            keysOfA.remove(b);
            keysOfB.remove(a);
        };
    }

    private void exchange(final ExclusivePublication publication, final Subscription subscription) throws Exception {
        final UnsafeBuffer message = new UnsafeBuffer(new byte[MESSAGE_LENGTH]);
        final long end = sentCount + MESSAGE_COUNT;
        Turns.rapidlyUntil(() -> {
            message.putLong(0, sentCount);
            if (sentCount < end && publication.offer(message) > 0) {
                sentCount++;
            }
            subscription.poll(
                    (buffer, offset, length, header) -> assertEquals(receivedCount++, buffer.getLong(offset)),
                    MESSAGE_COUNT);
            return receivedCount == end;
        });
    }

    /** If both nodes connect at the same time, one of them closes its connection. A stream can have begun under its keys. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldContinueUnderTheKeysOfAnotherConnection(final boolean isLine) throws Exception {
        System.setProperty(LineOptions.LOOPBACK_PROPERTY, Boolean.toString(isLine));
        final Runnable closeFirst = connect((byte) 1);
        try (EmbeddedDriver a = launch(keysOfA);
                EmbeddedDriver b = launch(keysOfB)) {
            final Subscription subscription = b.aeron().addSubscription(CHANNEL, STREAM_ID);
            final ExclusivePublication publication = a.aeron().addExclusivePublication(CHANNEL, STREAM_ID);
            exchange(publication, subscription);

            final Runnable closeSecond = connect((byte) 2);
            closeFirst.run();
            exchange(publication, subscription);

            closeSecond.run(); // for a moment, the nodes have no connection
            connect((byte) 3);
            exchange(publication, subscription);
        }
    }
}
