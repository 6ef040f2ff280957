package io.venation.ledger.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.ledger.CertifiedMap;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.Ledger;
import io.venation.ledger.LedgerState;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.receipt.Digest;
import io.venation.sim.internal.World;
import io.venation.sim.internal.ledger.ModelLedger;
import io.venation.store.LocalStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes 3 to 5 of five simulated ones keep the ledger. */
final class ProvisionalWritesTest {
    private static final int STEP_MS = 10;
    private static final int STEP_LIMIT = 10_000;

    private final World world = new World(7, Set.of(), null);
    private final List<Digest> nodes = Stream.generate(world::newId).limit(5).toList();
    private final EpochHistory founding = new EpochHistory(nodes.getFirst(), nodes.getFirst(), world::isValid);
    /** Nodes that announce nothing, so that no other node can merge their writes. */
    private final Set<Digest> silent = new HashSet<>();

    /** Nodes that have sent a provisional write to the ledger. */
    private final Set<Digest> senders = new HashSet<>();

    /** Nodes whose provisional writes never reach the ledger from them. */
    private final Set<Digest> unanswered = new HashSet<>();

    /** Provisional writes for which the ledger has answered. */
    private int outcomeCount;

    /** Number of pins until the disk of the first node is full. */
    private int pinRoom = Integer.MAX_VALUE;

    private final ModelLedger ledger = new ModelLedger(
            world,
            (host, store, kernels, others, clusters) ->
                    new LedgerNode(
                            host,
                            founding,
                            withFullDisk(host.self(), store),
                            kernels,
                            OrderedMap::new,
                            others,
                            clusters,
                            () -> nodes.stream()
                                    .filter(node -> !node.equals(host.self()) && !this.silent.contains(host.self()))
                                    .toList()) {
                        @Override
                        protected ProvisionalWrites newProvisionalWrites(
                                final LedgerProtocol known, final LocalStates local, final Ledger client) {
                            return super.newProvisionalWrites(
                                    known, local, (command, offset, length, withReceipt, then) -> {
                                        senders.add(host.self());
                                        return unanswered.contains(host.self())
                                                ? 0
                                                : client.submit(command, offset, length, withReceipt, outcome -> {
                                                    outcomeCount++;
                                                    then.accept(outcome);
                                                });
                                    });
                        }
                    });

    @BeforeEach
    void start() {
        nodes.forEach(node -> world.add(node, null, ledger::start));
        world.run(STEP_MS);
        while (node(1).history().latest().number() < 2) {
            node(1).replaceMembers(nodes.subList(2, 5));
            world.run(1_000);
        }
        put("colour", "green");
    }

    @AfterEach
    void close() {
        ledger.close();
    }

    private LocalStore withFullDisk(final Digest node, final LocalStore store) {
        return (LocalStore) Proxy.newProxyInstance(
                LocalStore.class.getClassLoader(), new Class<?>[] {LocalStore.class}, (proxy, method, arguments) -> {
                    if (node.equals(nodes.getFirst()) && "pin".equals(method.getName()) && pinRoom-- <= 0) {
                        throw new UncheckedIOException(new IOException("No space left on device"));
                    }
                    return method.invoke(store, arguments);
                });
    }

    private LedgerNode node(final int number) {
        return world.protocol(nodes.get(number - 1), LedgerNode.class);
    }

    private void await(final BooleanSupplier condition) {
        for (int i = 0; !condition.getAsBoolean(); i++) {
            assertTrue(i < STEP_LIMIT, "the condition is not met");
            world.run(STEP_MS);
        }
    }

    /** Puts a value with a majority, and waits until all nodes that the majority can reach know it. */
    private void put(final String key, final String value) {
        final byte[] command = OrderedMap.put(key.getBytes(US_ASCII), value.getBytes(US_ASCII));
        final List<Outcome> outcomes = new ArrayList<>();
        node(4).submit(new UnsafeBuffer(command), 0, command.length, false, outcomes::add);
        await(() -> !outcomes.isEmpty());
        await(() -> nodes.stream()
                .filter(node -> world.isConnected(node, nodes.get(3)))
                .map(node -> world.protocol(node, LedgerNode.class))
                .allMatch(node -> node != null && value.equals(certified(node).get(key))));
    }

