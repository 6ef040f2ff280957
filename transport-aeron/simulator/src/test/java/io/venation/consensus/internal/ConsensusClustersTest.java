package io.venation.consensus.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.consensus.SimulatedLedger;
import io.venation.consensus.StrangerNode;
import io.venation.consensus.internal.ConsensusMessage.Answered;
import io.venation.ledger.Epoch;
import io.venation.ledger.FalseStates;
import io.venation.ledger.LedgerState;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.ledger.internal.LedgerNode;
import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.Host;
import io.venation.node.internal.HostDecorator;
import io.venation.node.internal.Message;
import io.venation.node.internal.Signer;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.sim.Fault;
import io.venation.sim.internal.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Moves a ledger from members that trust each other to members that do not, and back. */
final class ConsensusClustersTest {
    private static final long SEED_COUNT = Math.max(5, Integer.getInteger("venation.sim.seeds", 0) / 100);

    private World world;
    private List<Digest> nodes;
    private SimulatedLedger ledger;
    private final Map<Integer, Outcome> outcomes = new HashMap<>();
    /** By number of the command: the node, and how often it had started. */
    private final Map<Integer, Start> starts = new HashMap<>();

    private int submittedCount;

    private record Start(Digest node, int number) {}

    private void start(final long seed, final Set<Fault> faults) {
        start(seed, 5, faults);
    }

    private void start(final long seed, final int nodeCount, final Set<Fault> faults) {
        ledger = new SimulatedLedger(seed, nodeCount, faults);
        world = ledger.world;
        nodes = ledger.nodes;
    }

    @AfterEach
    void close() {
        if (ledger != null) {
            ledger.close();
            ledger = null;
        }
        starts.clear();
        outcomes.clear();
    }

    private LedgerNode node(final int index) {
        return ledger.node(index);
    }

    private Epoch latest() {
        return ledger.latest();
    }

    private void submit(final int index, final boolean withReceipt) {
        add(index, withReceipt);
        if (node(index) != null) {
            node(index).sendCommands();
        }
    }

    private void add(final int index, final boolean withReceipt) {
        final LedgerNode node = node(index);
        if (node != null) {
            final int number = submittedCount++;
            starts.put(number, new Start(nodes.get(index), world.startCount(nodes.get(index))));
            final byte[] key = ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
            final byte[] command = OrderedMap.putIfAbsent(key, key);
            node.submit(new UnsafeBuffer(command), 0, command.length, withReceipt, outcome -> {
                assertEquals(null, outcomes.put(number, outcome));
                assertEquals(OrderedMap.DONE, outcome.result()[0]);
                if (withReceipt) {
                    assertTrue(node.history().isValid(outcome.receipt()));
                }
            });
        }
    }

    /** Submits commands without receipts, in as few frames as possible. */
    private void submitMany(final int index, final int count) {
        for (int i = 0; i < count; i++) {
            add(index, false);
        }
        if (node(index) != null) {
            node(index).sendCommands();
        }
    }

    private void replaceMembers(final List<Digest> members, final Epoch.Trust trust, final int callerCount) {
        ledger.replaceMembers(members, trust, callerCount);
        assertEquals(trust, latest().trust(), () -> "seed " + world.seed());
    }

    private void awaitOutcomes() {
        for (int i = 0; i < 60 && missingCount() > 0; i++) {
            world.run(1_000);
        }
        assertEquals(0, missingCount(), () -> "seed " + world.seed());
    }

    /** Returns how many commands have no outcome. If a node stops, its commands need none. */
    private long missingCount() {
        return starts.entrySet().stream()
                .filter(entry -> !outcomes.containsKey(entry.getKey()))
                .filter(entry -> world.startCount(entry.getValue().node())
                        == entry.getValue().number())
                .count();
    }

