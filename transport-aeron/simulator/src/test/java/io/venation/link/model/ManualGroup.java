package io.venation.link.model;

import io.venation.link.model.Search.Kind;
import io.venation.link.model.Search.Steps;
import io.venation.link.model.Site.Disk;
import io.venation.link.model.Site.Phase;
import java.util.Arrays;

/**
 * A group without an arbiter, whose writers wait for one other site. An operator can promote any site at any time, and the promotion needs
 * the answer of one other site. An original that starts again begins its next epoch without any answer.
 *
 * <p>The number of an epoch consists of the promotion, the promoted site and the restart, in this order.
 */
final class ManualGroup extends Group<ManualGroup> {
    private static final int PER_SITE = 32;
    private static final int PER_PROMOTION = 4 * PER_SITE;

    ManualGroup(final Setting setting) {
        super(setting);
        settle();
    }

    private ManualGroup(final ManualGroup other) {
        super(other);
    }

    @Override
    ManualGroup copy() {
        return new ManualGroup(this);
    }

    @Override
    void addOwnSteps(final Steps<ManualGroup> steps) {
        if (changeCount >= setting.changes() && !steps.ignoresBounds()) {
            return;
        }
        final int latest =
                Arrays.stream(sites).mapToInt(site -> site.disk.fence()).max().orElseThrow();
        final boolean isServed =
                Arrays.stream(sites).anyMatch(site -> site.phase != Phase.COPY && site.disk.fence() == latest);
        final Kind kind = isServed ? Kind.FAULT : Kind.PROGRESS;
        for (final Site site : sites) {
            final int i = site.index;
            final int fence = site.disk.fence();
            if (site.phase != Phase.COPY) {
                continue;
            }
            if (isOwn(site.disk, i)) {
                final int number =
                        fence + (setting.makes(Mistake.RANK_A_RESTART_ABOVE_A_PROMOTION) ? 2 * PER_PROMOTION + 1 : 1);
                steps.add(kind, "starts again", i, next -> next.change(i, number));
            }
            final int promotion = (fence / PER_PROMOTION + 1) * PER_PROMOTION + i * PER_SITE;
            steps.add(kind, "is promoted", i, next -> next.change(i, promotion));
        }
    }

    /** Returns whether a site has begun an epoch after its promotion, and knows of no later promotion. */
    private static boolean isOwn(final Disk disk, final int index) {
        return disk.epoch().original() == index && disk.epoch().number() / PER_SITE == disk.fence() / PER_SITE;
    }

    private void change(final int index, final int number) {
        stand(sites[index], number);
        changeCount++;
    }

    @Override
    int replicated(final Site original) {
        int frames = 0;
        for (final Site site : sites) {
            frames |= site.equals(original) ? 0 : original.confirmed[site.index];
        }
        return frames;
    }

    /** It is an assumption that both other sites answer a site whose disk is restored, and that such a site answers for no other. */
    @Override
    boolean mayBegin(final Site candidate) {
        final boolean isRestart = candidate.disk.fence() % PER_SITE > 0 && !candidate.isRestored;
        return isRestart
                || Arrays.stream(sites)
                                .filter(site -> site.isIn(candidate.asked) && !site.isRestored)
                                .count()
                        >= 2;
    }

    /** A restored copy forgets its fence, so the model restores only an original that has stayed one. */
    @Override
    boolean mayRestore(final Site site, final Disk older) {
        return isOwn(older, site.index)
                && isOwn(site.disk, site.index)
                && older.fence() / PER_SITE == site.disk.fence() / PER_SITE;
    }

    @Override
    boolean isPromised(final Site site) {
        return false;
    }
}
