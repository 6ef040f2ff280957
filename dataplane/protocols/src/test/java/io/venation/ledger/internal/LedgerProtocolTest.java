package io.venation.ledger.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.EpochProof;
import io.venation.ledger.LedgerState;
import io.venation.ledger.Recovery;
import io.venation.ledger.TestMember;
import io.venation.ledger.internal.LedgerMessage.Head;
import io.venation.ledger.internal.LedgerMessage.Proof;
import io.venation.ledger.internal.LedgerMessage.Vote;
import io.venation.ledger.internal.LedgerMessage.WantProof;
import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.Host;
import io.venation.node.internal.Message;
import io.venation.node.internal.Signer;
import io.venation.receipt.Digest;
import io.venation.store.LocalStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the protocol of one node step by step. */
final class LedgerProtocolTest implements Host, Signer, LedgerProtocol.Listener {
    private static final long RECOVERED = 1_000_000_000;

    private final TestMember member = TestMember.founder();
    private final TestMember other = new TestMember(2);
    private final Digest network = member.history().network();
    private final List<Message> sent = new ArrayList<>();
    private final List<Digest> receivers = new ArrayList<>();
    private final List<LedgerState> states = new ArrayList<>();
    private final List<Digest> splits = new ArrayList<>();
    private final List<List<LedgerState>> differences = new ArrayList<>();
    private final List<List<Statement>> twiceSigned = new ArrayList<>();
    private final Deque<Runnable> signatures = new ArrayDeque<>();
    private final LedgerProtocol protocol = new LedgerProtocol(this, member.history(), () -> List.of(other.id), this);
    /** Signatures that are not checked yet, because the processors are busy. */
    private final Deque<Runnable> checks = new ArrayDeque<>();

    private boolean isBusy;
    private Runnable repeat;
    private long nowNs;

    @AfterEach
    void close() {
        member.close();
        other.close();
    }

    @Override
    public Digest self() {
        return member.id;
    }

    @Override
    public long nanoTime() {
        return nowNs;
    }

    @Override
    public long clockMs() {
        return 0;
    }

    @Override
    public RandomGenerator random() {
        return new SplittableRandom(1);
    }

    @Override
    public void after(final long delayMs, final Runnable action) {
        repeat = action;
    }

    @Override
    public void send(final Digest to, final Message message) {
        sent.add(message);
        receivers.add(to);
    }

    @Override
    public void persist(final Message state, final Runnable onDurable) {
        onDurable.run();
    }

    @Override
    public Signer signer() {
        return this;
    }

    @Override
    public void sign(final Statement statement, final Consumer<Signature> onSigned) {
        signatures.add(() -> onSigned.accept(member.sign(statement).signature()));
    }

    @Override
    public void verify(
            final Digest node,
            final Statement statement,
            final Signature signature,
            final Consumer<Boolean> onVerified) {
        final Runnable check = () -> onVerified.accept(signature.isOf(node, statement));
        if (isBusy) {
            checks.add(check);
        } else {
            check.run();
        }
    }

    @Override
    public void onState(final LedgerState state, final Certificate certificate) {
        states.add(state);
    }

    @Override
    public void onEpoch(final EpochHistory history) {
        // the tests look at the protocol
    }

    @Override
    public void onSplit(final Digest node) {
        splits.add(node);
    }

    @Override
    public void onDifference(final LedgerState one, final LedgerState another) {
        differences.add(List.of(one, another));
    }

    @Override
    public void onTwoStates(final Certificate one, final Certificate another) {
        assertTrue(one.isValid() && another.isValid());
        twiceSigned.add(List.of(one.statement(), another.statement()));
    }

    private static LedgerState state(final long epoch, final long height) {
        return new LedgerState(epoch, epoch, height, new Digest(height, 0, 0, 0), new Digest(height, 1, 0, 0), height);
    }

