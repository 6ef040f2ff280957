package io.venation.link.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.SiteState;
import io.venation.link.internal.wire.Report;
import io.venation.link.internal.write.Originals;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RivalryTest {
    private final SegmentHeader header = Originals.newHeader(8);
    private final Lineage first = Sites.takenOver(Lineage.of(header.streamId()));
    private final Lineage second = Sites.takenOver(Lineage.of(header.streamId()));

    private SiteState site(final Lineage lineage, final boolean leads) {
        final SiteState state = new SiteState(header, true);
        state.enter(lineage, leads, null);
        return state;
    }

    /** Returns each way in which a site of one side can see the conflict. */
    private List<Rivalry> views(final Lineage own, final Report rival) {
        final List<Rivalry> views = new ArrayList<>();
        for (final boolean mayRewind : List.of(false, true)) {
            for (final boolean hasHeardAll : List.of(false, true)) {
                views.add(new Rivalry(site(own, true), mayRewind, List.of(rival), hasHeardAll));
                views.add(new Rivalry(site(own, false), mayRewind, List.of(rival), hasHeardAll));
                for (final boolean originalRewinds : List.of(false, true)) {
                    final Report original = Sites.report(site(own, true), originalRewinds, 0);
                    views.add(new Rivalry(site(own, false), mayRewind, List.of(rival, original), hasHeardAll));
                }
            }
        }
        return views;
    }

    private static Report reportOf(final Rivalry site) {
        return Sites.report(site.state(), site.canYield(), 0);
    }

    @Test
    void shouldNeverLetTwoSitesYieldToEachOther() {
        int yieldCount = 0;
        for (final Rivalry one : views(first, Sites.report(site(second, false), true, 0))) {
            for (final Rivalry other : views(second, reportOf(one))) {
                assertFalse(one.yieldsTo(reportOf(other)) && other.yieldsTo(reportOf(one)), one + " and " + other);
                yieldCount += one.yieldsTo(reportOf(other)) ? 1 : 0;
            }
        }
        assertTrue(yieldCount > 0);
    }

    @Test
    void shouldLetACopyYieldToAnOriginalThatRewindsOnlyWhenItsOwnIsUnreachable() {
        final Report rival = Sites.report(site(second, true), true, 0);
        assertEquals(
                List.of(false, true),
                List.of(
                        new Rivalry(site(first, false), true, List.of(rival), false).yieldsTo(rival),
                        new Rivalry(site(first, false), true, List.of(rival), true).yieldsTo(rival)));
    }

    @Test
    void shouldLetTheLoserFollowItsFormerCopyInAChain() {
        final SiteState loser = site(second, true);
        final SiteState middle = site(second, false);
        middle.enter(first, false, null);
        final Report report = reportOf(new Rivalry(middle, true, List.of(Sites.report(loser, true, 0)), true));

        assertTrue(new Rivalry(loser, true, List.of(report), true).yieldsTo(report));
    }
}
