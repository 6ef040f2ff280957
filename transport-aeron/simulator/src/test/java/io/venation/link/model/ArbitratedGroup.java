package io.venation.link.model;

import io.venation.link.model.Search.Kind;
import io.venation.link.model.Search.Steps;
import io.venation.link.model.Site.Disk;
import io.venation.link.model.Site.Phase;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A group whose epochs and in-sync set are in one record at an arbiter. A site can suspect the others at any time, so no timeout matters. A
 * request can land at any later time, also after a restart of its sender, and its answer can be late or lost.
 */
final class ArbitratedGroup extends Group<ArbitratedGroup> {
    /** A compare-and-set. */
    private record Request(Entry expected, Entry value) {}

    /**
     * The answers that one site has collected to replace a lost or older record.
     *
     * @param latest is the latest record that one of these sites has seen.
     */
    private record Census(int asker, Entry expected, int answered, Entry latest) {}

    private final List<Request> requests = new ArrayList<>();
    private Entry record = Entry.FIRST;
    /** Null unless the record can be restored. */
    private Entry backup;
    /** Null unless a site is asking the others. */
    private Census census;
    /** Only the model knows this: the record is lost or older, so its members can lack frames. */
    private boolean isRecordWrong;

    ArbitratedGroup(final Setting setting) {
        super(setting);
        sites[0].awaited = ALL;
        settle();
    }

    private ArbitratedGroup(final ArbitratedGroup other) {
        super(other);
        requests.addAll(other.requests);
        record = other.record;
        backup = other.backup;
        census = other.census;
        isRecordWrong = other.isRecordWrong;
    }

    @Override
    ArbitratedGroup copy() {
        return new ArbitratedGroup(this);
    }

    @Override
    void addOwnSteps(final Steps<ArbitratedGroup> steps) {
        for (final Site site : sites) {
            final int i = site.index;
            if (site.hasLanded) {
                steps.add(Kind.PROGRESS, "learns of its success", i, next -> next.succeed(next.sites[i]));
            }
            if (!isAcceptedBy(site)) {
                addCensusSteps(steps, site);
            } else if (!record.equals(site.disk.seen()) || !site.isInformed) {
                steps.add(Kind.PROGRESS, "reads the record", i, next -> next.see(next.sites[i], record));
            } else if (site.requested == null) {
                addRequestSteps(steps, site);
            }
            if (site.requested != null && !site.hasLanded && !mayLand(site.requested)) {
                steps.add(Kind.PROGRESS, "learns of its failure", i, next -> next.sites[i].forgetRequest());
            }
        }
        for (final Request request : requests) {
            if (request.expected.equals(record)) {
                steps.add(
                        Kind.PROGRESS, "has its request stored", request.value.original(), next -> next.land(request));
            }
        }
        addFaultSteps(steps);
    }

    private boolean isAcceptedBy(final Site site) {
        return record.follows(site.disk.seen())
                || (setting.makes(Mistake.ACCEPT_AN_OLDER_RECORD) && !record.equals(Entry.NONE));
    }

    private boolean mayLand(final Entry value) {
        return requests.contains(new Request(record, value));
    }

    private void addRequestSteps(final Steps<ArbitratedGroup> steps, final Site site) {
        final int i = site.index;
        if (!site.leads()) {
            if (site.phase == Phase.COPY
                    && (site.isIn(record.members()) || setting.makes(Mistake.TAKE_OVER_AS_NO_MEMBER))) {
                final Entry taken = record.takenOver(site, record.version() + 1);
                final Entry value = setting.makes(Mistake.SHRINK_THE_SET_IN_A_TAKE_OVER)
                        ? new Entry(taken.version(), taken.epoch(), i, site.bit())
                        : taken;
                addRequest(steps, isServed() ? Kind.FAULT : Kind.PROGRESS, "asks to take over", value);
            }
            return;
        }
        final int start = setting.makes(Mistake.ADMIT_AT_THE_WATERMARK)
                ? 0
                : site.disk.epoch().start();
        final int needed = Site.HAS_FOLLOWED | start | site.watermark;
        for (final Site other : sites) {
            if (!other.isIn(record.members()) && (site.confirmed[other.index] & needed) == needed) {
                addRequest(
                        steps,
                        Kind.PROGRESS,
                        "asks to admit a site",
                        record.withMembers(record.members() | other.bit()));
            }
        }
        for (int members = 1; members < ALL; members++) {
            if (site.isIn(members) && members != record.members() && (members & ~record.members()) == 0) {
                addRequest(steps, Kind.FAULT, "asks to drop sites", record.withMembers(members));
            }
        }
    }

    /** Returns whether the site that the record names works on its epoch. */
    private boolean isServed() {
        final Site named = sites[record.original()];
        return named.hasLanded || (named.phase != Phase.COPY && named.disk.fence() == record.epoch());
    }

    private void addRequest(final Steps<ArbitratedGroup> steps, final Kind kind, final String what, final Entry value) {
        if (changeCount < setting.changes() || steps.ignoresBounds()) {
            steps.add(kind, what, value.original(), next -> next.request(record, value));
        }
    }

    private void request(final Entry expected, final Entry value) {
        final Site site = sites[value.original()];
        site.requested = value;
        if (site.leads() && !setting.makes(Mistake.AWAIT_ONLY_AFTER_THE_ADMISSION)) {
            site.awaited |= value.members();
        }
        if (!requests.contains(new Request(expected, value))) {
            requests.add(new Request(expected, value));
        }
        changeCount++;
    }

    private void land(final Request request) {
        final Site site = sites[request.value.original()];
        site.hasLanded |= request.value.equals(site.requested);
        isRecordWrong &= request.value.version() == request.expected.version() + 1;
        record = request.value;
        requests.remove(request);
        requests.removeIf(each -> !each.expected.equals(backup)); // the others can never land
    }