    private Map<String, String> certified(final LedgerNode node) {
        final Map<String, String> entries = new TreeMap<>();
        if (node.localState() != null) {
            new CertifiedMap(node.localState(), ledger::frame)
                    .scan(
                            new byte[0],
                            (key, value) -> entries.put(new String(key, US_ASCII), new String(value, US_ASCII)));
        }
        entries.keySet().removeIf(key -> key.charAt(0) == 0);
        return entries;
    }

    private int write(final int node, final String key, final String value) {
        final List<Integer> counts = new ArrayList<>();
        assertTrue(node(node)
                .provisionalWrites()
                .put(key.getBytes(US_ASCII), value == null ? null : value.getBytes(US_ASCII), counts::add));
        await(() -> !counts.isEmpty());
        return counts.getFirst();
    }

    private Map<String, String> changes(final int node) {
        final Map<String, String> changes = new TreeMap<>();
        node(node)
                .provisionalWrites()
                .changes()
                .forEach((key, value) ->
                        changes.put(new String(key, US_ASCII), value == null ? "-" : new String(value, US_ASCII)));
        return changes;
    }

    private void awaitMerged() {
        await(() -> nodes.stream()
                .map(node -> world.protocol(node, LedgerNode.class))
                .allMatch(node -> node.provisionalWrites().waitingCount() == 0 && node.localState() != null));
        await(() -> nodes.stream()
                        .map(node -> certified(world.protocol(node, LedgerNode.class)))
                        .distinct()
                        .count()
                == 1);
    }

    private void cutOffTheFirstTwo() {
        world.divide(Map.of(nodes.get(0), 1, nodes.get(1), 1));
    }

    /** Other nodes copy a state each second. The writer postpones this, but not until the end of a long merge. */
    @Test
    void shouldCopyFewerStatesWhileItMergesManyWrites() {
        final int count = 6_000;
        silent.add(nodes.get(0));
        world.divide(Map.of(nodes.get(0), 1));
        writeMany(count);
        world.run(2_000);
        world.divide(Map.of());

        final Map<LedgerState, Integer> copies = new HashMap<>(); // with the time for which each one was the latest
        int mergeMs = 0;
        for (; node(1).provisionalWrites().waitingCount() > 0; mergeMs += STEP_MS) {
            assertTrue(mergeMs < STEP_LIMIT * STEP_MS, "the merge does not end");
            copies.merge(node(1).localState(), STEP_MS, Integer::sum);
            world.run(STEP_MS);
        }

        final String result = copies.values() + " of " + mergeMs + " ms";
        assertTrue(mergeMs > 12_000, result);
        assertTrue(copies.size() < mergeMs / 2_000, result);
        assertTrue(Collections.max(copies.values()) < 7_000, result);
    }

    private void writeMany(final int count) {
        for (int i = 0; i < count; i++) {
            assertTrue(node(1).provisionalWrites().put(("key " + i).getBytes(US_ASCII), new byte[1], known -> {}));
        }
    }

    /** The writer learns of a new state before the ledger answers it. The length of the cut must not shorten the wait. */
    @ParameterizedTest
    @ValueSource(ints = {6_000, 8_000})
    void shouldPostponeACopyBeforeTheLedgerAnswers(final int cutMs) {
        silent.add(nodes.get(0));
        unanswered.add(nodes.get(0));
        world.divide(Map.of(nodes.get(0), 1));
        writeMany(3_000);
        world.run(cutMs);
        put("colour", "blue");

        world.divide(Map.of());
        world.run(3_500);

        assertNotEquals(node(1).state(), node(1).localState());
        await(() -> "blue".equals(certified(node(1)).get("colour")));
    }

    @Test
    void shouldCopyEachStateAgainIfOthersHaveMergedItsWrites() {
        unanswered.add(nodes.get(0));
        writeMany(3_000);
        awaitMerged();

        for (int i = 0; i < 3; i++) {
            final long startNs = world.nanoTime();
            put("colour", "blue" + i);
            assertTrue(world.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(4));
        }
    }

    @Test
    void shouldNotSendManyWritesToOthersWhileItMergesThem() {
        silent.add(nodes.get(0));
        world.divide(Map.of(nodes.get(0), 1));
        writeMany(3_000);
        world.run(2_000);
        world.divide(Map.of());

        // If the model loses an answer, the node pauses for a second, and then answers requests. So each request
        // follows an outcome.
        for (final int endCount = outcomeCount + 2_500; outcomeCount < endCount; ) {
            final int count = outcomeCount;
            await(() -> outcomeCount > count);
            final long before = world.messageCount();
            node(1).provisionalWrites().onMessage(nodes.get(1), new BranchMessage.Want(VectorClock.EMPTY));
            assertEquals(before, world.messageCount());
        }
    }

