package io.venation.sim.internal.ledger;

import io.venation.ledger.CertifiedMap;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.LedgerState;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.internal.Clusters;
import io.venation.ledger.internal.LedgerCodec;
import io.venation.ledger.internal.LedgerNode;
import io.venation.node.Certificate;
import io.venation.node.internal.Message;
import io.venation.node.internal.MessageCodec;
import io.venation.receipt.Digest;
import io.venation.sim.internal.Scenario;
import io.venation.sim.internal.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Damages the disks of a minority of three or five members, while they add keys to a map. All certificates lie on one chain, and the
 * damaged members rejoin.
 *
 * <p>In half of the runs, the cluster also passes a damaged log on to any members, and nothing detects it before they apply it. The ledger
 * may then halt, but still certifies no state that lacks a certified command.
 */
public class DisksScenario implements Scenario {
    private static final long FAULTY_MS = 50_000;
    private static final int PUT_COUNT = 60;
    private static final int FAULT_COUNT = 6;
    private static final long LONGEST_OUTAGE_MS = 5_000;
    private static final long RENEWAL_MS = 3_000;
    private static final int BLOCK_LENGTH = 64;

    private enum Target {
        LOG,
        STORE,
        HISTORY,
        RECORD,
        OLDER_RECORD,
        BOTH_RECORDS
    }

    private record Certified(LedgerState state, Set<ByteBuffer> keys) {}

    /** By height. */
    private final NavigableMap<Long, Certified> chain = new TreeMap<>();
    /** By node: the histories with which it has started. The first one is null. */
    private final Map<Digest, List<Message>> histories = new HashMap<>();
    /** The nodes that start with an older history next time. */
    private final Set<Digest> rolledBack = new HashSet<>();
    /** By node: its record at the fault before. */
    private final Map<Digest, byte[]> olderRecords = new HashMap<>();
    /** The nodes whose command after the faults has no receipt yet; null before these commands. */
    private Set<LedgerNode> waiting;

    private World world;
    private RandomGenerator random;
    private ModelLedger ledger;
    private boolean mayHalt;
    private int keyCount;
    private String violation;

    /** Creates the scenario for one run. */
    public DisksScenario() {}

    /** Returns the clusters that a node uses. Tests plant bugs here. */
    Clusters clusters(final Clusters model) {
        return model;
    }

    @Override
    public MessageCodec codec() {
        return new LedgerCodec();
    }

    @Override
    public void start(final World created) {
        world = created;
        random = world.random();
        final List<Digest> members = Stream.generate(world::newId)
                .limit(random.nextInt(4) == 0 ? 5 : 3)
                .toList();
        final EpochHistory founding = new EpochHistory(new Epoch(1, 0, members), members.getFirst(), world::isValid);
        ledger = new ModelLedger(
                world,
                (host, store, kernels, others, model) ->
                        new LedgerNode(
                                host,
                                founding,
                                store,
                                kernels,
                                OrderedMap::new,
                                others,
                                clusters(model),
                                () -> members) {
                            @Override
                            public void onStart(final Message persisted) {
                                super.onStart(readHistory(host.self(), persisted));
                            }

                            @Override
                            public void onState(final LedgerState state, final Certificate certificate) {
                                addToChain(state);
                                super.onState(state, certificate);
                            }
                        });
        members.forEach(member -> world.add(member, null, ledger::start));
        for (int i = 0; i < PUT_COUNT; i++) {
            atAnyTime(() -> put(world.protocol(any(members), LedgerNode.class), random.nextBoolean(), () -> {}));
        }
        for (int i = 0; i < FAULT_COUNT; i++) {
            atAnyTime(() -> damage(any(members.subList(0, members.size() / 2))));
        }
        mayHalt = random.nextBoolean();
        if (mayHalt) {
            atAnyTime(this::spreadDamage);
        }
        renew();
    }

    private void atAnyTime(final Runnable action) {
        world.after(random.nextLong(1, FAULTY_MS), action);
    }

