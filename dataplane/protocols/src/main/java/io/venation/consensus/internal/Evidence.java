package io.venation.consensus.internal;

import io.venation.internal.codec.consensus.ContradictionDecoder;
import io.venation.internal.codec.consensus.ContradictionEncoder;
import io.venation.internal.codec.consensus.HiddenCertificateDecoder;
import io.venation.internal.codec.consensus.HiddenCertificateEncoder;
import io.venation.internal.codec.consensus.ScopeFieldsDecoder;
import io.venation.internal.codec.consensus.ScopeFieldsEncoder;
import io.venation.internal.codec.consensus.WrongVoteDecoder;
import io.venation.internal.codec.consensus.WrongVoteEncoder;
import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Proves that a node has lied. Anyone can check it without other data. There is no valid evidence against an honest node, with one
 * exception: it can sign two states if more than f members lie, or if its state machine is not deterministic. Immutable.
 */
public sealed interface Evidence {
    /** Returns the node that has lied. */
    Digest liar();

    /** Returns what the node has done, for example {@code two votes in round 318}. */
    String lie();

    /** Returns whether two signatures, or a signature and a block, contradict each other. Does not check the signatures. */
    boolean isContradiction();

    /** Returns what the node has signed. Each certificate has one signature. */
    List<Certificate> signatures();

    /**
     * Checks the evidence.
     *
     * @param signatures checks the signatures of a certificate; {@link Certificate#isValid} outside simulations.
     * @return true if {@link #liar} has lied.
     */
    default boolean isValid(final Predicate<Certificate> signatures) {
        return isContradiction() && signatures().stream().allMatch(signatures);
    }

    /**
     * Returns whether the evidence contains a vote. Only votes and states exclude a member. An honest node can sign other contradictions if
     * a user starts a copy of its directory.
     */
    default boolean isAboutVotes() {
        return signatures().getFirst().statement().kind() == Statement.Kind.VOTE;
    }

    /** Returns whether the evidence contains states of a ledger. */
    default boolean isAboutStates() {
        return signatures().getFirst().statement().kind() == Statement.Kind.LEDGER;
    }

    /** Returns the encoded evidence, for a file. */
    byte[] toBytes();

    /** Returns whether a file with these first two bytes contains evidence. */
    static boolean isEvidence(final byte... firstBytes) {
        return firstBytes[0] == 'E' && (firstBytes[1] == 'C' || firstBytes[1] == 'H' || firstBytes[1] == 'V');
    }

    /**
     * Decodes evidence without checking it.
     *
     * @param bytes from anywhere.
     * @return the evidence.
     * @throws IllegalArgumentException if the bytes are no evidence.
     */
    static Evidence parse(final byte... bytes) {
        try {
            final Evidence evidence = bytes.length < 2 || bytes[0] != 'E'
                    ? null
                    : switch (bytes[1]) {
                        case 'C' -> Contradiction.read(bytes);
                        case 'H' -> HiddenCertificate.read(bytes);
                        case 'V' -> WrongVote.read(bytes);
                        default -> null;
                    };
            if (evidence == null || !Arrays.equals(bytes, evidence.toBytes())) {
                throw new IllegalArgumentException("the bytes are no evidence, or have an unknown version");
            }
            return evidence;
        } catch (final IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("the evidence is cut off", e);
        }
    }

    /** The version of all files. */
    int VERSION = 1;

    private static Certificate certificate(final Statement statement, final Signature signature) {
        return new Certificate(statement, List.of(new Certificate.Vote(signature.node(), signature)));
    }

    private static void write(final Scope scope, final ScopeFieldsEncoder to) {
        to.epoch(scope.epoch());
        NodeTypes.put(to.network(), scope.network());
        NodeTypes.put(to.id(), scope.id());
    }

    private static Scope read(final ScopeFieldsDecoder from) {
        return new Scope(NodeTypes.digest(from.network()), from.epoch(), NodeTypes.digest(from.id()));
    }

    /**
     * A node has signed two values for a statement that allows only one: two votes in a round, or two states at a height.
     *
     * @param first  one value with one signature.
     * @param second the other one.
     */
    record Contradiction(Certificate first, Certificate second) implements Evidence {
        /** Checks the number of signatures. */
        public Contradiction {
            if (first.signatures().size() != 1 || second.signatures().size() != 1) {
                throw new IllegalArgumentException("each value needs one signature");
            }
        }

        @Override
        public Digest liar() {
            return first.signatures().getFirst().node();
        }

        @Override
        public String lie() {
            final long number = first.statement().slot().word0();
            return switch (first.statement().kind()) {
                case VOTE -> "two votes in round " + number;
                case LEDGER -> "two states at height " + number;
                default -> "two values of a statement that allows one";
            };
        }

        @Override
        public boolean isContradiction() {
            final Statement one = first.statement();
            final Statement other = second.statement();
            return one.kind().isExclusive()
                    && one.kind() == other.kind()
                    && one.epoch() == other.epoch()
                    && one.network().equals(other.network())
                    && one.slot().equals(other.slot())
                    && !one.value().equals(other.value())
                    && liar().equals(second.signatures().getFirst().node());
        }

        @Override
        public List<Certificate> signatures() {
            return List.of(first, second);
        }

        @Override
        public byte[] toBytes() {
            final byte[] one = first.toBytes();
            final byte[] other = second.toBytes();
            final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
            final ContradictionEncoder encoder = new ContradictionEncoder()
                    .wrap(buffer, 0)
                    .putMagic((byte) 'E', (byte) 'C')
                    .version(VERSION)
                    .putFirst(one, 0, one.length)
                    .putSecond(other, 0, other.length);
            return Arrays.copyOf(buffer.byteArray(), encoder.limit());
        }

