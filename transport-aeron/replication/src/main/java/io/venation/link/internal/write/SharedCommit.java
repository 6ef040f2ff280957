package io.venation.link.internal.write;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.CommitNote;
import io.venation.journal.internal.SharedFile;
import io.venation.journal.internal.SharedPosition;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.Watermark;
import io.venation.link.Acknowledgement;
import io.venation.link.internal.wire.PositionChecks;
import io.venation.link.internal.write.CommitTracker.Outcome;
import java.io.IOException;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Commits a shared position with a note. If another site lacks a higher position, its consumer only repeats messages after a failover. But
 * if it lacks a first or a lower one, the consumer skips messages. So at the original, such a commit waits for the other sites as a message
 * does, and so do all later ones until they have confirmed it. The site must run in this process. One thread, which polls.
 */
public final class SharedCommit {
    /** An unchanged position is written again after this time, so that its note shows that it is in use. */
    public static final long RENEWAL_MS = TimeUnit.DAYS.toMillis(1);

    private final SharedFile file;
    private final JournalControl control;
    private final Acknowledgement acknowledgement;
    private final SharedPosition stored;

    /** 0 if the commit does not wait. */
    private long ticket;

    /**
     * Stores a position at this site.
     *
     * @param change gets the stored position, or null. It returns the next one, with a note. A note that is awaited always waits.
     */
    public SharedCommit(
            final SharedFile file,
            final JournalControl control,
            final Acknowledgement acknowledgement,
            final UnaryOperator<SharedPosition> change)
            throws IOException {
        this.file = file;
        this.control = control;
        this.acknowledgement = acknowledgement;
        final long generation = control.generation();
        final SiteState state = control.state();
        final boolean waits = waits(state);
        stored = file.update(
                SharedPosition.of(0, state.epoch().id(), generation), true, UUID::randomUUID, (former, _, siteId) -> {
                    final SharedPosition live = former == null || former.isRemoved() ? null : former;
                    final SharedPosition wanted = change.apply(live).lower(control.generation(), control.state());
                    final SharedPosition next = wanted.with(noteOf(wanted, live, waits));
                    return isRepeat(next, live) ? former : next.after(former, siteId);
                });
        if (waits && stored.note().isAwaited()) {
            ticket = PositionChecks.of(control).ask();
        }
    }

    private SharedCommit(final SharedFile file, final JournalControl control, final Acknowledgement acknowledgement)
            throws IOException {
        this.file = file;
        this.control = control;
        this.acknowledgement = acknowledgement;
        final long generation = control.generation();
        final SiteState state = control.state();
        stored = file.update(
                new SharedPosition(0, state.epoch().id(), generation, Map.of(), true),
                true,
                UUID::randomUUID,
                (former, offered, siteId) -> offered.after(former, siteId));
        if (waits(state)) {
            ticket = PositionChecks.of(control).ask();
        }
    }

    /** Removes a position. That waits as a lower position does, because a new consumer with this name would skip messages. */
    public static SharedCommit removal(
            final SharedFile file, final JournalControl control, final Acknowledgement acknowledgement)
            throws IOException {
        return new SharedCommit(file, control, acknowledgement);
    }

    private boolean waits(final SiteState state) {
        return state.role().leads() && Originals.needsSites(acknowledgement, state);
    }

    private static CommitNote noteOf(final SharedPosition wanted, final SharedPosition former, final boolean waits) {
        final CommitNote note = wanted.note();
        final CommitNote last = former == null ? null : former.note();
        final boolean isRisky = note.isAwaited()
                || former == null
                || wanted.next() < former.next()
                || (last != null && last.isAwaited());
        return new CommitNote(
                note.name(), note.text(), (last == null ? note : last).createdMs(), note.usedMs(), waits && isRisky);
    }

    private static boolean isRepeat(final SharedPosition next, final SharedPosition former) {
        return former != null
                && former.note() != null
                && former.next() == next.next()
                && Math.abs(next.note().usedMs() - former.note().usedMs()) < RENEWAL_MS
                && former.note()
                        .equals(next.note()
                                .with(former.note().usedMs(), next.note().isAwaited()));
    }

    /** Returns the outcome so far. */
    public Outcome poll() throws IOException {
        if (ticket == 0) {
            return Outcome.ACKNOWLEDGED;
        }
        final SiteState state = control.state();
        if (!state.role().leads()
                || state.role().fence() != null
                || !state.epoch().id().equals(stored.epochId())) {
            return Outcome.UNKNOWN;
        }
        if (!state.isWritable()) { // the successor can have been checked before this commit
            return Outcome.PENDING;
        }
        if (!Watermark.isAlone(state)
                && !PositionChecks.of(control)
                        .isConfirmed(ticket, state, Originals.siteCount(acknowledgement, state))) {
            return Outcome.PENDING;
        }
        file.update(stored, true, UUID::randomUUID, (present, offered, siteId) -> {
            if (present == null || stored.isRemoved() || !present.versions().equals(stored.versions())) {
                return present == null ? offered : present;
            }
            return present.with(stored.note().with(stored.note().usedMs(), false))
                    .after(present, siteId);
        });
        ticket = 0;
        return Outcome.ACKNOWLEDGED;
    }
}