    @Test
    void shouldMoveToStrangersAndBack() {
        start(1, EnumSet.noneOf(Fault.class));
        submit(0, true);
        awaitOutcomes();
        replaceMembers(nodes.subList(0, 4), Epoch.Trust.NOBODY, 1);
        final Epoch strangers = latest();
        for (int i = 0; i < 20; i++) {
            submit(i % 5, i % 3 == 0); // the last node is no member
            world.run(100);
        }
        awaitOutcomes();
        assertEquals(2, node(0).certificate().signatures().size(), "f + 1");
        assertFalse(node(0).needsReceipts());
        assertTrue(node(4).needsReceipts());
        replaceMembers(nodes.subList(1, 4), Epoch.Trust.MEMBERS, 3);
        submit(4, true);
        awaitOutcomes();
        world.run(2_000);
        nodes.forEach(id -> assertFalse(
                world.protocol(id, StrangerNode.class).clusters().isLeader(strangers), "the old members have ended"));
    }

    private StrangerNode stranger(final int index) {
        return world.protocol(nodes.get(index), StrangerNode.class);
    }

    /** The others decide more blocks during the pause than they keep. Afterwards, they cannot decide without this member. */
    @Test
    void shouldCatchUpAfterAPause() {
        start(1, EnumSet.noneOf(Fault.class));
        replaceMembers(nodes.subList(0, 4), Epoch.Trust.NOBODY, 1);
        world.pause(nodes.get(3), 60_000);
        for (int i = 0; i < 600; i++) {
            submit(i % 2, true);
            world.run(100);
        }
        stranger(3).isLost = message -> true; // its connections have ended
        world.run(10);
        stranger(3).isLost = message -> false;
        world.pause(nodes.get(2), 60_000);
        submit(0, true);
        world.run(10_000);
        assertEquals(0, missingCount());
    }

    /** The others have saved a state and freed its blocks, but have not recorded its certificate. The lagging member needs one of the two. */
    @Test
    void shouldCatchUpAfterACrashOfAllMembers() {
        start(1, 4, EnumSet.noneOf(Fault.class));
        replaceMembers(nodes, Epoch.Trust.NOBODY, 1);
        world.run(3_000);
        world.crash(nodes.get(3));
        for (int i = 0; i < 100; i++) {
            submit(0, true);
            world.run(100);
        }
        nodes.forEach(world::crash);
        nodes.subList(1, 4).forEach(world::start);
        world.run(100);
        submit(1, true);
        world.run(30_000);
        assertTrue(outcomes.containsKey(submittedCount - 1));
    }

    /** The members keep all blocks since the last state on their disks. Anybody can submit entries without an effect. */
    @Test
    void shouldNotKeepEntriesWithoutAnEffect() {
        start(1, EnumSet.noneOf(Fault.class));
        replaceMembers(nodes.subList(0, 4), Epoch.Trust.NOBODY, 1);
        final UnsafeBuffer entry = new UnsafeBuffer(new byte[100]);
        for (int i = 0; i < 300; i++) {
            stranger(4).clusters().offer(latest(), entry, entry.capacity());
            world.run(20);
        }
        submit(4, true);
        awaitOutcomes();
        for (int i = 0; i < 4; i++) {
            final int keptCount = stranger(i).written(2).frames().size();
            assertTrue(keptCount < 150, "frames: " + keptCount);
        }
    }

    /** A lying member can send any number of wrong answers between those of the others. */
    @Test
    void shouldCountTheAnswersOfOthersDuringAFlood() {
        start(1, EnumSet.noneOf(Fault.class));
        replaceMembers(nodes.subList(0, 4), Epoch.Trust.NOBODY, 1);
        final int[] number = {0};
        stranger(4).isLost = message -> {
            if (message instanceof final Answered honest) {
                for (int i = 0; i < 1_100; i++) {
                    final byte[] wrong = ByteBuffer.allocate(Integer.BYTES)
                            .putInt(number[0]++)
                            .array();
                    stranger(4).clusters().onMessage(nodes.getFirst(), new Answered(honest.epoch(), wrong));
                }
            }
            return false;
        };
        submit(4, false);
        awaitOutcomes();
        assertTrue(number[0] > 0);
    }

