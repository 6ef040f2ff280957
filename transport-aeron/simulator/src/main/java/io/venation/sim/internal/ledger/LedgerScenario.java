package io.venation.sim.internal.ledger;

import io.venation.hashing.FrameKernels;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.LedgerState;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.ledger.StateMachine;
import io.venation.ledger.internal.LedgerCodec;
import io.venation.ledger.internal.LedgerNode;
import io.venation.ledger.internal.ReplicatedStateMachine;
import io.venation.node.Certificate;
import io.venation.node.internal.Host;
import io.venation.node.internal.MessageCodec;
import io.venation.receipt.Digest;
import io.venation.sim.internal.Scenario;
import io.venation.sim.internal.World;
import io.venation.store.RootedStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Lets 3 to 5 nodes change a map in a ledger, and replaces its members or their log several times. No command is lost or
 * applied twice.
 * The order of the commands explains all results, and agrees with real time. In the end, all nodes have the same map.
 *
 * <p>In some runs, a majority of the members is lost, and returns later. One or two others recover the ledger. Only commands after
 * the height of the recovery are lost. If the members have signed states after both recoveries, the ledger is split, and all nodes
 * must report it.
 */
public class LedgerScenario implements Scenario {
    private static final int FEWEST_NODES = 3;
    private static final int MOST_NODES = 5;
    private static final int MOST_MEMBERS = 3;
    private static final long FAULTY_MS = 60_000;
    private static final int BURST_COUNT = 40;
    private static final int MOST_IN_BURST = 5;
    private static final int HAND_OVER_COUNT = 10;
    private static final long PROPOSAL_MS = 2_000;

    private static final int RECOVERY_INTERVAL = 3;
    private static final int KEEPER_COUNT = 2;
    private static final long LONGEST_LOSS_MS = 30_000;
    private static final long OPERATOR_MS = 500;

    /** By node: the last state that was checked. */
    private final Map<LedgerNode, LedgerState> followed = new HashMap<>();

    private EpochHistory founding;
    private ModelLedger ledger;
    private AppliedCommands commands;
    /** These nodes stay members after each change, so that they can recover the ledger. Empty if no majority is lost in this run. */
    private List<Digest> keepers = List.of();
    /** The latest state that any node has known, or null. */
    private LedgerState latest;

    private String violation;
    private boolean isLastSubmitted;

    /** Creates the scenario for one run. */
    public LedgerScenario() {}

    /** Creates the machine of a member. Tests plant bugs here. */
    public ReplicatedStateMachine machine(
            final Host host,
            final EpochHistory history,
            final Epoch epoch,
            final RootedStore store,
            final StateMachine map,
            final FrameKernels kernels) {
        return new ReplicatedStateMachine(history, epoch, store, map, kernels);
    }

    /** Returns the epochs whose clusters a node runs. Tests plant bugs here. */
    protected List<Epoch> epochs(final List<Epoch> needed, final EpochHistory known) {
        return needed;
    }

    /** Creates the clusters. Tests plant bugs here. */
    protected ModelLedger clusters(final World world, final ModelLedger.NodeFactory factory) {
        return new ModelLedger(world, factory);
    }

    /** Creates the first epoch. Tests plant bugs here. */
    protected EpochHistory founding(final World world, final Digest founder) {
        return new EpochHistory(founder, founder, world::isValid);
    }

    @Override
    public MessageCodec codec() {
        return new LedgerCodec();
    }

