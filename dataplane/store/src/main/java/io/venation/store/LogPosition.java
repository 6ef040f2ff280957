package io.venation.store;

import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A position in the log of a store. A follower saves it to continue later.
 *
 * @param store      id of the store.
 * @param generation of the journal.
 * @param sequence   of the next record, ≥ 0.
 * @param checksum   of the record before it, u32, which identifies the journal's contents; {@link #NO_CHECKSUM} if it
 *                   is unknown.
 */
public record LogPosition(UUID store, long generation, long sequence, long checksum) {
    /** Matches any record before the position. */
    public static final long NO_CHECKSUM = JournalCursor.NO_CHECKSUM;

    private static final Pattern TEXT = Pattern.compile("([0-9a-f-]{36}) ([0-9]{1,18}) ([0-9]{1,18}) (-1|[0-9]{1,10})");

    /**
     * Parses a result of {@link #toString}.
     *
     * @param text four words.
     * @return the position.
     * @throws IllegalArgumentException if the text is not a position.
     */
    public static LogPosition parse(final String text) {
        final Matcher words = TEXT.matcher(text);
        if (!words.matches()) {
            throw new IllegalArgumentException("text=" + text + ": no position in a log");
        }
        return new LogPosition(
                UUID.fromString(words.group(1)),
                Long.parseLong(words.group(2)),
                Long.parseLong(words.group(3)),
                Long.parseLong(words.group(4)));
    }

    /** Returns store, generation, sequence and checksum, separated by spaces. */
    @Override
    public String toString() {
        return store + " " + generation + " " + sequence + " " + checksum;
    }
}
