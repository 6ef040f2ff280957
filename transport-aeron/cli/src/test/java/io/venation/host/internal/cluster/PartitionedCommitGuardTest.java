package io.venation.host.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.cluster.codecs.CanvassPositionEncoder;
import io.aeron.cluster.codecs.MessageHeaderEncoder;
import io.aeron.cluster.codecs.NewLeadershipTermEncoder;
import io.venation.cli.internal.trial.CutNetwork;
import io.venation.host.NodeContext;
import io.venation.host.Polling;
import io.venation.ledger.Outcome;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Produces the cases of {@link CommitGuard} that need a network partition. */
@Tag("long")
final class PartitionedCommitGuardTest extends ProbedMembers {
    private static final int ATTEMPT_LIMIT = 10;

    @AutoClose
    private CutNetwork network;

    @BeforeEach
    void openNetwork() throws IOException {
        network = new CutNetwork(MEMBER_COUNT, 0, PORT_COUNT);
    }

    @Override
    NodeContext withAddress(final NodeContext context, final int index) {
        return context.listen(network.listen(index + 1)).address(network.address(index + 1));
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
                Polling.until(() -> leader.recorded(recordingId) > before + VALUE_LENGTH || !leader.leads());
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
            Turns.rapidlyUntil(() -> leader.send() > 2L * leader.consensus.termBufferLength());
            assertFalse(outcome.isDone(), "only the leader has the command");
            return leader.leads();
        });
    }

    /** A leader lets a member apply a command that the majority does not have, and then disappears. The next leader removes it. */
    @Test
    void shouldStartAgainIfAnAppliedCommandIsRemoved() throws Exception {
        launchMembers();
        final int index = checkAlone((member, _) -> {
            final long incarnation = member.incarnation();
            final long end = member.recorded(member.lastTerm().recordingId);
            Polling.until(() -> !member.leads());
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
            Polling.until(() -> member.incarnation() > incarnation);
            return true;
        });
        assertTrue(errors.contains(index + ": " + CommitGuard.TRUNCATED), errors::toString);
        nodes.get((index + 1) % MEMBER_COUNT).close();
        assertNotNull(submit(nodes.get(index), "blue", true).get().receipt(), "the other two sign the same state");
    }
}
