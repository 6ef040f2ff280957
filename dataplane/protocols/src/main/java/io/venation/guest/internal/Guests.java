package io.venation.guest.internal;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.LatticeCoordinates;
import io.venation.ledger.internal.Beacon;
import io.venation.receipt.Digest;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The guests of one node. Each page of the lattice has up to two shares of the places. So strangers that choose keys for one page get few
 * places. If there is no place, a stranger replaces the guest whose proof has the highest digest, if its own digest is lower. So the
 * places are divided by work, and the first ones to arrive cannot keep out all others.
 *
 * <p>One thread at a time. Tests plant bugs in a subclass.
 */
public class Guests {
    /** Places of each page if all pages had the same number. */
    static final int SHARE = 4;
    /** Most guests of a page. */
    static final int PAGE_LIMIT = 2 * SHARE;
    /** Most guests. */
    public static final int LIMIT = SHARE * LatticeFrame.PAGE_COUNT;

    /** Answers a stranger. */
    public enum Answer {
        /** The stranger is a guest until its beacon expires. */
        ADMITTED,
        /** This node does not know the beacon, or it has expired. */
        UNKNOWN_BEACON,
        /** The proof is not valid for this stranger. */
        INVALID,
        /** All places belong to guests with more work. */
        FULL
    }

    private record Guest(Digest node, Digest beacon, Digest proof) {}

    private final ProofOfWork work;
    private final Map<Digest, Guest> guests = new HashMap<>();
    private List<Beacon> beacons = List.of();

    /**
     * Creates an object without guests. It admits strangers after {@link #onBeacons}.
     *
     * @param work checks the proofs.
     */
    public Guests(final ProofOfWork work) {
        this.work = work;
    }

    /**
     * Replaces the valid beacons. The guests with other ones lose their places.
     *
     * @param latest from a signed state of the ledger.
     */
    public void onBeacons(final List<Beacon> latest) {
        beacons = List.copyOf(latest);
        guests.values().removeIf(guest -> !isValid(guest.beacon));
    }

    /**
     * Admits a stranger, or renews the place of a guest.
     *
     * @param node   that has authenticated itself.
     * @param beacon {@link Beacon#head} in its proof.
     * @param nonce  of its proof.
     * @return the answer.
     */
    public Answer admit(final Digest node, final Digest beacon, final long nonce) {
        if (!isValid(beacon)) {
            return Answer.UNKNOWN_BEACON;
        }
        final Digest proof = check(node, beacon, nonce);
        if (proof == null) {
            return Answer.INVALID;
        }
        final Guest rival = guests.containsKey(node) ? null : rival(page(node));
        if (rival != null && rival.proof.compareTo(proof) <= 0) {
            return Answer.FULL;
        }
        if (rival != null) {
            guests.remove(rival.node);
        }
        guests.put(node, new Guest(node, beacon, proof));
        return Answer.ADMITTED;
    }

    protected boolean isValid(final Digest beacon) {
        return beacons.stream().anyMatch(valid -> valid.head().equals(beacon));
    }

    /** Returns the digest of a proof, or null if it is not valid. */
    public Digest check(final Digest node, final Digest beacon, final long nonce) {
        work.open(beacon, node);
        return work.check(nonce);
    }

    /** Returns the guest that must leave before another one of a page can enter, or null if there is a place. */
    private Guest rival(final int page) {
        final long inPage =
                guests.keySet().stream().filter(node -> page(node) == page).count();
        if (inPage < PAGE_LIMIT && guests.size() < LIMIT) {
            return null;
        }
        return guests.values().stream()
                .filter(guest -> inPage < PAGE_LIMIT || page(guest.node) == page)
                .max(Comparator.comparing(Guest::proof))
                .orElseThrow();
    }

    /** Returns the page of a node or a frame. */
    public static int page(final Digest node) {
        return LatticeCoordinates.page(node.placementSlot());
    }

    /** Returns the ids of all guests. */
    public Set<Digest> nodes() {
        return Set.copyOf(guests.keySet());
    }
}
