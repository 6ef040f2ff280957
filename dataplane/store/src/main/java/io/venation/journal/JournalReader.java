package io.venation.journal;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.JournalChain;
import io.venation.journal.internal.JournalSegment;
import io.venation.journal.internal.JournalView;
import io.venation.journal.internal.LazyMemory;
import io.venation.journal.internal.MemoryRanges;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.Segments;
import io.venation.journal.internal.control.ControlMap;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptIds;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.seal.FrameVerifier;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.agrona.CloseHelper;

/**
 * Reads sealed frames from a journal, while another process may write to it. Only {@link #readIntact} verifies them.
 *
 * <p>The reader needs no lock of the journal. If its open segment is deleted, it keeps that file until it has paused for one to two
 * seconds. {@link #read} then returns {@link #NOT_KEPT}. One thread. Allocates nothing between segments.
 */
public final class JournalReader implements AutoCloseable {
    /** The largest number of frames in one call of {@link #read}. */
    public static final int BATCH_LIMIT = MemoryRanges.LIMIT;
    /** The journal does not have the frame: {@link #nextKept} returns where it continues. */
    public static final int NOT_KEPT = -1;

    private final Path directory;
    private final JournalView control;
    private final SegmentHeader header;
    private final LazyMemory frames = new LazyMemory(BATCH_LIMIT * SealedFrameLayout.LENGTH);
    private final LazyMemory receipts = new LazyMemory(ReceiptIds.MAX_COUNT * ReceiptLayout.LENGTH);
    private final JournalChain chain;
    private final FrameVerifier verifier;
    private final Runnable releaser = this::releaseDeleted;

    /** The open segment, or null. Guarded by the monitor, because {@link DeletedSegments} can close it. */
    private JournalSegment segment;
    /** Whether the reader has needed a segment since the last {@link #releaseDeleted}. */
    private boolean isInUse;
    /** Whether {@link DeletedSegments} knows this reader. */
    private boolean isWatched;
    /** The value of {@link ControlMap#fileChanges} for which the segment and the chain are valid. */
    private long fileChanges;
    /** Whether {@link #chain} contains the head before the frame {@code chain.length()}. */
    private boolean hasChain;

    /**
     * Opens a journal.
     *
     * @param directory of the journal.
     * @param control   its control file, which the caller closes after this reader.
     * @param kernels   of the calling thread.
     */
    public JournalReader(final Path directory, final JournalView control, final FrameKernels kernels) {
        this.directory = directory;
        this.control = control;
        header = control.header();
        chain = new JournalChain(kernels, control::state);
        verifier = new FrameVerifier(kernels, header.suite());
    }

    /**
     * Copies adjacent frames into the memory of this reader.
     *
     * @param sequence of the first frame, ≥ 0.
     * @param end      sequence after the last wanted frame, up to {@link JournalView#written()}.
     * @return the number of frames, at most {@link #BATCH_LIMIT}; 0 if {@code sequence} is not below {@code end}; or
     *     {@link #NOT_KEPT}.
     * @throws IOException if the disk fails.
     */
    public synchronized int read(final long sequence, final long end) throws IOException {
        return sequence >= end ? 0 : read(sequence, end, frames.address(), SealedFrameLayout.LENGTH);
    }

    /**
     * Copies adjacent frames into the memory of the caller.
     *
     * @param sequence of the first frame, ≥ 0.
     * @param end      sequence after the last wanted frame, up to {@link JournalView#written()}.
     * @param address  for the first sealed frame. The memory must have room for the wanted frames, or for {@link #BATCH_LIMIT}.
     * @param stride   bytes from one frame to the next, ≥ {@link SealedFrameLayout#LENGTH}.
     * @return as {@link #read(long, long)} does.
     * @throws IOException if the disk fails.
     */
    public synchronized int read(final long sequence, final long end, final long address, final long stride)
            throws IOException {
        if (sequence >= end) {
            return 0;
        }
        if (!open(header.segmentOf(sequence))) {
            return NOT_KEPT;
        }
        final int count = segment.read(sequence, storedCount(sequence, end, BATCH_LIMIT), address, stride);
        return count == 0 ? NOT_KEPT : count;
    }

