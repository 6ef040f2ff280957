package io.venation.store;

import io.venation.store.internal.Digests;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Restores the state of a store from its journal after a crash. Trusts the changes that were durable, and verifies the
 * frames of all later puts. The first damaged record or frame among these ends the journal.
 *
 * <p>One thread.
 */
final class JournalRecovery {
    private final Journal journal;
    private final RecoveredSlots slots;
    private final FrameChecker checker;
    private final StoreListener listener;
    /** The sequence before which all records are durable, according to other files. */
    private final long known;

    private final SlotStack putSequences = new SlotStack();
    private final SlotStack putSlots = new SlotStack();
    private StoreState state = new StoreState();
    private long durable;
    private long verifiedFrom;

    JournalRecovery(
            final Journal journal,
            final RecoveredSlots slots,
            final FrameChecker checker,
            final StoreListener listener,
            final long known) {
        this.journal = journal;
        this.slots = slots;
        this.checker = checker;
        this.listener = listener;
        this.known = known;
    }

    /**
     * Reads the journal.
     *
     * @return the end of the undamaged records, or ~ the sequence of a durable record that is lost.
     */
    long run() throws IOException {
        // Applying a record can restore the digest that a slot had earlier. If the journal turns out to be broken, the
        // segments are the only description of their frames, so the first pass changes nothing.
        long end = read(journal.limit(), false);
        if (end >= 0) {
            read(end, true);
            // without the records after a damaged put, earlier frames can be there again, and need the check too
            for (long damaged = firstDamagedPut(); damaged >= 0; damaged = firstDamagedPut()) {
                end = read(damaged, true);
            }
        }
        return end;
    }

    /** Returns the state at the end of the journal. */
    StoreState state() {
        return state;
    }

    /** Returns the sequence before which all records are durable. */
    long durable() {
        return Math.max(durable, known);
    }

    private long read(final long limit, final boolean isApplied) throws IOException {
        state = new StoreState();
        slots.reset();
        putSequences.clear();
        putSlots.clear();
        verifiedFrom = known;
        durable = journal.base();
        final JournalCursor cursor = new JournalCursor(journal, journal.base());
        long record = cursor.next(limit);
        while (record != JournalCursor.END && record != JournalCursor.DAMAGED) {
            if (isApplied) {
                apply(cursor.position(), record);
            }
            cursor.advance();
            record = cursor.next(limit);
        }
        if (isApplied && cursor.replacedCount() > 0) {
            listener.onRecovered(cursor.replacedCount() + " records of the journal are damaged; their copies are used");
        }
        return end(cursor, limit);
    }

    private long end(final JournalCursor cursor, final long limit) throws IOException {
        long end = cursor.position();
        if (end > known && end > journal.base() && cursor.checksum() == JournalCursor.NO_CHECKSUM) {
            end -= 2; // the copy of the last record is damaged, and neither is durable
        }
        journal.readTo(Long.MAX_VALUE);
        return end < known || end < limit && end < journal.laterMark(end) ? ~end : end;
    }

    private void apply(final long sequence, final long record) throws IOException {
        if (!state.apply(record)) {
            throw new StoreException(
                    journal.path(), "record " + sequence + " has the unknown kind " + JournalRecord.kind(record));
        }
        switch (JournalRecord.kind(record)) {
            case JournalLayout.PUT -> {
                final long slot = JournalRecord.slot(record);
                slots.put(slot, JournalRecord.receipt(record), state);
                if (sequence >= verifiedFrom) {
                    putSequences.push(sequence);
                    putSlots.push(slot);
                }
            }
            case JournalLayout.FREE -> slots.remove(JournalRecord.slot(record), state);
            case JournalLayout.QUARANTINE -> slots.quarantine(JournalRecord.slot(record), state);
            case JournalLayout.MARK -> {
                durable = JournalRecord.durablePosition(record);
                verifiedFrom = Math.max(verifiedFrom, durable);
            }
            default -> {
                // a change of the roots
            }
        }
    }

    /**
     * Verifies the frames that were put after the known durable sequence, in order. Returns the sequence of the first
     * damaged one, or −1.
     */
    private long firstDamagedPut() throws IOException {
        final Segments segments = slots.segments();
        final Map<Long, Long> lastPuts = new HashMap<>();
        for (int i = 0; i < putSlots.count(); i++) {
            lastPuts.put(putSlots.get(i), putSequences.get(i));
        }
        for (int from = 0, to; from < putSlots.count(); from = to) {
            to = from + 1;
            if (!isToVerify(from, lastPuts)) {
                continue;
            }
            final long first = putSlots.get(from);
            while (to < putSlots.count()
                    && to - from < FrameChecker.MAX_COUNT
                    && putSlots.get(to) == first + to - from
                    && segments.within(putSlots.get(to)) != 0
                    && isToVerify(to, lastPuts)) {
                to++;
            }
            final int read = checker.hash(segments.of(first), segments.within(first), to - from);
            for (int i = 0; i < to - from; i++) {
                if (i >= read || !Digests.same(checker.digest(i), segments.digest(first + i))) {
                    return putSequences.get(from + i);
                }
            }
        }
        return -1;
    }

    /** Returns whether the slot of a put was not changed later. */
    private boolean isToVerify(final int put, final Map<Long, Long> lastPuts) {
        final long sequence = putSequences.get(put);
        final long slot = putSlots.get(put);
        return sequence >= verifiedFrom && slots.isLive(slot) && lastPuts.get(slot) == sequence;
    }

    /** Writes the changes after the durable position again. If a force has failed, Linux treats their pages as written. */
    void rewrite(final long end) throws IOException {
        final Segments segments = slots.segments();
        final Set<Segment> touched = new HashSet<>();
        for (int i = 0; i < putSlots.count(); i++) {
            final long slot = putSlots.get(i);
            if (putSequences.get(i) >= verifiedFrom && slots.isLive(slot)) {
                if (touched.add(segments.of(slot))) {
                    segments.of(slot).rewriteTables();
                }
                segments.of(slot).rewriteFrame(segments.within(slot), segments.allowsHoles());
            }
        }
        journal.rewrite(durable(), end);
    }

    /**
     * Makes the next force include the verified frames, because a killed writer may have left them only in the page
     * cache.
     */
    void markPutsDirty() {
        final Segments segments = slots.segments();
        for (int i = 0; i < putSlots.count(); i++) {
            segments.of(putSlots.get(i)).markDirty();
        }
        segments.markDirectoryDirty();
    }
}
