package io.venation.ledger;

import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.ledger.internal.Answer;
import io.venation.ledger.internal.LogCommand;
import io.venation.ledger.internal.LogFrame;
import io.venation.ledger.internal.ReplicatedStateMachine;
import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.receipt.Digest;
import io.venation.store.LocalStore;
import io.venation.store.MemoryFrameStore;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.DirectBuffer;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** A member with a real key, a store, and a machine with an {@link OrderedMap}. */
public final class TestMember implements AutoCloseable {
    public static final Digest NONCE = new Digest(1, 2, 3, 4);
    private static final Digest TOKEN = new Digest(5, 6, 7, 8);
    public static final LogCommand REGISTER = new LogCommand.Register(LogCommand.Register.hash(TOKEN));

    public final FrameKernels kernels = Kernels.select();
    public final LocalStore store;
    public final LogFrame frame = new LogFrame(kernels);
    public final Digest id;
    private final byte[] secretKey = new byte[Ed25519.SECRET_KEY_SIZE];
    private final byte[] publicKey = new byte[Ed25519.PUBLIC_KEY_SIZE];
    /** Id of the network whose ledger this member keeps. */
    private Digest network;

    private long epoch;

    public OrderedMap map;
    public ReplicatedStateMachine machine;

    public TestMember(final long seed) {
        this(seed, new MemoryFrameStore(Kernels.select(), DigestAlgorithm.BLAKE3));
    }

    public TestMember(final long seed, final LocalStore store) {
        this.store = store;
        new SplittableRandom(seed).nextBytes(secretKey);
        Ed25519.generatePublicKey(secretKey, 0, publicKey, 0);
        id = Digest.of(publicKey);
    }

    /** Starts the first epoch, with this member alone. */
    public static TestMember founder() {
        final TestMember member = new TestMember(1);
        member.found();
        return member;
    }

    public void found() {
        begin(history(), history().latest());
    }

    public EpochHistory history() {
        return new EpochHistory(id, NONCE, Certificate::isValid);
    }

    public void begin(final EpochHistory history, final Epoch epoch) {
        network = history.network();
        this.epoch = epoch.number();
        map = new OrderedMap(store);
        machine = new ReplicatedStateMachine(history, epoch, store, map, kernels);
    }

    public List<Answer> apply(final long timeMs, final LogCommand command) {
        final int length = frame.seal(command);
        return apply(timeMs, frame.entry(), 0, length);
    }

    public List<Answer> apply(final long timeMs, final DirectBuffer entry, final int offset, final int length) {
        final List<Answer> answers = machine.apply(timeMs, entry, offset, length, null);
        machine.endEntry();
        return answers;
    }

    public Answer answer(final long timeMs, final LogCommand command) {
        return apply(timeMs, command).getFirst();
    }

    /** Applies commands without receipts, and returns the first answer. */
    public Answer answer(
            final long timeMs, final long client, final long first, final long answered, final byte[]... commands) {
        return answer(timeMs, batch(client, first, answered, false, commands));
    }

    public static LogCommand batch(
            final long client,
            final long first,
            final long answered,
            final boolean withReceipt,
            final byte[]... commands) {
        return new LogCommand.Batch(
                client,
                TOKEN,
                first,
                answered,
                List.of(commands).stream()
                        .map(command -> new LogCommand.Command(command, withReceipt))
                        .toList());
    }

    /** Returns a signed command that plans the next epoch. */
    public LogCommand candidate(final long attempt, final Digest... members) {
        final Epoch next = new Epoch(epoch + 1, attempt, List.of(members));
        return new LogCommand.Candidate(next, 0, sign(next, Statement.Kind.CANDIDATE));
    }

    /** Returns a signed command that ends the epoch. */
    public LogCommand close(final long attempt, final Digest... members) {
        return new LogCommand.Close(
                attempt, sign(new Epoch(epoch + 1, attempt, List.of(members)), Statement.Kind.CLOSE));
    }

    /** Ends the epoch, and begins the next one with another member or this one. Both use the same store. */
    public EpochHistory handOver(final EpochHistory history, final TestMember next) {
        answer(0, candidate(1, next.id));
        answer(0, close(1, next.id));
        final EpochHistory later = history.with(certify(network).getLast());
        next.begin(later, later.latest());
        next.answer(0, new LogCommand.Start(later.proofs().getLast()));
        return later;
    }

    private Signature sign(final Epoch next, final Statement.Kind kind) {
        return sign(next.statement(network, kind, 0)).signature();
    }

    public Certificate.Vote sign(final Statement statement) {
        final byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
        final byte[] signed = statement.toBytes();
        Ed25519.sign(secretKey, 0, signed, 0, signed.length, signature, 0);
        return new Certificate.Vote(
                id, new Signature(Digest.read(publicKey, 0), Digest.read(signature, 0), Digest.read(signature, 32)));
    }

    /** Signs the latest state of this member, and returns the receipts. */
    public List<CommitReceipt> certify(final Digest network) {
        final Statement statement = machine.state().statement(network);
        return machine.certify(machine.state(), new Certificate(statement, List.of(sign(statement))));
    }

    @Override
    public void close() {
        store.close();
    }
}
