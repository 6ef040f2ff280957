package io.venation.journal.internal;

import io.venation.journal.internal.control.ControlSignal;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.util.UUID;

/**
 * Computes the high watermark of a journal: the end of the frames that are durable here and in the in-sync set, whatever their writer
 * waits for. Without an arbiter, one other site stands for that set while the stream has a peer. A writer can require more sites. The
 * watermark starts at the first frame of each epoch. Any thread. Allocates nothing.
 */
public final class Watermark {
    /** Lets each durable frame count. A state has this value while its original is alone, and a source can announce it. */
    public static final long ALL = SiteState.NO_WATERMARK;

    private static final int CHECK_BITS = 16;

    private Watermark() {}

    /** Returns the sequence of the first frame above the watermark. */
    public static long of(final JournalView control) {
        final long durable = control.durable(); // first, because a later writer can require more sites
        return Math.min(durable, limit(control, control.state()));
    }

    /** Returns what a source tells the sink with a directory. If that sink is the only other site that a frame needs, each durable frame counts there. */
    public static long toAnnounce(final JournalView control, final long directoryTag) {
        final SiteState state = control.state();
        final boolean suffices =
                state.requiredSites <= 1 && (state.members == null || state.members.needsOnly(directoryTag));
        return hasOwnSites(state) && suffices ? ALL : limit(control, state);
    }

    /**
     * Returns the first frame for which a writer can still wait. A site counts only if it has received all frames from there on.
     * An original that is alone still has writers that wait.
     */
    public static long firstAwaited(final JournalView control) {
        final SiteState state = control.state();
        if (!hasOwnSites(state)) {
            return ALL;
        }
        return isAlone(state) && state.countedSites() > 0
                ? Math.max(
                        state.epoch().sequence(),
                        control.replicated(state.countedSites(), state.epoch().id()))
                : of(control);
    }

    /** Returns the end of the frames that a number of other sites, and the in-sync set if there is one, have confirmed in an epoch. */
    public static long confirmed(
            final JournalView control, final SiteState state, final int siteCount, final UUID epochId) {
        final long counted = siteCount == 0 ? ALL : control.replicated(siteCount, epochId);
        if (state.members == null) {
            return counted;
        }
        long end = state.epoch().id().equals(epochId) && state.members.isComplete() ? counted : 0;
        for (int i = 0; i < state.members.awaited().size(); i++) {
            end = Math.min(end, control.confirmedBy(state.members.awaited().get(i), epochId));
        }
        return end;
    }

    private static boolean hasOwnSites(final SiteState state) {
        return !state.role().isCopy() || state.role().grant() != null;
    }

    private static long limit(final JournalView control, final SiteState state) {
        final UUID epochId = state.epoch().id();
        final long confirmed;
        if (hasOwnSites(state)) {
            confirmed = confirmed(control, state, state.countedSites(), epochId);
        } else {
            confirmed = announced(control, state);
        }
        final long stored = state.watermark == ALL && !isAlone(state) ? 0 : state.watermark;
        return Math.max(confirmed, Math.max(stored, state.epoch().sequence()));
    }

    private static long announced(final JournalView control, final SiteState state) {
        final long word = control.get(Gauge.SOURCE_WATERMARK);
        return word == pack(word >>> CHECK_BITS, state.epoch().id(), state) ? word >>> CHECK_BITS : 0;
    }

    /**
     * Stores at a copy what its source has announced in an epoch. The watermark does not fall. An older control file may show an earlier
     * value, so the end of {@link #ALL} goes into the state, before any further frame.
     */
    public static void onAnnounced(final JournalView control, final long sequence, final UUID epochId)
            throws IOException {
        final long reached = Math.min(Math.max(sequence, of(control)), ALL);
        if (reached < ALL && announced(control, control.state()) == ALL) {
            control.file()
                    .keeper
                    .update(
                            state -> {
                                state.withdrawals++;
                                state.watermark = state.epoch().id().equals(epochId) ? reached : state.watermark;
                            },
                            StoreFiles.PLAIN);
        }
        control.set(Gauge.SOURCE_WATERMARK, pack(reached, epochId, control.state()));
        control.signal().send(ControlSignal.Change.CONFIRMED);
    }

    private static long pack(final long sequence, final UUID epochId, final SiteState state) {
        final long check = ((sequence ^ epochId.getLeastSignificantBits()) + (sequence == ALL ? state.withdrawals : 0))
                * 0x9e3779b97f4a7c15L;
        return sequence << CHECK_BITS | check >>> (Long.SIZE - CHECK_BITS);
    }

    /** Returns whether the operator lets the watermark of this original rise without other sites. */
    public static boolean isAlone(final SiteState state) {
        return state.isAlone();
    }
}
