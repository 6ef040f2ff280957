package io.venation.aeron.internal.repair;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.protocol.DataHeaderFlyweight;
import java.util.Arrays;
import java.util.Random;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ZeroTailTest {
    private static final int HEADER_LENGTH = DataHeaderFlyweight.HEADER_LENGTH;
    private static final long SEED = 13;

    private static UnsafeBuffer datagram(final int type, final int frameLength, final int capacity) {
        final UnsafeBuffer datagram = new UnsafeBuffer(new byte[capacity]);
        new DataHeaderFlyweight(datagram).headerType(type).frameLength(frameLength);
        return datagram;
    }

    @ParameterizedTest
    @ValueSource(ints = {DataHeaderFlyweight.HDR_TYPE_DATA, ParityLayout.TYPE, ParityLayout.SHORT_TYPE})
    void shouldRestoreEachDatagram(final int type) {
        final Random random = new Random(SEED);
        for (int i = 0; i < 10_000; i++) {
            final int frameLength = random.nextInt(HEADER_LENGTH, 2_000);
            final int length = BitUtil.align(frameLength, 32);
            final UnsafeBuffer sent = datagram(type, frameLength, length);
            final int end = random.nextInt(HEADER_LENGTH, frameLength + 1);
            if (end > HEADER_LENGTH) {
                sent.putByte(random.nextInt(HEADER_LENGTH, end), (byte) 1);
                sent.putByte(end - 1, (byte) 1);
            }
            final int trimmedLength = ZeroTail.trimmedLength(sent, length);
            assertEquals(BitUtil.align(end, 32), trimmedLength, "seed=" + SEED);

            final byte[] received = new byte[4_096];
            Arrays.fill(received, (byte) -1); // of an earlier datagram
            sent.getBytes(0, received, 0, trimmedLength);
            assertEquals(length, ZeroTail.restore(new UnsafeBuffer(received), trimmedLength), "seed=" + SEED);
            assertArrayEquals(sent.byteArray(), Arrays.copyOf(received, length), "seed=" + SEED);
        }
    }

    @Test
    void shouldTrimOnlyShortDatagramsWithOneFrame() {
        assertEquals(1_440, ZeroTail.trimmedLength(datagram(DataHeaderFlyweight.HDR_TYPE_DATA, 640, 1_440), 1_440));
        assertEquals(
                12_480, ZeroTail.trimmedLength(datagram(DataHeaderFlyweight.HDR_TYPE_DATA, 12_480, 12_480), 12_480));
    }

    /** Padding, a heartbeat, and lengths that only a hostile sender uses. */
    @ParameterizedTest
    @CsvSource({"0, 1440, 32", "1, 0, 32", "1, -64, 32", "1, 9024, 32", "1, 2147483647, 32", "1, 1440, 40"})
    void shouldAppendNothingToOtherDatagrams(final int type, final int frameLength, final int length) {
        assertEquals(length, ZeroTail.restore(datagram(type, frameLength, 65_504), length));
    }
}
