package io.venation.message.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.Kernels;
import io.venation.message.ControlledMessageHandler.Action;
import io.venation.message.MessageHandler;
import io.venation.message.MessageLimits;
import io.venation.message.MessageLoss;
import io.venation.receipt.Suite;
import io.venation.seal.internal.FrameSealer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MessageCodecTest {
    private static final int[] EDGES = {
        0, 1, 12_252, 12_253, 12_254, 12_255, 12_288, 24_494, 24_495, 24_496, 24_497, 195_968, 250_000
    };

    private final UnsafeBuffer sealed = new UnsafeBuffer(ByteBuffer.allocateDirect(SealedFrameLayout.LENGTH));
    private final List<MessageLoss> losses = new ArrayList<>();
    private final Delivery delivery = new Delivery((_, loss) -> losses.add(loss));
    private final ReassemblyPool pool = new ReassemblyPool(new MessageLimits(250_000, 300_000));
    private final MessageDecoder decoder = new MessageDecoder(7, pool, delivery);
    private final List<Received> received = new ArrayList<>();
    private final MessageHandler handler = (buffer, offset, length, header) -> {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        received.add(new Received(header.number(), ByteBuffer.wrap(bytes)));
    };

    private record Received(long number, ByteBuffer bytes) {}

    private static List<Received> messages(final long first, final Random random, final int... lengths) {
        final List<Received> messages = new ArrayList<>();
        for (final int length : lengths) {
            final byte[] bytes = new byte[length];
            random.nextBytes(bytes);
            messages.add(new Received(first + messages.size(), ByteBuffer.wrap(bytes)));
        }
        return messages;
    }

    private static List<Received> mixed(final Random random) {
        return messages(
                0,
                random,
                random.ints(200, 0, 60)
                        .map(i -> i < EDGES.length ? EDGES[i] : i * i)
                        .toArray());
    }

    /** Attaches ten times its number to each message. */
    private static List<byte[]> encode(final StreamEnd end, final List<Received> messages) {
        final MessageEncoder encoder = new MessageEncoder(new FrameSealer(Kernels.select(), Suite.DEFAULT, false), end);
        final List<byte[]> frames = new ArrayList<>();
        final Runnable seal = () -> {
            for (int i = 0, count = encoder.seal(1_000); i < count; i++) {
                frames.add(new byte[SealedFrameLayout.LENGTH]);
                OffHeap.get(encoder.address(i), frames.getLast(), 0, SealedFrameLayout.LENGTH);
            }
        };
        for (final Received message : messages) {
            while (!encoder.add(
                    new UnsafeBuffer(message.bytes()), 0, message.bytes().capacity(), 10 * message.number())) {
                seal.run();
            }
        }
        seal.run();
        return frames;
    }

    private long load(final byte[] frame) {
        sealed.putBytes(0, frame);
        return sealed.addressOffset() + SealedFrameLayout.FRAME_OFFSET;
    }

    private boolean pass(final MessageDecoder target, final byte[] frame) {
        return target.decode(load(frame), sealed.addressOffset() + SealedFrameLayout.RECEIPT_OFFSET);
    }

    private void decode(final List<byte[]> frames) {
        delivery.begin(handler, Integer.MAX_VALUE);
        frames.forEach(frame -> assertTrue(pass(decoder, frame)));
        delivery.end();
    }

    @Test
    void shouldWriteTheSpecifiedBytes() {
        final byte[] frame = encode(
                        new StreamEnd(0, 5, -1, 0),
                        List.of(
                                new Received(5, ByteBuffer.wrap(new byte[] {'h', 'i'})),
                                new Received(6, ByteBuffer.allocate(0))))
                .getFirst();
        assertEquals(
                "564d010026000200" + "0500000000000000" + "e803000000000000" + "3c00000000000000" + "020068690000",
                HexFormat.of().formatHex(frame, 160, 198));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void shouldDeliverEachMessageOnceWhateverTheHandlerDoes(final long seed) {
        final Random random = new Random(seed);
        final List<Received> messages = mixed(random);
        final int[] unreported = {0};
        for (final byte[] frame : encode(StreamEnd.empty(0), messages)) {
            for (boolean isConsumed = false; !isConsumed; ) {
                final int limit = 1 + random.nextInt(4);
                final int before = received.size();
                delivery.beginControlled(
                        (buffer, offset, length, header) -> {
                            final int choice = random.nextInt(8);
                            if (choice == 0) {
                                return Action.ABORT;
                            }
                            handler.onMessage(buffer, offset, length, header);
                            if (choice == 1) {
                                unreported[0]++;
                                throw new ArithmeticException();
                            }
                            return choice == 2 ? Action.BREAK : Action.CONTINUE;
                        },
                        limit);
                isConsumed = pass(decoder, frame);
                assertTrue(received.size() - before <= limit);
                if (unreported[0] > 0) {
                    assertThrows(ArithmeticException.class, delivery::end);
                    assertEquals(0, --unreported[0]);
                } else {
                    assertEquals(received.size() - before, delivery.end());
                }
            }
        }
        assertEquals(messages, received);
        assertEquals(List.of(), losses);
        assertTrue(pool.allocatedLength() <= 300_000);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void shouldLoseExactlyTheMessagesOfMissingFrames(final long seed) {
        final Random random = new Random(seed);
        final List<Received> messages = mixed(random);
        final List<byte[]> frames = encode(StreamEnd.empty(0), messages);
        for (int i = 0; i < 12; i++) {
            final long frame = load(frames.remove(random.nextInt(frames.size())));
            final long first = MessageLayout.firstNumber(frame);
            final long end = Math.max(first + 1, MessageLayout.nextNumber(frame));
            messages.removeIf(message -> message.number() >= first && message.number() < end);
        }
        decode(frames);
        assertEquals(messages, received);
        assertEquals(
                List.of(MessageLoss.MISSING_FRAMES), losses.stream().distinct().toList());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldDeliverNothingOfAFrameWithFalseBoundaries(final long seed) {
        final Random random = new Random(seed);
        final List<byte[]> frames = encode(StreamEnd.empty(0), mixed(random));
        int refusedCount = 0;
        for (int i = 0; i < 2_000; i++) {
            final byte[] frame = frames.get(random.nextInt(frames.size())).clone();
            final int offset = random.nextInt(42);
            frame[SealedFrameLayout.FRAME_OFFSET + offset] ^= (byte) (1 << random.nextInt(8));
            decoder.restart(0);
            received.clear();
            losses.clear();
            decode(List.of(frame));
            if (losses.contains(MessageLoss.NOT_MESSAGES)) {
                refusedCount++;
                assertEquals(List.of(), received);
            } else {
                assertTrue(offset >= 8, "offset " + offset);
                assertTrue(received.size() <= MessageLayout.count(load(frame)));
            }
        }
        assertTrue(refusedCount > 400);
    }

    @Test
    void shouldNeverJoinAnAbortedMessageWithItsSuccessor() {
        final List<Received> first = messages(0, new Random(1), 3, 3, 30_000);
        final List<byte[]> killed = encode(StreamEnd.empty(0), first).subList(0, 2);
        final StreamEnd end = StreamEnd.after(load(killed.getLast()), 1);
        assertEquals(new StreamEnd(2, 2, 10, 1_000), end);
        final List<Received> second = messages(2, new Random(2), 30_000, 5);
        final List<byte[]> continued = encode(end, second);
        decode(killed);
        decode(continued);
        assertEquals(List.of(first.get(0), first.get(1), second.get(0), second.get(1)), received);
        assertEquals(List.of(), losses);

        received.clear();
        decoder.restart(1);
        decode(killed);
        decode(continued.subList(1, 3));
        assertEquals(List.of(first.get(1), second.get(1)), received);
        assertEquals(List.of(MessageLoss.MISSING_FRAMES), losses);
    }

    @Test
    void shouldReportLongAndRepeatedMessages() {
        final List<Received> messages = messages(0, new Random(1), 1, 250_001, 2);
        final List<byte[]> frames = encode(StreamEnd.empty(0), messages);
        frames.add(frames.getFirst());
        decode(frames);
        assertEquals(List.of(messages.get(0), messages.get(2)), received);
        assertEquals(List.of(MessageLoss.TOO_LONG, MessageLoss.REPEATED_FRAME), losses);
        assertEquals(0, pool.allocatedLength());
    }

    @Test
    void shouldKeepTheTimeIfTheClockGoesBack() {
        assertEquals(
                2_000,
                MessageLayout.timeMs(load(encode(new StreamEnd(0, 0, -1, 2_000), messages(0, new Random(1), 1))
                        .getFirst())));
    }
}