    private <T> T any(final List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private Message readHistory(final Digest node, final Message persisted) {
        final List<Message> known = histories.computeIfAbsent(node, _ -> new ArrayList<>());
        known.add(persisted);
        return rolledBack.remove(node) ? any(known) : persisted;
    }

    private void put(final LedgerNode node, final boolean withReceipt, final Runnable then) {
        if (node != null) {
            final byte[] key =
                    ByteBuffer.allocate(Integer.BYTES).putInt(keyCount++).array();
            final byte[] command = OrderedMap.put(key, key);
            node.submit(new UnsafeBuffer(command), 0, command.length, withReceipt, _ -> then.run());
        }
    }

    private void damage(final Digest node) {
        final Target target = any(List.of(Target.values()));
        world.crash(node);
        world.trace("disk fault: " + target);
        final ModelFiles files = ledger.files(node);
        final byte[] older = olderRecords.put(node, files.copy());
        switch (target) {
            case LOG -> files.loseLogs();
            case STORE -> ledger.loseStore(node);
            case HISTORY -> rolledBack.add(node);
            case RECORD -> files.damageRecord(1, this::damaged);
            case OLDER_RECORD -> files.damageRecord(1, bytes -> older == null ? bytes : older);
            case BOTH_RECORDS -> files.damageRecord(2, this::damaged);
        }
        world.after(random.nextLong(LONGEST_OUTAGE_MS), () -> world.start(node));
    }

    /** Flips a bit, zeroes a block, truncates the bytes, or deletes them. */
    private byte[] damaged(final byte[] original) {
        final byte[] bytes = original.clone();
        final int offset = random.nextInt(bytes.length);
        return switch (random.nextInt(4)) {
            case 0 -> {
                bytes[offset] ^= (byte) (1 << random.nextInt(Byte.SIZE));
                yield bytes;
            }
            case 1 -> {
                Arrays.fill(bytes, offset, Math.min(bytes.length, offset + BLOCK_LENGTH), (byte) 0);
                yield bytes;
            }
            case 2 -> Arrays.copyOf(bytes, offset);
            default -> new byte[0];
        };
    }

    /** Most nodes crash at the same moment, so they also forget the last certificates. */
    private void spreadDamage() {
        world.trace("disk fault: the cluster has a damaged log");
        ledger.damageLogs(this::damaged);
        for (final Digest node : world.nodes()) {
            if (random.nextInt(4) > 0) {
                world.crash(node);
                world.after(random.nextLong(LONGEST_OUTAGE_MS), () -> world.start(node));
            }
        }
    }

    /** Begins an epoch with the same members if one of them has lost its log, as a real leader does. */
    private void renew() {
        world.after(RENEWAL_MS, this::renew);
        final LedgerNode node = world.protocol(world.nodes().getLast(), LedgerNode.class);
        if (node != null) {
            final Epoch latest = node.history().latest();
            if (latest.members().stream()
                    .anyMatch(member -> ledger.files(member).hasLostLog(latest))) {
                node.replaceMembers(latest.members());
            }
        }
    }

    /** No command removes a key. So each certified map must contain the one before it. */
    private void addToChain(final LedgerState state) {
        final Certified same = chain.get(state.height());
        if (same != null) {
            if (!same.state.equals(state)) {
                violation = "two certificates conflict at height " + state.height();
            }
            return;
        }
        if (ledger.frame(state.stateRoot()) == null) {
            return; // the last vote was so late that the members have freed the state
        }
        final Set<ByteBuffer> keys = new HashSet<>();
        new CertifiedMap(state, ledger::frame).scan(new byte[0], (key, _) -> keys.add(ByteBuffer.wrap(key)));
        final Map.Entry<Long, Certified> before = chain.lowerEntry(state.height());
        final Map.Entry<Long, Certified> after = chain.higherEntry(state.height());
        if ((before != null && !keys.containsAll(before.getValue().keys))
                || (after != null && !after.getValue().keys.containsAll(keys))) {
            violation = "a certified key is lost at height " + state.height();
        }
        chain.put(state.height(), new Certified(state, keys));
    }

    @Override
    public String violation(final World checked) {
        return violation;
    }

    @Override
    public String missing(final World checked) {
        if (mayHalt) {
            return null;
        }
        if (waiting == null) {
            waiting = new HashSet<>(ledger.running());
            ledger.running().forEach(node -> put(node, true, () -> waiting.remove(node)));
        }
        if (!waiting.isEmpty()) {
            return waiting.size() + " commands have no receipt";
        }
        return ledger.running().stream()
                        .allMatch(node -> node.appliedHeight(node.history().latest()) >= chain.lastKey())
                ? null
                : "a member has not rejoined";
    }

    @Override
    public void close() {
        if (ledger != null) {
            ledger.close();
        }
    }
}
