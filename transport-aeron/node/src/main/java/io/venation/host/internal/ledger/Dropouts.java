package io.venation.host.internal.ledger;

import io.venation.ledger.Epoch;
import io.venation.receipt.Digest;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Reports members that no longer help to certify states. If the member of this node is stuck, it needs a new log, whatever the cause is.
 *
 * <p>Counts the checks instead of the time, so that a pause of this process has no effect. One thread, that of the ledger.
 */
final class Dropouts {
    /** Checks after which a member has dropped out. */
    static final int PATIENCE = 20;

    /** A new log does not cure each cause. So the wait before the next request doubles, up to this number of checks. */
    private static final int PATIENCE_LIMIT = 32 * PATIENCE;

    private final Digest self;
    private final Path directory;
    private final Function<Digest, String> names;
    private final Consumer<String> warnings;
    /** By other member: checks since it has last taken part. */
    private final Map<Digest, Integer> absences = new HashMap<>();

    private Epoch epoch;
    /** The height that the member must reach next, and the checks since it is known. */
    private long targetHeight;

    private int lateCount;
    /** The greatest height that the member has applied, and the checks in which it was late without exceeding it. */
    private long bestHeight;

    private int stuckCount;
    private int patience = PATIENCE;

    Dropouts(
            final Digest self,
            final Path directory,
            final Function<Digest, String> names,
            final Consumer<String> warnings) {
        this.self = self;
        this.directory = directory;
        this.names = names;
        this.warnings = warnings;
    }

    /**
     * Checks the members. Call this method once a second.
     *
     * @param latest        epoch, of which this node is a member.
     * @param running       members that have recently announced that they take part.
     * @param appliedHeight of the member of this node; −1 if it cannot sign.
     * @param knownHeight   the greatest height that a majority or this member has signed.
     * @return whether the member of this node needs a new log.
     */
    boolean check(final Epoch latest, final List<Digest> running, final long appliedHeight, final long knownHeight) {
        if (!latest.equals(epoch)) {
            epoch = latest;
            patience = stuckCount >= patience ? Math.min(2 * patience, PATIENCE_LIMIT) : PATIENCE;
            absences.keySet().retainAll(latest.members());
            targetHeight = 0;
            bestHeight = 0;
            lateCount = 0;
            stuckCount = 0;
        }
        checkOthers(running);
        final boolean isLate = appliedHeight < targetHeight
                && 2 * running.size() > latest.members().size();
        lateCount = isLate ? lateCount + 1 : 0;
        stuckCount = isLate && appliedHeight <= bestHeight ? stuckCount + 1 : 0;
        targetHeight = isLate ? targetHeight : knownHeight;
        bestHeight = Math.max(bestHeight, appliedHeight);
        if (lateCount == PATIENCE) {
            warnings.accept(
                    directory + ": this member has dropped out, because its log does not lead to the signed height "
                            + targetHeight
                            + ". It rejoins by itself if the other members run. Check them: venation ledger members");
        }
        return stuckCount >= patience;
    }

    private void checkOthers(final List<Digest> running) {
        absences.keySet().removeAll(running);
        for (final Digest member : epoch.members()) {
            if (!member.equals(self)
                    && !running.contains(member)
                    && absences.merge(member, 1, Integer::sum) == PATIENCE) {
                warnings.accept(directory + ": member " + names.apply(member)
                        + " has dropped out. Start its node, or read its messages");
            }
        }
    }
}
