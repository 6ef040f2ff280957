package io.venation.link.internal.replica;

import io.venation.journal.internal.Members;
import io.venation.link.internal.arbiter.ArbiterRecord.Row;

/** A step that the site takes for a {@link GroupReplica}. */
public sealed interface GroupEffect {
    record None() implements GroupEffect {}

    /** Stores the set for the writers. With the flag, they no longer continue on one disk by the operator's order. */
    record Store(Members members, boolean endsAlone) implements GroupEffect {}

    /** Stores a set that awaits one more site, and then sends {@link GroupEvent.Awaited}. */
    record Await(long site, Members members) implements GroupEffect {}

    /** Asks the arbiter for a row, or with null for none. The site sends the request only if it is a change, or a renewal is due. */
    record Propose(Row row) implements GroupEffect {}
}
