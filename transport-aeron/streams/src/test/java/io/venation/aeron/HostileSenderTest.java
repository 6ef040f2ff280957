package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.AeronCounters;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.venation.aeron.internal.repair.ParityLayout;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.receipt.Digest;
import io.venation.receipt.ReceiptFlyweight;
import io.venation.seal.RejectReason;
import io.venation.transfer.Turns;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.bouncycastle.crypto.digests.Blake3Digest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs a sender that violates Aeron's protocol against a subscription that other senders use too. It sends from
 * 127.0.0.2, the honest sender from 127.0.0.1.
 */
final class HostileSenderTest {
    private static final int STRIDE = SealedFrameLayout.STRIDE;
    private static final int HEADER_LENGTH = HostileSender.HEADER_LENGTH;
    private static final int DIGEST_LENGTH = 32;
    private static final int MIB = 1024 * 1024;
    /** Space for 16 streams with the test's terms, at least 8 of them from one address. */
    private static final ReceiveLimits LIMITS = new ReceiveLimits(MIB, 32L * MIB);

    private static final int DATAGRAM_COUNT = Integer.getInteger("venation.hostile.datagrams", 50_000);

    @TempDir
    private Path folder;

    /** Errors that reach the driver's error handler. A hostile sender must not be able to fill a log. */
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();

    private MediaDriver otherDriver;
    private LatticePlane plane;
    private FrameSubscription subscription;
    private InetSocketAddress target;
    private HostileSender hostile;

    private void subscribe(final LatticePlane on) throws Exception {
        plane = on;
        target = new InetSocketAddress("127.0.0.1", FreePort.find());
        subscription = plane.addSubscription(channel(), 1);
        hostile = new HostileSender("127.0.0.2", target, 1);
    }

    private void launch() throws Exception {
        launch(LIMITS);
    }

    private void launch(final ReceiveLimits limits) throws Exception {
        subscribe(LatticePlane.launch(new PlaneContext()
                .isOpen(true) // a hostile sender answers nothing
                .termLength(TestStream.TERM_LENGTH)
                .receiveLimits(limits)
                .errorHandler(errors::add)));
    }

    @AfterEach
    void close() throws IOException {
        System.clearProperty(LineOptions.LOOPBACK_PROPERTY);
        hostile.close();
        plane.close();
        if (otherDriver != null) {
            otherDriver.close();
        }
        assertEquals(List.of(), errors);
    }

    private String channel() {
        return "aeron:udp?endpoint=127.0.0.1:" + target.getPort();
    }

