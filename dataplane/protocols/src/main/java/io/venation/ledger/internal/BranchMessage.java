package io.venation.ledger.internal;

import io.venation.node.internal.Message;
import java.util.List;

/** The messages of {@link ProvisionalWrites}. */
sealed interface BranchMessage extends Message {
    /** Announces the writes that the sender has on its disk. */
    record Known(VectorClock clock) implements BranchMessage {}

    /** Requests the writes after those that the sender has. */
    record Want(VectorClock clock) implements BranchMessage {}

    /** Contains successive writes. */
    record Writes(List<ProvisionalWrite> writes) implements BranchMessage {
        public Writes {
            writes = List.copyOf(writes);
        }
    }
}