    /** With a wrong plan for an attempt in the far future, one lying member could prevent all changes of the members. */
    @Test
    void shouldIgnoreThePlanOfASingleMember() {
        start(1, EnumSet.noneOf(Fault.class));
        replaceMembers(nodes.subList(0, 4), Epoch.Trust.NOBODY, 1);
        final Epoch wrong = new Epoch(3, Long.MAX_VALUE, nodes.subList(1, 5), Epoch.Trust.NOBODY);
        for (final Digest node : nodes) {
            world.protocol(node, StrangerNode.class).onMessage(nodes.get(3), new ConsensusMessage.Prepare(wrong));
        }
        replaceMembers(nodes.subList(0, 3), Epoch.Trust.MEMBERS, 3);
    }

    /** A member that is behind copies a state. It can catch up with the log before the copy is durable. Then it must not go back. */
    @Test
    void shouldNotReturnToAnEarlierState() {
        start(1, EnumSet.noneOf(Fault.class));
        replaceMembers(nodes.subList(0, 4), Epoch.Trust.NOBODY, 1);
        stranger(3).forceMs = 3_000;
        for (int i = 0; i < 100; i++) {
            final boolean isDeaf = i > 10 && i < 40;
            stranger(3).isLost = message -> isDeaf && message instanceof ConsensusMessage;
            submit(i % 3, true);
            world.run(100);
        }
        world.run(10_000);
        awaitOutcomes();
        assertEquals(List.of(), stranger(3).failures);
        assertEquals(1, stateRoots().size());
    }

    /** Signs its own frames late. So the first blocks of a leader with this host contain frames of others before the epoch begins. */
    private final class LateHost extends HostDecorator implements Signer {
        LateHost(final Host host) {
            super(host);
        }

        @Override
        public Signer signer() {
            return this;
        }

        @Override
        public void sign(final Statement statement, final Consumer<Signature> onSigned) {
            final Runnable signing = () -> super.signer().sign(statement, onSigned);
            if (statement.kind() == Statement.Kind.COMMANDS && !self().equals(nodes.getFirst())) {
                after(200, signing);
            } else {
                signing.run();
            }
        }

        @Override
        public void verify(
                final Digest node, final Statement statement, final Signature signature, final Consumer<Boolean> then) {
            super.signer().verify(node, statement, signature, then);
        }
    }

    /** A member lacks the state with which the epoch begins. So it stops within a block, and later continues behind it. */
    @Test
    void shouldApplyAllEntriesBehindACopiedState() {
        ledger = new SimulatedLedger(1, 5, EnumSet.noneOf(Fault.class), LateHost::new);
        world = ledger.world;
        nodes = ledger.nodes;
        ledger.deprived.add(nodes.get(4));
        final UnsafeBuffer damaged = new UnsafeBuffer(new byte[100]);
        for (int ms = 0; ms < 6_500; ms += 5) {
            if (ms % 1_000 == 0 && latest().number() == 1) {
                node(0).replaceMembers(nodes.subList(1, 5), Epoch.Trust.NOBODY);
            }
            if (latest().number() == 2 && ms < 3_000) {
                stranger(0).clusters().offer(latest(), damaged, damaged.capacity());
            }
            final boolean isDeaf = ms > 3_000 && ms < 3_500;
            stranger(4).isLost = message -> message instanceof final ConsensusMessage.InEpoch sent
                    && (isDeaf || sent.message() instanceof ConsensusMessage.Found);
            if (ms == 4_000) {
                ledger.deprived.clear();
            }
            if (ms % (ms < 4_000 ? 50 : 5) == 0) {
                submit(ms / 5 % 4, false);
            }
            world.run(5);
        }
        awaitOutcomes();
        world.run(5_000);
        assertEquals(List.of(), stranger(4).failures);
        assertEquals(1, stateRoots().size());
    }

    /** Returns the root of the state with which a member continues after a crash. */
    private Digest savedRoot(final int index) {
        return LedgerState.parse(stranger(index).written(2).state()).stateRoot();
    }

