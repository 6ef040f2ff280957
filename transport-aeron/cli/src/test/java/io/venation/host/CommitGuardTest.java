package io.venation.host;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.AeronCounters;
import io.aeron.Publication;
import io.aeron.archive.status.RecordingPos;
import io.aeron.cluster.ElectionState;
import io.aeron.cluster.NodeStateFile;
import io.aeron.cluster.RecordingLog;
import io.aeron.cluster.codecs.BooleanType;
import io.aeron.cluster.codecs.CanvassPositionEncoder;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.cluster.codecs.MessageHeaderEncoder;
import io.aeron.cluster.codecs.NewLeadershipTermEncoder;
import io.aeron.cluster.codecs.NewLeadershipTermEventDecoder;
import io.aeron.cluster.codecs.RequestVoteEncoder;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusterCounters;
import io.aeron.cluster.service.ClusterMarkFile;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.venation.cli.CutNetwork;
import io.venation.ledger.Epoch;
import io.venation.ledger.LedgerState;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.security.KeyDirectory;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.SemanticVersion;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersReader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Produces the cases that {@link CommitGuard} corrects, with real members. These cases are normally too short to test. So the tests forge
 * messages of the election.
 */
@Timeout(120)
final class CommitGuardTest {
    private static final int PORT_COUNT = 5;
    private static final int MEMBER_COUNT = 3;
    private static final int VALUE_LENGTH = 1_000;
    private static final int ATTEMPT_LIMIT = 10;
    private static final byte[] DONE = {OrderedMap.DONE};

    @TempDir
    private Path folder;

    private final List<VenationNode> nodes = new ArrayList<>();
    /** Each test disturbs the members, so errors are normal. Each begins with the index of its node. */
    private final Set<String> errors = ConcurrentHashMap.newKeySet();

    private CutNetwork network;
    private Epoch epoch;

    /** Watches the consensus module of a node, and sends it messages. */
    private final class Probe implements AutoCloseable {
        private final Path log;
        private final Aeron aeron;
        private final CountersReader counters;
        private final Publication consensus;
        private final UnsafeBuffer message = new UnsafeBuffer(new byte[128]);
        /** Id of another member in the cluster. */
        private final int otherId;

        Probe(final int index) throws Exception {
            log = log(index);
            Turns.until(
                    () -> log.resolve(ClusterMarkFile.LINK_FILENAME).toFile().length() > 0);
            aeron = ClusterLedgerTest.connectToDriver(log);
            counters = aeron.countersReader();
            consensus = aeron.addExclusivePublication(
                    ClusterSite.channel(nodes.get(index).id().name(), ClusterSite.PORT, "64k"),
                    ClusterStreams.MAIN.id(ClusterStreams.Stream.CONSENSUS, epoch));
            Turns.until(consensus::isConnected);
            otherId = (epoch.members().indexOf(nodes.get(index).id().digest()) + 1) % MEMBER_COUNT;
        }

        private int find(final int typeId) {
            return ClusterCounters.find(counters, typeId, ClusterStreams.MAIN.clusterId(epoch));
        }

        /** Returns -1 while the member does not run. */
        private long counter(final int typeId) {
            final int id = find(typeId);
            return id < 0 ? -1 : counters.getCounterValue(id);
        }

        long term() {
            return counter(AeronCounters.CLUSTER_LEADERSHIP_TERM_ID_TYPE_ID);
        }

        /** Returns a number that grows with each start of the member. */
        long incarnation() {
            final int id = find(AeronCounters.CLUSTER_COMMIT_POSITION_TYPE_ID);
            return id < 0 ? -1 : counters.getCounterRegistrationId(id);
        }

        long committed() {
            return counter(AeronCounters.CLUSTER_COMMIT_POSITION_TYPE_ID);
        }

        /** Returns the length of the log on disk, or -1 if the member has stopped to record it. */
        long recorded(final long recordingId) {
            final int id = RecordingPos.findCounterIdByRecording(counters, recordingId, Aeron.NULL_VALUE);
            return id < 0 ? -1 : counters.getCounterValue(id);
        }

        boolean leads() {
            return counter(AeronCounters.CLUSTER_NODE_ROLE_TYPE_ID) == Cluster.Role.LEADER.code()
                    && counter(AeronCounters.CLUSTER_ELECTION_STATE_TYPE_ID) == ElectionState.CLOSED.code();
        }

        RecordingLog.Entry lastTerm() {
            try (RecordingLog terms = new RecordingLog(log.toFile(), false)) {
                return terms.findLastTerm();
            }
        }

        /** Makes this member vote for another member, which is not a real candidate. */
        void vote(final long term) throws Exception {
            new RequestVoteEncoder()
                    .wrapAndApplyHeader(message, 0, new MessageHeaderEncoder())
                    .logLeadershipTermId(term - 1)
                    .logPosition(Long.MAX_VALUE)
                    .candidateTermId(term)
                    .candidateMemberId(otherId);
            try (NodeStateFile state = new NodeStateFile(log.toFile(), false, 0)) {
                Turns.until(() -> send() > 0 && Math.max(state.candidateTerm().candidateTermId(), term()) >= term);
            }
        }

