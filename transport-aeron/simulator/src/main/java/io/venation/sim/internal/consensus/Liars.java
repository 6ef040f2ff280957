package io.venation.sim.internal.consensus;

import io.venation.consensus.internal.Ballot;
import io.venation.consensus.internal.Block;
import io.venation.consensus.internal.BlockCertificate;
import io.venation.consensus.internal.BlockLog;
import io.venation.consensus.internal.CommandFrame;
import io.venation.consensus.internal.Committee;
import io.venation.consensus.internal.ConsensusMessage.Commands;
import io.venation.consensus.internal.ConsensusMessage.GiveUp;
import io.venation.consensus.internal.ConsensusMessage.Progress;
import io.venation.consensus.internal.ConsensusMessage.Proposal;
import io.venation.consensus.internal.ConsensusMessage.Vote;
import io.venation.consensus.internal.DecidedBlock;
import io.venation.consensus.internal.Evidence;
import io.venation.consensus.internal.ReceiptConsensus;
import io.venation.consensus.internal.Scope;
import io.venation.consensus.internal.TimeoutCertificate;
import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.Host;
import io.venation.node.internal.HostDecorator;
import io.venation.node.internal.Message;
import io.venation.node.internal.Protocol;
import io.venation.node.internal.Signer;
import io.venation.receipt.Digest;
import io.venation.sim.internal.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The members of a simulated ledger that lie. Each of them is two nodes with one key. Both run the correct code, but each of them
 * talks to other members, so together they contradict themselves. They also sign wrong messages, made of parts that others have
 * sent, and they lose their disks.
 */
final class Liars {
    private static final long SIDE_NS = 3_000_000_000L;
    private static final int SEEN_LIMIT = 32;
    /** On average, the liars learn from one message in {@value}. */
    private static final int LEARN_INTERVAL = 8;

    private static final long LONGEST_OUTAGE_MS = 1_000;

    private final World world;
    private final Committee committee;
    /** By liar: its second node. */
    private final Map<Digest, Digest> twins = new HashMap<>();
    /** By second node: the liar. */
    private final Map<Digest, Digest> members = new HashMap<>();

    private final List<BlockCertificate> certificates = new ArrayList<>();
    private final List<TimeoutCertificate> timeouts = new ArrayList<>();
    private final List<Ballot> ballots = new ArrayList<>();
    private final double lieRate;
    /** The highest clock of an honest member so far, or 0, with which the ledger begins. */
    private long clockMs;

    Liars(final World world, final Committee committee, final int count) {
        this.world = world;
        this.committee = committee;
        lieRate = Math.max(0, world.random().nextDouble(-0.5, 1));
        certificates.add(committee.startCertificate());
        final List<Digest> candidates = new ArrayList<>(committee.members());
        for (int i = 0; i < count; i++) {
            final Digest liar = candidates.remove(world.random().nextInt(candidates.size()));
            final Digest twin = world.newId();
            twins.put(liar, twin);
            members.put(twin, liar);
        }
    }

    boolean isLiar(final Digest member) {
        return twins.containsKey(member);
    }

    /** Returns the member to which a node belongs. */
    Digest member(final Digest node) {
        return members.getOrDefault(node, node);
    }

    long latestClockMs() {
        return clockMs;
    }

    /** Adds both nodes of a liar. */
    void add(final Digest liar) {
        for (final Digest node : List.of(liar, twins.get(liar))) {
            world.add(node, null, host -> new Liar(new LiarHost(host, liar)));
        }
    }

    /** Returns the host of an honest member. */
    Host host(final Host host, final BooleanSupplier mayKill) {
        return new MemberHost(host, mayKill);
    }

