package io.venation.link.internal.replica;

import io.venation.journal.internal.Members;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.wire.Report;
import java.util.Collections;
import java.util.List;
import java.util.UUID;

/**
 * Compares the state of one journal with the epoch that is named for it. The record of the arbiter names the epoch of the list of the streams,
 * and that list names the epochs of the others.
 */
public interface Claim {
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

    SiteState state();

    /** Returns the tag of this directory, or 0 while it has none. */
    long tag();

    /** Returns the end of the durable frames. */
    long durable();

    /** Returns the epoch that the record or the list names, or null. */
    UUID namedEpoch();

    /** Returns whether there is such an epoch, and nothing shows that it is outdated. */
    boolean isCurrent();

    /** Returns whether this site gives up its own frames for the named epoch. */
    boolean mustYield();

    /** Returns whether this site has been chosen to begin the named epoch, and may do so now. */
    boolean isElected();

    default Members members() {
        final Members stored = state().members;
        return stored == null ? Members.NONE : stored;
    }

    /** Returns the stored values without those of a directory from which this one was copied. */
    default Members ownMembers() {
        return members().directory() == tag() ? members() : members().unrecorded();
    }

    /** Returns the highest generation that this site has stored. */
    default long generation() {
        return members().generation();
    }

    default boolean leads() {
        return state().role().leads();
    }

    default UUID streamId() {
        return state().streamId();
    }

    default UUID epochId() {
        return state().epoch().id();
    }

    default Descent descentFrom(final UUID epochId) {
        Descent descent = Descent.SAME;
        for (final StreamEpoch epoch : state().lineage.epochs().reversed()) {
            if (epoch.id().equals(epochId)) {
                return descent;
            }
            descent = Collections.max(List.of(descent, Descent.of(epoch)));
        }
        return Descent.NONE;
    }

    default boolean has(final UUID epochId) {
        return descentFrom(epochId) != Descent.NONE;
    }

    /** Returns whether this journal has never been in an epoch. */
    default boolean isNew(final UUID epochId) {
        return !has(epochId) && !state().departures.containsKey(epochId);
    }

    /** Returns whether the operator has replaced the named epoch by force. */
    default boolean overrules() {
        return namedEpoch().equals(members().overruled());
    }

    /** Returns whether a peer has answered, and has neither a later epoch nor further frames. The report is null without an answer. */
    default boolean isConcededBy(final Report report) {
        if (report == null || report.journal() == null) {
            return report != null && report.kind() != Report.Kind.UNKNOWN;
        }
        final Report.Journal other = report.journal();
        return switch (state().lineage.relationOf(other.lineage())) {
            case SAME -> other.isCopy() && !other.isFenced() && other.grant() == null && other.durable() <= durable();
            case OLDER -> true;
            case NEWER, CONFLICT -> false;
        };
    }
}
