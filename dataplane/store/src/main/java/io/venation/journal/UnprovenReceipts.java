package io.venation.journal;

import org.agrona.collections.Long2ObjectHashMap;

/**
 * Contains the progress of the repair of one journal. All its {@link JournalRepair}s share this object. So several sites can repair one
 * segment together, and a new connection continues where the last one has ended. One thread.
 */
public final class UnprovenReceipts {
    /** By sequence: receipts of other sites, which the receipt chain has not proven yet. */
    final Long2ObjectHashMap<byte[]> receipts = new Long2ObjectHashMap<>();

    /** The frame that the repair needs next. */
    long next = JournalControl.NOT_DAMAGED;

    /** Creates an object without receipts. */
    public UnprovenReceipts() {}
}