    /** A real node deletes all states without a pin when it starts. */
    @Test
    void shouldPinTheStateWithWhichItContinuesAfterACrash() {
        start(1, EnumSet.noneOf(Fault.class));
        replaceMembers(nodes.subList(0, 4), Epoch.Trust.NOBODY, 1);
        submit(0, true);
        awaitOutcomes();
        world.run(2_000);
        stranger(3).forceMs = 300;
        for (int i = 0; i < 200; i++) {
            submit(0, true);
            world.run(20);
            assertTrue(ledger.stores.get(nodes.get(3)).roots().containsKey(savedRoot(3)), "i=" + i);
        }
    }

    /** The node also records a certified state, but only once a second. The blocks between that one and the lost one are gone. */
    @Test
    void shouldNotContinueWithAnOlderStateThanTheLostOne() {
        start(1, EnumSet.noneOf(Fault.class));
        replaceMembers(nodes.subList(0, 4), Epoch.Trust.NOBODY, 1);
        for (int round = 0; round < 5; round++) {
            for (int i = 0; i < 40 + round; i++) {
                submit(0, true);
                world.run(100);
            }
            final Digest node = nodes.get(3);
            ledger.stores.get(node).free(Set.of(savedRoot(3)));
            world.crash(node);
            world.start(node);
            for (int i = 0; i < 30; i++) {
                submit(0, true);
                world.run(100);
            }
            awaitOutcomes();
            assertEquals(List.of(), stranger(3).failures);
        }
        world.pause(nodes.get(2), 60_000); // the others need the member now
        submit(0, true);
        world.run(10_000);
        assertEquals(0, missingCount());
    }

    /** The hand-over receipt needs the last command of the epoch, which the state does not contain. */
    @Test
    void shouldContinueAfterAPowerLossDuringTheHandOver() {
        start(1, EnumSet.noneOf(Fault.class));
        replaceMembers(nodes.subList(0, 4), Epoch.Trust.NOBODY, 1);
        for (int i = 0; i < 4; i++) {
            stranger(i).isLost = message -> !(message instanceof ConsensusMessage); // nobody can prove the last state
        }
        for (int i = 0; i < 3; i++) {
            node(i).replaceMembers(nodes.subList(0, 3), Epoch.Trust.MEMBERS);
        }
        world.run(3_000);
        assertEquals(2, latest().number());
        nodes.forEach(world::crash);
        nodes.forEach(world::start);
        world.run(10_000);
        assertEquals(3, latest().number());
    }

    /** A liar could bring all honest members to the last state in this way, and keep the only hand-over receipt. */
    @Test
    void shouldNotSkipTheLastCommandOfTheEpoch() {
        start(1, EnumSet.noneOf(Fault.class));
        replaceMembers(nodes.subList(0, 4), Epoch.Trust.NOBODY, 1);
        final Epoch ending = latest();
        submit(0, true);
        awaitOutcomes();
        stranger(3).isLost = message -> message instanceof ConsensusMessage
                || "Proof".equals(message.getClass().getSimpleName());
        replaceMembers(nodes.subList(0, 3), Epoch.Trust.MEMBERS, 3);
        world.run(5_000);
        assertEquals(stranger(0).ledger().history().proofs().getLast().state(), node(3).localState());
        assertTrue(node(3).needsCommands(ending));
    }

    /** After a crash at the wrong time, a member begins with an earlier epoch. It must not vote there again. */
    @Test
    void shouldRememberItsVotesInTheEpochBefore() {
        start(1, EnumSet.noneOf(Fault.class));
        replaceMembers(nodes.subList(0, 4), Epoch.Trust.NOBODY, 1);
        submit(0, true);
        awaitOutcomes();
        replaceMembers(nodes.subList(1, 5), Epoch.Trust.NOBODY, 3);
        for (int i = 0; i < 5; i++) {
            submit(1, true);
            awaitOutcomes();
            world.run(1_000);
        }
        assertTrue(stranger(1).written(2).safety().lastRound() > 0);
    }

