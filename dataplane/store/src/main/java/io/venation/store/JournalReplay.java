package io.venation.store;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Computes the state of a store (roots, slots, bytes put) from its journal, for readers while another process writes.
 *
 * <pre>
 *   checkpoint of this journal, or an empty state ──► records up to the published end ──► state, kept for the next call
 *                         ▲
 *                         └── start again if the journal was replaced or truncated
 * </pre>
 *
 * <p>One thread. Not for the hot path.
 */
final class JournalReplay implements AutoCloseable {
    /** Attempts while a writer has the store: at least 30 s. */
    private static final int ATTEMPT_COUNT = 30_000;

    private static final long ATTEMPT_INTERVAL_NS = 1_000_000;

    private final Path directory;
    private final Control control;
    private Journal journal;
    private JournalCursor cursor;
    private StoreState state;

    JournalReplay(final Path directory, final Control control) {
        this.directory = directory;
        this.control = control;
    }

    /** Returns the state at the current published end. The caller must not change it. */
    StoreState toPosition() throws IOException {
        long limit;
        do {
            open();
            limit = control.position();
        } while (control.journalGeneration() != generation());
        if (!cursor.isContinued(limit)) {
            close();
            open();
        }
        return to(limit);
    }

    /** Opens the writer's current journal, unless it is already open. */
    void open() throws IOException {
        boolean hasWriter = true;
        for (int attempt = 0; !isOpen(); attempt++) {
            if (!hasWriter) {
                throw StoreException.unrecovered(directory, "its writer did not complete a new journal");
            }
            if (attempt == ATTEMPT_COUNT) {
                throw new StoreException(
                        directory, "its writer has not completed a new journal within 30 s. Try again");
            }
            if (attempt > 0) {
                LockSupport.parkNanos(ATTEMPT_INTERVAL_NS);
                // The writer may have completed the journal just before it closed. So one more attempt follows.
                hasWriter = StoreReader.isWritten(directory);
            }
            close();
            try {
                open(control.journalGeneration());
            } catch (final NoSuchFileException _) {
                // the writer has just started another journal
            }
        }
    }

    /**
     * Returns whether the open journal is the writer's, and the published position belongs to it. The writer publishes
     * the generation first and then the position.
     */
    private boolean isOpen() {
        final long position = control.position();
        return journal != null
                && journal.header().number() == control.journalGeneration()
                && (position > journal.base() || journal.header().number() == 0);
    }

    private void open(final long generation) throws IOException {
        journal = Journal.open(FileKind.JOURNAL.path(directory, generation), false);
        control.header().checkSameStore(journal.path(), journal.header());
        final Optional<Checkpoint> checkpoint = Checkpoint.read(directory, control.header())
                .filter(found -> found.journalGeneration() == generation && found.sequence() >= journal.base());
        state = checkpoint.map(Checkpoint::state).orElseGet(StoreState::new);
        cursor = new JournalCursor(journal, checkpoint.map(Checkpoint::sequence).orElse(journal.base()));
    }

    /** Returns the generation of the open journal. */
    long generation() {
        return journal.header().number();
    }

    /** Returns the sequence to which the state belongs. */
    long position() {
        return cursor.position();
    }

    /**
     * Returns the state at a published sequence, or at {@link #position} if that is later. The caller must not change
     * it.
     */
    StoreState to(final long limit) throws IOException {
        for (long record; (record = cursor.next(limit)) != JournalCursor.END; ) {
            if (record != JournalCursor.DAMAGED) {
                state.apply(record);
                cursor.advance();
                continue;
            }
            if (cursor.isAfterSkipped()) {
                final long sequence = cursor.position();
                throw StoreException.unrecovered(
                        directory,
                        "records " + (sequence - 1) + " and " + sequence + " are damaged and may have pinned a root");
            }
            cursor.skip();
        }
        return state;
    }

    @Override
    public void close() {
        if (journal != null) {
            journal.close();
            journal = null;
        }
    }
}
