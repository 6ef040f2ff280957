package io.venation.overlay.internal;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.LatticeCoordinates;
import io.venation.overlay.Member;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Finds the live nodes that are closest to a digest on the torus. The distance in pages decides first. So the router looks
 * at the page of the digest, then at the two pages beside it, and so on, until it has enough nodes.
 */
public class LatticeRouter {
    public static final int COUNT = 3;

    private final Members members;

    LatticeRouter(final Members members) {
        this.members = members;
    }

    /** Returns the live members of a page. The first page follows the last one. */
    List<Member> page(final int page) {
        return members.page(Math.floorMod(page, LatticeFrame.PAGE_COUNT), Member::isLive);
    }

    /** Returns the closest nodes, fewer than {@link #COUNT} only if there are no more. For equal distances, the id decides. */
    final List<Member> closest(final Digest digest) {
        final int site = digest.placementSlot();
        final int page = LatticeCoordinates.page(site);
        final List<Member> closest = new ArrayList<>();
        for (int distance = 0; distance <= LatticeFrame.PAGE_COUNT / 2 && closest.size() < COUNT; distance++) {
            final List<Member> ring = page(page + distance);
            if (distance % (LatticeFrame.PAGE_COUNT / 2) != 0) { // otherwise it is the same page
                ring.addAll(page(page - distance));
            }
            ring.sort(Comparator.<Member>comparingInt(member ->
                            LatticeCoordinates.distance(site, member.node().placementSlot()))
                    .thenComparing(Member::node));
            closest.addAll(ring);
        }
        return closest.subList(0, Math.min(COUNT, closest.size()));
    }
}