    /** If a user starts a copy of a node by mistake, both sign their addresses. This must not cost the node its membership. */
    @Test
    void shouldAcceptNoEvidenceAboutAddresses() {
        start(1, EnumSet.noneOf(Fault.class));
        assertEquals(nodes.get(2), liar(Statement.Kind.VOTE));
        assertNull(liar(Statement.Kind.MEMBER));
    }

    @Test
    void shouldProveTwoStatesAtAHeight() {
        start(1, EnumSet.noneOf(Fault.class));
        replaceMembers(nodes.subList(0, 4), Epoch.Trust.NOBODY, 1);
        world.run(2_000);
        signTwoStates(nodes.get(2));
        for (final int index : List.of(0, 1, 3, 4)) {
            assertEquals(Set.of(nodes.get(2)), node(index).lies().keySet());
        }
        assertEquals(
                "two states at height 1000", stranger(1).evidence.getFirst().lie());
    }

    /** Such a member can be honest, and have lost its log. */
    @Test
    void shouldIgnoreTwoStatesOfMembersThatTrustEachOther() {
        start(1, EnumSet.noneOf(Fault.class));
        final List<Certificate> signed = Stream.of(nodes.get(0), nodes.get(1))
                .map(root -> new LedgerState(1, 1, 1_000, root, root, 0)
                        .statement(node(0).history().network()))
                .map(state -> new Certificate(
                        state, List.of(new Certificate.Vote(nodes.get(0), world.sign(nodes.get(0), state)))))
                .toList();
        final byte[] evidence = new Evidence.Contradiction(signed.getFirst(), signed.getLast()).toBytes();
        node(0).accuse(nodes.get(0), evidence);
        world.run(5_000);
        replaceMembers(nodes.subList(0, 4), Epoch.Trust.NOBODY, 1);
        node(1).accuse(nodes.get(0), evidence);
        stranger(1).clusters().onTwoStates(signed.getFirst(), signed.getLast());
        world.run(5_000);
        assertEquals(Map.of(), node(1).lies());
        assertEquals(List.of(), stranger(1).evidence);
    }

    private void signTwoStates(final Digest liar) {
        for (final Digest root : nodes.subList(0, 2)) {
            node(0).onMessage(liar, FalseStates.vote(world, liar, node(0).history(), 1_000, root));
        }
        world.run(5_000);
    }

    /** Returns the liar that the clusters find if a node signs two values. */
    private Digest liar(final Statement.Kind kind) {
        final List<Certificate> signed = LongStream.range(0, 2)
                .mapToObj(value -> new Statement(nodes.get(0), 1, kind, nodes.get(0), new Digest(value, 0, 0, 0)))
                .map(statement -> new Certificate(
                        statement, List.of(new Certificate.Vote(nodes.get(2), world.sign(nodes.get(2), statement)))))
                .toList();
        final Evidence evidence = new Evidence.Contradiction(signed.getFirst(), signed.getLast());
        return stranger(0).clusters().liar(evidence.toBytes(), world::isValid);
    }

    /** One lying member could replace all others. */
    @Test
    void shouldNeedAQuorumToChangeTheMembers() {
        start(1, EnumSet.noneOf(Fault.class));
        replaceMembers(nodes.subList(0, 4), Epoch.Trust.NOBODY, 1);
        for (int i = 0; i < 10; i++) {
            node(0).replaceMembers(nodes.subList(0, 1), Epoch.Trust.MEMBERS);
            node(1).replaceMembers(nodes.subList(0, 1), Epoch.Trust.MEMBERS);
            world.run(1_000);
        }
        assertEquals(2, latest().number());
        assertFalse(node(0).recover(nodes.subList(0, 1)));
        assertFalse(node(0).recover(List.of(nodes.get(0), nodes.get(4))));
        replaceMembers(nodes.subList(0, 1), Epoch.Trust.MEMBERS, 3);
    }