    /** Returns whether a node of a liar talks to another node now. */
    private boolean isConnected(final Digest liar, final Digest node, final Digest other) {
        final long mixed =
                (liar.word0() ^ other.word0() ^ world.nanoTime() / SIDE_NS * 0x9E3779B97F4A7C15L) * 0xBF58476D1CE4E5B9L;
        final long side = (mixed >>> 32) % 3; // 2: both nodes
        return side == 2 || side == 0 == node.equals(liar);
    }

    private static <T> void add(final List<T> seen, final T value) {
        if (value != null && !seen.contains(value)) {
            seen.add(value);
            if (seen.size() > SEEN_LIMIT) {
                seen.removeFirst();
            }
        }
    }

    /** Remembers parts of a message for later lies. */
    void learn(final Message message) {
        if (twins.isEmpty() || world.random().nextInt(LEARN_INTERVAL) > 0) {
            return;
        }
        switch (message) {
            case final Proposal proposal -> {
                add(certificates, proposal.block().parent());
                add(timeouts, proposal.block().timeouts());
                add(ballots, Ballot.of(proposal.block(), proposal.block().id(committee.scope())));
            }
            case final Progress progress -> {
                add(certificates, progress.highest());
                add(timeouts, progress.timeouts());
            }
            default -> {
                // has no such parts
            }
        }
    }

    private <T> T any(final List<T> values) {
        return values.isEmpty() ? null : values.get(world.random().nextInt(values.size()));
    }

    private boolean isTrue() {
        return world.random().nextBoolean();
    }

    /** Returns a wrong message with a valid signature of a liar, or null for none. */
    private Message lie(final Digest liar, final Message message) {
        final Scope scope = committee.scope();
        return switch (message) {
            case Message _ when world.random().nextInt(4) == 0 -> null;
            case final Proposal proposal -> {
                final Block block = proposal.block();
                final int part = world.random().nextInt(4);
                final Block other = new Block(
                        block.round(),
                        part == 0 ? block.timeMs() + world.random().nextLong(10_000_000) : block.timeMs(),
                        part == 1 ? isTrue() ? any(certificates) : forged(liar) : block.parent(),
                        part == 2 ? any(timeouts) : block.timeouts(),
                        part == 3 ? List.of(world.newId()) : block.frames()); // a frame that nobody has
                yield new Proposal(other, sign(liar, scope.statement(Ballot.of(other, other.id(scope)))));
            }
            case final Vote vote -> {
                final Ballot ballot = ballots.isEmpty() ? vote.ballot() : any(ballots);
                yield new Vote(ballot, sign(liar, scope.statement(ballot)));
            }
            case final GiveUp giveUp -> {
                final BlockCertificate certificate = isTrue() ? any(certificates) : giveUp.highest();
                final long claimed =
                        certificate.round() + (isTrue() ? 0 : world.random().nextLong(3_000));
                yield new GiveUp(
                        giveUp.round(), claimed, certificate, sign(liar, scope.statement(giveUp.round(), claimed)));
            }
            case Progress _ -> new Progress(isTrue() ? forged(liar) : any(certificates), any(timeouts));
            case final Commands commands ->
                new Commands(new CommandFrame(
                        any(committee.members()),
                        commands.frame().number(),
                        commands.frame().entry(),
                        commands.frame().signature()));
            default -> message;
        };
    }

    /** Returns a certificate with too few votes, or with equal ones. */
    private BlockCertificate forged(final Digest liar) {
        final Ballot seen = ballots.isEmpty() ? any(certificates).ballot() : any(ballots);
        final Certificate.Vote vote =
                new Certificate.Vote(liar, sign(liar, committee.scope().statement(seen)));
        final List<Certificate.Vote> votes = new ArrayList<>();
        if (isTrue()) {
            votes.addAll(Collections.nCopies(committee.quorum(), vote));
        } else {
            twins.keySet()
                    .forEach(each -> votes.add(new Certificate.Vote(
                            each, sign(each, committee.scope().statement(seen)))));
        }
        return new BlockCertificate(seen, votes);
    }

