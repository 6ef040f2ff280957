package io.venation.link.internal.site;

import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.Members;
import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.wire.Report;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.function.LongUnaryOperator;

/**
 * Applies the rules of automatic failover to one open journal. The record of the arbiter names the epoch of the list of the streams, and
 * that list names the epochs of the others. This class has the rules that both kinds of journal share. One thread.
 */
abstract class Seat {
    /** Tells how the epoch of a journal follows from an earlier one. Of several steps, the later constant counts. */
    enum Descent {
        /** The same site has led all the time. */
        SAME,
        /** Each original has handed over, so the members still have all that they had. */
        ORDERLY,
        FORCED,
        NONE;

        private static Descent of(final StreamEpoch epoch) {
            return switch (epoch.cause()) {
                case CREATION -> SAME;
                case SWITCHOVER -> ORDERLY;
                case TAKE_OVER, OLD_TAKE_OVER, GAP -> FORCED;
            };
        }
    }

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

    /** Returns the epoch that the record or the list names, or null. */
    abstract UUID namedEpoch();

    /** Returns whether there is such an epoch, and nothing shows that it is outdated. */
    abstract boolean isCurrent();

    /** Returns whether this site gives up its own frames for the named epoch. */
    abstract boolean mustYield();

    /** Returns whether this site has been chosen to begin the named epoch, and may do so now. */
    abstract boolean isElected();

    /** Returns the size of the set with which it begins that epoch. */
    abstract int firstSize();

    final Members members() {
        final Members stored = control.state().members;
        return stored == null ? Members.NONE : stored;
    }

    /** Returns the stored values without those of a directory from which this one was copied. */
    final Members ownMembers() {
        return members().directory() == tag ? members() : members().unrecorded();
    }

    /** Returns the highest generation that this site has stored. */
    final long generation() {
        return members().generation();
    }

    final boolean leads() {
        return control.state().role().leads();
    }

    final UUID streamId() {
        return control.state().streamId();
    }

    final UUID epochId() {
        return control.state().epoch().id();
    }

    final Descent descentFrom(final UUID epochId) {
        Descent descent = Descent.SAME;
        for (final StreamEpoch epoch : control.state().lineage.epochs().reversed()) {
            if (epoch.id().equals(epochId)) {
                return descent;
            }
            descent = Collections.max(List.of(descent, Descent.of(epoch)));
        }
        return Descent.NONE;
    }

    final boolean has(final UUID epochId) {
        return descentFrom(epochId) != Descent.NONE;
    }

    /** Returns whether this journal has never been in an epoch. */
    final boolean isNew(final UUID epochId) {
        return !has(epochId) && !control.state().departures.containsKey(epochId);
    }

    /** Returns whether the operator has replaced the named epoch by force. */
    final boolean overrules() {
        return namedEpoch().equals(members().overruled());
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

    /** Returns whether each peer has answered, and none has a claim on the journal. Those that have it must also pass a test. */
    final boolean isUndisputed(final BiPredicate<Link, Report> test) {
        return stream.site.links.stream().allMatch(link -> {
            final Report report = stream.reportOf(link);
            if (report == null || report.journal() == null) {
                return report != null && report.kind() != Report.Kind.UNKNOWN;
            }
            final Report.Journal other = report.journal();
            return test.test(link, report)
                    && switch (control.state().lineage.relationOf(other.lineage())) {
                        case SAME ->
                            other.isCopy()
                                    && !other.isFenced()
                                    && other.grant() == null
                                    && other.durable() <= control.durable();
                        case OLDER -> true;
                        case NEWER, CONFLICT -> false;
                    };
        });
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
