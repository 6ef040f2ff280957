package io.venation.journal.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.venation.journal.SegmentHeader;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Checks each event in each role. */
final class RoleTest {
    private static final Lineage OWN = Lineage.of(new UUID(0, 1));
    private static final Lineage LATER = OWN.withTakeOver(new UUID(0, 2), 0, SegmentHeader.NO_HEAD);
    private static final List<Role> ROLES = List.of(
            new Role.Original(),
            new Role.HandingOver("b"),
            new Role.HandedOver(LATER.last()),
            new Role.Superseded(LATER.last()),
            new Role.Copy(),
            new Role.FencedCopy(LATER.last()));

    /** Returns the index of the next role for each role. */
    private static List<Integer> after(final Role.Event event) {
        return ROLES.stream().map(role -> ROLES.indexOf(role.after(event, OWN))).toList();
    }

    @Test
    void shouldTakeOnlyTheDrawnTransitions() {
        assertEquals(List.of(1, 1, 2, 3, 4, 5), after(new Role.StopWriter("b")));
        assertEquals(List.of(0, 0, 2, 3, 4, 5), after(new Role.Resume()));
        assertEquals(List.of(0, 2, 2, 3, 4, 5), after(new Role.Grant("b", LATER.last())));
        assertEquals(List.of(0, 1, 2, 3, 4, 5), after(new Role.Grant("c", LATER.last())));
        assertEquals(List.of(3, 3, 5, 3, 5, 5), after(new Role.Fence(LATER)));
        assertEquals(List.of(0, 1, 2, 3, 4, 5), after(new Role.Fence(OWN)));
        assertEquals(List.of(4, 4, 2, 5, 4, 5), after(new Role.Follow()));
        assertEquals(List.of(0, 0, 0, 0, 0, 0), after(new Role.Enter(LATER, true)));
        assertEquals(List.of(4, 4, 4, 4, 4, 4), after(new Role.Enter(LATER, false)));
    }

    @Test
    void shouldMakeNoSecondOriginalOfAnEpoch() {
        for (final Role role : ROLES.subList(2, ROLES.size())) {
            assertThrows(IllegalStateException.class, () -> role.after(new Role.Enter(OWN, true), OWN));
        }
    }

    @Test
    void shouldRestoreEachRoleFromItsStoredFields() {
        ROLES.forEach(role -> assertEquals(role, Role.of(role.isCopy(), role.fence(), role.successor(), role.grant())));
    }
}
