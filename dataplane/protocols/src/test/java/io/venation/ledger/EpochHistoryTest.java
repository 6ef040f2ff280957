package io.venation.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.ledger.internal.Answer;
import io.venation.ledger.internal.LogCommand;
import io.venation.node.Certificate;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class EpochHistoryTest {
    private static final long RECOVERED = 1_000_000_000;

    private final TestMember founder = TestMember.founder();
    private final TestMember second = new TestMember(2, founder.store);
    private final TestMember third = new TestMember(3, founder.store);
    private final TestMember fourth = new TestMember(4, founder.store);
    private final EpochHistory founding = founder.history();
    /** Each one has one epoch more. */
    private final List<EpochHistory> histories = new ArrayList<>(List.of(founding));

    private TestMember member = founder;

    @AfterEach
    void close() {
        founder.close();
    }

    /** Begins epochs with one member. Returns the latest history. */
    private EpochHistory begin(final int count, final TestMember next) {
        for (int i = 0; i < count; i++) {
            histories.add(member.handOver(histories.getLast(), next));
            member = next;
        }
        return histories.getLast();
    }

    private static Certificate certificate(final LedgerState state, final Digest network, final TestMember... signers) {
        return new Certificate(
                state.statement(network),
                List.of(signers).stream()
                        .map(signer -> signer.sign(state.statement(network)))
                        .toList());
    }

    private static LedgerState state(final long epoch, final long membersSince) {
        return state(epoch, membersSince, 1);
    }

    private static LedgerState state(final long epoch, final long membersSince, final long height) {
        return new LedgerState(epoch, membersSince, height, new Digest(1, 0, 0, 0), new Digest(2, 0, 0, 0), 0);
    }

    private static boolean isValid(final EpochHistory history, final LedgerState state, final TestMember... signers) {
        return history.isValid(state, certificate(state, history.network(), signers));
    }

    /** Begins epoch 2 with three members. */
    private EpochHistory beginWithThree() {
        final Digest[] ids = {founder.id, second.id, third.id};
        founder.answer(0, founder.candidate(1, ids));
        founder.answer(0, founder.close(1, ids));
        return founding.with(founder.certify(founding.network()).getLast());
    }

    /** Lets a member recover the ledger at height 10 of epoch 2, which the founder and the second member have signed. */
    private Recovery recovery(final TestMember by, final long number, final TestMember... next) {
        final LedgerState last = state(2, 2, 10);
        final Epoch epoch = new Epoch(
                number, 0, List.of(next).stream().map(member -> member.id).toList());
        return new Recovery(
                last,
                certificate(last, founding.network(), founder, second),
                epoch,
                by.sign(Recovery.statement(founding.network(), last, epoch)).signature());
    }

    /** The ledger begins an epoch with the same members whenever its log is long. */
    @Test
    @Tag("nightly")
    void shouldContainOnlyTheChangesAndTheLatestEpochs() {
        begin(400, founder);
        begin(300, second);
        begin(1, founder);
        final EpochHistory latest = begin(302, third);
        assertEquals(
                List.of(1L, 402L, 702L, 703L, 1_003L, 1_004L),
                latest.epochs().stream().map(Epoch::number).toList());
        for (final EpochHistory earlier : histories.subList(1, histories.size())) {
            final EpochProof receipt = earlier.proofs().getLast();
            assertTrue(latest.isValid(receipt), () -> "epoch=" + receipt.state().epoch());
        }
        final LedgerState state = member.machine.state();
        final StateProof proof = new StateProof(
                Epoch.ofFounder(founder.id),
                TestMember.NONCE,
                latest.changes(state),
                state,
                certificate(state, latest.network(), third));
        assertEquals(3, proof.changes().size());
        final EpochHistory checked = StateProof.parse(proof.toBytes()).check();
        assertEquals(List.of(third.id), checked.signers(state).members());
        final StateProof longer = new StateProof(
                Epoch.ofFounder(founder.id), TestMember.NONCE, latest.proofs(), state, proof.certificate());
        assertThrows(IllegalArgumentException.class, longer::check);
    }

    @Test
    void shouldContinueFromAnyEarlierEpoch() {
        begin(5, founder);
        begin(5, second);
        final EpochHistory latest = begin(5, founder);
        for (final EpochHistory earlier : histories) {
            EpochHistory history = earlier;
            for (final EpochProof handOver : latest.proofs()) {
                history = history.with(handOver);
            }
            assertEquals(latest.latest(), history.latest());
            for (final EpochHistory each : histories.subList(1, histories.size())) {
                assertTrue(history.isValid(each.proofs().getLast()));
            }
        }
    }

    /** Otherwise a history could lack the members in between, and refuse their receipts. */
    @Test
    void shouldNotSkipAChangeOfTheMembers() {
        begin(2, founder);
        begin(2, second);
        final EpochProof later = begin(3, founder).proofs().getLast();
        assertEquals(List.of(founder.id), later.next().members());
        assertFalse(founding.isValid(later));
        assertSame(founding, founding.with(later));
        assertNotSame(founding, founding.with(histories.get(2).proofs().getLast()));
    }

    @Test
    void shouldRefuseTheMembersOfOtherEpochs() {
        begin(3, founder);
        final EpochHistory latest = begin(3, second);
        assertTrue(isValid(founding, state(3, 1), founder));
        assertTrue(isValid(latest, state(3, 1), founder));
        assertTrue(isValid(latest, state(9, 5), second));
        assertFalse(isValid(latest, state(3, 1), second));
        assertFalse(isValid(latest, state(5, 1), founder), "is no member any more");
        assertFalse(isValid(latest, state(9, 1), founder), "is no member any more");
        assertFalse(isValid(latest, state(9, 5), founder), "is no member any more");
        assertFalse(isValid(latest, state(3, 2), founder), "was a member before");
        assertNull(founding.signers(state(5, 5)), "are unknown");
        final LedgerState other = state(9, 5);
        assertFalse(latest.isValid(other, certificate(state(9, 6), latest.network(), second)));
    }

    @Test
    void shouldContinueAfterARecovery() {
        final EpochHistory before = beginWithThree();
        final Recovery recovery = recovery(third, RECOVERED, third, fourth);
        final EpochHistory history = before.with(EpochProof.parse(recovery.toBytes()));
        assertEquals(recovery.next(), history.latest());
        assertEquals(third.id, recovery.node());
        final LedgerState state = state(RECOVERED, RECOVERED, 11);
        assertTrue(isValid(history, state, third, fourth));
        assertFalse(isValid(history, state, founder, second));
        final StateProof proof = new StateProof(
                Epoch.ofFounder(founder.id),
                TestMember.NONCE,
                history.changes(state),
                state,
                certificate(state, history.network(), third, fourth));
        assertEquals(
                List.of(founding.latest(), before.latest(), recovery.next()),
                StateProof.parse(proof.toBytes()).check().epochs());
        assertSame(before, before.with(history.proofs().getFirst()), "is known");
    }

    /** The old members can return, and sign more states. */
    @Test
    void shouldRefuseTheStatesThatTheLedgerHasLost() {
        final EpochHistory before = beginWithThree();
        final EpochHistory history = before.with(recovery(third, RECOVERED, third));
        assertTrue(isValid(history, state(2, 2, 10), founder, second));
        for (final LedgerState lost : List.of(state(2, 2, 11), state(3, 2, 12), state(RECOVERED - 1, 2, 13))) {
            assertTrue(isValid(before, lost, founder, second));
            assertFalse(isValid(history, lost, founder, second));
        }
        assertFalse(history.hasLostCommands(1));
        assertTrue(history.hasLostCommands(2));
        assertTrue(history.hasLostCommands(3));
        assertFalse(history.hasLostCommands(RECOVERED));
    }

    @Test
    void shouldRefuseAForgedRecovery() {
        final EpochHistory history = beginWithThree();
        final Recovery valid = recovery(third, RECOVERED, third);
        assertSame(history, history.with(recovery(fourth, RECOVERED, fourth)), "was never a member");
        assertSame(history, history.with(recovery(third, RECOVERED, fourth)), "does not have the state");
        assertSame(history, history.with(recovery(third, 3, third)), "the old members can begin this epoch too");
        assertSame(history, history.with(recovery(third, 2 * RECOVERED, third)), "would use up the numbers");
        final Recovery other = recovery(third, RECOVERED, third, fourth);
        for (final Recovery forged : List.of(
                new Recovery(valid.state(), valid.certificate(), valid.next(), other.signature()),
                new Recovery(
                        valid.state(),
                        certificate(valid.state(), history.network(), third),
                        valid.next(),
                        valid.signature()),
                new Recovery(
                        state(2, 2, 11),
                        certificate(state(2, 2, 11), history.network(), founder, second),
                        valid.next(),
                        valid.signature()))) {
            assertSame(history, history.with(forged));
        }
        assertNotSame(history, history.with(valid));
    }

    /** Any node can send such a copy to the log. All members must begin with it, also if they know another one. */
    @Test
    void shouldRecogniseARecoveryWithOtherVotes() {
        final Recovery recovery = recovery(third, RECOVERED, third);
        final EpochHistory history = beginWithThree().with(recovery);
        final Recovery copy = new Recovery(
                recovery.state(),
                certificate(recovery.state(), history.network(), second, founder),
                recovery.next(),
                recovery.signature());
        assertNotEquals(recovery, copy);
        assertTrue(history.isValid(copy));
        assertFalse(history.isValid(recovery(third, RECOVERED + 1, third)));
    }

    @Test
    void shouldRefuseARecoveryByARemovedMember() {
        final EpochHistory before = begin(1, second);
        final LedgerState last = state(1, 1);
        final Epoch next = new Epoch(RECOVERED, 0, List.of(founder.id));
        final Recovery recovery = new Recovery(
                last,
                certificate(last, before.network(), founder),
                next,
                founder.sign(Recovery.statement(before.network(), last, next)).signature());
        assertNotSame(founding, founding.with(recovery));
        assertSame(before, before.with(recovery));
    }

    /** Each of them has lost the connection to the others. */
    @Test
    void shouldAgreeAboutTwoRecoveries() {
        final EpochHistory before = beginWithThree();
        final Recovery lower = recovery(third, RECOVERED, third);
        final Recovery higher = recovery(second, RECOVERED + 5, second);
        final EpochHistory expected = before.with(higher);
        assertSame(expected, expected.with(lower));
        final EpochHistory other = before.with(lower);
        assertEquals(expected.epochs(), other.with(higher).epochs());
        final Recovery again = repeat(lower);
        final EpochHistory later = other.with(again);
        assertEquals(again.next(), later.latest());
        assertEquals(expected.epochs(), later.with(higher).epochs());
    }

    /** Lets the third member recover the ledger again, with the same state. */
    private Recovery repeat(final Recovery first) {
        final Epoch again = new Epoch(2 * RECOVERED, first.next().number(), List.of(third.id));
        return new Recovery(
                first.state(),
                first.certificate(),
                again,
                third.sign(Recovery.statement(first.network(), first.state(), again))
                        .signature());
    }

    /** The first recovery had no success, so the user has tried again. Then another member has recovered the ledger. */
    @Test
    void shouldRefuseARecoveryThatFollowsARival() {
        final Recovery again = repeat(recovery(third, RECOVERED, third));
        final EpochHistory other = beginWithThree().with(recovery(second, RECOVERED + 5, second, third));
        assertSame(other, other.with(again));
    }

    /** The member that recovers the ledger has a machine and a state. */
    @Test
    void shouldChangeTheMembersAfterARecovery() {
        final long height = founder.machine.height();
        founder.answer(1_000, TestMember.REGISTER);
        founder.certify(founding.network());
        final LedgerState last = founder.machine.state();
        final Epoch next = Epoch.recovered(founding, List.of(founder.id), new SplittableRandom(1));
        final Recovery recovery = new Recovery(
                last,
                certificate(last, founding.network(), founder),
                next,
                founder.sign(Recovery.statement(founding.network(), last, next)).signature());
        final EpochHistory recovered = founding.with(recovery);
        founder.begin(recovered, next);
        assertEquals(
                Answer.Code.APPLIED,
                founder.answer(0, new LogCommand.Start(recovery)).code());
        assertEquals(height + 2, founder.machine.height());
        assertEquals(next.number(), founder.machine.state().membersSince());
        final EpochHistory history = founder.handOver(recovered, second);
        assertEquals(next.number() + 1, history.latest().number());
        assertTrue(isValid(history, second.machine.state(), second));
        assertTrue(recovery.toBytes().length < 1_024);
    }
}
