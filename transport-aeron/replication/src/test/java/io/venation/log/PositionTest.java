package io.venation.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

final class PositionTest {
    private static byte[] encode(final long number, final int version, final SplittableRandom random) {
        final ByteBuffer buffer = ByteBuffer.allocate(45).order(ByteOrder.LITTLE_ENDIAN);
        buffer.putLong(number).put((byte) version).putLong(random.nextLong()).putLong(3);
        buffer.putLong(random.nextLong()).putLong(random.nextLong());
        final CRC32C crc = new CRC32C();
        crc.update(buffer.array(), 0, 41);
        return buffer.putInt((int) crc.getValue()).array();
    }

    @Test
    void shouldKeepTheDocumentedFormat() {
        final SplittableRandom random = new SplittableRandom(1);
        for (final long number : new long[] {0, 1, 1L << 32, Long.MAX_VALUE}) {
            final byte[] bytes = encode(number, 1, random);
            final Position position = Position.of(bytes);
            assertEquals(number, position.number());
            assertEquals(3, position.epoch());
            assertArrayEquals(bytes, position.toBytes());
            assertTrue(position.toString().matches(number + "\\.[A-Za-z0-9_-]{50}"), position::toString);
            assertEquals(position, Position.parse("\uFEFF " + position + "\r\n"));
        }
        assertEquals(Position.START, Position.parse(Position.START.toString()));
    }

    @Test
    void shouldRefuseEachFlippedBitAndEachOtherLength() {
        final byte[] bytes = encode(7, 1, new SplittableRandom(2));
        for (int bit = 0; bit < 8 * bytes.length; bit++) {
            final byte[] changed = bytes.clone();
            changed[bit / 8] ^= (byte) (1 << bit % 8);
            assertThrows(IllegalArgumentException.class, () -> Position.of(changed));
        }
        for (final int length : new int[] {0, 44, 46}) {
            assertThrows(IllegalArgumentException.class, () -> Position.of(Arrays.copyOf(bytes, length)));
        }
    }

    @Test
    void shouldRefuseOtherTextsAndVersions() {
        final SplittableRandom random = new SplittableRandom(3);
        final String rest = Position.of(encode(7, 1, random)).toString().substring(1);
        for (final String text : List.of(
                "",
                "7",
                "8" + rest,
                "-7" + rest,
                "9".repeat(19) + rest,
                "7" + rest + "A",
                "\n".repeat(9) + "x".repeat(1 << 20))) {
            final String message = assertThrows(IllegalArgumentException.class, () -> Position.parse(text))
                    .getMessage();
            assertTrue(message.contains("is no position") && message.length() < 200, message);
        }
        assertThrows(IllegalArgumentException.class, () -> Position.of(encode(7, 2, random)));
        assertThrows(IllegalArgumentException.class, () -> Position.of(encode(-1, 1, random)));
    }
}
