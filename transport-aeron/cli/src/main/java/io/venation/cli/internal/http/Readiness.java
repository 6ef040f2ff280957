package io.venation.cli.internal.http;

import io.venation.journal.internal.Lineage;
import io.venation.link.internal.SiteView;
import io.venation.link.internal.wire.Report;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a site can stand in for the next one that an orchestrator stops. Two rules prevent harm:
 *
 * <ul>
 *   <li>An orchestrator can start the next site only when this one is ready. So no wait outlasts {@link #PATIENCE_NS} without progress
 *       while a peer is absent.
 *   <li>A load balancer drops a site that is not ready. So a ready site stays ready while it is an original.
 * </ul>
 *
 * <p>A copy of a busy stream never has the last frame. So each <i>round</i> notes the ends at the peers, and lasts until this site has
 * reached them, or for {@link #LAG_NS}. If the set has dropped a ready site, its round ends at once. The answer changes when two rounds
 * agree. One thread.
 */
final class Readiness {
    static final String STARTING = "the link starts";
    static final String AWAITS_PEERS = "this site has just started, and waits for its peers or for an original";
    static final String BEHIND = "this site has not caught up. If that lasts, run: venation link status";
    static final String NO_MEMBER = "this site is not in the in-sync set yet";
    static final String NO_ARBITER = "this site is not known to be in the in-sync set, and the arbiter does not answer";

    private static final long LAG_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(30);
    /** A copy that was suspended for so long can have left the in-sync set, so its earlier rounds do not count. */
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(2);

    /** Why a round has failed. An equal value in a later round means that the site has made no progress. */
    private record Obstacle(String text, String stream, long progress) {
        Obstacle(final String text) {
            this(text, "", 0);
        }
    }

    private final long startNs;

    /** By stream: the journal of a peer at the start of the round. */
    private final Map<String, Report.Journal> targets = new HashMap<>();

    private Set<String> names = Set.of();
    private long roundNs;
    private long updatedNs;

    /** Null if the last round had none. */
    private Obstacle obstacle = new Obstacle(STARTING);

    private long obstacleNs;
    private boolean hasLastRoundPassed;
    private boolean hasBeenReady;
    /** Whether the site was an original or a member in the last round that passed. */
    private boolean hasHadPlace;

    private String problem = STARTING;

    Readiness(final long nowNs) {
        startNs = nowNs;
        roundNs = nowNs;
        obstacleNs = nowNs;
    }

    /** Returns why the site is not ready, without the name of a stream or a peer; or an empty text. */
    String update(final SiteView site, final long nowNs) {
        final boolean leads = site.streams().values().stream().anyMatch(Readiness::isOriginal);
        if (nowNs - updatedNs >= PAUSE_NS && problem.isEmpty() && !leads) {
            problem = BEHIND;
            hasLastRoundPassed = false;
        }
        updatedNs = nowNs;
        final Obstacle lag = findLag(site);
        final boolean hasPlace = leads || site.membership() == SiteView.Membership.COMPLETE;
        final boolean isDropped = problem.isEmpty() && hasHadPlace && !hasPlace;
        if (lag != null && nowNs - roundNs < LAG_NS && !isDropped) {
            return problem;
        }
        final Obstacle next = problem.isEmpty() && leads ? null : lag != null ? lag : findOther(site, nowNs);
        if (!Objects.equals(next, obstacle)) {
            obstacle = next;
            obstacleNs = nowNs;
        }
        final boolean passes = next == null || (nowNs - obstacleNs >= PATIENCE_NS && isFutile(next, site));
        if (passes == hasLastRoundPassed) {
            problem = passes ? "" : next.text();
            hasBeenReady |= passes;
        }
        hasLastRoundPassed = passes;
        hasHadPlace = passes ? hasPlace : hasHadPlace;
        beginRound(site, nowNs);
        return problem;
    }

    /** An original can have good reasons not to admit a copy that has caught up, for example that it lacks the permission to promote. */
    private static boolean isFutile(final Obstacle obstacle, final SiteView site) {
        return obstacle.text().equals(NO_MEMBER) || absentCount(site) > 0;
    }

    private void beginRound(final SiteView site, final long nowNs) {
        roundNs = nowNs;
        names = Set.copyOf(site.streams().keySet());
        targets.clear();
        site.streams()
                .forEach((name, own) -> journalsOfPeers(site, name).stream()
                        .filter(peer -> peer.isOriginal() || isInEpochOf(own.journal(), peer))
                        .max(Comparator.comparing(Report.Journal::isOriginal)
                                .thenComparing(
                                        peer -> isInEpochOf(own.journal(), peer)) // the other one can be in a drill
                                .thenComparingLong(Report.Journal::durable))
                        .ifPresent(peer -> targets.put(name, peer)));
    }

    private Obstacle findLag(final SiteView site) {
        for (final Map.Entry<String, Report> stream : site.streams().entrySet()) {
            final Report.Journal target = targets.get(stream.getKey());
            final Report.Journal own = stream.getValue().journal();
            if (target != null && !isOriginal(stream.getValue()) && !hasReached(own, target)) {
                return new Obstacle(BEHIND, stream.getKey(), own == null ? 0 : own.durable());
            }
        }
        return null;
    }

    private Obstacle findOther(final SiteView site, final long nowNs) {
        if (!problem.isEmpty() && !names.equals(site.streams().keySet())) { // the round has missed a stream
            return new Obstacle(hasBeenReady ? BEHIND : STARTING);
        }
        if (site.membership() != SiteView.Membership.COMPLETE) {
            return new Obstacle(
                    site.membership() == SiteView.Membership.INCOMPLETE ? NO_MEMBER : NO_ARBITER,
                    "",
                    absentCount(site));
        }
        final boolean mayAwaitPeers = !hasBeenReady && nowNs - startNs < PATIENCE_NS;
        return mayAwaitPeers && !names.stream().allMatch(name -> isSettled(site, name))
                ? new Obstacle(AWAITS_PEERS)
                : null;
    }

    private static long absentCount(final SiteView site) {
        return site.peers().stream().filter(Map::isEmpty).count();
    }

    /** Returns whether this site follows an original, or all peers have answered and the stream needs no other original. */
    private boolean isSettled(final SiteView site, final String name) {
        final Report own = site.streams().get(name);
        if (!isOriginal(own) && targets.containsKey(name)) {
            return targets.get(name).isOriginal();
        }
        return site.peers().stream().allMatch(peer -> peer.containsKey(name))
                && (isOriginal(own) || journalsOfPeers(site, name).isEmpty());
    }

    private static List<Report.Journal> journalsOfPeers(final SiteView site, final String name) {
        return site.peers().stream()
                .map(peer -> peer.get(name))
                .filter(report -> report != null && report.journal() != null)
                .map(Report::journal)
                .toList();
    }

    private static boolean isOriginal(final Report report) {
        return report.journal() != null && report.journal().isOriginal();
    }

    private static boolean isInEpochOf(final Report.Journal own, final Report.Journal peer) {
        return own != null && own.lineage().relationOf(peer.lineage()) == Lineage.Relation.SAME;
    }

    private static boolean hasReached(final Report.Journal own, final Report.Journal target) {
        return own != null
                && !own.isFenced()
                && own.lineage().contains(target.lineage().last().id())
                && own.durable() >= target.durable();
    }
}
