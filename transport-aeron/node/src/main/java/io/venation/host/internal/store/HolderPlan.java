package io.venation.host.internal.store;

import io.venation.cam.internal.ShardLosses;
import io.venation.cam.internal.StoreCommand;
import io.venation.cam.internal.StoreLedger;
import io.venation.cam.internal.StoreNode;
import io.venation.host.DiskUsage;
import io.venation.host.internal.connection.LocalNode;
import io.venation.ledger.CertifiedMap;
import io.venation.receipt.Digest;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells the ledger how much a node can store. Of the running nodes that store frames, the one with the lowest id plans the holders of all
 * shards. One thread, that of the {@link NetworkStore}.
 */
final class HolderPlan {
    /** Time between two measurements of the reads. */
    private static final long MEASURE_NS = TimeUnit.MINUTES.toNanos(1);

    private final LocalNode owner;
    private final StoreNode node;
    private final UsageMeter meter;
    private final DiskReports reports;
    private final long graceNs;
    private final Digest self;
    private Map<Digest, Long> capacities = Map.of();
    private SortedMap<Integer, Long> losses = Collections.emptySortedMap();
    /** By node that does not run: since when. */
    private final Map<Digest, Long> goneNs = new HashMap<>();
    /** Removed nodes that this one has reported to the ledger. */
    private final Set<Digest> reported = new HashSet<>();
    /** Whether a command about the capacity is on its way. */
    private boolean isTelling;
    /** When this node has last measured the reads. */
    private long measuredNs = System.nanoTime() - MEASURE_NS;

    /**
     * Creates the object.
     *
     * @param meter   of the node.
     * @param reports of the other nodes.
     * @param graceNs other nodes replace a holder that has been gone for this time.
     */
    HolderPlan(
            final LocalNode owner,
            final StoreNode node,
            final UsageMeter meter,
            final DiskReports reports,
            final long graceNs) {
        this.owner = owner;
        this.node = node;
        this.meter = meter;
        this.reports = reports;
        this.graceNs = graceNs;
        self = owner.id();
    }

    /**
     * Makes the next plan. Call this method every few seconds.
     *
     * @param entries of the ledger, or null if the node does not know them yet.
     */
    void run(final CertifiedMap entries) {
        if (entries != null) {
            capacities = StoreLedger.capacities(entries);
            losses = ShardLosses.all(entries);
        }
        tellCapacity();
        final long nowNs = System.nanoTime();
        for (final Digest each : capacities.keySet()) {
            if (!isRunning(each)) {
                goneNs.putIfAbsent(each, nowNs);
            } else if (goneNs.remove(each) != null) {
                node.onReturn(each);
            }
        }
        final Digest planner = capacities.keySet().stream()
                .filter(each -> !goneNs.containsKey(each))
                .min(Comparator.comparing(
                                (Digest each) -> capacities.get(each) <= 0) // it does not know how much is stored
                        .thenComparing(Comparator.naturalOrder()))
                .orElse(null);
        if (!self.equals(planner)) {
            measuredNs = nowNs - MEASURE_NS;
        } else if (nowNs - measuredNs < MEASURE_NS) {
            plan(nowNs);
        } else {
            measuredNs = nowNs;
            measure(() -> plan(nowNs)); // otherwise, a new planner would undo the work of the last one
        }
    }

    private void plan(final long nowNs) {
        // Report removed nodes to the ledger. The node that has removed them may have stopped, or may have no store.
        final Map<Digest, Long> known = new HashMap<>(capacities);
        if (node.map() != null) { // the founder is a holder, even if it has never had a store
            node.map().holders(0).forEach(holder -> known.putIfAbsent(holder, 0L));
        }
        known.forEach((each, capacity) -> {
            if (capacity != StoreLedger.LOST && owner.members().isRemoved(each) && reported.add(each)) {
                node.submit(StoreCommand.lose(each), result -> {});
            }
        });
        node.plan(
                capacities,
                owner.members()::zoneOf,
                each -> goneNs.containsKey(each) && nowNs - goneNs.get(each) > graceNs);
    }

    /** Asks the other nodes how busy they are, and runs an action after about a second at the latest. */
    private void measure(final Runnable then) {
        final List<Digest> others = runningOthers();
        reports.refresh(others, () -> {
            node.measure(Stream.concat(
                            Stream.of(meter.usage(node.map())),
                            others.stream().map(reports::of).filter(Objects::nonNull))
                    .map(DiskUsage::readCounts)
                    .toList());
            then.run();
        });
    }

    /** Returns the other nodes that store frames. */
    List<Digest> runningOthers() {
        return capacities.keySet().stream()
                .filter(each -> !each.equals(self) && owner.members().isAlive(each))
                .toList();
    }

    private void tellCapacity() {
        final long current = meter.capacity();
        final Long told = capacities.get(self);
        if (!isTelling && (told == null || told >= 0 && Math.abs(current - told) > current / 10)) {
            isTelling = true;
            node.submit(StoreCommand.capacity(self, current), result -> isTelling = false);
        }
    }

    /** Returns whether a node runs. */
    boolean isRunning(final Digest other) {
        return other.equals(self) || owner.members().isAlive(other);
    }

    /** Returns the {@link StoreLedger#capacities} as of the latest plan. */
    Map<Digest, Long> capacities() {
        return capacities;
    }

    /** Returns the {@link ShardLosses#all} as of the latest plan. */
    SortedMap<Integer, Long> losses() {
        return losses;
    }

    /** Returns the nodes that give their frames to others, as of the latest plan. */
    Set<Digest> drained() {
        return capacities.keySet().stream()
                .filter(each -> capacities.get(each) == StoreLedger.DRAINED)
                .collect(Collectors.toSet());
    }
}
