package io.venation.ledger.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.ledger.CommandResult;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.EpochProof;
import io.venation.ledger.LedgerState;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.ledger.StateMachine;
import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.receipt.Digest;
import io.venation.sim.Fault;
import io.venation.sim.internal.World;
import io.venation.store.FrameSource;
import io.venation.store.MemoryFrameStore;
import io.venation.store.RootedStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the founder of a ledger, whose log is in this process. */
final class LedgerNodeTest implements Clusters {
    private final FrameKernels kernels = Kernels.select();
    private final World world = new World(1, EnumSet.noneOf(Fault.class), null);
    private final Digest founder = world.newId();
    /** Certificates that the node has checked. */
    private int checkCount;

    private final EpochHistory founding = new EpochHistory(founder, new Digest(1, 2, 3, 4), certificate -> {
        checkCount++;
        return world.isValid(certificate);
    });
    private final MemoryFrameStore store = new MemoryFrameStore(kernels, DigestAlgorithm.BLAKE3);
    private final List<byte[]> log = new ArrayList<>();
    private final List<Answer> answers = new ArrayList<>();
    private final List<CommitReceipt> receipts = new ArrayList<>();
    private final List<Outcome> outcomes = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private final List<Epoch> started = new ArrayList<>();
    /** Ends the epoch. */
    private Runnable ready;

    /** Actions that wait for the end of an election; null if none runs. */
    private List<Runnable> waitingForElection;

    private boolean hasNextLog;
    private LedgerNode node;
    private long timeMs;

    @AfterEach
    void close() {
        store.close();
    }

    private void start(final Function<RootedStore, StateMachine> application) {
        world.add(
                founder,
                null,
                host -> new LedgerNode(
                        host, founding, store, kernels, application, digest -> FrameSource.NOT_FOUND, this, List::of));
        world.run(10);
        node = world.protocol(founder, LedgerNode.class);
    }

    /** Submits a command, and delivers all answers. */
    private void put(final byte... key) {
        final byte[] command = OrderedMap.put(key, key);
        node.submit(new UnsafeBuffer(command), 0, command.length, true, outcomes::add);
        node.sendCommands();
        while (!answers.isEmpty()) {
            node.onAnswer(node.history().latest(), answers.removeFirst());
            node.sendCommands();
        }
        world.run(10);
    }

    private void replay(final List<byte[]> entries) {
        entries.forEach(entry -> apply(founder, new UnsafeBuffer(entry), entry.length));
        world.run(10);
    }

    private void restartMember() {
        node.restart(founding.latest());
        world.run(1_000);
        timeMs = 0;
    }

    @Test
    void shouldAnswerOnlyWithTheCertifiedLog() {
        start(OrderedMap::new);
        put((byte) 1);
        put((byte) 2);
        final List<byte[]> entries = List.copyOf(log);
        restartMember();
        replay(entries.subList(0, entries.size() - 1));
        assertFalse(node.mayAnswer(founding.latest()));
        replay(List.of(entries.getLast()));
        assertTrue(node.mayAnswer(founding.latest()));
    }

    /** The entries have the same time, so the member makes no state of its own at the certified height. */
    @Test
    void shouldSignNothingAfterALogWithoutACertifiedCommand() {
        start(OrderedMap::new);
        put((byte) 1);
        final LedgerState certified = node.state();
        final byte[] registration = log.getFirst();
        restartMember();
        for (int i = 0; i <= certified.height(); i++) {
            node.apply(founding.latest(), 1_000, new UnsafeBuffer(registration), 0, registration.length, founder);
            assertFalse(node.mayAnswer(founding.latest()));
        }
        node.tick(founding.latest(), 9_000);
        world.run(10);
        assertEquals(certified, node.state());
        assertEquals(OtherStateException.class, failures.getFirst().getClass());
    }

    @Override
    public boolean offer(final Epoch epoch, final DirectBuffer entry, final int length) {
        final byte[] copy = new byte[length];
        entry.getBytes(0, copy);
        log.add(copy);
        if (epoch.number() > 1 && !hasNextLog) {
            return false;
        }
        timeMs += 1_000;
        answers.addAll(node.apply(epoch, timeMs, entry, 0, length, founder));
        return true;
    }

    private List<Answer> apply(final Digest sender, final DirectBuffer entry, final int length) {
        timeMs += 1_000;
        return node.apply(founding.latest(), timeMs, entry, 0, length, sender);
    }

    @Override
    public void start(final Epoch epoch) {
        started.add(epoch); // the log needs no start
    }

