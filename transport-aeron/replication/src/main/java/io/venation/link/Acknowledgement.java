package io.venation.link;

import io.venation.journal.JournalControl;

/** Names what a frame survives when {@link LinkWriter#acknowledged()} has passed it. */
public sealed interface Acknowledgement {
    /** The end of the writer's process. */
    record Written() implements Acknowledgement {}

    /** A loss of power at this site. */
    record Durable() implements Acknowledgement {}

    /**
     * The loss of this site.
     *
     * @param siteCount number of other sites at which the frame is durable, 1..{@link JournalControl#PEER_LIMIT}.
     */
    record Replicated(int siteCount) implements Acknowledgement {
        /** Checks the number. */
        public Replicated {
            if (siteCount < 1 || siteCount > JournalControl.PEER_LIMIT) {
                throw new IllegalArgumentException(
                        "replicated=" + siteCount + ": must be 1.." + JournalControl.PEER_LIMIT);
            }
        }
    }
}
