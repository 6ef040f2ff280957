package io.venation.aeron.internal.repair;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ParityTest {
    private final ParityEncoder encoder = new ParityEncoder(10);
    private final ParityDecoder decoder = new ParityDecoder();

    /** Returns a frame of data that fills a datagram. */
    private static DataHeaderFlyweight frame(final Random random, final int length, final long position) {
        final byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        final DataHeaderFlyweight frame = new DataHeaderFlyweight(new UnsafeBuffer(bytes));
        frame.version(HeaderFlyweight.CURRENT_VERSION)
                .headerType(HeaderFlyweight.HDR_TYPE_DATA)
                .frameLength(length - random.nextInt(32));
        return frame.termOffset((int) position)
                .sessionId(1)
                .streamId(2)
                .termId(3)
                .reservedValue(0);
    }

    /** Loses each datagram of a group once, then none, then two. */
    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "3, true", "4, true"})
    void shouldRebuildOneLostDatagram(final long seed, final boolean isShort) {
        final Random random = new Random(seed);
        long position = 0;
        for (int lost = 0; lost < 12; lost++) {
            final DataHeaderFlyweight[] datagrams = new DataHeaderFlyweight[10];
            final long groupPosition = position;
            int longest = 0;
            for (int i = 0; i < datagrams.length; i++) {
                final int length = 64 + 32 * random.nextInt(i == 9 ? 63 : 40);
                // Ten equal values cancel out. Another one needs the long form.
                datagrams[i] = frame(random, length, position).reservedValue(isShort || i > 0 ? lost : -1);
                encoder.add(datagrams[i], 0, length, length);
                if (i != lost && (lost != 11 || i != 3 && i != 7)) {
                    decoder.add(position, datagrams[i], 0, length, length);
                }
                position += length;
                longest = Math.max(longest, length);
            }
            final ByteBuffer bytes = encoder.finish();
            assertEquals(longest + (isShort ? 0 : ParityLayout.DATA_OFFSET), bytes.remaining());
            final int length = decoder.rebuild(groupPosition, new UnsafeBuffer(bytes), bytes.remaining());
            if (lost < 10) {
                if (isShort) {
                    decoder.rebuilt()
                            .termOffset((int) decoder.rebuiltPosition())
                            .sessionId(1)
                            .streamId(2)
                            .termId(3);
                }
                final byte[] rebuilt = new byte[length];
                decoder.rebuilt().getBytes(0, rebuilt);
                assertArrayEquals(datagrams[lost].byteArray(), rebuilt, "seed=" + seed + " lost=" + lost);
            } else {
                assertEquals(0, length, "seed=" + seed + " lost=" + lost);
            }
        }
    }

    /** Only direct buffers take the native code. */
    @Test
    void shouldCombineDirectAndHeapBytesAlike() {
        final Random random = new Random(8);
        for (int length = 0; length < 200; length++) {
            final byte[] source = new byte[3 + length];
            final byte[] expected = new byte[length + 1];
            random.nextBytes(source);
            random.nextBytes(expected);
            final UnsafeBuffer heap = new UnsafeBuffer(expected.clone());
            final UnsafeBuffer direct =
                    new UnsafeBuffer(ByteBuffer.allocateDirect(length + 1).put(expected));
            for (int i = 0; i < length; i++) {
                expected[i] ^= source[3 + i];
            }
            ParityLayout.xor(heap, new UnsafeBuffer(source), 3, length);
            ParityLayout.xor(
                    direct,
                    new UnsafeBuffer(ByteBuffer.allocateDirect(3 + length).put(source)),
                    3,
                    length);
            assertEquals(new UnsafeBuffer(expected), heap);
            assertEquals(heap, direct);
        }
    }

    @Test
    void shouldUseTheLongFormForReservedValuesAndPadding() {
        final Random random = new Random(5);
        encoder.add(frame(random, 64, 0).reservedValue(1), 0, 64, 64);
        assertEquals(ParityLayout.TYPE, new HeaderFlyweight(encoder.finish()).headerType());
        encoder.add(frame(random, 64, 0), 0, 64, 4_096);
        assertEquals(ParityLayout.TYPE, new HeaderFlyweight(encoder.finish()).headerType());
        encoder.add(frame(random, 32, 0).headerType(HeaderFlyweight.HDR_TYPE_PAD), 0, 32, 32);
        assertEquals(ParityLayout.TYPE, new HeaderFlyweight(encoder.finish()).headerType());
        encoder.add(frame(random, 64, 0), 0, 64, 64);
        assertEquals(ParityLayout.SHORT_TYPE, new HeaderFlyweight(encoder.finish()).headerType());
    }

    /** Otherwise a hostile sender could make the receiver read all kept datagrams again with each parity. */
    @Test
    void shouldCombineEachDatagramOnlyOnce() {
        final DataHeaderFlyweight kept = frame(new Random(6), 64, 0);
        decoder.add(0, kept, 0, 64, 64);
        encoder.add(kept, 0, 64, 64);
        encoder.add(frame(new Random(7), 64, 64), 0, 64, 64);
        final ByteBuffer parity = encoder.finish();
        assertEquals(64, decoder.rebuild(0, new UnsafeBuffer(parity), parity.remaining()));
        assertEquals(0, decoder.rebuild(0, new UnsafeBuffer(parity), parity.remaining()));
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 64", "10, 10", "100, 4", "3000, 4"})
    void shouldChooseTheStrengthFromTheLoss(final int lostInTenThousand, final int groupLength) {
        final ParityStrength strength = new ParityStrength(0);
        long count = 0;
        long lostCount = 0;
        for (int report = 0; report < 20; report++) {
            count += 10_000;
            lostCount += lostInTenThousand;
            assertEquals(groupLength, strength.groupLength(count, lostCount));
        }
        assertEquals(0, strength.groupLength(count + 300_000, lostCount), "the loss has ended");
    }

    /** A hostile sender chooses all fields of a parity datagram. */
    @Test
    @Tag("slow")
    void shouldUseNothingBehindAForgedParity() {
        final Random random = new Random(9);
        final int[] numbers = {0, 1, -1, 31, 32, 64, 0x7fff, 0xffff, 0x10000, Integer.MAX_VALUE, Integer.MIN_VALUE};
        int rebuiltCount = 0;
        for (int round = 0; round < 100_000; round++) {
            final int keptLength = 32 * (1 + random.nextInt(64));
            final int lostLength = 32 * random.nextInt(70);
            decoder.add(round * 8_192L, new UnsafeBuffer(new byte[2_048]), 0, keptLength, keptLength);
            final int length = 32 + random.nextInt(2_200);
            final UnsafeBuffer parity = new UnsafeBuffer(new byte[length]); // checks the bounds
            final boolean isShort = random.nextBoolean();
            new HeaderFlyweight(parity).headerType(isShort ? ParityLayout.SHORT_TYPE : ParityLayout.TYPE);
            parity.putShort(ParityLayout.COUNT_OFFSET, (short) 2);
            parity.putShort(ParityLayout.LENGTH_OFFSET, (short) (keptLength ^ lostLength));
            parity.putInt(ParityLayout.SPAN_OFFSET, (keptLength + lostLength) / (isShort ? 32 : 1));
            if (random.nextBoolean()) {
                parity.putInt(
                        ParityLayout.COUNT_OFFSET + 2 * random.nextInt(3), numbers[random.nextInt(numbers.length)]);
            }
            final long position = random.nextInt(4) == 0 ? random.nextLong() : round * 8_192L;
            final int rebuilt = decoder.rebuild(position, parity, length);
            assertTrue(rebuilt >= 0 && rebuilt <= length - (isShort ? 0 : ParityLayout.DATA_OFFSET), "round=" + round);
            rebuiltCount += rebuilt > 0 ? 1 : 0;
        }
        assertTrue(rebuiltCount > 1_000, "rebuilt: " + rebuiltCount);
    }

    @ParameterizedTest
    @CsvSource({"8, 1", "40, 5", "80, 6", "600, 6"})
    void shouldLetAGroupWaitForAPartOfTheRoundTrip(final long roundTripMs, final long waitMs) {
        assertEquals(waitMs * 1_000_000, ParityStrength.waitNs(roundTripMs * 1_000_000));
    }

    @Test
    void shouldBeUsefulOnlyOnALongLineWithSpareCapacity() {
        final long ms = 1_000_000;
        final ParityStrength strength = new ParityStrength(0);
        assertEquals(
                List.of(true, false), List.of(strength.isUseful(0, 80 * ms, ms), strength.isUseful(0, ms, 2 * ms)));
        final List<Integer> useless = new ArrayList<>();
        long sentBytes = 0;
        for (int second = 1; second < 20; second++) {
            sentBytes += second == 12 ? 30_000_000 : 1_000_000;
            if (second != 3) {
                strength.onDrained(1_000 * ms * second);
            }
            if (!strength.isUseful(sentBytes, 80 * ms, 1_000 * ms * second)) {
                useless.add(second);
            }
        }
        assertEquals(List.of(3, 4, 5, 12, 13, 14), useless);
    }
}
