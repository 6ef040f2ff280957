package io.venation.ledger;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.Kernels;
import io.venation.receipt.Digest;
import io.venation.store.MemoryFrameStore;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class OrderedMapTest {
    private final MemoryFrameStore store = new MemoryFrameStore(Kernels.select(), DigestAlgorithm.BLAKE3);
    private final OrderedMap map = new OrderedMap(store);
    private final UnsafeBuffer result = new UnsafeBuffer(new byte[StateMachine.RESULT_LIMIT]);

    @AfterEach
    void close() {
        store.close();
    }

    private int apply(final byte... command) {
        assertEquals(1, map.apply(0, new UnsafeBuffer(command), 0, command.length, result));
        return result.getByte(0);
    }

    private static byte[] random(final SplittableRandom random, final int length) {
        final byte[] bytes = new byte[random.nextInt(length)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) random.nextInt(254, 257); // also the highest byte
        }
        return bytes;
    }

    /** Compares with a TreeMap, with and without changes in memory. */
    @Test
    void shouldContainWhatTheCommandsPut() {
        final NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
        final SplittableRandom random = new SplittableRandom(16);
        for (int i = 0; i < 20_000; i++) {
            final byte[] key = random(random, 5);
            final byte[] value = random(random, 40);
            final byte[] old = model.get(key);
            final byte[] expected = random.nextBoolean() && old != null ? old : random(random, 3);
            final boolean isExpected = Arrays.equals(old, expected);
            switch (random.nextInt(5)) {
                case 0 -> {
                    assertEquals(OrderedMap.DONE, apply(OrderedMap.put(key, value)));
                    model.put(key, value);
                }
                case 1 -> {
                    assertEquals(old == null ? 0 : 1, apply(OrderedMap.putIfAbsent(key, value)));
                    model.putIfAbsent(key, value);
                }
                case 2 -> {
                    assertEquals(isExpected ? 0 : 1, apply(OrderedMap.putIfValue(key, value, expected)));
                    model.computeIfPresent(key, (k, v) -> isExpected ? value : v);
                }
                case 3 -> {
                    assertEquals(OrderedMap.DONE, apply(OrderedMap.delete(key)));
                    model.remove(key);
                }
                default -> {
                    assertEquals(isExpected ? 0 : 1, apply(OrderedMap.deleteIfValue(key, expected)));
                    model.computeIfPresent(key, (k, v) -> isExpected ? null : v);
                }
            }
            assertArrayEquals(model.get(key), map.get(key));
            if (i % 97 == 0) {
                final byte[] prefix = random(random, 3);
                final int limit = random.nextInt(10);
                final Object[] found = model.tailMap(prefix).entrySet().stream()
                        .filter(entry -> entry.getKey().length >= prefix.length
                                && Arrays.equals(Arrays.copyOf(entry.getKey(), prefix.length), prefix))
                        .limit(limit)
                        .flatMap(entry -> Arrays.asList(entry.getKey(), entry.getValue()).stream())
                        .toArray();
                assertArrayEquals(
                        found,
                        map.scan(prefix, limit).entrySet().stream()
                                .flatMap(entry -> Arrays.asList(entry.getKey(), entry.getValue()).stream())
                                .toArray());
            }
            if (i % 501 == 0) {
                map.root();
            }
        }
        final Digest root = map.root();
        final OrderedMap other = new OrderedMap(store);
        other.open(root);
        assertArrayEquals(
                model.keySet().toArray(),
                other.scan(new byte[0], Integer.MAX_VALUE).keySet().toArray());
    }

    @Test
    void shouldRefuseMalformedCommands() {
        final byte[] command = OrderedMap.put(new byte[255], new byte[1_024]);
        assertEquals(OrderedMap.DONE, apply(command));
        for (int length = 0; length < command.length; length++) {
            assertEquals(OrderedMap.MALFORMED, apply(Arrays.copyOf(command, length)));
        }
        final byte[] unknownCondition = command.clone();
        unknownCondition[0] = 9;
        assertEquals(OrderedMap.MALFORMED, apply(unknownCondition));
        assertThrows(IllegalArgumentException.class, () -> OrderedMap.put(new byte[256], new byte[0]));
        assertThrows(IllegalArgumentException.class, () -> OrderedMap.put(new byte[0], new byte[1_025]));
    }
}
