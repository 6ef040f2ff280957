package io.venation.link.internal.replica;

import static io.venation.link.internal.replica.Neighbour.Fact.ANSWERED;
import static io.venation.link.internal.replica.Neighbour.Fact.FAILED_FETCH;
import static io.venation.link.internal.replica.Neighbour.Fact.HAS_POSITIONS;
import static io.venation.link.internal.replica.Neighbour.Fact.INBOUND;
import static io.venation.link.internal.replica.Neighbour.Fact.MAY_BE_ORIGINAL;
import static io.venation.link.internal.replica.Neighbour.Fact.MAY_PROMOTE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.SiteRole;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.replica.Event.Intent;
import io.venation.link.internal.replica.Neighbour.Fact;
import io.venation.link.internal.wire.Report;
import io.venation.link.internal.wire.SiteFacts;
import io.venation.link.internal.write.Originals;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ReplicaTest {
    private static final UUID REQUEST = new UUID(1, 2);

    private final SegmentHeader header = Originals.newHeader(8);
    private final Replica replica = new Replica("orders", Path.of("orders"));
    private final Set<Fact> facts = EnumSet.of(ANSWERED, MAY_PROMOTE, MAY_BE_ORIGINAL, HAS_POSITIONS, INBOUND);
    private SiteState state = new SiteState(header, true);
    private long seconds;
    private long end = 5;
    private long expectedEnd;
    private boolean isLocked;
    private boolean isAnswerDue;
    private Event.Lane lane = Event.Lane.NONE;
    private String diskFault = "";

    private static ChainPosition at(final long sequence) {
        return new ChainPosition(sequence, SegmentHeader.NO_HEAD);
    }

    private List<Effect> step(final Neighbour... neighbours) {
        return replica.step(new Event.Situation(
                TimeUnit.SECONDS.toNanos(seconds),
                new Event.Own(state, at(end), expectedEnd, -1, isLocked, lane, diskFault),
                List.of(neighbours),
                new Event.Surroundings(true, true, false, isAnswerDue, "")));
    }

    private Neighbour peer(final boolean isCopy, final long durable, final UUID request, final StreamEpoch grant) {
        final Report.Journal journal = new Report.Journal(
                header.streamId(),
                state.lineage,
                isCopy,
                false,
                durable,
                -1,
                grant,
                0,
                SegmentHeader.NO_HEAD,
                SiteFacts.UNKNOWN);
        final Report report = new Report(
                "peer",
                Report.Kind.JOURNAL,
                false,
                journal,
                request,
                null,
                "",
                new Report.Inquiry(7, List.of(), "", 0, 0));
        return new Neighbour("peer", report, EnumSet.copyOf(facts), durable, Long.MAX_VALUE, "");
    }

    private Neighbour original(final long durable) {
        return peer(false, durable, null, null);
    }

    private Neighbour asking() {
        return peer(true, end, REQUEST, null);
    }

    private StreamEpoch grantAt(final long sequence, final UUID id) {
        return state.epoch().next(id, at(sequence), sequence, StreamEpoch.Cause.SWITCHOVER);
    }

    private void beginAttempt(final Intent intent) {
        replica.step(intent);
        assertEquals(List.of(new Effect.StoreRequest()), step());
        state.request = REQUEST;
        assertEquals(List.of(new Effect.Ask()), step());
    }

    private void stopWriter() {
        state = new SiteState(header, false);
        final SiteRole.Event stop = new SiteRole.StopWriter("peer");
        assertEquals(new Effect.Apply(stop), step(asking()).getFirst());
        state.apply(stop);
        assertEquals(List.of(new Effect.CheckPositions(), new Effect.EndLane()), step(asking()));
    }

    @Test
    void shouldGrantOnlyWhenTheWriterHasEndedAndThePositionsAreCopied() {
        stopWriter();
        isLocked = true;
        assertEquals(List.of(), step(asking()));
        isLocked = false;
        facts.remove(HAS_POSITIONS);
        assertEquals(List.of(), step(asking()));
        facts.add(HAS_POSITIONS);
        assertEquals(List.of(new Effect.Grant("peer", REQUEST)), step(asking()));
    }

    @Test
    void shouldResumeInsteadOfGrantingIfFramesAreLostMeanwhile() {
        stopWriter();
        expectedEnd = end + 1;
        assertTrue(step(asking()).contains(new Effect.Apply(new SiteRole.Resume())));
        assertEquals(REQUEST, replica.refused());
    }

    @Test
    void shouldLetARequestWaitWhileTheOriginalFetchesItsFramesFromThatSite() {
        stopWriter();
        final Neighbour complete = asking();
        expectedEnd = end--;
        assertTrue(step(complete).contains(new Effect.Apply(new SiteRole.Resume())));
        state.apply(new SiteRole.Resume());
        assertEquals(List.of(), step(complete));
        assertNull(replica.refused());
        end++;
        assertEquals(
                new Effect.Apply(new SiteRole.StopWriter("peer")),
                step(complete).getFirst());
    }

    @Test
    void shouldNotAskForASwitchoverWithoutTheLastFrame() {
        state.first = end;
        beginAttempt(Intent.SWITCHOVER);
        final String reason = assertInstanceOf(
                        Effect.Refuse.class, step(original(end)).getFirst())
                .reason();
        assertTrue(
                reason.contains("has no frame before frame 5") && reason.endsWith("peer is still the original"),
                reason);
    }

    @Test
    void shouldWaitForTheSuccessorIfAnotherSiteHasGotTheGrant() {
        beginAttempt(Intent.SWITCHOVER);
        final Neighbour handedOver = peer(true, end, null, grantAt(end, new UUID(3, 4)));
        assertEquals(List.of(), step(handedOver));
        seconds += 12;
        assertTrue(assertInstanceOf(Effect.Refuse.class, step(handedOver).getFirst())
                .reason()
                .contains("another site"));
    }

    @Test
    void shouldResumeInsteadOfGrantingIfThePermissionIsWithdrawnMeanwhile() {
        stopWriter();
        facts.remove(MAY_PROMOTE);
        assertTrue(step(asking()).contains(new Effect.Apply(new SiteRole.Resume())));
        assertTrue(replica.refusal().contains("promote:orders"), replica.refusal());
    }

    @Test
    void shouldNotAcceptARefusedRequestThatASlowConnectionBringsAgain() {
        stopWriter();
        isLocked = true;
        seconds += 8;
        assertTrue(step(asking()).contains(new Effect.Apply(new SiteRole.Resume())));
        state.apply(new SiteRole.Resume());
        assertEquals(List.of(), step());
        assertNull(replica.refused());
        assertEquals(List.of(), step(asking()));
    }

    @Test
    void shouldAskOnlyAnOriginalThatHasAnsweredAndOnlyAfterCatchingUp() {
        facts.remove(INBOUND);
        beginAttempt(Intent.SWITCHOVER);
        facts.remove(ANSWERED);
        step(original(5));
        assertNull(replica.request());
        facts.add(ANSWERED);
        step(original(9));
        assertNull(replica.request());
        end = 9;
        step(original(20));
        assertEquals(REQUEST, replica.request());
    }

    @Test
    void shouldNotCallACloneTheOriginalAfterItHasAskedTheRealOne() {
        beginAttempt(Intent.SWITCHOVER);
        step(original(end));
        assertEquals(REQUEST, replica.request());
        facts.remove(MAY_PROMOTE);
        assertEquals(List.of(), step(original(end)));
        seconds += 12;
        final String reason = assertInstanceOf(
                        Effect.Refuse.class, step(original(end)).getFirst())
                .reason();
        assertTrue(reason.contains("can have stopped its writer and handed over"), reason);
    }

    @Test
    void shouldEnterItsOwnGrantWithoutACommandButOnlyAtItsStart() {
        state.request = REQUEST;
        assertEquals(List.of(), step(peer(true, 5, null, grantAt(5, new UUID(3, 4)))));
        final StreamEpoch grant = grantAt(6, REQUEST);
        assertEquals(List.of(), step(peer(true, 6, null, grant)));
        end = 6;
        lane = Event.Lane.UNREPORTED;
        assertEquals(List.of(), step(peer(true, 6, null, grant)));
        lane = Event.Lane.REPORTED;
        assertEquals(List.of(new Effect.Enter(grant, List.of())), step(peer(true, 6, null, grant)));
    }

    @Test
    void shouldFetchFurtherFramesBeforeItTakesOver() {
        beginAttempt(Intent.FORCED);
        final Neighbour ahead = peer(true, 8, null, null);
        assertEquals(List.of(new Effect.Fetch(List.of(ahead))), step(ahead));
        facts.add(FAILED_FETCH);
        assertEquals(List.of(), step(peer(true, 8, null, null)));
        end = 8;
        assertInstanceOf(Effect.TakeOver.class, step(ahead).getFirst());
    }

    @Test
    void shouldWaitForASilentSiteBeforeItTakesOver() {
        beginAttempt(Intent.FORCED);
        isAnswerDue = true;
        seconds += 5;
        assertEquals(List.of(), step());
        seconds++;
        assertInstanceOf(Effect.TakeOver.class, step().getFirst());
    }

    @Test
    void shouldNotTakeOverIfItsDiskRefusesTheFramesOfOthers() {
        beginAttempt(Intent.FORCED);
        diskFault = "the disk is full";
        assertFalse(assertInstanceOf(Effect.Refuse.class, step().getFirst()).advisesForce());
    }

    @Test
    void shouldOnlyAdviseForceWithoutIt() {
        beginAttempt(Intent.SWITCHOVER);
        assertTrue(assertInstanceOf(Effect.Refuse.class, step().getFirst()).advisesForce());
    }

    @Test
    void shouldForgetAForcedPromotionWhoseCommandHasEnded() {
        beginAttempt(Intent.FORCED);
        replica.step(Intent.NONE);
        seconds += 60;
        assertEquals(List.of(), step());
        assertFalse(replica.needsSituation(state, List.of(original(5).report())));
    }
}
