package io.venation.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.venation.internal.codec.ledger.TransactionStep;
import io.venation.ledger.internal.LedgerNode;
import io.venation.ledger.internal.TransactionId;
import io.venation.ledger.internal.TransactionMap;
import io.venation.ledger.internal.TransactionTable;
import io.venation.node.internal.Host;
import io.venation.receipt.Digest;
import io.venation.sim.Fault;
import io.venation.sim.internal.World;
import io.venation.sim.internal.ledger.ModelLedger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.agrona.DirectBuffer;
import org.agrona.collections.MutableBoolean;
import org.agrona.collections.MutableInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DistributedTransactionTest {
    private final World world = new World(42, EnumSet.noneOf(Fault.class), null);
    private final Digest first = world.newId();
    private final Digest second = world.newId();
    private final Map<Digest, Host> hosts = new HashMap<>();

    /** Starts a ledger with one member. */
    private ModelLedger start(final Digest node, final Digest other) {
        final ModelLedger ledger = new ModelLedger(world, (host, store, kernels, others, clusters) -> {
            hosts.put(node, host);
            final EpochHistory founding = new EpochHistory(node, node, world::isValid);
            return new LedgerNode(
                    host,
                    founding,
                    store,
                    kernels,
                    mapStore -> new TransactionMap(
                            mapStore,
                            founding.network(),
                            Set.of(EpochHistory.network(Epoch.ofFounder(other), other)),
                            world::isValid),
                    others,
                    clusters,
                    List::of);
        });
        world.add(node, null, ledger::start);
        return ledger;
    }

    @Test
    void shouldChangeBothLedgersOrNone() {
        try (ModelLedger one = start(first, second);
                ModelLedger other = start(second, first)) {
            world.run(1_000);
            final Host host = hosts.get(first);
            final LedgerNode parisLedger = world.protocol(first, LedgerNode.class);
            final LedgerNode tokyoLedger = world.protocol(second, LedgerNode.class);
            final List<TransactionOutcome> outcomes = new ArrayList<>();
            final byte[] account = "account/7".getBytes(UTF_8);
            final byte[] seen = null;
            final byte[] less = {90};
            final byte[] more = {110};
            final TransactionClient client = new TransactionClient(host, 60_000, 20_000);
            final Digest paris = client.add(parisLedger, parisLedger::history);
            final Digest tokyo = client.add(tokyoLedger, tokyoLedger::history);
            new DistributedTransaction(client)
                    .expect(paris, account, seen) // refused if the value has changed
                    .put(paris, account, less)
                    .put(tokyo, account, more)
                    .run(outcomes::add);
            world.run(20_000);
            new DistributedTransaction(client)
                    .put(tokyo, account, null)
                    .expect(paris, account, seen)
                    .run(outcomes::add);
            world.run(20_000);
            assertEquals(
                    List.of(TransactionOutcome.Kind.COMMITTED, TransactionOutcome.Kind.CHANGED),
                    outcomes.stream().map(TransactionOutcome::kind).toList());
            final ConsistentRead read = new ConsistentRead(Map.of(
                    paris, new CertifiedMap(parisLedger.state(), one::frame),
                    tokyo, new CertifiedMap(tokyoLedger.state(), other::frame)));
            assertEquals(List.of(), read.outdated());
            assertArrayEquals(less, read.get(paris, account));
            assertArrayEquals(more, read.get(tokyo, account));
            assertNull(read.get(tokyo, more));
        }
    }

    /** Returns a client for both ledgers. It stops after a number of commands. Like a stopped process, it reports no timeout. */
    private TransactionClient client(final int commandCount) {
        final TransactionClient client = new TransactionClient(hosts.get(first), 60_000, Long.MAX_VALUE);
        final MutableInteger left = new MutableInteger(commandCount);
        for (final Digest node : List.of(first, second)) {
            final LedgerNode ledger = world.protocol(node, LedgerNode.class);
            client.add(
                    (command, offset, length, withReceipt, then) -> {
                        final boolean isLast = left.decrementAndGet() == 0;
                        return ledger.submit(command, offset, length, withReceipt, isLast ? outcome -> {} : then);
                    },
                    ledger::history);
        }
        return client;
    }

    /** Like a real client, this one runs each action later than its cause. The second transaction begins in the callback of the first. */
    @Test
    void shouldSubmitADecisionInTheSameActionAsTheNextCommand() {
        try (ModelLedger _ = start(first, second);
                ModelLedger _ = start(second, first)) {
            world.run(1_000);
            final Host host = hosts.get(first);
            final List<List<TransactionStep>> stepsByAction = new ArrayList<>();
            final TransactionClient client = new TransactionClient(new TransactionClient.Environment() {
                private final Queue<Runnable> actions = new ArrayDeque<>();

                @Override
                public long clockMs() {
                    return host.clockMs();
                }

                @Override
                public RandomGenerator random() {
                    return host.random();
                }

                @Override
                public void after(final long delayMs, final Runnable action) {
                    host.after(delayMs, () -> execute(action));
                }

                @Override
                public boolean sharesFrames() {
                    return true;
                }

                @Override
                public void execute(final Runnable action) {
                    actions.add(action);
                    host.after(0, () -> {
                        stepsByAction.add(new ArrayList<>());
                        actions.remove().run();
                    });
                }
            });
            final LedgerNode home = world.protocol(first, LedgerNode.class);
            final LedgerNode other = world.protocol(second, LedgerNode.class);
            final Digest paris = client.add(home, home::history);
            final Digest tokyo = client.add(
                    (command, offset, length, withReceipt, then) -> {
                        stepsByAction.getLast().add(TransactionStep.get(command.getByte(offset)));
                        return other.submit(command, offset, length, withReceipt, then);
                    },
                    other::history);
            final byte[] key = {1};
            final Supplier<DistributedTransaction> both = () ->
                    new DistributedTransaction(client).put(paris, key, key).put(tokyo, key, key);
            final List<TransactionOutcome> outcomes = new ArrayList<>();

            both.get().runOnce(_ -> both.get().runOnce(outcomes::add));
            world.run(20_000);

            assertEquals(TransactionOutcome.Kind.COMMITTED, outcomes.getFirst().kind());
            stepsByAction.removeIf(steps -> steps.isEmpty() || steps.contains(TransactionStep.INTRODUCE));
            assertEquals(
                    List.of(
                            List.of(TransactionStep.PREPARE),
                            List.of(TransactionStep.RESOLVE, TransactionStep.PREPARE),
                            List.of(TransactionStep.RESOLVE)),
                    stepsByAction);
        }
    }

    /** The first transaction stops after its PREPARE, so its lock stays. */
    @Test
    void shouldNotAskTheHomeIfNothingIsPrepared() {
        try (ModelLedger _ = start(first, second);
                ModelLedger _ = start(second, first)) {
            world.run(1_000);
            final LedgerNode home = world.protocol(first, LedgerNode.class);
            final Digest paris = home.history().network();
            final Digest tokyo =
                    world.protocol(second, LedgerNode.class).history().network();
            final byte[] key = {1};
            final List<TransactionOutcome> outcomes = new ArrayList<>();
            final Function<TransactionClient, DistributedTransaction> both = client ->
                    new DistributedTransaction(client).put(paris, key, key).put(tokyo, key, key);
            both.apply(client(3)).run(outcomes::add);
            world.run(5_000);
            final TransactionClient client = client(Integer.MAX_VALUE);
            both.apply(client).runOnce(outcomes::add);
            world.run(5_000);
            final long height = home.state().height();
            both.apply(client).run(outcomes::add);
            world.run(60_000);

            assertEquals(
                    List.of(1, 20),
                    outcomes.stream().map(TransactionOutcome::attemptCount).toList());
            for (final TransactionOutcome outcome : outcomes) {
                assertEquals(TransactionOutcome.Kind.BUSY, outcome.kind());
                assertEquals(tokyo, outcome.receipt().network());
            }
            assertEquals(height, home.state().height());
        }
    }

    /** A node lacks a ledger if it could not open its files. */
    @Test
    void shouldLeaveALockIfItLacksTheHome() {
        try (ModelLedger _ = start(first, second);
                ModelLedger other = start(second, first)) {
            world.run(1_000);
            final LedgerNode participant = world.protocol(second, LedgerNode.class);
            final TransactionClient client = new TransactionClient(hosts.get(second), 60_000, 20_000);
            final Digest paris =
                    world.protocol(first, LedgerNode.class).history().network();
            final Digest tokyo = client.add(participant, participant::history);
            final byte[] key = {1};
            new DistributedTransaction(client(3))
                    .put(paris, key, key)
                    .put(tokyo, key, key)
                    .run(outcome -> {});
            world.run(5_000);

            final CertifiedMap map = new CertifiedMap(participant.state(), other::frame);
            assertTrue(client.endLocks(tokyo, map, key, false, () -> fail("the lock has ended")));
            world.run(30_000);
        }
    }

    /** All transactions add 1 to the same entries, and begin at the same time. */
    @Test
    void shouldRepeatCompetingTransactionsAfterGrowingPauses() {
        try (ModelLedger one = start(first, second);
                ModelLedger _ = start(second, first)) {
            world.run(1_000);
            final LedgerNode home = world.protocol(first, LedgerNode.class);
            final TransactionClient client = client(Integer.MAX_VALUE);
            final Counter counter = new Counter(List.of(
                    home.history().network(),
                    world.protocol(second, LedgerNode.class).history().network()));
            for (int i = 0; i < 16; i++) {
                counter.increment(new DistributedTransaction(client));
            }
            world.run(60_000);

            assertArrayEquals(new byte[] {16}, new CertifiedMap(home.state(), one::frame).get(Counter.KEY));
            assertTrue(counter.longestPauseMs.get(1) <= 16, counter.longestPauseMs::toString);
            final long longestMs = Collections.max(counter.longestPauseMs.values());
            assertTrue(longestMs > 256 && longestMs <= 512, counter.longestPauseMs::toString);
        }
    }

    /** Each ledger has an entry with the number of committed transactions. */
    private final class Counter {
        static final byte[] KEY = {1};

        private final List<Digest> ledgers;
        /** By number of the attempt before. */
        private final Map<Integer, Long> longestPauseMs = new HashMap<>();

        private int count;

        Counter(final List<Digest> ledgers) {
            this.ledgers = ledgers;
        }

        void increment(final DistributedTransaction transaction) {
            final byte[] seen = count == 0 ? null : new byte[] {(byte) count};
            final byte[] next = {(byte) (count + 1)};
            ledgers.forEach(ledger -> transaction.expect(ledger, KEY, seen).put(ledger, KEY, next));
            transaction.runOnce(outcome -> {
                if (outcome.kind() == TransactionOutcome.Kind.COMMITTED) {
                    count++;
                    return;
                }
                final long endNs = world.nanoTime();
                transaction.retry(again -> {
                    longestPauseMs.merge(outcome.attemptCount(), (world.nanoTime() - endNs) / 1_000_000, Math::max);
                    increment(again);
                });
            });
        }
    }

    /** Returns a client that queues the commands for one ledger during a cut. */
    private TransactionClient client(final Digest cutOff, final List<Runnable> queued, final MutableBoolean isCut) {
        final TransactionClient client = new TransactionClient(hosts.get(first), 60_000, 20_000);
        for (final Digest node : List.of(first, second)) {
            final LedgerNode ledger = world.protocol(node, LedgerNode.class);
            client.add(
                    (command, offset, length, withReceipt, then) -> {
                        if (!node.equals(cutOff) || !isCut.get()) {
                            return ledger.submit(command, offset, length, withReceipt, then);
                        }
                        queued.add(() -> ledger.submit(command, offset, length, withReceipt, then));
                        return 0;
                    },
                    ledger::history);
        }
        return client;
    }

    private Digest id(final Digest node) {
        return world.protocol(node, LedgerNode.class).history().network();
    }

    private DistributedTransaction putInBoth(final TransactionClient client, final int value) {
        final byte[] bytes = {(byte) value};
        return new DistributedTransaction(client)
                .put(id(first), Counter.KEY, bytes)
                .put(id(second), Counter.KEY, bytes);
    }

    private CertifiedMap map(final Digest node, final ModelLedger ledger) {
        return new CertifiedMap(world.protocol(node, LedgerNode.class).state(), ledger::frame);
    }

    /** The commands of the cut arrive after the outcome, but before the deadline. */
    @ParameterizedTest
    @CsvSource({"false, UNAVAILABLE, BUSY, 1", "true, UNKNOWN, COMMITTED, 2"})
    void shouldGiveAnOutcomeIfALedgerDoesNotAnswer(
            final boolean isHomeCut,
            final TransactionOutcome.Kind during,
            final TransactionOutcome.Kind after,
            final byte value) {
        try (ModelLedger one = start(first, second);
                ModelLedger other = start(second, first)) {
            world.run(1_000);
            final List<Runnable> queued = new ArrayList<>();
            final MutableBoolean isCut = new MutableBoolean();
            final TransactionClient client = client(isHomeCut ? first : second, queued, isCut);
            putInBoth(client, 1).run(outcome -> {});
            world.run(5_000);
            final List<TransactionOutcome> outcomes = new ArrayList<>();

            isCut.set(true);
            putInBoth(client, 2).run(outcomes::add);
            world.run(21_000);
            assertEquals(during, outcomes.getFirst().kind());
            assertNull(outcomes.getFirst().receipt());

            isCut.set(false);
            queued.forEach(Runnable::run);
            world.run(5_000);
            DistributedTransaction.ask(client, outcomes.getFirst().id(), outcomes::add);
            world.run(5_000);
            assertEquals(
                    List.of(during, after),
                    outcomes.stream().map(TransactionOutcome::kind).toList());
            assertArrayEquals(new byte[] {value}, map(first, one).get(Counter.KEY));
            assertArrayEquals(new byte[] {value}, map(second, other).get(Counter.KEY));
            assertEquals(Map.of(), TransactionTable.prepared(map(second, other)));
        }
    }

    @Test
    void shouldSubmitNoMoreCommandsAfterATimeout() {
        try (ModelLedger _ = start(first, second)) {
            world.run(1_000);
            final Set<DirectBuffer> commands = new HashSet<>();
            final TransactionClient client = new TransactionClient(hosts.get(first), 60_000, 20_000);
            final Digest paris = client.add(
                    (command, offset, length, withReceipt, then) -> {
                        commands.add(command);
                        return 0;
                    },
                    world.protocol(first, LedgerNode.class)::history);
            final List<TransactionOutcome> outcomes = new ArrayList<>();

            new DistributedTransaction(client).put(paris, Counter.KEY, null).run(outcomes::add);
            world.run(30_000);
            DistributedTransaction.ask(
                    client,
                    new TransactionTable.Participant(paris, new TransactionId(0, paris)).toBytes(),
                    outcomes::add);
            world.run(30_000);

            assertEquals(
                    Set.of(TransactionOutcome.Kind.UNAVAILABLE, TransactionOutcome.Kind.UNKNOWN),
                    Set.copyOf(outcomes.stream().map(TransactionOutcome::kind).toList()));
            assertEquals(1, commands.size(), "only the first call has submitted a command");
        }
    }

    @Test
    void shouldLimitTheCommandsWithoutAnAnswer() {
        try (ModelLedger _ = start(first, second)) {
            world.run(1_000);
            final MutableInteger count = new MutableInteger();
            final TransactionClient client = new TransactionClient(hosts.get(first), 60_000, 20_000);
            final Digest paris = client.add(
                    (command, offset, length, withReceipt, then) -> {
                        count.increment();
                        return 0;
                    },
                    world.protocol(first, LedgerNode.class)::history);

            for (int i = 0; i < 1_100; i++) {
                new DistributedTransaction(client).put(paris, Counter.KEY, null).run(outcome -> {});
            }
            world.run(1_000);

            assertEquals(1_024, count.get());
        }
    }

    /** The time in the late answer is older than a deadline lasts. */
    @ParameterizedTest
    @CsvSource({"0, COMMITTED, UNKNOWN", "70000, UNAVAILABLE, COMMITTED"})
    void shouldNotTakeItsDeadlinesFromALateAnswer(
            final int firstDelayMs, final TransactionOutcome.Kind firstKind, final TransactionOutcome.Kind secondKind) {
        try (ModelLedger _ = start(first, second)) {
            world.run(1_000);
            final Host host = hosts.get(first);
            final LedgerNode ledger = world.protocol(first, LedgerNode.class);
            final MutableInteger delayMs = new MutableInteger();
            final TransactionClient client = new TransactionClient(host, 60_000, 20_000);
            final Digest paris = client.add(
                    (command, offset, length, withReceipt, then) -> ledger.submit(
                            command,
                            offset,
                            length,
                            withReceipt,
                            outcome -> host.after(delayMs.get(), () -> then.accept(outcome))),
                    ledger::history);
            final List<TransactionOutcome.Kind> kinds = new ArrayList<>();

            for (final int nextMs : new int[] {firstDelayMs, 70_000 - firstDelayMs, 0}) {
                delayMs.set(nextMs);
                new DistributedTransaction(client)
                        .put(paris, Counter.KEY, null)
                        .run(outcome -> kinds.add(outcome.kind()));
                world.run(75_000);
            }

            assertEquals(List.of(firstKind, secondKind, TransactionOutcome.Kind.COMMITTED), kinds);
        }
    }

    /** Together, an old map and a new one would show half of the second transaction. */
    @Test
    void shouldFindAMapThatIsTooOldForAnotherOne() {
        try (ModelLedger one = start(first, second);
                ModelLedger other = start(second, first)) {
            world.run(1_000);
            final TransactionClient client = client(Integer.MAX_VALUE);
            putInBoth(client, 1).run(outcome -> {});
            world.run(5_000);
            final CertifiedMap oldHome = map(first, one);
            final CertifiedMap oldOther = map(second, other);

            putInBoth(client, 2).run(outcome -> {});
            world.run(5_000);

            assertEquals(
                    List.of(id(first)),
                    new ConsistentRead(Map.of(id(first), oldHome, id(second), map(second, other))).outdated());
            assertEquals(
                    List.of(id(second)),
                    new ConsistentRead(Map.of(id(first), map(first, one), id(second), oldOther)).outdated());
        }
    }

    /** The commands are two introductions, PREPARE and COMMIT. */
    @ParameterizedTest
    @CsvSource({"3, 5000, BUSY", "4, 5000, COMMITTED", "3, 70000, UNKNOWN"})
    void shouldTellAnotherClientTheOutcome(
            final int commandCount, final long pauseMs, final TransactionOutcome.Kind expected) {
        try (ModelLedger one = start(first, second);
                ModelLedger _ = start(second, first)) {
            world.run(1_000);
            final LedgerNode home = world.protocol(first, LedgerNode.class);
            final byte[] key = {1};
            final List<byte[]> ids = new ArrayList<>();
            final List<TransactionOutcome> outcomes = new ArrayList<>();
            new DistributedTransaction(client(commandCount))
                    .put(home.history().network(), key, key)
                    .put(world.protocol(second, LedgerNode.class).history().network(), key, key)
                    .onAttempt(ids::add)
                    .run(outcomes::add);
            world.run(pauseMs);
            assertEquals(List.of(), outcomes);

            final TransactionClient next = client(Integer.MAX_VALUE);
            DistributedTransaction.ask(next, ids.getLast(), outcomes::add);
            world.run(5_000);
            assertEquals(expected, outcomes.getFirst().kind());
            assertArrayEquals(
                    expected == TransactionOutcome.Kind.COMMITTED ? key : null,
                    new CertifiedMap(home.state(), one::frame).get(key));
            assertThrows(IllegalArgumentException.class, () -> DistributedTransaction.ask(next, key, outcomes::add));
            assertThrows(
                    IllegalArgumentException.class,
                    () -> DistributedTransaction.ask(next, new byte[ids.getLast().length], outcomes::add));
        }
    }
}
