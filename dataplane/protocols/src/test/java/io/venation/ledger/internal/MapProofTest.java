package io.venation.ledger.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.Epoch;
import io.venation.ledger.LedgerState;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.StateProof;
import io.venation.ledger.TestMember;
import io.venation.node.Certificate;
import io.venation.node.Statement;
import io.venation.receipt.Digest;
import io.venation.store.FrameSource;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MapProofTest {
    private final TestMember member = TestMember.founder();

    @AfterEach
    void close() {
        member.close();
    }

    /** Fills the map, and lets the member sign its state. */
    private StateProof state(final int count) {
        final long client = member.answer(0, TestMember.REGISTER).client();
        for (int i = 0; i < count; i++) {
            member.map.set(key(i), ("value " + i).getBytes(UTF_8));
        }
        member.answer(10_000, client, 1, 0, OrderedMap.put(key(0), "changed".getBytes(UTF_8)));
        final LedgerState state = member.machine.state();
        final Statement statement = state.statement(member.history().network());
        return new StateProof(
                Epoch.ofFounder(member.id),
                TestMember.NONCE,
                List.of(),
                state,
                new Certificate(statement, List.of(member.sign(statement))));
    }

    private static byte[] key(final int number) {
        return "key %06d".formatted(number).getBytes(UTF_8);
    }

    private byte[] frame(final Digest digest) {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment address = arena.allocate(32, Long.BYTES);
            digest.write(address.address());
            final long frame = member.store.get(address.address());
            if (frame == FrameSource.NOT_FOUND) {
                return null;
            }
            final byte[] copy = new byte[LatticeFrame.LENGTH];
            OffHeap.get(frame, copy, 0, copy.length);
            return copy;
        }
    }

    @Test
    void shouldProveAValueAndItsAbsence() {
        final StateProof state = state(2_000);
        final MapProof found =
                MapProof.check(MapProof.of(state, key(1_234), this::frame).toBytes());
        assertArrayEquals("value 1234".getBytes(UTF_8), found.value());
        assertEquals(member.history().network(), found.state().check().network());
        assertNull(MapProof.check(MapProof.of(state, key(9_999), this::frame).toBytes())
                .value());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 2_000})
    void shouldCountTheOtherKeysThatItShows(final int count) {
        final StateProof state = state(count);
        for (final int number : List.of(0, 9_999)) {
            final MapProof proof = MapProof.of(state, key(number), this::frame);
            final String text = new String(proof.toBytes(), ISO_8859_1);
            assertEquals(
                    IntStream.range(0, count)
                            .filter(i -> i != number && text.contains(new String(key(i), UTF_8)))
                            .count(),
                    proof.otherKeys().size());
        }
    }

    @Test
    @Tag("nightly")
    void shouldRefuseOtherBytes() {
        changeBytes(11);
    }

    @Test
    @Tag("long")
    void shouldRefuseAnyOtherByte() {
        changeBytes(1);
    }

    private void changeBytes(final int step) {
        final byte[] key = key(0);
        final byte[] bytes = MapProof.of(state(1), key, this::frame).toBytes();
        assertArrayEquals("changed".getBytes(UTF_8), MapProof.check(bytes).value());
        for (int i = 0; i < bytes.length; i += step) {
            final byte[] changed = bytes.clone();
            changed[i] ^= 1;
            if (i < bytes.length - key.length) {
                assertThrows(IllegalArgumentException.class, () -> MapProof.check(changed), "byte=" + i);
            } else {
                assertNull(MapProof.check(changed).value(), "the map does not contain another key");
            }
            final byte[] shorter = Arrays.copyOf(bytes, i);
            assertThrows(IllegalArgumentException.class, () -> MapProof.check(shorter), "length=" + i);
        }
    }

    @Test
    void shouldRefuseAStateThatNoMajorityHasSigned() {
        final StateProof state = state(1);
        final StateProof unsigned = new StateProof(
                state.first(),
                state.nonce(),
                List.of(),
                state.state(),
                new Certificate(state.certificate().statement(), List.of()));
        final byte[] bytes = MapProof.of(unsigned, key(0), this::frame).toBytes();
        final String message = assertThrows(IllegalArgumentException.class, () -> MapProof.check(bytes))
                .getMessage();
        assertEquals("the members of the ledger have not signed this state", message);
    }

    /** The map has more frames than the reader keeps in memory. */
    @Test
    void shouldScanAllEntriesWithAPrefix() {
        final StateProof state = state(50_000);
        final CertifiedMap map = new CertifiedMap(state.state(), this::frame);
        final List<String> keys = new ArrayList<>();
        assertArrayEquals("value 7".getBytes(UTF_8), map.get(key(7)));
        map.scan("key ".getBytes(UTF_8), (key, value) -> keys.add(new String(key, UTF_8)));
        assertArrayEquals("value 49999".getBytes(UTF_8), map.get(key(49_999)));
        assertEquals(50_000, keys.size());
        for (int i = 0; i < keys.size(); i++) {
            assertArrayEquals(key(i), keys.get(i).getBytes(UTF_8));
        }
        keys.clear();
        map.scan("key 00123".getBytes(UTF_8), (key, value) -> keys.add(new String(value, UTF_8)));
        assertEquals(10, keys.size());
        assertEquals("value 1230", keys.getFirst());
        map.scan("zero".getBytes(UTF_8), (key, value) -> assertTrue(false));
    }

    @Test
    void shouldRefuseManyFramesBeforeItStoresThem() {
        final List<byte[]> frames =
                IntStream.range(1, 100).mapToObj(i -> new byte[] {(byte) i}).toList();
        final byte[] bytes = new MapProof(state(1), key(0), null, frames).toBytes();
        assertEquals(
                "the proof has too many frames",
                assertThrows(IllegalArgumentException.class, () -> MapProof.check(bytes))
                        .getMessage());
    }
}