    @Override
    public void prepare(final Epoch next, final Runnable onReady) {
        ready = onReady;
    }

    @Override
    public void fail(final Epoch epoch, final Throwable cause) {
        failures.add(cause);
    }

    @Override
    public void onSplit(final Digest other) {
        throw new IllegalStateException();
    }

    @Override
    public boolean isLeader(final Epoch epoch) {
        return true;
    }

    @Override
    public void send(final Digest to, final CommitReceipt receipt) {
        receipts.add(receipt);
    }

    @Override
    public void force(final Runnable onDurable) {
        store.force();
        onDurable.run();
    }

    @Override
    public void afterElection(final Epoch epoch, final Runnable action) {
        if (waitingForElection == null) {
            action.run();
        } else {
            waitingForElection.add(action);
        }
    }

    @Test
    void shouldSignOnlyAfterTheElection() {
        start(OrderedMap::new);
        waitingForElection = new ArrayList<>();
        put((byte) 1);
        world.run(5_000);
        assertNull(node.state());

        waitingForElection.getLast().run();
        world.run(10);
        assertEquals(1, receipts.size());
    }

    /** Members make a deferred state at different times, so it must not depend on what follows. */
    @ParameterizedTest
    @ValueSource(strings = {"entry", "timer"})
    void shouldAnswerBeforeItMakesAState(final String next) {
        final LedgerNodeTest idle = new LedgerNodeTest(); // with the same keys, because the seeds are the same
        try {
            for (final LedgerNodeTest each : List.of(this, idle)) {
                each.start(OrderedMap::new);
                each.put((byte) 1);
                final long frameCount = each.store.frameCount();
                each.putWithoutReceipt((byte) 2);
                assertEquals(1, each.answers.size());
                assertEquals(frameCount, each.store.frameCount());
                assertEquals(Long.MAX_VALUE, each.node.tickMs(founding.latest()), "the state needs no timer");
            }
            final long height = answers.getFirst().outcomes().getFirst().height();
            idle.world.run(10);
            assertEquals(height, idle.node.state().height());

            if (next.equals("entry")) {
                timeMs -= 999; // too early for another state
                putWithoutReceipt((byte) 3);
            } else {
                node.tick(founding.latest(), timeMs + 1);
            }
            world.run(10);
            assertEquals(idle.node.state(), node.state());
        } finally {
            idle.close();
        }
    }

    private void putWithoutReceipt(final byte... key) {
        final byte[] command = OrderedMap.put(key, key);
        node.submit(new UnsafeBuffer(command), 0, command.length, false, outcomes::add);
        node.sendCommands();
    }

    /** After a restart, a member makes thousands of states before it reaches the one that the others have signed. */
    @Test
    void shouldPinFewStatesWhileItIsBehind() {
        final LedgerNodeTest faster = new LedgerNodeTest(); // with the same keys, because the seeds are the same
        try {
            faster.start(OrderedMap::new);
            for (int i = 0; i < 150; i++) {
                faster.put((byte) i);
            }
            start(OrderedMap::new);
            final CommitReceipt last = faster.receipts.getLast();
            node.onMessage(
                    founder,
                    new LedgerMessage.Head(last.state(), last.certificate().signatures()));
            for (final byte[] entry : faster.log) {
                apply(founder, new UnsafeBuffer(entry), entry.length);
                assertTrue(store.roots().size() <= 101, store.roots()::toString);
            }
            assertEquals(faster.receipts.size(), receipts.size());
        } finally {
            faster.close();
        }
    }

    private static CommitReceipt forged(
            final CommitReceipt receipt, final CommandResult result, final Certificate certificate) {
        return new CommitReceipt(
                result,
                receipt.commandProof(),
                receipt.commandsRoot(),
                receipt.frameReceipt(),
                receipt.frameProof(),
                receipt.state(),
                certificate);
    }

