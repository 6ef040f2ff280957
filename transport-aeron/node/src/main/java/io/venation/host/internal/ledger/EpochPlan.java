package io.venation.host.internal.ledger;

import io.venation.host.internal.cluster.EpochClusters;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.ledger.Epoch;
import io.venation.ledger.internal.LedgerNode;
import io.venation.receipt.Digest;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.agrona.concurrent.NanoClock;

/**
 * Decides when the next epoch begins: if a user or {@link MemberChoice} wants other members, if the log has become long, or if a
 * member has lost it.
 *
 * <p>One thread, that of the ledger.
 */
final class EpochPlan {
    private static final long RETRY_MS = 1_000;
    /** Shortest time between two epochs that begin because a member has lost the log. */
    private static final long LOSS_NS = TimeUnit.SECONDS.toNanos(5);
    /** Time after which a report of a lost log is too old. */
    private static final long REPORT_NS = TimeUnit.SECONDS.toNanos(3);
    /** Time for members that do not trust each other to begin the next epoch. */
    private static final long ATTEMPT_NS = TimeUnit.SECONDS.toNanos(20);
    /** Time after which members that do not trust each other no longer try to make a change. */
    private static final long WANTED_NS = TimeUnit.HOURS.toNanos(1);
    /** Longest time to apply the log of an epoch. */
    private static final long LOG_LIMIT_NS = TimeUnit.SECONDS.toNanos(20);
    /** Longest log of an epoch in bytes. A hostile node can send entries that take no time. */
    private static final long LOG_LENGTH_LIMIT = 1L << 30;

    /** Most rounds of an epoch whose members do not trust each other. They keep a certificate of about 500 bytes for each round. */
    private static final long ROUND_LIMIT = 1_000_000;

    private final NodeThread thread;
    private final NanoClock clock;
    private final EpochClusters clusters;
    private final Digest self;
    private final Supplier<LedgerNode> node;
    private final Supplier<Set<Digest>> liars;
    private final MemberChoice choice = new MemberChoice();
    private long logLimitNs = LOG_LIMIT_NS;
    private long roundLimit = ROUND_LIMIT;
    /** Members that a user wants and the ledger does not have yet, or null. */
    private List<Digest> wanted;

    private Epoch.Trust wantedTrust;
    /** When the user has wanted them. */
    private long wantedNs;
    /** The last planned epoch whose members do not trust each other, or null; and when this node has first seen it. */
    private Epoch planned;

    private long plannedNs;
    /** When a member has last reported that it has lost the log. */
    private long reportNs;
    /** The last epoch that had to end because of such a report, and when this node has last tried that. */
    private long lossEpoch;

    private long lossNs;

    /**
     * Creates a plan without changes.
     *
     * @param thread   of the ledger.
     * @param clock    for the time limits.
     * @param clusters of this node.
     * @param self     id of this node.
     * @param node     returns the ledger of this node.
     * @param liars    returns the nodes that have lied.
     */
    EpochPlan(
            final NodeThread thread,
            final NanoClock clock,
            final EpochClusters clusters,
            final Digest self,
            final Supplier<LedgerNode> node,
            final Supplier<Set<Digest>> liars) {
        this.thread = thread;
        this.clock = clock;
        this.clusters = clusters;
        this.self = self;
        this.node = node;
        this.liars = liars;
        reportNs = clock.nanoTime() - REPORT_NS;
        lossNs = clock.nanoTime() - LOSS_NS;
    }

    private Epoch latest() {
        return node.get().history().latest();
    }

    /** Notes that a node can keep the ledger. */
    void onPresent(final Digest from) {
        choice.onPresent(from, clock.nanoTime());
    }

    /** Notes that a member has lost the log. */
    void onLogLost(final Digest from) {
        if (latest().members().contains(from)) {
            reportNs = clock.nanoTime();
        }
    }

    /** Returns the members that take part in the latest epoch. */
    List<Digest> runningMembers() {
        return latest().members().stream()
                .filter(member -> choice.isPresent(member, clock.nanoTime()))
                .toList();
    }

    /** Chooses the members after the loss of too many members. They include this node. */
    List<Digest> survivors(final Function<Digest, String> zones) {
        return latest().trust() == Epoch.Trust.MEMBERS
                ? choice.survivors(self, zones, clock.nanoTime())
                : choice.strangers(latest().members(), liars.get(), clock.nanoTime());
    }

    /** Changes the longest time to apply the log of an epoch. For tests. */
    void limitLog(final long durationNs) {
        logLimitNs = durationNs;
    }

    /** Changes the most rounds of an epoch. For tests. */
    void limitRounds(final long count) {
        roundLimit = count;
    }

    /**
     * Begins an epoch with the same members if the log has become long, or a member has lost it. The next log is empty. So the
     * logs need limited space, and a restart limited time. Call this method once a second.
     *
     * @param roundCount of the latest epoch if its members do not trust each other, and this node is one of them; otherwise 0.
     */
    void renew(final long roundCount) {
        if (isLogLong() || takeLossReport() || roundCount > (hasOtherPlan() ? 2 : 1) * roundLimit) {
            propose(latest().members(), latest().trust());
        }
    }

