package io.venation.cli.internal.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.SiteView;
import io.venation.link.internal.SiteView.Membership;
import io.venation.link.internal.wire.Report;
import io.venation.link.internal.wire.SiteFacts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the rules of {@code /ready} at one of three sites, with reports and a time that the test sets. */
final class ReadinessTest {
    private static final String READY = "";
    private static final String STREAM = "orders";
    private static final Report NOTHING = Report.of("site", Report.Kind.NOTHING);
    private static final UUID STREAM_ID = new UUID(1, 1);
    private static final Lineage FIRST = Lineage.of(STREAM_ID);
    private static final Lineage SECOND = FIRST.with(FIRST.last()
            .next(new UUID(2, 2), new ChainPosition(10, SegmentHeader.NO_HEAD), 0, StreamEpoch.Cause.TAKE_OVER));

    private final Readiness readiness = new Readiness(0);
    private final Map<String, Report> own = new HashMap<>();
    private final Map<String, Report> peer = new HashMap<>();
    private final Map<String, Report> third = new HashMap<>();
    private Membership membership = Membership.COMPLETE;
    private long nowNs;

    private static Report report(final Lineage lineage, final boolean isCopy, final long durable) {
        final Report.Journal journal = new Report.Journal(
                STREAM_ID, lineage, isCopy, false, durable, -1, null, 0, SegmentHeader.NO_HEAD, SiteFacts.UNKNOWN);
        return new Report("site", Report.Kind.JOURNAL, false, journal, null, null, "", NOTHING.inquiry());
    }

    private static Report original(final long durable) {
        return report(FIRST, false, durable);
    }

    private static Report copy(final long durable) {
        return report(FIRST, true, durable);
    }

    private void set(final Report ownReport, final Report ofPeer, final Report ofThird) {
        own.put(STREAM, ownReport);
        peer.compute(STREAM, (_, _) -> ofPeer);
        third.compute(STREAM, (_, _) -> ofThird);
    }

    private String after(final int seconds) {
        String problem = null;
        for (int i = 0; i < seconds; i++) {
            nowNs += TimeUnit.SECONDS.toNanos(1);
            problem = readiness.update(new SiteView(0, "", own, List.of(peer, third), membership), nowNs);
        }
        return problem;
    }

    private void assertNotReadyFor(final int seconds) {
        for (int i = 0; i < seconds; i++) {
            assertNotEquals(READY, after(1), "second " + i);
        }
    }

    @Test
    void shouldNotBeReadyAtOnceAfterACopyWasSuspended() {
        set(copy(5), original(5), copy(5));
        assertEquals(READY, after(4));
        nowNs += TimeUnit.SECONDS.toNanos(10);
        assertEquals(Readiness.BEHIND, after(1));
        membership = Membership.INCOMPLETE;
        assertNotReadyFor(5);
        membership = Membership.COMPLETE;
        assertEquals(READY, after(2));
    }

    @Test
    void shouldNotStayReadyWhileAReplacedOriginalCatchesUp() {
        set(original(10), copy(10), copy(10));
        assertEquals(READY, after(4));
        set(original(10), report(SECOND, false, 50), report(SECOND, true, 50));
        membership = Membership.INCOMPLETE;
        assertEquals(READY, after(1));
        own.put(STREAM, report(SECOND, true, 11));
        assertEquals(Readiness.BEHIND, after(2));
    }

    @Test
    void shouldAcceptASmallLagOfACopyThatTheSetNeverAdmits() {
        set(copy(3), original(3), copy(3));
        membership = Membership.INCOMPLETE;
        assertEquals(READY, after(40));
        for (int end = 4; end < 20; end++) {
            set(copy(Math.max(3, end - 3)), original(end), copy(end));
            assertEquals(READY, after(1), "end=" + end);
        }
    }

    @Test
    void shouldNotWaitForPeersWithoutAnyStream() {
        assertEquals(READY, after(2));
    }