    @Test
    void shouldSendManyWritesToANewNeighbourOnlyIfItAsksAgain() {
        world.divide(Map.of(nodes.get(0), 1));
        writeMany(1_000);
        world.run(2_000);
        final ProvisionalWrites writer = node(1).provisionalWrites();
        final BranchMessage request = new BranchMessage.Want(VectorClock.EMPTY);
        final long before = world.messageCount();

        writer.onMessage(nodes.get(1), request);
        assertEquals(before, world.messageCount());

        writer.onMessage(nodes.get(1), request);
        assertEquals(before + 1, world.messageCount());
    }

    @Test
    void shouldSendTheWritesOfOthersOnlyAtItsNextRepetition() {
        cutOffTheFirstTwo();
        world.run(1_000 - TimeUnit.NANOSECONDS.toMillis(world.nanoTime()) % 1_000); // all nodes repeat at full seconds

        write(1, "colour", "red");
        await(() -> changes(2).equals(Map.of("colour", "red")));

        assertEquals(Set.of(nodes.get(0)), senders);
        world.run(1_000);
        assertEquals(Set.of(nodes.get(0), nodes.get(1)), senders);
    }

    /** While the ledger merges many writes, nodes do not copy them. They must continue if the merging node stops. */
    @Test
    void shouldMergeManyWritesIfTheirWriterStopsMeanwhile() {
        final int count = 2_000;
        cutOffTheFirstTwo();
        writeMany(count);
        await(() -> node(2).provisionalWrites().waitingCount() == count);
        world.divide(Map.of(nodes.get(1), 1));
        await(() -> certified(node(4)).size() > 1);
        world.divide(Map.of(nodes.get(0), 1));
        assertTrue(certified(node(4)).size() < count, "the merge has not ended");
        await(() -> certified(node(4)).size() == 1 + count);
    }

    @Test
    void shouldShowTheSameValuesOnEachSideOfACut() {
        cutOffTheFirstTwo();
        write(1, "colour", "red");
        await(() -> changes(2).equals(Map.of("colour", "red")));
        write(2, "colour", "orange");
        assertTrue(write(2, "shape", "round") <= 2);
        await(() -> changes(1).equals(Map.of("colour", "orange", "shape", "round")));
        assertEquals(Map.of("shape", "round"), changes(1, "s"));
        assertEquals(Map.of(), changes(4));
        put("colour", "blue");

        world.divide(Map.of());
        awaitMerged();
        final Map<String, String> map = certified(node(1));
        assertEquals("blue", map.remove("colour"));
        assertEquals("round", map.remove("shape"));
        assertEquals(Set.of("red", "orange"), Set.copyOf(map.values()));
        assertTrue(map.keySet().stream().allMatch(key -> key.startsWith("conflicts/colour/")));
        assertEquals(Map.of(), changes(1));
    }

    private Map<String, String> changes(final int node, final String prefix) {
        final Map<String, String> changes = changes(node);
        changes.keySet()
                .retainAll(node(node).provisionalWrites().changes(prefix.getBytes(US_ASCII)).keySet().stream()
                        .map(key -> new String(key, US_ASCII))
                        .toList());
        return changes;
    }

    /** Neither writer has seen the other write, so the ids of the writers decide. */
    @Test
    void shouldOrderConcurrentWritesAsTheLedgerDoesLater() {
        world.divide(Map.of(nodes.get(0), 1, nodes.get(1), 2));
        write(1, "colour", "red");
        write(2, "colour", "orange");

        cutOffTheFirstTwo();
        await(() -> node(1).provisionalWrites().waitingCount() == 2
                && node(2).provisionalWrites().waitingCount() == 2);
        await(() -> changes(1).equals(changes(2)));
        final String seen = changes(1).get("colour");

        world.divide(Map.of());
        awaitMerged();
        assertEquals(seen, certified(node(4)).get("colour"));
    }

    /** Another node merges the write, although its writer is lost for good. */
    @Test
    void shouldMergeTheWritesOfANodeThatIsDown() {
        cutOffTheFirstTwo();
        write(1, "colour", null);
        await(() -> changes(2).equals(Map.of("colour", "-")));
        world.crash(nodes.getFirst());
        world.divide(Map.of());
        await(() -> !certified(node(2)).containsKey("colour"));
    }