    private Head head(final LedgerState state, final TestMember signer) {
        return new Head(state, List.of(signer.sign(state.statement(network))));
    }

    private void passASecond() {
        nowNs += TimeUnit.SECONDS.toNanos(1);
        sent.clear();
        repeat.run();
    }

    /** Ends the first epoch. The next one has this member and another one. */
    private CommitReceipt handOver() {
        member.answer(1_000, member.candidate(1, member.id, other.id));
        member.answer(1_000, member.close(1, member.id, other.id));
        return member.certify(network).getLast();
    }

    @Test
    void shouldRepeatTheVoteForTheLatestState() {
        protocol.onStart(null);
        protocol.add(handOver());
        protocol.sign(state(2, 7), null);
        protocol.sign(state(2, 8), null);
        signatures.removeLast().run();
        signatures.removeLast().run();
        passASecond();
        assertEquals(
                List.of(state(2, 8), state(2, 8)),
                sent.stream()
                        .filter(Vote.class::isInstance)
                        .map(vote -> ((Vote) vote).state())
                        .toList());
        protocol.onMessage(
                other.id,
                new Vote(state(2, 8), other.sign(state(2, 8).statement(network)).signature()));
        assertEquals(List.of(state(2, 8)), states);
        passASecond();
        assertEquals(List.of(Head.class), sent.stream().map(Object::getClass).toList());
    }

    @Test
    void shouldSendAllVotesToTheLeaderAndTheLastOneToAll() {
        protocol.onStart(null);
        protocol.add(handOver());
        receivers.clear();
        final List<Runnable> timers = new ArrayList<>();
        for (long height = 7; height <= 8; height++) {
            protocol.sign(state(2, height), other.id);
            signatures.removeLast().run();
            timers.add(repeat);
        }
        assertEquals(List.of(other.id, other.id), receivers);
        receivers.clear();
        timers.forEach(Runnable::run);
        assertEquals(protocol.history().latest().members(), receivers);
        assertEquals(state(2, 8), ((Vote) sent.getLast()).state());
    }

    @Test
    void shouldAnnounceAboutOneStateASecond() {
        protocol.onStart(null);
        for (long height = 1; height <= 5; height++) {
            protocol.onMessage(other.id, head(state(1, height), member));
        }
        assertEquals(5, states.size());
        assertEquals(List.of(), sent);
        passASecond();
        assertEquals(List.of(head(state(1, 5), member)), sent);
    }

    /** For example, the state machine stores the time of its machine. Then no state has a majority. */
    @Test
    void shouldReportThatTheMembersHaveDifferentStates() {
        protocol.onStart(null);
        protocol.add(handOver());
        final LedgerState wrong = new LedgerState(2, 2, 7, state(2, 7).logRoot(), new Digest(9, 9, 9, 9), 7);
        protocol.sign(state(2, 7), null);
        signatures.removeLast().run();
        protocol.onMessage(
                other.id, vote(wrong, other.sign(wrong.statement(network)).signature()));
        passASecond();
        assertEquals(List.of(), differences, "a third member could still sign");
        for (int i = 0; i < 30; i++) {
            passASecond();
        }
        assertEquals(List.of(List.of(state(2, 7), wrong)), differences);

        protocol.sign(state(2, 8), null);
        signatures.removeLast().run();
        protocol.onMessage(
                other.id,
                vote(state(2, 8), other.sign(state(2, 8).statement(network)).signature()));
        for (int i = 0; i < 100; i++) {
            passASecond();
        }
        assertEquals(1, differences.size());
    }

    /** The member sends a false state to this node, and the right one to the others. */
    @Test
    void shouldCompareTheSignaturesOfACertifiedStateWithEarlierOnes() {
        protocol.onStart(null);
        protocol.add(handOver());
        final Statement right = state(2, 7).statement(network);
        final LedgerState wrong = new LedgerState(2, 2, 7, network, network, 7);
        protocol.onMessage(
                other.id, vote(wrong, other.sign(wrong.statement(network)).signature()));
        assertEquals(List.of(), twiceSigned);
        protocol.onMessage(member.id, new Head(state(2, 7), List.of(member.sign(right), other.sign(right))));
        assertEquals(List.of(List.of(wrong.statement(network), right)), twiceSigned);
    }

