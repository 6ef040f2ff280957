package io.venation.overlay.internal;

import io.venation.node.internal.Host;
import io.venation.overlay.Member;
import io.venation.overlay.internal.OverlayMessage.Answers;
import io.venation.overlay.internal.OverlayMessage.Ping;
import io.venation.overlay.internal.OverlayMessage.PingFor;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Chooses the neighbours of a node, and notices if one does not answer.
 *
 * <table>
 *   <caption>Neighbours</caption>
 *   <tr><th>number<th>chosen by<th>purpose
 *   <tr><td>4<td>order on the ring, two on either side<td>the network stays connected
 *   <tr><td>2<td>chance<td>short paths, and an attacker cannot surround a node
 *   <tr><td>4<td>lowest latency<td>fast news
 * </table>
 */
final class AdaptiveTopology {
    static final long PING_MS = 1_000;

    private static final int RING_COUNT = 2;
    private static final int RANDOM_COUNT = 2;
    private static final int NEAR_COUNT = 4;
    private static final int MISSED_LIMIT = 3;
    private static final int HELPER_COUNT = 3;
    private static final int SLOWNESS_LIMIT = 8;
    /** If the timer of this node is later than this, the node itself is slow. */
    private static final long LATE_NS = TimeUnit.MILLISECONDS.toNanos(PING_MS / 4);

    private static final long REPLACEMENT_NS = TimeUnit.MINUTES.toNanos(1);
    /** Time between two candidates, if all near neighbours are chosen. Each candidate costs a connection. */
    private static final long CANDIDATE_NS = TimeUnit.SECONDS.toNanos(10);
    /** Time for the answer of a candidate, which includes a handshake. */
    private static final long CANDIDATE_ANSWER_NS = TimeUnit.SECONDS.toNanos(3);
    /** A new near neighbour needs at most this part of the latency of the old one. */
    private static final double CLEARLY_FASTER = 0.7;

    /** A node that gets pings. */
    private static final class Neighbour {
        private long pingedNs;
        private boolean hasAnswered = true;
        private int missedCount;
        /** Other nodes that ping it too, or null. This node does not listen to anyone else. */
        private Set<Digest> helpers;

        private long latencyNs = Long.MAX_VALUE;
        /** Average round trip, in which old ones lose their weight; 0 if there is none. */
        private long recentNs;

        private void forgive() {
            missedCount = 0;
            helpers = null;
        }
    }

    private final Host host;
    private final Members members;
    private final Consumer<Digest> onSilent;

    private final Map<Digest, Neighbour> neighbours = new LinkedHashMap<>();
    private final List<Digest> randoms = new ArrayList<>();
    private final List<Digest> near = new ArrayList<>();
    /** By silent node: the node that has asked this one to ping it. */
    private final Map<Digest, Digest> askers = new HashMap<>();

    /** A node that could become a near neighbour, or null. */
    private Digest candidate;

    /** Time of the last ping to a candidate. */
    private long candidateNs;
    /** Number of that ping. It is random, so that the candidate cannot answer before it has the ping. */
    private long candidateNumber;
    /** Whether the candidate has answered its first ping. That ping waits for a connection, so only the second one measures the latency. */
    private boolean isCandidateConnected;

    private long pingNumber;
    /** Planned time of the next turn. */
    private long plannedNs;

    private long replacedNs;
    /** How slow this node itself is: 0 if its timers are on time. */
    private int slowness;

    /**
     * Creates a topology without neighbours.
     *
     * @param onSilent receives a node that answers neither this one nor three others.
     */
    AdaptiveTopology(final Host host, final Members members, final Consumer<Digest> onSilent) {
        this.host = host;
        this.members = members;
        this.onSilent = onSilent;
    }

    void start() {
        plannedNs = host.nanoTime();
        replacedNs = plannedNs - REPLACEMENT_NS;
        candidateNs = plannedNs;
        turn();
    }

    /** Returns the factor for the timeouts of this node: more than 1 if the node itself is slow. */
    int patience() {
        return 1 + slowness;
    }

    Collection<Digest> neighbours() {
        return neighbours.keySet();
    }

    /** Returns the shortest round trip to each neighbour that has answered, in ns. */
    Map<Digest, Long> latencies() {
        final Map<Digest, Long> latencies = new LinkedHashMap<>();
        neighbours.forEach((node, neighbour) -> {
            if (neighbour.latencyNs < Long.MAX_VALUE) {
                latencies.put(node, neighbour.latencyNs);
            }
        });
        return latencies;
    }

    /** Returns the neighbours that have been much slower than the others in the last seconds. If such a node is a near neighbour, a faster one replaces it. */
    Set<Digest> slow() {
        final Map<Digest, Long> recentNs = new HashMap<>();
        neighbours.forEach((node, neighbour) -> {
            if (neighbour.recentNs > 0) {
                recentNs.put(node, neighbour.recentNs);
            }
        });
        return Outliers.of(recentNs);
    }

    private boolean isLivePeer(final Member member) {
        return member != null && member.isLive() && !member.node().equals(host.self());
    }

    private void turn() {
        final long nowNs = host.nanoTime();
        final boolean isLate = nowNs - plannedNs > LATE_NS;
        slowness = Math.clamp(slowness + (isLate ? 2 : -1), 0, SLOWNESS_LIMIT);
        if (!isLate) { // otherwise answers may have arrived that this node has not read yet
            neighbours.forEach(this::check);
        }
        choose();
        for (final Map.Entry<Digest, Neighbour> entry : neighbours.entrySet()) {
            ping(entry.getKey(), entry.getValue());
        }
        findCandidate();
        plannedNs = nowNs + TimeUnit.MILLISECONDS.toNanos(PING_MS);
        host.after(PING_MS, this::turn);
    }

