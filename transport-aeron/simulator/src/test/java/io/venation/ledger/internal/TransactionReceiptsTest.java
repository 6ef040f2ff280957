package io.venation.ledger.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.Kernels;
import io.venation.internal.codec.ledger.TransactionStatus;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.EpochProof;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.node.Certificate;
import io.venation.receipt.Digest;
import io.venation.sim.internal.World;
import io.venation.sim.internal.ledger.ModelLedger;
import io.venation.store.MemoryFrameStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A hostile client sends the steps of transactions to two simulated ledgers. Paris is the home. */
final class TransactionReceiptsTest {
    private static final long DEADLINE_MS = Long.MAX_VALUE / 2;
    private static final int STEP_MS = 100;
    private static final int STEP_LIMIT = 2_000;

    /** A ledger with two nodes. The first one is its member. */
    private final class City {
        private final List<Digest> nodes =
                Stream.generate(world::newId).limit(2).toList();
        private final EpochHistory founding = new EpochHistory(nodes.getFirst(), nodes.getFirst(), world::isValid);
        private final Digest id = founding.network();
        /** The certificates of other ledgers whose signatures a member has checked. */
        private final List<Certificate> checked = new ArrayList<>();

        private final ModelLedger ledger = new ModelLedger(
                world,
                (host, store, kernels, others, clusters) -> new LedgerNode(
                        host,
                        founding,
                        store,
                        kernels,
                        mapStore -> new TransactionMap(mapStore, id, Set.of(paris.id), this::isSigned),
                        others,
                        clusters,
                        () -> nodes.stream()
                                .filter(node -> !node.equals(host.self()))
                                .toList()));

        private boolean isSigned(final Certificate certificate) {
            checked.add(certificate);
            return world.isValid(certificate);
        }

        LedgerNode node() {
            return world.protocol(nodes.getFirst(), LedgerNode.class);
        }

        /** Sends commands together. */
        List<Outcome> submitAll(final byte[]... commands) {
            final List<Outcome> outcomes = new ArrayList<>();
            for (final byte[] command : commands) {
                node().submit(new UnsafeBuffer(command), 0, command.length, true, outcomes::add);
            }
            await(() -> outcomes.size() == commands.length);
            outcomes.sort(Comparator.comparingLong(Outcome::height).thenComparing(Outcome::index));
            return outcomes;
        }

        Outcome submit(final TransactionCommand command) {
            return submitAll(command.toBytes()).getFirst();
        }

        TransactionStatus status(final TransactionCommand command) {
            return TransactionResult.parse(submit(command).result()).status();
        }

        byte[] get(final byte... key) {
            final long height = submitAll(new byte[1]).getFirst().height();
            await(() -> node().localState() != null && node().localState().height() >= height);
            return new CertifiedMap(node().localState(), ledger::frame).get(key);
        }

        void meet(final City other) {
            final Stream<byte[]> proofs =
                    other.node().history().proofs().stream().map(EpochProof::toBytes);
            Stream.concat(Stream.of(new byte[0]), proofs)
                    .forEach(proof -> submitAll(
                            new LedgerIntroduction(other.founding.latest(), other.founding.nonce(), proof).toBytes()));
        }
    }

    /** A transaction that puts a key into both ledgers. */
    private final class Transfer {
        private final byte[] key;
        private final List<byte[]> commands;
        private final TransactionPlan plan;

        Transfer(final int number) {
            key = new byte[] {(byte) number};
            commands = List.of(OrderedMap.putIfAbsent(key, key));
            plan = new TransactionPlan(new Digest(number, 0, 0, 0), List.of(part(paris), part(tokyo)));
        }

        private TransactionPlan.Part part(final City city) {
            return new TransactionPlan.Part(city.id, DEADLINE_MS, TransactionPlan.Part.hash(commands));
        }

        TransactionCommand prepare() {
            return TransactionCommand.prepare(plan.id(part(tokyo)), commands, plan.toBytes());
        }

        TransactionCommand commit(final Outcome... prepared) {
            final List<byte[]> receipts =
                    Stream.of(prepared).map(each -> each.receipt().toBytes()).toList();
            return TransactionCommand.commit(plan.id(part(paris)), commands, receipts, plan.toBytes());
        }

        TransactionCommand abort() {
            return TransactionCommand.abort(plan.id(part(paris)));
        }

        TransactionCommand resolve(final Outcome decision) {
            return TransactionCommand.resolve(plan.id(part(tokyo)), decision.receipt());
        }
    }

    private final World world = new World(19, Set.of(), null);
    private final City paris = new City();
    private final City tokyo = new City();

    @BeforeEach
    void start() {
        for (final City city : List.of(paris, tokyo)) {
            city.ledger.restartOnlyAfterCrashes();
            city.nodes.forEach(node -> world.add(node, null, city.ledger::start));
        }
        world.run(STEP_MS);
        paris.meet(tokyo);
        tokyo.meet(paris);
    }

    @AfterEach
    void close() {
        paris.ledger.close();
        tokyo.ledger.close();
    }

    private void await(final BooleanSupplier condition) {
        for (int i = 0; !condition.getAsBoolean(); i++) {
            assertTrue(i < STEP_LIMIT, "the condition is not met");
            world.run(STEP_MS);
        }
    }

    @Test
    void shouldNotCommitWithoutTheReceiptOfASuccessfulPrepare() {
        final Transfer transfer = new Transfer(1);
        assertEquals(TransactionStatus.REFUSED, paris.status(transfer.commit()));
        tokyo.submitAll(OrderedMap.put(transfer.key, new byte[0]));
        assertEquals(TransactionStatus.REFUSED, paris.status(transfer.commit(tokyo.submit(transfer.prepare()))));
        assertNull(paris.get(transfer.key));
    }