    /** Returns whether this node has signed a change, or is about to. The next signature replaces that one, so it waits longer. */
    private boolean hasOtherPlan() {
        return wanted != null
                || node.get().plannedChanges().values().stream().anyMatch(signers -> signers.contains(self));
    }

    /** Returns whether this node leads the ledger, and its log is too long. */
    private boolean isLogLong() {
        return clusters.isLeader(latest())
                && (clusters.appliedNs(latest()) > logLimitNs || clusters.logLength(latest()) > LOG_LENGTH_LIMIT);
    }

    /** Returns whether this node leads the ledger, and another member can take part only in a new epoch; at most once in {@link #LOSS_NS}. */
    private boolean takeLossReport() {
        final long number = latest().number();
        final long nowNs = clock.nanoTime();
        if (!clusters.isLeader(latest())
                || nowNs - reportNs > REPORT_NS
                || number != lossEpoch && nowNs - lossNs < LOSS_NS) {
            return false;
        }
        lossEpoch = number;
        lossNs = nowNs;
        return true;
    }

    /**
     * Replaces the members from now on, whenever this node leads the ledger and {@link MemberChoice} finds better ones. If the members do not
     * trust each other, each of them signs the changes that replace lost members, unless its user wants another change.
     */
    void chooseMembers(
            final Function<Digest, String> zones, final Predicate<Digest> isRemoved, final Epoch.Trust trust) {
        if (trust == Epoch.Trust.NOBODY) {
            choice.trustNobody();
        }
        thread.after(RETRY_MS, () -> {
            chooseMembers(zones, isRemoved, trust);
            final Epoch latest = latest();
            final long nowNs = clock.nanoTime();
            choice.exclude(other -> liars.get().contains(other)
                    || isRemoved.test(other) // one liar could remove a member before this node knows the members
                            && (latest.trust() == Epoch.Trust.MEMBERS
                                    || !latest.members().contains(other)));
            if (wanted != null) {
                return;
            }
            if (latest.trust() == Epoch.Trust.NOBODY) {
                if (latest.members().contains(self)) {
                    node.get()
                            .replaceLost(
                                    choice.next(latest.members(), zones, nowNs), other -> choice.isLost(other, nowNs));
                }
            } else if (clusters.isLeader(latest)) {
                final List<Digest> next = choice.next(latest.members(), zones, nowNs);
                if (!next.equals(latest.members())) {
                    propose(next, trust.allows(next.size()) ? trust : latest.trust());
                }
            }
        });
    }

    /**
     * Tries to replace the members until the ledger has these, or until another call. If the members do not trust each other, this ends after
     * an hour, because signatures are not valid for longer.
     */
    void replaceMembers(final List<Digest> next, final Epoch.Trust trust) {
        wanted = next;
        wantedNs = clock.nanoTime();
        wantedTrust = trust;
        clusters.endAttempt();
        replaceMembers(latest().number(), next);
    }

    /** Ends the last attempt of {@link #replaceMembers}. */
    void cancel() {
        wanted = null;
    }

    private void replaceMembers(final long before, final List<Digest> next) {
        final Epoch latest = latest();
        if (next != wanted) {
            return;
        }
        if ((latest.number() > before || hasSigned(next))
                        && latest.members().equals(next)
                        && latest.trust() == wantedTrust
                || !latest.members().contains(self)
                || latest.trust() == Epoch.Trust.NOBODY && clock.nanoTime() - wantedNs > WANTED_NS) {
            wanted = null;
            return;
        }
        thread.after(RETRY_MS, () -> replaceMembers(before, next));
        if (!isLogLong()) { // otherwise the log grows on if too few of the next members run
            propose(next, wantedTrust);
        }
    }

    /** Returns whether the ledger contains the signature of this node for some members. With the current ones, the node withdraws another. */
    private boolean hasSigned(final List<Digest> next) {
        return node.get().plannedChanges().entrySet().stream()
                .anyMatch(change -> change.getKey().members().equals(next)
                        && change.getValue().contains(self));
    }

    /** Begins an attempt to replace the members, unless the last one can still succeed. */
    private void propose(final List<Digest> next, final Epoch.Trust trust) {
        if (!clusters.isPreparing() && !isPlanned(next, trust)) {
            node.get().replaceMembers(next, trust);
        }
    }

    /** Returns whether the last attempt can still give the ledger to these members, if they do not trust each other. */
    private boolean isPlanned(final List<Digest> next, final Epoch.Trust trust) {
        final Epoch last = node.get().epochs().getLast();
        if (trust == Epoch.Trust.MEMBERS
                || last.number() <= latest().number()
                || last.trust() != trust
                || !last.members().equals(next)) {
            return false;
        }
        if (!last.equals(planned)) {
            planned = last;
            plannedNs = clock.nanoTime();
        }
        return clock.nanoTime() - plannedNs < ATTEMPT_NS;
    }
}
