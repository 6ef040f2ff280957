package io.venation.ledger.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.cam.internal.StoreCommand;
import io.venation.cam.internal.StoreLedger;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.FrameKernels;
import io.venation.internal.codec.consensus.PositionFieldsEncoder;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.LedgerState;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.StateMachine;
import io.venation.ledger.StateProof;
import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.MemoryFrameStore;
import java.lang.foreign.Arena;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Computes the test vectors of docs/internals/ledger-rules with the real state machines.
 *
 * @param examples receives the name and the parts of each example.
 * @param signer   signs with the key of the founder.
 * @param nonce    of the network. It is also the secret of the upload.
 * @param startMs  time of the first entry of each ledger.
 */
public record LedgerExamples(
        BiConsumer<String, List<byte[]>> examples,
        MemoryFrameStore store,
        FrameKernels kernels,
        Function<Statement, Signature> signer,
        Digest founder,
        Digest nonce,
        long startMs) {
    private static final long CLIENT = 1;
    private static final long STEP_MS = 10;
    private static final long LIFE_MS = 60_000;
    private static final int PASSED_LIMIT = 64;

    /** The only member of a ledger, with its only client. */
    private final class Member {
        private final EpochHistory history;
        private final ReplicatedStateMachine machine;
        private final LogFrame frame = new LogFrame(kernels);
        private final Digest token = new Digest(1, 2, founder.word0(), founder.word1());
        private long last;

        Member(final Epoch first, final Digest random, final Function<Digest, StateMachine> application) {
            history = new EpochHistory(first, random, Certificate::isValid);
            machine = new ReplicatedStateMachine(history, first, store, application.apply(id()), kernels);
        }

        Digest id() {
            return history.network();
        }

        /** Applies an entry, and returns its encoded answer. */
        byte[] apply(final long timeMs, final LogCommand command) {
            final int length = frame.seal(command);
            final byte[] entry = new byte[length];
            frame.entry().getBytes(0, entry);
            final UnsafeBuffer answer = new UnsafeBuffer(new byte[Answer.LENGTH_LIMIT]);
            final int answerLength = machine.apply(timeMs, new UnsafeBuffer(entry), 0, length, founder)
                    .getFirst()
                    .encode(answer, 0);
            machine.endEntry();
            return Arrays.copyOf(answer.byteArray(), answerLength);
        }

        byte[] register() {
            return apply(startMs, new LogCommand.Register(LogCommand.Register.hash(token)));
        }

        /** Applies the next command in an entry of its own, and returns its receipt. */
        CommitReceipt submit(final int step, final byte... command) {
            apply(
                    startMs + step * STEP_MS,
                    new LogCommand.Batch(
                            CLIENT, token, last + 1, last, List.of(new LogCommand.Command(command, true))));
            last++;
            return receipt();
        }

        Certificate certificate() {
            final Statement statement = machine.state().statement(id());
            return new Certificate(statement, List.of(new Certificate.Vote(founder, signer.apply(statement))));
        }

        CommitReceipt receipt() {
            return machine.certify(machine.state(), certificate()).getFirst();
        }

        MapProof prove(final byte... key) {
            return MapProof.of(
                    new StateProof(history.latest(), history.nonce(), List.of(), machine.state(), certificate()),
                    key,
                    LedgerExamples.this::frame);
        }
    }

    /** Passes all examples on. */
    public void make() {
        final Epoch first = Epoch.ofFounder(founder);
        final MapProof definition = addMainLedger(first);
        final Digest random =
                LedgerDefinition.parse(definition.key(), definition.value()).nonce();
        final Member bank = new Member(first, random, id -> transactions(id, Set.of()));
        final Member shop = new Member(first, invented(7), id -> transactions(id, Set.of(bank.id())));
        addTransaction(bank, shop);

        final byte[] proof = new NamedProof(definition, bank.prove(bytes("paid"))).toBytes();
        assertEquals("5", new String(NamedProof.check(proof).value().value(), UTF_8));
        add("named-proof", proof);
        addBlocks();
    }

    private void add(final String name, final byte[]... parts) {
        examples.accept(name, List.of(parts));
    }

    private static byte[] bytes(final String text) {
        return text.getBytes(UTF_8);
    }

    private static Digest invented(final int number) {
        return new Digest(number, 0, 0, 0);
    }

    private byte[] frame(final Digest digest) {
        try (Arena arena = Arena.ofConfined()) {
            final long address =
                    arena.allocate(ReceiptLayout.DIGEST_LENGTH, Long.BYTES).address();
            digest.write(address);
            final byte[] frame = new byte[LatticeFrame.LENGTH];
            OffHeap.get(store.get(address), frame, 0, frame.length);
            return frame;
        }
    }

    private StateMachine transactions(final Digest ledger, final Set<Digest> homes) {
        return new TransactionMap(store, ledger, homes, Certificate::isValid);
    }

    /** Returns the proof of the named ledger that the last command creates. */
    private MapProof addMainLedger(final Epoch first) {
        final Member main = new Member(first, nonce, id -> new StoreLedger(store, id, founder));
        final byte[] registered = main.register();
        add("register", main.frame.payload(), registered, main.machine.state().toBytes());

        final Signature signature = signer.apply(LedgerCreation.statement(main.id(), "bank", first));
        final List<LogCommand.Command> commands = List.of(
                new LogCommand.Command(OrderedMap.put(bytes("colour"), bytes("green")), true),
                new LogCommand.Command(OrderedMap.putIfAbsent(bytes("colour"), bytes("red")), false),
                new LogCommand.Command(StoreCommand.open(nonce).toBytes(), false),
                new LogCommand.Command(new LedgerCreation("bank", first, signature).toBytes(), false));
        final byte[] answer = main.apply(startMs + 1, new LogCommand.Batch(CLIENT, main.token, 1, 0, commands));
        add("batch", main.frame.payload(), answer);

        main.machine.tick(main.machine.tickMs());
        add("main-state", main.machine.state().toBytes());
        add("commit-receipt", main.receipt().toBytes());

        final MapProof proof = main.prove(LedgerDefinition.key("bank"));
        add("state-proof", proof.state().toBytes());
        add("map-proof", proof.toBytes());
        return proof;
    }

    private void addTransaction(final Member bank, final Member shop) {
        final List<byte[]> payment = List.of(OrderedMap.put(bytes("paid"), bytes("5")));
        final List<byte[]> sale = List.of(OrderedMap.putIfAbsent(bytes("sold"), bytes("pen")));
        final TransactionPlan plan = new TransactionPlan(
                invented(8),
                List.of(
                        new TransactionPlan.Part(bank.id(), startMs + LIFE_MS, TransactionPlan.Part.hash(payment)),
                        new TransactionPlan.Part(shop.id(), startMs + LIFE_MS, TransactionPlan.Part.hash(sale))));
        final TransactionId id = plan.id(plan.parts().getFirst()); // both deadlines are equal
        bank.register();
        shop.register();

        final CommitReceipt introduced = bank.submit(1, introduction(shop));
        shop.submit(1, introduction(bank));
        final CommitReceipt prepared = shop.submit(
                2, TransactionCommand.prepare(id, sale, plan.toBytes()).toBytes());
        final CommitReceipt committed = bank.submit(
                3,
                TransactionCommand.commit(id, payment, List.of(prepared.toBytes()), plan.toBytes())
                        .toBytes());
        final CommitReceipt resolved =
                shop.submit(4, TransactionCommand.resolve(id, committed).toBytes());

        add("introduction", introduced.applied().command(), introduced.applied().result());
        add("prepare", prepared.applied().command(), prepared.applied().result());
        add(
                "transaction-states",
                prepared.state().toBytes(),
                committed.state().toBytes(),
                resolved.state().toBytes());
    }

    private static byte[] introduction(final Member other) {
        return new LedgerIntroduction(other.history.latest(), other.history.nonce(), new byte[0]).toBytes();
    }

    /** Applies one block with two entries, and then blocks without entries until the member makes a state. */
    private void addBlocks() {
        final Epoch first =
                new Epoch(1, 0, List.of(founder, invented(1), invented(2), invented(3)), Epoch.Trust.NOBODY);
        final Member member = new Member(first, invented(9), id -> transactions(id, Set.of()));
        final Epoch next = new Epoch(2, 1, List.of(founder));
        member.register();
        member.apply(
                startMs,
                new LogCommand.Candidate(
                        next, startMs, signer.apply(next.statement(member.id(), Statement.Kind.CANDIDATE, startMs))));
        for (int round = 1; round <= 1 + PASSED_LIMIT; round++) {
            final UnsafeBuffer position = new UnsafeBuffer(new byte[PositionFieldsEncoder.ENCODED_LENGTH]);
            final PositionFieldsEncoder fields = new PositionFieldsEncoder().wrap(position, 0);
            NodeTypes.put(fields.round(round).timeMs(startMs).block(), invented(round));
            member.machine.endBlock(position.byteArray());
        }
        final LedgerState state = member.machine.state();
        add("block-state", state.toBytes(), frame(state.stateRoot()));
    }
}