    @Override
    public void start(final World world) {
        final List<Digest> nodes = new ArrayList<>();
        for (int i = world.random().nextInt(FEWEST_NODES, MOST_NODES + 1); i > 0; i--) {
            nodes.add(world.newId());
        }
        founding = founding(world, nodes.getFirst());
        commands = new AppliedCommands(founding);
        ledger = clusters(
                world,
                (host, store, kernels, others, clusters) ->
                        new LedgerNode(
                                host,
                                founding,
                                store,
                                kernels,
                                OrderedMap::new,
                                others,
                                clusters,
                                () -> others(nodes, host)) {
                            @Override
                            public ReplicatedStateMachine machine(
                                    final EpochHistory history, final Epoch epoch, final StateMachine map) {
                                final AppliedCommands.RecordingMap recording =
                                        commands.new RecordingMap(map, epoch.number(), this::history);
                                recording.machine =
                                        LedgerScenario.this.machine(host, history, epoch, store, recording, kernels);
                                return recording.machine;
                            }

                            @Override
                            public List<Epoch> epochs() {
                                return LedgerScenario.this.epochs(super.epochs(), history());
                            }
                        });
        nodes.forEach(node -> world.add(node, null, ledger::start));
        for (int i = 0; i < BURST_COUNT; i++) {
            world.after(world.random().nextLong(FAULTY_MS), () -> {
                final LedgerNode node = randomNode(world);
                for (int k = world.random().nextInt(MOST_IN_BURST); k >= 0; k--) {
                    submit(world, node);
                }
            });
        }
        for (int i = world.random().nextInt(HAND_OVER_COUNT); i > 0; i--) {
            world.after(world.random().nextLong(FAULTY_MS), () -> replaceMembers(world, new ArrayList<>(nodes)));
        }
        if (world.random().nextInt(RECOVERY_INTERVAL) == 0) {
            keepers = List.copyOf(nodes.subList(0, KEEPER_COUNT));
            world.after(world.random().nextLong(FAULTY_MS), () -> loseMajority(world));
        }
    }

    /**
     * Stops all members except one, which recovers the ledger. They return later, and can be a majority. One of them may do the same as
     * soon as it has started, before it receives a message about the first recovery.
     */
    private void loseMajority(final World world) {
        final int survivor = world.random().nextInt(KEEPER_COUNT);
        final Digest rival = world.random().nextBoolean() ? keepers.get(KEEPER_COUNT - 1 - survivor) : null;
        for (final Digest member : latestEpoch().members()) {
            if (!member.equals(keepers.get(survivor))) {
                world.crash(member);
                world.after(world.random().nextLong(LONGEST_LOSS_MS), () -> {
                    world.start(member);
                    if (member.equals(rival)) {
                        recover(world, member);
                    }
                });
            }
        }
        recover(world, keepers.get(survivor));
    }

    /** Recovers the ledger at a node, as soon as the node runs and has the latest state. */
    private void recover(final World world, final Digest survivor) {
        final LedgerNode node = world.protocol(survivor, LedgerNode.class);
        final List<Digest> next = new ArrayList<>(world.nodes());
        next.removeIf(each -> each.equals(survivor) || world.random().nextBoolean());
        next.addFirst(survivor);
        if (node == null
                || node.state() == null
                || !node.state().equals(node.localState())
                || !node.recover(next.subList(0, Math.min(next.size(), MOST_MEMBERS)))) {
            world.after(OPERATOR_MS, () -> recover(world, survivor));
        }
    }

    private static List<Digest> others(final List<Digest> nodes, final Host host) {
        return nodes.stream().filter(node -> !node.equals(host.self())).toList();
    }

    private static LedgerNode randomNode(final World world) {
        return world.protocol(
                world.nodes().get(world.random().nextInt(world.nodes().size())), LedgerNode.class);
    }

    private void replaceMembers(final World world, final List<Digest> nodes) {
        final Epoch latest = latestEpoch();
        if (world.random().nextBoolean()) { // the log has become long
            replaceMembers(world, latest.members(), latest.number());
            return;
        }
        final int count = world.random().nextInt(1, MOST_MEMBERS + 1);
        nodes.removeAll(keepers);
        while (!nodes.isEmpty() && nodes.size() + keepers.size() > count) {
            nodes.remove(world.random().nextInt(nodes.size()));
        }
        nodes.addAll(0, keepers);
        replaceMembers(world, nodes, latest.number());
    }

    /** Lets a member replace the members, again and again until the next epoch begins. */
    private void replaceMembers(final World world, final List<Digest> nodes, final long epoch) {
        if (latestEpoch().number() > epoch) {
            return;
        }
        final LedgerNode node = randomNode(world);
        if (node != null) {
            node.replaceMembers(nodes);
        }
        world.after(PROPOSAL_MS, () -> replaceMembers(world, nodes, epoch));
    }

    private Epoch latestEpoch() {
        return ledger.running().stream()
                .map(node -> node.history().latest())
                .max(Comparator.comparingLong(Epoch::number))
                .orElse(founding.latest());
    }

