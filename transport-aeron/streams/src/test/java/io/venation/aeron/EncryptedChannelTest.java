package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.aeron.ExclusivePublication;
import io.aeron.FragmentAssembler;
import io.aeron.Subscription;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.exceptions.RegistrationException;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.venation.aeron.internal.driver.DriverSettings;
import io.venation.aeron.internal.encryption.ChannelKeys;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.security.SharedSecret;
import io.venation.security.internal.DatagramCipher;
import io.venation.security.internal.DatagramKeys;
import io.venation.security.internal.DatagramPeer;
import io.venation.transfer.Turns;
import io.venation.tuning.Profile;
import io.venation.tuning.internal.SocketBuffers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends messages from one driver to another, through a line that anybody can read and change. */
@Timeout(1_800) // with a million datagrams
final class EncryptedChannelTest {
    private static final int DATAGRAM_COUNT = Integer.getInteger("venation.hostile.datagrams", 10_000);
    private static final byte[] SECRET = {1};
    private static final byte[] NAME = "orders-of-2026.csv".getBytes(StandardCharsets.US_ASCII);
    private static final int MESSAGE_LIMIT = 20_000;
    private static final int STREAM_ID = 7;
    private static final long SEED = 14;

    private final Random random = new Random(SEED);
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> resources = new ArrayList<>();
    private EmbeddedDriver clientDriver;
    private EmbeddedDriver serverDriver;
    private int port;

    /** A stream of random messages, of which one is on the way at a time. */
    private final class Stream {
        private final Subscription subscription;
        private final RelayedLine line;
        private final ExclusivePublication publication;
        private final UnsafeBuffer message = new UnsafeBuffer(new byte[MESSAGE_LIMIT]);
        private int receivedCount;

        Stream(final Subscription subscription, final String parameters, final DatagramPeer server) throws Exception {
            this.subscription = subscription;
            line = new RelayedLine(port);
            resources.add(line);
            final String channel = "aeron:udp?term-length=512k|endpoint=127.0.0.1:" + line.port() + "|" + parameters;
            publication = ChannelKeys.addPublication(
                    clientDriver.aeron(),
                    server == null ? channel : ChannelKeys.sendTo(channel, server),
                    subscription.streamId());
        }

        Stream connected() throws Exception {
            Turns.until(publication::isConnected, Turns.of(line::carry));
            return this;
        }

        /** Sends a message and receives it. */
        void exchange() throws Exception {
            final byte[] content = new byte[NAME.length + random.nextInt(8_000)];
            random.nextBytes(content);
            System.arraycopy(NAME, 0, content, 0, NAME.length);
            message.putBytes(0, content);
            Turns.until(() -> publication.offer(message, 0, content.length) > 0, Turns.of(line::carry));
            final int expectedCount = receivedCount + 1;
            final FragmentAssembler assembler = new FragmentAssembler((buffer, offset, length, header) -> {
                final byte[] received = new byte[length];
                buffer.getBytes(offset, received);
                assertArrayEquals(content, received, "seed=" + SEED);
                receivedCount++;
            });
            Turns.until(
                    () -> {
                        subscription.poll(assembler, 64);
                        return receivedCount == expectedCount;
                    },
                    Turns.of(line::carry));
        }
    }

    @BeforeEach
    void launch() throws Exception {
        launch(new DatagramKeys(), new DatagramKeys());
    }

    private void launch(final DatagramKeys clientKeys, final DatagramKeys serverKeys) throws Exception {
        clientDriver = launch(clientKeys);
        serverDriver = launch(serverKeys);
        port = FreePort.find();
    }

    private EmbeddedDriver launch(final DatagramKeys keys) throws IOException {
        final EmbeddedDriver driver = EmbeddedDriver.launch(new DriverSettings(
                ThreadingMode.SHARED,
                Profile.Idle.SLEEP,
                errors::add,
                ReceiveLimits.ofProperties(),
                LineOptions.ofProperties(),
                EmbeddedDriver.LOCAL_SILENCE_NS,
                keys,
                null,
                null));
        resources.add(driver);
        return driver;
    }

    @AfterEach
    void close() {
        CloseHelper.quietCloseAll(resources.reversed());
        System.clearProperty(LineOptions.LOOPBACK_PROPERTY);
        System.clearProperty(LineOptions.PARITY_PROPERTY);
        assertEquals(List.of(), errors);
    }

