package io.venation.ledger.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.LedgerState;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.StateProof;
import io.venation.ledger.TestMember;
import io.venation.node.Certificate;
import io.venation.node.Statement;
import io.venation.receipt.Digest;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class LedgerCreationTest {
    private static final Digest NETWORK = new Digest(7, 0, 0, 0);

    private final List<TestMember> nodes =
            IntStream.range(0, 5).mapToObj(TestMember::new).toList();
    private final OrderedMap map = new OrderedMap(nodes.getFirst().store, true);
    private final Epoch first = epoch(3, Epoch.Trust.MEMBERS);
    private Epoch current = epoch(1, Epoch.Trust.MEMBERS);

    @AfterEach
    void close() {
        nodes.forEach(TestMember::close);
    }

    private Epoch epoch(final int size, final Epoch.Trust trust) {
        return new Epoch(1, 0, nodes.stream().limit(size).map(node -> node.id).toList(), trust);
    }

    private byte[] command(final int signer, final Digest network, final String name, final Epoch epoch) {
        return new LedgerCreation(
                        name,
                        epoch,
                        nodes.get(signer)
                                .sign(LedgerCreation.statement(network, name, epoch))
                                .signature())
                .toBytes();
    }

    private int apply(final byte... command) {
        return LedgerCreation.apply(map, NETWORK, current, 0, new UnsafeBuffer(command));
    }

    private int create(final int signer, final String name, final Epoch epoch) {
        return apply(command(signer, NETWORK, name, epoch));
    }

    private LedgerDefinition definition(final String name) {
        return LedgerDefinition.parse(LedgerDefinition.key(name), map.get(LedgerDefinition.key(name)));
    }

    @Test
    void shouldNeverChangeADefinition() {
        assertEquals(LedgerCreation.CREATED, create(0, "paris", first));
        final LedgerDefinition paris = definition("paris");
        assertEquals(LedgerCreation.CREATED, create(0, "paris", first), "repeated");
        assertEquals(LedgerCreation.NAME_IN_USE, create(0, "paris", current));
        assertEquals(
                OrderedMap.RESERVED,
                map.check(map.decode(new UnsafeBuffer(OrderedMap.delete(LedgerDefinition.key("paris"))))));
        assertEquals(LedgerCreation.CREATED, create(0, "lima", first));
        assertEquals(paris, definition("paris"));
        assertEquals(List.of(paris.id()), definition("lima").earlier());
        assertNotEquals(paris.id(), definition("lima").id());
    }

    @Test
    void shouldNeedTheSignatureOfAMember() {
        assertEquals(LedgerCreation.REFUSED, create(1, "paris", first));
        assertEquals(LedgerCreation.REFUSED, apply(command(0, new Digest(8, 0, 0, 0), "paris", first)));
        assertNull(map.get(LedgerDefinition.key("paris")));
    }

    @Test
    void shouldNeedThreeOfFourStrangers() {
        current = epoch(4, Epoch.Trust.NOBODY);
        assertEquals(2, create(0, "paris", first));
        assertEquals(2, create(0, "paris", first), "the same signer");
        assertEquals(2, create(1, "paris", current), "other members");
        assertEquals(LedgerCreation.REFUSED, create(4, "paris", first));
        assertEquals(1, create(2, "paris", first));
        assertNull(map.get(LedgerDefinition.key("paris")));
        assertEquals(LedgerCreation.CREATED, create(1, "paris", first));
        assertEquals(1, map.scan(new byte[0], 10).size(), "the signatures are removed");
    }

    /** The last definition is the longest entry. */
    @Test
    void shouldLimitTheNumberOfLedgers() {
        final Epoch largest = new Epoch(
                1,
                0,
                IntStream.range(0, Epoch.STRANGER_LIMIT)
                        .mapToObj(i -> new Digest(i, 0, 0, 0))
                        .toList(),
                Epoch.Trust.NOBODY);
        for (int i = LedgerDefinition.COUNT_LIMIT; i > 0; i--) {
            assertEquals(LedgerCreation.CREATED, create(0, "n" + i, largest));
        }
        assertEquals(LedgerDefinition.COUNT_LIMIT, definition("n1").number());
        assertEquals(LedgerCreation.TOO_MANY, create(0, "more", first));
    }

    @Test
    void shouldRefuseDamagedCommands() {
        final SplittableRandom random = new SplittableRandom(19);
        final byte[] valid = command(0, NETWORK, "paris", first);
        for (int i = 1; i < valid.length; i++) {
            final byte[] damaged = valid.clone();
            damaged[i] ^= (byte) random.nextInt(1, 256);
            assertEquals(LedgerCreation.REFUSED, apply(damaged), "byte " + i);
            assertEquals(LedgerCreation.REFUSED, apply(Arrays.copyOf(valid, i)), "length " + i);
        }
    }

    /** Otherwise the first member alone could sign any state. */
    @Test
    void shouldNeedAMajorityOfTheFirstMembersInAProof() {
        final TestMember member = nodes.getFirst();
        final EpochHistory history = new EpochHistory(first, TestMember.NONCE, Certificate::isValid);
        member.begin(history, first);
        member.answer(0, TestMember.REGISTER);
        member.machine.tick(10_000);
        final LedgerState state = member.machine.state();
        final Statement statement = state.statement(history.network());
        final Certificate alone = new Certificate(statement, List.of(member.sign(statement)));
        final Certificate majority = new Certificate(
                statement, List.of(member.sign(statement), nodes.get(1).sign(statement)));

        final byte[] bytes = new StateProof(first, TestMember.NONCE, List.of(), state, majority).toBytes();

        assertEquals(history.network(), StateProof.parse(bytes).check().network());
        assertArrayEquals(bytes, StateProof.parse(bytes).toBytes());
        for (final Epoch claimed : List.of(first, Epoch.ofFounder(member.id))) {
            final byte[] forged = new StateProof(claimed, TestMember.NONCE, List.of(), state, alone).toBytes();
            assertThrows(
                    IllegalArgumentException.class,
                    () -> StateProof.parse(forged).check());
        }
    }
}
