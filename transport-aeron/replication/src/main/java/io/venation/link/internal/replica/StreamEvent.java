package io.venation.link.internal.replica;

import io.venation.journal.internal.Members;
import java.util.UUID;

/** Tells a {@link StreamReplica} why the site asks it. */
public sealed interface StreamEvent {
    /** The site has read the list and the record again. */
    record Turn() implements StreamEvent {}

    /** The directory of a member or of a joining site has nearly caught up. */
    record Applied(long site, long directory) implements StreamEvent {}

    /** The site has read its end and a ticket of the shared positions, after the write that awaits the new directories. */
    record Awaited(long end, long ticket) implements StreamEvent {}

    /** The site can store a set. With the flag, the writers continue to await each directory that they await now. */
    record Settle(Members.Health health, boolean keepsAwaiting) implements StreamEvent {}

    /**
     * The recorded original of the group can append an entry.
     *
     * @param isNew        whether the stream has acknowledged nothing, because it is blank or this process has created it.
     * @param isUndisputed whether the stream has no listing, and no peer has a later epoch or further frames.
     */
    record Idle(boolean isNew, boolean isUndisputed) implements StreamEvent {}

    /** The stream has no original, and this directory is intact. It would begin the epoch with this id. */
    record Deserted(UUID epochId) implements StreamEvent {}
}
