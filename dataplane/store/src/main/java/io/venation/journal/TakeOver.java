package io.venation.journal;

import io.venation.journal.internal.state.JournalHistory;
import io.venation.receipt.Digest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * Records that a copy became the original of its stream. It permits the former original to {@linkplain FrameJournal#rewind rewind}.
 *
 * @param id        differs for each take-over.
 * @param sequence  of the first frame of the new writer, ≥ 0.
 * @param chainHead head of the receipt chain before that frame.
 */
public record TakeOver(UUID id, long sequence, Digest chainHead) {
    /** Checks the values, because they can come from another site. */
    public TakeOver {
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(chainHead, "chainHead");
        if (sequence < 0) {
            throw new IllegalArgumentException("sequence=" + sequence + ": must be at least 0");
        }
    }

    /**
     * Returns the take-overs in the history of a journal: its own, and those of its sources.
     *
     * @param directory of the journal.
     * @return at most 1,024 records, the oldest first.
     * @throws IOException if the disk fails, or the records are damaged.
     */
    public static List<TakeOver> list(final Path directory) throws IOException {
        return list(ControlFile.history(directory));
    }

    static List<TakeOver> list(final JournalHistory history) {
        return history.takeOvers().stream()
                .map(entry -> new TakeOver(entry.id(), entry.sequence(), entry.chainHead()))
                .toList();
    }
}