    private Signature sign(final Digest liar, final Statement statement) {
        return world.sign(liar, statement);
    }

    /** Runs the correct code. It can forget its durable state. */
    private final class Liar implements Protocol, BlockLog {
        private final ReceiptConsensus consensus;

        Liar(final Host host) {
            consensus = new LyingMember(host, committee, this);
        }

        @Override
        public void onStart(final Message persisted) {
            consensus.onStart(isTrue() ? persisted : null);
        }

        @Override
        public void onMessage(final Digest from, final Message message) {
            if (!(message instanceof Commands) || isTrue()) { // so that the two nodes propose different blocks
                consensus.onMessage(member(from), message);
            }
        }

        @Override
        public void open(final DecidedBlock saved, final byte[] state) {
            // has no ledger
        }

        @Override
        public boolean apply(final DecidedBlock position, final List<Digest> nodes, final List<byte[]> entries) {
            consensus.save(position);
            return true;
        }

        @Override
        public void onEvidence(final Evidence evidence) {
            // a liar ignores it
        }
    }

    /**
     * Connects an honest member to the nodes of the liars. Can kill the member during a write, and between the write and the message
     * that follows.
     */
    private final class MemberHost extends HostDecorator {
        private final BooleanSupplier mayKill;

        MemberHost(final Host host, final BooleanSupplier mayKill) {
            super(host);
            this.mayKill = mayKill;
        }

        @Override
        public long clockMs() {
            clockMs = Math.max(clockMs, super.clockMs());
            return super.clockMs();
        }

        @Override
        public void persist(final Message state, final Runnable onDurable) {
            if (mayKill.getAsBoolean()) { // while the disk writes
                world.after(0, this::kill);
            }
            super.persist(state, () -> {
                if (mayKill.getAsBoolean()) {
                    kill();
                } else {
                    onDurable.run();
                }
            });
        }

        private void kill() {
            world.crash(self());
            world.after(world.random().nextLong(LONGEST_OUTAGE_MS), () -> world.start(self()));
        }

        @Override
        public void send(final Digest to, final Message message) {
            if (!isLiar(to)) {
                super.send(to, message);
                return;
            }
            for (final Digest node : List.of(to, twins.get(to))) {
                if (isConnected(to, node, self())) {
                    super.send(node, message);
                }
            }
        }
    }

    /** Lets a node of a liar act as the member. */
    private final class LiarHost extends HostDecorator implements Signer {
        private final Digest node;
        private final Digest liar;
        private final Signer signer;

        LiarHost(final Host host, final Digest liar) {
            super(host);
            this.node = host.self();
            this.liar = liar;
            signer = host.signer();
        }

        @Override
        public Digest self() {
            return liar;
        }

        /** Does not wait for the disk, so a liar is faster than the honest members. */
        @Override
        public void persist(final Message state, final Runnable onDurable) {
            super.persist(state, () -> {});
            after(0, onDurable);
        }

        /** Every member accepts the blocks of this clock, because their time is that of the parent. */
        @Override
        public long clockMs() {
            return 0;
        }

        @Override
        public Signer signer() {
            return this;
        }

        @Override
        public void sign(final Statement statement, final Consumer<Signature> onSigned) {
            after(0, () -> onSigned.accept(Liars.this.sign(liar, statement)));
        }

        @Override
        public void verify(
                final Digest of, final Statement statement, final Signature signature, final Consumer<Boolean> then) {
            signer.verify(of, statement, signature, then);
        }

        @Override
        public void send(final Digest to, final Message message) {
            learn(message); // also certificates that the honest members do not know
            final Message sent = world.random().nextDouble() < lieRate ? lie(liar, message) : message;
            if (sent == null) {
                return;
            }
            if (isLiar(to)) {
                super.send(to, sent);
                super.send(twins.get(to), sent);
            } else if (isConnected(liar, node, to)) {
                super.send(to, sent);
            }
        }
    }
}
