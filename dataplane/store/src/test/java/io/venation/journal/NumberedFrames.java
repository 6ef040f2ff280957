package io.venation.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.journal.internal.FrameEntry;
import io.venation.journal.internal.SegmentFormat;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.SiteState;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptChain;
import io.venation.seal.FrameVerifier;
import io.venation.seal.internal.FrameSealer;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.UUID;
import org.agrona.concurrent.SystemEpochClock;

/** Seals frames that contain their sequence, appends them to a journal, and checks a journal of such frames. */
public final class NumberedFrames {
    public static final int SEGMENT_FRAMES = 8;
    private static final int LIMIT = 64;

    public final FrameKernels kernels = Kernels.select();
    private final FrameSealer sealer = new FrameSealer(kernels, Suite.DEFAULT, true);
    private final FrameVerifier verifier = new FrameVerifier(kernels, Suite.DEFAULT);
    private final MemorySegment memory = Arena.ofAuto().allocate((long) LIMIT * SealedFrameLayout.LENGTH, 64);
    private final int[] lengths = new int[LIMIT];

    public static SegmentHeader header() {
        return new SegmentHeader(new UUID(1, 2), Suite.DEFAULT, SEGMENT_FRAMES, 0, SegmentHeader.NO_HEAD);
    }

    /** Creates a journal in a format. */
    public FrameJournal create(
            final Path directory,
            final SegmentHeader header,
            final SegmentFormat format,
            final boolean isCopy,
            final StoreFiles files)
            throws IOException {
        final SiteState state = new SiteState(header, isCopy);
        state.format = format == SegmentFormat.PACKED_BLOCKS ? SegmentFormat.PACKED_MESSAGES : format;
        return FrameJournal.create(directory, state, kernels, SystemEpochClock.INSTANCE, files);
    }

    public FrameJournal open(final Path directory, final boolean isCopy) throws IOException {
        return FrameJournal.open(directory, kernels, SystemEpochClock.INSTANCE, isCopy);
    }

    /** Returns the bytes of a full segment of these frames. */
    static long segmentLength(final SegmentFormat format) {
        final long frameLength =
                format == SegmentFormat.PADDED_BYTES ? SealedFrameLayout.LENGTH : FrameEntry.LENGTH + 16;
        return SegmentHeader.PAGE_LENGTH + SEGMENT_FRAMES * frameLength;
    }

    /** Seals frames, and returns their address. The seed distinguishes streams. */
    public long seal(final long first, final int count, final long seed) {
        for (int i = 0; i < count; i++) {
            final long payload =
                    memory.address() + (long) i * SealedFrameLayout.LENGTH + SealedFrameLayout.FRAME_OFFSET;
            OffHeap.putU64(payload, first + i);
            OffHeap.putU64(payload + 8, seed);
            lengths[i] = 16;
        }
        sealer.seal(memory.address(), SealedFrameLayout.LENGTH, count, first, lengths);
        return memory.address();
    }

    public long append(final FrameJournal journal, final int count) {
        return journal.append(seal(journal.next(), count, 0), SealedFrameLayout.LENGTH, count);
    }

    /** Verifies all frames of a journal and the head of its receipt chain. */
    void check(final Path directory, final long first, final long end) throws IOException {
        try (JournalControl control = JournalControl.open(directory);
                JournalReader reader = new JournalReader(directory, control, kernels)) {
            assertEquals(first, control.first());
            assertEquals(end, control.written());
            final ReceiptChain chain = new ReceiptChain(kernels);
            chain.reset(first, reader.chainHead(first));
            for (long next = first; next < end; ) {
                final int count = reader.read(next, end);
                assertEquals(
                        (1L << count) - 1,
                        verifier.verify(reader.address(), SealedFrameLayout.LENGTH, count, next, true),
                        "frames from " + next);
                assertEquals(next, OffHeap.getU64(reader.address() + SealedFrameLayout.FRAME_OFFSET));
                chain.append(reader.address() + SealedFrameLayout.RECEIPT_OFFSET, SealedFrameLayout.LENGTH, count);
                next += count;
            }
            final Digest head = Digest.read(chain.head(), 0);
            assertEquals(head, control.writtenPosition().chainHead());
            assertEquals(head, reader.chainHead(end));
        }
    }
}
