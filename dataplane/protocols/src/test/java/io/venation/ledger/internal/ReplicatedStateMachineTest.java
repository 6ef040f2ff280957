package io.venation.ledger.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.DigestAlgorithm;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.LedgerState;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.ledger.StateMachine;
import io.venation.ledger.TestMember;
import io.venation.ledger.internal.Answer.Code;
import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.replica.FetchListener;
import io.venation.replica.internal.ReplicaFetch;
import io.venation.seal.internal.FrameSealer;
import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ReplicatedStateMachineTest {
    private static final byte[] KEY = bytes("colour");
    private static final byte[] RED = bytes("red");
    private static final byte[] GREEN = bytes("green");
    private static final long TIME_MS = 1_000_000;

    private final TestMember member = TestMember.founder();
    private final Digest network = member.history().network();
    private final long client = member.answer(TIME_MS, TestMember.REGISTER).client();

    private static byte[] bytes(final String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static int result(final Answer answer, final int index) {
        return answer.outcomes().get(index).result()[0];
    }

    @AfterEach
    void close() {
        member.close();
    }

    @Test
    void shouldApplyARepeatedCommandOnce() {
        final byte[] command = OrderedMap.putIfAbsent(KEY, RED);
        final Answer first = member.answer(TIME_MS, client, 1, 0, command);
        assertEquals(OrderedMap.DONE, result(first, 0));
        final Answer again = member.answer(TIME_MS, client, 1, 0, command, OrderedMap.putIfAbsent(KEY, GREEN));
        assertEquals(
                first.outcomes().getFirst().height(),
                again.outcomes().getFirst().height());
        assertEquals(OrderedMap.DONE, result(again, 0));
        assertEquals(OrderedMap.CONDITION_FAILED, result(again, 1));
        assertEquals(1, again.outcomes().get(1).index());
        assertArrayEquals(RED, member.map.get(KEY));
    }

    @Test
    void shouldRefuseAGapAnUnknownClientAndAnotherCommandWithAUsedNumber() {
        final byte[] command = OrderedMap.put(KEY, RED);
        final long height = member.machine.height();
        assertEquals(
                Code.OUT_OF_ORDER, member.answer(TIME_MS, client, 2, 0, command).code());
        assertEquals(
                Code.OUT_OF_ORDER, member.answer(TIME_MS, client, 0, 0, command).code());
        assertEquals(
                Code.OUT_OF_ORDER, member.answer(TIME_MS, client, 1, 1, command).code());
        assertEquals(
                Code.UNKNOWN_CLIENT,
                member.answer(TIME_MS, client + 1, 1, 0, command).code());
        assertEquals(height, member.machine.height());
        assertNull(member.map.get(KEY));
        member.answer(TIME_MS, client, 1, 0, command);
        final Answer other = member.answer(TIME_MS, client, 1, 0, OrderedMap.put(KEY, GREEN), command);
        assertEquals(Code.OUT_OF_ORDER, other.code());
        assertEquals(height + 1, member.machine.height());
        assertArrayEquals(RED, member.map.get(KEY));
    }

    /** The ids are heights, so everybody knows them. */
    @Test
    void shouldRefuseTheIdOfAnotherClient() {
        final List<LogCommand.Command> commands = List.of(new LogCommand.Command(OrderedMap.put(KEY, RED), false));
        final LogCommand stolen = new LogCommand.Batch(client, new Digest(1, 1, 1, 1), 1, 0, commands);
        final Answer refusal = member.answer(TIME_MS, stolen);
        assertEquals(Code.UNKNOWN_CLIENT, refusal.code());
        assertEquals(0, refusal.client()); // otherwise the real client would believe that it has expired
        assertNull(member.map.get(KEY));
    }

    @Test
    void shouldIgnoreCommandsWhoseResultsTheClientHas() {
        final byte[] command = OrderedMap.put(KEY, RED);
        member.answer(TIME_MS, client, 1, 0, command, command);
        member.answer(TIME_MS, client, 3, 2, OrderedMap.delete(KEY));
        final long height = member.machine.height();
        assertEquals(List.of(), member.apply(TIME_MS, TestMember.batch(client, 1, 0, false, command, command)));
        assertEquals(height, member.machine.height());
        final Answer late = member.answer(TIME_MS, client, 2, 0, command, OrderedMap.delete(KEY));
        assertEquals(3, late.first());
        assertNull(member.map.get(KEY));
    }

    @Test
    void shouldLimitTheResultsOfAClient() {
        final byte[][] commands = new byte[100][0];
        for (int i = 0; i < ClientTable.RESULT_COUNT / 100; i++) {
            assertEquals(
                    Code.APPLIED,
                    member.answer(TIME_MS, client, 1 + 100L * i, 0, commands).code());
        }
        final long next = 1 + ClientTable.RESULT_COUNT / 100 * 100L;
        assertEquals(
                Code.OUT_OF_ORDER,
                member.answer(TIME_MS, client, next, 0, commands).code());
        assertEquals(
                Code.APPLIED,
                member.answer(TIME_MS, client, next, 100, commands).code());
    }

    @Test
    void shouldExpireAClientAfterADay() {
        final byte[] command = OrderedMap.put(KEY, RED);
        final long other = member.answer(TIME_MS, TestMember.REGISTER).client();
        final long dayMs = ClientTable.LIFE_MS;
        assertEquals(
                Code.APPLIED,
                member.answer(TIME_MS + dayMs, client, 1, 0, command).code());
        assertEquals(
                Code.UNKNOWN_CLIENT,
                member.answer(TIME_MS + dayMs + 1, other, 1, 0, command).code());
        assertEquals(
                Code.APPLIED,
                member.answer(TIME_MS - dayMs, client, 2, 1, command).code());
        member.machine.tick(TIME_MS);
        assertEquals(TIME_MS + dayMs + 1, member.machine.state().logTimeMs());
    }

    @Test
    void shouldMakeAStateAfterASecondOrForAReceipt() {
        final byte[] command = OrderedMap.put(KEY, RED);
        final LedgerState first = member.machine.state();
        assertEquals(1, first.height());
        assertEquals(Long.MAX_VALUE, member.machine.tickMs());
        member.answer(TIME_MS + 999, client, 1, 0, command);
        assertSame(first, member.machine.state());
        assertEquals(TIME_MS + 1_000, member.machine.tickMs());
        member.machine.tick(TIME_MS + 1_000);
        assertEquals(2, member.machine.state().height());
        member.answer(TIME_MS + 1_002, TestMember.batch(client, 2, 0, true, command));
        assertEquals(TIME_MS + 1_003, member.machine.tickMs());
        member.answer(TIME_MS + 1_003, client, 3, 0, command);
        assertEquals(4, member.machine.state().height());
        member.answer(TIME_MS + 900, client, 4, 0, command); // another leader
        assertEquals(5, member.machine.state().height());
    }

    @Test
    void shouldMakeSmallStatesBeforeAHandOver() {
        final byte[] command = OrderedMap.put(KEY, RED);
        member.answer(TIME_MS + 1_000, member.candidate(1, member.id));
        member.answer(TIME_MS + 1_001, client, 1, 0, command);
        assertEquals(TIME_MS + 1_100, member.machine.tickMs());
        for (int number = 2; number <= 257; number++) {
            member.answer(TIME_MS + 1_002, client, number, number - 1, command);
        }
        assertEquals(TIME_MS + 2_000, member.machine.tickMs(), "under heavy load");
        member.machine.tick(TIME_MS + 21_000);
        member.answer(TIME_MS + 21_001, client, 258, 257, command);
        assertEquals(TIME_MS + 22_000, member.machine.tickMs(), "the attempt has failed");
    }

    @Test
    void shouldRefuseADamagedEntry() {
        final int length = member.frame.seal(TestMember.batch(client, 1, 0, false, OrderedMap.put(KEY, RED)));
        final UnsafeBuffer entry = new UnsafeBuffer(new byte[length + 3]);
        entry.putBytes(3, member.frame.entry(), 0, length);
        final long height = member.machine.height();
        for (int index = 3; index < length + 3; index++) {
            entry.putByte(index, (byte) (entry.getByte(index) ^ 4));
            assertEquals(
                    Code.DAMAGED,
                    member.apply(TIME_MS, entry, 3, length).getFirst().code());
            entry.putByte(index, (byte) (entry.getByte(index) ^ 4));
        }
        for (int shorter = 0; shorter < length; shorter++) {
            assertEquals(
                    Code.DAMAGED,
                    member.apply(TIME_MS, entry, 3, shorter).getFirst().code());
        }
        assertEquals(height, member.machine.height());
        assertEquals(
                Code.APPLIED, member.apply(TIME_MS, entry, 3, length).getFirst().code());
        assertTrue(length < ReceiptLayout.LENGTH + 100);
    }

    @Test
    void shouldSplitLongAnswers() {
        final StateMachine echo = new StateMachine() {
            @Override
            public int apply(
                    final long logTimeMs,
                    final DirectBuffer command,
                    final int offset,
                    final int length,
                    final MutableDirectBuffer result) {
                result.putByte(RESULT_LIMIT - 1, command.getByte(offset));
                return RESULT_LIMIT;
            }

            @Override
            public Digest root() {
                return member.map.root();
            }

            @Override
            public void open(final Digest root) {
                member.map.open(root);
            }
        };
        member.machine = new ReplicatedStateMachine(
                member.history(), member.history().latest(), member.store, echo, member.kernels);
        final long id = member.answer(TIME_MS, TestMember.REGISTER).client();
        final byte[][] commands = new byte[30][1];
        for (int i = 0; i < commands.length; i++) {
            commands[i][0] = (byte) i;
        }
        long next = 1;
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[Answer.LENGTH_LIMIT]);
        for (final Answer answer : member.apply(TIME_MS, TestMember.batch(id, 1, 0, false, commands))) {
            assertEquals(next, answer.first());
            final Answer decoded = Answer.decode(buffer, 0, answer.encode(buffer, 0));
            for (final Outcome outcome : decoded.outcomes()) {
                assertEquals(next++ - 1, outcome.result()[StateMachine.RESULT_LIMIT - 1]);
            }
        }
        assertEquals(31, next);
    }

    /** Lets the member end its epoch, and returns the hand-over receipt. */
    private CommitReceipt handOver(final long attempt, final Digest... members) {
        final Answer planned = member.answer(TIME_MS, member.candidate(attempt, members));
        assertEquals(
                new Epoch(2, attempt, List.of(members)),
                Epoch.parse(planned.outcomes().getFirst().result()));
        assertEquals(
                Code.APPLIED,
                member.answer(TIME_MS, member.close(attempt, members)).code());
        return member.certify(network).getLast();
    }

    /** The receipt contains the payload. The next epoch could never begin, because the receipt would not fit into its first frame. */
    @Test
    void shouldRefuseAPaddedClose() {
        member.answer(TIME_MS, member.candidate(1, member.id));
        member.frame.seal(member.close(1, member.id));
        assertEquals(112, member.frame.payload().length);
        try (Arena arena = Arena.ofConfined()) {
            final long address = arena.allocate(SealedFrameLayout.LENGTH, 64).address();
            final UnsafeBuffer padded = new UnsafeBuffer(address, SealedFrameLayout.LENGTH);
            padded.putBytes(SealedFrameLayout.FRAME_OFFSET, member.frame.payload());
            new FrameSealer(member.kernels, Suite.DEFAULT, false)
                    .seal(address, SealedFrameLayout.LENGTH, 1, 0, new int[] {LatticeFrame.LENGTH});
            final List<Answer> answers = member.apply(
                    TIME_MS, padded, SealedFrameLayout.RECEIPT_OFFSET, ReceiptLayout.LENGTH + LatticeFrame.LENGTH);
            assertEquals(Code.DAMAGED, answers.getFirst().code());
        }
        assertEquals(
                Code.APPLIED, member.answer(TIME_MS, member.close(1, member.id)).code());
    }

    @Test
    void shouldContinueWithOtherMembers() {
        final byte[] command = OrderedMap.putIfAbsent(KEY, RED);
        final Answer before = member.answer(TIME_MS, client, 1, 0, command);
        final long height = member.machine.height();
        try (TestMember next = new TestMember(2)) {
            final CommitReceipt handOver = handOver(1, next.id);
            assertEquals(
                    Code.CLOSED, member.answer(TIME_MS, client, 2, 0, command).code());
            final EpochHistory history = member.history().with(handOver);
            assertEquals(List.of(next.id), history.latest().members());
            next.begin(history, history.latest());
            assertEquals(
                    Code.NOT_STARTED,
                    next.answer(TIME_MS, client, 2, 0, command).code());
            assertEquals(
                    Code.STATE_MISSING,
                    next.answer(TIME_MS, new LogCommand.Start(handOver)).code());
            assertEquals(handOver.state().stateRoot(), next.machine.missingState());
            new ReplicaFetch(
                            next.store, next.kernels, DigestAlgorithm.BLAKE3, List.of(member.store), FetchListener.NONE)
                    .fetch(handOver.state().stateRoot());
            assertEquals(
                    Code.APPLIED,
                    next.answer(TIME_MS, new LogCommand.Start(handOver)).code());
            assertEquals(height + 3, next.machine.height()); // Candidate, Close, Start
            assertEquals(2, next.machine.state().epoch());
            final Answer repeated = next.answer(TIME_MS, client, 1, 0, command, command);
            assertEquals(
                    before.outcomes().getFirst().height(),
                    repeated.outcomes().getFirst().height());
            assertEquals(OrderedMap.DONE, result(repeated, 0));
            assertEquals(OrderedMap.CONDITION_FAILED, result(repeated, 1));
            assertArrayEquals(RED, next.map.get(KEY));

            next.machine.tick(TIME_MS + 1_000);
            final List<CommitReceipt> receipts = next.certify(network);
            assertEquals(List.of(), receipts);
            next.answer(TIME_MS + 2_000, TestMember.batch(client, 3, 2, true, command));
            assertTrue(history.isValid(next.certify(network).getFirst()));
        }
    }

    /** Otherwise the founder could choose the state with which any later epoch begins. */
    @Test
    void shouldNotBeginAnEpochWithAReceiptOfEarlierMembers() {
        final FounderReceipts forged = new FounderReceipts(network, member::sign);
        final EpochHistory history = member.history().with(handOver(1, new Digest(9, 9, 9, 9)));
        final Epoch third = new Epoch(3, 1, List.of(member.id));
        assertTrue(history.isValid(forged.handOver(third)));
        member.begin(history, third);
        assertEquals(
                Code.OUT_OF_ORDER,
                member.answer(TIME_MS, new LogCommand.Start(forged.handOver(third)))
                        .code());
    }

    @Test
    void shouldBeginAnEpochOnlyWithItsOwnReceipt() {
        member.answer(TIME_MS, member.candidate(1, member.id));
        final CommitReceipt handOver = handOver(2, member.id);
        assertEquals(2, member.history().with(handOver).latest().attempt());
        member.begin(member.history(), new Epoch(2, 1, List.of(member.id)));
        assertEquals(
                Code.OUT_OF_ORDER,
                member.answer(TIME_MS, new LogCommand.Start(handOver)).code());
        member.begin(member.history(), new Epoch(2, 2, List.of(member.id)));
        final CommitReceipt unsigned = new CommitReceipt(
                handOver.applied(),
                handOver.commandProof(),
                handOver.commandsRoot(),
                handOver.frameReceipt(),
                handOver.frameProof(),
                handOver.state(),
                new Certificate(handOver.certificate().statement(), List.of()));
        assertEquals(
                Code.OUT_OF_ORDER,
                member.answer(TIME_MS, new LogCommand.Start(unsigned)).code());
        assertEquals(
                Code.APPLIED,
                member.answer(TIME_MS, new LogCommand.Start(handOver)).code());
        assertEquals(
                Code.OUT_OF_ORDER,
                member.answer(TIME_MS, new LogCommand.Start(handOver)).code());
    }

    /** Otherwise a node could repeat an old command, for example to bring back the members of that time. */
    @Test
    void shouldAcceptEachAttemptOnce() {
        final LogCommand first = member.candidate(1, member.id);
        assertEquals(Code.APPLIED, member.answer(TIME_MS, first).code());
        final long height = member.machine.height();
        final Answer repeated = member.answer(TIME_MS, first);
        assertEquals(Code.OUT_OF_ORDER, repeated.code());
        assertEquals(2, repeated.first()); // the next attempt
        assertEquals(height, member.machine.height());
        assertEquals(
                Code.APPLIED,
                member.answer(TIME_MS, member.candidate(2, member.id)).code());
        assertEquals(
                Code.OUT_OF_ORDER,
                member.answer(TIME_MS, member.close(1, member.id)).code());
        assertFalse(member.machine.isClosed());
        assertEquals(
                Code.APPLIED, member.answer(TIME_MS, member.close(2, member.id)).code());
        assertTrue(member.machine.isClosed());
    }

    /** Any node of the network can send commands to the cluster. */
    @Test
    void shouldLetOnlyMembersChangeTheMembers() {
        final long height = member.machine.height();
        try (TestMember stranger = new TestMember(2)) {
            stranger.begin(member.history(), member.history().latest());
            final Epoch next = new Epoch(2, 1, List.of(stranger.id));
            final Signature own = stranger.sign(next.statement(network, Statement.Kind.CANDIDATE, 0))
                    .signature();
            final Signature real = member.sign(
                            new Epoch(2, 1, List.of(member.id)).statement(network, Statement.Kind.CANDIDATE, 0))
                    .signature();
            for (final Signature wrong :
                    List.of(own, real, new Signature(real.publicKey(), own.first(), own.second()), Signature.NONE)) {
                assertEquals(
                        Code.DAMAGED,
                        member.answer(TIME_MS, new LogCommand.Candidate(next, 0, wrong))
                                .code());
            }
            assertEquals(height, member.machine.height());
            member.answer(TIME_MS, member.candidate(1, member.id));
            for (final LogCommand wrong : List.of(stranger.close(1, member.id), new LogCommand.Close(1, real))) {
                assertEquals(Code.DAMAGED, member.answer(TIME_MS, wrong).code());
            }
            assertFalse(member.machine.isClosed());
        }
    }

    @Test
    void shouldStopIfTheMajorityHasAnotherState() {
        final LedgerState own = member.machine.state();
        final LedgerState other = new LedgerState(1, 1, own.height(), own.stateRoot(), own.stateRoot(), 0);
        final Statement statement = other.statement(network);
        final Certificate certificate = new Certificate(statement, List.of(member.sign(statement)));
        final String message = assertThrows(
                        IllegalStateException.class, () -> member.machine.certify(other, certificate))
                .getMessage();
        assertTrue(message.startsWith("height=1: this member has another state than the majority."), message);
        assertTrue(message.contains("are " + own.logRoot() + " and " + own.stateRoot()), message);
        assertTrue(message.contains("majority " + other.logRoot() + " and " + other.stateRoot()), message);
        assertTrue(message.endsWith("equal at height 0"), message);
    }

    /** Followers fetch certified states, so the store keeps the last two. */
    @Test
    void shouldPinTheLatestStates() {
        for (int i = 1; i <= 5; i++) {
            member.answer(TIME_MS + i * 1_000, client, i, i - 1, OrderedMap.put(KEY, new byte[] {(byte) i}));
            assertEquals(Math.min(i + 1, 3), member.store.roots().size());
            member.certify(network);
        }
        assertEquals(2, member.store.roots().size());
    }
}
