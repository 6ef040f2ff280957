package io.venation.link.model;

import io.venation.link.model.Search.Kind;
import io.venation.link.model.Search.Steps;
import io.venation.link.model.Site.Disk;
import io.venation.link.model.Site.Phase;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The state of three sites, and the rules that do not depend on how a site gets the number of its epoch.
 *
 * <p>Reports and acknowledgements are no steps. They happen as early as the rules allow, because a later one can only promise less. A copy
 * counts only durable frames, so receiving and forcing are one step.
 */
abstract class Group<G extends Group<G>> {
    static final int SITE_COUNT = 3;
    static final int ALL = (1 << SITE_COUNT) - 1;

    /** The frames that an epoch has sent. They can arrive at any later time, also after the end of their sender. */
    private record Sent(Epoch epoch, int frames) {}

    final Setting setting;
    final Site[] sites = new Site[SITE_COUNT];
    int changeCount;
    boolean hasHadFault;

    private final List<Sent> sent = new ArrayList<>();
    private int roundCount;
    private int acknowledged;
    private int acknowledgedEpoch;
    private boolean hasUsedANumberTwice;
    /** Null unless the site with {@link #snapshotIndex} can be restored. */
    private Disk snapshot;

    private int snapshotIndex;
    private boolean isSnapshotClean;
    /** The sites whose last role has been that of the original, if a mistake lets them continue its epoch. */
    private int resumable;

    Group(final Setting setting) {
        this.setting = setting;
        for (int i = 0; i < SITE_COUNT; i++) {
            sites[i] = new Site(i, new Disk(0, Epoch.FIRST, 0, Entry.FIRST));
        }
        sites[0].phase = Phase.ORIGINAL;
        sent.add(new Sent(Epoch.FIRST, 0));
    }

    Group(final Group<G> other) {
        setting = other.setting;
        for (int i = 0; i < SITE_COUNT; i++) {
            sites[i] = other.sites[i].copy();
        }
        changeCount = other.changeCount;
        hasHadFault = other.hasHadFault;
        sent.addAll(other.sent);
        roundCount = other.roundCount;
        acknowledged = other.acknowledged;
        acknowledgedEpoch = other.acknowledgedEpoch;
        hasUsedANumberTwice = other.hasUsedANumberTwice;
        snapshot = other.snapshot;
        snapshotIndex = other.snapshotIndex;
        isSnapshotClean = other.isSnapshotClean;
        resumable = other.resumable;
    }

    abstract G copy();

    /** Adds the steps with which a site gets the number of an epoch, and those of its surroundings. */
    abstract void addOwnSteps(Steps<G> steps);

    /** Returns the frames that enough other sites have confirmed to an original. */
    abstract int replicated(Site original);

    /** Returns whether enough sites have answered a candidate. */
    abstract boolean mayBegin(Site candidate);

    /** Returns whether the assumptions allow that a snapshot replaces the disk of a site now. */
    abstract boolean mayRestore(Site site, Disk older);

    /** Returns whether a site must have each acknowledged frame. */
    abstract boolean isPromised(Site site);

    final void addSteps(final Steps<G> steps) {
        for (final Site site : sites) {
            final int i = site.index;
            steps.add(Kind.FAULT, "loses its power", i, next -> next.base().end(i, false));
            addRestoreSteps(steps, site);
            switch (site.phase) {
                case ORIGINAL -> addOriginalSteps(steps, site);
                case CANDIDATE -> addCandidateSteps(steps, site);
                case COPY -> addResumeStep(steps, site);
            }
            for (final Sent source : sent) {
                if (source.epoch.original() != i && source.epoch.number() >= site.disk.fence()) {
                    addFollowingSteps(steps, site, source.epoch, source.frames);
                }
            }
        }
        addOwnSteps(steps);
    }

    /** A type variable does not show the private members of its bound. */
    final Group<G> base() {
        return this;
    }

    private void addOriginalSteps(final Steps<G> steps, final Site site) {
        final int i = site.index;
        for (int streams = 1; streams < 1 << setting.streams() && roundCount < setting.rounds(); streams++) {
            final int round = Frames.one(0, roundCount) * (streams & 1) | Frames.one(1, roundCount) * (streams >> 1);
            if (roundCount > 0 || streams != 2) { // the streams are interchangeable
                steps.add(Kind.LOAD, "writes a round", i, next -> next.base().write(i, round));
            }
        }
        for (int stream = 0; stream < setting.streams(); stream++) {
            final int forced = site.disk.frames() | Frames.of(site.written, stream);
            if (forced != site.disk.frames()) {
                steps.add(
                        Kind.PROGRESS, "forces a stream", i, next -> next.base().store(i, forced));
            }
        }
        if (setting.makes(Mistake.CONTINUE_AFTER_A_CLEAN_END) && site.written == site.disk.frames()) {
            steps.add(Kind.FAULT, "stops", i, next -> next.base().end(i, true));
        }
    }

    private void write(final int index, final int round) {
        final Site site = sites[index];
        site.written |= round;
        roundCount++;
        publish(site);
    }