    @Test
    void shouldIgnoreANodeForASecondAfterAWrongSignature() {
        protocol.onStart(null);
        protocol.onMessage(other.id, head(state(1, 5), other));
        protocol.onMessage(other.id, head(state(1, 5), member));
        assertNull(protocol.state());
        nowNs += TimeUnit.SECONDS.toNanos(1);
        protocol.onMessage(other.id, head(state(1, 5), member));
        protocol.onMessage(other.id, head(state(1, 4), member));
        assertEquals(List.of(state(1, 5)), states);
    }

    private static Vote vote(final LedgerState state, final Signature signature) {
        return new Vote(state, signature);
    }

    /** A lying member can sign any number of states. */
    @Test
    void shouldCountTheVotesOfOthersDuringAFlood() {
        final TestMember liar = new TestMember(3, member.store);
        protocol.onStart(null);
        member.answer(1_000, member.candidate(1, member.id, other.id, liar.id));
        member.answer(1_000, member.close(1, member.id, other.id, liar.id));
        protocol.add(member.certify(network).getLast());
        final LedgerState next = state(2, 7);
        protocol.sign(next, null);
        signatures.removeLast().run();
        isBusy = true;
        for (int height = 8; height < 1_000; height++) {
            protocol.onMessage(liar.id, vote(state(2, height), Signature.NONE));
        }
        assertEquals(StateVotes.CHECK_LIMIT, checks.size());
        checks.forEach(Runnable::run);
        isBusy = false;
        protocol.onMessage(
                liar.id, vote(next, liar.sign(next.statement(network)).signature()));
        assertEquals(List.of(), states); // it is ignored
        nowNs += TimeUnit.SECONDS.toNanos(1);
        for (int height = 8; height < 10 + StateVotes.STATE_LIMIT; height++) {
            final LedgerState state = state(2, height);
            protocol.onMessage(
                    liar.id, vote(state, liar.sign(state.statement(network)).signature()));
        }
        protocol.onMessage(
                other.id, vote(next, other.sign(next.statement(network)).signature()));
        assertEquals(List.of(next), states);
    }

    /** Each check of a recovery takes up to eight signatures. */
    @Test
    void shouldIgnoreANodeForASecondAfterAForgedRecovery() {
        final int[] checkCount = {0};
        final EpochHistory founding = new EpochHistory(member.id, TestMember.NONCE, certificate -> {
            checkCount[0]++;
            return certificate.isValid();
        });
        final LedgerProtocol own = new LedgerProtocol(this, founding, List::of, this);
        own.onStart(null);
        own.add(handOver());
        own.add(recovery(member, RECOVERED));
        final Recovery rival = recovery(other, RECOVERED + 5);
        final Proof forged = new Proof(new Recovery(
                rival.state(),
                rival.certificate(),
                rival.next(),
                recovery(other, RECOVERED + 6).signature()));
        own.onMessage(other.id, forged);
        final int firstCount = checkCount[0];
        own.onMessage(other.id, forged);
        assertEquals(firstCount, checkCount[0]);
        nowNs += TimeUnit.SECONDS.toNanos(1);
        own.onMessage(other.id, new Proof(rival));
        assertEquals(rival.next(), own.history().latest());
    }

