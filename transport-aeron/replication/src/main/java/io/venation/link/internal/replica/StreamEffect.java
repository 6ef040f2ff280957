package io.venation.link.internal.replica;

import io.venation.journal.internal.Members;

/** A step that the site takes for a {@link StreamReplica}. */
public sealed interface StreamEffect {
    record None() implements StreamEffect {}

    /** Stores the set for the writers. With the flag, they no longer continue on one disk by the operator's order. */
    record Store(Members members, boolean endsAlone) implements StreamEffect {}

    /** Appends a new listing to the list. */
    record Propose(Listing listing) implements StreamEffect {}
}