    private void publish(final Site original) {
        sent.removeIf(each -> each.epoch.equals(original.disk.epoch()));
        sent.add(new Sent(original.disk.epoch(), original.written));
    }

    private void store(final int index, final int frames) {
        sites[index].disk = sites[index].disk.withFrames(frames);
    }

    private void end(final int index, final boolean isClean) {
        final Site site = sites[index];
        if (site.leads() && (isClean || setting.makes(Mistake.CONTINUE_AFTER_A_LOSS_OF_POWER))) {
            resumable |= site.bit();
        }
        site.stepDown();
        site.forgetRequest();
        onStart(site);
    }

    void onStart(final Site site) {}

    private void addResumeStep(final Steps<G> steps, final Site site) {
        final int i = site.index;
        final Epoch epoch = site.disk.epoch();
        if (site.isIn(resumable) && epoch.original() == i && epoch.number() == site.disk.fence()) {
            steps.add(
                    Kind.PROGRESS, "continues its epoch", i, next -> next.base().lead(next.sites[i]));
        }
    }

    private void addRestoreSteps(final Steps<G> steps, final Site site) {
        final int i = site.index;
        if (setting.fault() != Setting.Fault.RESTORED_DISK || hasHadFault) {
            return;
        }
        if (snapshot == null) {
            steps.add(Kind.FAULT, "gets a snapshot", i, next -> next.base().takeSnapshot(next.sites[i]));
        } else if (snapshotIndex == i && !snapshot.equals(site.disk) && mayRestore(site, snapshot)) {
            steps.add(Kind.FAULT, "is restored", i, next -> next.base().restore(next.sites[i]));
        }
    }

    private void takeSnapshot(final Site site) {
        snapshot = site.disk;
        snapshotIndex = site.index;
        isSnapshotClean = site.isIn(resumable);
    }

    /** No datagram of the site survives the time that this takes. */
    private void restore(final Site site) {
        end(site.index, false);
        sent.removeIf(each -> each.epoch.original() == site.index);
        site.disk = snapshot;
        site.isRestored = true;
        resumable = isSnapshotClean ? resumable | site.bit() : resumable & ~site.bit();
        hasHadFault = true;
        snapshot = null;
        snapshotIndex = 0;
        isSnapshotClean = false;
    }

    /**
     * Adds the steps with which a site takes the frames of a source. For a later epoch, it first rewinds each stream, and then enters the
     * epoch with one write. From an earlier epoch, it takes the frames before the fork.
     *
     * @return whether there is such a step.
     */
    private boolean addFollowingSteps(final Steps<G> steps, final Site site, final Epoch epoch, final int frames) {
        final int i = site.index;
        final Disk disk = site.disk;
        if (epoch.number() > disk.epoch().number()) {
            final int excess = disk.frames() & ~disk.epoch().shared(disk.frames(), epoch);
            for (int stream = 0; stream < setting.streams(); stream++) {
                final int rest = disk.frames() & ~Frames.of(excess, stream);
                if (rest != disk.frames()) {
                    steps.add(Kind.PROGRESS, "rewinds a stream", i, next -> {
                        next.sites[i].fence(epoch.number());
                        next.base().store(i, rest);
                    });
                }
            }
            if (excess == 0 || setting.makes(Mistake.ENTER_AN_EPOCH_BEFORE_THE_REWIND)) {
                steps.add(Kind.PROGRESS, "enters an epoch", i, next -> {
                    next.sites[i].fence(epoch.number());
                    next.sites[i].disk = next.sites[i].disk.withEpoch(epoch);
                });
            }
            return true;
        }
        if (!epoch.equals(disk.epoch()) && setting.makes(Mistake.ADOPT_ONLY_FROM_THE_LATEST_EPOCH)) {
            return false;
        }
        boolean hasStep = false;
        for (int stream = 0; stream < setting.streams(); stream++) {
            final int offered = Frames.of(epoch.shared(frames, disk.epoch()), stream);
            final int further = offered & ~Frames.cut(offered, stream, Frames.count(disk.frames(), stream));
            if (further != 0) {
                hasStep = true;
                final int longer = disk.frames() | Integer.lowestOneBit(further);
                steps.add(
                        Kind.PROGRESS, "stores a frame", i, next -> next.base().store(i, longer));
            }
        }
        return hasStep;
    }

    /** Makes a site the candidate for an epoch. */
    final void stand(final Site site, final int number) {
        site.fence(number);
        site.phase = Phase.CANDIDATE;
        site.asked = site.bit();
    }

