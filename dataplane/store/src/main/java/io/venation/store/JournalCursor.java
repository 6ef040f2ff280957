package io.venation.store;

import java.io.IOException;

/**
 * Reads the records of a journal in order, each change once. If a change has two records and the first one is damaged,
 * it uses the second. Never reads beyond the published end. One thread.
 */
final class JournalCursor {
    /** No more records below the limit. */
    static final long END = 0;
    /** The record at {@link #position} is damaged and has no copy. */
    static final long DAMAGED = -1;
    /** A value that no checksum has. */
    static final long NO_CHECKSUM = -1;

    private final Journal journal;
    private long position;
    private long checksum = NO_CHECKSUM;
    private boolean isCopyNext;
    private long skipped = Long.MIN_VALUE;
    private long replacedCount;
    private long shownLength;
    private long shownChecksum;

    /** Starts at a sequence, with base ≤ position ≤ published end. */
    JournalCursor(final Journal journal, final long position) throws IOException {
        this.journal = journal;
        this.position = position;
        if (position > journal.base()) {
            journal.readTo(position);
            final long last = journal.read(position - 1);
            if (last != 0) {
                checksum = JournalRecord.checksum(last);
                isCopyNext = JournalRecord.isCopied(last);
            }
        }
    }

    /**
     * Returns the sequence of the record that {@link #next} has returned, until {@link #advance} is called. Otherwise
     * returns the sequence of the next record.
     */
    long position() {
        return position;
    }

    /**
     * Returns the checksum of the record before the position, or {@link #NO_CHECKSUM} if there is none or it is
     * damaged.
     */
    long checksum() {
        return checksum;
    }

    /**
     * Returns whether the record before the position is unchanged. Recovery may have cut off the end of the journal,
     * and a new writer may have appended other records.
     */
    boolean isContinued(final long limit) throws IOException {
        if (position > limit) {
            return false;
        }
        if (position == limit || checksum == NO_CHECKSUM) {
            return true;
        }
        journal.forget();
        journal.readTo(limit);
        final long last = journal.read(position - 1);
        return last != 0 && JournalRecord.checksum(last) == checksum;
    }

    /**
     * Finds the record at the position, or the next one that is not a copy.
     *
     * @param limit sequence before which all records are published.
     * @return absolute address of its 160 bytes, valid until the next call, or {@link #END} or {@link #DAMAGED}.
     */
    long next(final long limit) throws IOException {
        journal.readTo(limit);
        for (; position < limit; position++) {
            final long record = journal.read(position);
            if (record != 0 && !JournalRecord.isCopy(record)) {
                return show(record, 1);
            }
            if (record == 0) {
                final long copy = journal.read(position + 1);
                if (copy != 0 && JournalRecord.isCopy(copy)) {
                    return show(copy, 2);
                }
                if (!isCopyNext) {
                    return DAMAGED;
                }
            }
            replacedCount += record == 0 ? 1 : 0;
            checksum = record == 0 ? NO_CHECKSUM : JournalRecord.checksum(record);
            isCopyNext = false;
        }
        return END;
    }

    private long show(final long record, final int length) {
        shownLength = length;
        shownChecksum = JournalRecord.checksum(record);
        isCopyNext = JournalRecord.isCopied(record);
        return record;
    }

    /** Moves past the record that {@link #next} has returned. */
    void advance() {
        replacedCount += shownLength == 2 ? 1 : 0;
        position += shownLength;
        checksum = shownChecksum;
        shownLength = 0;
    }

    /** Moves past a damaged record. */
    void skip() {
        skipped = position;
        position++;
        checksum = NO_CHECKSUM;
    }

    /**
     * Returns whether the record before the position was skipped. If the record at the position is damaged too, the two
     * may have been a change of the roots and its copy.
     */
    boolean isAfterSkipped() {
        return skipped == position - 1;
    }

    /** Returns the number of damaged records so far whose change was read from its other record. */
    long replacedCount() {
        return replacedCount;
    }
}
