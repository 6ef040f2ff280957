package io.venation.ledger.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.ledger.TestMember;
import io.venation.receipt.Digest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class BeaconTest {
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);

    private final TestMember member = TestMember.founder();

    @AfterEach
    void close() {
        member.close();
    }

    /** Changes the ledger, and returns the valid beacons. */
    private List<Beacon> changeAt(final long timeMs) {
        member.answer(timeMs, TestMember.REGISTER);
        return Beacon.of(member.store, member.machine.state());
    }

    private Digest head() {
        return member.machine.state().logRoot();
    }

    @Test
    void shouldBeTheFirstSignedHeadOfTheDay() {
        final List<Beacon> first = changeAt(100 * DAY_MS);
        assertEquals(List.of(new Beacon(100, head())), first);
        assertEquals(first, changeAt(101 * DAY_MS - 1));
        assertEquals(first, changeAt(101 * DAY_MS)); // too early for a new state
        final List<Beacon> next = changeAt(101 * DAY_MS + 999);
        assertEquals(List.of(new Beacon(101, head()), first.getFirst()), next);
        assertEquals(next, changeAt(100 * DAY_MS)); // another leader has another clock
        assertEquals(next, changeAt(102 * DAY_MS - 1));
    }

    /** On the other days, the ledger did not change. */
    @Test
    void shouldExpireAfterTheSecondDay() {
        changeAt(100 * DAY_MS);
        for (final long day : List.of(102L, 109L, 110L, 112L, 200L)) {
            final List<Beacon> beacons = changeAt(day * DAY_MS);
            assertEquals(new Beacon(day, head()), beacons.getFirst());
            assertEquals(day == 110 ? 2 : 1, beacons.size());
        }
    }

    @Test
    void shouldStayTheSameInTheNextEpoch() {
        final List<Beacon> first = changeAt(100 * DAY_MS);
        final TestMember next = new TestMember(2, member.store);
        member.handOver(member.history(), next);
        next.answer(101 * DAY_MS - 1, TestMember.REGISTER);
        assertEquals(first, Beacon.of(next.store, next.machine.state()));
    }
}
