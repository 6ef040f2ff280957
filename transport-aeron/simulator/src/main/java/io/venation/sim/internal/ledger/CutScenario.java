package io.venation.sim.internal.ledger;

import io.venation.ledger.CertifiedMap;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.Ledger;
import io.venation.ledger.LedgerState;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.StateMachine;
import io.venation.ledger.internal.LedgerCodec;
import io.venation.ledger.internal.LedgerNode;
import io.venation.ledger.internal.LedgerProtocol;
import io.venation.ledger.internal.LocalStates;
import io.venation.ledger.internal.MergedWrites;
import io.venation.ledger.internal.ProvisionalWrite;
import io.venation.ledger.internal.ProvisionalWrites;
import io.venation.ledger.internal.WriteConflict;
import io.venation.node.internal.Host;
import io.venation.node.internal.MessageCodec;
import io.venation.receipt.Digest;
import io.venation.sim.Fault;
import io.venation.sim.internal.Scenario;
import io.venation.sim.internal.World;
import io.venation.store.FrameStore;
import io.venation.store.LocalStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Lets 3 to 5 nodes change a map while the lines between them are cut, in any shape, and again within a cut. Each node is on several sides in
 * turn. Most changes are provisional. The others need a majority, and expect a certain value.
 *
 * <p>In the end, all nodes have the same map, and each confirmed change is in the map or among the conflicts.
 */
public class CutScenario implements Scenario {
    private static final int FEWEST_NODES = 3;
    private static final int MOST_NODES = 5;
    private static final int MOST_MEMBERS = 3;
    private static final long FAULTY_MS = 60_000;
    private static final int BURST_COUNT = 50;
    private static final int MOST_IN_BURST = 4;
    private static final int HAND_OVER_COUNT = 4;
    private static final long PROPOSAL_MS = 2_000;
    private static final long LONGEST_CUT_MS = 8_000;
    private static final int KEY_COUNT = 4;

    /** A change of one key. The values are unique. Null stands for a key without a value. */
    private static final class Change {
        private final byte[] key;
        private final Long value;
        private Long replaced;
        /** Null if the change needs a majority. */
        private ProvisionalWrite write;
        /** Whether it has succeeded. Null if it has no outcome. */
        private Boolean isDone;

        Change(final byte[] key, final Long value) {
            this.key = key;
            this.value = value;
        }
    }

    private final List<Change> changes = new ArrayList<>();
    private Map<Digest, Integer> groups = new HashMap<>();
    private World world;
    private ModelLedger ledger;
    /** Of the last change with an outcome. */
    private long height;

    private String violation;

    /** Creates the scenario for one run. */
    public CutScenario() {}

    /** Creates the clusters. Tests plant bugs here. */
    ModelLedger clusters(final ModelLedger.NodeFactory factory) {
        return new ModelLedger(world, factory);
    }

    /** Creates the map of a member. Tests plant bugs here. */
    protected StateMachine map(final FrameStore store) {
        return new OrderedMap(store);
    }

    /** Creates the provisional writes of a node. Tests plant bugs here. */
    public ProvisionalWrites writes(
            final Host host,
            final LocalStore store,
            final LedgerProtocol protocol,
            final LocalStates states,
            final Consumer<Runnable> force,
            final Supplier<List<Digest>> neighbours,
            final Ledger client) {
        return new ProvisionalWrites(host, store, protocol, states, force, neighbours, client);
    }

    @Override
    public MessageCodec codec() {
        return new LedgerCodec();
    }

    /** Provisional writes need nodes that trust each other. */
    @Override
    public Set<Fault> faults() {
        return EnumSet.complementOf(EnumSet.of(Fault.LIARS));
    }

    private int random(final int bound) {
        return world.random().nextInt(bound);
    }

    @Override
    public void start(final World created) {
        world = created;
        final List<Digest> nodes = new ArrayList<>();
        for (int i = FEWEST_NODES + random(MOST_NODES + 1 - FEWEST_NODES); i > 0; i--) {
            nodes.add(world.newId());
        }
        final EpochHistory founding = new EpochHistory(nodes.getFirst(), nodes.getFirst(), world::isValid);
        ledger = clusters((host, store, kernels, others, clusters) -> {
            final List<Digest> neighbours =
                    nodes.stream().filter(node -> !node.equals(host.self())).toList();
            return new LedgerNode(host, founding, store, kernels, this::map, others, clusters, () -> neighbours) {
                @Override
                protected ProvisionalWrites newProvisionalWrites(
                        final LedgerProtocol protocol, final LocalStates states, final Ledger client) {
                    return writes(host, store, protocol, states, clusters::force, () -> neighbours, client);
                }
            };
        });
        nodes.forEach(node -> world.add(node, null, ledger::start));
        world.after(0, () -> replaceMembers(nodes, 1));
        for (int i = random(HAND_OVER_COUNT); i > 0; i--) {
            world.after(world.random().nextLong(FAULTY_MS), () -> {
                final List<Digest> next = new ArrayList<>(nodes);
                Collections.shuffle(next, new java.util.Random(world.random().nextLong()));
                final LedgerNode node = randomNode();
                if (node != null) {
                    replaceMembers(next, node.history().latest().number());
                }
            });
        }
        for (int i = 0; i < BURST_COUNT; i++) {
            world.after(world.random().nextLong(FAULTY_MS), () -> {
                final LedgerNode node = randomNode();
                for (int k = random(MOST_IN_BURST); k >= 0 && node != null; k--) {
                    change(node);
                }
            });
        }
        divide();
    }