    @Test
    @Tag("nightly")
    void shouldApplyAllCommandsAfterFaults() {
        for (long seed = 0; seed < SEED_COUNT; seed++) {
            applyAfterFaults(seed);
            close();
        }
    }

    private void applyAfterFaults(final long seed) {
        start(seed, EnumSet.complementOf(EnumSet.of(Fault.LIARS)));
        replaceMembers(nodes.subList(0, 4), Epoch.Trust.NOBODY, 1);
        for (int i = 0; i < 300; i++) {
            submit(i % 5, i % 3 == 0);
            if (i % 50 == 49) {
                submitMany(i / 50 % 5, 100); // the members postpone their state
            }
            world.run(100);
        }
        world.heal();
        submit(0, true);
        awaitOutcomes();
        for (int i = 0; i < 30 && stateRoots().size() > 1; i++) {
            world.run(1_000);
        }
        assertEquals(1, stateRoots().size(), () -> "seed " + world.seed());
    }

    private Set<Digest> stateRoots() {
        return IntStream.range(0, nodes.size())
                .mapToObj(i -> node(i).localState() == null
                        ? null
                        : node(i).localState().stateRoot())
                .collect(Collectors.toSet());
    }

    @Test
    void shouldPostponeTheStateAfterManyCommands() {
        start(1, EnumSet.noneOf(Fault.class));
        replaceMembers(nodes.subList(0, 4), Epoch.Trust.NOBODY, 1);
        submit(0, true);
        awaitOutcomes();
        final Set<Long> heights = new HashSet<>();
        for (int i = 0; i < 300; i++) {
            submitMany(0, 64);
            world.run(20);
            heights.add(node(0).state().height());
        }
        assertTrue(heights.size() >= 3 && heights.size() < 30, heights::toString);
        submitMany(0, 64);
        world.run(2_500);
        assertEquals(0, missingCount());
        assertEquals(outcomes.get(submittedCount - 1).height(), node(1).state().height(), "without further commands");

        submitMany(0, 64);
        submit(0, true);
        world.run(100);
        final long roundCount = stranger(0).clusters().roundCount(latest());
        awaitOutcomes();
        assertEquals(roundCount, stranger(0).clusters().roundCount(latest()), "a receipt needs no Tick");
    }

    /** Lets four of seven nodes keep the ledger, and stops the last two members. Returns members for a recovery. */
    private List<Digest> loseTwoMembers() {
        start(1, 7, EnumSet.noneOf(Fault.class));
        replaceMembers(nodes.subList(0, 4), Epoch.Trust.NOBODY, 1);
        submit(0, true);
        awaitOutcomes();
        world.run(3_000);
        world.crash(nodes.get(2));
        world.crash(nodes.get(3));
        return List.of(nodes.get(0), nodes.get(1), nodes.get(4), nodes.get(5));
    }

    private void startLostMembers() {
        world.start(nodes.get(2));
        world.start(nodes.get(3));
    }

    @Test
    void shouldRecoverAsSoonAsAllRemainingMembersConfirm() {
        final List<Digest> next = loseTwoMembers();
        submit(6, true);
        assertFalse(node(0).recover(List.of(nodes.get(0), nodes.get(4), nodes.get(5), nodes.get(6))), "needs f + 1");
        assertFalse(node(4).recover(next), "is no member");
        assertTrue(node(0).recover(next));
        assertTrue(node(1).recover(List.of(nodes.get(0), nodes.get(1), nodes.get(4), nodes.get(6))));
        world.run(10_000);
        assertEquals(2, latest().number(), "they want different members");
        assertEquals(List.of(nodes.get(1)), node(0).missingConfirmations());

        assertTrue(node(1).recover(next.reversed()));
        awaitOutcomes();
        assertEquals(Set.copyOf(next), Set.copyOf(latest().members()));
        assertEquals(Epoch.Trust.NOBODY, latest().trust());
        assertTrue(stranger(0).written(2).safety().lastRound() > 0, "a crash could bring this epoch back");

        startLostMembers();
        world.run(5_000);
        submit(2, true);
        awaitOutcomes();
        world.run(3_000);
        assertEquals(1, stateRoots().size());
        assertEquals(Map.of(), node(0).lies());
    }

