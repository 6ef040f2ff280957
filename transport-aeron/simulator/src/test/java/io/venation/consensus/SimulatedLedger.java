package io.venation.consensus;

import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.internal.LedgerNode;
import io.venation.node.internal.Host;
import io.venation.receipt.Digest;
import io.venation.sim.Fault;
import io.venation.sim.internal.World;
import io.venation.sim.internal.ledger.ModelLedger;
import io.venation.store.FrameSource;
import io.venation.store.LocalStore;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Simulated nodes with a ledger. Its founder is the first node. */
public final class SimulatedLedger implements AutoCloseable {
    private static final int ATTEMPT_LIMIT = 60;

    public final World world;
    public final List<Digest> nodes;
    /** Nodes that get no frames from others. */
    public final Set<Digest> deprived = new HashSet<>();

    /** By node: the store of its last start. */
    public final Map<Digest, LocalStore> stores = new HashMap<>();

    private final ModelLedger ledger;

    public SimulatedLedger(final long seed, final int nodeCount, final Set<Fault> faults) {
        this(seed, nodeCount, faults, host -> host);
    }

    /** Creates nodes whose consensus uses other hosts. */
    public SimulatedLedger(
            final long seed, final int nodeCount, final Set<Fault> faults, final UnaryOperator<Host> hosts) {
        world = new World(seed, faults, null);
        nodes = Stream.generate(world::newId).limit(nodeCount).toList();
        final EpochHistory founding = new EpochHistory(nodes.getFirst(), nodes.getFirst(), world::isValid);
        final Map<Digest, StrangerNode> starting = new HashMap<>();
        ledger = new ModelLedger(world, (host, store, kernels, others, clusters) -> {
            stores.put(host.self(), store);
            return new LedgerNode(
                    host,
                    founding,
                    store,
                    kernels,
                    OrderedMap::new,
                    digest -> deprived.contains(host.self()) ? FrameSource.NOT_FOUND : others.get(digest),
                    starting.get(host.self()).clusters(clusters),
                    () -> nodes);
        });
        for (final Digest id : nodes) {
            world.add(id, null, host -> {
                final StrangerNode node = new StrangerNode(host, hosts);
                starting.put(id, node);
                return node.with(ledger.start(node.ledgerHost()));
            });
        }
        world.run(1_000);
    }

    /** Returns the ledger of a node, or null if the node is down. */
    public LedgerNode node(final int index) {
        final StrangerNode node = world.protocol(nodes.get(index), StrangerNode.class);
        return node == null ? null : node.ledger();
    }

    /** Returns the latest epoch that any running node knows. */
    public Epoch latest() {
        return IntStream.range(0, nodes.size())
                .mapToObj(this::node)
                .filter(Objects::nonNull)
                .map(node -> node.history().latest())
                .max(Comparator.comparingLong(Epoch::number))
                .orElseThrow();
    }

    /** Lets the first nodes call for other members until these have begun, or for a minute. */
    public void replaceMembers(final List<Digest> members, final Epoch.Trust trust, final int callerCount) {
        final long next = latest().number() + 1;
        for (int i = 0; i < ATTEMPT_LIMIT && latest().number() < next; i++) {
            for (int caller = 0; caller < callerCount; caller++) {
                if (node(caller) != null) {
                    node(caller).replaceMembers(members, trust);
                }
            }
            world.run(1_000);
        }
    }

    @Override
    public void close() {
        ledger.close();
    }
}
