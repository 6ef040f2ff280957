package io.venation.consensus.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.consensus.internal.ConsensusMessage.Accusation;
import io.venation.consensus.internal.ConsensusMessage.Commands;
import io.venation.consensus.internal.ConsensusMessage.Durable;
import io.venation.consensus.internal.ConsensusMessage.Found;
import io.venation.consensus.internal.ConsensusMessage.GiveUp;
import io.venation.consensus.internal.ConsensusMessage.Proposal;
import io.venation.consensus.internal.ConsensusMessage.Vote;
import io.venation.consensus.internal.ConsensusMessage.Want;
import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.Host;
import io.venation.node.internal.HostDecorator;
import io.venation.node.internal.Message;
import io.venation.node.internal.Protocol;
import io.venation.node.internal.Signer;
import io.venation.receipt.Digest;
import io.venation.sim.Fault;
import io.venation.sim.internal.World;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Attacks one of four members, or loses its messages and its memory. */
final class ReceiptConsensusTest {
    private final World world = new World(1, EnumSet.noneOf(Fault.class), null);
    private final List<Digest> members = Stream.generate(world::newId).limit(4).toList();
    private final Committee committee = new Committee(new Scope(members.getFirst(), 1, members.getLast()), members, 10);
    private final Digest liar = members.getFirst();
    /** Signatures that an {@link AttackedHost} has not checked yet. */
    private final Queue<Runnable> checks = new ArrayDeque<>();

    private final List<Message> sent = new ArrayList<>();
    private boolean isCut;

    private static final class Member implements Protocol, BlockLog {
        private final ReceiptConsensus consensus;
        private final List<Byte> decided = new ArrayList<>();
        private int decidedCount;
        private long round;

        Member(final Host host, final Committee committee) {
            this(host, log -> new ReceiptConsensus(host, committee, node -> true, log));
        }

        Member(final Host host, final Function<BlockLog, ReceiptConsensus> factory) {
            consensus = factory.apply(this);
        }

        @Override
        public void onStart(final Message persisted) {
            consensus.onStart(persisted);
        }

        @Override
        public void onMessage(final Digest from, final Message message) {
            consensus.onMessage(from, message);
        }

        @Override
        public void open(final DecidedBlock saved, final byte[] state) {
            // begins with the first block
        }

        @Override
        public boolean apply(final DecidedBlock position, final List<Digest> nodes, final List<byte[]> entries) {
            decidedCount += entries.size();
            entries.stream().filter(entry -> entry.length > 0).forEach(entry -> decided.add(entry[0]));
            round = position.round();
            return true;
        }

        @Override
        public void onEvidence(final Evidence evidence) {
            throw new AssertionError(evidence);
        }
    }

    /** Checks signatures later, and keeps all messages. */
    private final class AttackedHost extends HostDecorator implements Signer {
        AttackedHost(final Host host) {
            super(host);
        }

        @Override
        public void send(final Digest to, final Message message) {
            sent.add(message);
        }

        @Override
        public Signer signer() {
            return this;
        }

        @Override
        public void sign(final Statement statement, final Consumer<Signature> onSigned) {
            super.signer().sign(statement, onSigned);
        }

        @Override
        public void verify(
                final Digest node, final Statement statement, final Signature signature, final Consumer<Boolean> then) {
            checks.add(() -> then.accept(
                    world.isValid(new Certificate(statement, List.of(new Certificate.Vote(node, signature))))));
        }
    }

    private Member start(final int index) {
        return start(index, host -> host);
    }

    private Member start(final int index, final UnaryOperator<Host> hosts) {
        world.add(members.get(index), null, host -> new Member(hosts.apply(host), committee));
        world.run(1);
        return world.protocol(members.get(index), Member.class);
    }

    /**
     * The last member alone knows that a quorum has given up the first turn. It gives up the second one, and restarts. The others
     * cannot continue without its certificate, and it must not go back to the first turn.
     */
    @Test
    void shouldContinueAfterACutAndARestart() {
        final Member first = start(1);
        start(2);
        start(3, host -> new HostDecorator(host) {
            @Override
            public void send(final Digest to, final Message message) {
                if (!isCut) {
                    super.send(to, message);
                }
            }
        });
        isCut = true;
        first.consensus.submit((byte) 1);
        world.run(2_000);
        world.crash(members.get(3));
        isCut = false;
        world.start(members.get(3));
        world.run(30_000);
        assertEquals(1, first.decidedCount);
    }