    /**
     * Reads one frame to {@link #address()}, and verifies it.
     *
     * @param sequence of the frame.
     * @return false if the frame is missing or damaged, or a gap has given its payload up.
     * @throws IOException if a file cannot be read.
     */
    public synchronized boolean readIntact(final long sequence) throws IOException {
        return read(sequence, sequence + 1) == 1
                && verifier.verify(address(), SealedFrameLayout.LENGTH, 1, sequence, true) == 1;
    }

    /** Returns the first missing or damaged frame of a range, or a sequence ≥ {@code end} if there is none. A recorded gap is no damage. */
    public long validEnd(final long from, final long end) throws IOException {
        long next = from;
        for (int count = read(next, end); count > 0; count = read(next, end)) {
            final long good = verifier.verify(address(), SealedFrameLayout.LENGTH, count, next, true);
            final int goodCount = Long.numberOfTrailingZeros(
                    ~control.state().gaps.admit(good, address(), SealedFrameLayout.LENGTH, count, next));
            next += goodCount;
            if (goodCount < count) {
                break;
            }
        }
        return next;
    }

    /** Returns how many adjacent frames to read from the open segment. */
    private int storedCount(final long sequence, final long end, final int limit) {
        return Math.clamp(Math.min(end, segment.limit) - sequence, 0, limit);
    }

    /**
     * Reads the digest in the receipt of a frame.
     *
     * @param sequence of the frame.
     * @return absolute address of the digest, valid until the next call; 0 if the frame is not kept.
     * @throws IOException if the disk fails.
     */
    public synchronized long digest(final long sequence) throws IOException {
        return sequence < control.written() && readReceipts(sequence, sequence + 1) == 1
                ? receipts.address() + ReceiptLayout.DIGEST_OFFSET
                : 0;
    }

    /**
     * Returns the address of the frames that {@link #read} has copied. It stays the same until {@link #trim}.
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
     * @return the first sequence of the next segment, or {@link JournalView#written()} if there is none.
     * @throws IOException if the directory cannot be read.
     */
    public long nextKept(final long sequence) throws IOException {
        final long written = control.written();
        long next = Math.max(written, sequence);
        // In this order, a segment is found even if the writer publishes it meanwhile.
        for (final String prefix : List.of(SegmentFiles.PENDING_PREFIX, SegmentFiles.PREFIX)) {
            for (final long first : SegmentFiles.list(directory, prefix)) {
                if (first > sequence) {
                    next = Math.min(next, first);
                }
            }
        }
        return next;
    }

    /**
     * Returns whether the journal has the file of a segment.
     *
     * @param firstSequence of the segment.
     * @return false if the segment was deleted or lost.
     */
    public boolean hasSegment(final long firstSequence) {
        return Files.exists(SegmentFiles.pendingPath(directory, firstSequence))
                || Files.exists(SegmentFiles.path(directory, firstSequence));
    }

    /**
     * Returns whether the file of the last durable frame is truncated or missing.
     *
     * @throws IOException if the disk fails.
     */
    public boolean lacksLastFrame() throws IOException {
        final long last = control.durable() - 1;
        return last >= control.first() && read(last, last + 1) != 1;
    }

    /** Returns the end of the durable frames in the segment of a frame. */
    public long segmentEnd(final long sequence) {
        return Math.min(header.segmentOf(sequence) + header.segmentFrames(), control.durable());
    }

    private boolean open(final long firstSequence) throws IOException {
        noticeChanges();
        isInUse = true;
        if (segment != null && segment.first == firstSequence) {
            return true;
        }
        closeSegment();
        try {
            segment = Segments.openToRead(directory, control.file(), firstSequence);
        } catch (final NoSuchFileException e) {
            return false;
        }
        // The files of the simulator belong to its one thread.
        if (!isWatched && directory.getFileSystem().equals(FileSystems.getDefault())) {
            isWatched = true;
            DeletedSegments.watch(releaser);
        }
        return true;
    }

