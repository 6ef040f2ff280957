package io.venation.journal;

import io.venation.frame.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.receipt.Digest;
import io.venation.receipt.ReceiptChain;
import io.venation.receipt.ReceiptIds;
import io.venation.receipt.ReceiptLayout;
import io.venation.store.StoreFiles;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.agrona.CloseHelper;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Reads sealed frames from a journal, while another process may write to it. It does not verify them.
 *
 * <p>The reader needs no lock. If the writer deletes old segments, the reader keeps its open segment, and {@link #read}
 * then returns {@link #NOT_KEPT}. One thread. Allocates nothing between segments.
 */
public final class JournalReader implements AutoCloseable {
    /** The largest number of frames in one call of {@link #read}. */
    public static final int BATCH_LIMIT = 16;
    /** The journal does not have the frame: {@link #nextKept} returns where it continues. */
    public static final int NOT_KEPT = -1;

    private static final long NO_SEGMENT = -1;

    private final Path directory;
    private final JournalControl control;
    private final SegmentHeader header;
    private final Arena arena = Arena.ofShared();
    private final MemorySegment frames = arena.allocate((long) BATCH_LIMIT * SealedFrameLayout.LENGTH, 64);
    private final ByteBuffer frameBytes = frames.asByteBuffer();
    private final MemorySegment receipts = arena.allocate((long) ReceiptIds.MAX_COUNT * ReceiptLayout.LENGTH, 64);
    private final ByteBuffer receiptBytes = receipts.asByteBuffer();
    private final ReceiptChain chain;

    /** By sequence: receipts that replace those in the files, until a {@link JournalRepair} has proven them. */
    private final Long2ObjectHashMap<byte[]> unproven;

    private FileChannel channel;
    private long segment = NO_SEGMENT;
    /** Whether {@link #chain} contains the head before the frame {@code chain.length()}. */
    private boolean hasChain;

    /**
     * Opens a journal.
     *
     * @param directory of the journal.
     * @param control   its control file, which the caller closes after this reader.
     * @param kernels   of the calling thread.
     */
    public JournalReader(final Path directory, final JournalControl control, final FrameKernels kernels) {
        this(directory, control, kernels, new UnprovenReceipts());
    }

    JournalReader(
            final Path directory,
            final JournalControl control,
            final FrameKernels kernels,
            final UnprovenReceipts repair) {
        unproven = repair.receipts;
        this.directory = directory;
        this.control = control;
        header = control.header();
        chain = new ReceiptChain(kernels);
    }

    /**
     * Copies adjacent frames into the memory of this reader.
     *
     * @param sequence of the first frame, ≥ 0.
     * @param end      sequence after the last wanted frame, up to {@link JournalControl#written()}.
     * @return the number of frames, at most {@link #BATCH_LIMIT}; 0 if {@code sequence} is not below {@code end}; or
     *     {@link #NOT_KEPT}.
     * @throws IOException if the disk fails.
     */
    public int read(final long sequence, final long end) throws IOException {
        if (sequence >= end) {
            return 0;
        }
        if (!open(header.segmentOf(sequence))) {
            return NOT_KEPT;
        }
        final int limit = (int) Math.min(BATCH_LIMIT, Math.min(end, segment + header.segmentFrames()) - sequence);
        final int length = StoreFiles.read(
                channel,
                frameBytes.clear().limit(limit * SealedFrameLayout.LENGTH),
                SegmentFiles.offset(sequence - segment));
        substitute(frameBytes, SealedFrameLayout.RECEIPT_OFFSET, SealedFrameLayout.LENGTH, sequence, limit);
        return length < SealedFrameLayout.LENGTH ? NOT_KEPT : length / SealedFrameLayout.LENGTH;
    }

    /** Puts the {@link #unproven} receipts of adjacent frames into a buffer. */
    private void substitute(
            final ByteBuffer to, final int offset, final int stride, final long sequence, final int count) {
        for (int i = 0; i < count && !unproven.isEmpty(); i++) {
            final byte[] receipt = unproven.get(sequence + i);
            if (receipt != null) {
                to.put(offset + i * stride, receipt);
            }
        }
    }

    /**
     * Reads the digest in the receipt of a frame.
     *
     * @param sequence of the frame.
     * @return absolute address of the digest, valid until the next call; 0 if the frame is not kept.
     * @throws IOException if the disk fails.
     */
    public long digest(final long sequence) throws IOException {
        if (sequence >= control.written() || !open(header.segmentOf(sequence))) {
            return 0;
        }
        final int length = StoreFiles.read(
                channel,
                receiptBytes.clear().limit(ReceiptLayout.DIGEST_LENGTH),
                SegmentFiles.offset(sequence - segment)
                        + SealedFrameLayout.RECEIPT_OFFSET
                        + ReceiptLayout.DIGEST_OFFSET);
        return length < ReceiptLayout.DIGEST_LENGTH ? 0 : receipts.address();
    }

    /**
     * Returns the address of the frames that {@link #read} has copied.
     *
     * @return absolute address of the first sealed frame; the others follow without gaps.
     */
    public long address() {
        return frames.address();
    }

    /**
     * Finds the next kept frame after missing ones.
     *
     * @param sequence of a frame that is not kept.
     * @return the first sequence of the next segment, or {@link JournalControl#written()} if there is none.
     * @throws IOException if the directory cannot be read.
     */
    public long nextKept(final long sequence) throws IOException {
        final long written = control.written();
        for (final long first : SegmentFiles.list(directory)) {
            if (first > sequence) {
                return Math.min(first, Math.max(written, sequence));
            }
        }
        return Math.max(written, sequence);
    }

    /**
     * Returns whether the journal has the file of a segment.
     *
     * @param firstSequence of the segment.
     * @return false if the segment was left out, deleted or lost.
     */
    public boolean hasSegment(final long firstSequence) {
        return Files.exists(SegmentFiles.path(directory, firstSequence));
    }

    /**
     * Finds the next frames that the journal has never received.
     *
     * @param sequence of a frame.
     * @return the gap that contains the frame, or else the first one after it; null if there is none.
     * @throws IOException if the disk fails.
     */
    public JournalGap nextGap(final long sequence) throws IOException {
        for (final JournalGap gap : JournalGap.list(directory)) {
            if (gap.end() > sequence) {
                return gap;
            }
        }
        return null;
    }

    /**
     * Returns whether the journal has never received a frame.
     *
     * @param sequence of the frame.
     * @return true if it is in a gap; false if it is kept, deleted or damaged.
     * @throws IOException if the disk fails.
     */
    public boolean isInGap(final long sequence) throws IOException {
        final JournalGap gap = nextGap(sequence);
        return gap != null && gap.contains(sequence);
    }

    /**
     * Returns the end of the durable frames in a segment.
     *
     * @param sequence of a frame of the segment.
     * @return the sequence after the last frame.
     * @throws IOException if the disk fails.
     */
    public long segmentEnd(final long sequence) throws IOException {
        final long first = header.segmentOf(sequence);
        final long end = Math.min(first + header.segmentFrames(), control.durable());
        final JournalGap gap = nextGap(first);
        return gap == null ? end : Math.min(end, gap.first());
    }

    private boolean open(final long firstSequence) throws IOException {
        if (segment == firstSequence) {
            return true;
        }
        closeSegment();
        try {
            channel = StoreFiles.open(SegmentFiles.path(directory, firstSequence), StandardOpenOption.READ);
        } catch (final NoSuchFileException e) {
            return false;
        }
        segment = firstSequence;
        return true;
    }

    /** Reads everything again, because a repair has changed or replaced files. */
    void reopen() {
        closeSegment();
        hasChain = false;
    }

    private void closeSegment() {
        CloseHelper.quietClose(channel);
        channel = null;
        segment = NO_SEGMENT;
    }

    /**
     * Returns the head of the receipt chain before a frame.
     *
     * @param sequence of the frame, up to {@link JournalControl#written()}.
     * @return the head, or null if the frames before it are not kept.
     * @throws IOException if the disk fails.
     */
    public Digest chainHead(final long sequence) throws IOException {
        final byte[] head = new byte[ReceiptLayout.DIGEST_LENGTH];
        return chainHead(sequence, head) ? Digest.read(head, 0) : null;
    }

    /**
     * Copies the head of the receipt chain before a frame. If the calls have ascending sequences, each receipt is read
     * once, and nothing is allocated between segments.
     *
     * @param sequence of the frame, up to {@link JournalControl#written()}.
     * @param head     receives 32 bytes.
     * @return false if the frames before it are not kept.
     * @throws IOException if the disk fails.
     */
    public boolean chainHead(final long sequence, final byte[] head) throws IOException {
        if (sequence == 0) {
            SegmentHeader.NO_HEAD.write(head, 0);
            return true;
        }
        final boolean isNear = sequence >= chain.length() && sequence - chain.length() <= header.segmentFrames();
        if (!hasChain || !isNear || !advance(sequence)) {
            hasChain =
                    (begin(header.segmentOf(sequence)) || begin(header.segmentOf(sequence - 1))) && advance(sequence);
        }
        if (hasChain) {
            chain.head(head, 0);
        }
        return hasChain;
    }

    /**
     * Computes the chain head before a frame from the receipts since the start of a segment. Returns null if one of them is
     * missing.
     */
    Digest chainHead(final long firstSequence, final long sequence) throws IOException {
        hasChain = begin(firstSequence) && advance(sequence);
        return hasChain ? Digest.read(chain.head(), 0) : null;
    }

    /**
     * Reads the header of a segment.
     *
     * @param firstSequence of the segment.
     * @return the header, or null if it is missing or damaged.
     * @throws IOException if the disk fails.
     */
    public SegmentHeader segmentHeader(final long firstSequence) throws IOException {
        return open(firstSequence) ? SegmentHeader.read(SegmentFiles.path(directory, firstSequence), channel) : null;
    }

    private boolean advance(final long sequence) throws IOException {
        while (chain.length() < sequence) {
            if (!append(sequence)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Starts the chain at the header of a segment, or at an earlier one if that header is damaged. Returns false if a segment
     * is missing.
     */
    private boolean begin(final long firstSequence) throws IOException {
        long first = firstSequence;
        while (first >= 0 && open(first)) {
            final SegmentHeader start = first == header.firstSequence()
                    ? header
                    : SegmentHeader.read(SegmentFiles.path(directory, first), channel);
            if (start != null && start.firstSequence() == first) {
                chain.reset(first, start.chainHead());
                return true;
            }
            first -= header.segmentFrames();
        }
        return false;
    }

    private boolean append(final long end) throws IOException {
        final int count = readReceipts(chain.length(), end);
        if (count == NOT_KEPT) {
            return false;
        }
        chain.append(receipts.address(), ReceiptLayout.LENGTH, count);
        return true;
    }

    /**
     * Copies the receipts of adjacent frames into the memory of this reader.
     *
     * @param sequence of the first frame, ≥ 0.
     * @param end      sequence after the last wanted frame, up to {@link JournalControl#written()}.
     * @return the number of receipts, at most {@link ReceiptIds#MAX_COUNT}; or {@link #NOT_KEPT} if one is missing.
     * @throws IOException if the disk fails.
     */
    public int readReceipts(final long sequence, final long end) throws IOException {
        if (!open(header.segmentOf(sequence))) {
            return NOT_KEPT;
        }
        final int count =
                (int) Math.min(ReceiptIds.MAX_COUNT, Math.min(end, segment + header.segmentFrames()) - sequence);
        for (int i = 0; i < count; i++) {
            final int length = StoreFiles.read(
                    channel,
                    receiptBytes.limit((i + 1) * ReceiptLayout.LENGTH).position(i * ReceiptLayout.LENGTH),
                    SegmentFiles.offset(sequence + i - segment) + SealedFrameLayout.RECEIPT_OFFSET);
            if (length < ReceiptLayout.LENGTH) {
                return NOT_KEPT;
            }
        }
        substitute(receiptBytes, 0, ReceiptLayout.LENGTH, sequence, count);
        return count;
    }

    /**
     * Returns the address of the receipts that {@link #readReceipts} has copied.
     *
     * @return absolute address of the first receipt; the others follow without gaps.
     */
    public long receipts() {
        return receipts.address();
    }

    /** Closes the files. */
    @Override
    public void close() {
        closeSegment();
        arena.close();
    }
}
