package io.venation.ledger.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.Ledger;
import io.venation.ledger.LedgerState;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.ledger.Recovery;
import io.venation.ledger.StateMachine;
import io.venation.ledger.TestMember;
import io.venation.node.Certificate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Connects a client to a member, and loses frames and answers. */
final class LedgerClientTest {
    private static final byte[] KEY = {1};
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long DAY_NS = TimeUnit.DAYS.toNanos(1);

    private final TestMember member = TestMember.founder();
    private final List<Answer> answers = new ArrayList<>();
    private final List<Outcome> outcomes = new ArrayList<>();
    private final LedgerClient client =
            new LedgerClient(member.id, member.kernels, new SplittableRandom(1), this::offer);
    private final LogFrame reader = new LogFrame(member.kernels);
    private final Set<LogCommand> registrations = new HashSet<>();
    private boolean isConnected = true;
    private boolean isLossy;
    private int frameCount;
    private long nowNs = 5;

    private boolean offer(final DirectBuffer entry, final int length) {
        if (reader.read(entry, 0, length) instanceof final LogCommand.Register registration) {
            registrations.add(registration);
        }
        if (isConnected) {
            frameCount++;
        }
        if (isConnected && !isLossy) {
            answers.addAll(member.apply(TimeUnit.NANOSECONDS.toMillis(nowNs), entry, 0, length));
        }
        return isConnected;
    }

    @AfterEach
    void close() {
        member.close();
    }

    private void submit(final boolean withReceipt, final byte... command) {
        client.submit(new UnsafeBuffer(command), 0, command.length, withReceipt, outcomes::add);
    }

    private void put(final int value) {
        submit(false, OrderedMap.put(KEY, new byte[] {(byte) value}));
    }

    /** Delivers all answers, and sends all that waits. */
    private void work() {
        client.doWork(nowNs);
        while (!answers.isEmpty()) {
            client.onAnswer(answers.removeFirst(), nowNs);
            client.doWork(nowNs);
        }
    }

    @Test
    void shouldSendAllWaitingCommandsInOneFrame() {
        for (int i = 1; i <= 50; i++) {
            put(i);
        }
        assertEquals(0, outcomes.size());
        work();
        assertEquals(2, frameCount); // Register, and the commands
        assertEquals(50, outcomes.size());
        assertEquals(49, outcomes.getLast().index());
        assertEquals(0, client.waitingCount());
        assertEquals(0, client.doWork(nowNs + SECOND_NS));
    }

    @Test
    void shouldRepeatACommandWhileLaterOnesHaveAnswers() {
        put(0);
        work();
        put(1);
        client.doWork(nowNs);
        answers.clear();
        for (int i = 2; i <= 4; i++) {
            nowNs += SECOND_NS / 2;
            put(i);
            work();
        }
        assertEquals(0, client.waitingCount());
        assertEquals(5, outcomes.size());
    }

    /** A damaged log has lost the registration, and another client has got the same id. */
    @Test
    void shouldGiveUpAnIdThatBelongsToAnotherClient() {
        put(1);
        work();
        member.found();
        member.answer(1, TestMember.REGISTER);
        put(2);
        for (int i = 0; i < LedgerClient.DISOWNED_LIMIT; i++) {
            assertEquals(1, outcomes.size());
            work();
            nowNs += SECOND_NS;
        }
        assertEquals(Outcome.UNKNOWN, outcomes.getLast());
        put(3);
        work();
        assertEquals(OrderedMap.DONE, outcomes.get(2).result()[0]);
    }

    /** A hostile node can register in the name of this one, which then receives the answer. */
    @Test
    void shouldIgnoreTheIdOfAnotherClient() {
        put(1);
        client.onAnswer(member.answer(1, TestMember.REGISTER), nowNs);
        work();
        assertArrayEquals(new byte[] {OrderedMap.DONE}, outcomes.getFirst().result());
    }

    /** Members that do not trust each other return the old id for the old token. */
    @Test
    void shouldUseAnotherTokenAfterALongPause() {
        put(1);
        work();
        nowNs += DAY_NS;
        put(2);
        work();
        assertEquals(2, outcomes.size());
        assertEquals(2, registrations.size());
    }

    @Test
    void shouldSendLongCommandsInSeveralFrames() {
        for (int i = 0; i < 3; i++) {
            submit(false, new byte[Ledger.COMMAND_LIMIT]);
        }
        work();
        assertEquals(4, frameCount);
        assertEquals(3, outcomes.size());
        assertThrows(IllegalArgumentException.class, () -> submit(false, new byte[Ledger.COMMAND_LIMIT + 1]));
    }