    /** A lying member can send receipts. Each check takes several signatures. */
    @Test
    void shouldRefuseForgedReceipts() {
        start(OrderedMap::new);
        put((byte) 1);
        final CommitReceipt receipt = receipts.getFirst();
        final CommandResult applied = receipt.applied();
        final CommandResult wrong = new CommandResult(
                applied.client(), applied.number(), applied.height(), applied.index(), applied.command(), new byte[] {
                    OrderedMap.CONDITION_FAILED
                });
        final Certificate unsigned = new Certificate(
                receipt.certificate().statement(), List.of(new Certificate.Vote(founder, Signature.NONE)));
        final Digest liar = new Digest(1, 0, 0, 0);
        checkCount = 0;
        for (int i = 0; i < 100; i++) {
            node.onReceipt(liar, forged(receipt, applied, unsigned));
        }
        assertEquals(1, checkCount);
        node.onReceipt(forged(receipt, wrong, receipt.certificate()));
        assertEquals(0, outcomes.size());
        world.run(1_000);
        node.onReceipt(liar, receipt);
        assertArrayEquals(new byte[] {OrderedMap.DONE}, outcomes.getFirst().result());
        checkCount = 0;
        node.onReceipt(liar, receipt); // the command does not wait any more
        assertEquals(0, checkCount);
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotBelieveTheFormerFounder(final Epoch.Trust trust) {
        start(OrderedMap::new);
        put((byte) 1);
        final CommandResult last = receipts.getFirst().applied();
        node.onReceipt(receipts.getFirst());
        final FounderReceipts forged = new FounderReceipts(
                founding.network(), statement -> new Certificate.Vote(founder, world.sign(founder, statement)));
        final Epoch strangers =
                new Epoch(2, 1, Stream.generate(world::newId).limit(4).toList(), trust);
        node.onMessage(founder, new LedgerMessage.Proof(forged.handOver(strangers)));
        assertEquals(strangers, node.history().latest());
        put((byte) 2);
        node.onReceipt(
                strangers.members().getFirst(),
                forged.of(new CommandResult(last.client(), last.number() + 1, 1, 0, last.command(), last.result())));
        assertEquals(1, outcomes.size());
    }

    /** Otherwise the next members would refuse the command, until one of them has begun the epoch. */
    @Test
    void shouldBeginTheNextEpochIfItHasACommand() {
        start(OrderedMap::new);
        put((byte) 1); // it waits for its receipt
        final FounderReceipts handOvers = new FounderReceipts(
                founding.network(), statement -> new Certificate.Vote(founder, world.sign(founder, statement)));
        log.clear();
        node.onMessage(founder, new LedgerMessage.Proof(handOvers.handOver(new Epoch(2, 1, List.of(world.newId())))));
        world.run(10);
        final LogFrame frame = new LogFrame(kernels);
        assertEquals(
                List.of(LogCommand.Start.class, LogCommand.Batch.class),
                log.stream()
                        .map(entry -> frame.read(new UnsafeBuffer(entry), 0, entry.length)
                                .getClass())
                        .toList());
    }

    /** The other members have always signed a later state than the one that this member has. */
    @Test
    void shouldSendReceiptsIfItIsSlow() {
        final LedgerNodeTest faster = new LedgerNodeTest(); // with the same keys, because the seeds are the same
        try {
            faster.start(OrderedMap::new);
            for (byte i = 0; i < 5; i++) {
                faster.put(i);
            }
            start(OrderedMap::new);
            for (int i = 0; i < 5; i++) { // the first entry registers the client
                final CommitReceipt next = faster.receipts.get(i);
                node.onMessage(
                        founder,
                        new LedgerMessage.Head(next.state(), next.certificate().signatures()));
                final byte[] entry = faster.log.get(i);
                apply(founder, new UnsafeBuffer(entry), entry.length);
            }
            assertEquals(
                    faster.receipts.get(0).applied().height(),
                    receipts.getFirst().applied().height());
        } finally {
            faster.close();
        }
    }

    /** After a recovery, a client can get the same id again. */
    @Test
    void shouldIgnoreTheAnswersOfAnEpochThatARecoveryHasEnded() {
        start(OrderedMap::new);
        put((byte) 1);
        world.run(2_000);
        node.submit(new UnsafeBuffer(new byte[0]), 0, 0, false, outcomes::add);
        receipts.forEach(node::onReceipt);
        node.sendCommands();
        final Answer late = answers.removeLast();
        final int count = outcomes.size();
        assertTrue(node.recover(List.of(founder)));
        world.run(100);
        node.onAnswer(founding.latest(), late);
        assertEquals(count, outcomes.size());
        node.onAnswer(node.history().latest(), late);
        assertEquals(count + 1, outcomes.size());
    }

    /** Another member can have planned an epoch. */
    @Test
    void shouldFindTheNextAttempt() {
        start(OrderedMap::new);
        final Epoch first = new Epoch(2, 1, List.of(founder));
        final LogFrame frame = new LogFrame(kernels);
        final int length = frame.seal(new LogCommand.Candidate(
                first, 0, world.sign(founder, first.statement(founding.network(), Statement.Kind.CANDIDATE, 0))));
        apply(founder, frame.entry(), length);
        node.replaceMembers(List.of(founder));
        world.run(10);
        node.onAnswer(node.history().latest(), answers.removeFirst());
        node.replaceMembers(List.of(founder));
        world.run(10);
        assertEquals(
                new Epoch(2, 2, List.of(founder)),
                Epoch.parse(answers.removeFirst().outcomes().getFirst().result()));
    }

    /** Each state has two frames of its own. They stay for 10 s. */
    @Test
    void shouldFreeTheFramesOfOldStates() {
        start(OrderedMap::new);
        for (byte i = 0; i < 100; i++) {
            put(i);
            receipts.forEach(node::onReceipt);
            receipts.clear();
            world.run(1_000);
        }
        assertEquals(100, outcomes.size());
        assertTrue(store.frameCount() < 2 * 15, "frames: " + store.frameCount());
    }

    /**
     * Only an epoch that has begun can plan the next one. Then the one before is over, even if this node does not know a state
     * yet. Its cluster uses the same ports as the next one.
     */
    @Test
    void shouldEndAnEpochBeforeTheNextButOneStarts() {
        start(OrderedMap::new);
        put((byte) 1);
        node.replaceMembers(List.of(founder));
        world.run(10);
        put((byte) 2);
        ready.run();
        world.run(10);
        assertEquals(List.of(1L, 2L), node.epochs().stream().map(Epoch::number).toList());
        node.prepare(new Epoch(3, 1, List.of(founder)));
        assertEquals(List.of(2L, 3L), node.epochs().stream().map(Epoch::number).toList());
    }

    /** Otherwise the ledger would stand still while the new members fetch a large state. */
    @Test
    void shouldStartTheNextEpochWhenItHasTheState() {
        start(OrderedMap::new);
        put((byte) 1);
        final LedgerNodeTest other = new LedgerNodeTest();
        try {
            final Digest id = world.newId();
            final FrameSource[] source = {digest -> FrameSource.NOT_FOUND};
            world.add(
                    id,
                    null,
                    host -> new LedgerNode(
                            host,
                            founding,
                            other.store,
                            kernels,
                            OrderedMap::new,
                            digest -> source[0].get(digest),
                            other,
                            List::of));
            world.run(10);
            final LedgerNode joining = world.protocol(id, LedgerNode.class);
            final Epoch next = new Epoch(2, 1, List.of(id));
            joining.prepare(next);
            joining.onMessage(
                    founder,
                    new LedgerMessage.Head(node.state(), node.certificate().signatures()));
            joining.prepare(next);
            assertEquals(List.of(), other.started);
            source[0] = store;
            joining.prepare(next);
            assertEquals(List.of(next), other.started);
            assertEquals(Set.of(node.state().stateRoot()), other.store.roots().keySet());
        } finally {
            other.close();
        }
    }

    /** The JVM throws an InternalError if a full disk has no space for a page of a mapped file. */
    @Test
    void shouldStopAMemberAfterAnErrorAndTryAgain() {
        final Error failure = new InternalError("no space");
        final boolean[] isFull = {true};
        start(rooted -> new StateMachine() {
            private final OrderedMap map = new OrderedMap(rooted);

            @Override
            public int apply(
                    final long logTimeMs,
                    final DirectBuffer command,
                    final int offset,
                    final int length,
                    final MutableDirectBuffer result) {
                if (isFull[0]) {
                    throw failure;
                }
                return map.apply(logTimeMs, command, offset, length, result);
            }

            @Override
            public Digest root() {
                return map.root();
            }

            @Override
            public void open(final Digest root) {
                map.open(root);
            }
        });
        put((byte) 1);
        assertSame(failure, failures.getFirst());
        final byte[] first = log.getFirst();
        assertEquals(List.of(), apply(founder, new UnsafeBuffer(first), first.length));
        isFull[0] = false;
        world.run(10_000);
        timeMs = 0;
        for (final byte[] entry : List.copyOf(log)) { // its cluster repeats the log, with the same times
            apply(founder, new UnsafeBuffer(entry), entry.length)
                    .forEach(answer -> node.onAnswer(founding.latest(), answer));
        }
        world.run(10_000);
        receipts.forEach(node::onReceipt);
        assertEquals(1, outcomes.size());
    }

    /** Changes all entries with each command. */
    private static final class ChangingMap implements StateMachine {
        private final OrderedMap map;
        private int count;

        ChangingMap(final RootedStore store) {
            map = new OrderedMap(store);
        }

        @Override
        public int apply(
                final long logTimeMs,
                final DirectBuffer command,
                final int offset,
                final int length,
                final MutableDirectBuffer result) {
            count++;
            for (int i = 0; i < 5_000; i++) {
                map.set(ByteBuffer.allocate(Integer.BYTES).putInt(i).array(), new byte[] {
                    (byte) count, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0
                });
            }
            result.putByte(0, (byte) OrderedMap.DONE);
            return 1;
        }

        @Override
        public Digest root() {
            return map.root();
        }

        @Override
        public void open(final Digest root) {
            map.open(root);
        }
    }

    /**
     * The members free the frames of each state before the node has all of them. So it copies the state with which the epoch has
     * begun.
     */
    @Test
    void shouldCopyAStateIfTheLedgerChangesFaster() {
        start(ChangingMap::new);
        final LedgerNodeTest other = new LedgerNodeTest();
        try {
            final Digest id = world.newId();
            final long[] lastNs = {0};
            final FrameSource slow = new FrameSource() {
                @Override
                public long get(final long digest) {
                    return store.get(digest);
                }

                @Override
                public void fetch(final long digests, final int count, final Sink sink) {
                    if (world.nanoTime() - lastNs[0] >= 1_000_000_000) {
                        lastNs[0] = world.nanoTime();
                        FrameSource.super.fetch(digests, 1, sink);
                    }
                }
            };
            world.add(
                    id,
                    null,
                    host -> new LedgerNode(
                            host, founding, other.store, kernels, OrderedMap::new, slow, other, List::of));
            world.run(10);
            final LedgerNode follower = world.protocol(id, LedgerNode.class);
            follow(follower, 30);
            assertEquals(Set.of(), other.store.roots().keySet());
            hasNextLog = true;
            node.replaceMembers(List.of(founder));
            world.run(10);
            node.onAnswer(node.history().latest(), answers.removeFirst());
            world.run(10);
            ready.run();
            world.run(1_000);
            answers.clear();
            final EpochProof proof = node.history().proofs().getLast();
            follower.onMessage(founder, new LedgerMessage.Proof(proof));
            follow(follower, 60);
            assertEquals(proof.state(), follower.localState());
            assertEquals(Set.of(proof.state().stateRoot()), other.store.roots().keySet());
            final long frameCount = other.store.frameCount();
            follow(follower, 100); // and stores a frame each second
            assertTrue(other.store.frameCount() < frameCount + 40, "frames: " + other.store.frameCount());
        } finally {
            other.close();
        }
    }

    /** The node throws when it copies a state. */
    @Test
    void shouldBeginAnEpochWhileItsDiskIsFull() {
        start(OrderedMap::new);
        put((byte) 1);
        final LedgerNodeTest other = new LedgerNodeTest();
        try {
            final Digest id = world.newId();
            final boolean[] isFull = {false};
            world.add(
                    id,
                    null,
                    host -> new LedgerNode(
                            host,
                            founding,
                            other.store,
                            kernels,
                            OrderedMap::new,
                            digest -> {
                                if (isFull[0]) {
                                    throw new IllegalStateException("no space");
                                }
                                return FrameSource.NOT_FOUND;
                            },
                            other,
                            List::of));
            node.replaceMembers(List.of(id));
            world.run(10);
            node.onAnswer(node.history().latest(), answers.removeFirst());
            world.run(10);
            ready.run();
            world.run(10);
            world.protocol(id, LedgerNode.class)
                    .onMessage(
                            founder,
                            new LedgerMessage.Proof(node.history().proofs().getLast()));
            world.run(5);
            isFull[0] = true;
            other.log.clear();
            int failureCount = 0;
            while (other.log.size() < 2 && failureCount < 10) {
                try {
                    world.run(1_000);
                } catch (final IllegalStateException e) {
                    failureCount++;
                }
            }
            assertEquals(2, other.log.size());
            assertTrue(failureCount > 0);
        } finally {
            other.close();
        }
    }

    /** A member that has started again can wait for its log longer than unused frames stay. */
    @Test
    void shouldKeepAnEmptyMapUntilTheFirstState() {
        start(OrderedMap::new);
        for (byte i = 0; i < 5; i++) {
            put(i);
        }
        node.restart(founding.latest());
        world.run(30_000);
        timeMs = 0;
        for (final byte[] entry : List.copyOf(log)) {
            apply(founder, new UnsafeBuffer(entry), entry.length);
        }
        assertEquals(List.of(), failures);
    }

    /** Changes the state each second, and sends it to another node. */
    private void follow(final LedgerNode follower, final int seconds) {
        for (int i = 0; i < seconds; i++) {
            put((byte) i);
            follower.onMessage(
                    founder,
                    new LedgerMessage.Head(node.state(), node.certificate().signatures()));
            world.run(990);
        }
    }
}