        /** Writes the message of a new leader that has the same log as this member, and has committed it up to a position. */
        NewLeadershipTermEncoder encodeAnnouncement(final long position) {
            final long term = lastTerm().leadershipTermId;
            return new NewLeadershipTermEncoder()
                    .wrapAndApplyHeader(message, 0, new MessageHeaderEncoder())
                    .logLeadershipTermId(term)
                    .nextLeadershipTermId(term + 1)
                    .nextTermBaseLogPosition(Aeron.NULL_VALUE)
                    .nextLogPosition(Aeron.NULL_VALUE)
                    .leadershipTermId(term + 1)
                    .termBaseLogPosition(0)
                    .logPosition(0)
                    .leaderMemberId(otherId)
                    .appVersion(SemanticVersion.compose(0, 0, 1))
                    .isStartup(BooleanType.FALSE)
                    .commitPosition(position);
        }

        /** Sends the message. Returns the new position of the stream, or a negative number. */
        long send() {
            return consensus.offer(message);
        }

        @Override
        public void close() {
            aeron.close();
        }
    }

    @AfterEach
    void close() {
        nodes.forEach(VenationNode::close);
        CloseHelper.close(network);
    }

    private Path log(final int index) {
        return folder.resolve(index + "/ledger/epoch-" + epoch.number() + "-" + epoch.attempt());
    }

    private VenationNode launch(final int index, final Invitation invitation) throws IOException {
        final Path directory = folder.resolve(String.valueOf(index));
        return VenationNode.launch(new NodeContext(
                        new NodeDirectory(directory, new KeyDirectory(NodeDirectory.keysIn(directory), new char[0])))
                .listen(network.listen(index + 1))
                .address(network.address(index + 1))
                .invitation(invitation)
                .ledger(OrderedMap::new)
                .onError(error -> errors.add(index + ": " + error.getMessage())));
    }

    /** Launches three nodes, and makes them the members of epoch 2. */
    private void launchMembers() throws Exception {
        network = new CutNetwork(MEMBER_COUNT, 0, PORT_COUNT);
        for (int i = 0; i < MEMBER_COUNT; i++) {
            nodes.add(launch(i, i == 0 ? null : nodes.getFirst().invite(TimeUnit.DAYS.toMillis(1))));
        }
        final ClusterLedger first = nodes.getFirst().ledger();
        first.replaceMembers(nodes.stream().map(VenationNode::id).toList());
        for (final VenationNode node : nodes) {
            Turns.until(() -> node.ledger().state() instanceof final LedgerState state && state.epoch() == 2);
            put(node, node.id().name());
        }
        epoch = first.epoch();
    }

    private int leader() throws Exception {
        for (int i = 0; ; i = (i + 1) % MEMBER_COUNT) {
            try (Probe member = new Probe(i)) {
                if (member.leads()) {
                    return i;
                }
            }
        }
    }

    private static CompletableFuture<Outcome> submit(
            final VenationNode node, final String key, final boolean withReceipt) {
        final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        final byte[] command = OrderedMap.putIfAbsent(key.getBytes(StandardCharsets.US_ASCII), new byte[VALUE_LENGTH]);
        assertTrue(node.ledger().submit(new UnsafeBuffer(command), 0, command.length, withReceipt, outcome::complete)
                >= 0);
        return outcome;
    }

    private static void put(final VenationNode node, final String key) throws Exception {
        assertArrayEquals(DONE, submit(node, key, false).get().result());
    }

    /** Checks a leader that is cut off, and has recorded a command. */
    private interface AloneCheck {
        /** Returns false if the leader has resigned too early for the check. A long pause of this JVM can cause that. */
        boolean run(Probe leader, CompletableFuture<Outcome> outcome) throws Exception;
    }

    /** Cuts the leader off and submits a command to it, until a check is complete. Returns the index of that leader. */
    private int checkAlone(final AloneCheck check) throws Exception {
        for (int attempt = 0; attempt < ATTEMPT_LIMIT; attempt++) {
            final int index = leader();
            try (Probe leader = new Probe(index)) {
                final long recordingId = leader.lastTerm().recordingId;
                network.cut(
                        List.of(index + 1), List.of((index + 1) % MEMBER_COUNT + 1, (index + 2) % MEMBER_COUNT + 1));
                final long before = leader.recorded(recordingId);
                final CompletableFuture<Outcome> outcome = submit(nodes.get(index), "alone " + attempt, false);
                Turns.until(() -> leader.recorded(recordingId) > before + VALUE_LENGTH || !leader.leads());
                final boolean isComplete = leader.leads() && check.run(leader, outcome);

                network.heal();
                assertArrayEquals(DONE, outcome.get().result(), "the client repeats the command if necessary");
                if (isComplete) {
                    return index;
                }
            }
        }
        throw new AssertionError("the leader has resigned too early in each attempt");
    }

