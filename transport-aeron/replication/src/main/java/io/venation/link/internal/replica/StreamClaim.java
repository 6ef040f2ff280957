package io.venation.link.internal.replica;

import io.venation.journal.internal.StreamEpoch;
import java.util.UUID;

/** Compares the journal of one stream with its {@link Listing}. */
public interface StreamClaim extends Claim {
    /** Returns the claim of the list, or null without a list. */
    GroupClaim group();

    /** Returns null if the list has none for this stream. */
    Listing listing();

    /** Returns whether the record has committed all that the list says of this stream. */
    boolean isCommitted();

    /** Returns the last committed listing with the name of this stream, or null. */
    Listing lastCommitted();

    @Override
    default UUID namedEpoch() {
        return listing() == null ? null : listing().epochId();
    }

    @Override
    default boolean isCurrent() {
        return listing() != null && group().isCurrent() && group().has(group().namedEpoch());
    }

    @Override
    default boolean mustYield() {
        return isCurrent()
                && (isCommitted() || lacksCommittedEpoch())
                && !has(namedEpoch())
                && !isChosen()
                && !overrules();
    }

    /** A later entry must not hold a rewind up, because its commit can wait until this site leads the stream. */
    private boolean lacksCommittedEpoch() {
        final Listing committed = lastCommitted();
        return committed != null
                && committed.streamId().equals(streamId())
                && isNew(committed.epochId())
                && !committed.admitsOnly(group().tag(), tag())
                && !committed.epochId().equals(members().overruled());
    }

    @Override
    default boolean isElected() {
        return isAwaitingEpoch() && isCurrent() && isCommitted() && group().isMember();
    }

    /** Returns whether the list counts on this directory. Each will do for a stream that has acknowledged nothing. */
    default boolean isAdmitted() {
        return listing() != null
                && tag() != 0
                && (listing().isForming() || listing().admits(group().tag(), tag()));
    }

    /** Returns whether this site may skip frames that the original has deleted. */
    default boolean mayRestart() {
        return isCurrent() && !(group().isMember() && listing().admits(group().tag(), tag()));
    }

    /** Returns whether this site leads the stream as listed. */
    default boolean isListed() {
        return isAdmitted() && leads() && descentFrom(namedEpoch()) == Descent.SAME;
    }

    /** Returns whether this site leads the stream as listed, and the group as recorded. */
    default boolean isHeld() {
        return isListed() && group().isRecorded();
    }

    /** Returns whether the listing has a new epoch for this directory. */
    private boolean isChosen() {
        return listing() != null && listing().admitsOnly(group().tag(), tag()) && isNew(namedEpoch());
    }

    /** Returns whether this original has an epoch to list that a promotion has given it. */
    default boolean succeeds() {
        return listing() != null
                && leads()
                && tag() != 0
                && switch (descentFrom(namedEpoch())) {
                    case SAME -> false;
                    case ORDERLY, FORCED -> true;
                    case NONE -> overrules() || isChosen();
                };
    }

    /** Returns whether the operator has taken the stream over here, and the list does not show that yet. */
    default boolean isForced() {
        return succeeds() && state().epoch().cause() == StreamEpoch.Cause.TAKE_OVER;
    }

    /** Returns whether this site leads the listed stream, or only needs a further step for that. */
    default boolean isLed() {
        return isListed() || succeeds() || isChosen();
    }

    default boolean isAwaitingEpoch() {
        return !leads() && isChosen();
    }
}