    /** A liar can send a command to one member only. If this member gives up the turn, it takes no part in the rest of it. */
    @Test
    void shouldKeepALeaderThatLacksACommand() {
        final Member leader = start(0);
        start(1);
        final Member victim = start(2);
        final Digest other = members.get(3);
        for (int i = 0; i < 3; i++) {
            final Digest id = CommandFrame.id(other, i);
            final Signature signature = world.sign(other, committee.scope().statement(id));
            victim.onMessage(other, new Commands(new CommandFrame(other, i, new byte[0], signature)));
            world.run(930);
        }
        assertEquals(3, leader.decidedCount);
        assertTrue(leader.round <= 10, "round: " + leader.round);
    }

    /** Returns the longest time of a command, in ms, if a leader delays all its messages. */
    private static long longestMs(final long delayMs) {
        final ReceiptConsensusTest test = new ReceiptConsensusTest();
        test.start(0, host -> new HostDecorator(host) {
            @Override
            public void send(final Digest to, final Message message) {
                after(delayMs, () -> super.send(to, message));
            }
        });
        final Member client = test.start(1);
        test.start(2);
        test.start(3);
        long longestMs = 0;
        for (int i = 1; i <= 100; i++) {
            client.consensus.submit((byte) i);
            final long startNs = test.world.nanoTime();
            while (client.decidedCount < i) {
                test.world.run(10);
            }
            longestMs = Math.max(longestMs, (test.world.nanoTime() - startNs) / 1_000_000);
        }
        return longestMs;
    }

    /** If a leader is slower than the others before it, the members give up its turn. */
    @Test
    void shouldLimitTheDelayByALyingLeader() {
        for (final long delayMs : new long[] {10, 25, 50, 100, 190, 250, 500, 1_000, 3_000}) {
            final long longestMs = longestMs(delayMs);
            assertTrue(longestMs <= 1_000, "delay: " + delayMs + " ms, command: " + longestMs + " ms");
        }
    }

    /** The ledger applies the commands of a client only in their order. Signatures take different times. */
    @Test
    void shouldKeepTheOrderOfTheFrames() {
        final Member leader = start(0);
        start(1);
        start(2);
        final Digest other = members.get(3);
        for (int i = 0; i < 60; i++) {
            leader.consensus.submit((byte) i);
            final byte[] entry = {(byte) (i + 60)};
            final Digest id = CommandFrame.id(other, i, entry);
            final Signature signature = world.sign(other, committee.scope().statement(id));
            leader.onMessage(other, new Commands(new CommandFrame(other, i, entry, signature)));
        }
        world.run(1_000);
        assertEquals(IntStream.range(0, 60).boxed().toList(), decided(leader, 0));
        assertEquals(IntStream.range(60, 120).boxed().toList(), decided(leader, 60));
    }

    private static List<Integer> decided(final Member member, final int from) {
        return member.decided.stream()
                .map(Byte::intValue)
                .filter(number -> number >= from && number < from + 60)
                .toList();
    }

    /** Leads a long turn, and never proposes the commands of one node. */
    private static final class Censor extends ReceiptConsensus {
        private final Digest victim;
        private final Set<Digest> refused = new HashSet<>();

        Censor(final Host host, final Committee committee, final BlockLog log, final Digest victim) {
            super(host, committee, node -> true, log);
            this.victim = victim;
        }

        @Override
        public void onMessage(final Digest from, final Message message) {
            if (message instanceof Commands(final CommandFrame frame)
                    && frame.node().equals(victim)) {
                refused.add(frame.id());
            }
            super.onMessage(from, message);
        }

        @Override
        protected Block proposal(final Block block) {
            final List<Digest> frames = block.frames().stream()
                    .filter(frame -> !refused.contains(frame))
                    .toList();
            return new Block(block.round(), block.timeMs(), block.parent(), block.timeouts(), frames);
        }
    }

