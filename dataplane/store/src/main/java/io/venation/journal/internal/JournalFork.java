package io.venation.journal.internal;

import io.venation.internal.codec.journal.HistoryKind;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.state.JournalHistory;
import io.venation.journal.internal.state.StateFiles;
import io.venation.receipt.Digest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;

/**
 * Records a {@linkplain FrameJournal#rewind rewind}. Later frames and messages reuse the sequences and numbers of the removed ones. So
 * store {@link JournalControl#generation()} with each position, and call {@link #since} if the generation has changed.
 *
 * @param generation    of the journal after the rewind, ≥ 1.
 * @param sequence      of the first removed frame.
 * @param messageNumber of the first removed message; -1 in a stream of bytes.
 * @param takeOverId    of the take-over that has permitted the rewind.
 */
public record JournalFork(long generation, long sequence, long messageNumber, UUID takeOverId) {
    /**
     * Returns the forks of a journal.
     *
     * @param directory of the journal.
     * @return the oldest first.
     * @throws IOException if the disk fails, or the records are damaged.
     */
    public static List<JournalFork> list(final Path directory) throws IOException {
        final SiteState state = StateFiles.read(directory);
        return state == null ? List.of() : list(state.history);
    }

    private static List<JournalFork> list(final JournalHistory history) {
        return history.forks().stream()
                .map(fork -> new JournalFork(fork.generation(), fork.sequence(), fork.messageNumber(), fork.id()))
                .toList();
    }

    public JournalHistory.Entry entry(final Digest chainHead) {
        return new JournalHistory.Entry(HistoryKind.FORK, takeOverId, sequence, chainHead, generation, messageNumber);
    }

    /**
     * Finds the fork up to which the positions of an earlier generation are still valid.
     *
     * @param directory  of the journal.
     * @param generation of a position.
     * @return of all later forks the one with the lowest sequence; null if there is none.
     * @throws IOException if the disk fails, or the records are damaged.
     */
    public static JournalFork since(final Path directory, final long generation) throws IOException {
        return since(list(directory), generation);
    }

    /** Does the same with the state of an open journal, for the link's own classes. */
    public static JournalFork since(final SiteState state, final long generation) {
        return since(list(state.history), generation);
    }

    private static JournalFork since(final List<JournalFork> forks, final long generation) {
        return forks.stream()
                .filter(fork -> fork.generation > generation)
                .min(Comparator.comparingLong(JournalFork::sequence))
                .orElse(null);
    }

    /**
     * Returns the journal that contains the removed frames. It stays until the operator deletes it.
     *
     * @param directory of the rewound journal.
     * @return a subdirectory.
     */
    public Path tail(final Path directory) {
        return SavedTail.path(directory, generation);
    }

    /** Returns whether the {@link #tail} exists, or a rewind is completing it. A fork after lost frames has none. */
    public boolean hasTail(final Path directory) {
        return Files.exists(SavedTail.pendingPath(directory, generation)) || Files.exists(tail(directory));
    }
}
