package io.venation.consensus.internal;

import io.venation.node.internal.Message;
import io.venation.receipt.Digest;
import java.util.List;

/** Applies the decided blocks, on the thread of the host. */
public interface BlockLog {
    /**
     * Continues after a restart. {@link #apply} follows for later blocks.
     *
     * @param saved position of the last {@link ReceiptConsensus#save}, or the beginning of the epoch.
     * @param state as it was passed to {@link ReceiptConsensus#save}; empty at the beginning.
     */
    void open(DecidedBlock saved, byte[] state);

    /**
     * Applies the next decided block.
     *
     * @param position of the block.
     * @param nodes    that have submitted the entries.
     * @param entries  of the log.
     * @return false if it is not possible yet. The consensus tries again soon.
     */
    boolean apply(DecidedBlock position, List<Digest> nodes, List<byte[]> entries);

    /**
     * Receives the certificates of the decided blocks with their timeouts, and each new highest certificate. A node records them, so that
     * its user can prove a fork.
     *
     * @param certificate for {@link Branches#line}.
     */
    default void onCertificate(final Message certificate) {}

    /** Receives the first evidence against each member that lies. */
    void onEvidence(Evidence evidence);
}