    /** The leader is cut off from both followers. A forged report claims that one of them has a long log of the previous term. */
    @Test
    void shouldNotCountTheLogOfAFormerLeader() throws Exception {
        launchMembers();
        checkAlone((leader, outcome) -> {
            new CanvassPositionEncoder()
                    .wrapAndApplyHeader(leader.message, 0, new MessageHeaderEncoder())
                    .logLeadershipTermId(leader.term() - 1)
                    .logPosition(Long.MAX_VALUE)
                    .followerMemberId(leader.otherId);
            // Sending twice the length of the buffer ensures that the leader has read the first reports.
            Turns.until(() -> leader.send() > 2L * leader.consensus.termBufferLength());
            assertFalse(outcome.isDone(), "only the leader has the command");
            return leader.leads();
        });
    }

    /** After a restart, a forged leader commits only the first entry. The member must still accept messages that name its true last term. */
    @Test
    void shouldKeepTheLastTermAfterItHasAppliedAnEarlierOne() throws Exception {
        launchMembers();
        final int index = leader();
        try (Probe member = new Probe(index)) {
            final long term = member.term() + 1;
            member.vote(term);
            Turns.until(() -> member.lastTerm().leadershipTermId >= term);
        }
        nodes.forEach(VenationNode::close);
        Files.delete(log(index).resolve(ClusterMarkFile.LINK_FILENAME));
        nodes.set(index, launch(index, null));

        try (Probe member = new Probe(index)) {
            final NewLeadershipTermEncoder announcement = member.encodeAnnouncement(CommitGuard.TERM_EVENT_LENGTH);
            Turns.until(() -> member.send() > 0 && member.committed() > 0);
            assertEquals(CommitGuard.TERM_EVENT_LENGTH, member.committed());

            // If its last term had decreased, the member would ignore the following announcements.
            final long sent = member.consensus.position();
            Turns.until(() -> member.send() > sent + 2L * member.consensus.termBufferLength());
            announcement.commitPosition(Long.MAX_VALUE);
            Turns.until(() -> member.send() > 0 && member.committed() > CommitGuard.TERM_EVENT_LENGTH);
        }
    }

    /** A member votes for a candidate that then falls silent. The leader still has a majority without that member. */
    @Test
    void shouldNotFollowALeaderAfterAVoteInALaterTerm() throws Exception {
        launchMembers();
        final int index = leader();
        try (Probe leader = new Probe(index);
                Probe voter = new Probe((index + 1) % MEMBER_COUNT)) {
            final long term = leader.term() + 1;
            voter.vote(term);
            Turns.until(() -> leader.term() >= term);
        }
        put(nodes.get(index), "blue");
    }

    /** A leader lets a member apply a command that the majority does not have, and then disappears. The next leader removes it. */
    @Test
    void shouldStartAgainIfAnAppliedCommandIsRemoved() throws Exception {
        launchMembers();
        final int index = checkAlone((member, _) -> {
            final long incarnation = member.incarnation();
            final long end = member.recorded(member.lastTerm().recordingId);
            Turns.until(() -> !member.leads());
            final long committed = member.committed();
            if (committed >= end) {
                return false;
            }

            final NewLeadershipTermEncoder announcement = member.encodeAnnouncement(Long.MAX_VALUE);
            Turns.until(() -> member.send() > 0 && member.committed() >= end);
            announcement.nextTermBaseLogPosition(committed); // the next term begins before the applied command
            Turns.until(() -> {
                member.send();
                return member.lastTerm().logPosition == committed;
            });
            Turns.until(() -> member.incarnation() > incarnation);
            return true;
        });
        assertTrue(errors.contains(index + ": " + CommitGuard.TRUNCATED), errors::toString);
        nodes.get((index + 1) % MEMBER_COUNT).close();
        assertNotNull(submit(nodes.get(index), "blue", true).get().receipt(), "the other two sign the same state");
    }

    @Test
    void shouldMatchTheLengthOfAeronsTermEvent() throws Exception {
        network = new CutNetwork(1, 0, PORT_COUNT);
        nodes.add(launch(0, null));
        put(nodes.getFirst(), "blue");
        final UnsafeBuffer log = new UnsafeBuffer(Files.readAllBytes(folder.resolve("0/ledger/archive/0-0.rec")));
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(log, DataHeaderFlyweight.HEADER_LENGTH);
        assertEquals(NewLeadershipTermEventDecoder.TEMPLATE_ID, header.templateId());
        assertEquals(
                CommitGuard.TERM_EVENT_LENGTH,
                BitUtil.align(FrameDescriptor.frameLength(log, 0), FrameDescriptor.FRAME_ALIGNMENT));
    }

    @ParameterizedTest
    @CsvSource({"0, 96", "928, 1024", "960, 1120", "992, 1120", "1024, 1120", "2016, 2144"})
    void shouldCountTheEventOfTheNextTermAndThePaddingBeforeIt(final long termEnd, final long limit) {
        assertEquals(limit, CommitGuard.positionLimit(termEnd, 1_024));
    }
}
