package io.venation.link;

import io.venation.journal.JournalControl;

/** Names what a frame survives when {@link LinkWriter#acknowledged()} has passed it. */
public sealed interface Acknowledgement {
    /**
     * A failover: the frame is durable at each site of the in-sync set, and only those take over. An arbiter lets the set shrink to this
     * site, see {@link Failover}. Without one, this means one other site, unless the operator lets this original continue alone.
     */
    Acknowledgement IN_SYNC = new Replicated(Integer.MAX_VALUE);

    /**
     * The same as {@link #IN_SYNC} while the stream has a peer or an arbiter, and otherwise as {@link Durable}. A stream has a peer from the
     * time when its site starts with one or meets one, until {@code link forget} has removed the last one. An open writer follows such a change.
     */
    Acknowledgement DEFAULT = new Replicated(Integer.MAX_VALUE - 1);

    /** The end of the writer's process. */
    record Written() implements Acknowledgement {}

    /** A loss of power at this site. */
    record Durable() implements Acknowledgement {}

    /**
     * The loss of this site.
     *
     * @param siteCount number of other sites at which the frame is durable, 1..{@link JournalControl#PEER_LIMIT}. With an arbiter, the
     *                  frame is also durable in the in-sync set. {@link #IN_SYNC} and {@link #DEFAULT} have the two highest integers.
     */
    record Replicated(int siteCount) implements Acknowledgement {
        /** Checks the number. */
        public Replicated {
            if (siteCount < 1 || (siteCount > JournalControl.PEER_LIMIT && siteCount < Integer.MAX_VALUE - 1)) {
                throw new IllegalArgumentException(
                        "replicated=" + siteCount + ": must be 1.." + JournalControl.PEER_LIMIT);
            }
        }
    }
}
