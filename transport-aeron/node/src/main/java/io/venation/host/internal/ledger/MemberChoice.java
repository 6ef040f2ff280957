package io.venation.host.internal.ledger;

import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Chooses the members of the ledger. As soon as three nodes can keep it, three do; four if they do not trust each other. Another node
 * replaces a member that has lied, was removed from the network, or has been gone for ten minutes. One thread, that of the ledger.
 */
final class MemberChoice {
    private static final int MEMBER_COUNT = 3;
    /** One of them may lie. */
    private static final int STRANGER_COUNT = 4;
    /** A new member must have reported within this time. */
    private static final long PRESENT_NS = TimeUnit.SECONDS.toNanos(10);

    /** A member that has not reported for this time does not run. */
    static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long GONE_NS = TimeUnit.MINUTES.toNanos(10);

    /** By node: when it has last reported that it can keep the ledger. */
    private final Map<Digest, Long> presentNs = new HashMap<>();

    private int memberCount = MEMBER_COUNT;
    /** Nodes that have lied, or were removed. They are no candidates. */
    private Predicate<Digest> excluded = node -> false;

    /** Chooses more members from now on, because they do not trust each other. */
    void trustNobody() {
        memberCount = STRANGER_COUNT;
    }

    /** Selects the nodes that have lied, or were removed. */
    void exclude(final Predicate<Digest> nodes) {
        excluded = nodes;
    }

    /** Returns whether another node can replace a member: it is excluded, or has been gone for ten minutes. */
    boolean isLost(final Digest member, final long nowNs) {
        return excluded.test(member) || nowNs - presentNs.getOrDefault(member, nowNs) > GONE_NS;
    }

    /** Notes that a node can keep the ledger. It reports this once a second. */
    void onPresent(final Digest node, final long nowNs) {
        presentNs.put(node, nowNs);
    }

    /** Returns whether a node has reported within the last seconds. */
    boolean isPresent(final Digest node, final long nowNs) {
        final Long lastNs = presentNs.get(node);
        return lastNs != null && nowNs - lastNs <= SILENCE_NS;
    }

    /** Returns the members after the loss of too many members: a node that has the state, and two others if they run. */
    List<Digest> survivors(final Digest survivor, final Function<Digest, String> zones, final long nowNs) {
        presentNs.keySet().removeIf(node -> !isPresent(node, nowNs));
        return next(List.of(survivor), zones, nowNs);
    }

    /**
     * Returns the members after the loss of more than a third: all that run, and other nodes instead of the rest. With fewer members, the
     * remaining liars could be too many. The result is shorter only if too few nodes run.
     */
    List<Digest> strangers(final List<Digest> members, final Set<Digest> liars, final long nowNs) {
        return presentNs.keySet().stream()
                .filter(node -> isPresent(node, nowNs) && !liars.contains(node) && !excluded.test(node))
                .sorted(Comparator.<Digest, Boolean>comparing(node -> !members.contains(node))
                        .thenComparing(Comparator.naturalOrder()))
                .limit(members.size())
                .toList();
    }

    /**
     * Returns the best members.
     *
     * @param members the current ones.
     * @param zones   returns the zone of a node.
     * @param nowNs   time in ns that never goes back.
     * @return the current ones if no change is necessary or possible.
     */
    List<Digest> next(final List<Digest> members, final Function<Digest, String> zones, final long nowNs) {
        members.forEach(member -> presentNs.putIfAbsent(member, nowNs)); // this node may have started later
        presentNs.entrySet().removeIf(node -> !members.contains(node.getKey()) && nowNs - node.getValue() > PRESENT_NS);
        final int count = Math.max(memberCount, members.size());
        final List<Digest> next = new ArrayList<>(members);
        next.removeIf(member -> isLost(member, nowNs));
        final List<Digest> others = new ArrayList<>(presentNs.keySet());
        others.removeAll(members);
        others.removeIf(excluded);
        while (next.size() < count && !others.isEmpty()) {
            final List<String> used = next.stream().map(zones).toList();
            final Digest best = others.stream()
                    .min(Comparator.<Digest>comparingLong(node -> used.stream()
                                    .filter(zones.apply(node)::equals)
                                    .count())
                            .thenComparing(Comparator.naturalOrder()))
                    .orElseThrow();
            others.remove(best);
            next.add(best);
        }
        final List<Digest> gone = new ArrayList<>(members);
        gone.removeAll(next);
        next.addAll(gone.subList(0, Math.min(gone.size(), count - next.size()))); // no node can replace them
        return next.size() < count || Set.copyOf(next).equals(Set.copyOf(members)) ? members : next;
    }
}
