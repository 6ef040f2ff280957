package io.venation.consensus.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.consensus.internal.ConsensusMessage.Answered;
import io.venation.consensus.internal.ConsensusMessage.Durable;
import io.venation.consensus.internal.ConsensusMessage.EpochState;
import io.venation.consensus.internal.ConsensusMessage.Epochs;
import io.venation.consensus.internal.ConsensusMessage.InEpoch;
import io.venation.consensus.internal.ConsensusMessage.Prepare;
import io.venation.consensus.internal.ConsensusMessage.Progress;
import io.venation.consensus.internal.ConsensusMessage.Ready;
import io.venation.ledger.Epoch;
import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.receipt.Digest;
import io.venation.sim.internal.World;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks evidence and messages with real signatures. */
final class EvidenceTest {
    private final World world = new World(1, EnumSet.noneOf(io.venation.sim.Fault.class), null, new ConsensusCodec());
    private final Digest liar = world.newId();
    private final Scope scope = new Scope(new Digest(1, 2, 3, 4), 5, new Digest(6, 7, 8, 9));
    private final BlockCertificate start = new BlockCertificate(new Ballot(0, scope.id(), 0, Ballot.NONE), List.of());
    private final List<Evidence> found = new ArrayList<>();
    private final ByzantineDetector detector = new ByzantineDetector(scope, found::add);

    private void vote(final Ballot ballot) {
        detector.addVote(liar, ballot, world.sign(liar, scope.statement(ballot)));
    }

    private void giveUp(final long round, final long certifiedRound) {
        detector.addTimeout(
                round,
                new TimeoutCertificate.Timeout(
                        liar, certifiedRound, world.sign(liar, scope.statement(round, certifiedRound))));
    }

    /** Anybody can check the file, and nobody can change it. */
    private void assertProof() {
        final Evidence evidence = found.getFirst();
        assertEquals(liar, evidence.liar());
        final byte[] file = evidence.toBytes();
        assertTrue(Evidence.parse(file).isValid(Certificate::isValid));
        for (int i = 4; i < file.length; i += 7) {
            final byte[] changed = file.clone();
            changed[i]++;
            try {
                assertFalse(Evidence.parse(changed).isValid(Certificate::isValid), "byte " + i);
            } catch (final IllegalArgumentException e) {
                // is refused even earlier
            }
        }
        assertThrows(IllegalArgumentException.class, () -> Evidence.parse(Arrays.copyOf(file, file.length - 1)));
    }

    @Test
    void shouldProveTwoVotesInARound() {
        vote(new Ballot(3, new Digest(1, 0, 0, 0), 2, Ballot.NONE));
        vote(new Ballot(3, new Digest(2, 0, 0, 0), 2, Ballot.NONE));
        assertProof();
    }

    /** A member remembers a limited number of votes. */
    @Test
    void shouldProveTwoVotesDespiteVotesForLaterRounds() {
        vote(new Ballot(3, new Digest(1, 0, 0, 0), 2, Ballot.NONE));
        for (int i = 0; i < 5_000; i++) {
            detector.addVote(liar, new Ballot(1_000_000 + i, liar, 2, Ballot.NONE), Signature.NONE);
        }
        vote(new Ballot(3, new Digest(2, 0, 0, 0), 2, Ballot.NONE));
        assertProof();
    }

    @Test
    void shouldProveAHiddenCertificate() {
        vote(new Ballot(3, new Digest(1, 0, 0, 0), 2, Ballot.NONE));
        giveUp(4, 2);
        assertEquals(List.of(), found);
        giveUp(5, 1);
        assertProof();
    }

    @Test
    void shouldProveAVoteForAWrongBlock() {
        final Block block = new Block(2, 0, start, null, List.of()); // follows round 0 without timeouts
        final Ballot ballot = Ballot.of(block, block.id(scope));
        detector.addVote(liar, ballot, world.sign(liar, scope.statement(ballot)), block);
        assertProof();
    }

    /** Timeouts are not exclusive. The second one has a higher certificate. */
    @Test
    void shouldNotAccuseAnHonestMember() {
        final Block block = new Block(1, 0, start, null, List.of());
        final Ballot ballot = Ballot.of(block, block.id(scope));
        giveUp(0, 0);
        detector.addVote(liar, ballot, world.sign(liar, scope.statement(ballot)), block);
        vote(ballot);
        giveUp(1_000, 0);
        giveUp(1_000, 1);
        assertEquals(List.of(), found);
    }

    /** Two signatures of one value, or of different slots, are no contradiction. */
    @Test
    void shouldRefuseFalseEvidence() {
        final Ballot first = new Ballot(3, new Digest(1, 0, 0, 0), 2, Ballot.NONE);
        final Ballot later = new Ballot(4, new Digest(2, 0, 0, 0), 2, Ballot.NONE);
        assertFalse(new Evidence.Contradiction(signed(scope.statement(first)), signed(scope.statement(first)))
                .isValid(Certificate::isValid));
        assertFalse(new Evidence.Contradiction(signed(scope.statement(first)), signed(scope.statement(later)))
                .isValid(Certificate::isValid));
        assertFalse(new Evidence.Contradiction(signed(scope.statement(3, 1)), signed(scope.statement(3, 2)))
                .isValid(Certificate::isValid));
    }

