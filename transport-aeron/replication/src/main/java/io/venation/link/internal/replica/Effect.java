package io.venation.link.internal.replica;

import io.venation.journal.internal.SiteRole;
import io.venation.journal.internal.StreamEpoch;
import java.util.List;
import java.util.UUID;

/** A step that the site takes for a {@link Replica}. It can fail, so the replica learns its outcome only from the next situation. */
public sealed interface Effect {
    /** Writes the state, and touches no other stream. */
    sealed interface OfState extends Effect {}

    /** Does the same with the lock of the journal. */
    sealed interface OfEpoch extends Effect {}

    record Log(String line) implements Effect {}

    /** Changes the role within the epoch, durably. */
    record Apply(SiteRole.Event event) implements OfState {}

    /** Asks the other sites whether they have the offsets of groups and the settings. */
    record CheckPositions() implements Effect {}

    /** Stops copying another site. */
    record EndLane() implements Effect {}

    /** Ends the epoch after its last frame, and grants the next one, in one write. */
    record Grant(String successor, UUID epochId) implements OfEpoch {}

    /** Stores a new id for the epoch that this site will request. */
    record StoreRequest() implements OfState {}

    /** Asks all sites for a new report. */
    record Ask() implements Effect {}

    /** Requests the next frames in control messages. */
    record Fetch(List<Neighbour> sources) implements Effect {}

    /** Becomes the original of a granted epoch. */
    record Enter(StreamEpoch grant, List<String> warnings) implements OfEpoch {}

    /** Becomes the original without a grant. If the journal refuses that, the whereabouts of the original end the refusal. */
    record TakeOver(String cause, String whereabouts) implements Effect {}

    /** Tells the waiting commands that this site is not promoted. */
    record Refuse(String reason, boolean advisesForce) implements Effect {}
}