    private void succeed(final Site site) {
        final Entry value = site.requested;
        see(site, value);
        site.forgetRequest();
    }

    /** Gives a site a record, from a read or as the answer to its request. */
    private void see(final Site site, final Entry value) {
        final boolean isOwn = value.equals(site.requested) && site.hasLanded;
        if (site.requested != null && site.requested.version() <= value.version()) {
            site.forgetRequest();
        }
        site.disk = site.disk.withSeen(value);
        site.isInformed = true;
        if (isOwn && value.epoch() == value.version() && value.epoch() > site.disk.fence()) {
            stand(site, value.epoch());
        }
        site.fence(value.epoch());
        if (isOwn && site.phase != Phase.COPY && site.disk.fence() == value.epoch()) {
            site.awaited = value.members();
        }
    }

    private void addCensusSteps(final Steps<ArbitratedGroup> steps, final Site site) {
        final int i = site.index;
        if (census == null) {
            if (site.requested == null) {
                steps.add(Kind.PROGRESS, "asks for the latest record", i, next -> {
                    next.census = new Census(i, record, site.bit(), site.disk.seen());
                });
            }
            return;
        }
        if (census.asker != i) {
            return;
        }
        for (final Site other : sites) {
            if (!other.isIn(census.answered)) {
                steps.add(
                        Kind.PROGRESS,
                        "tells its latest record",
                        other.index,
                        next -> next.answer(next.sites[other.index]));
            }
        }
        if (census.answered == ALL || setting.makes(Mistake.REBUILD_WITHOUT_ALL_ANSWERS)) {
            // A record that nobody has seen can have the next version.
            final Entry value = census.latest.takenOver(site, census.latest.version() + 2);
            if (site.isIn(value.members())) {
                addRebuild(steps, value);
            } else {
                steps.add(Kind.PROGRESS, "leaves the record to a member", i, next -> next.census = null);
            }
        }
    }

    private void addRebuild(final Steps<ArbitratedGroup> steps, final Entry value) {
        if (changeCount < setting.changes() || steps.ignoresBounds()) {
            steps.add(Kind.PROGRESS, "asks to rebuild the record", value.original(), next -> {
                next.request(census.expected, value);
                next.census = null;
            });
        }
    }

    private void answer(final Site site) {
        if (!setting.makes(Mistake.KEEP_A_REQUEST_AFTER_ANSWERING)) {
            site.forgetRequest();
        }
        final Entry seen = site.disk.seen();
        census = new Census(
                census.asker,
                census.expected,
                census.answered | site.bit(),
                seen.version() > census.latest.version() ? seen : census.latest);
    }

    private void addFaultSteps(final Steps<ArbitratedGroup> steps) {
        if (hasHadFault) {
            return;
        }
        if (setting.fault() == Setting.Fault.LOST_RECORD) {
            steps.add(Kind.FAULT, "loses the record", Search.ARBITER, next -> next.replace(Entry.NONE));
        } else if (setting.fault() == Setting.Fault.RESTORED_RECORD && backup == null) {
            steps.add(Kind.FAULT, "gets a backup", Search.ARBITER, next -> next.backup = record);
        } else if (backup != null
                && !backup.equals(record)
                && (setting.makes(Mistake.RESTORE_THE_RECORD_IN_A_PARTITION)
                        || Arrays.stream(sites)
                                .allMatch(site -> site.disk.seen().equals(record)))) {
            steps.add(Kind.FAULT, "is restored", Search.ARBITER, next -> next.replace(backup));
        }
    }

    private void replace(final Entry value) {
        record = value;
        backup = null;
        isRecordWrong = true;
        hasHadFault = true;
    }

    @Override
    void onStart(final Site site) {
        site.isInformed = setting.fault() != Setting.Fault.RESTORED_DISK
                || setting.makes(Mistake.CONFIRM_BEFORE_READING_THE_RECORD);
        if (census != null && census.asker == site.index) {
            census = null;
        }
    }

    @Override
    int replicated(final Site original) {
        final int awaited = original.awaited == 0 ? ALL : original.awaited; // it has continued its epoch
        int frames = -1;
        for (final Site site : sites) {
            frames &= site.isIn(awaited) && !site.equals(original) ? original.confirmed[site.index] : -1;
        }
        return frames;
    }

    /** No rule demands an answer. It is an assumption that another member answers a site whose disk is restored. */
    @Override
    boolean mayBegin(final Site candidate) {
        final int others = candidate.awaited & ~candidate.bit();
        return !candidate.isRestored || others == 0 || (candidate.asked & others) != 0;
    }

    /** The only member is the only site with the acknowledged frames. */
    @Override
    boolean mayRestore(final Site site, final Disk older) {
        return record.members() != site.bit()
                && requests.stream().noneMatch(each -> each.value.members() == site.bit());
    }

    @Override
    boolean isPromised(final Site site) {
        return !isRecordWrong && site.isIn(record.members()) && !site.isRestored;
    }

    @Override
    boolean isHealthy() {
        return super.isHealthy() && !isRecordWrong && record.members() == ALL;
    }

    @Override
    long fingerprint() {
        long hash = super.fingerprint();
        for (final Request request : requests) {
            hash += Search.mix(request.expected.bits(), request.value.bits());
        }
        if (census != null) {
            hash = Search.mix(hash, (long) census.expected.bits() << 32 | census.latest.bits());
            hash = Search.mix(hash, census.asker << 4 | census.answered);
        }
        hash = Search.mix(hash, backup == null ? 0 : backup.bits());
        return Search.mix(hash, 2L * record.bits() + (isRecordWrong ? 1 : 0));
    }
}