    @Test
    void shouldRequestTheReceiptsOfUnknownEpochs() {
        protocol.onStart(null);
        protocol.onMessage(other.id, head(state(2, 9), other));
        assertEquals(List.of(new WantProof(1)), sent);
        protocol.onMessage(other.id, new Proof(handOver()));
        assertEquals(2, protocol.history().latest().number());
        final LedgerProtocol restarted = new LedgerProtocol(this, member.history(), () -> List.of(other.id), this);
        restarted.onStart(protocol.durableState());
        assertEquals(protocol.history().latest(), restarted.history().latest());
        sent.clear();
        restarted.onMessage(other.id, new WantProof(1));
        restarted.onMessage(other.id, new WantProof(2));
        restarted.onMessage(other.id, new WantProof(0));
        assertEquals(1, sent.size());
    }

    /** The other nodes no longer have the receipts of the epochs that did not change the members. */
    @Test
    void shouldCatchUpAfterManyEpochs() {
        final LedgerProtocol peer = new LedgerProtocol(this, member.history(), () -> List.of(member.id), this);
        peer.onStart(null);
        protocol.onStart(null);
        final TestMember next = new TestMember(3, member.store);
        TestMember last = member;
        for (int i = 1; i <= 30; i++) {
            final TestMember following = i < 20 ? member : next;
            peer.add(last.handOver(peer.history(), following).proofs().getLast());
            last = following;
        }
        sent.clear();
        protocol.onMessage(other.id, head(last.machine.state(), next));
        while (!sent.isEmpty()) {
            final Message message = sent.removeFirst();
            if (message instanceof WantProof) {
                peer.onMessage(member.id, message);
            } else {
                protocol.onMessage(other.id, message);
            }
        }
        assertEquals(31, protocol.history().latest().number());
        assertEquals(peer.history().epochs(), protocol.history().epochs());
        protocol.onMessage(other.id, head(last.machine.state(), next));
        assertEquals(last.machine.state(), states.getLast());
    }

    /** Recovers the ledger from a state of the first epoch, with one member. */
    private Recovery recovery(final TestMember by, final long number) {
        final LedgerState last = state(1, 5);
        final Epoch next = new Epoch(number, 0, List.of(by.id));
        return new Recovery(
                last,
                head(last, member).certificate(network),
                next,
                by.sign(Recovery.statement(network, last, next)).signature());
    }

    /** Creates the protocol of another node, which knows some epochs, and a state that the last member of these has signed. */
    private LedgerProtocol peer(final Head signed, final EpochProof... proofs) {
        final LedgerProtocol peer = node(proofs);
        peer.onMessage(other.id, signed);
        assertEquals(signed.state(), peer.state());
        return peer;
    }

    /** Lets a node receive the latest state of another one twice, with answers to all its requests. */
    private void announce(final LedgerProtocol from, final LedgerProtocol to) {
        for (int i = 0; i < 2; i++) {
            deliver(from.latest(), from, to);
        }
    }

    private void deliver(final Message first, final LedgerProtocol from, final LedgerProtocol to) {
        sent.clear();
        to.onMessage(other.id, first);
        while (!sent.isEmpty()) {
            final Message message = sent.removeFirst();
            if (message instanceof WantProof) {
                from.onMessage(member.id, message);
            } else if (message instanceof Proof) {
                to.onMessage(other.id, message);
            }
        }
    }

    /** Another member has recovered the ledger before, without success, and returns months later. */
    @Test
    void shouldKeepARecoveryWithASignedState() {
        final CommitReceipt handOver = handOver();
        final Recovery first = recovery(member, RECOVERED);
        protocol.onStart(null);
        protocol.add(handOver);
        protocol.add(first);
        protocol.onMessage(other.id, head(state(RECOVERED, 6), member));
        sent.clear();
        protocol.onMessage(other.id, new Proof(recovery(other, RECOVERED + 5)));
        assertEquals(first.next(), protocol.history().latest());
        assertEquals(head(state(RECOVERED, 6), member), sent.getFirst());
    }

