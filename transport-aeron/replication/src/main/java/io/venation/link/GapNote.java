package io.venation.link;

import io.venation.journal.JournalControl;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Tells that the input of a writer had a gap, or may have had one. A note lies between the messages, and reaches each site with them.
 * It takes no number.
 *
 * @param number    of the message that follows the gap.
 * @param timeMs    when the writer packed the note, in ms since 1970; 0 if the reader has made it for frames that it cannot read.
 * @param isCertain false if the gap is only possible.
 * @param text      one line for people, with the cause.
 * @see LinkMessageWriter#offerGap
 * @see LinkMessageReader#onGap
 */
public record GapNote(long number, long timeMs, boolean isCertain, String text) {
    /**
     * Returns the intact notes that a journal keeps, in order. The first call of a process reads 80 bytes for each frame, and later
     * calls read only the segments that have changed. Any thread.
     *
     * @param directory of the journal.
     * @param control   its control file.
     * @throws IOException if the disk fails.
     */
    public static List<GapNote> list(final Path directory, final JournalControl control) throws IOException {
        return NoteSearch.of(directory).list(directory, control);
    }

    /** Returns the note as one line for people. */
    @Override
    public String toString() {
        return (isCertain ? "gap" : "possible gap") + " before message " + number + ": " + text;
    }
}
