package io.venation.journal;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.journal.internal.GapMarker;
import io.venation.journal.internal.LazyMemory;
import io.venation.journal.internal.SavedTail;
import io.venation.journal.internal.StreamContent;
import io.venation.message.internal.BlockLayout;
import io.venation.message.internal.MessageLayout;
import io.venation.message.internal.NoteLayout;
import io.venation.message.internal.StreamEnd;
import io.venation.seal.internal.FrameSealer;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongUnaryOperator;

/**
 * Writes the frames after a gap again. A {@link GapMarker} has another receipt than the lost frame, so the receipt chain changes from
 * there on. A rewind has moved the frames to a tail. This class appends the intact ones unchanged, and markers for the others. After an
 * interruption, the next writer continues it. One thread, which has the lock of the journal.
 */
final class GapRefill implements AutoCloseable {
    /** Appends the sealed frame at an address, and returns a negative code if it cannot. */
    private final LongUnaryOperator journal;

    private final JournalControl control;
    private final Path directory;
    private final Path tail;
    private final FrameKernels kernels;
    private final FrameSealer sealer;
    private final LazyMemory marker = new LazyMemory(SealedFrameLayout.STRIDE);

    GapRefill(
            final Path directory,
            final JournalControl control,
            final FrameKernels kernels,
            final LongUnaryOperator journal) {
        this.journal = journal;
        this.directory = directory;
        this.kernels = kernels;
        this.control = control;
        tail = SavedTail.path(directory, control.generation());
        sealer = new FrameSealer(kernels, control.header().suite(), true);
    }

    void run() throws IOException {
        final long end = control.state().refillEnd;
        try (JournalReader saved = new JournalReader(tail, control, kernels)) {
            while (control.written() < end) {
                long intact = control.written();
                while (intact < end && !saved.readIntact(intact)) {
                    intact++;
                }
                if (intact > control.written()) {
                    appendMarkers(intact, intact < end ? saved.address() + SealedFrameLayout.FRAME_OFFSET : 0);
                }
                if (intact < end) {
                    append(saved.address());
                }
            }
        }
    }

    /** Ends the refill, after its frames have become durable. */
    void finish(final StoreFiles files) throws IOException {
        control.keeper.update(
                state -> {
                    state.refillEnd = 0;
                    state.end = control.file.get(control.hints.durable);
                },
                files);
        SavedTail.delete(tail);
    }

    /** Appends markers up to a sequence. Without a next frame, they skip each number that the lost frames could hold. */
    private void appendMarkers(final long end, final long nextFrame) throws IOException {
        final long payload = marker.address() + SealedFrameLayout.FRAME_OFFSET;
        final boolean hasMessages = control.content() == StreamContent.MESSAGES;
        final StreamEnd last = hasMessages ? lastEnd() : StreamEnd.empty(0);
        final long number = nextFrame == 0
                ? last.number()
                        + (end - last.sequence())
                                * (control.hasBlocks() ? BlockLayout.COUNT_LIMIT : MessageLayout.COUNT_LIMIT)
                : MessageLayout.firstNumber(nextFrame);
        while (control.written() < end) {
            int length = LatticeFrame.LENGTH;
            if (hasMessages) {
                MessageLayout.writeUnfinished(
                        payload, new StreamEnd(end, number, last.position(), last.timeMs()), nextFrame);
                if (control.written() == end - 1) { // a lost frame can have been a note
                    length = NoteLayout.writePossible(payload, "`venation link gap` has given up damaged frames");
                }
            } else {
                length = GapMarker.writeText(payload, control.header().streamId(), control.written());
            }
            sealer.seal(marker.address(), SealedFrameLayout.STRIDE, 1, control.written(), new int[] {length});
            append(marker.address());
        }
    }

    private StreamEnd lastEnd() throws IOException {
        try (JournalReader reader = new JournalReader(directory, control, kernels)) {
            for (long sequence = control.written() - 1; sequence >= control.first(); sequence--) {
                if (reader.readIntact(sequence)) {
                    return StreamEnd.after(reader.address() + SealedFrameLayout.FRAME_OFFSET, sequence);
                }
            }
        }
        return StreamEnd.empty(0);
    }

    private void append(final long address) throws StoreException {
        if (journal.applyAsLong(address) < 0) {
            throw new StoreException(
                    directory,
                    "the disk is full or fails while the frames after a gap are written again. Then continue: venation link verify "
                            + directory);
        }
    }

    @Override
    public void close() {
        marker.free();
    }
}