    @Test
    void shouldLetTheNextSiteStartIfNoPeerAnswers() {
        set(copy(10), null, null);
        assertNotReadyFor(29);
        assertEquals(Readiness.AWAITS_PEERS, after(1));
        assertEquals(READY, after(1));
    }

    @Test
    void shouldWaitOnlyOnceForAbsentPeersAndTheSet() {
        set(copy(10), null, null);
        membership = Membership.INCOMPLETE;
        assertNotReadyFor(30);
        assertEquals(READY, after(3));
    }

    @Test
    void shouldGiveALateOriginalTimeToAdmitThisSite() {
        set(copy(10), null, null);
        membership = Membership.INCOMPLETE;
        assertNotReadyFor(29);
        peer.put(STREAM, original(10));
        assertNotReadyFor(30);
    }

    @Test
    void shouldBeReadyWhenAllSitesLackAStream() {
        set(NOTHING, NOTHING, NOTHING);
        assertEquals(READY, after(3));
    }

    @Test
    void shouldWaitUntilANewCopyHasCaughtUp() {
        set(NOTHING, original(10), copy(10));
        assertNotReadyFor(100);
        own.put(STREAM, copy(9));
        assertNotReadyFor(100);
        assertEquals(Readiness.BEHIND, after(1));
        own.put(STREAM, copy(10));
        assertEquals(READY, after(2));
    }

    @Test
    void shouldWaitForAStreamThatTheListAdds() {
        set(copy(10), original(10), copy(10));
        assertNotReadyFor(2);
        own.put("prices", NOTHING);
        peer.put("prices", original(5));
        assertNotReadyFor(100);
    }

    @Test
    void shouldAcceptASmallLagOfABusyStreamButNoGrowingOne() {
        for (int end = 3; end < 20; end++) { // each round takes 3 s
            set(copy(end - 3), original(end), null);
            assertEquals(end >= 9, after(1).isEmpty(), "end=" + end);
        }
        for (int end = 20; end < 100; end++) {
            set(copy(17 + end / 4), original(end), null);
            final String problem = after(1);
            if (end > 40) {
                assertEquals(Readiness.BEHIND, problem, "it advances, so it needs no absent peer");
            }
        }
    }

    @Test
    void shouldLetAnAbsentPeerStartIfACopyCannotAdvance() {
        set(copy(5), original(10), null);
        assertNotReadyFor(35);
        assertEquals(READY, after(10));
    }

    @Test
    void shouldWaitUntilAFormerOriginalHasTheNewEpoch() {
        set(copy(12), report(SECOND, false, 11), copy(12));
        assertNotReadyFor(100);
        own.put(STREAM, report(SECOND, true, 11));
        assertEquals(READY, after(2));
    }

    @Test
    void shouldIgnoreASiteInADrill() {
        set(copy(10), original(10), report(SECOND, false, 50));
        assertEquals(READY, after(3));
    }

    @Test
    void shouldWaitForTheInSyncSetUnlessTheOriginalRefuses() {
        set(copy(10), original(10), copy(10));
        membership = Membership.NO_ANSWER;
        assertNotReadyFor(100);
        assertEquals(Readiness.NO_ARBITER, after(1));
        membership = Membership.INCOMPLETE;
        assertNotReadyFor(30);
        assertEquals(READY, after(2));
    }

    @Test
    void shouldKeepACopyReadyWithoutItsOriginalButNotOutsideTheSet() {
        set(copy(10), original(10), copy(10));
        assertEquals(READY, after(3));
        set(copy(10), null, copy(10));
        assertEquals(READY, after(10));
        membership = Membership.INCOMPLETE;
        assertEquals(READY, after(1), "a new stream can be forming");
        assertEquals(Readiness.NO_MEMBER, after(1));
    }

    @Test
    void shouldLetAnOriginalHearAllPeersOnceAndThenKeepItReady() {
        set(original(10), copy(0), null);
        assertNotReadyFor(10);
        third.put(STREAM, copy(0));
        assertEquals(READY, after(2));
        set(original(10), null, null);
        membership = Membership.NO_ANSWER;
        assertEquals(READY, after(10));
    }
}