    /** Submits a command, if the node runs. */
    private void submit(final World world, final LedgerNode node) {
        if (node == null) {
            return;
        }
        final AppliedCommands.Put put = commands.next(world, node);
        final byte[] command = put.command();
        node.submit(new UnsafeBuffer(command), 0, command.length, put.withReceipt, outcome -> {
            commands.finish(put, outcome, world.nanoTime());
            if (put.withReceipt && !isProven(node, outcome, command)) {
                violation = "a receipt does not prove its command";
            }
        });
    }

    private static boolean isProven(final LedgerNode node, final Outcome outcome, final byte... command) {
        final CommitReceipt receipt = outcome.receipt();
        final EpochHistory history = node.history();
        return receipt != null
                && Arrays.equals(command, receipt.applied().command())
                && (receipt.state().epoch() > history.latest().number() || history.isValid(receipt));
    }

    @Override
    public String violation(final World world) {
        ledger.running().forEach(commands::learn);
        if (commands.isSplit()) {
            return violation; // the other checks are for one ledger
        }
        if (violation == null) {
            violation = commands.violation();
        }
        return violation == null ? wrongState(world) : violation;
    }

    /**
     * Checks that each node follows states that a majority has signed. The latest one must contain a map that members have had,
     * and survive a crash of all nodes.
     */
    private String wrongState(final World world) {
        for (final LedgerNode node : ledger.running()) {
            final LedgerState state = node.state();
            if (state == null || state.equals(followed.put(node, state))) {
                continue;
            }
            final Certificate certificate = node.certificate();
            final Epoch signers = node.history().signers(state);
            if (signers == null || !signers.isCertified(certificate) || !world.isValid(certificate)) {
                return "a node follows a state that no majority has signed";
            }
            if (state.isAfter(latest)) {
                latest = state;
                if (certificate.signatures().stream()
                        .anyMatch(vote -> !ledger.isDurable(vote.node(), state.stateRoot()))) {
                    return "a member has signed a state that is not on its disk";
                }
                if (!commands.isKnown(new CertifiedMap(state, ledger::frame).root())) {
                    return "the members have signed a map that none of them has had";
                }
            }
        }
        return null;
    }

    @Override
    public String missing(final World world) {
        if (!isLastSubmitted) {
            isLastSubmitted = true;
            ledger.running().forEach(node -> submit(world, node));
        }
        final List<LedgerNode> running = ledger.running();
        if (commands.isSplit()) {
            return ledger.isSplitReported()
                            || running.stream()
                                            .map(LedgerNode::state)
                                            .distinct()
                                            .count()
                                    == 1
                    ? null
                    : "the ledger is split, and a node does not report it";
        }
        final long missingCount = commands.missingCount(running);
        if (missingCount > 0) {
            return missingCount + " commands have no outcome";
        }
        if (latest == null
                || !running.stream().allMatch(node -> latest.equals(node.state()))
                || !world.nodes().stream().allMatch(node -> ledger.isPinned(node, latest.stateRoot()))) {
            return "a node does not have the latest state";
        }
        if (running.stream().anyMatch(node -> !commands.isEachReceiptValid(node.history()))) {
            return "a node cannot check all receipts";
        }
        final Map<ByteBuffer, byte[]> map = new HashMap<>();
        commands.replay(map);
        return world.nodes().stream().allMatch(node -> isSame(map, latest, digest -> ledger.frame(node, digest)))
                ? null
                : "a node does not have the latest map";
    }

    private static boolean isSame(
            final Map<ByteBuffer, byte[]> map, final LedgerState state, final Function<Digest, byte[]> disk) {
        final Map<ByteBuffer, byte[]> entries = new HashMap<>();
        new CertifiedMap(state, disk).scan(new byte[0], (key, value) -> entries.put(ByteBuffer.wrap(key), value));
        return entries.keySet().equals(map.keySet())
                && map.entrySet().stream()
                        .allMatch(entry -> Arrays.equals(entry.getValue(), entries.get(entry.getKey())));
    }

    @Override
    public void close() {
        if (ledger != null) {
            ledger.close();
        }
    }
}
