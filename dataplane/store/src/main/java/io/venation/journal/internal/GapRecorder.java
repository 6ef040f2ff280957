package io.venation.journal.internal;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.agrona.concurrent.EpochClock;

/**
 * Gives up the damaged and missing frames of an original. For each such segment, it first adds them to the {@link RecordedGaps}, and then
 * replaces the file by one that has a header, and an entry for each frame. After an interruption, the rest still counts as damage.
 *
 * <p>One thread, which has the lock of the journal and no open segment.
 */
public final class GapRecorder implements AutoCloseable {
    private static final long NONE = JournalControl.NOT_DAMAGED;

    private final Path directory;
    private final JournalControl control;
    private final EpochClock clock;
    private final JournalCheck check;
    private final JournalReader reader;
    private final LazyMemory frame = new LazyMemory(SealedFrameLayout.LENGTH);

    public GapRecorder(
            final Path directory, final JournalControl control, final FrameKernels kernels, final EpochClock clock) {
        this.clock = clock;
        this.directory = directory;
        this.control = control;
        check = new JournalCheck(directory, control, kernels);
        reader = check.reader;
    }

    /** Handles the segment of a frame, and all later ones. */
    public void run(final long from) throws IOException {
        final ChainPosition end = control.file.get(control.hints.durable);
        control.update(state -> state.gaps = state.gaps.until(end));
        for (long first = control.header().segmentOf(from);
                first < end.sequence();
                first += control.header().segmentFrames()) {
            if (check.findDamage(first) != NONE) {
                giveUp(first);
            }
        }
        control.damaged(NONE);
        control.set(Gauge.DAMAGED_SEGMENTS, 0);
    }

    private void giveUp(final long first) throws IOException {
        final List<Long> lost = new ArrayList<>();
        for (long next = check.nextDamaged(first);
                next != NONE;
                next = check.nextDamaged(next + 1, reader.segmentEnd(first))) {
            lost.add(next);
        }
        final Digest known =
                first == control.header().firstSequence() ? control.header().chainHead() : reader.chainHead(first);
        final ChainPosition start = new ChainPosition(first, Objects.requireNonNullElse(known, SegmentHeader.NO_HEAD));
        final ChainPosition recorded = check.after(first, false);
        final boolean keepsReceipts =
                recorded.chainHead().equals(reader.chainHead(start, recorded.sequence())) && haveReceipts(lost);
        record(
                lost,
                keepsReceipts ? null : recorded,
                !keepsReceipts && (known == null || lost.isEmpty()) ? first : NONE);
        if (!keepsReceipts) { // they cover the former receipts, so the sites must sign again
            Files.deleteIfExists(SegmentFiles.headsPath(directory, first));
        }
        rewrite(start, lost, keepsReceipts);
    }

    /** A recovery can have computed the recorded head from erased receipts, which no site would accept. */
    private boolean haveReceipts(final List<Long> lost) throws IOException {
        for (final long sequence : lost) {
            if (control.state().gaps.bridges(sequence, sequence + 1)
                    || reader.readReceipts(sequence, sequence + 1) != 1
                    || OffHeap.isZero(reader.receipts() + ReceiptLayout.DIGEST_OFFSET, ReceiptLayout.DIGEST_LENGTH)) {
                return false;
            }
        }
        return true;
    }

    /** @param broken the position from which on the chain is wrong even without the lost frames, or {@link #NONE}. */
    private void record(final List<Long> lost, final ChainPosition bridge, final long broken) throws IOException {
        final long epoch = control.state().epoch().number();
        RecordedGaps gaps = control.state().gaps;
        if (broken != NONE) {
            gaps = gaps.with(new RecordedGaps.Gap(epoch, broken, broken, bridge), control.first());
        }
        for (final long sequence : lost) {
            gaps = gaps.with(new RecordedGaps.Gap(epoch, sequence, sequence + 1, bridge), control.first());
        }
        if (gaps.gaps().size() > RecordedGaps.LIMIT) {
            throw new StoreException(
                    directory,
                    "cannot have more than " + RecordedGaps.LIMIT
                            + " gaps. Let the retention delete the oldest ones, or write the intact messages to a new stream");
        }
        final RecordedGaps all = gaps;
        control.update(state -> state.gaps = all);
    }

    private void rewrite(final ChainPosition start, final List<Long> lost, final boolean keepsReceipts)
            throws IOException {
        final long end = reader.segmentEnd(start.sequence());
        try (SegmentDraft draft = SegmentDraft.begin(
                directory,
                control.file,
                control.header().at(start.sequence(), start.chainHead()),
                new UUID(clock.time(), start.sequence()))) {
            for (final long sequence : lost) {
                OffHeap.zero(frame.address(), SealedFrameLayout.FRAME_OFFSET);
                OffHeap.zero(frame.address() + SealedFrameLayout.FRAME_OFFSET, LatticeFrame.LENGTH);
                if (keepsReceipts && reader.readReceipts(sequence, sequence + 1) == 1) {
                    OffHeap.copy(
                            reader.receipts(),
                            frame.address() + SealedFrameLayout.RECEIPT_OFFSET,
                            ReceiptLayout.LENGTH);
                }
                draft.copyUntil(sequence, _ -> {});
                draft.put(sequence, frame.address());
            }
            draft.copyUntil(end, _ -> {});
            draft.complete(end, end, StoreFiles.PLAIN);
            draft.file.publish(directory, StoreFiles.PLAIN);
        } finally {
            control.hints.onFilesReplaced();
        }
    }

    @Override
    public void close() {
        check.close();
        frame.free();
    }
}