    /** The second member lies. It keeps the confirmation of the first one, and adds its own when the ledger works again. */
    @Test
    void shouldRefuseARecoveryAfterTheOldMembersHaveWorked() {
        final List<Digest> next = loseTwoMembers();
        submit(6, true); // its block has the time from before the outage
        final Message confirmation = withheldConfirmation(next);
        final Message proof = FalseStates.recovery(world, confirmation, nodes.get(1));
        final Message alone = FalseStates.recovery(world, confirmation);
        node(6).onMessage(nodes.get(1), alone);
        world.run(2_000);
        assertEquals(2, latest().number(), "one confirmation is not enough");
        assertNotSame(node(6).history(), node(6).history().with(FalseStates.proofOf(proof)), "two are");

        startLostMembers();
        awaitOutcomes();
        world.run(5_000);
        assertNull(node(0).missingConfirmations());
        IntStream.range(0, nodes.size()).forEach(i -> node(i).onMessage(nodes.get(1), proof));
        world.run(3_000);
        assertEquals(2, latest().number());

        replaceMembers(List.of(nodes.get(0), nodes.get(1), nodes.get(2), nodes.get(6)), Epoch.Trust.NOBODY, 3);
        world.run(3_000);
        assertSame(
                node(0).history(),
                node(0).history().with(FalseStates.proofOf(proof)),
                "also without a state of the new members");
    }

    /** Lets the first member confirm a recovery. Returns its message to the second one, which ignores it. */
    private Message withheldConfirmation(final List<Digest> next) {
        final List<Message> confirmations = new ArrayList<>();
        stranger(1).isLost = message -> FalseStates.isConfirmation(message) && confirmations.add(message);
        assertTrue(node(0).recover(next));
        world.run(2_000);
        return confirmations.getLast();
    }

    /** The first member confirms two lists. The second one completes both, and shows the one that loses to a node that was off. */
    @Test
    void shouldLeaveARecoveryThatARivalHasReplaced() {
        final List<Digest> next = loseTwoMembers();
        final List<Message> proofs = Stream.of(next, List.of(nodes.get(0), nodes.get(1), nodes.get(4), nodes.get(6)))
                .map(members -> FalseStates.recovery(world, withheldConfirmation(members), nodes.get(1)))
                .sorted(Comparator.comparingLong(
                        proof -> FalseStates.proofOf(proof).next().number()))
                .toList();
        world.crash(nodes.get(6));
        node(0).onMessage(nodes.get(1), proofs.getFirst());
        submit(0, true);
        awaitOutcomes();
        world.run(3_000);
        final Epoch recovered = latest();

        world.start(nodes.get(6));
        node(6).onMessage(nodes.get(1), proofs.getLast());
        assertTrue(node(6).history().latest().number() > recovered.number());
        world.run(20_000);
        assertEquals(recovered, node(6).history().latest());
        assertEquals(recovered, latest());
    }

    @Test
    void shouldForgetTheConfirmationOfAMemberThatHasStopped() {
        final List<Digest> next = loseTwoMembers();
        assertTrue(node(0).recover(next));
        world.run(2_000);
        world.crash(nodes.get(0));
        world.start(nodes.get(0));
        world.run(15_000);
        assertTrue(node(1).recover(next));
        world.run(3_000);
        assertEquals(List.of(nodes.get(0)), node(1).missingConfirmations());
    }

