package io.venation.ledger.internal;

import io.venation.consensus.StrangerNode;
import io.venation.consensus.internal.Evidence;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.StateMachine;
import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.Host;
import io.venation.node.internal.HostDecorator;
import io.venation.node.internal.Signer;
import io.venation.receipt.Digest;
import io.venation.sim.internal.Scenario;
import io.venation.sim.internal.World;
import io.venation.sim.internal.consensus.LyingHost;
import io.venation.sim.internal.ledger.ModelLedger;
import io.venation.store.RootedStore;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Changes the members of a ledger that do not trust each other. One of the first four lies: it signs different votes and changes,
 * repeats old signatures of others, and accuses them with these. Users sign changes, and change their minds. Nodes replace lost members by
 * themselves.
 *
 * <p>Each change has the signatures of f + 1 honest members. In the end, the liar is no member.
 */
public class MembersScenario implements Scenario {
    private static final int MEMBER_COUNT = 4;
    private static final int SPARE_COUNT = 2;
    private static final long FAULTY_MS = 60_000;
    private static final long SECOND_MS = 1_000;
    private static final long GONE_NS = 10_000_000_000L;
    /** 30 s after the end of the faults. */
    private static final long NO_CLOCK_NS = 90_000_000_000L;

    private static final int DECISION_COUNT = 6;
    /** The liar repeats one of so many latest signatures. */
    private static final int RECENT_COUNT = 8;

    private static final long SLOWEST_USER_MS = 10_000;

    /** What the nodes have signed in an epoch, and what they know. */
    private static final class Known {
        /** By planned members: the members that have signed them. */
        private final Map<List<Digest>, Set<Digest>> signers = new HashMap<>();
        /** The same for the users of honest members. */
        private final Map<List<Digest>, Set<Digest>> users = new HashMap<>();
        /** The nodes that an honest member has ever missed. */
        private final Set<Digest> missed = new HashSet<>();
        /** By honest member: the latest signature in the log up to a height. */
        private final Map<Digest, Long> signedMs = new HashMap<>();

        private long attempt;
        private long height;
    }

    private World world;
    private ModelLedger ledger;
    private EpochHistory founding;
    /** Nodes that only the simulator lets lie are no candidates. */
    private final List<Digest> candidates = new ArrayList<>();

    private Digest liar;
    /** By member and epoch. */
    private final Map<Map.Entry<Digest, Epoch>, ReplicatedStateMachine> machines = new HashMap<>();

    private final Map<Long, Known> epochs = new HashMap<>();
    /** By observer and node: when the observer has last heard from the node. */
    private final Map<List<Digest>, Long> heardNs = new HashMap<>();
    /** Signed changes that the members have sent. */
    private final List<byte[]> changes = new ArrayList<>();

    private final LogFrame frame = new LogFrame(Kernels.select());
    private Epoch latest;
    private String violation;

    /** Creates the machine of a member. Tests plant bugs here. */
    protected ReplicatedStateMachine machine(final Parts parts) {
        return parts.correct();
    }

    /** Returns whether a node may replace another one without a user. Tests plant bugs here. */
    protected boolean isLost(final LedgerNode node, final Digest other, final boolean isGone) {
        return isGone || node.lies().containsKey(other);
    }

    /** What a machine consists of. */
    public record Parts(
            EpochHistory history,
            Epoch epoch,
            RootedStore store,
            StateMachine map,
            FrameKernels kernels,
            Function<byte[], Digest> evidence) {
        private ReplicatedStateMachine correct() {
            return new ReplicatedStateMachine(history, epoch, store, map, kernels, evidence);
        }
    }

    /** Signs everything, although the world reports two signatures of an honest node. */
    private final class Forger extends HostDecorator implements Signer {
        private final Signer signer;

        Forger(final Host host) {
            super(host);
            signer = host.signer();
        }

