package io.venation.link.internal.replica;

import io.venation.journal.internal.Members;
import io.venation.link.internal.arbiter.RecordClient;
import java.util.List;

/** Tells a {@link GroupReplica} what has happened. Time decides only when a site sends such an event. */
public sealed interface GroupEvent {
    /** A turn of the site begins, so the list can have another role. */
    record Turn() implements GroupEvent {}

    /** Brings the outcome of the last request to the arbiter, if that has just ended, and the values for the status. */
    record Answered(RecordClient.Answer answer, Members.Health health) implements GroupEvent {}

    /** These sites follow the list closely, and are no members. */
    record Applied(List<Long> sites) implements GroupEvent {}

    /** The state of a {@link GroupEffect.Await} is durable. */
    record Awaited(long site) implements GroupEvent {}

    /** The site can write the record. The flag is false if the files of the list were deleted or replaced. */
    record Idle(boolean isInPlace) implements GroupEvent {}

    /** The original is silent or has stopped. The flag tells whether this site has the recorded frames of the list and of each stream. */
    record Deserted(boolean isIntact) implements GroupEvent {}

    /** This original of the list needs a set without other members: to take over streams that it does not lead, or to convert a record. */
    record Shrink() implements GroupEvent {}
}
