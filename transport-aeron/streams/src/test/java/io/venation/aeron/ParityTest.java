package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ParityTest {
    private final ParityEncoder encoder = new ParityEncoder(10);
    private final ParityDecoder decoder = new ParityDecoder();

    /** Loses each datagram of a group once, then none, then two. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldRebuildOneLostDatagram(final long seed) {
        final Random random = new Random(seed);
        long position = 0;
        for (int lost = 0; lost < 12; lost++) {
            final byte[][] datagrams = new byte[10][];
            final long groupPosition = position;
            for (int i = 0; i < datagrams.length; i++) {
                datagrams[i] = new byte[64 + 32 * random.nextInt(i == 9 ? 60 : 40)];
                random.nextBytes(datagrams[i]);
                final UnsafeBuffer datagram = new UnsafeBuffer(datagrams[i]);
                encoder.add(datagram, datagrams[i].length, datagrams[i].length);
                if (i != lost && (lost != 11 || i != 3 && i != 7)) {
                    decoder.add(position, datagram, datagrams[i].length, datagrams[i].length);
                }
                position += datagrams[i].length;
            }
            final ByteBuffer bytes = encoder.finish();
            final UnsafeBuffer parity = new UnsafeBuffer(bytes);
            final int length = decoder.rebuild(groupPosition, parity, bytes.remaining());
            if (lost < 10) {
                final byte[] rebuilt = new byte[length];
                parity.getBytes(ParityLayout.DATA_OFFSET, rebuilt);
                assertArrayEquals(datagrams[lost], rebuilt, "seed=" + seed + " lost=" + lost);
            } else {
                assertEquals(0, length, "seed=" + seed + " lost=" + lost);
            }
            encoder.reset();
        }
    }

    /** Otherwise a hostile sender could make the receiver read all kept datagrams again with each short parity. */
    @Test
    void shouldCombineEachDatagramOnlyOnce() {
        final byte[] ones = new byte[64];
        Arrays.fill(ones, (byte) 1);
        decoder.add(0, new UnsafeBuffer(ones), 64, 64);
        for (final int expected : new int[] {1, 0}) {
            final UnsafeBuffer parity = new UnsafeBuffer(new byte[ParityLayout.DATA_OFFSET + 64]);
            parity.putShort(ParityLayout.COUNT_OFFSET, (short) 200);
            parity.putInt(ParityLayout.SPAN_OFFSET, 1 << 20);
            assertEquals(0, decoder.rebuild(0, parity, parity.capacity()));
            assertEquals(expected, parity.getByte(ParityLayout.DATA_OFFSET));
        }
    }

    /** A hostile sender chooses all fields of a parity datagram. */
    @Test
    @Tag("slow")
    void shouldChangeNothingBehindAForgedParity() {
        final Random random = new Random(9);
        final byte[] guard = new byte[2_048];
        Arrays.fill(guard, (byte) 0x5a);
        final int[] numbers = {0, 1, -1, 31, 32, 64, 0x7fff, 0xffff, 0x10000, Integer.MAX_VALUE, Integer.MIN_VALUE};
        for (int i = 0; i < 128; i++) {
            decoder.add(i * 64L, new UnsafeBuffer(new byte[2_048]), 1 + random.nextInt(2_048), 64);
        }
        for (int round = 0; round < 100_000; round++) {
            decoder.add(round % 128 * 64L, new UnsafeBuffer(new byte[2_048]), 1 + random.nextInt(2_048), 64);
            final int length = 32 + random.nextInt(2_048);
            final UnsafeBuffer parity = new UnsafeBuffer(new byte[length + guard.length]);
            parity.putBytes(length, guard);
            parity.putShort(ParityLayout.COUNT_OFFSET, (short) numbers[random.nextInt(numbers.length)]);
            parity.putShort(ParityLayout.LENGTH_OFFSET, (short) numbers[random.nextInt(numbers.length)]);
            parity.putInt(ParityLayout.SPAN_OFFSET, numbers[random.nextInt(numbers.length)]);
            final long position = random.nextInt(4) == 0 ? random.nextLong() : random.nextInt(8_192);
            final int rebuilt = decoder.rebuild(position, parity, length);
            assertTrue(rebuilt >= 0 && rebuilt <= length - ParityLayout.DATA_OFFSET, "round=" + round);
            final byte[] behind = new byte[guard.length];
            parity.getBytes(length, behind);
            assertArrayEquals(guard, behind, "round=" + round);
        }
    }
}
