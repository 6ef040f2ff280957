package io.venation.overlay.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.frame.internal.LatticeCoordinates;
import io.venation.overlay.Member;
import io.venation.receipt.Digest;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LatticeRouterTest {
    private static final List<Member.State> STATES =
            List.of(Member.State.ALIVE, Member.State.SUSPECTED, Member.State.GONE);

    private final SplittableRandom random = new SplittableRandom(1);

    private Digest digest() {
        return new Digest(random.nextLong(), random.nextLong(), random.nextLong(), random.nextLong());
    }

    private static int distance(final Digest one, final Digest other) {
        return LatticeCoordinates.distance(one.placementSlot(), other.placementSlot());
    }

    /** With 5,000 nodes, many have the same distance. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 10, 100, 5_000})
    void shouldFindTheClosestLiveNodes(final int count) {
        final Members members = new Members();
        for (int i = 0; i < count; i++) {
            members.put(Member.at(digest(), "host:" + i).with(STATES.get(random.nextInt(STATES.size()))));
        }
        for (int i = 0; i < 200; i++) {
            final Digest digest = digest();
            final List<Member> closest = members.all().stream()
                    .filter(Member::isLive)
                    .sorted(Comparator.<Member>comparingInt(member -> distance(digest, member.node()))
                            .thenComparing(Member::node))
                    .limit(3)
                    .toList();
            assertEquals(closest, new LatticeRouter(members).closest(digest));
        }
    }
}
