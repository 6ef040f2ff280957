package io.venation.store;

import io.venation.frame.internal.Relation;
import io.venation.internal.codec.store.JournalRecordKind;
import io.venation.internal.codec.store.StoreJournalRecordEncoder;
import io.venation.receipt.internal.ReceiptLayout;

/**
 * Layout of the journal: all changes of the store in order, 160 bytes each. Records are appended and never changed.
 *
 * <pre>
 *   0          4,096      8,192    20,480           20,480 + 160
 *   +----------+----------+--------+----------------+----------------+--- … ---+-------------- … --+
 *   |  header  |  header  | zeroes | record b       | record b + 1   |         |  zeroes           |
 *   +----------+----------+--------+----------------+----------------+--- … ---+-------------- … --+
 *     two copies                     b = first sequence of this generation       allocated in advance
 *
 *   0          8      9      10         12         16     24      32                               160
 *   +----------+------+------+----------+----------+------+-------+-------------------------------- +
 *   | sequence | kind | copy | reserved | checksum | slot | value |  receipt, 128 bytes             |
 *   | u64      | u8   | u8   | u16 = 0  | u32      | u64  | u64   |                                 |
 *   +----------+------+------+----------+----------+------+-------+-------------------------------- +
 *
 *   kind            slot                 value       receipt
 *   1 put           slot of the frame    -           complete
 *   2 free          slot that is free    -           digest only
 *   3 pin           -                    -           digest only      ┐ two records, as no other file repeats these
 *   4 unpin         -                    -           digest only      ┘ changes; the second has copy = 1
 *   5 mark          durable position     bytes put   zero
 *   6 quarantine    slot, never reused   -           digest only
 *   7 roots unknown, 8 roots known                   zero             two records
 * </pre>
 *
 * <p>All records have the same length. A damaged record therefore does not affect the others, and record n starts at
 * 20,480 + 160 (n − b). 20,480 is the least common multiple of record and page length. The file is mapped in chunks of
 * 512 × 20,480 bytes.
 */
final class JournalLayout {
    static final int SEQUENCE_OFFSET = 0;
    static final int KIND_OFFSET = 8;
    static final int COPY_OFFSET = 9;
    static final int CHECKSUM_OFFSET = 12;
    static final int SLOT_OFFSET = 16;
    static final int VALUE_OFFSET = 24;
    static final int RECEIPT_OFFSET = 32;
    static final int DIGEST_OFFSET = RECEIPT_OFFSET + ReceiptLayout.DIGEST_OFFSET;
    static final int RECORD_LENGTH = 160;

    static final int SECOND_HEADER_OFFSET = StoreFileLayout.PAGE_LENGTH;
    static final int RECORDS_OFFSET = 20_480;
    /** Bytes that are allocated or read at once. */
    static final int RUN_LENGTH = 16 * RECORDS_OFFSET;
    /** Bytes that are mapped at once. */
    static final int CHUNK_LENGTH = 32 * RUN_LENGTH;

    static final int PUT = 1;
    static final int FREE = 2;
    static final int PIN = 3;
    static final int UNPIN = 4;
    static final int MARK = 5;
    static final int QUARANTINE = 6;
    static final int ROOTS_UNKNOWN = 7;
    static final int ROOTS_KNOWN = 8;

    static {
        Relation.holds(SEQUENCE_OFFSET == StoreJournalRecordEncoder.sequenceEncodingOffset(), "SEQUENCE_OFFSET");
        Relation.holds(KIND_OFFSET == StoreJournalRecordEncoder.kindEncodingOffset(), "KIND_OFFSET");
        Relation.holds(COPY_OFFSET == StoreJournalRecordEncoder.copyNumberEncodingOffset(), "COPY_OFFSET");
        Relation.holds(CHECKSUM_OFFSET == StoreJournalRecordEncoder.checksumEncodingOffset(), "CHECKSUM_OFFSET");
        Relation.holds(SLOT_OFFSET == StoreJournalRecordEncoder.slotEncodingOffset(), "SLOT_OFFSET");
        Relation.holds(VALUE_OFFSET == StoreJournalRecordEncoder.valueEncodingOffset(), "VALUE_OFFSET");
        Relation.holds(RECEIPT_OFFSET == StoreJournalRecordEncoder.receiptEncodingOffset(), "RECEIPT_OFFSET");
        Relation.holds(RECORD_LENGTH == StoreJournalRecordEncoder.BLOCK_LENGTH, "RECORD_LENGTH");
        Relation.holds(PUT == JournalRecordKind.PUT.value(), "PUT");
        Relation.holds(FREE == JournalRecordKind.FREE.value(), "FREE");
        Relation.holds(PIN == JournalRecordKind.PIN.value(), "PIN");
        Relation.holds(UNPIN == JournalRecordKind.UNPIN.value(), "UNPIN");
        Relation.holds(MARK == JournalRecordKind.MARK.value(), "MARK");
        Relation.holds(QUARANTINE == JournalRecordKind.QUARANTINE.value(), "QUARANTINE");
        Relation.holds(ROOTS_UNKNOWN == JournalRecordKind.ROOTS_UNKNOWN.value(), "ROOTS_UNKNOWN");
        Relation.holds(ROOTS_KNOWN == JournalRecordKind.ROOTS_KNOWN.value(), "ROOTS_KNOWN");
        Relation.holds(RECORDS_OFFSET % RECORD_LENGTH == 0, "records start where a record would");
        Relation.holds(RECORDS_OFFSET % StoreFileLayout.PAGE_LENGTH == 0, "records start on a page");
    }

    private JournalLayout() {}

    /** Returns whether records of a kind are written twice. */
    static boolean isTwice(final int kind) {
        return kind == PIN || kind == UNPIN || kind == ROOTS_UNKNOWN || kind == ROOTS_KNOWN;
    }
}
