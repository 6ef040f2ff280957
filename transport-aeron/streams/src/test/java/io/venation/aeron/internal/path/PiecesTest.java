package io.venation.aeron.internal.path;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class PiecesTest {
    private static final long SEED = 1_280;

    private final Random random = new Random(SEED);
    private final Pieces pieces = new Pieces();
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[PathLayout.DATAGRAM_LIMIT]);

    private static List<byte[]> split(final byte[] whole, final int number, final int partLength) {
        final List<byte[]> parts = new ArrayList<>();
        for (int offset = 0; offset < whole.length; offset += partLength) {
            final UnsafeBuffer piece = new UnsafeBuffer(new byte[PathLayout.PIECE_HEADER_LENGTH + partLength]);
            PathLayout.putPiece(piece, 0, number, parts.size(), whole.length);
            piece.putBytes(PathLayout.PIECE_HEADER_LENGTH, whole, offset, Math.min(partLength, whole.length - offset));
            parts.add(piece.byteArray());
        }
        return parts;
    }

    private byte[] add(final byte[] piece) {
        buffer.putBytes(0, piece);
        final int length = pieces.add(buffer, piece.length);
        return length == 0 ? null : Arrays.copyOf(buffer.byteArray(), length);
    }

    private byte[] bytes(final int length) {
        final byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    @Test
    void shouldJoinShuffledPiecesAndNothingIncomplete() {
        for (int first = Integer.MAX_VALUE - 800, round = 0; round < 100; round++, first += 16) {
            final Map<Integer, byte[]> complete = new HashMap<>();
            final List<byte[]> line = new ArrayList<>();
            for (int i = 0; i < 16; i++) {
                final byte[] whole = bytes(random.nextInt(1_300, i == 0 ? PathLayout.DATAGRAM_LIMIT + 1 : 9_000));
                final List<byte[]> parts = split(whole, first + i, random.nextInt(1_024, 1_300));
                if (random.nextInt(4) == 0) {
                    parts.set(0, parts.getLast()); // one is lost, and one repeated
                } else {
                    complete.put(first + i, whole);
                }
                line.addAll(parts);
            }
            Collections.shuffle(line, random);
            for (final byte[] piece : line) {
                final byte[] joined = add(piece);
                if (joined != null) {
                    assertArrayEquals(complete.remove(new UnsafeBuffer(piece).getInt(0)), joined, "seed=" + SEED);
                }
            }
            assertEquals(Map.of(), complete, "seed=" + SEED);
        }
    }

    @Test
    void shouldNotMixDatagramsThatShareASlot() {
        assertNull(add(split(bytes(1_440), 1, 720).getFirst()));
        assertNull(add(split(bytes(1_440), 17, 720).getLast()));
    }

    @Test
    void shouldSurviveAnyHeader() {
        int joinedCount = 0;
        for (int i = 0; i < 100_000; i++) {
            final UnsafeBuffer piece = new UnsafeBuffer(bytes(random.nextInt(8, 40)));
            if (piece.capacity() >= PathLayout.PIECE_HEADER_LENGTH && i % 2 == 0) {
                PathLayout.putPiece(piece, 0, random.nextInt(2), random.nextInt(3), random.nextInt(40));
            }
            joinedCount += add(piece.byteArray()) == null ? 0 : 1;
        }
        assertTrue(joinedCount > 0, "some headers are valid");
    }
}
