package io.venation.store;

import io.venation.frame.LatticeFrame;
import io.venation.receipt.Digest;
import io.venation.store.internal.Digests;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The state of a store except frames and index. It is computed from the journal and saved in the checkpoint. Only the
 * writer's thread uses it.
 */
final class StoreState {
    final Map<Digest, Long> roots = new LinkedHashMap<>();
    final SlotStack free = new SlotStack();
    long slotCount;
    long frameCount;
    long payloadBytes;
    long bytesPut;
    long quarantinedCount;
    boolean mayLackRoots;

    /**
     * Applies a record of the journal to the roots, the number of slots, the bytes put and the quarantined frames.
     * Returns false if the kind of the record is unknown.
     */
    boolean apply(final long record) {
        switch (JournalRecord.kind(record)) {
            case JournalLayout.PUT -> {
                useSlot(record);
                bytesPut += LatticeFrame.LENGTH;
            }
            case JournalLayout.FREE -> useSlot(record);
            case JournalLayout.QUARANTINE -> {
                useSlot(record);
                quarantinedCount++;
            }
            case JournalLayout.MARK -> bytesPut = Math.max(bytesPut, JournalRecord.bytesPut(record));
            default -> {
                return applyRoot(record);
            }
        }
        return true;
    }

    private void useSlot(final long record) {
        slotCount = Math.max(slotCount, JournalRecord.slot(record) + 1);
    }

    /** Applies a record about roots. Returns false if the record is about something else. */
    boolean applyRoot(final long record) {
        switch (JournalRecord.kind(record)) {
            case JournalLayout.PIN -> pin(Digest.read(JournalRecord.digest(record)));
            case JournalLayout.UNPIN -> unpin(Digest.read(JournalRecord.digest(record)));
            case JournalLayout.ROOTS_UNKNOWN -> mayLackRoots = true;
            case JournalLayout.ROOTS_KNOWN -> mayLackRoots = false;
            default -> {
                return false;
            }
        }
        return true;
    }

    void pin(final Digest root) {
        roots.merge(root, 1L, Long::sum);
    }

    /** Removes one pin. Returns false if there was none. */
    boolean unpin(final Digest root) {
        final Long pins = roots.get(root);
        if (pins == null) {
            return false;
        }
        if (pins == 1) {
            roots.remove(root);
        } else {
            roots.put(root, pins - 1);
        }
        return true;
    }

    void added(final long payloadLength) {
        frameCount++;
        payloadBytes += payloadLength;
    }

    void removed(final long payloadLength) {
        frameCount--;
        payloadBytes -= payloadLength;
    }

    /** Appends the roots to a new journal. */
    void appendRoots(final Journal journal) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            final long digest = arena.allocate(Digests.LENGTH, Long.BYTES).address();
            for (final Map.Entry<Digest, Long> root : roots.entrySet()) {
                root.getKey().write(digest);
                for (long pin = 0; pin < root.getValue(); pin++) {
                    journal.ensureRoom(2);
                    journal.appendDigest(JournalLayout.PIN, 0, digest);
                }
            }
        }
        if (mayLackRoots) {
            journal.ensureRoom(2);
            journal.appendPlain(JournalLayout.ROOTS_UNKNOWN, 0, 0);
        }
    }

    StoreStatistics statistics(final long segmentBytes, final int retiredCount, final long indexBytes) {
        return new StoreStatistics(
                frameCount,
                frameCount * LatticeFrame.LENGTH,
                payloadBytes,
                bytesPut,
                roots.size(),
                quarantinedCount,
                free.count() + retiredCount,
                segmentBytes,
                indexBytes);
    }
}
