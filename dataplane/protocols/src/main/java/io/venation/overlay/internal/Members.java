package io.venation.overlay.internal;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.LatticeCoordinates;
import io.venation.overlay.Member;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Contains all known nodes in the order of their sites on the torus, then of their ids. This order is a ring: the first node
 * follows the last one.
 */
final class Members {
    /** Ranges of sites. Two nodes compare one hash for each range. */
    static final int RANGE_COUNT = 64;

    private static final int RANGE_LENGTH = LatticeFrame.LENGTH / RANGE_COUNT;
    /** Random members that a search for a property looks at, before it looks at all. */
    private static final int ATTEMPTS = 8;

    private Member[] members = new Member[0];
    /** The site of each member. */
    private int[] sites = new int[0];
    /** By range: the combined hashes of its members. */
    private final long[] hashes = new long[RANGE_COUNT];

    /** The results of {@link #all} and {@link #hash}; null if a member has changed since. */
    private List<Member> all;

    private Long hash;

    /** Compares two nodes by their place in the order. */
    static int compare(final Digest one, final Digest other) {
        final int bySite = Integer.compare(one.placementSlot(), other.placementSlot());
        return bySite == 0 ? one.compareTo(other) : bySite;
    }

    /** Returns the index of a node, or (−1 − index) at which it belongs. */
    private int search(final Digest node) {
        final int site = node.placementSlot();
        int low = 0;
        int high = members.length - 1;
        while (low <= high) {
            final int middle = low + high >>> 1;
            final int order = sites[middle] == site ? members[middle].node().compareTo(node) : sites[middle] - site;
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -1 - low;
    }

    /** Returns a node, or null if it is unknown. */
    Member find(final Digest node) {
        final int index = search(node);
        return index < 0 ? null : members[index];
    }

    /** Adds a node, or replaces its description. */
    void put(final Member member) {
        final int index = search(member.node());
        final int site = member.node().placementSlot();
        if (index >= 0) {
            hashes[site / RANGE_LENGTH] ^= members[index].hash();
            members[index] = member;
        } else {
            final int place = -1 - index;
            final int moved = members.length - place;
            members = Arrays.copyOf(members, members.length + 1);
            System.arraycopy(members, place, members, place + 1, moved);
            members[place] = member;
            sites = Arrays.copyOf(sites, members.length);
            System.arraycopy(sites, place, sites, place + 1, moved);
            sites[place] = site;
        }
        hashes[site / RANGE_LENGTH] ^= member.hash();
        onChange();
    }

    /** Removes a node, if it is known. */
    void remove(final Digest node) {
        final int index = search(node);
        if (index >= 0) {
            hashes[sites[index] / RANGE_LENGTH] ^= members[index].hash();
            final int moved = members.length - index - 1;
            System.arraycopy(members, index + 1, members, index, moved);
            members = Arrays.copyOf(members, members.length - 1);
            System.arraycopy(sites, index + 1, sites, index, moved);
            sites = Arrays.copyOf(sites, members.length);
            onChange();
        }
    }

    private void onChange() {
        all = null;
        hash = null;
    }

    int count() {
        return members.length;
    }

    /** Returns all members, in order. The result is the same object until one of them changes. */
    List<Member> all() {
        if (all == null) {
            all = List.of(members);
        }
        return all;
    }

    /** Returns one hash over all members that are not gone. */
    long hash() {
        if (hash == null) {
            long combined = 0;
            for (final long rangeHash : hashes) {
                combined = combined * 31 + rangeHash;
            }
            hash = combined;
        }
        return hash;
    }

    /** Returns the hashes of all ranges. */
    List<Long> hashes() {
        return Arrays.stream(hashes).boxed().toList();
    }

    /** Returns the members of the ranges whose hashes differ. */
    List<Member> different(final List<Long> otherHashes) {
        final List<Member> different = new ArrayList<>();
        for (int i = 0; i < members.length; i++) {
            final int range = sites[i] / RANGE_LENGTH;
            if (hashes[range] != otherHashes.get(range)) {
                different.add(members[i]);
            }
        }
        return different;
    }

    /** Passes the nearest members on the ring that have a property: up to {@code count} on either side of a node. */
    void around(final Digest node, final int count, final Predicate<Member> property, final Consumer<Member> action) {
        final int index = search(node);
        final int next = index < 0 ? -1 - index : index + 1;
        final int previous = index < 0 ? next - 1 : index - 1;
        final int otherCount = index < 0 ? members.length : members.length - 1;
        for (final boolean isAfter : new boolean[] {true, false}) {
            int found = 0;
            for (int i = 0; i < otherCount && found < count; i++) {
                final int place = isAfter ? next + i : previous - i;
                final Member member = members[Math.floorMod(place, members.length)];
                if (property.test(member)) {
                    action.accept(member);
                    found++;
                }
            }
        }
    }

    /** Returns the members of a page that have a property, in order. */
    List<Member> page(final int page, final Predicate<Member> property) {
        final List<Member> found = new ArrayList<>();
        int low = 0;
        int high = members.length;
        while (low < high) {
            final int middle = low + high >>> 1;
            if (LatticeCoordinates.page(sites[middle]) < page) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        for (int i = low; i < members.length && LatticeCoordinates.page(sites[i]) == page; i++) {
            if (property.test(members[i])) {
                found.add(members[i]);
            }
        }
        return found;
    }

    static int pageOf(final Digest node) {
        return LatticeCoordinates.page(node.placementSlot());
    }

    /** Returns a random member that has a property, or null if none has it. */
    Member random(final RandomGenerator random, final Predicate<Member> property) {
        for (int attempt = 0; attempt < ATTEMPTS && members.length > 0; attempt++) {
            final Member member = members[random.nextInt(members.length)];
            if (property.test(member)) {
                return member;
            }
        }
        final List<Member> all = Arrays.stream(members).filter(property).toList();
        return all.isEmpty() ? null : all.get(random.nextInt(all.size()));
    }
}