    @Test
    void shouldRepeatCommandsWithoutAnswers() {
        put(1);
        work();
        put(2);
        client.doWork(nowNs);
        answers.clear();
        isLossy = true;
        put(3);
        work();
        isLossy = false;
        final long height = member.machine.height();
        put(4);
        work(); // 3 is missing
        assertEquals(height, member.machine.height());
        assertEquals(1, outcomes.size());
        nowNs += TimeUnit.MILLISECONDS.toNanos(10);
        work();
        assertEquals(4, outcomes.size());
        assertEquals(height, outcomes.get(1).height());
        assertEquals(height + 1, outcomes.get(2).height());
        assertArrayEquals(new byte[] {4}, member.map.get(KEY));
    }

    @Test
    void shouldRepeatCommandsAfterASilence() {
        isLossy = true;
        put(1);
        work();
        nowNs += SECOND_NS - 1;
        work();
        assertEquals(1, frameCount);
        isLossy = false;
        nowNs++;
        work();
        assertEquals(1, outcomes.size());
        isLossy = true;
        put(2);
        work();
        isLossy = false;
        client.reconnect();
        work();
        assertEquals(2, outcomes.size());
    }

    @Test
    void shouldReportEachOutcomeOnce() {
        put(1);
        client.doWork(nowNs);
        client.onAnswer(answers.removeFirst(), nowNs);
        client.doWork(nowNs);
        final Answer answer = answers.removeFirst();
        put(2);
        client.onAnswer(answer, nowNs);
        client.onAnswer(answer, nowNs);
        assertEquals(1, outcomes.size());
        assertEquals(1, client.waitingCount());
    }

    @Test
    void shouldWaitForTheReceipt() {
        submit(true, OrderedMap.put(KEY, KEY));
        put(2);
        work();
        assertEquals(1, outcomes.size());
        assertNull(outcomes.getFirst().receipt());
        assertEquals(2, client.waitingCount());
        member.machine.tick(3);
        member.certify(member.history().network()).forEach(receipt -> client.onReceipt(receipt, nowNs));
        assertEquals(2, outcomes.size());
        assertNotNull(outcomes.getLast().receipt());
        assertEquals(0, client.waitingCount());
    }

    @Test
    void shouldRefuseTooManyCommands() {
        isConnected = false;
        for (int i = 0; i < LedgerClient.COMMAND_COUNT_LIMIT; i++) {
            assertEquals(i, client.submit(new UnsafeBuffer(KEY), 0, 1, false, outcomes::add));
        }
        assertEquals(Ledger.BACK_PRESSURED, client.submit(new UnsafeBuffer(KEY), 0, 1, false, outcomes::add));
        isConnected = true;
        work();
        assertEquals(LedgerClient.COMMAND_COUNT_LIMIT, outcomes.size());
    }

    /** The leader drops answers that exceed its buffer. */
    @Test
    void shouldSendFewerCommandsIfTheirResultsAreLong() {
        put(0);
        work();
        final Outcome outcome = new Outcome(2, 0, new byte[StateMachine.RESULT_LIMIT], null);
        client.onAnswer(new Answer(Answer.Code.APPLIED, 1, 1, List.of(outcome)), nowNs);
        for (int i = 0; i < 1_000; i++) {
            put(i);
        }
        client.doWork(nowNs);
        assertEquals(
                LedgerClient.ANSWER_BYTES_LIMIT / (Answer.OVERHEAD + StateMachine.RESULT_LIMIT), queuedOutcomeCount());

        client.onAnswer(answers.removeFirst(), nowNs); // with short results
        client.doWork(nowNs);
        assertEquals(client.waitingCount(), queuedOutcomeCount());
    }

    private int queuedOutcomeCount() {
        return answers.stream().mapToInt(answer -> answer.outcomes().size()).sum();
    }

    /** The leader drops receipts that exceed its queue. */
    @Test
    void shouldLimitTheReceiptsThatItExpects() {
        final byte[] command = OrderedMap.put(KEY, KEY);
        final int limit = LedgerClient.RECEIPT_BYTES_LIMIT / (LedgerClient.RECEIPT_OVERHEAD + command.length);
        for (int i = 0; i < 3 * limit; i++) {
            submit(true, command);
        }
        for (int round = 1; round <= 3; round++) {
            if (round == 2) { // after a reconnect, the whole limit is available again
                work();
                answers.clear();
                member.machine.tick(1_000);
                member.certify(member.history().network()); // these receipts are lost
                client.reconnect();
            }
            work();
            member.machine.tick(round * 2_000L);
            member.certify(member.history().network()).forEach(receipt -> client.onReceipt(receipt, nowNs));
            assertEquals(round * limit, outcomes.size());
        }
    }

