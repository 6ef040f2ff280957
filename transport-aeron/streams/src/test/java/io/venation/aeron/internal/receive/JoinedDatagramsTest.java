package io.venation.aeron.internal.receive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.aeron.Aeron;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.FreePort;
import io.venation.aeron.LineOptions;
import io.venation.aeron.ReceiveLimits;
import io.venation.aeron.internal.ChannelProfile;
import io.venation.aeron.internal.encryption.ChannelKeys;
import io.venation.aeron.internal.path.NetworkPaths;
import io.venation.aeron.internal.repair.ZeroTail;
import io.venation.aeron.internal.socket.RawSocketOption;
import io.venation.nativehash.internal.NativeLibrary;
import io.venation.security.SharedSecret;
import io.venation.security.internal.DatagramCipher;
import io.venation.security.internal.DatagramKeys;
import io.venation.security.internal.DatagramLayout;
import io.venation.security.internal.DatagramPeer;
import io.venation.transfer.Turns;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sends genuine and hostile datagrams that reach a driver in one {@code ReceiveBatch}. */
@Timeout(60)
final class JoinedDatagramsTest {
    private static final int SOL_UDP = 17;
    private static final int UDP_SEGMENT = 103;
    private static final int LENGTH = 64;
    private static final int ENCRYPTED_LENGTH = LENGTH + DatagramLayout.OVERHEAD;
    private static final int TERM_LENGTH = 4 << 20;
    /** With more sockets, Aeron reads only those that its selector reports. */
    private static final int POLLED_SOCKETS = 5;
    /** More than the cipher drops in one call. */
    private static final int FORGED_COUNT = 40;

    @TempDir
    private Path folder;

    private final DatagramKeys senderKeys = new DatagramKeys();
    private final DatagramPeer peer = senderKeys.add(true);
    private final DatagramCipher cipher = new DatagramCipher(senderKeys, true, _ -> null, System::nanoTime, null);
    private final ByteBuffer plain = ByteBuffer.allocateDirect(LENGTH);
    private final ByteBuffer joined = ByteBuffer.allocateDirect(64 * ENCRYPTED_LENGTH);
    private final List<GuardedReceiveEndpoint> endpoints = new CopyOnWriteArrayList<>();
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private int sentCount;
    private int receivedCount;

    @AfterEach
    void clear() {
        System.clearProperty(LineOptions.LOOPBACK_PROPERTY);
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARED", "DEDICATED"})
    void shouldCheckEachDatagramAndLeaveNoneWaiting(final ThreadingMode mode) throws Exception {
        assumeTrue(NativeLibrary.isAvailable());
        System.setProperty(LineOptions.LOOPBACK_PROPERTY, "true");
        final int port = FreePort.find();
        try (MediaDriver driver = launch(mode);
                Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()));
                DatagramChannel sender = DatagramChannel.open()) {
            final Subscription subscription =
                    ChannelKeys.addSubscription(aeron, ChannelKeys.receive("aeron:udp?endpoint=127.0.0.1:" + port), 1);
            for (int i = 0; i < POLLED_SOCKETS; i++) {
                aeron.addSubscription("aeron:udp?endpoint=127.0.0.1:" + FreePort.find(), 1);
            }
            sender.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            RawSocketOption.set(sender, SOL_UDP, UDP_SEGMENT, ENCRYPTED_LENGTH);
            joined.put(setup(1));
            exchange(sender, subscription);
            Turns.until(subscription::isConnected);
            sender.read(ByteBuffer.allocate(1)); // the first status message: the driver's receiver has the image
            while (!endpoints.getFirst().receivesBatches()) {
                while (joined.hasRemaining()) {
                    joined.put(data(sentCount++, LENGTH));
                }
                exchange(sender, subscription);
            }

            final ByteBuffer repeated = data(sentCount++, LENGTH);
            joined.put(repeated).put(repeated.rewind());
            for (int i = 0; i < FORGED_COUNT; i++) {
                final ByteBuffer forged = data(sentCount, LENGTH);
                joined.put(forged.put(2 * i, (byte) ~forged.get(2 * i)));
            }
            joined.put(data(sentCount, 2 * ZeroTail.DATAGRAM_LIMIT)); // an incomplete frame
            joined.put(setup(2));
            joined.put(data(sentCount++, LENGTH));
            joined.put(data(sentCount++, LENGTH));
            exchange(sender, subscription);
            Turns.until(() -> subscription.imageCount() == 2);
            assertEquals(1 + FORGED_COUNT, EmbeddedDriver.refusedDatagrams(aeron));
            assertEquals(List.of(), errors);
        }
    }

    private MediaDriver launch(final ThreadingMode mode) {
        final DatagramKeys keys = new DatagramKeys();
        SharedSecret.connect(senderKeys, peer, keys, keys.add(false), new byte[] {1});
        final ReceiveGuard guard = new ReceiveGuard(
                new ReceiveMemory(new ReceiveLimits(TERM_LENGTH, 32L * TERM_LENGTH), 0, System::nanoTime),
                keys,
                null,
                new NetworkPaths("", System::nanoTime, () -> {}),
                System::nanoTime);
        final MediaDriver.Context context = new MediaDriver.Context();
        return MediaDriver.launch(context.aeronDirectoryName(
                        folder.resolve("driver").toString())
                .threadingMode(mode)
                .errorHandler(errors::add)
                .congestControlSupplier(guard)
                .receiveChannelEndpointSupplier((channel, dispatcher, status, _) -> {
                    endpoints.add((GuardedReceiveEndpoint) guard.newInstance(channel, dispatcher, status, context));
                    return endpoints.getLast();
                }));
    }

    /** Sends the joined datagrams, and waits for their messages. No heartbeat follows that could move a forgotten datagram. */
    private void exchange(final DatagramChannel sender, final Subscription subscription) throws Exception {
        sender.write(joined.flip());
        joined.clear();
        Turns.until(
                () -> receivedCount == sentCount,
                Turns.of(() -> subscription.poll(
                        (buffer, offset, _, _) -> receivedCount += buffer.getInt(offset) == receivedCount ? 1 : 0,
                        64)));
    }

    private ByteBuffer setup(final int sessionId) {
        new SetupFlyweight(plain)
                .termOffset(0)
                .sessionId(sessionId)
                .streamId(1)
                .initialTermId(0)
                .activeTermId(0)
                .termLength(TERM_LENGTH)
                .mtuLength(ChannelProfile.NETWORK_MTU)
                .ttl(0)
                .flags((short) 0)
                .headerType(HeaderFlyweight.HDR_TYPE_SETUP)
                .frameLength(SetupFlyweight.HEADER_LENGTH);
        return cipher.encrypt(plain, peer);
    }

    private ByteBuffer data(final int index, final int frameLength) {
        new DataHeaderFlyweight(plain)
                .termOffset(index * LENGTH)
                .sessionId(1)
                .streamId(1)
                .termId(0)
                .flags(DataHeaderFlyweight.BEGIN_AND_END_FLAGS)
                .headerType(HeaderFlyweight.HDR_TYPE_DATA)
                .frameLength(frameLength)
                .putInt(DataHeaderFlyweight.HEADER_LENGTH, index);
        return cipher.encrypt(plain, peer);
    }
}
