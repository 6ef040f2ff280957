package io.venation.object.internal;

import io.venation.frame.internal.OffHeap;

/**
 * Defines the attributes that can follow a directory entry. They contain no references to frames, so a reader can skip types that it does
 * not know.
 *
 * <pre>
 *   +------------------------+---------+-----------+-------+---------+-----------+-------+
 *   | length of the rest u16 | type u8 | length u8 | value | type u8 | length u8 | value | ...
 *   +------------------------+---------+-----------+-------+---------+-----------+-------+
 * </pre>
 *
 * <p>Any thread; allocates nothing.
 */
public final class EntryAttributes {
    /** This bit of the mode field is set if the entry has attributes. */
    static final int PRESENT = 0x8000;
    /** Most bytes of the attributes of one entry, with their length field. */
    static final int MAX_LENGTH = 1_024;

    private static final int HEADER_LENGTH = 2;
    /** The type of the number of source entries that are missing below a directory. */
    private static final int MISSING_COUNT = 5;
    /** Bytes that {@link #putMissingCount} adds to an entry. */
    static final int MISSING_COUNT_LENGTH = Short.BYTES + HEADER_LENGTH + Long.BYTES;

    private EntryAttributes() {}

    private static boolean arePresent(final long entry) {
        return (OffHeap.getU16(entry + ObjectLayout.ENTRY_MODE_OFFSET) & PRESENT) != 0;
    }

    /** Returns the bytes of an entry's attributes, with their length field; 0 if it has none. */
    static int length(final long entry) {
        return arePresent(entry) ? Short.BYTES + OffHeap.getU16(entry + ObjectLayout.entryAttributesOffset(entry)) : 0;
    }

    /** Marks an entry that has no attributes yet as an incomplete directory. */
    static void putMissingCount(final long entry, final long count) {
        final long start = entry + ObjectLayout.entryAttributesOffset(entry);
        final long attribute = start + Short.BYTES;
        OffHeap.putU16(entry + ObjectLayout.ENTRY_MODE_OFFSET, ObjectLayout.entryMode(entry) | PRESENT);
        OffHeap.putU16(start, HEADER_LENGTH + Long.BYTES);
        OffHeap.putU8(attribute, MISSING_COUNT);
        OffHeap.putU8(attribute + 1, Long.BYTES);
        OffHeap.putU64(attribute + HEADER_LENGTH, count);
    }

    /** Returns the number of source entries that are missing below a checked entry. An invalid value counts as 1. */
    public static long missingCount(final long entry) {
        final long start = entry + ObjectLayout.entryAttributesOffset(entry);
        long attribute = start + Short.BYTES;
        while (attribute < start + length(entry)) {
            final long valueLength = OffHeap.getU8(attribute + 1);
            if (OffHeap.getU8(attribute) == MISSING_COUNT) {
                return valueLength == Long.BYTES ? Math.max(1, OffHeap.getU64(attribute + HEADER_LENGTH)) : 1;
            }
            attribute += HEADER_LENGTH + valueLength;
        }
        return 0;
    }

    /**
     * Checks that the attributes fill their length exactly, and that their types ascend from 1.
     *
     * @param entry absolute address of an entry whose other parts are checked.
     * @param room  bytes from there to the end of the frame.
     */
    static boolean areValid(final long entry, final int room) {
        if (!arePresent(entry)) {
            return true;
        }
        final long start = ObjectLayout.entryAttributesOffset(entry);
        if (start + Short.BYTES > room || length(entry) > Math.min(MAX_LENGTH, room - start)) {
            return false;
        }
        final long end = entry + start + length(entry);
        long attribute = entry + start + Short.BYTES;
        int lastType = 0;
        while (attribute + HEADER_LENGTH <= end && OffHeap.getU8(attribute) > lastType) {
            lastType = OffHeap.getU8(attribute);
            attribute += HEADER_LENGTH + (long) OffHeap.getU8(attribute + 1);
        }
        return attribute == end && lastType > 0;
    }
}
