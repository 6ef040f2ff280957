package io.venation.link.internal.replica;

import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.arbiter.ArbiterRecord.Row;
import io.venation.link.internal.arbiter.Generations;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;

/** Compares the list of the streams with the row of the arbiter. The directory of that list stands for its site. */
public interface GroupClaim extends Claim {
    /** Returns the row of the last record, or null if that has none for this list. */
    Row row();

    @Override
    default UUID namedEpoch() {
        return row() == null ? null : row().epochId();
    }

    @Override
    default boolean isCurrent() {
        return row() != null && Generations.admits(generation(), row().generation());
    }

    @Override
    default boolean mustYield() {
        return isCurrent() && row().original() != tag() && !has(namedEpoch()) && !overrules();
    }

    @Override
    default boolean isElected() {
        return isNamedForNewEpoch() && !leads();
    }

    /** Returns whether the arbiter has ever recorded this list, as far as this site knows. */
    default boolean isFormed() {
        return generation() > 0;
    }

    private boolean isNamedOriginal() {
        return isCurrent() && row().original() == tag();
    }

    private boolean isNamedForNewEpoch() {
        return isNamedOriginal() && isNew(namedEpoch());
    }

    default boolean isRecorded() {
        return isNamedOriginal() && leads() && descentFrom(namedEpoch()) == Descent.SAME;
    }

    default boolean isMember() {
        return isCurrent() && row().members().contains(tag());
    }

    /** Returns whether no other site is, or can become, a member. */
    default boolean isSole() {
        return isRecorded()
                && row().members().size() == 1
                && members().awaited().isEmpty();
    }

    /** Returns the other members of the last row. */
    default List<Long> others() {
        return row() == null ? List.of() : row().without(tag());
    }

    /** Returns whether this original has a row to record that has another epoch or another original. */
    default boolean succeeds() {
        return leads()
                && isCurrent()
                && tag() != 0
                && !isRecorded()
                && (overrules()
                        || isNamedForNewEpoch() // its request to take over has landed after a promotion
                        || (has(namedEpoch())
                                && (descentFrom(namedEpoch()) != Descent.SAME || Watermark.isAlone(state()))));
    }

    /** Returns whether another site is recorded, and this one does not lead in a later epoch. */
    default boolean isRuled() {
        return isCurrent() && !isRecorded() && !succeeds() && !isNamedForNewEpoch();
    }

    /** Returns the end of the own frames that the row has committed, or nothing if the row says nothing about them. */
    default OptionalLong committedEnd() {
        return isCurrent() && has(namedEpoch())
                ? OptionalLong.of(state().lineage.epochs().reversed().stream()
                        .takeWhile(epoch -> !epoch.id().equals(namedEpoch()))
                        .mapToLong(StreamEpoch::sequence)
                        .reduce(row().position(), Math::min))
                : OptionalLong.empty();
    }
}