    /** Tests the embedded driver, which drops the datagram, and an external driver, whose frames are copied first. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNotChangeAFrameThatIsBeingHandled(final boolean isOwnDriver) throws Exception {
        if (isOwnDriver) {
            launch();
        } else {
            final String directory = folder.resolve("driver").toString();
            otherDriver = MediaDriver.launch(new MediaDriver.Context()
                    .aeronDirectoryName(directory)
                    .threadingMode(ThreadingMode.SHARED)
                    .dirDeleteOnShutdown(true));
            subscribe(LatticePlane.connect(new PlaneContext().isOpen(true).aeronDirectoryName(directory)));
        }
        connect();
        final UnsafeBuffer first = TestStream.sealed(1, 0);
        final List<byte[]> seen = new ArrayList<>();
        final FrameHandler handler = new Handler() {
            @Override
            public void onFrame(final FrameView frame, final ReceiptFlyweight receipt, final long position) {
                if (seen.isEmpty()) {
                    overwrite(SealedFrameLayout.FRAME_OFFSET + HEADER_LENGTH + 4_096);
                }
                final byte[] content = new byte[frame.buffer().capacity()];
                frame.buffer().getBytes(0, content);
                seen.add(content);
            }
        };
        hostile.message(0, first);
        Turns.until(() -> subscription.poll(handler, 1) == 1);
        final byte[] expected = new byte[seen.getFirst().length];
        first.getBytes(SealedFrameLayout.FRAME_OFFSET, expected);
        assertArrayEquals(expected, seen.getFirst());
        Turns.until(() -> subscription.poll(handler, 1) == 1);
        assertEquals(2, seen.size());
    }

    /** Sends a datagram into a received frame, then a valid frame, and waits until the valid frame has arrived. */
    private void overwrite(final int termOffset) {
        try {
            final int length = 64;
            hostile.header(0, HeaderFlyweight.HDR_TYPE_DATA, length, termOffset);
            hostile.datagram.setMemory(HEADER_LENGTH, length - HEADER_LENGTH, (byte) -1);
            hostile.send(length);
            hostile.message(STRIDE, TestStream.sealed(2, 1));
            Turns.until(() -> receivedPosition() == 2 * STRIDE);
        } catch (final Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** The missing half contains zeros when the frame is verified. A later datagram could fill it in. */
    @Test
    void shouldNotDeliverAFrameThatHasArrivedInPart() throws Exception {
        launch();
        connect();
        final UnsafeBuffer frame = TestStream.sealed(1, 0);
        final List<Long> seen = new ArrayList<>();
        final FrameHandler handler = new Handler() {
            @Override
            public void onFrame(final FrameView view, final ReceiptFlyweight receipt, final long position) {
                seen.add(view.buffer().getLong(0));
            }
        };
        hostile.header(0, HeaderFlyweight.HDR_TYPE_DATA, STRIDE, 0);
        hostile.datagram.putBytes(HEADER_LENGTH, frame, 0, frame.capacity());
        hostile.send(STRIDE / 2);
        hostile.message(STRIDE, TestStream.sealed(2, 1));
        Turns.until(() -> receivedPosition() == 2 * STRIDE);
        assertEquals(0, subscription.poll(handler, 2));
        hostile.message(0, frame);
        Turns.until(() -> {
            subscription.poll(handler, 2);
            return seen.size() == 2;
        });
        assertEquals(List.of(1L, 2L), seen);
    }

    @Test
    void shouldAllocateNothingForTermsThatAreTooLong() throws Exception {
        launch();
        hostile.termLength = 1 << 30;
        for (int i = 0; i < 3; i++) {
            hostile.sessionId++;
            hostile.setup();
        }
        requireHonestFrames(3);
        assertTrue(sharedMemory() < 8L * MIB, () -> "bytes=" + sharedMemory());
    }

    @Test
    void shouldLeaveRoomForOtherAddresses() throws Exception {
        launch();
        for (int i = 0; i < 100; i++) {
            hostile.sessionId++;
            hostile.setup();
        }
        requireHonestFrames(3);
        assertTrue(subscription.imageCount() > 2, () -> "images=" + subscription.imageCount());
        assertTrue(sharedMemory() <= LIMITS.memoryBytes(), () -> "bytes=" + sharedMemory());
    }

    /** An honest sender announces each stream at least twice. That takes memory only once. */
    @Test
    void shouldNotRefuseARepeatedAnnouncement() throws Exception {
        launch(new ReceiveLimits(MIB, 4L * MIB)); // two streams of one address do not fit
        connect();
        final PrintStream err = System.err;
        final ByteArrayOutputStream log = new ByteArrayOutputStream();
        System.setErr(new PrintStream(log, true));
        try {
            hostile.setup();
            hostile.message(0, TestStream.sealed(1, 0));
            Turns.until(() -> receivedPosition() == STRIDE);
        } finally {
            System.setErr(err);
        }
        assertEquals("", log.toString());
    }

    /**
     * Sends random and mutated datagrams while an honest sender runs, once with the repair for lines. {@code -Plong} sends
     * a million.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void shouldDeliverOnlyVerifiedFramesAmongRandomDatagrams(final boolean isLine) throws Exception {
        System.setProperty(LineOptions.LOOPBACK_PROPERTY, Boolean.toString(isLine));
        launch();
        final long seed = 41;
        final Random random = new Random(seed);
        final FramePublication publication = plane.addPublication(channel(), 1);
        Turns.until(publication::isConnected);
        final long[] honestCount = {0};
        final long[] lastHonest = {-1};
        final Blake3Digest hash = new Blake3Digest(Byte.SIZE * DIGEST_LENGTH);
        final byte[] content = new byte[LatticeFrame.LENGTH];
        final byte[] digest = new byte[DIGEST_LENGTH];
        final FrameHandler handler = new FrameHandler() {
            @Override
            public void onFrame(final FrameView frame, final ReceiptFlyweight receipt, final long position) {
                frame.buffer().getBytes(0, content);
                hash.update(content, 0, content.length);
                hash.doFinal(digest, 0);
                assertEquals(Digest.read(digest, 0), Digest.read(receipt.digest()), "seed=" + seed);
                if (frame.buffer().getLong(0) >= 0) { // the hostile sender sends -1
                    lastHonest[0] = frame.buffer().getLong(0);
                }
                if (frame.buffer().getLong(0) == honestCount[0]) {
                    honestCount[0]++;
                }
            }

            @Override
            public void onRejected(final long position, final RejectReason reason) {
                // frames of the hostile sender
            }
        };
        final UnsafeBuffer value = new UnsafeBuffer(new byte[Long.BYTES]);
        final UnsafeBuffer frame = TestStream.sealed(-1, 0);
        long sentCount = 0;
        for (int i = 0; i < DATAGRAM_COUNT; i++) {
            sendMutated(random, frame);
            if (i % 100 == 0) {
                value.putLong(0, sentCount);
                Turns.until(() -> {
                    subscription.poll(handler, 16);
                    return publication.offer(value, 0, Long.BYTES) > 0;
                });
                sentCount++;
            }
            if (i % 10_000 == 0) {
                assertTrue(sharedMemory() <= LIMITS.memoryBytes(), () -> "seed=" + seed + " bytes=" + sharedMemory());
            }
        }
        final long expected = sentCount;
        try {
            Turns.until(() -> {
                subscription.poll(handler, 16);
                return honestCount[0] == expected;
            });
        } catch (final AssertionError e) {
            throw new AssertionError(
                    "seed=" + seed + " received=" + honestCount[0] + " sent=" + expected + " last=" + lastHonest[0]
                            + " connected=" + publication.isConnected() + " images=" + subscription.imageCount(),
                    e);
        }
    }

    /** Mostly sends a datagram with one error that Aeron would otherwise accept. */
    private void sendMutated(final Random random, final UnsafeBuffer frame) throws IOException {
        hostile.sessionId = random.nextInt(8);
        hostile.termId = hostile.initialTermId + (random.nextInt(16) == 0 ? random.nextInt() : random.nextInt(2));
        final int units = TestStream.TERM_LENGTH / HEADER_LENGTH;
        final int termOffset = random.nextInt(8) == 0 ? random.nextInt() : random.nextInt(units) * HEADER_LENGTH;
        final int kind = random.nextInt(10);
        if (kind == 0) {
            hostile.termLength = random.nextInt(4) == 0 ? random.nextInt() : TestStream.TERM_LENGTH;
            hostile.setup(random.nextBoolean() ? 0 : termOffset);
            return;
        }
        int length = 0;
        final int frameCount = 1 + random.nextInt(4);
        for (int i = 0; i < frameCount; i++) {
            final boolean isWhole = random.nextInt(4) == 0;
            final int frameLength = isWhole ? STRIDE : HEADER_LENGTH + random.nextInt(200);
            final int type = switch (random.nextInt(16)) {
                case 0, 1 -> HeaderFlyweight.HDR_TYPE_PAD;
                case 2 -> random.nextBoolean() ? ParityLayout.TYPE : ParityLayout.SHORT_TYPE;
                default -> HeaderFlyweight.HDR_TYPE_DATA;
            };
            hostile.header(length, type, frameLength, termOffset + length);
            if (isWhole) {
                hostile.datagram.putBytes(length + HEADER_LENGTH, frame, 0, frame.capacity());
            }
            length += BitUtil.align(frameLength, HEADER_LENGTH);
        }
        switch (kind) {
            case 1 -> length = random.nextInt(length + 1);
            case 2 -> hostile.datagram.putByte(random.nextInt(HEADER_LENGTH), (byte) random.nextInt());
            case 3 -> hostile.datagram.putInt(0, random.nextInt());
            case 4 -> {
                hostile.datagram.putInt(0, 0);
                hostile.datagram.putByte(DataHeaderFlyweight.FLAGS_FIELD_OFFSET, (byte) random.nextInt());
                length = HEADER_LENGTH;
            }
            case 5 -> {
                for (int i = 0; i < length; i += Integer.BYTES) {
                    hostile.datagram.putInt(i, random.nextInt());
                }
            }
            default -> {
                // a valid datagram
            }
        }
        hostile.send(length);
    }

    private void requireHonestFrames(final int count) throws Exception {
        final FramePublication publication = plane.addPublication(channel(), 1);
        Turns.until(publication::isConnected);
        final List<Long> seen = new ArrayList<>();
        final FrameHandler handler = new Handler() {
            @Override
            public void onFrame(final FrameView frame, final ReceiptFlyweight receipt, final long position) {
                seen.add(frame.buffer().getLong(0));
            }
        };
        final UnsafeBuffer value = new UnsafeBuffer(new byte[Long.BYTES]);
        for (long i = 0; i < count; i++) {
            value.putLong(0, i);
            Turns.until(() -> publication.offer(value, 0, Long.BYTES) > 0);
        }
        Turns.until(() -> {
            subscription.poll(handler, count);
            return seen.size() == count;
        });
        assertEquals(Stream.iterate(0L, i -> i + 1).limit(count).toList(), seen);
    }

    private void connect() throws Exception {
        hostile.setup();
        Turns.until(() -> subscription.imageCount() == 1);
    }

    private long receivedPosition() {
        final long[] position = {-1};
        plane.aeron().countersReader().forEach((counterId, typeId, keyBuffer, label) -> {
            if (typeId == AeronCounters.DRIVER_RECEIVER_HWM_TYPE_ID) {
                position[0] = plane.aeron().countersReader().getCounterValue(counterId);
            }
        });
        return position[0];
    }

    /** Returns the size of the term buffers that the driver has allocated for received streams. */
    private long sharedMemory() {
        final Path images = Path.of(plane.aeron().context().aeronDirectoryName(), "images");
        try (Stream<Path> files = Files.list(images)) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private abstract static class Handler implements FrameHandler {
        @Override
        public void onRejected(final long position, final RejectReason reason) {
            throw new AssertionError("at " + position + ": " + reason);
        }
    }
}
