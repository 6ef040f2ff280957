package io.venation.host.internal.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.receipt.Digest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class MemberChoiceTest {
    private static final long MINUTE_NS = TimeUnit.MINUTES.toNanos(1);

    private final Digest a = new Digest(1, 0, 0, 0);
    private final Digest b = new Digest(2, 0, 0, 0);
    private final Digest c = new Digest(3, 0, 0, 0);
    private final Digest d = new Digest(4, 0, 0, 0);
    private final Map<Digest, String> zones = new HashMap<>(Map.of(a, "", b, "", c, "", d, ""));
    private final MemberChoice choice = new MemberChoice();

    /** Chooses while these nodes run. */
    private List<Digest> next(final List<Digest> members, final long nowNs, final Digest... present) {
        List.of(present).forEach(node -> choice.onPresent(node, nowNs));
        return choice.next(members, zones::get, nowNs);
    }

    @Test
    void shouldGiveTheLedgerToThreeNodes() {
        assertEquals(List.of(a), next(List.of(a), 0, a));
        assertEquals(List.of(a), next(List.of(a), 0, a, b), "two members are no safer than one");
        assertEquals(List.of(a, b, c), next(List.of(a), 0, a, b, c));
        assertEquals(List.of(a, b, c), next(List.of(a, b, c), 0, a, b, c, d));
        assertEquals(List.of(a), next(List.of(a), MINUTE_NS, a, b), "c and d no longer run");
    }

    @Test
    void shouldPreferOtherZones() {
        zones.putAll(Map.of(a, "east", b, "east", c, "west", d, "north"));
        assertEquals(List.of(a, c, d), next(List.of(a), 0, a, b, c, d));
    }

    @Test
    void shouldReplaceAMemberAfterTenMinutes() {
        final List<Digest> members = List.of(a, b, c);
        assertEquals(members, next(members, 0, a, b, c));
        assertEquals(members, next(members, 10 * MINUTE_NS, a, b, d));
        assertEquals(List.of(a, b, d), next(members, 10 * MINUTE_NS + 1, a, b, d));
        assertEquals(members, next(members, 12 * MINUTE_NS, a, b), "no other node runs");
    }

    /** A leader that has just started does not know how long the others have been gone. */
    @Test
    void shouldWaitTenMinutesAfterItsStart() {
        final List<Digest> members = List.of(a, b, c);
        assertEquals(members, next(members, 100 * MINUTE_NS, a, b, d));
        assertEquals(List.of(a, b, d), next(members, 111 * MINUTE_NS, a, b, d));
    }

    /** A user can choose more than three. */
    @Test
    void shouldKeepTheNumberOfMembers() {
        final Digest e = new Digest(5, 0, 0, 0);
        final Digest f = new Digest(6, 0, 0, 0);
        zones.putAll(Map.of(e, "", f, ""));
        final List<Digest> members = List.of(a, b, c, d, e);
        assertEquals(members, next(members, 0, a, b, c, d, e));
        assertEquals(List.of(a, b, c, f, d), next(members, 11 * MINUTE_NS, a, b, c, f));
    }

    /** The node that has the state stays. A node that has been silent for some seconds may be lost too. */
    @Test
    void shouldChooseRunningNodesAfterALoss() {
        next(List.of(a, b, c), 0, a, b, c, d);
        final long nowNs = MemberChoice.SILENCE_NS + 1;
        choice.onPresent(d, nowNs);
        assertEquals(List.of(c), choice.survivors(c, zones::get, nowNs), "two members are no safer than one");
        choice.onPresent(b, nowNs);
        assertEquals(List.of(c, b, d), choice.survivors(c, zones::get, nowNs));
        assertTrue(choice.isPresent(b, nowNs));
        assertFalse(choice.isPresent(a, nowNs));
    }

    /** With four members, the liars among the remaining ones could sign a state alone. */
    @Test
    void shouldReplaceAllLostStrangers() {
        final MemberChoice strangers = new MemberChoice();
        final List<Digest> all = LongStream.range(0, 11)
                .mapToObj(i -> new Digest(i, 0, 0, 0))
                .sorted()
                .toList();
        all.subList(0, 8).forEach(each -> strangers.onPresent(each, 0));
        assertEquals(
                Stream.concat(all.subList(4, 8).stream(), all.subList(1, 4).stream())
                        .toList(),
                strangers.strangers(all.subList(4, 11), Set.of(all.getFirst()), 0));
    }
}
