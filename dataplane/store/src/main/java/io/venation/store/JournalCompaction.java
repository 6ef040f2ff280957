package io.venation.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Optional;

/**
 * Writes a new journal that contains only the current state of a store, to replace a journal with many obsolete
 * records.
 *
 * <pre>
 *   old journal:  put 0   put 1   free 0   pin a   unpin a   put 0   mark   pin b
 *                          │                                   │              │
 *   new journal:         put 1                               put 0          pin b   mark
 * </pre>
 *
 * <p>The new journal has the next generation, and its first sequence is the end of the old one. One thread, that of the
 * store. Only a {@link Scan} can run on another one. Uses one bit per record and one per slot.
 */
final class JournalCompaction {
    /** Shorter journals are not compacted. This number of records has 10 MiB and takes 0.1 s to read. */
    static final int MIN_COUNT = JournalLayout.CHUNK_LENGTH / JournalLayout.RECORD_LENGTH;

    /** A journal is compacted if it has this many times the records that its state needs. */
    static final int FACTOR = 4;

    /** While a store is in use, a compaction delays its work. So it waits for this factor, or for {@link #BUSY_COUNT} records. */
    static final int BUSY_FACTOR = 16;

    /** This number of records has 80 MiB. */
    private static final int BUSY_COUNT = 8 * MIN_COUNT;

    private static final int RUN_COUNT = JournalLayout.RUN_LENGTH / JournalLayout.RECORD_LENGTH;

    /**
     * Finds the records that a compaction needs, among those that the journal has now. This takes most of the time of a
     * compaction, so another thread can do it before.
     */
    static final class Scan {
        private final Path path;
        private final long end;
        private final long slotCount;
        /** Null before {@link #run}, empty if a record is damaged. */
        private volatile Optional<BitSet> records;

        Scan(final Journal journal, final StoreState state) {
            path = journal.path();
            end = journal.end();
            slotCount = state.slotCount;
        }

        /** Reads the journal, if that has not happened yet. Any thread. */
        synchronized void run() {
            if (records == null) {
                Optional<BitSet> found = Optional.empty();
                try (Journal journal = Journal.open(path, false)) {
                    found = currentRecords(journal, journal.base(), end, slotCount, new BitSet());
                    tryToWrite(journal);
                } catch (final IOException _) {
                    // another compaction has replaced the journal
                }
                records = found;
            }
        }

        /** The first time in a process, Chronicle needs half a second to close a file. */
        private void tryToWrite(final Journal journal) throws IOException {
            final Journal trial = create(path.getParent(), journal, end);
            try {
                trial.ensureRoom(1);
            } finally {
                trial.discard();
            }
        }

        boolean isOf(final Journal journal) {
            return path.equals(journal.path());
        }

        /** Returns whether the journal was read, and is undamaged. */
        boolean isDone() {
            return records != null && records.isPresent();
        }
    }

    private JournalCompaction() {}

    /** Returns whether a journal has so many obsolete records that a compaction pays. */
    static boolean isDue(final Journal journal, final StoreState state) {
        final long count = journal.end() - journal.base();
        return count >= MIN_COUNT && count / FACTOR >= neededCount(state) && count <= Integer.MAX_VALUE;
    }

    /** Does the same for a store that is in use: see {@link #BUSY_FACTOR}. */
    static boolean isDueWhileBusy(final Journal journal, final StoreState state) {
        return isDue(journal, state)
                && journal.end() - journal.base() >= Math.min(BUSY_FACTOR * neededCount(state), BUSY_COUNT);
    }

    private static long neededCount(final StoreState state) {
        final long pins =
                state.roots.values().stream().mapToLong(Long::longValue).sum();
        return state.frameCount + state.quarantinedCount + 2 * pins;
    }

    /**
     * Writes the new journal under a temporary name. {@link Journal#publish} completes it.
     *
     * @param scan of a part of the old journal; null if there is none.
     * @return empty if a record of the old journal is damaged. {@code venation store verify} then writes a new journal
     *         from the segments.
     */
    static Optional<Journal> write(final Path directory, final Journal old, final StoreState state, final Scan scan)
            throws IOException {
        old.forget();
        final long scanned = scan == null ? old.base() : scan.end;
        final BitSet laterSlots = new BitSet();
        final Optional<BitSet> current = currentRecords(old, scanned, old.end(), state.slotCount, laterSlots);
        if (current.isEmpty()) {
            return Optional.empty();
        }
        final Journal journal = create(directory, old, old.end());
        try {
            final BitSet records = current.get();
            if (scan != null) {
                records.or(scan.records.orElseThrow());
            }
            for (int i = records.nextSetBit(0); i >= 0; i = records.nextSetBit(i + 1)) {
                final long record = old.read(old.base() + i);
                if (record == 0) {
                    journal.discard();
                    return Optional.empty();
                }
                if (old.base() + i >= scanned || !laterSlots.get((int) JournalRecord.slot(record))) {
                    journal.ensureRoom(1);
                    journal.appendAgain(record);
                }
            }
            state.appendRoots(journal);
            journal.ensureRoom(1);
            journal.appendPlain(JournalLayout.MARK, journal.end(), state.bytesPut);
            return Optional.of(journal);
        } catch (final IOException e) {
            journal.discard();
            throw e;
        } finally {
            old.forget();
        }
    }

    private static Journal create(final Path directory, final Journal old, final long base) throws IOException {
        return Journal.create(
                directory, old.header().of(FileKind.JOURNAL, old.header().number() + 1, base));
    }

    /**
     * Returns the last record of each slot in a part of a journal, as offsets from the first sequence of the journal. Omits
     * frees, except that of the highest slot, which shows how many slots the store has.
     *
     * @param slots receives the slots that the records describe.
     */
    private static Optional<BitSet> currentRecords(
            final Journal journal, final long from, final long end, final long slotCount, final BitSet slots)
            throws IOException {
        final BitSet records = new BitSet();
        final long count = end - from;
        for (long run = (count - 1) / RUN_COUNT * RUN_COUNT; run >= 0; run -= RUN_COUNT) {
            journal.read(from + run); // buffers the run
            for (long i = Math.min(count, run + RUN_COUNT) - 1; i >= run; i--) {
                final long record = journal.read(from + i);
                if (record == 0) {
                    return Optional.empty();
                }
                if (JournalRecord.isOfSlot(record) && !slots.get((int) JournalRecord.slot(record))) {
                    final long slot = JournalRecord.slot(record);
                    slots.set((int) slot);
                    records.set(
                            (int) (from - journal.base() + i),
                            JournalRecord.kind(record) != JournalLayout.FREE || slot == slotCount - 1);
                }
            }
        }
        return Optional.of(records);
    }
}
