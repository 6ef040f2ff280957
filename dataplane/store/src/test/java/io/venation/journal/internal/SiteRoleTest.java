package io.venation.journal.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Checks each event in each role. */
final class SiteRoleTest {
    private static final Lineage OWN = Lineage.of(new UUID(0, 1));
    private static final Lineage LATER =
            OWN.with(OWN.last().next(new UUID(0, 2), OWN.last().start(), 0, StreamEpoch.Cause.TAKE_OVER));
    private static final List<SiteRole> ROLES = List.of(
            new SiteRole.Original(),
            new SiteRole.HandingOver("b"),
            new SiteRole.HandedOver(LATER.last()),
            new SiteRole.Superseded(LATER.last()),
            new SiteRole.Copy(),
            new SiteRole.FencedCopy(LATER.last()));

    /** Returns the index of the next role for each role. */
    private static List<Integer> after(final SiteRole.Event event) {
        return ROLES.stream().map(role -> ROLES.indexOf(role.after(event, OWN))).toList();
    }

    @Test
    void shouldTakeOnlyTheDrawnTransitions() {
        assertEquals(List.of(1, 1, 2, 3, 4, 5), after(new SiteRole.StopWriter("b")));
        assertEquals(List.of(0, 0, 2, 3, 4, 5), after(new SiteRole.Resume()));
        assertEquals(List.of(0, 2, 2, 3, 4, 5), after(new SiteRole.Grant("b", LATER.last())));
        assertEquals(List.of(0, 1, 2, 3, 4, 5), after(new SiteRole.Grant("c", LATER.last())));
        assertEquals(List.of(3, 3, 5, 3, 5, 5), after(new SiteRole.Fence(LATER)));
        assertEquals(List.of(0, 1, 2, 3, 4, 5), after(new SiteRole.Fence(OWN)));
        assertEquals(List.of(4, 4, 2, 5, 4, 5), after(new SiteRole.Follow()));
        assertEquals(List.of(0, 0, 0, 0, 0, 0), after(new SiteRole.Enter(LATER, true)));
        assertEquals(List.of(4, 4, 4, 4, 4, 4), after(new SiteRole.Enter(LATER, false)));
    }

    @Test
    void shouldMakeNoSecondOriginalOfAnEpoch() {
        for (final SiteRole role : ROLES.subList(2, ROLES.size())) {
            assertThrows(IllegalStateException.class, () -> role.after(new SiteRole.Enter(OWN, true), OWN));
        }
    }

    @Test
    void shouldRestoreEachRoleFromItsStoredFields() {
        ROLES.forEach(
                role -> assertEquals(role, SiteRole.of(role.isCopy(), role.fence(), role.successor(), role.grant())));
    }
}
