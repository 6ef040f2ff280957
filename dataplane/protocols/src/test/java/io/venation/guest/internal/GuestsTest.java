package io.venation.guest.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.guest.internal.Guests.Answer;
import io.venation.hashing.Kernels;
import io.venation.ledger.internal.Beacon;
import io.venation.receipt.Digest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GuestsTest {
    private static final Beacon BEACON = new Beacon(1, Digest.of((byte) 1));
    private static final int STRANGER_COUNT = 300;

    /** Each frame is a proof, because only the ratio of the work decides. */
    private final ProofOfWork work = new ProofOfWork(Kernels.select(), Digest.of((byte) 2), 0, 1);

    private final Guests guests = new Guests(work);
    private final SplittableRandom random = new SplittableRandom(12_288);

    private Digest stranger() {
        return new Digest(random.nextLong(), random.nextLong(), random.nextLong(), random.nextLong());
    }

    /** Returns a key for a page. An attacker makes some keys until one fits, which takes less time than a proof. */
    private Digest stranger(final int page) {
        Digest node = stranger();
        while (Guests.page(node) != page) {
            node = stranger();
        }
        return node;
    }

    private Answer visit(final Digest node) {
        return guests.admit(node, BEACON.head(), 0);
    }

    @Test
    void shouldLimitTheGuestsOfAPage() {
        guests.onBeacons(List.of(BEACON));
        for (int i = 0; i < 100; i++) {
            visit(stranger(7));
        }
        assertEquals(Guests.PAGE_LIMIT, guests.nodes().size());
        assertEquals(Answer.ADMITTED, visit(stranger(8)));
        final Digest guest = guests.nodes().iterator().next();
        assertEquals(Answer.ADMITTED, visit(guest));
        assertEquals(Guests.PAGE_LIMIT + 1, guests.nodes().size());
        guests.onBeacons(List.of(new Beacon(2, Digest.of((byte) 3)), BEACON));
        assertEquals(Guests.PAGE_LIMIT + 1, guests.nodes().size());
        guests.onBeacons(List.of(new Beacon(3, Digest.of((byte) 4)), new Beacon(2, Digest.of((byte) 3))));
        assertEquals(Set.of(), guests.nodes());
        assertEquals(Answer.UNKNOWN_BEACON, visit(guest));
    }

    /**
     * Repeats the figures in docs/performance.md. 300 honest strangers visit a node, and an attacker that has done more work. Its keys are in all pages,
     * or in one of them.
     */
    @ParameterizedTest
    @CsvSource({"1, 50, 98, 4", "5, 83, 100, 4", "20, 95, 100, 4"})
    void shouldDividePlacesByWork(final int factor, final int spread, final int ofOnePage, final int ofAllPages) {
        final long[] shares = new long[3];
        final int roundCount = 20 / factor; // more places for more exact figures
        for (int round = 0; round < roundCount; round++) {
            final Set<Digest> spreading = visitors(STRANGER_COUNT * factor, this::stranger);
            shares[0] += share(spreading, node -> true);
            final Set<Digest> concentrated = visitors(STRANGER_COUNT * factor, () -> stranger(7));
            shares[1] += share(concentrated, node -> Guests.page(node) == 7);
            shares[2] += share(concentrated, node -> true);
        }
        assertEquals(spread, shares[0] / roundCount, 3);
        assertEquals(ofOnePage, shares[1] / roundCount, 3);
        assertEquals(ofAllPages, shares[2] / roundCount, 1);
    }

    /** Lets honest strangers and those of an attacker visit an empty node in turns. Returns the latter. */
    private Set<Digest> visitors(final int attackerCount, final Supplier<Digest> attackers) {
        guests.onBeacons(List.of());
        guests.onBeacons(List.of(BEACON));
        final Set<Digest> attacking = new HashSet<>();
        for (int i = 0; i < STRANGER_COUNT; i++) {
            visit(stranger());
            while (attacking.size() < (i + 1) * attackerCount / STRANGER_COUNT) {
                final Digest attacker = attackers.get();
                attacking.add(attacker);
                visit(attacker);
            }
        }
        return attacking;
    }

    /** Returns the percentage of some guests that belong to an attacker. */
    private long share(final Set<Digest> attackers, final Predicate<Digest> property) {
        final List<Digest> all = guests.nodes().stream().filter(property).toList();
        return 100 * all.stream().filter(attackers::contains).count() / all.size();
    }
}