    /** The leader still decides the commands of others. */
    @Test
    void shouldGiveUpALeaderThatRefusesACommand() {
        final Committee longTurns = new Committee(committee.scope(), members, Committee.TURN_LENGTH);
        final Digest victim = members.get(1);
        for (final Digest member : members) {
            world.add(
                    member,
                    null,
                    host -> new Member(
                            host,
                            log -> member.equals(liar)
                                    ? new Censor(host, longTurns, log, victim)
                                    : new ReceiptConsensus(host, longTurns, node -> true, log)));
        }
        world.run(1);
        final Member client = world.protocol(victim, Member.class);
        final Member other = world.protocol(members.get(2), Member.class);
        client.consensus.submit((byte) -1);
        int count = 0;
        while (!client.decided.contains((byte) -1)) {
            other.consensus.submit((byte) 1, (byte) count++);
            world.run(10);
        }
        final long durationMs = world.nanoTime() / 1_000_000;
        assertTrue(durationMs > 1_000 && durationMs < 2_000, "command: " + durationMs + " ms");
        assertTrue(client.decidedCount > 50, "others: " + client.decidedCount);
    }

    /** A leader that becomes slower and slower must not become the measure. */
    @Test
    void shouldGiveUpASlowLeader() {
        final TurnTimer timer = new TurnTimer(0);
        for (int i = 0; i < 100; i++) {
            timer.onCommand(timer.limitNs() - 1);
        }
        assertTrue(timer.isOver(3_000_000_000L, 0));
    }

    /** Each write contains new blocks. The others need no votes of this member. */
    @Test
    void shouldNotFillTheMemoryIfTheDiskIsSlow() {
        final AtomicInteger writeCount = new AtomicInteger();
        final Member first = start(0);
        start(1);
        start(2);
        start(3, host -> new HostDecorator(host) {
            @Override
            public void persist(final Message state, final Runnable onDurable) {
                writeCount.incrementAndGet();
            }
        });
        for (int i = 0; i < 20; i++) {
            first.consensus.submit((byte) i);
            world.run(100);
        }
        assertEquals(20, first.decidedCount);
        assertTrue(writeCount.get() < 10, "writes: " + writeCount); // it also gives up turns
    }

    /** The decided frames stay for slower members. */
    @Test
    void shouldLimitTheMemoryOfDecidedFrames() {
        final CommandPool pool = new CommandPool();
        final BlockTree blocks = new BlockTree(committee.start());
        final byte[] entry = new byte[CommandFrame.ENTRY_LIMIT];
        for (int round = 1; round <= 200; round++) {
            final List<Digest> frames = new ArrayList<>();
            for (int i = 0; i < Block.FRAME_LIMIT; i++) {
                final Digest id = new Digest(round, i, 0, 0);
                pool.add(id, new CommandFrame(liar, i, entry, Signature.NONE), liar, 0);
                pool.decide(id);
                frames.add(id);
            }
            final Digest id = new Digest(round, 0, 0, 1);
            blocks.add(id, new Block(round, 0, committee.startCertificate(), null, frames));
            pool.remove(blocks.save(new DecidedBlock(round, id, 0), pool), List.of());
            assertTrue(pool.length() < 17 << 20, "bytes: " + pool.length());
            assertNotNull(pool.get(frames.getFirst()));
        }
    }

    /** A liar can request a frame whose id is that of a block. A member that requests it must not believe the certificate in this block. */
    @Test
    void shouldNotAcceptABlockInsteadOfAFrame() {
        final Member member = start(1, AttackedHost::new);
        final Scope scope = committee.scope();
        final BlockCertificate start = committee.startCertificate();
        final Block chosen = new Block(1, 1, start, null, List.of());
        final Ballot forged = new Ballot(2, liar, 1, chosen.id(scope));
        final Block carrier = new Block(3, 1, new BlockCertificate(forged, List.of()), null, List.of());
        final Block proposed = new Block(1, 0, start, null, List.of(chosen.id(scope), carrier.id(scope)));
        final Signature signature = world.sign(liar, scope.statement(Ballot.of(proposed, proposed.id(scope))));
        member.onMessage(liar, new Proposal(proposed, signature));
        checks.remove().run();
        assertTrue(sent.stream().anyMatch(Want.class::isInstance));
        member.onMessage(liar, new Found(chosen));
        member.onMessage(liar, new Found(carrier));
        assertEquals(0, member.round, "it has applied a block without votes");
    }