    private Subscription subscribe() {
        return ChannelKeys.addSubscription(
                serverDriver.aeron(), ChannelKeys.receive("aeron:udp?endpoint=127.0.0.1:" + port), STREAM_ID);
    }

    private DatagramPeer connect() {
        final DatagramPeer server = clientDriver.keys().add(true);
        final DatagramPeer client = serverDriver.keys().add(false);
        SharedSecret.connect(clientDriver.keys(), server, serverDriver.keys(), client, SECRET);
        return server;
    }

    private long refusedCount() {
        return EmbeddedDriver.refusedDatagrams(clientDriver.aeron())
                + EmbeddedDriver.refusedDatagrams(serverDriver.aeron());
    }

    private static boolean contains(final byte[] datagram, final byte[] text) {
        for (int i = 0; i <= datagram.length - text.length; i++) {
            int length = 0;
            while (length < text.length && datagram[i + length] == text[length]) {
                length++;
            }
            if (length == text.length) {
                return true;
            }
        }
        return false;
    }

    /** Loses datagrams too, so requests and parity repair the encrypted stream. */
    @ParameterizedTest
    @CsvSource({"1440, false, 0", "65472, false, 0", "1440, true, 0", "1440, true, 8"})
    @Tag("slow")
    void shouldCarryMessages(final int mtu, final boolean isLine, final int parity) throws Exception {
        System.setProperty(LineOptions.LOOPBACK_PROPERTY, Boolean.toString(isLine));
        System.setProperty(LineOptions.PARITY_PROPERTY, Integer.toString(parity));
        close(clientDriver);
        clientDriver = launch(new DatagramKeys());
        final Stream stream = new Stream(subscribe(), "so-sndbuf=128k|mtu=" + mtu, connect()).connected();
        stream.line.relay((datagram, isToServer) -> {
            if (random.nextInt(20) != 0) {
                stream.line.send(datagram, isToServer);
            }
        });
        for (int i = 0; i < 200; i++) {
            stream.exchange();
        }
        assertEquals(0, refusedCount());
    }

    /** The case of {@link LossyLineTest#shouldRepairTheEndOfATermWhosePaddingLeavesTheWindow}, for other kinds of subscriptions. */
    @ParameterizedTest
    @CsvSource({"true, false", "false, true"})
    @Tag("slow")
    void shouldRepairTheEndOfATerm(final boolean isEncrypted, final boolean hasDestinations) throws Exception {
        final int windowLength = TestStream.TERM_LENGTH / 2;
        assumeTrue(SocketBuffers.grantedReceiveBytes(windowLength) >= windowLength, "net.core.rmem_max is too small");
        final int windowCount = windowLength / SealedFrameLayout.STRIDE;
        final String endpoint = "aeron:udp?endpoint=127.0.0.1:" + port;
        final String channel =
                (hasDestinations ? "aeron:udp?control-mode=manual" : endpoint) + "|rcv-wnd=" + windowLength;
        final Subscription subscription = isEncrypted
                ? ChannelKeys.addSubscription(serverDriver.aeron(), ChannelKeys.receive(channel), STREAM_ID)
                : serverDriver.aeron().addSubscription(channel, STREAM_ID);
        if (hasDestinations) {
            subscription.addDestination(endpoint);
        }
        final String parameters = "mtu=" + SealedFrameLayout.STRIDE + "|init-term-id=0|term-id=0|term-offset="
                + windowCount * SealedFrameLayout.STRIDE;
        final Stream stream = new Stream(subscription, parameters, isEncrypted ? connect() : null).connected();
        stream.line.relay((_, _) -> {});
        final Agent carrier = Turns.of(stream.line::carry);
        final List<Long> sent = LongStream.rangeClosed(0, windowCount).boxed().toList(); // the last is in the next term
        for (final long number : sent) {
            stream.message.putLong(0, number);
            Turns.until(() -> stream.publication.offer(stream.message, 0, SealedFrameLayout.LENGTH) > 0, carrier);
        }
        // The limit of the publication is half a term ahead of the sender. So the line has then lost the padding too.
        Turns.until(() -> stream.publication.positionLimit() >= TestStream.TERM_LENGTH + windowLength, carrier);
        stream.line.carry();
        stream.line.relay(stream.line::send);
        final List<Long> received = new ArrayList<>();
        Turns.until(
                () -> received.contains(sent.getLast()),
                carrier,
                Turns.of(() -> subscription.poll((buffer, offset, _, _) -> received.add(buffer.getLong(offset)), 16)));
        assertEquals(sent, received);
    }