        /**
         * If the clock of the liar is ahead, nobody votes for its blocks. If its votes are also too late for each certificate, no member gets
         * two of its signatures for a round. So the liar finally proposes blocks with the time of their parents, which all members accept.
         */
        @Override
        public long clockMs() {
            return world.nanoTime() < NO_CLOCK_NS ? super.clockMs() : 0;
        }

        @Override
        public Signer signer() {
            return this;
        }

        @Override
        public void sign(final Statement statement, final Consumer<Signature> onSigned) {
            after(0, () -> onSigned.accept(world.sign(self(), statement)));
        }

        @Override
        public void verify(
                final Digest of, final Statement statement, final Signature signature, final Consumer<Boolean> then) {
            signer.verify(of, statement, signature, then);
        }
    }

    private Known known(final Epoch epoch) {
        return known(epoch.number());
    }

    private Known known(final long epoch) {
        return epochs.computeIfAbsent(epoch, key -> new Known());
    }

    private long random(final long bound) {
        return world.random().nextLong(bound);
    }

    @Override
    public void start(final World created) {
        world = created;
        final Digest founder = world.newId();
        founding = new EpochHistory(founder, founder, world::isValid);
        latest = founding.latest();
        final Map<Digest, StrangerNode> starting = new HashMap<>();
        ledger = new ModelLedger(world, (host, store, kernels, others, clusters) -> {
            final Clusters own = starting.get(host.self()).clusters(watched(clusters));
            return new LedgerNode(
                    host, founding, store, kernels, OrderedMap::new, others, recording(own), () -> world.nodes()) {
                @Override
                public ReplicatedStateMachine machine(
                        final EpochHistory history, final Epoch epoch, final StateMachine map) {
                    final ReplicatedStateMachine made = MembersScenario.this.machine(
                            new Parts(history, epoch, store, map, kernels, liarsOf(history, epoch)));
                    machines.put(Map.entry(host.self(), epoch), made);
                    return made;
                }
            };
        });
        while (candidates.size() < MEMBER_COUNT + SPARE_COUNT) {
            final Digest id = candidates.isEmpty() ? founder : world.newId();
            world.add(id, null, host -> {
                final StrangerNode node = new StrangerNode(host, this::lying);
                starting.put(id, node);
                return node.with(ledger.start(node.ledgerHost()));
            });
            if (!world.isLiar(id)) {
                candidates.add(id);
            }
        }
        liar = candidates.get(1 + (int) random(MEMBER_COUNT - 1));
        world.after(SECOND_MS, this::found);
        candidates.forEach(id -> world.after(random(SECOND_MS), () -> replaceLost(id)));
        world.after(SECOND_MS, this::attack);
        for (int i = 0; i < DECISION_COUNT; i++) {
            world.after(random(FAULTY_MS), this::decide);
        }
    }

    private Host lying(final Host host) {
        if (!host.self().equals(liar)) {
            return host;
        }
        return new LyingHost(
                new Forger(host),
                () -> latest.members().stream()
                        .filter(member -> !member.equals(host.self()))
                        .toList(),
                () -> latest.members().size() == MEMBER_COUNT);
    }

    /** Notices if a member blames an honest node. */
    private Clusters watched(final Clusters clusters) {
        return (Clusters) Proxy.newProxyInstance(
                Clusters.class.getClassLoader(), new Class<?>[] {Clusters.class}, (proxy, method, arguments) -> {
                    if ("onInvalid".equals(method.getName())
                            && candidates.contains(arguments[0])
                            && !liar.equals(arguments[0])) {
                        violation = "an honest node has sent an invalid entry: " + arguments[1];
                    }
                    return method.invoke(clusters, arguments);
                });
    }

