package io.venation.host.internal.ledger;

import io.venation.host.internal.cluster.ClusterCodec;
import io.venation.host.internal.cluster.EpochClusters;
import io.venation.host.internal.cluster.UdpProbes;
import io.venation.internal.codec.cluster.BooleanType;
import io.venation.internal.codec.cluster.ProbingEncoder;
import io.venation.receipt.Digest;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * Finds the nodes that TCP reaches and UDP does not.
 *
 * <p>If a node has no contact with a cluster, it searches for the cause: it sends a {@link Report} to the members once a second, over TCP.
 * They reply with their own reports. While two nodes exchange reports, each probes the other over UDP. So a working ledger causes no
 * traffic, and a node that is off or has an older version never counts as blocked.
 *
 * <p>Counts the checks instead of the time, so that a pause of this process has no effect. One thread, that of the ledger, unless a method
 * says otherwise.
 */
final class UdpCheck {
    /** Checks without contact after which the search begins. An election or a new epoch usually needs fewer. */
    private static final int CONTACT_PATIENCE = 3;
    /** Reports of a node after which its silence on UDP counts. Aeron needs up to six seconds to use a new address. */
    private static final int PROBE_PATIENCE = 8;
    /** Elections in which the log has not arrived, after which its ports count as blocked. */
    private static final int LOG_PATIENCE = 3;
    /** Checks for which such an election counts. In between, the member can start again. */
    private static final int LOG_MEMORY = 15;
    /** Checks for which a report is valid, and for which a search continues after the contact has returned. */
    private static final int REPORT_MEMORY = 4;
    /** Most probed nodes that are no members. Each probe needs 200 kB of shared memory. */
    private static final int CLIENT_LIMIT = 16;

    /**
     * The message {@code Probing}. Its sender answers probes.
     *
     * @param isSearching  whether the sender requests reports.
     * @param isUnanswered whether its probes of the receiver get no answer.
     * @param missesLog    whether the log does not arrive at the sender.
     */
    record Report(boolean isSearching, boolean isUnanswered, boolean missesLog) {
        byte[] encode() {
            return ClusterCodec.encode((buffer, header) -> new ProbingEncoder()
                    .wrapAndApplyHeader(buffer, 0, header)
                    .isSearching(isSearching ? BooleanType.T : BooleanType.F)
                    .isUnanswered(isUnanswered ? BooleanType.T : BooleanType.F)
                    .missesLog(missesLog ? BooleanType.T : BooleanType.F));
        }
    }

    private static final class Peer {
        private Report report;
        /** Checks since the report. */
        private int age;
        /** Checks with a new report and without an answer to the probe. */
        private int unansweredCount;

        boolean isUnanswered() {
            return unansweredCount >= PROBE_PATIENCE;
        }
    }

    private final Digest self;
    private final EpochClusters clusters;
    private final BooleanSupplier usesUdp;
    private final UdpProbes probes;
    private final BiConsumer<Digest, byte[]> output;
    private final Map<Digest, Peer> peers = new HashMap<>();

    /** Checks without contact. */
    private int lostCount;
    /** Checks until the search ends. */
    private int searchCount;
    /** Recent elections without the log, and the checks since the last one. */
    private int missedLogCount;

    private int missedLogAge;

    /** See {@link #blocked}. */
    private volatile SortedMap<Digest, Set<Digest>> blocked = Collections.emptySortedMap();

    /** Creates the check of a ledger. While it does not use UDP, reports of other nodes have no effect. */
    UdpCheck(
            final Digest self,
            final EpochClusters clusters,
            final BooleanSupplier usesUdp,
            final UdpProbes probes,
            final BiConsumer<Digest, byte[]> output) {
        this.self = self;
        this.clusters = clusters;
        this.usesUdp = usesUdp;
        this.probes = probes;
        this.output = output;
    }

    void onReport(final Digest from, final Report report) {
        if (!usesUdp.getAsBoolean()) {
            return;
        }
        if (peers.containsKey(from)
                || peers.size() < CLIENT_LIMIT
                || clusters.others().contains(from)) {
            final Peer peer = peers.computeIfAbsent(from, _ -> new Peer());
            peer.report = report;
            peer.age = 0;
        }
    }

    /** Call this method once a second. */
    void check() {
        checkContact();
        for (final Digest node : List.copyOf(peers.keySet())) {
            checkPeer(node, peers.get(node));
        }
        final List<Digest> members = clusters.others();
        sendReports(members);
        blocked = findBlocked(members);
    }

    private void checkContact() {
        final boolean hasContact = clusters.hasContact();
        lostCount = hasContact ? 0 : lostCount + 1;
        searchCount = lostCount >= CONTACT_PATIENCE ? REPORT_MEMORY : Math.max(0, searchCount - 1);
        final int missedCount = clusters.takeMissedLogCount();
        missedLogAge = missedCount > 0 ? 0 : missedLogAge + 1;
        missedLogCount = hasContact || missedLogAge > LOG_MEMORY ? 0 : missedLogCount + missedCount;
    }

    private boolean missesLog() {
        return missedLogCount >= LOG_PATIENCE;
    }

    private void checkPeer(final Digest node, final Peer peer) {
        if (peer.age >= REPORT_MEMORY) {
            peers.remove(node);
            probes.end(node);
        } else if (probes.probe(node)) {
            peer.unansweredCount = 0;
        } else if (peer.age == 0 && probes.isProbing(node)) {
            peer.unansweredCount++;
        }
        peer.age++;
    }

    private void sendReports(final List<Digest> members) {
        final boolean isSearching = searchCount > 0;
        final Set<Digest> receivers = new HashSet<>(isSearching ? members : List.of());
        peers.forEach((node, peer) -> {
            if (peer.report.isSearching()) {
                receivers.add(node);
            }
        });
        if (!receivers.isEmpty() && probes.listen()) {
            for (final Digest node : receivers) {
                final Peer peer = peers.get(node);
                output.accept(node, new Report(isSearching, peer != null && peer.isUnanswered(), missesLog()).encode());
            }
        }
    }

    private SortedMap<Digest, Set<Digest>> findBlocked(final List<Digest> members) {
        final SortedMap<Digest, Set<Digest>> found = new TreeMap<>();
        if (missesLog()) {
            found.put(self, new TreeSet<>());
        }
        peers.forEach((node, peer) -> {
            if (peer.report.missesLog() && members.contains(node)) {
                found.putIfAbsent(node, new TreeSet<>());
            }
            if (peer.isUnanswered()) {
                found.computeIfAbsent(node, _ -> new TreeSet<>()).add(self);
            }
            if (peer.report.isUnanswered()) {
                found.computeIfAbsent(self, _ -> new TreeSet<>()).add(node);
            }
        });
        return found;
    }

    /** Returns the nodes with blocked ports, and for each the nodes whose probes it does not answer. Any thread. */
    SortedMap<Digest, Set<Digest>> blocked() {
        return blocked;
    }
}