    @Test
    void shouldRefuseEachReceiptOfAnotherTransaction() {
        final Transfer committed = new Transfer(1);
        final Transfer aborted = new Transfer(2);
        final List<Outcome> others = new ArrayList<>();
        others.add(tokyo.submit(committed.prepare()));
        others.add(paris.submit(committed.commit(others.getLast())));
        others.add(tokyo.submit(committed.resolve(others.getLast())));
        others.add(tokyo.submit(aborted.prepare()));
        others.add(paris.submit(aborted.abort()));
        others.add(tokyo.submit(aborted.resolve(others.getLast())));
        final Transfer transfer = new Transfer(3);
        final Outcome prepared = tokyo.submit(transfer.prepare());
        for (final Outcome other : others) {
            assertEquals(TransactionStatus.REFUSED, paris.status(transfer.commit(other)));
            assertEquals(TransactionStatus.REFUSED, tokyo.status(transfer.resolve(other)));
        }
        assertEquals(TransactionStatus.REFUSED, tokyo.status(transfer.resolve(prepared)), "no decision");
        assertEquals(
                TransactionStatus.COMMITTED, tokyo.status(transfer.resolve(paris.submit(transfer.commit(prepared)))));
        assertArrayEquals(transfer.key, tokyo.get(transfer.key));
    }

    @Test
    void shouldRefuseAReceiptOfFormerMembers() {
        final Transfer transfer = new Transfer(1);
        final Outcome early = tokyo.submit(transfer.prepare());
        while (tokyo.node().history().latest().number() < 2) {
            tokyo.node().replaceMembers(List.of(tokyo.nodes.getLast()));
            world.run(1_000);
        }
        final Outcome late = tokyo.submit(transfer.prepare());
        assertEquals(TransactionStatus.UNKNOWN_SIGNERS, paris.status(transfer.commit(late)));
        paris.meet(tokyo);
        assertEquals(TransactionStatus.UNKNOWN_SIGNERS, paris.status(transfer.commit(early)));
        assertEquals(TransactionStatus.COMMITTED, paris.status(transfer.commit(late)));
    }

    /** Otherwise Paris would forget its decisions while Tokyo still has their locks. */
    @Test
    void shouldForgetAWrongTimeOfALedgerAfterItsRecovery() {
        try (MemoryFrameStore store = new MemoryFrameStore(Kernels.select(), DigestAlgorithm.BLAKE3)) {
            final OtherLedgers others = new OtherLedgers(new OrderedMap(store), world::isValid);
            final Epoch first = tokyo.founding.latest();
            others.introduce(new LedgerIntroduction(first, tokyo.founding.nonce(), new byte[0]));
            final CommitReceipt prepared =
                    tokyo.submit(new Transfer(1).prepare()).receipt();
            others.accept(prepared, new TransactionResult(TransactionStatus.PREPARED, DEADLINE_MS, DEADLINE_MS, 0));
            assertEquals(DEADLINE_MS, others.earliestMs(tokyo.id));

            tokyo.get(new byte[1]); // waits for a local state
            assertTrue(tokyo.node().recover(List.of(tokyo.nodes.getFirst())));
            await(() -> tokyo.node().history().latest().generation() > 0);
            final EpochProof recovery = tokyo.node().history().proofs().getLast();
            others.introduce(new LedgerIntroduction(first, tokyo.founding.nonce(), recovery.toBytes()));

            assertEquals(recovery.state().logTimeMs(), others.earliestMs(tokyo.id));
        }
    }

    @Test
    void shouldCheckTheSignaturesOfACertificateOnce() {
        Transfer one;
        Transfer other;
        List<Outcome> prepared;
        int number = 0;
        do { // if one receipt is lost, its replacement has a later state
            assertTrue(number < 20, "the receipts never have the same certificate");
            one = new Transfer(++number);
            other = new Transfer(++number);
            prepared = tokyo.submitAll(one.prepare().toBytes(), other.prepare().toBytes());
        } while (!prepared.getFirst()
                .receipt()
                .certificate()
                .equals(prepared.getLast().receipt().certificate()));
        assertEquals(TransactionStatus.COMMITTED, paris.status(one.commit(prepared.getFirst())));
        assertEquals(TransactionStatus.COMMITTED, paris.status(other.commit(prepared.getLast())));
        assertEquals(1, paris.checked.size());
    }

    /** The first recovery names a node that is down, so the second one uses the same state. Tokyo knows only the latest members. */
    @Test
    void shouldEndALockAfterTheHomeWasRecoveredTwice() {
        final Transfer transfer = new Transfer(1);
        final Outcome prepared = tokyo.submit(transfer.prepare());
        paris.submit(transfer.commit(prepared));
        assertArrayEquals(transfer.key, paris.get(transfer.key));
        world.crash(paris.nodes.getLast());
        for (final List<Digest> members : List.of(paris.nodes, List.of(paris.nodes.getFirst()))) {
            assertTrue(paris.node().recover(members));
            await(() -> paris.node().history().latest().generation() > 0
                    && Set.copyOf(members)
                            .equals(Set.copyOf(paris.node().history().latest().members())));
        }
        await(() ->
                paris.node().state().epoch() == paris.node().history().latest().number());
        paris.submitAll(new byte[1]);
        tokyo.meet(paris);
        assertEquals(TransactionStatus.COMMITTED, tokyo.status(transfer.resolve(paris.submit(transfer.abort()))));
    }
}
