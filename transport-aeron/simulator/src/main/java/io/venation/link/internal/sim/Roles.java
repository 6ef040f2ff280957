package io.venation.link.internal.sim;

import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;

/** Follows the roles and epochs of all sites, and checks that only the operator changes them. */
final class Roles {
    private final LinkWorld world;
    private final Map<UUID, Reign> reigns = new LinkedHashMap<>();
    private final Map<Host, Long> operationCounts = new HashMap<>();

    /** The sites at which the operator has ever asked for a new epoch. */
    private final Set<Host> promoted = new HashSet<>();

    /** The first reign of each site. An empty site cannot know that its only source has taken over without the permission. */
    private final Map<Host, Reign> joined = new HashMap<>();

    private boolean isRolledBack;

    Roles(final LinkWorld world) {
        this.world = world;
    }

    void allowEpoch(final Host host) {
        promoted.add(host);
    }

    int reignCount() {
        return reigns.size();
    }

    /** Returns whether a site has ever got an older directory, or has begun an epoch with a segment from before a rewind. */
    boolean isRolledBack() {
        return isRolledBack;
    }

    void onRollback(final Host host) {
        isRolledBack = true;
        reigns.values().stream().filter(reign -> reign.host.equals(host)).forEach(reign -> reign.isRolledBack = true);
        if (host.holdings.twinReign != null) {
            host.holdings.twinReign.isRolledBack = true;
        }
        onReplaced(host);
    }

    /** Expects nothing of the former directory of a site. */
    void onReplaced(final Host host) {
        host.holdings.forget();
        read(host);
    }

    /** Reads the state of a site, if its disk can have changed. */
    void observe(final Host host) {
        if (Objects.equals(operationCounts.put(host, host.disk.operationCount()), host.disk.operationCount())) {
            return;
        }
        final Holdings site = host.holdings;
        if (site.state == null
                || !site.reign.equals(site.durableReign)
                || StoredState.FILES.stream()
                        .anyMatch(file -> StoredState.commit(host.disk, file) != site.state.commit)) {
            read(host);
        }
    }

    void read(final Host host) {
        final Holdings site = host.holdings;
        final SiteState state = StoredState.read(host.disk);
        final SiteState durable = StoredState.readDurable(host.disk);
        final Reign before = site.durableReign;
        if (state != null && (site.state == null || site.state.hold.isEmpty())) {
            site.heldFrom = state.first;
        }
        if (before != null
                && before.equals(site.reign) // a loss of power can undo a drill that is not durable
                && site.state != null
                && state != null
                && !state.streamId().equals(site.state.streamId())
                && reigns.containsKey(state.epoch().id())
                && !reigns.get(state.epoch().id()).host.equals(host)) {
            world.fail(host + " has changed to the stream of "
                    + reigns.get(state.epoch().id()));
        }
        site.state = state;
        site.reign = state == null ? null : reigns.computeIfAbsent(state.epoch().id(), _ -> begin(host, state.epoch()));
        if (before == null) {
            joined.put(host, site.reign);
        }
        site.durableReign =
                durable == null ? before : reigns.get(durable.epoch().id());
        world.aloneAudit.observe(host);
        if (before != null && before.isAfter(site.durableReign)) {
            world.fail(host + " goes back from " + before + " to " + site.durableReign);
        } else if (state != null && !isRolledBack) {
            checkRole(host, state, site.reign);
            world.siteAudit.checkGrant(host);
        }
    }

    private Reign begin(final Host host, final StreamEpoch epoch) {
        final Reign reign = new Reign(reigns.size(), host, epoch.cause(), reigns.get(epoch.parent()));
        world.trace(
                reign + " begins by " + epoch.cause() + " at frame " + epoch.sequence() + ", after " + reign.parent);
        isRolledBack |= host.holdings.staleSegment != null;
        reign.beginsDrill = epoch.id().equals(host.holdings.state.lineage.drill());
        reign.mayLackMessages =
                (host.holdings.isDamaged || host.isLate) && epoch.cause() != StreamEpoch.Cause.SWITCHOVER;
        if (epoch.cause() == StreamEpoch.Cause.SWITCHOVER) {
            reign.parent.isHandedOver = true;
            checkRole(reign.parent.host, reign.parent.host.holdings.state, reign.parent.host.holdings.reign);
        }
        final boolean isAllowed = reign.parent == null
                ? isRolledBack || world.peers(host).stream().allMatch(peer -> peer.holdings.reign == null)
                : promoted.contains(host)
                        || isRecorded(epoch)
                        || (epoch.cause() == StreamEpoch.Cause.SWITCHOVER
                                && (world.has(LinkFault.SECOND_STREAM)
                                        || world.has(LinkFault.TOGETHER)
                                        || leadsList(host)));
        if (!isAllowed) {
            world.fail(host + " has made itself the original");
        }
        return reign;
    }

    /** Such a site gathers the streams. It uses a grant even if it has lost the list since its request. */
    private boolean leadsList(final Host host) {
        final SiteState list = StoredState.read(host.disk, SecondStream.LIST);
        return (list != null && list.role().leads()) || world.setAudit.originals.contains(host);
    }

    /** The operator can have replaced the row meanwhile, or the arbiter can have lost it. */
    private boolean isRecorded(final StreamEpoch epoch) {
        return world.setAudit.isRecorded(epoch)
                || (world.arbiter != null && (world.setAudit.isWaived || world.arbiter.hasLostRecord()));
    }

    private void checkRole(final Host host, final SiteState state, final Reign reign) {
        if (state == null
                || isRolledBack
                || (host.holdings.twinReign != null && host.holdings.twinReign.parent.equals(reign))) {
            return;
        }
        final Reign latest = state.role().fence() == null
                ? reign
                : reigns.get(state.role().fence().id());
        if (!state.role().isCopy() && (!reign.host.equals(host) || reign.isHandedOver)) {
            world.fail(host + " is a second original of " + reign);
        } else if (state.role().isCopy()
                && reign.host.equals(host)
                && world.arbiter == null
                && promoted.stream().allMatch(host::equals)) {
            world.fail("the original at " + host + " has become a copy");
        } else if (latest.host.isDrilled && !host.isDrilled && !latest.equals(joined.get(host))) {
            world.fail(host + " obeys " + latest + ", which is a drill");
        }
    }
}