    private void addCandidateSteps(final Steps<G> steps, final Site site) {
        final int i = site.index;
        final int number = site.disk.fence();
        final boolean fences = !setting.makes(Mistake.ADOPT_WITHOUT_A_FENCE);
        boolean mustAdopt = false;
        for (final Site other : sites) {
            final int j = other.index;
            // A restored site can choose a number that it has used before.
            if (other.disk.fence() > number || other.disk.epoch().number() == number) {
                steps.add(Kind.PROGRESS, "hears of another epoch", i, next -> {
                    next.sites[i].stepDown();
                    next.sites[i].fence(other.disk.fence());
                });
                mustAdopt |= other.isIn(site.asked); // the site no longer serves this candidate
            } else if (other.isIn(site.asked)) {
                mustAdopt |= addFollowingSteps(steps, site, other.disk.epoch(), other.disk.frames());
            } else {
                steps.add(Kind.PROGRESS, "gets an answer", i, next -> {
                    next.sites[j].fence(fences ? number : 0);
                    next.sites[i].asked |= other.bit();
                });
            }
        }
        if (!mustAdopt && (mayBegin(site) || (site.isRestored && setting.makes(Mistake.BEGIN_WITHOUT_ASKING)))) {
            steps.add(Kind.PROGRESS, "begins its epoch", i, next -> next.base().begin(next.sites[i]));
        }
    }

    private void begin(final Site site) {
        final Disk disk = site.disk;
        site.disk = disk.withEpoch(new Epoch(disk.fence(), site.index, disk.frames(), disk.epoch()));
        site.isRestored = false;
        lead(site);
    }

    private void lead(final Site site) {
        resumable &= ~site.bit();
        site.phase = Phase.ORIGINAL;
        site.asked = 0;
        site.written = site.disk.frames();
        publish(site);
    }

    /** Passes all reports and acknowledgements, after each step. */
    final void settle() {
        int lowestFence = snapshot == null ? Integer.MAX_VALUE : snapshot.fence();
        for (final Site site : sites) {
            lowestFence = Math.min(lowestFence, site.disk.fence());
            if (site.leads()) {
                acknowledge(site);
            }
        }
        final int limit = lowestFence;
        sent.removeIf(each -> each.epoch.number() < limit);
    }

    private void acknowledge(final Site original) {
        final Epoch epoch = original.disk.epoch();
        for (final Site site : sites) {
            if (site.disk.epoch().equals(epoch)
                    && site.disk.fence() == epoch.number()
                    && (site.isInformed || site.leads())) {
                original.confirmed[site.index] |= Site.HAS_FOLLOWED | wholeRounds(original.written, site.disk.frames());
            }
        }
        final int own = setting.makes(Mistake.ACKNOWLEDGE_BEFORE_THE_OWN_FSYNC)
                ? original.written
                : original.confirmed[original.index];
        final int watermark = own & replicated(original) & ~Site.HAS_FOLLOWED;
        if ((watermark & ~original.watermark) != 0) {
            original.watermark |= watermark;
            hasUsedANumberTwice |= !Frames.agree(acknowledged, watermark);
            acknowledged |= watermark;
            acknowledgedEpoch = Math.max(acknowledgedEpoch, epoch.number());
        }
    }

    /** Returns the frames that the round of a site stands for. It knows only how many frames each stream has in each round. */
    private int wholeRounds(final int written, final int durable) {
        for (int round = roundCount; round > 0; round--) {
            final int frames = Frames.before(written, round);
            final boolean hasFirst = Frames.count(durable, 0) >= Frames.count(frames, 0);
            final boolean hasSecond = Frames.count(durable, 1) >= Frames.count(frames, 1);
            if (hasFirst && (hasSecond || setting.makes(Mistake.CONFIRM_A_ROUND_THAT_ONE_STREAM_HAS))) {
                return frames;
            }
        }
        return 0;
    }

    /** Returns the invariant that does not hold, or null. */
    final String violation() {
        if (hasUsedANumberTwice) {
            return "two frames are acknowledged under one number";
        }
        for (final Site site : sites) {
            final boolean isLatest = site.leads() && site.disk.fence() >= acknowledgedEpoch;
            if ((isLatest || isPromised(site)) && !Frames.startsWith(site.disk.frames(), acknowledged)) {
                return Search.name(site.index) + " lacks an acknowledged frame";
            }
            for (final Site other : sites) {
                final Epoch own = site.disk.epoch();
                final Epoch others = other.disk.epoch();
                if (other.index < site.index
                        && !Frames.agree(own.shared(site.frames(), others), others.shared(other.frames(), own))) {
                    return "two sites have different frames before their fork";
                }
            }
        }
        return null;
    }

    /** Returns whether one original has acknowledged all its frames, and all sites follow it. */
    boolean isHealthy() {
        for (final Site site : sites) {
            if (site.leads() && site.watermark == site.written) {
                return Arrays.stream(site.confirmed).allMatch(each -> each == (Site.HAS_FOLLOWED | site.written));
            }
        }
        return false;
    }

    long fingerprint() {
        long hash = snapshot == null
                ? 0
                : Search.mix(snapshot.fingerprint(), 2L * snapshotIndex + (isSnapshotClean ? 1 : 0));
        for (final Sent each : sent) {
            hash += Search.mix(each.epoch.fingerprint(), each.frames);
        }
        for (final Site site : sites) {
            hash = Search.mix(hash, site.fingerprint());
        }
        hash = Search.mix(hash, (long) acknowledgedEpoch << 16 | acknowledged);
        return Search.mix(hash, changeCount << 16 | roundCount << 8 | resumable << 1 | (hasHadFault ? 1 : 0));
    }
}