    @Test
    void shouldKeepWritesAfterARestart() {
        world.divide(Map.of(nodes.getFirst(), 1));
        for (int i = 0; i < 10; i++) {
            assertEquals(1, write(1, "colour", "red" + i));
            world.crash(nodes.getFirst());
            world.start(nodes.getFirst());
            assertEquals(Map.of("colour", "red" + i), changes(1));
        }
        world.divide(Map.of());
        awaitMerged();
        assertEquals(Map.of("colour", "red9"), certified(node(4)));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void shouldKeepWritesAfterAFullDisk(final int lastPinCount) {
        world.divide(Map.of(nodes.getFirst(), 1));
        pinRoom = lastPinCount;
        final List<Integer> counts = new ArrayList<>();
        despiteFullDisk(() ->
                node(1).provisionalWrites().put("shape".getBytes(US_ASCII), "round".getBytes(US_ASCII), counts::add));
        for (int ms = 0; ms < 20_000; ms += STEP_MS) {
            despiteFullDisk(() -> world.run(STEP_MS));
        }
        pinRoom = Integer.MAX_VALUE;
        await(() -> !counts.isEmpty());
        world.crash(nodes.getFirst());
        world.start(nodes.getFirst());
        assertEquals(Map.of("shape", "round"), changes(1));
    }

    private static void despiteFullDisk(final Runnable action) {
        try {
            action.run();
        } catch (final UncheckedIOException e) {
            // a host reports it, and continues
        }
    }

    /** Messages and commands contain only some of them. */
    @Test
    void shouldExchangeAndMergeManyWrites() {
        cutOffTheFirstTwo();
        final List<Integer> counts = new ArrayList<>();
        final byte[] value = new byte[1_024];
        for (int i = 0; i < 1_000; i++) {
            final byte[] key = ("key" + i).getBytes(US_ASCII);
            assertTrue(node(1).provisionalWrites().put(key, value, counts::add));
        }
        await(() -> counts.size() == 1_000 && node(2).provisionalWrites().waitingCount() == 1_000);
        world.divide(Map.of());
        awaitMerged();
        assertEquals(1_001, certified(node(4)).size());
    }

    @Test
    void shouldMergeAtOnceWithoutACut() {
        write(2, "colour", "red");
        await(() -> "red".equals(certified(node(4)).get("colour")));
        assertThrows(IllegalArgumentException.class, () -> write(2, "\0w", "x"));
    }

    /** The ledger refuses it, and all later writes would wait for it. */
    @Test
    void shouldIgnoreAReservedKeyOfAnotherNode() {
        final Digest hostile = nodes.getFirst();
        final ProvisionalWrite reserved =
                new ProvisionalWrite(hostile, VectorClock.EMPTY.with(hostile, 1), new byte[] {0, 'w'}, null, null);
        node(2).onMessage(hostile, new BranchMessage.Writes(List.of(reserved)));
        write(2, "colour", "red");
        await(() -> "red".equals(certified(node(4)).get("colour")));
    }

    @Test
    void shouldIgnoreAnEntryThatOnlyResemblesAConflict() {
        put("conflicts/colour/" + nodes.getFirst() + "/9999999999999999999", "red");
        assertEquals(List.of(), WriteConflict.all(new CertifiedMap(node(4).localState(), ledger::frame)));
    }

    /** Node 5 recovers the ledger from a state without the first write. The second one must not wait for it. */
    @Test
    void shouldExchangeWritesAfterARecoveryHasLostEarlierOnes() {
        world.divide(Map.of(nodes.get(4), 1));
        write(1, "shape", "round");
        await(() -> node(1).provisionalWrites().waitingCount() == 0
                && node(2).provisionalWrites().waitingCount() == 0);
        world.crash(nodes.get(2));
        world.crash(nodes.get(3));
        assertTrue(node(5).recover(List.of(nodes.get(4))));
        await(() -> node(5).state().epoch() > 2);
        world.divide(Map.of());
        final Map<String, String> recovered =
                Map.of("colour", "green"); // a node has no state before it has copied this one
        await(() -> certified(node(1)).equals(recovered) && certified(node(2)).equals(recovered));
        cutOffTheFirstTwo();
        write(1, "size", "small");
        await(() -> changes(2).equals(Map.of("size", "small")));
        world.divide(Map.of());
        await(() -> "small".equals(certified(node(5)).get("size")));
    }
}