    /** Remembers the signed changes, so that the liar can repeat them. */
    private Clusters recording(final Clusters clusters) {
        return (Clusters) Proxy.newProxyInstance(
                Clusters.class.getClassLoader(), new Class<?>[] {Clusters.class}, (proxy, method, arguments) -> {
                    if ("offer".equals(method.getName())) {
                        final byte[] entry = new byte[(int) arguments[2]];
                        ((DirectBuffer) arguments[1]).getBytes(0, entry);
                        if (frame.read(new UnsafeBuffer(entry), 0, entry.length)
                                instanceof final LogCommand.Candidate change) {
                            changes.add(entry);
                            known(change.next().number() - 1)
                                    .signers
                                    .computeIfAbsent(change.next().members(), key -> new HashSet<>())
                                    .add(change.signature().node());
                        }
                    }
                    return method.invoke(clusters, arguments);
                });
    }

    private LedgerNode node(final Digest id) {
        final StrangerNode node = world.protocol(id, StrangerNode.class);
        return node == null ? null : node.ledger();
    }

    /** Gives the ledger to the first members. */
    private void found() {
        if (latest.trust() == Epoch.Trust.MEMBERS) {
            world.after(SECOND_MS, this::found);
            final LedgerNode founder = node(candidates.getFirst());
            if (founder != null) {
                founder.replaceMembers(candidates.subList(0, MEMBER_COUNT), Epoch.Trust.NOBODY);
            }
        }
    }

    private boolean isMember(final LedgerNode node, final Digest id) {
        final Epoch epoch = node == null ? null : node.history().latest();
        return epoch != null
                && epoch.trust() == Epoch.Trust.NOBODY
                && epoch.members().contains(id);
    }

    private boolean isGone(final Digest observer, final Digest other) {
        return world.nanoTime() - heardNs.getOrDefault(List.of(observer, other), 0L) > GONE_NS;
    }

    /** Lets an honest member do once a second what a host does. */
    private void replaceLost(final Digest id) {
        world.after(SECOND_MS, () -> replaceLost(id));
        final LedgerNode node = node(id);
        for (final Digest other : candidates) {
            if (node(other) != null && random(4) > 0) {
                heardNs.put(List.of(id, other), world.nanoTime());
            }
        }
        if (!isMember(node, id) || id.equals(liar)) {
            return;
        }
        final Epoch epoch = node.history().latest();
        final List<Digest> next = new ArrayList<>(epoch.members());
        final List<Digest> spares = new ArrayList<>(candidates);
        spares.removeAll(next);
        final Predicate<Digest> isLost = other -> isLost(node, other, isGone(id, other));
        spares.removeIf(isLost);
        next.removeIf(isLost);
        for (final Digest member : epoch.members()) {
            if (isLost.test(member)) {
                next.add(spares.isEmpty() ? member : spares.removeFirst());
            }
            if (isGone(id, member) || node.lies().containsKey(member)) {
                known(epoch).missed.add(member);
            }
        }
        node.replaceLost(next, isLost);
    }

    /** Lets the users of some honest members sign the same change. */
    private void decide() {
        final Epoch epoch = latest;
        final List<Digest> next = new ArrayList<>(candidates);
        Collections.shuffle(next, new Random(random(Long.MAX_VALUE)));
        final List<Digest> wanted = List.copyOf(next.subList(0, MEMBER_COUNT));
        for (final Digest id : epoch.members()) {
            if (!id.equals(liar) && random(4) > 0) {
                world.after(random(SLOWEST_USER_MS), () -> {
                    final LedgerNode node = node(id);
                    if (isMember(node, id) && node.history().latest().equals(epoch)) {
                        known(epoch)
                                .users
                                .computeIfAbsent(wanted, key -> new HashSet<>())
                                .add(id);
                        node.replaceMembers(wanted, Epoch.Trust.NOBODY);
                    }
                });
            }
        }
    }

