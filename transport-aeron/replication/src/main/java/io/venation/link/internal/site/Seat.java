package io.venation.link.internal.site;

import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.Members;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.replica.Claim;
import io.venation.link.internal.wire.Report;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.function.LongUnaryOperator;

/** Applies a {@link Claim} to one open journal. This class has the steps that the list and the other streams share. One thread. */
abstract class Seat implements Claim {
    final StreamContext stream;
    final JournalControl control;
    final ArbiterSettings settings;

    /** Of this directory; 0 while it has none. */
    long tag;

    Seat(final StreamContext stream, final ArbiterSettings settings) {
        this.stream = stream;
        this.settings = settings;
        control = stream.served.control;
    }

    /** Returns the size of the set with which this site begins the epoch for which it is elected. */
    abstract int firstSize();

    @Override
    public final SiteState state() {
        return control.state();
    }

    @Override
    public final long tag() {
        return tag;
    }

    @Override
    public final long durable() {
        return control.durable();
    }

    /** Returns whether a lineage has the named epoch, and this journal must yield to it. */
    final boolean yieldsTo(final Lineage other) {
        return mustYield() && other.contains(namedEpoch());
    }

    /** Returns whether following a lineage would take this journal out of the named epoch. */
    final boolean wouldLeave(final Lineage other) {
        return isCurrent() && has(namedEpoch()) && !other.contains(namedEpoch());
    }

    final boolean lacksFrames(final long end) {
        return control.durable() < Math.max(end, control.expectedEnd());
    }

    /** Returns whether this journal descends from an epoch, has the frames before an end, and has no known damage. */
    final boolean isIntact(final UUID epochId, final long end) throws IOException {
        if (!has(epochId)
                || lacksFrames(end)
                || control.damaged() != JournalControl.NOT_DAMAGED
                || control.endProblem() != null
                || (control.written() > 0 && control.written() == control.first())) {
            return false;
        }
        try (JournalReader reader = new JournalReader(stream.directory, control, stream.site.env.kernels())) {
            return !reader.lacksLastFrame();
        }
    }

    /** Returns the time since the last message of a peer that works as the original of an epoch or of a later one. */
    final long originalSilentNs(final UUID epochId, final LongUnaryOperator silenceOfTag, final long nowNs) {
        long silentNs = Long.MAX_VALUE;
        for (final Link link : stream.site.links) {
            final Report report = stream.reportOf(link);
            final Report.Journal journal = report == null ? null : report.journal();
            if (journal != null
                    // A slow switchover of many streams must not turn into a failover.
                    && (journal.isOriginal() || (journal.grant() != null && stream.replica.isCandidate()))
                    && journal.lineage().contains(epochId)
                    && report.inquiry().fault().isEmpty()) {
                silentNs = Math.min(
                        silentNs,
                        Math.min(
                                link.sink().silentNs(nowNs),
                                silenceOfTag.applyAsLong(journal.site().tag())));
            }
        }
        return silentNs;
    }

    /** Keeps the clients away from an original that has just started, because a member can have replaced it meanwhile. */
    final void doubtRole() throws IOException {
        if (leads() && !members().awaited().isEmpty()) {
            control.update(state -> state.members = state.members.isolated());
        }
    }

    /** Stores the values for the writers of an epoch. It keeps the watermark, which would fall if the set grows. Any thread. */
    final void write(final UUID epochId, final Members next, final boolean endsAlone) throws IOException {
        final long watermark = Watermark.of(control);
        control.update(state -> {
            if (state.epoch().id().equals(epochId)) {
                state.members = next;
                if (state.role().leads()) {
                    state.watermark = endsAlone ? watermark : Math.max(state.watermark, watermark);
                }
            }
        });
    }

    /** Enters the epoch for which this site is elected, unless a writer has not stopped yet. The journal must follow no peer. Any thread. */
    final void takeOver() throws IOException {
        if (!FrameJournal.hasWriter(stream.directory)) {
            final Members first = members().unrecorded().withSet(firstSize(), List.of());
            try (FrameJournal journal = stream.openJournal()) {
                journal.lead(
                        journal.nextEpoch(namedEpoch(), StreamEpoch.Cause.TAKE_OVER), state -> state.members = first);
            }
        }
    }
}
