package io.venation.host.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.cluster.codecs.NewLeadershipTermEncoder;
import io.aeron.cluster.codecs.NewLeadershipTermEventDecoder;
import io.aeron.cluster.service.ClusterMarkFile;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.venation.aeron.FreePort;
import io.venation.host.NodeContext;
import io.venation.host.Polling;
import io.venation.host.VenationNode;
import io.venation.transfer.Turns;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Produces the cases that {@link CommitGuard} corrects, with real members. These cases are normally too short to test. So the tests forge
 * messages of the election.
 */
final class CommitGuardTest extends ProbedMembers {
    private final Map<Integer, Integer> ports = new HashMap<>();

    @Override
    NodeContext withAddress(final NodeContext context, final int index) {
        return context.listen("127.0.0.1:" + ports.computeIfAbsent(index, _ -> FreePort.find(PORT_COUNT)));
    }

    /** After a restart, a forged leader commits only the first entry. The member must still accept messages that name its true last term. */
    @Test
    @Tag("nightly")
    void shouldKeepTheLastTermAfterItHasAppliedAnEarlierOne() throws Exception {
        launchMembers();
        final int index = leader();
        try (Probe member = new Probe(index)) {
            final long term = member.term() + 1;
            member.vote(term);
            Polling.until(() -> member.lastTerm().leadershipTermId >= term);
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
            Turns.rapidlyUntil(() -> member.send() > sent + 2L * member.consensus.termBufferLength());
            announcement.commitPosition(Long.MAX_VALUE);
            Turns.until(() -> member.send() > 0 && member.committed() > CommitGuard.TERM_EVENT_LENGTH);
        }
    }

    /** A member votes for a candidate that then falls silent. The leader still has a majority without that member. */
    @Test
    @Tag("long")
    void shouldNotFollowALeaderAfterAVoteInALaterTerm() throws Exception {
        launchMembers();
        final int index = leader();
        try (Probe leader = new Probe(index);
                Probe voter = new Probe((index + 1) % MEMBER_COUNT)) {
            final long term = leader.term() + 1;
            voter.vote(term);
            Polling.until(() -> leader.term() >= term);
        }
        put(nodes.get(index), "blue");
    }

    @Test
    void shouldMatchTheLengthOfAeronsTermEvent() throws Exception {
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