    /** Lets the liar do what the rules must prevent. */
    private void attack() {
        world.after(random(SECOND_MS), this::attack);
        final LedgerNode node = node(liar);
        if (!isMember(node, liar)) {
            return;
        }
        final Epoch epoch = node.history().latest();
        switch ((int) random(3)) {
            case 0 -> {
                final List<Digest> next = new ArrayList<>(candidates);
                next.remove((int) random(next.size()));
                node.replaceMembers(next.subList(0, MEMBER_COUNT), Epoch.Trust.NOBODY);
            }
            case 1 ->
                offer(epoch, changes.get(changes.size() - 1 - (int) random(Math.min(RECENT_COUNT, changes.size()))));
            default -> {
                final byte[] change = changes.get((int) random(changes.size()));
                final Signature other =
                        ((LogCommand.Candidate) frame.read(new UnsafeBuffer(change), 0, change.length)).signature();
                final byte[] forged =
                        new Evidence.Contradiction(vote(epoch, other, 1), vote(epoch, other, 2)).toBytes();
                final byte[] entry = new byte[frame.seal(new LogCommand.Accusation(forged))];
                frame.entry().getBytes(0, entry);
                offer(epoch, entry);
            }
        }
    }

    /** Returns a vote with a signature that belongs to something else. */
    private Certificate vote(final Epoch epoch, final Signature signature, final long value) {
        return new Certificate(
                new Statement(
                        founding.network(),
                        epoch.number(),
                        Statement.Kind.VOTE,
                        founding.network(),
                        new Digest(value, 0, 0, 0)),
                List.of(new Certificate.Vote(signature.node(), signature)));
    }

    private void offer(final Epoch epoch, final byte... entry) {
        world.protocol(liar, StrangerNode.class).clusters().offer(epoch, new UnsafeBuffer(entry), entry.length);
    }

    @Override
    public String violation(final World checked) {
        for (final Digest id : candidates) {
            final LedgerNode node = node(id);
            if (node == null || id.equals(liar)) {
                continue;
            }
            if (!Set.of(liar).containsAll(node.lies().keySet())) {
                violation = "the ledger has evidence against an honest node";
            }
            final Epoch epoch = node.history().latest();
            if (epoch.number() > latest.number()) {
                check(latest, epoch);
                latest = epoch;
            }
            final ReplicatedStateMachine machine = machines.get(Map.entry(id, epoch));
            if (isMember(node, id) && machine != null) {
                checkOrder(known(epoch), machine, epoch);
            }
        }
        return violation;
    }

    /** Checks who has wanted a change of the members. */
    private void check(final Epoch before, final Epoch next) {
        if (before.trust() == Epoch.Trust.MEMBERS || next.number() > before.number() + 1) {
            return;
        }
        final Known known = known(before);
        final Set<Digest> signers = known.signers.getOrDefault(next.members(), Set.of());
        if (signers.stream().filter(member -> !member.equals(liar)).count() < before.closeCount()) {
            violation = "the members have changed without the signatures of f + 1 honest ones";
        }
        if (known.users.getOrDefault(next.members(), Set.of()).size() < before.closeCount()
                && !known.missed.containsAll(before.members().stream()
                        .filter(member -> !next.members().contains(member))
                        .toList())) {
            violation = "a member was replaced without a reason";
        }
    }

    /** Checks that no signature replaces a later one. */
    private void checkOrder(final Known known, final ReplicatedStateMachine machine, final Epoch epoch) {
        if (machine.height() <= known.height || machine.plans().attempt() < known.attempt) {
            return;
        }
        known.height = machine.height();
        if (machine.plans().attempt() > known.attempt) {
            known.attempt = machine.plans().attempt();
            known.signedMs.clear();
        }
        for (final Digest member : epoch.members()) {
            final long signedMs = machine.plans().signedMs(member);
            if (signedMs < Objects.requireNonNullElse(known.signedMs.put(member, signedMs), 0L)) {
                violation = "an old signature has replaced a later one";
            }
        }
    }

    @Override
    public String missing(final World checked) {
        if (latest.trust() == Epoch.Trust.MEMBERS) {
            return "the first members have not begun";
        }
        return latest.members().contains(liar) ? "the liar is still a member" : null;
    }

    @Override
    public void close() {
        if (ledger != null) {
            ledger.close();
        }
    }
}
