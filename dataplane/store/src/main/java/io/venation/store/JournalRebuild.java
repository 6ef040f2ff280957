package io.venation.store;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.FrameKernels;
import io.venation.receipt.Digest;
import io.venation.receipt.ReceiptFlyweight;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.seal.RejectReason;
import io.venation.seal.internal.ReceiptRules;
import io.venation.store.internal.Digests;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Writes a new journal from the segments, after the old one was lost or damaged. Verifies every frame.
 *
 * <p>One thread.
 */
final class JournalRebuild {
    private final Path directory;
    private final FrameKernels kernels;
    private final Suite suite;
    private final FrameChecker checker;
    private final StoreListener listener;
    private final RecoveredSlots slots;
    private final Segments segments;
    private final StoreState state = new StoreState();

    JournalRebuild(
            final Path directory,
            final FrameKernels kernels,
            final Suite suite,
            final FrameChecker checker,
            final StoreListener listener,
            final RecoveredSlots slots) {
        this.directory = directory;
        this.kernels = kernels;
        this.suite = suite;
        this.checker = checker;
        this.listener = listener;
        this.slots = slots;
        segments = slots.segments();
    }

    /** Returns the state that the new journal describes. */
    StoreState state() {
        return state;
    }

    /**
     * Reads the roots from a journal that has lost records, starting with the checkpoint if there is one. Pins are
     * written twice in succession, so a pin is lost only if two neighbouring records are damaged.
     *
     * @param durable sequence before which all records were durable. The marks in the journal can show a later one.
     */
    void readRoots(final Journal damaged, final long durable, final Optional<Checkpoint> checkpoint)
            throws IOException {
        final long known = Math.max(durable, damaged.laterMark(damaged.base()));
        long sequence = damaged.base();
        if (checkpoint.isPresent()
                && checkpoint.get().journalGeneration() == damaged.header().number()) {
            state.roots.putAll(checkpoint.get().state().roots);
            state.mayLackRoots = checkpoint.get().state().mayLackRoots;
            sequence = checkpoint.get().sequence();
        }
        final long limit = damaged.limit();
        final long end = Math.min(known, limit); // a damaged control file may claim any number of records
        final JournalCursor cursor = new JournalCursor(damaged, sequence);
        for (long record; (record = cursor.next(limit)) != JournalCursor.END; ) {
            if (record != JournalCursor.DAMAGED) {
                state.applyRoot(record); // puts and frees are not needed: the segments contain the frames
                cursor.advance();
            } else if (cursor.position() < end) {
                state.mayLackRoots |= cursor.isAfterSkipped();
                cursor.skip();
            } else {
                break;
            }
        }
        state.mayLackRoots |= known - cursor.position() > (cursor.isAfterSkipped() ? 0 : 1);
    }

    /** Reports that the roots are unknown, because there is no journal. */
    void loseRoots() {
        state.mayLackRoots = true;
    }

    /**
     * Writes the new journal under a temporary name. {@link Journal#publish} completes it.
     *
     * @param header of the new journal.
     * @param index  an empty index, to which the frames are added.
     */
    Journal write(final StoreHeader header, final SlotIndex index) throws IOException {
        slots.reset();
        final Journal journal = Journal.create(directory, header);
        try {
            adoptAll(journal, index);
            state.appendRoots(journal);
            return journal;
        } catch (final Throwable e) {
            journal.discard();
            throw e;
        }
    }

    /**
     * Adopts every frame that matches its stored digest or its receipt, because one of the two may be damaged. Creates
     * a new receipt if the stored one does not match the frame.
     */
    private void adoptAll(final Journal journal, final SlotIndex index) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            final PutBatch batch = new PutBatch(kernels, suite, arena);
            for (long slot = 0; slot < segments.slotCount(); slot++) {
                if (!segments.isClear(slot)) {
                    adopt(slot, batch, journal, index);
                }
            }
        }
    }

    private void adopt(final long slot, final PutBatch batch, final Journal journal, final SlotIndex index)
            throws IOException {
        final long digest = checker.digest(0);
        final long stored = segments.receipt(slot);
        final long receiptDigest = stored + ReceiptLayout.DIGEST_OFFSET;
        final boolean isWhole = checker.hash(segments.of(slot), segments.within(slot), 1) == 1
                && (Digests.same(digest, segments.digest(slot)) || Digests.same(digest, receiptDigest));
        if (!isWhole) {
            if (OffHeap.getU16(stored + ReceiptLayout.MAGIC_OFFSET) == ReceiptLayout.MAGIC) {
                listener.onDamaged(Digest.read(receiptDigest), slot, false);
            }
        } else if (index.find(digest) == SlotIndex.ABSENT) {
            batch.seal(checker.frame(0), LatticeFrame.LENGTH, 1, digest, journal.end());
            final long receipt = isReceiptOf(batch.receipt(0), stored) ? stored : batch.receipt(0);
            journal.ensureRoom(1);
            journal.appendPut(slot, receipt);
            slots.put(slot, receipt, state);
            index.add(digest, slot);
            state.slotCount = slot + 1;
            state.bytesPut += LatticeFrame.LENGTH;
        }
    }

    /** Returns whether a stored receipt is valid and has the same hashes as a receipt that was just computed. */
    private boolean isReceiptOf(final long computed, final long stored) {
        return ReceiptRules.check(new ReceiptFlyweight().wrap(stored), suite.toByte(), ReceiptRules.ANY_SEQUENCE)
                        == RejectReason.NONE
                && OffHeap.isSame(
                        computed + ReceiptLayout.R96_DIGEST_OFFSET,
                        stored + ReceiptLayout.R96_DIGEST_OFFSET,
                        2 * ReceiptLayout.DIGEST_LENGTH);
    }
}