    @Test
    void shouldGiveUpARecoveryWithoutASignedState() {
        final CommitReceipt handOver = handOver();
        for (final long number : new long[] {RECOVERED, RECOVERED + 9}) {
            final LedgerProtocol peer =
                    peer(head(state(RECOVERED + 5, 6), other), handOver, recovery(other, RECOVERED + 5));
            final LedgerProtocol own = new LedgerProtocol(this, member.history(), List::of, this);
            own.onStart(null);
            own.add(handOver);
            own.recover(recovery(member, number));
            assertEquals(number, own.history().latest().number());
            announce(peer, own);
            assertEquals(peer.history().epochs(), own.history().epochs());
            assertEquals(peer.latest(), own.latest());
            final LedgerProtocol restarted = new LedgerProtocol(this, member.history(), List::of, this);
            restarted.onStart(own.durableState());
            assertEquals(peer.history().epochs(), restarted.history().epochs());
        }
        assertEquals(List.of(), splits);
    }

    /** Creates the protocol of a node that knows some epochs, and no state after them. */
    private LedgerProtocol node(final EpochProof... proofs) {
        final LedgerProtocol node = new LedgerProtocol(this, member.history(), List::of, this);
        node.onStart(null);
        List.of(proofs).forEach(node::add);
        return node;
    }

    /** Lets two nodes receive the last proof of each other, with answers to all their requests. */
    private void exchangeProofs(final LedgerProtocol one, final LedgerProtocol another) {
        final Proof first = new Proof(one.history().proofs().getLast());
        final Proof second = new Proof(another.history().proofs().getLast());
        deliver(first, one, another);
        deliver(second, another, one);
    }

    /** The node has missed the hand-over to the member that has signed the other recovery. Found by `sim ledger`. */
    @Test
    void shouldAgreeOnARecoveryAfterAMissedChangeOfMembers() {
        final CommitReceipt handOver = handOver();
        for (final long number : new long[] {RECOVERED, RECOVERED + 9}) {
            final LedgerProtocol peer = node(handOver, recovery(other, RECOVERED + 5));
            final LedgerProtocol own = node(recovery(member, number));
            exchangeProofs(own, peer);
            assertEquals(Math.max(number, RECOVERED + 5), own.history().latest().number());
            assertEquals(own.history().latest(), peer.history().latest());
        }
    }

    @Test
    void shouldGiveUpTheRecoveryOfAReplacedMember() {
        final CommitReceipt handOver =
                new FounderReceipts(network, member::sign).handOver(new Epoch(2, 1, List.of(other.id)));
        final LedgerProtocol peer = node(handOver, recovery(other, RECOVERED));
        final LedgerProtocol own = node(recovery(member, RECOVERED + 5));
        exchangeProofs(own, peer);
        assertEquals(RECOVERED, peer.history().latest().number());
        assertEquals(peer.history().epochs(), own.history().epochs());
    }

    @Test
    void shouldKeepARecoveryIfTheFounderInventsAHistory() {
        final TestMember accomplice = new TestMember(3, member.store);
        final CommitReceipt invented =
                new FounderReceipts(network, member::sign).handOver(new Epoch(2, 1, List.of(accomplice.id)));
        final LedgerProtocol own = node(handOver(), recovery(other, RECOVERED));
        exchangeProofs(own, node(invented, recovery(accomplice, RECOVERED + 5)));
        assertEquals(RECOVERED, own.history().latest().number());
    }

    /** The node that has recovered the ledger is no member of the first epoch, which is the only one that the other node knows. */
    @Test
    void shouldKeepARecoveryIfAnotherNodeLacksAnEarlierEpoch() {
        final LedgerProtocol peer = peer(head(state(1, 9), member));
        final LedgerProtocol own = new LedgerProtocol(this, member.history(), List::of, this);
        own.onStart(null);
        own.add(handOver());
        own.recover(recovery(other, RECOVERED));
        announce(peer, own);
        assertEquals(RECOVERED, own.history().latest().number());
    }