    /** Keys cost nothing. */
    @Test
    void shouldLimitTheFramesOfANodeWithManyKeys() {
        final Member member = start(1, AttackedHost::new);
        final List<Digest> frames = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            final Digest key = world.newId();
            final Digest id = CommandFrame.id(key, i);
            frames.add(id);
            final Signature signature = world.sign(key, committee.scope().statement(id));
            member.onMessage(liar, new Commands(new CommandFrame(key, i, new byte[0], signature)));
        }
        checks.forEach(Runnable::run);
        sent.clear();
        for (int i = 0; i < frames.size(); i += 50) {
            member.onMessage(liar, new Want(Ballot.NONE, frames.subList(i, i + 50)));
        }
        assertEquals(128, sent.size());
    }

    @Test
    void shouldCheckOtherSignaturesDuringAnAttack() {
        final Member member = start(1, AttackedHost::new);
        for (int i = 1; i <= 1_000; i++) {
            member.onMessage(liar, new Vote(new Ballot(i, liar, 0, Ballot.NONE), Signature.NONE));
        }
        final int checkCount = checks.size();
        assertTrue(checkCount < 500, "checks: " + checkCount);
        member.onMessage(members.get(2), new Vote(new Ballot(1, liar, 0, Ballot.NONE), Signature.NONE));
        assertEquals(checkCount + 1, checks.size());
        checks.forEach(Runnable::run);
        checks.clear();
        member.onMessage(liar, new Vote(new Ballot(1, liar, 0, Ballot.NONE), Signature.NONE));
        assertEquals(1, checks.size());
    }

    /** A liar can make many valid timeout certificates: those of others, with different signatures of its own. */
    @Test
    void shouldAlwaysKnowTheFirstCertificate() {
        final AtomicInteger count = new AtomicInteger();
        final SignatureChecks known = new SignatureChecks(null, committee);
        for (int i = 0; i < 1_000; i++) {
            known.add(i);
        }
        known.check(committee.startCertificate(), count::incrementAndGet);
        assertEquals(1, count.get());
    }

    /** Has a disk that completes no write. */
    private static Host stuck(final Host host, final List<Message> writes) {
        return new HostDecorator(host) {
            @Override
            public void persist(final Message state, final Runnable onDurable) {
                writes.add(state);
            }
        };
    }

    /** After a failure, a node starts its member with the last state in memory. The write of this state may never end. */
    @Test
    void shouldNotSendTheLastVoteBeforeItIsDurable() {
        final List<Message> writes = new ArrayList<>();
        start(0, host -> stuck(host, writes)).consensus.submit((byte) 1);
        world.run(10);
        final Durable state = ((Durable) writes.getFirst()).applyTo(null);
        assertEquals(1, state.safety().lastRound());
        final World later = new World(1, Set.of(), null);
        later.add(later.newId(), state, host -> new Member(new AttackedHost(stuck(host, writes)), committee));
        later.run(100);
        assertEquals(List.of(), sent.stream().filter(Proposal.class::isInstance).toList());
    }

    /** Each time doubles the limit of the next turn. */
    @Test
    void shouldGiveUpATurnOnceWhileTheDiskWrites() {
        final Committee seven = new Committee(
                committee.scope(),
                Stream.concat(members.stream(), Stream.generate(world::newId).limit(3))
                        .toList(),
                10);
        final List<Message> writes = new ArrayList<>();
        world.add(liar, null, host -> new Member(stuck(host, writes), seven));
        world.run(1);
        for (final Digest other : seven.members().subList(1, 5)) {
            final Signature signature = world.sign(other, seven.scope().statement(10, 0));
            world.protocol(liar, Member.class).onMessage(other, new GiveUp(10, 0, seven.startCertificate(), signature));
            world.run(5);
        }
        assertEquals(1, writes.size());
    }

    /** The victim must pass all of them to the leader before the time of the last one is over. */
    @Test
    void shouldKeepABusyLeaderThatLacksManyCommands() {
        final Committee longTurns = new Committee(committee.scope(), members, Committee.TURN_LENGTH);
        members.subList(0, 3).forEach(id -> world.add(id, null, host -> new Member(host, longTurns)));
        world.run(1);
        final Member leader = world.protocol(members.getFirst(), Member.class);
        final Digest other = members.get(3);
        for (int i = 0; i < 2 * CommandPool.SUBMIT_LIMIT; i++) {
            final Signature signature = world.sign(other, committee.scope().statement(CommandFrame.id(other, i)));
            world.protocol(members.get(2), Member.class)
                    .onMessage(other, new Commands(new CommandFrame(other, i, new byte[0], signature)));
        }
        for (int i = 0; i < 100; i++) {
            leader.consensus.submit((byte) i);
            world.run(30);
        }
        assertEquals(100 + 2 * CommandPool.SUBMIT_LIMIT, leader.decidedCount);
        assertEquals(members.getFirst(), leader.consensus.leader());
    }

    /** If a user starts a copy of a node by mistake, both sign their addresses. A liar can send these signatures. */
    @Test
    void shouldIgnoreAnAccusationThatIsNotAboutVotes() {
        final Member member = start(1);
        final Digest copied = members.get(2);
        final List<Certificate> signed = Stream.of(liar, copied)
                .map(value -> new Statement(committee.scope().network(), 1, Statement.Kind.MEMBER, copied, value))
                .map(statement -> new Certificate(
                        statement, List.of(new Certificate.Vote(copied, world.sign(copied, statement)))))
                .toList();
        member.onMessage(liar, new Accusation(new Evidence.Contradiction(signed.getFirst(), signed.getLast())));
        world.run(100);
        assertEquals(Set.of(), member.consensus.proven());
    }

    /** The others have decided its frames during a cut. It never sees these blocks. */
    @Test
    void shouldAcceptCommandsAfterItHasCopiedAState() {
        final Member member = start(1);
        while (member.consensus.submit((byte) 1)) {
            world.run(1);
        }
        world.run(10);
        member.consensus.save(new DecidedBlock(500, liar, 0));
        assertTrue(member.consensus.submit((byte) 2));
    }

    /** A signature for a group covers exactly the frames of this group. */
    @Test
    void shouldCheckTheSignatureOfAGroupOnce() {
        final Member leader = start(0, AttackedHost::new);
        final Digest other = members.get(3);
        final List<Digest> ids = List.of(CommandFrame.id(other, 0), CommandFrame.id(other, 1));
        final Signature signature = world.sign(other, committee.scope().statement(null, ids));
        for (int number = 0; number < 3; number++) {
            leader.onMessage(other, new Commands(new CommandFrame(other, number, new byte[0], signature, ids)));
        }
        assertEquals(1, checks.size());
        final List<Digest> longer = List.of(ids.getFirst(), ids.getLast(), CommandFrame.id(other, 2));
        leader.onMessage(other, new Commands(new CommandFrame(other, 2, new byte[0], signature, longer)));
        List.copyOf(checks).forEach(Runnable::run);

        sent.clear();
        leader.onMessage(other, new ConsensusMessage.Want(Ballot.NONE, longer));
        assertEquals(
                ids,
                sent.stream().map(message -> ((Commands) message).frame().id()).toList());
    }

    @Test
    void shouldSignWaitingFramesTogether() {
        final Member member = start(1, AttackedHost::new);
        for (int i = 0; i < 20; i++) {
            member.consensus.submit((byte) i);
        }
        world.run(50);
        final List<CommandFrame> frames = sent.stream()
                .filter(Commands.class::isInstance)
                .distinct()
                .map(message -> ((Commands) message).frame())
                .toList();
        assertEquals(
                IntStream.range(0, 20).boxed().toList(),
                frames.stream().map(frame -> (int) frame.entry()[0]).toList());
        assertEquals(
                List.of(0, 16, 3),
                frames.stream().map(frame -> frame.group().size()).distinct().toList());
    }

    /** The check of the group ends before that of an earlier frame. */
    @Test
    void shouldKeepTheOrderWithinAGroup() {
        final SignatureChecks signatures = new SignatureChecks(new AttackedHost(null), committee);
        final Digest other = members.get(3);
        final Statement first = committee.scope().statement(members.get(0));
        final Statement group = committee.scope().statement(null, members);
        final List<Integer> order = new ArrayList<>();
        signatures.begin(other);
        signatures.check(other, first, world.sign(other, first), () -> order.add(0));
        signatures.check(other, group, world.sign(other, group), () -> order.add(1));
        List.copyOf(checks).get(1).run();
        signatures.check(other, group, world.sign(other, group), () -> order.add(2));
        List.copyOf(checks).get(0).run();
        signatures.check(other, group, world.sign(other, group), () -> order.add(3));
        List.copyOf(checks).get(2).run();
        assertEquals(List.of(0, 1, 2, 3), order);
    }
}