    private void close(final EmbeddedDriver driver) {
        resources.remove(driver);
        driver.close();
    }

    /** The open channel shows that the test would find the name. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldHideContentsAndNames(final boolean isEncrypted) throws Exception {
        final Subscription subscription = isEncrypted
                ? subscribe()
                : serverDriver.aeron().addSubscription("aeron:udp?endpoint=127.0.0.1:" + port, STREAM_ID);
        final Stream stream = new Stream(subscription, "mtu=1440", isEncrypted ? connect() : null);
        final byte[] ids = new byte[2 * Integer.BYTES]; // each datagram of Aeron contains them
        ByteBuffer.wrap(ids)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(stream.publication.sessionId())
                .putInt(STREAM_ID);
        final int[] counts = new int[2];
        stream.line.relay((datagram, isToServer) -> {
            counts[0] += contains(datagram, NAME) ? 1 : 0;
            counts[1] += contains(datagram, ids) ? 1 : 0;
            stream.line.send(datagram, isToServer);
        });
        stream.connected();
        for (int i = 0; i < 100; i++) {
            stream.exchange();
        }
        assertEquals(isEncrypted, counts[0] == 0);
        assertEquals(isEncrypted, counts[1] == 0);
    }

    /**
     * Flips bits, cuts, repeats, delays and reflects datagrams, and mixes those of two sessions. Each copy must be
     * refused. {@code -Plong} sends a million.
     */
    @Test
    @Tag("slow")
    void shouldRefuseAllDatagramsOfAHostileLine() throws Exception {
        final Subscription subscription = subscribe();
        final Stream stream = new Stream(subscription, "mtu=1440", connect());
        final Stream other = new Stream(subscription, "mtu=1440", connect());
        final byte[][] seen = {new byte[1], new byte[1]};
        final List<byte[]> late = new ArrayList<>();
        final int[] hostileCount = {0};
        other.line.relay((datagram, isToServer) -> {
            other.line.send(datagram, isToServer);
            seen[isToServer ? 1 : 0] = datagram;
        });
        stream.line.relay((datagram, isToServer) -> {
            if (isToServer && random.nextInt(50) == 0) {
                late.add(datagram);
                return;
            }
            stream.line.send(datagram, isToServer);
            if (!late.isEmpty() && random.nextInt(10) == 0) {
                stream.line.send(late.removeFirst(), true);
            }
            for (int i = 0; i < 3; i++) {
                hostileCount[0]++;
                final byte[] copy = datagram.clone();
                switch (random.nextInt(5)) {
                    case 0 -> {
                        copy[random.nextInt(copy.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
                        stream.line.send(copy, isToServer);
                    }
                    case 1 -> stream.line.send(Arrays.copyOf(copy, random.nextInt(copy.length)), isToServer);
                    case 2 -> stream.line.send(copy, isToServer);
                    case 3 -> stream.line.send(copy, !isToServer);
                    default -> stream.line.send(seen[random.nextInt(2)], isToServer);
                }
            }
        });
        other.connected();
        stream.connected();
        while (hostileCount[0] < DATAGRAM_COUNT) {
            stream.exchange();
            other.exchange();
            Turns.until(() -> refusedCount() == hostileCount[0]);
        }
    }

    /** Sends at full rate, and loses datagrams where a socket is full. */
    @Test
    @Tag("slow")
    void shouldChangeKeysWithoutARefusal() throws Exception {
        close(clientDriver);
        close(serverDriver);
        final long lifeNs = TimeUnit.MILLISECONDS.toNanos(500);
        launch(new DatagramKeys(lifeNs), new DatagramKeys(lifeNs));
        final Stream stream = new Stream(subscribe(), "mtu=1440", connect());
        final long[] keyIndex = new long[2];
        stream.line.relay((datagram, isToServer) -> {
            keyIndex[isToServer ? 1 : 0] =
                    ByteBuffer.wrap(datagram).order(ByteOrder.LITTLE_ENDIAN).getLong(4) >>> 23;
            stream.line.send(datagram, isToServer);
        });
        stream.connected();
        final long[] counts = new long[2];
        final UnsafeBuffer message = new UnsafeBuffer(new byte[1_400]);
        final FragmentHandler handler =
                (buffer, offset, length, header) -> assertEquals(counts[1]++, buffer.getLong(offset));
        Turns.rapidlyUntil(() -> {
            stream.line.carry();
            final boolean isDone = keyIndex[0] >= 4 && keyIndex[1] >= 4 && counts[0] > 1_000;
            message.putLong(0, counts[0]);
            while (!isDone && stream.publication.offer(message) > 0) {
                message.putLong(0, ++counts[0]);
            }
            stream.subscription.poll(handler, 1_000);
            return isDone && counts[0] == counts[1];
        });
        assertEquals(0, refusedCount());
    }

    /** A handshake each day, or after a lost connection, gives running streams new keys. */
    @Test
    void shouldContinueStreamsAfterAnotherHandshake() throws Exception {
        final DatagramPeer server = clientDriver.keys().add(true);
        final DatagramPeer client = serverDriver.keys().add(false);
        SharedSecret.connect(clientDriver.keys(), server, serverDriver.keys(), client, SECRET);
        final Stream stream = new Stream(subscribe(), "mtu=1440", server).connected();
        for (int i = 0; i < 100; i++) {
            SharedSecret.connect(clientDriver.keys(), server, serverDriver.keys(), client, new byte[] {2, (byte) i});
            stream.exchange();
        }
        assertTrue(stream.publication.isConnected());
    }

    /** Somebody copies all datagrams, and sends them from another address before the originals arrive. */
    @Test
    void shouldAcceptCopiesThatArriveFirst() throws Exception {
        final Stream stream = new Stream(subscribe(), "mtu=1440", connect()).connected();
        final RelayedLine other = new RelayedLine(port);
        resources.add(other);
        stream.line.relay((datagram, isToServer) -> {
            if (isToServer) {
                other.send(datagram, true);
            }
            stream.line.send(datagram, isToServer);
        });
        for (int i = 0; i < 100; i++) {
            stream.exchange();
        }
    }

    /** A NAT has forgotten the sender, and gives it another port. The messages fill several windows, and some datagrams need a repair. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void shouldAnswerASenderThatHasMoved(final boolean isLine) throws Exception {
        System.setProperty(LineOptions.LOOPBACK_PROPERTY, Boolean.toString(isLine));
        final Stream stream = new Stream(subscribe(), "mtu=1440", connect()).connected();
        stream.exchange();
        final RelayedLine moved = new RelayedLine(port);
        resources.add(moved);
        moved.relay(stream.line::send);
        final Random losses = new Random(SEED);
        stream.line.relay((datagram, isToServer) -> {
            if (isToServer && losses.nextInt(100) > 0) {
                moved.send(datagram, true);
            }
            moved.carry();
        });
        while (stream.publication.position() < 2L * stream.publication.termBufferLength()) {
            stream.exchange();
        }
    }

    @Test
    @Tag("slow")
    void shouldRefuseASenderWithoutKeys() throws Exception {
        final Stream stream = new Stream(subscribe(), "mtu=1440", null);
        Turns.until(() -> EmbeddedDriver.refusedDatagrams(serverDriver.aeron()) > 5, Turns.of(stream.line::carry));
        assertFalse(stream.publication.isConnected());
        new Stream(stream.subscription, "mtu=1440", connect()).connected().exchange();
        assertFalse(stream.publication.isConnected());
    }

    @Test
    @Tag("slow")
    void shouldEndTheStreamsOfARemovedPeer() throws Exception {
        final DatagramPeer server = clientDriver.keys().add(true);
        final DatagramPeer client = serverDriver.keys().add(false);
        SharedSecret.connect(clientDriver.keys(), server, serverDriver.keys(), client, SECRET);
        final Stream stream = new Stream(subscribe(), "mtu=1440", server).connected();
        stream.exchange();
        assertSame(client, serverDriver.peer(stream.subscription.imageAtIndex(0)));
        assertEquals("client", client.node());
        serverDriver.keys().remove(client);
        Turns.until(() -> !stream.publication.isConnected(), Turns.of(stream.line::carry));
    }

    /**
     * A node that is trusted for other streams sends data and requests from the same address, as behind a common router.
     */
    @Test
    @Tag("slow")
    void shouldKeepNodesApart() throws Exception {
        final Stream stream = new Stream(subscribe(), "mtu=1440", connect()).connected();
        stream.exchange();
        final DatagramKeys keys = new DatagramKeys();
        final DatagramPeer server = keys.add(true);
        SharedSecret.connect(
                keys, server, serverDriver.keys(), serverDriver.keys().add(false), new byte[] {2});
        final DatagramPeer client = keys.add(false);
        SharedSecret.connect(clientDriver.keys(), clientDriver.keys().add(true), keys, client, new byte[] {3});
        final DatagramCipher sender = new DatagramCipher(keys, true, _ -> null, System::nanoTime, null);
        final DatagramCipher receiver = new DatagramCipher(keys, false, _ -> null, System::nanoTime, null);
        final ByteBuffer bytes = ByteBuffer.allocateDirect(DataHeaderFlyweight.HEADER_LENGTH + 32);
        final DataHeaderFlyweight header = new DataHeaderFlyweight(bytes);
        header.version(HeaderFlyweight.CURRENT_VERSION)
                .headerType(HeaderFlyweight.HDR_TYPE_DATA)
                .flags(DataHeaderFlyweight.BEGIN_AND_END_FLAGS)
                .frameLength(bytes.capacity());
        header.sessionId(stream.publication.sessionId()).streamId(STREAM_ID);
        final ByteBuffer nakBytes = ByteBuffer.allocateDirect(NakFlyweight.HEADER_LENGTH);
        final NakFlyweight nak = new NakFlyweight(nakBytes);
        nak.version(HeaderFlyweight.CURRENT_VERSION)
                .headerType(HeaderFlyweight.HDR_TYPE_NAK)
                .frameLength(NakFlyweight.HEADER_LENGTH);
        nak.sessionId(stream.publication.sessionId())
                .streamId(STREAM_ID)
                .termId(stream.publication.initialTermId())
                .length(32);
        for (int i = 0; i < 200; i++) { // more than the window, so the client reads answers
            final long position = stream.publication.position();
            header.termId(stream.publication.initialTermId() + (int) (position / TestStream.TERM_LENGTH))
                    .termOffset((int) position % TestStream.TERM_LENGTH);
            stream.line.send(encrypted(sender, bytes, server), true);
            stream.line.send(encrypted(receiver, nakBytes, client), false);
            stream.exchange();
        }
        assertEquals(0, refusedCount()); // they were valid, but not for this stream
        final int requests = SystemCounterDescriptor.NAK_MESSAGES_RECEIVED.id();
        assertEquals(0, clientDriver.aeron().countersReader().getCounterValue(requests));
    }

    private static byte[] encrypted(final DatagramCipher cipher, final ByteBuffer datagram, final DatagramPeer peer) {
        final ByteBuffer encrypted = cipher.encrypt(datagram, peer);
        final byte[] bytes = new byte[encrypted.remaining()];
        encrypted.get(bytes);
        return bytes;
    }

    @Test
    void shouldRefuseChannelsThatCannotBeEncrypted() {
        final DatagramPeer server = connect();
        for (final String channel : new String[] {
            "aeron:udp?endpoint=224.20.30.39:4000|interface=localhost",
            "aeron:udp?control=127.0.0.1:4000|control-mode=dynamic",
            "aeron:udp?control-mode=manual|control=127.0.0.1:0",
            "aeron:udp?endpoint=127.0.0.1:4000|tags=5",
        }) {
            final String message = assertThrows(
                            RegistrationException.class,
                            () -> clientDriver
                                    .aeron()
                                    .addExclusivePublication(ChannelKeys.sendTo(channel, server), STREAM_ID))
                    .getMessage();
            assertTrue(message.contains("must have one destination"), message);
        }
        final String open = "aeron:udp?endpoint=127.0.0.1:" + port;
        clientDriver.aeron().addExclusivePublication(open, STREAM_ID);
        final String message = assertThrows(
                        RegistrationException.class,
                        () -> clientDriver.aeron().addExclusivePublication(ChannelKeys.sendTo(open, server), STREAM_ID))
                .getMessage();
        assertTrue(message.contains("is not encrypted"), message);
        errors.clear(); // the driver reports refused commands
    }

    /** Aeron would add the subscription to the open socket. */
    @Test
    void shouldRefuseASubscriptionOnAnOpenSocket() {
        final String open = "aeron:udp?endpoint=127.0.0.1:" + port;
        serverDriver.aeron().addSubscription(open, STREAM_ID);
        assertThrows(
                IllegalStateException.class,
                () -> ChannelKeys.addSubscription(serverDriver.aeron(), ChannelKeys.receive(open), STREAM_ID));
    }
}
