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
import io.venation.store.internal.DigestVerifier;
import io.venation.store.internal.Digests;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.util.function.Consumer;

/**
 * Quarantines damaged frames, and stores them again if a source has them.
 *
 * <p>One thread, that of the store.
 */
final class FrameRepair {
    private final Suite suite;
    private final DigestVerifier verifier;
    private final Segments segments;
    private final StoreJournalWriter journal;
    private final FrameTable table;
    private final FrameWriter writer;
    private final FrameRemoval removal;
    private final StoreListener listener;
    private final StoreGate gate;
    private final ReceiptFlyweight receipt = new ReceiptFlyweight();
    private final long frame;
    private final long digest;
    private final long restoredReceipt;
    private FrameSource source = digest -> FrameSource.NOT_FOUND;

    FrameRepair(
            final FrameKernels kernels,
            final Suite suite,
            final Segments segments,
            final StoreJournalWriter journal,
            final FrameTable table,
            final FrameWriter writer,
            final FrameRemoval removal,
            final StoreListener listener,
            final StoreGate gate,
            final Arena arena) {
        this.suite = suite;
        verifier = new DigestVerifier(kernels, suite.digestAlgorithm());
        this.segments = segments;
        this.journal = journal;
        this.table = table;
        this.writer = writer;
        this.removal = removal;
        this.listener = listener;
        this.gate = gate;
        frame = arena.allocate(LatticeFrame.LENGTH, 64).address();
        restoredReceipt = arena.allocate(ReceiptLayout.LENGTH, Long.BYTES).address();
        digest = arena.allocate(Digests.LENGTH, Long.BYTES).address();
    }

    /** Sets the source of undamaged frames. */
    void from(final FrameSource frames) {
        source = frames;
    }

    /**
     * Quarantines the damaged frame in a slot and stores it again in another one.
     *
     * @return the new frame's address, or {@link FrameSource#NOT_FOUND} if the source does not have it.
     */
    long repair(final long slot) {
        Digests.copy(segments.digest(slot), digest);
        removal.quarantine(slot);
        final long found = source.get(digest);
        if (found != FrameSource.NOT_FOUND) {
            OffHeap.copyMapped(found, frame, LatticeFrame.LENGTH); // the source may be a mapped file
            if (verifier.verify(frame, digest)) {
                writer.put(frame, LatticeFrame.LENGTH, 1, digest, 0, false);
                report(Digest.read(digest), slot, true);
                return segments.frame(table.find(digest));
            }
        }
        report(Digest.read(digest), slot, false);
        return FrameSource.NOT_FOUND;
    }

    /** Checks up to 64 slots of one segment. Returns the next slot to check. */
    long scrub(final FrameChecker checker, final long from, final long slotCount, final Scrub scrub)
            throws IOException {
        final int count = stepCount(from, slotCount);
        final int read = checker.hash(segments.of(from), segments.within(from), count);
        for (int i = 0; i < count; i++) {
            final long slot = from + i;
            if (!segments.isClear(slot)) {
                scrub.checked(i < read ? check(slot, checker.digest(i)) : lose(slot));
            }
        }
        return from + count;
    }

    /** Lists the frames that {@link #scrub} would check. Returns the next slot to check. */
    long skip(final long from, final long slotCount, final Consumer<Digest> frames) {
        final long to = from + stepCount(from, slotCount);
        for (long slot = from; slot < to; slot++) {
            if (!segments.isClear(slot)) {
                frames.accept(Digest.read(segments.digest(slot)));
            }
        }
        return to;
    }

    private int stepCount(final long from, final long slotCount) {
        return (int) Math.min(Math.min(FrameChecker.MAX_COUNT, segments.left(from)), slotCount - from);
    }

    /**
     * Compares a computed digest with the stored digest and the receipt. If one of the three differs, that one is
     * damaged.
     */
    private Scrub.Finding check(final long slot, final long computed) throws IOException {
        final long stored = segments.digest(slot);
        final long storedReceipt = segments.receipt(slot);
        final boolean isDigestWhole = Digests.same(computed, stored);
        final boolean isReceiptDigestWhole = Digests.same(computed, storedReceipt + ReceiptLayout.DIGEST_OFFSET);
        final boolean isReceiptWhole = isReceiptDigestWhole
                && ReceiptRules.check(receipt.wrap(storedReceipt), suite.toByte(), ReceiptRules.ANY_SEQUENCE)
                        == RejectReason.NONE;
        if (isDigestWhole && isReceiptWhole) {
            return Scrub.Finding.WHOLE;
        }
        if (!isDigestWhole && !isReceiptDigestWhole) {
            return lose(slot);
        }
        OffHeap.copy(storedReceipt, restoredReceipt, ReceiptLayout.LENGTH);
        final boolean hasReceipt = isReceiptWhole || journal.readReceipt(slot, computed, restoredReceipt);
        segments.of(slot).describe(segments.within(slot), computed, restoredReceipt);
        if (!hasReceipt) {
            return lose(slot);
        }
        report(Digest.read(stored), slot, true);
        return Scrub.Finding.REPAIRED;
    }

    private Scrub.Finding lose(final long slot) {
        return repair(slot) == FrameSource.NOT_FOUND ? Scrub.Finding.LOST : Scrub.Finding.REPAIRED;
    }

    private void report(final Digest damaged, final long slot, final boolean isRepaired) {
        listener.onDamaged(damaged, slot, isRepaired);
        gate.requireOpen(); // if a callback has closed the store, the call must return no address
    }
}