    private Certificate signed(final Statement statement) {
        return new Certificate(statement, List.of(new Certificate.Vote(liar, world.sign(liar, statement))));
    }

    @Test
    void shouldDecodeTheMessagesOfANode() {
        final Epoch epoch =
                new Epoch(2, 1, List.of(liar, world.newId(), world.newId(), world.newId()), Epoch.Trust.NOBODY);
        final CommandFrame frame =
                new CommandFrame(liar, 5, new byte[] {6}, world.sign(liar, scope.statement(liar)), epoch.members());
        final Durable durable = new Durable(
                new SafetyRules.State(4, 3, new Ballot(4, liar, 3, Ballot.NONE)),
                start,
                new TimeoutCertificate(
                        3, List.of(new TimeoutCertificate.Timeout(liar, 2, world.sign(liar, scope.statement(3, 2))))),
                new DecidedBlock(2, liar, 1),
                new byte[] {1, 2},
                List.of(new Block(3, 4, start, null, List.of(liar))),
                List.of(frame));
        final ConsensusCodec codec = new ConsensusCodec();
        for (final ConsensusMessage message : List.of(
                new InEpoch(liar, new Progress(start, null)),
                new InEpoch(liar, new ConsensusMessage.Commands(frame)),
                new Prepare(epoch),
                new Ready(liar),
                new Answered(liar, new byte[] {1, 2, 3}),
                new Epochs(List.of(new EpochState(epoch, durable))))) {
            final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
            final int length = codec.encode(message, buffer, 0);
            final ExpandableArrayBuffer again = new ExpandableArrayBuffer();
            assertEquals(length, codec.encode(codec.decode(buffer, 0, length), again, 0));
            assertArrayEquals(Arrays.copyOf(buffer.byteArray(), length), Arrays.copyOf(again.byteArray(), length));
            assertThrows(IllegalArgumentException.class, () -> codec.decode(buffer, 0, length - 1));
        }

        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final int length = codec.encode(durable, buffer, 0);
        assertEquals(
                frame.group(),
                ((Durable) codec.decode(buffer, 0, length)).frames().getFirst().group());
        final int withoutGroups = length - Integer.BYTES - 1 - 4 * 32; // as in earlier files
        assertEquals(
                List.of(),
                ((Durable) codec.decode(buffer, 0, withoutGroups))
                        .frames()
                        .getFirst()
                        .group());
    }

    /** Returns the line for a certificate of a branch. */
    private String line(final long round, final long parentRound, final List<Digest> voters) {
        final Ballot ballot = new Ballot(round, voters.getLast(), parentRound, Ballot.NONE);
        final List<Certificate.Vote> votes = voters.stream()
                .map(node -> new Certificate.Vote(node, world.sign(node, scope.statement(ballot))))
                .toList();
        return Branches.line(new Progress(new BlockCertificate(ballot, votes), null));
    }

    /** One branch ends in round 2. The other one begins after the first turn, and is longer than the memory of a running member. */
    @Test
    @Tag("nightly")
    void shouldProveAnOldForkWithTheRecordsOfTwoMembers() {
        final List<Digest> members = List.of(liar, world.newId(), world.newId(), world.newId());
        final List<Digest> first = members.subList(0, 3);
        final List<Digest> second = List.of(liar, members.get(1), members.get(3));
        final Committee committee = new Committee(scope, members, Committee.TURN_LENGTH);
        final List<String> one = List.of(line(1, 0, first), line(2, 1, first));
        final TimeoutCertificate turn = new TimeoutCertificate(
                1_000,
                second.stream()
                        .map(node ->
                                new TimeoutCertificate.Timeout(node, 0, world.sign(node, scope.statement(1_000, 0))))
                        .toList());
        final List<String> other =
                new ArrayList<>(List.of(Branches.line(new Progress(committee.startCertificate(), turn))));
        for (long round = 1_001; round < 10_000; round++) {
            other.add(line(round, round == 1_001 ? 0 : round - 1, second));
        }
        final Branches branches = new Branches(committee, world::isValid);
        assertEquals(List.of(), branches.compare(other, other).evidence());
        final Branches.Result result = branches.compare(other, one);
        assertEquals(other.size() + 2, result.count());
        assertEquals(
                members.subList(0, 2),
                result.evidence().stream().map(Evidence::liar).toList());
        assertInstanceOf(Evidence.HiddenCertificate.class, result.evidence().getFirst());

        final byte[] damaged = Base64.getDecoder().decode(one.getFirst());
        damaged[18] = 1; // a high byte of the round
        final List<String> rival = List.of(Base64.getEncoder().encodeToString(damaged), line(1_001, 0, first));
        assertEquals(2, branches.compare(other, rival).evidence().size());
    }
}