        private static Evidence read(final byte... bytes) {
            final ContradictionDecoder decoder = new ContradictionDecoder()
                    .wrap(
                            new UnsafeBuffer(bytes),
                            0,
                            ContradictionDecoder.BLOCK_LENGTH,
                            ContradictionDecoder.SCHEMA_VERSION);
            final byte[] one = new byte[ConsensusTypes.length(decoder.firstLength(), bytes)];
            decoder.getFirst(one, 0, one.length);
            final byte[] other = new byte[ConsensusTypes.length(decoder.secondLength(), bytes)];
            decoder.getSecond(other, 0, other.length);
            return new Contradiction(Certificate.parse(one), Certificate.parse(other));
        }
    }

    /**
     * A member has voted for a block. Later it has given up the round of this block or a later one, and has concealed the certificate
     * of the block's parent. So the next leader could replace a decided block.
     *
     * @param scope          the epoch.
     * @param ballot         the vote.
     * @param vote           its signature.
     * @param round          the last round that the member has given up.
     * @param certifiedRound the highest certified round that it has admitted.
     * @param timeout        signature of both rounds.
     */
    record HiddenCertificate(
            Scope scope, Ballot ballot, Signature vote, long round, long certifiedRound, Signature timeout)
            implements Evidence {
        @Override
        public Digest liar() {
            return vote.node();
        }

        @Override
        public String lie() {
            return "a hidden certificate in round " + round;
        }

        @Override
        public boolean isContradiction() {
            return round >= ballot.round() && certifiedRound < ballot.parentRound() && liar().equals(timeout.node());
        }

        @Override
        public List<Certificate> signatures() {
            return List.of(
                    certificate(scope.statement(ballot), vote),
                    certificate(scope.statement(round, certifiedRound), timeout));
        }

        @Override
        public byte[] toBytes() {
            final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
            final HiddenCertificateEncoder encoder = new HiddenCertificateEncoder()
                    .wrap(buffer, 0)
                    .putMagic((byte) 'E', (byte) 'H')
                    .version(VERSION)
                    .round(round)
                    .certifiedRound(certifiedRound);
            Evidence.write(scope, encoder.scope());
            ConsensusTypes.write(ballot, encoder.ballot());
            NodeTypes.put(encoder.vote(), vote);
            NodeTypes.put(encoder.timeout(), timeout);
            return Arrays.copyOf(buffer.byteArray(), encoder.limit());
        }

        private static Evidence read(final byte... bytes) {
            final HiddenCertificateDecoder decoder = new HiddenCertificateDecoder()
                    .wrap(
                            new UnsafeBuffer(bytes),
                            0,
                            HiddenCertificateDecoder.BLOCK_LENGTH,
                            HiddenCertificateDecoder.SCHEMA_VERSION);
            return new HiddenCertificate(
                    Evidence.read(decoder.scope()),
                    ConsensusTypes.read(decoder.ballot()),
                    NodeTypes.signature(decoder.vote()),
                    decoder.round(),
                    decoder.certifiedRound(),
                    NodeTypes.signature(decoder.timeout()));
        }
    }

    /**
     * A member has voted for a block whose header breaks the rules, or has named a wrong parent or decision in its vote.
     *
     * @param scope  the epoch.
     * @param block  the block.
     * @param ballot the vote.
     * @param vote   its signature.
     */
    record WrongVote(Scope scope, Block block, Ballot ballot, Signature vote) implements Evidence {
        /** Returns whether a vote for a block is correct, as far as its header shows. */
        static boolean isCorrect(final Block block, final Ballot ballot) {
            return SafetyRules.isAllowed(block)
                    && Ballot.of(block, ballot.block()).equals(ballot);
        }

        @Override
        public Digest liar() {
            return vote.node();
        }

        @Override
        public String lie() {
            return "a vote against the rules in round " + ballot.round();
        }

        @Override
        public boolean isContradiction() {
            return block.id(scope).equals(ballot.block()) && !isCorrect(block, ballot);
        }

        @Override
        public List<Certificate> signatures() {
            return List.of(certificate(scope.statement(ballot), vote));
        }

        @Override
        public byte[] toBytes() {
            final byte[] content = ConsensusTypes.toBytes(block);
            final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
            final WrongVoteEncoder encoder = new WrongVoteEncoder()
                    .wrap(buffer, 0)
                    .putMagic((byte) 'E', (byte) 'V')
                    .version(VERSION);
            Evidence.write(scope, encoder.scope());
            ConsensusTypes.write(ballot, encoder.ballot());
            NodeTypes.put(encoder.vote(), vote);
            encoder.putBlock(content, 0, content.length);
            return Arrays.copyOf(buffer.byteArray(), encoder.limit());
        }

        private static Evidence read(final byte... bytes) {
            final WrongVoteDecoder decoder = new WrongVoteDecoder()
                    .wrap(new UnsafeBuffer(bytes), 0, WrongVoteDecoder.BLOCK_LENGTH, WrongVoteDecoder.SCHEMA_VERSION);
            final byte[] content = new byte[ConsensusTypes.length(decoder.blockLength(), bytes)];
            decoder.getBlock(content, 0, content.length);
            return new WrongVote(
                    Evidence.read(decoder.scope()),
                    ConsensusTypes.block(content),
                    ConsensusTypes.read(decoder.ballot()),
                    NodeTypes.signature(decoder.vote()));
        }
    }
}