    /** Returns a node, or null if it is down. */
    private LedgerNode randomNode() {
        return world.protocol(world.nodes().get(random(world.nodes().size())), LedgerNode.class);
    }

    /** Lets the first nodes keep the ledger. Repeats this until the next epoch begins, or until the faults end. */
    private void replaceMembers(final List<Digest> nodes, final long epoch) {
        final LedgerNode node = randomNode();
        if (node != null && node.history().latest().number() > epoch) {
            return;
        }
        if (node != null) {
            node.replaceMembers(nodes.subList(0, MOST_MEMBERS));
        }
        world.after(PROPOSAL_MS, () -> replaceMembers(nodes, epoch));
    }

    /** Cuts all lines between some groups, cuts each group again, or repairs all lines. */
    private void divide() {
        if (world.nanoTime() < FAULTY_MS * 1_000_000) {
            world.after(world.random().nextLong(LONGEST_CUT_MS), this::divide);
            final Map<Digest, Integer> next = new HashMap<>();
            if (random(3) > 0) {
                world.nodes().forEach(node -> next.put(node, 2 * groups.getOrDefault(node, 0) + random(2)));
            }
            groups = next;
            world.divide(next);
        }
    }

    private static byte[] bytes(final Long value) {
        return value == null
                ? null
                : ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    private static Long value(final byte[] bytes) {
        return bytes == null ? null : ByteBuffer.wrap(bytes).getLong();
    }

    private void change(final LedgerNode node) {
        final byte[] key = {(byte) ('a' + random(KEY_COUNT))};
        final Long next = (long) changes.size();
        if (random(4) == 0) {
            final Change change = new Change(key, next);
            changes.add(change);
            final LedgerState local = node.localState();
            final byte[] expected =
                    local == null ? null : new CertifiedMap(local, digest -> ledger.frame(digest)).get(key);
            change.replaced = value(expected);
            final byte[] command = expected == null
                    ? OrderedMap.putIfAbsent(key, bytes(next))
                    : OrderedMap.putIfValue(key, bytes(next), expected);
            node.submit(new UnsafeBuffer(command), 0, command.length, false, outcome -> {
                change.isDone = outcome.result()[0] == OrderedMap.DONE;
                height = Math.max(height, outcome.height());
            });
            return;
        }
        final Change change = new Change(key, random(4) == 0 ? null : next);
        changes.add(change);
        change.write = node.provisionalWrites().write(key, bytes(change.value), count -> {
            if (change.isDone != null) {
                violation = "a write was confirmed twice";
            }
            change.isDone = true;
        });
        change.replaced = value(change.write.replaced());
    }

    @Override
    public String violation(final World sameWorld) {
        return violation;
    }

    @Override
    public String missing(final World sameWorld) {
        final List<LedgerNode> running = ledger.running();
        if (running.stream().anyMatch(node -> node.provisionalWrites().waitingCount() > 0)) {
            return "a node has writes that the ledger has not merged";
        }
        final LedgerState latest = running.getFirst().state();
        if (latest == null
                || latest.height() < height
                || !running.stream()
                        .allMatch(node -> latest.equals(node.state()) && latest.equals(node.localState()))) {
            return "a node does not have the latest state";
        }
        violation = firstWrong(new CertifiedMap(latest, ledger::frame));
        return violation;
    }

    /** Returns what is wrong with the map, or null. */
    private String firstWrong(final CertifiedMap map) {
        for (byte key = 'a'; key < 'a' + KEY_COUNT; key++) {
            final String wrong = firstWrong(map, key);
            if (wrong != null) {
                return wrong;
            }
        }
        return null;
    }

    /**
     * Follows the values of a key back from the last one. Each change that has succeeded has replaced the value of another one, and no other
     * change has replaced the same value. Later changes replace earlier ones, so the list is read backwards.
     */
    private String firstWrong(final CertifiedMap map, final byte key) {
        final Long last = value(map.get(key));
        final Set<Long> replaced = new HashSet<>(); // the last value counts too
        final Set<Long> made = new HashSet<>();
        int absentCount = 1; // the key has no value at first
        for (final Change change : changes.reversed()) {
            if (change.key[0] != key) {
                continue;
            }
            final boolean isMerged = change.write != null
                    && MergedWrites.last(map::get, change.write.writer()) >= change.write.counter();
            if (change.write != null && !isMerged && change.isDone != null) {
                return "a confirmed write was not merged";
            }
            final boolean isConflict =
                    isMerged && map.get(WriteConflict.of(change.write).entryKey()) != null;
            if (isConflict && last != null && last.equals(change.replaced)) {
                return "a write was merged before the one that it replaces";
            }
            final boolean isReplaced =
                    change.value != null && (change.value.equals(last) || replaced.contains(change.value));
            final boolean isApplied = change.write == null
                    ? change.isDone == null ? isReplaced : change.isDone // a node that has crashed gets no outcome
                    : isMerged && !isConflict;
            if (!isApplied) {
                continue;
            }
            if (change.value != null && !isReplaced) {
                return "a change has vanished";
            }
            made.add(change.value);
            absentCount += change.value == null ? 1 : 0;
            absentCount -= change.replaced == null ? 1 : 0;
            if (change.replaced != null && !replaced.add(change.replaced)) {
                return "two changes have replaced the same value";
            }
        }
        if (absentCount != (last == null ? 1 : 0)) {
            return "a delete has vanished, or a change was applied twice";
        }
        return made.containsAll(replaced) && (last == null || made.contains(last))
                ? null
                : "a value comes from a change that has not succeeded";
    }

    @Override
    public void close() {
        if (ledger != null) {
            ledger.close();
        }
    }
}