    /** Closes a segment that is deleted or replaced, unless the reader has needed it since the last call. Any thread. */
    synchronized void releaseDeleted() {
        if (!isInUse && segment != null && (!hasSegment(segment.first) || isOutdated())) {
            closeSegment();
        }
        isInUse = false;
    }

    private boolean isOutdated() {
        try {
            return fileChanges != control.file().hints.fileChanges();
        } catch (final IllegalStateException _) { // the control file was closed before this reader
            return true;
        }
    }

    private void noticeChanges() {
        final long changes = control.file().hints.fileChanges();
        if (fileChanges != changes) {
            fileChanges = changes;
            reopen();
        }
    }

    /** Reads everything again, because a repair or a rewind has changed or replaced files. */
    public synchronized void reopen() {
        closeSegment();
        hasChain = false;
    }

    private void closeSegment() {
        CloseHelper.quietClose(segment);
        segment = null;
    }

    /**
     * Returns the head of the receipt chain before a frame.
     *
     * @param sequence of the frame, up to {@link JournalView#written()}.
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
     * @param sequence of the frame, up to {@link JournalView#written()}.
     * @param head     receives 32 bytes.
     * @return false if the frames before it are not kept.
     * @throws IOException if the disk fails.
     */
    public synchronized boolean chainHead(final long sequence, final byte[] head) throws IOException {
        if (sequence == 0) {
            SegmentHeader.NO_HEAD.write(head, 0);
            return true;
        }
        noticeChanges();
        final boolean isNear = sequence >= chain.length() && sequence - chain.length() <= header.segmentFrames();
        if (!hasChain || !isNear || !advance(sequence)) {
            hasChain =
                    (begin(header.segmentOf(sequence)) || begin(header.segmentOf(sequence - 1))) && advance(sequence);
        }
        if (hasChain) {
            chain.head(head);
        }
        return hasChain;
    }

    /**
     * Computes the chain head before a frame from the receipts since the start of a segment. Returns null if one of them is
     * missing.
     */
    public synchronized Digest chainHead(final long firstSequence, final long sequence) throws IOException {
        hasChain = begin(firstSequence) && advance(sequence);
        return hasChain ? chain.head() : null;
    }

    /** Does the same from a position whose chain head is known. */
    public synchronized Digest chainHead(final ChainPosition start, final long sequence) throws IOException {
        chain.reset(start.sequence(), start.chainHead());
        hasChain = advance(sequence);
        return hasChain ? chain.head() : null;
    }

    /**
     * Reads the header of a segment.
     *
     * @param firstSequence of the segment.
     * @return the header, or null if it is missing or damaged.
     * @throws IOException if the disk fails.
     */
    public synchronized SegmentHeader segmentHeader(final long firstSequence) throws IOException {
        return open(firstSequence) ? segment.header() : null;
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
            final SegmentHeader start = first == header.firstSequence() ? header : segment.header();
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
     * @param end      sequence after the last wanted frame, up to {@link JournalView#written()}.
     * @return the number of receipts, at most {@link ReceiptIds#MAX_COUNT}; or {@link #NOT_KEPT} if one is missing.
     * @throws IOException if the disk fails.
     */
    public synchronized int readReceipts(final long sequence, final long end) throws IOException {
        if (!open(header.segmentOf(sequence))) {
            return NOT_KEPT;
        }
        final int count = storedCount(sequence, end, ReceiptIds.MAX_COUNT);
        return count == 0 || segment.readReceipts(sequence, count, receipts) ? count : NOT_KEPT;
    }

    /**
     * Returns the address of the receipts that {@link #readReceipts} has copied.
     *
     * @return absolute address of the first receipt; the others follow without gaps.
     */
    public long receipts() {
        return receipts.address();
    }

    /** Releases the memory and the file of an idle reader until the next read. All addresses from this reader become invalid. */
    public synchronized void trim() {
        closeSegment();
        if (isWatched) {
            isWatched = false;
            DeletedSegments.forget(releaser);
        }
        frames.free();
        receipts.free();
        chain.trim();
        verifier.trim();
    }

    /** Closes the files. */
    @Override
    public void close() {
        trim();
    }
}