    @Test
    void shouldReportASplitOnceAMinute() {
        final CommitReceipt handOver = handOver();
        final LedgerProtocol peer =
                peer(head(state(RECOVERED + 5, 6), other), handOver, recovery(other, RECOVERED + 5));
        final LedgerProtocol own = peer(head(state(RECOVERED, 6), member), handOver, recovery(member, RECOVERED));
        for (int i = 0; i < 59; i++) {
            announce(peer, own);
            nowNs += TimeUnit.SECONDS.toNanos(1);
        }
        assertEquals(1, splits.size());
        announce(own, peer);
        assertEquals(2, splits.size());
        nowNs += TimeUnit.MINUTES.toNanos(1);
        announce(peer, own);
        assertEquals(3, splits.size());
        assertEquals(RECOVERED, own.history().latest().number());
        assertEquals(RECOVERED + 5, peer.history().latest().number());
    }

    /** The other members have replaced this one before it has recovered the ledger. */
    @Test
    void shouldReportASplitFromFormerMembers() {
        member.answer(1_000, member.candidate(1, other.id));
        member.answer(1_000, member.close(1, other.id));
        final CommitReceipt handOver = member.certify(network).getLast();
        final LedgerProtocol peer = peer(head(state(2, 9), other), handOver);
        final LedgerProtocol own = peer(head(state(RECOVERED, 6), member), recovery(member, RECOVERED));
        announce(peer, own);
        assertEquals(1, splits.size());
        announce(own, peer);
        assertEquals(2, splits.size());
        assertEquals(RECOVERED, own.history().latest().number());
        assertEquals(2, peer.history().latest().number());
    }

    @Test
    void shouldRecordAStateAfterAFullDisk() {
        final AtomicBoolean isFull = new AtomicBoolean(true);
        final LocalStore store = (LocalStore) Proxy.newProxyInstance(
                LocalStore.class.getClassLoader(), new Class<?>[] {LocalStore.class}, (proxy, method, arguments) -> {
                    if ("pin".equals(method.getName()) && isFull.getAndSet(false)) {
                        throw new UncheckedIOException(new IOException("No space left on device"));
                    }
                    return method.invoke(member.store, arguments);
                });
        protocol.onStart(null);
        member.answer(1_000, TestMember.REGISTER);
        final Head head = head(member.machine.state(), member);
        final LocalStates local = new LocalStates(this, store, member.store, protocol, Runnable::run, () -> {});
        local.onReached(head);
        assertThrows(UncheckedIOException.class, local::record);
        local.record();
        assertEquals(head, protocol.copy());
    }

    /** The founder can invent a history of any length. */
    @Test
    void shouldReadNoRivalHistoryIfTheMembersTrustNobody() {
        protocol.onStart(null);
        final List<Digest> strangers = List.of(member.id, other.id, new Digest(3, 0, 0, 0), new Digest(4, 0, 0, 0));
        protocol.add(
                new FounderReceipts(network, member::sign).handOver(new Epoch(2, 1, strangers, Epoch.Trust.NOBODY)));
        assertEquals(strangers, protocol.history().latest().members());
        sent.clear();
        protocol.onMessage(other.id, head(new LedgerState(2, 1, 9, network, network, 0), member));
        assertEquals(List.of(), sent);
    }

    /** The old members continue until they receive the recovery. */
    @Test
    void shouldNotReportMembersThatAcceptTheRecovery() {
        final CommitReceipt handOver = handOver();
        final LedgerState last = state(2, 9);
        final LedgerProtocol peer = peer(
                new Head(last, List.of(member.sign(last.statement(network)), other.sign(last.statement(network)))),
                handOver);
        final LedgerProtocol own = peer(head(state(RECOVERED, 6), member), recovery(member, RECOVERED));
        announce(peer, own);
        assertEquals(List.of(), splits);
        announce(own, peer);
        assertEquals(own.history().latest(), peer.history().latest());
        assertEquals(own.latest(), peer.latest());
    }
}
