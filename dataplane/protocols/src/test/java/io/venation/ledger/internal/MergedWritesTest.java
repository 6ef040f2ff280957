package io.venation.ledger.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.Kernels;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.StateMachine;
import io.venation.receipt.Digest;
import io.venation.store.MemoryFrameStore;
import java.util.Arrays;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class MergedWritesTest {
    private static final Digest ANN = new Digest(1, 0, 0, 0);
    private static final Digest BOB = new Digest(2, 0, 0, 0);

    private final MemoryFrameStore store = new MemoryFrameStore(Kernels.select(), DigestAlgorithm.BLAKE3);
    private final OrderedMap map = new OrderedMap(store, true);
    private final UnsafeBuffer result = new UnsafeBuffer(new byte[StateMachine.RESULT_LIMIT]);

    @AfterEach
    void close() {
        store.close();
    }

    private static byte[] bytes(final String text) {
        return text == null ? null : text.getBytes(US_ASCII);
    }

    private static ProvisionalWrite write(
            final Digest writer, final VectorClock clock, final String key, final String value, final String replaced) {
        return new ProvisionalWrite(writer, clock, bytes(key), bytes(value), bytes(replaced));
    }

    private int apply(final byte... command) {
        map.apply(0, new UnsafeBuffer(command), 0, command.length, result);
        return result.getByte(0);
    }

    private void assertValue(final String expected, final String key) {
        assertArrayEquals(bytes(expected), map.get(bytes(key)));
    }

    @Test
    void shouldReplaceOnlyTheValueThatTheWriterHasSeen() {
        apply(OrderedMap.put(bytes("colour"), bytes("green")));
        final VectorClock one = VectorClock.EMPTY.with(ANN, 1);
        final byte[] red = write(ANN, one, "colour", "red", "green").toBytes();
        assertEquals(OrderedMap.DONE, apply(red));
        assertValue("red", "colour");
        final byte[] blue = write(BOB, VectorClock.EMPTY.with(BOB, 1), "colour", "blue", "green")
                .toBytes();
        assertEquals(OrderedMap.DONE, apply(blue));
        assertValue("red", "colour");
        assertValue("blue", "conflicts/colour/" + BOB + "/1");
        final byte[] delete = write(BOB, VectorClock.EMPTY.with(BOB, 2), "colour", null, "blue")
                .toBytes();
        assertEquals(OrderedMap.DONE, apply(delete));
        assertValue("red", "colour");
        assertValue("", "conflicts/colour/" + BOB + "/2/deleted");
        final byte[] later =
                write(ANN, one.with(ANN, 2).with(BOB, 2), "colour", null, "red").toBytes();
        assertEquals(OrderedMap.DONE, apply(later));
        assertNull(map.get(bytes("colour")));

        final Digest root = map.root();
        for (final byte[] repeated : new byte[][] {red, blue, delete, later}) {
            assertEquals(OrderedMap.CONDITION_FAILED, apply(repeated));
        }
        assertEquals(root, map.root());
    }

    @Test
    void shouldRefuseAWriteBeforeThoseThatItsWriterHasSeen() {
        final VectorClock one = VectorClock.EMPTY.with(ANN, 1);
        final byte[] first = write(ANN, one, "a", "1", null).toBytes();
        final byte[] second = write(ANN, one.with(ANN, 2), "a", "2", "1").toBytes();
        final byte[] other = write(BOB, one.with(BOB, 1), "a", "3", "1").toBytes();
        assertEquals(OrderedMap.CONDITION_FAILED, apply(second));
        assertEquals(OrderedMap.CONDITION_FAILED, apply(other));
        assertNull(map.get(bytes("a")));
        assertEquals(OrderedMap.DONE, apply(first));
        assertEquals(OrderedMap.DONE, apply(other));
        assertValue("3", "a");
        assertEquals(OrderedMap.DONE, apply(second));
        assertValue("2", "conflicts/a/" + ANN + "/2");
    }

    /** The ledger has lost the writes before, so they will never arrive. */
    @Test
    void shouldAcceptLaterWritesAfterARecovery() {
        final byte[] fifth = write(ANN, VectorClock.EMPTY.with(ANN, 5).with(BOB, 7), "a", "5", null)
                .toBytes();
        assertEquals(OrderedMap.CONDITION_FAILED, apply(fifth));
        map.onRecovery(0);
        assertEquals(OrderedMap.DONE, apply(fifth));
        assertEquals(OrderedMap.CONDITION_FAILED, apply(fifth));
        assertValue("5", "a");
    }

    @Test
    void shouldRefuseMalformedWrites() {
        final VectorClock one = VectorClock.EMPTY.with(ANN, 1);
        final String longest = "k".repeat(ProvisionalWrite.KEY_LIMIT);
        final byte[] command = write(ANN, one, longest, null, "old").toBytes();
        assertEquals(OrderedMap.DONE, apply(command)); // the key of the conflict is not too long
        for (int length = 0; length < command.length; length++) {
            assertEquals(OrderedMap.MALFORMED, apply(Arrays.copyOf(command, length)));
        }
        assertEquals(
                OrderedMap.RESERVED,
                apply(write(BOB, VectorClock.EMPTY.with(BOB, 1), "\0w", "1", null)
                        .toBytes()));
        assertThrows(IllegalArgumentException.class, () -> write(ANN, one, longest + "k", null, null));
        assertThrows(IllegalArgumentException.class, () -> write(BOB, one, "a", null, null));
    }

    /** Otherwise the next write of this writer would end all members of the ledger. */
    @Test
    void shouldRefuseToReplaceACounter() {
        final byte[] counter = new byte[34];
        counter[1] = 'w';
        ANN.write(counter, 2);
        final OrderedMap own = new OrderedMap(store);
        final byte[] write =
                write(ANN, VectorClock.EMPTY.with(ANN, 1), "a", "1", null).toBytes();
        for (final byte[] command : new byte[][] {OrderedMap.put(counter, counter), OrderedMap.delete(counter)}) {
            own.apply(0, new UnsafeBuffer(command), 0, command.length, result);
            assertEquals(OrderedMap.RESERVED, result.getByte(0));
        }
        own.apply(0, new UnsafeBuffer(write), 0, write.length, result);
        assertEquals(OrderedMap.DONE, result.getByte(0));
    }

    @Test
    void shouldCompareClocks() {
        final VectorClock one = VectorClock.EMPTY.with(ANN, 3);
        final VectorClock other = VectorClock.EMPTY.with(BOB, 1).with(ANN, 2);
        assertEquals(Map.of(ANN, 3L, BOB, 1L), one.with(other).counters());
        assertEquals(one.with(other), other.with(one));
        assertEquals(4, one.with(other).sum());
        assertEquals(false, one.covers(other) || other.covers(one));
        assertEquals(one, one.with(ANN, 2));
        assertEquals(other, VectorClock.parse(other.toBytes()));
        assertThrows(IllegalArgumentException.class, () -> VectorClock.parse(new byte[40]));
        assertThrows(IllegalArgumentException.class, () -> VectorClock.parse(new byte[1]));
    }
}