    private void loseTheSecondCommandForADay() {
        put(1);
        work();
        isLossy = true;
        put(2);
        work();
        isLossy = false;
        nowNs += DAY_NS + SECOND_NS;
    }

    @Test
    void shouldNotGuessTheOutcomeAfterADayWithoutConnection() {
        loseTheSecondCommandForADay();
        work();
        assertSame(Outcome.UNKNOWN, outcomes.get(1));
        put(3);
        work();
        assertEquals(3, outcomes.size());
        assertArrayEquals(new byte[] {3}, member.map.get(KEY));
    }

    /** Otherwise the ledger could merge a later provisional write first. The earlier one would then count as merged. */
    @Test
    void shouldNotLetACommandOvertakeOneWithoutAnOutcome() {
        loseTheSecondCommandForADay();
        client.doWork(nowNs);
        put(3);
        client.onAnswer(answers.removeFirst(), nowNs);
        work();
        assertEquals(List.of(Outcome.UNKNOWN, Outcome.UNKNOWN), outcomes.subList(1, 3));
        assertArrayEquals(new byte[] {1}, member.map.get(KEY));
    }

    @Test
    void shouldRegisterAgainAfterALongPause() {
        put(1);
        work();
        nowNs += 2 * DAY_NS;
        put(2);
        work();
        assertEquals(4, frameCount);
        assertArrayEquals(new byte[] {OrderedMap.DONE}, outcomes.get(1).result());
    }

    private EpochHistory recover(final LedgerState last) {
        return recover(last, 1);
    }

    /** Lets the member recover the ledger from a state of the first epoch. Each seed leads to another epoch. */
    private EpochHistory recover(final LedgerState last, final long seed) {
        final EpochHistory history = member.history();
        final Epoch next = Epoch.recovered(history, List.of(member.id), new SplittableRandom(seed));
        final Certificate certificate = new Certificate(
                last.statement(history.network()), List.of(member.sign(last.statement(history.network()))));
        final Recovery recovery = new Recovery(
                last,
                certificate,
                next,
                member.sign(Recovery.statement(history.network(), last, next)).signature());
        final EpochHistory recovered = history.with(recovery);
        member.begin(recovered, next);
        assertEquals(
                Answer.Code.APPLIED,
                member.answer(0, new LogCommand.Start(recovery)).code());
        return recovered;
    }

    /** The heights begin again, so another client can have the same id. */
    @Test
    void shouldRegisterAgainAfterARecovery() {
        member.answer(1_000, TestMember.REGISTER);
        final LedgerState last = member.machine.state();
        client.onEpoch(member.history());
        put(1);
        work();
        put(2);
        client.doWork(nowNs);
        final EpochHistory recovered = recover(last);
        member.answer(0, TestMember.REGISTER);
        client.onEpoch(recovered);
        work();
        assertEquals(2, outcomes.size());
        assertArrayEquals(new byte[] {OrderedMap.DONE}, outcomes.get(1).result());
        assertArrayEquals(new byte[] {2}, member.map.get(KEY));
    }

    /** The first recovery has lost the client. The second one replaces it, and has the client with its command. */
    @Test
    void shouldApplyACommandOnceAfterRivalRecoveries() {
        member.answer(1_000, TestMember.REGISTER);
        final LedgerState early = member.machine.state();
        client.onEpoch(member.history());
        put(1);
        work();
        nowNs += 5 * SECOND_NS;
        submit(false, OrderedMap.putIfValue(KEY, new byte[] {2}, new byte[] {1}));
        client.doWork(nowNs);
        answers.clear();
        final LedgerState late = member.machine.state();
        client.onEpoch(recover(early, 1));
        client.onEpoch(recover(late, 2));
        work();
        assertArrayEquals(new byte[] {OrderedMap.DONE}, outcomes.get(1).result());

        nowNs += DAY_NS / 4; // the members then remove the client, and it needs its token to register again
        member.answer(TimeUnit.NANOSECONDS.toMillis(2 * DAY_NS), TestMember.REGISTER);
        put(3);
        work();
        put(4);
        work();
        assertArrayEquals(new byte[] {4}, member.map.get(KEY));
    }

    /** The client has results that the ledger has lost. */
    @Test
    void shouldContinueAfterARecovery() {
        client.onEpoch(member.history());
        nowNs += SECOND_NS;
        put(1);
        work();
        nowNs += SECOND_NS;
        put(2);
        work();
        final LedgerState last = member.machine.state();
        put(3);
        put(4);
        work();
        put(5);
        client.doWork(nowNs);
        client.onEpoch(recover(last));
        answers.clear();
        put(6);
        work();
        assertEquals(6, outcomes.size());
        assertArrayEquals(new byte[] {6}, member.map.get(KEY));
    }
}