    /** The member misses the block with the Tick, and the others have forgotten it. They cannot decide another one without this member. */
    @Test
    void shouldContinueWithAStateThatItHasPostponed() {
        start(1, EnumSet.noneOf(Fault.class));
        replaceMembers(nodes.subList(0, 4), Epoch.Trust.NOBODY, 1);
        submit(0, true);
        awaitOutcomes();
        submit(0, true);
        world.run(100);
        submitMany(0, 64);
        world.run(100);
        assertTrue(node(3).state().height() < outcomes.get(submittedCount - 1).height());
        stranger(3).isLost = message -> true;
        world.run(3_000);
        world.crash(nodes.get(2));
        submit(0, true); // the members give up a turn, and write their state without the block
        world.run(3_000);
        for (final Digest node : nodes.subList(0, 2)) {
            world.crash(node);
            world.start(node);
        }
        stranger(3).isLost = message -> false;
        submit(0, true);
        awaitOutcomes();
    }

    @Test
    void shouldReportInvalidFrames() {
        start(1, EnumSet.noneOf(Fault.class));
        replaceMembers(nodes.subList(0, 4), Epoch.Trust.NOBODY, 1);
        final UnsafeBuffer entry = new UnsafeBuffer(new byte[200]);
        stranger(3).clusters().offer(latest(), entry, entry.capacity());
        entry.putByte(ReceiptLayout.BUDGET_OFFSET, (byte) 1);
        stranger(4).clusters().offer(latest(), entry, entry.capacity());
        world.run(3_000);
        assertEquals(
                Map.of(
                        nodes.get(3),
                        "a frame with a wrong receipt or signature",
                        nodes.get(4),
                        "a frame with an impossible budget"),
                stranger(0).invalid);
        assertEquals(Map.of(), node(0).lies());
    }

    /** The first member has missed the last state, and its user confirms first. */
    @Test
    void shouldRecoverWithTheLatestConfirmedState() {
        start(1, 6, EnumSet.noneOf(Fault.class));
        replaceMembers(nodes.subList(0, 4), Epoch.Trust.NOBODY, 1);
        submit(0, true);
        awaitOutcomes();
        world.run(3_000);
        stranger(0).isLost = message -> !FalseStates.isConfirmation(message);
        submit(1, true);
        awaitOutcomes();
        final long height = node(1).state().height();
        world.crash(nodes.get(2));
        world.crash(nodes.get(3));
        final List<Digest> next = List.of(nodes.get(0), nodes.get(1), nodes.get(4), nodes.get(5));
        assertTrue(node(0).recover(next));
        world.run(2_000);
        assertTrue(node(1).recover(next));
        world.run(2_000);
        assertEquals(2, latest().number());

        assertEquals(height, node(0).recoveredState(next).height());
        assertTrue(node(0).recover(next));
        stranger(0).isLost = message -> false;
        submit(0, true);
        awaitOutcomes();
        assertEquals(height, node(0).history().proofs().getLast().state().height());
    }

    /** The liar shows an old recovery while the members begin a real one. */
    @Test
    void shouldNotReplaceARecoveryWithAnOldOne() {
        final List<Digest> next = loseTwoMembers();
        final List<Message> old = IntStream.range(0, 4) // so that one of them has the higher number
                .mapToObj(i -> List.of(
                        nodes.get(0),
                        nodes.get(1),
                        i == 0 ? nodes.get(5) : nodes.get(4),
                        i < 2 ? nodes.get(6) : new Digest(i, 0, 0, 0)))
                .map(members -> FalseStates.recovery(world, withheldConfirmation(members), nodes.get(1)))
                .toList();
        startLostMembers();
        submit(0, true);
        awaitOutcomes();
        world.run(5_000);
        IntStream.range(2, 6).forEach(i -> world.crash(nodes.get(i))); // so the next epoch cannot sign a state
        node(0).onMessage(nodes.get(1), FalseStates.recovery(world, withheldConfirmation(next), nodes.get(1)));
        final Epoch recovered = node(0).history().latest();
        assertTrue(recovered.number() > 2);
        assertTrue(
                old.stream().anyMatch(proof -> FalseStates.proofOf(proof).next().number() > recovered.number()));
        for (final Message proof : old) {
            node(0).onMessage(nodes.get(1), proof);
            world.run(2_000);
        }
        assertEquals(recovered, latest());
    }
}
