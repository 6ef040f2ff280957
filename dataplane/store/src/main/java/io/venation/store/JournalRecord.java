package io.venation.store;

import io.venation.frame.internal.OffHeap;

/**
 * Decodes the records of the journal; see {@link JournalLayout}. A record is the absolute address of its 160 bytes, a
 * result of {@link Journal#read}.
 */
final class JournalRecord {
    private JournalRecord() {}

    static int kind(final long record) {
        return OffHeap.getU8(record + JournalLayout.KIND_OFFSET);
    }

    /** Returns whether a record is the second of two equal ones. */
    static boolean isCopy(final long record) {
        return OffHeap.getU8(record + JournalLayout.COPY_OFFSET) == 1;
    }

    /** Returns whether the next record is a copy of this one. */
    static boolean isCopied(final long record) {
        return !isCopy(record) && JournalLayout.isTwice(kind(record));
    }

    /** Returns whether a record is the put, the free or the quarantine of a slot. */
    static boolean isOfSlot(final long record) {
        final int kind = kind(record);
        return kind == JournalLayout.PUT || kind == JournalLayout.FREE || kind == JournalLayout.QUARANTINE;
    }

    static long checksum(final long record) {
        return OffHeap.getU32(record + JournalLayout.CHECKSUM_OFFSET);
    }

    /** Returns the slot of a put, a free or a quarantine. */
    static long slot(final long record) {
        return OffHeap.getU64(record + JournalLayout.SLOT_OFFSET);
    }

    /** Returns the sequence before which all records are durable, according to a mark. */
    static long durablePosition(final long mark) {
        return OffHeap.getU64(mark + JournalLayout.SLOT_OFFSET);
    }

    /** Returns the number of bytes put before a mark. */
    static long bytesPut(final long mark) {
        return OffHeap.getU64(mark + JournalLayout.VALUE_OFFSET);
    }

    /** Returns the absolute address of the frame's digest. */
    static long digest(final long record) {
        return record + JournalLayout.DIGEST_OFFSET;
    }

    /** Returns the absolute address of the receipt of a put. */
    static long receipt(final long put) {
        return put + JournalLayout.RECEIPT_OFFSET;
    }
}