    private void ping(final Digest node, final Neighbour neighbour) {
        neighbour.pingedNs = host.nanoTime();
        neighbour.hasAnswered = false;
        host.send(node, new Ping(++pingNumber, members.hash()));
    }

    private void check(final Digest node, final Neighbour neighbour) {
        if (neighbour.hasAnswered) {
            neighbour.forgive();
        } else if (++neighbour.missedCount >= MISSED_LIMIT + slowness) {
            if (neighbour.helpers == null) {
                neighbour.helpers = askHelpers(node);
            } else {
                neighbour.forgive(); // count again, because the node can contradict the suspicion and then fail
                onSilent.accept(node);
            }
        }
    }

    /** Asks other nodes to ping one that does not answer. */
    private Set<Digest> askHelpers(final Digest silent) {
        final Set<Digest> helpers = new HashSet<>();
        for (int i = 0; i < HELPER_COUNT; i++) {
            final Member helper = members.random(
                    host.random(),
                    member -> isLivePeer(member) && !member.node().equals(silent) && !helpers.contains(member.node()));
            if (helper != null) {
                helpers.add(helper.node());
                host.send(helper.node(), new PingFor(silent));
            }
        }
        return helpers;
    }

    /** Updates the neighbours to the current members. */
    void choose() {
        final Map<Digest, Neighbour> old = new HashMap<>(neighbours);
        neighbours.clear();
        members.around(host.self(), RING_COUNT, this::isLivePeer, member -> keep(member.node(), old));
        randoms.removeIf(node -> !isLivePeer(members.find(node)));
        near.removeIf(node -> !isLivePeer(members.find(node)));
        randoms.forEach(node -> keep(node, old));
        near.forEach(node -> keep(node, old));
        while (randoms.size() < RANDOM_COUNT) {
            final Member member =
                    members.random(host.random(), other -> isLivePeer(other) && !neighbours.containsKey(other.node()));
            if (member == null) {
                break;
            }
            randoms.add(member.node());
            keep(member.node(), old);
        }
    }

    private void keep(final Digest node, final Map<Digest, Neighbour> old) {
        neighbours.computeIfAbsent(node, ignored -> old.getOrDefault(node, new Neighbour()));
    }

    /** Measures the latency of another node. It replaces the slowest near neighbour if it is clearly faster. */
    private void findCandidate() {
        final long waitNs = near.size() >= NEAR_COUNT ? CANDIDATE_NS : candidate == null ? 0 : CANDIDATE_ANSWER_NS;
        if (host.nanoTime() - candidateNs < waitNs) {
            return;
        }
        final Member member =
                members.random(host.random(), other -> isLivePeer(other) && !neighbours.containsKey(other.node()));
        candidate = member == null ? null : member.node();
        isCandidateConnected = false;
        if (candidate != null) {
            pingCandidate();
        }
    }

    private void pingCandidate() {
        candidateNs = host.nanoTime();
        candidateNumber = host.random().nextLong();
        host.send(candidate, new Ping(candidateNumber, members.hash()));
    }

    void onPong(final Digest from, final long number) {
        final long nowNs = host.nanoTime();
        final Neighbour neighbour = neighbours.get(from);
        if (neighbour != null) {
            if (!neighbour.hasAnswered) {
                final long roundTripNs = nowNs - neighbour.pingedNs;
                neighbour.latencyNs = Math.min(neighbour.latencyNs, roundTripNs);
                neighbour.recentNs += neighbour.recentNs == 0 ? roundTripNs : (roundTripNs - neighbour.recentNs) / 8;
            }
            neighbour.hasAnswered = true;
        } else if (from.equals(candidate) && number == candidateNumber) {
            if (isCandidateConnected) {
                adopt(from, nowNs - candidateNs);
                candidate = null;
            } else {
                isCandidateConnected = true;
                pingCandidate();
            }
        }
        final Digest asker = askers.remove(from);
        if (asker != null) {
            host.send(asker, new Answers(from));
        }
    }

    private void adopt(final Digest node, final long latencyNs) {
        if (near.size() >= NEAR_COUNT) {
            final Set<Digest> outliers = slow();
            final Digest slowest = near.stream()
                    .max(Comparator.comparingLong(other -> latencyNs(other, outliers)))
                    .orElseThrow();
            if (host.nanoTime() - replacedNs < REPLACEMENT_NS
                    || latencyNs > CLEARLY_FASTER * latencyNs(slowest, outliers)) {
                return;
            }
            replacedNs = host.nanoTime();
            near.remove(slowest);
        }
        near.add(node);
        final Neighbour neighbour = new Neighbour();
        neighbour.latencyNs = latencyNs;
        neighbours.put(node, neighbour);
    }

    /** Returns the shortest round trip to a neighbour, or the recent average if the neighbour is an outlier. */
    private long latencyNs(final Digest node, final Set<Digest> outliers) {
        final Neighbour neighbour = neighbours.get(node);
        return neighbour == null ? Long.MAX_VALUE : outliers.contains(node) ? neighbour.recentNs : neighbour.latencyNs;
    }

    void onPingFor(final Digest from, final Digest silent) {
        if (members.find(silent) != null) {
            askers.put(silent, from);
            host.send(silent, new Ping(++pingNumber, members.hash()));
        }
    }

    void onAnswers(final Digest from, final Digest silent) {
        final Neighbour neighbour = neighbours.get(silent);
        if (neighbour != null && neighbour.helpers != null && neighbour.helpers.contains(from)) {
            neighbour.forgive();
            neighbour.hasAnswered = true;
        }
    }
}
