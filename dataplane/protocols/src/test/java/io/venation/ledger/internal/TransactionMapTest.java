package io.venation.ledger.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.Kernels;
import io.venation.internal.codec.ledger.TransactionStatus;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.StateMachine;
import io.venation.ledger.internal.TransactionTable.Participant;
import io.venation.node.Certificate;
import io.venation.receipt.Digest;
import io.venation.store.MemoryFrameStore;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class TransactionMapTest {
    private static final Digest PARIS = new Digest(1, 0, 0, 0);
    private static final Digest TOKYO = new Digest(2, 0, 0, 0);
    private static final long DEADLINE_MS = 1_000;
    private static final byte[] KEY = {1};
    private static final byte[] OTHER_KEY = {2};
    private static final byte[] RED = {3};
    private static final byte[] GREEN = {4};

    private final MemoryFrameStore store = new MemoryFrameStore(Kernels.select(), DigestAlgorithm.BLAKE3);
    private final UnsafeBuffer result = new UnsafeBuffer(new byte[StateMachine.RESULT_LIMIT]);
    private TransactionMap map = tokyo();

    private TransactionMap tokyo() {
        return new TransactionMap(store, TOKYO, Set.of(PARIS), Certificate::isValid);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private int put(final byte... command) {
        assertEquals(1, map.apply(0, new UnsafeBuffer(command), 0, command.length, result));
        return result.getByte(0);
    }

    private TransactionStatus apply(final long logTimeMs, final byte... command) {
        final int length = map.apply(logTimeMs, new UnsafeBuffer(command), 0, command.length, result);
        return TransactionResult.parse(Arrays.copyOf(result.byteArray(), length))
                .status();
    }

    /** Returns the plan of a transaction whose home is Paris, with these commands in Tokyo. */
    private static TransactionPlan plan(final int nonce, final byte[]... commands) {
        return new TransactionPlan(
                new Digest(nonce, 0, 0, 0),
                List.of(
                        new TransactionPlan.Part(PARIS, DEADLINE_MS, TransactionPlan.Part.hash(List.of())),
                        new TransactionPlan.Part(TOKYO, DEADLINE_MS, TransactionPlan.Part.hash(List.of(commands)))));
    }

    private static byte[] prepare(final int nonce, final byte[]... commands) {
        final TransactionPlan plan = plan(nonce, commands);
        return TransactionCommand.prepare(plan.id(plan.parts().getLast()), List.of(commands), plan.toBytes())
                .toBytes();
    }

    @Test
    void shouldLockTheKeysOfAPreparedTransaction() {
        put(OrderedMap.put(KEY, RED));
        final byte[] command = prepare(1, OrderedMap.putIfValue(KEY, GREEN, RED), OrderedMap.deleteIfAbsent(OTHER_KEY));
        assertEquals(TransactionStatus.PREPARED, apply(0, command));
        assertEquals(TransactionStatus.PREPARED, apply(0, command), "repeated");
        map.root();
        final TransactionMap restarted = tokyo();
        restarted.open(map.root());
        map = restarted;
        assertEquals(OrderedMap.LOCKED, put(OrderedMap.put(KEY, GREEN)));
        assertEquals(OrderedMap.LOCKED, put(OrderedMap.putIfValue(KEY, RED, GREEN)), "the value may already be green");
        assertEquals(OrderedMap.LOCKED, put(OrderedMap.put(OTHER_KEY, RED)), "only read");
        assertEquals(TransactionStatus.LOCKED, apply(0, prepare(2, OrderedMap.put(KEY, RED))));
        assertArrayEquals(RED, map.get(KEY));
    }

    private static ProvisionalWrite provisional(final long counter, final byte... key) {
        return new ProvisionalWrite(PARIS, VectorClock.EMPTY.with(PARIS, counter), key, GREEN, null);
    }

    @Test
    void shouldMergeNoProvisionalWriteBeforeOneWhoseKeyIsLocked() {
        apply(0, prepare(1, OrderedMap.put(KEY, RED)));
        assertEquals(OrderedMap.LOCKED, put(provisional(1, KEY).toBytes()));
        assertEquals(OrderedMap.CONDITION_FAILED, put(provisional(2, OTHER_KEY).toBytes()));
    }

    /** After a recovery, the map accepts the second write in any case. The first one would be lost. */
    @Test
    void shouldKeepAProvisionalWriteForALockedKeyAfterARecovery() {
        map.onRecovery(0);
        apply(0, prepare(1, OrderedMap.put(KEY, RED)));
        assertEquals(OrderedMap.DONE, put(provisional(1, KEY).toBytes()));
        assertEquals(OrderedMap.DONE, put(provisional(2, OTHER_KEY).toBytes()));
        assertNull(map.get(KEY));
        assertArrayEquals(GREEN, map.get(WriteConflict.of(provisional(1, KEY)).entryKey()));
    }

    @Test
    void shouldNotPrepareAfterARefusalOrTheDeadline() {
        final byte[] command = prepare(1, OrderedMap.putIfValue(KEY, GREEN, RED));
        assertEquals(TransactionStatus.CONDITION_FAILED, apply(0, command));
        put(OrderedMap.put(KEY, RED));
        assertEquals(TransactionStatus.CONDITION_FAILED, apply(DEADLINE_MS, command));
        assertEquals(TransactionStatus.FORGOTTEN, apply(DEADLINE_MS + 1, command));
        assertEquals(TransactionStatus.FORGOTTEN, apply(DEADLINE_MS + 1, prepare(2, OrderedMap.put(KEY, GREEN))));
        assertEquals(OrderedMap.DONE, put(OrderedMap.put(KEY, GREEN)));
    }

    @Test
    void shouldRefuseCommandsThatDoNotFitThePlan() {
        final byte[] put = OrderedMap.put(KEY, RED);
        final TransactionPlan plan = plan(1, put);
        final TransactionId id = plan.id(plan.parts().getLast());
        final byte[] bytes = plan.toBytes();
        final List<TransactionCommand> wrong = List.of(
                TransactionCommand.prepare(id, List.of(OrderedMap.put(KEY, GREEN)), bytes),
                TransactionCommand.prepare(new TransactionId(DEADLINE_MS + 1, id.plan()), List.of(put), bytes),
                TransactionCommand.prepare(id, List.of(put), plan(2, put).toBytes()),
                TransactionCommand.commit(id, List.of(put), List.of(), bytes));
        wrong.forEach(command -> assertEquals(TransactionStatus.REFUSED, apply(0, command.toBytes())));
        assertEquals(TransactionStatus.REFUSED, apply(0, prepare(3, put, put)), "a key twice");
        assertEquals(TransactionStatus.REFUSED, apply(0, prepare(9)), "without a lock, nobody would end it");
        assertEquals(TransactionStatus.REFUSED, apply(0, prepare(3, OrderedMap.put(new byte[1], RED))), "reserved");
        assertEquals(OrderedMap.DONE, put(put));
    }

    /** A home that never answers would lock the key for ever. */
    @Test
    void shouldRefuseAHomeThatIsNoPartner() {
        final byte[] put = OrderedMap.put(KEY, RED);
        final TransactionPlan.Part part = plan(1, put).parts().getLast();
        final TransactionPlan.Part home =
                new TransactionPlan.Part(new Digest(3, 0, 0, 0), DEADLINE_MS, TransactionPlan.Part.hash(List.of()));
        final TransactionPlan plan = new TransactionPlan(PARIS, List.of(home, part));
        final byte[] command = TransactionCommand.prepare(plan.id(part), List.of(put), plan.toBytes())
                .toBytes();
        assertEquals(TransactionStatus.REFUSED, apply(0, command));
        assertEquals(OrderedMap.DONE, put(put));
    }

    /** A hostile client can send any bytes. */
    @Test
    void shouldRefuseDamagedCommands() {
        final SplittableRandom random = new SplittableRandom(19);
        final byte[] valid = prepare(1, OrderedMap.put(KEY, RED));
        for (int i = 0; i < 20_000; i++) {
            final byte[] damaged = Arrays.copyOf(valid, random.nextInt(1, valid.length + 1));
            damaged[0] = (byte) random.nextInt(16, 21);
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            map.apply(0, new UnsafeBuffer(damaged), 0, damaged.length, result);
        }
        assertNotNull(map.root());
    }

    @Test
    void shouldRememberADecisionWhileAnotherLedgerCanHaveLocks() {
        final OrderedMap entries = new OrderedMap(store);
        final TransactionTable table = new TransactionTable(entries);
        final TransactionId id = new TransactionId(DEADLINE_MS, PARIS);
        final TransactionId there = new TransactionId(5 * DEADLINE_MS, PARIS);
        table.end(id, TransactionStatus.COMMITTED, List.of(new Participant(TOKYO, there)));
        table.forget(DEADLINE_MS + 1);
        table.release(TOKYO, there.deadlineMs());
        table.forget(DEADLINE_MS + 1);
        assertEquals(TransactionStatus.COMMITTED, table.get(id).status());
        table.release(TOKYO, there.deadlineMs() + 1);
        table.forget(DEADLINE_MS);
        assertNotNull(table.get(id), "the deadline is not over");
        table.forget(DEADLINE_MS + 1);
        assertNull(table.get(id));
    }
}
