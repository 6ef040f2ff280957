package io.venation.journal;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.journal.internal.JournalSegment;
import io.venation.journal.internal.SegmentDraft;
import io.venation.journal.internal.SegmentFormat;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.Segments;
import io.venation.journal.internal.Timing;
import io.venation.journal.internal.ZeroedSpace;
import io.venation.message.internal.MessageLayout;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Keeps the segments of a writer open until their frames are durable, and forces them in order.
 *
 * <pre>
 *   frames-0000000000004096     pending-0000000000008192     pending-0000000000012288
 *   published                   pending                      pending, and the last one
 * </pre>
 *
 * <p>A recovery relies on this rule: if {@code frames-N} exists, its header and all earlier frames are durable. So the appending thread
 * creates a segment under a pending name, which needs no force. The forcing thread publishes it after it has forced its predecessor.
 *
 * <p>One thread appends. Any thread may call {@link #force}. Allocates nothing between segments.
 */
final class OpenSegments implements AutoCloseable {
    /** With this many pending segments, the appending thread waits for the disk. This limits the open files and the work of a recovery. */
    static final int PENDING_LIMIT = 4;

    private final Path directory;
    private final JournalControl control;
    private final StoreFiles files;
    private final byte[] forcedHead = new byte[ReceiptLayout.DIGEST_LENGTH];

    /** Held while a thread forces or closes a segment. It is fair, so that the appending thread waits for only one segment. */
    private final ReentrantLock lock = new ReentrantLock(true);

    /** The successors of {@link #published}. The appending thread adds to it without the lock. */
    private final List<Pending> pending = new CopyOnWriteArrayList<>();

    /** The last segment whose final name is durable, or null if none is open. Guarded by the lock. */
    private JournalSegment published;

    private JournalSegment last;
    /** The last segment that is known to have format 3, or null. */
    private JournalSegment withBlocks;
    /** Whether the last force has failed. The system may then have dropped the written pages. */
    private volatile boolean hasFailed;

    /** An open segment that has lost its name or its end, or null. Only the next writer can continue then. */
    private volatile JournalSegment displaced;

    // guarded by the lock
    private final ZeroedSpace space = new ZeroedSpace();
    /** Bytes of the payloads in {@link #published} at its last force. */
    private long forcedBytes;

    private record Pending(JournalSegment segment, SegmentHeader header) {}

    OpenSegments(final Path directory, final JournalControl control, final StoreFiles files) {
        this.directory = directory;
        this.control = control;
        this.files = files;
    }

    /** Returns the segment of the last frame, or null if none is open. Only the appending thread. */
    JournalSegment last() {
        return last;
    }

    /** Takes over a segment that has its final name. No other one may be open. */
    void resume(final JournalSegment segment) {
        lock.lock();
        try {
            published = segment;
            forcedBytes = 0;
            last = segment;
        } finally {
            lock.unlock();
        }
    }

    /** Adds the next segment. It is durable at once if it is the first one, or if the journal has format 1. */
    void begin(final SegmentHeader header) throws IOException {
        if (last == null || control.file.format() == SegmentFormat.PADDED_BYTES) {
            finish();
            resume(Segments.create(directory, control.file, header, files));
            return;
        }
        if (mustWait()) {
            catchUp();
        }
        last = Segments.createPending(directory, control.file, header);
        pending.add(new Pending(last, header));
    }

    /**
     * Raises the journal and its last segment to format 3, if one of these frames is part of a block. The frames themselves decide, so each
     * site does that, whichever way they arrive. Only the appending thread.
     */
    void allowBlocks(final long address, final long stride, final int count) throws IOException {
        for (int i = 0; i < count && !Objects.equals(last, withBlocks); i++) {
            if (MessageLayout.isBlock(address + i * stride + SealedFrameLayout.FRAME_OFFSET)) {
                if (!control.hasBlocks()) {
                    control.keeper.update(state -> state.format = SegmentFormat.PACKED_BLOCKS, files);
                }
                final SegmentHeader header = last.header();
                if (header != null) { // the next force includes it
                    last.writeHeader(header, SegmentFormat.PACKED_BLOCKS);
                }
                withBlocks = last;
            }
        }
    }

    /** A failed disk gets no further segment, so that the appending thread learns of the failure. */
    private boolean mustWait() {
        return hasFailed || pending.size() >= PENDING_LIMIT;
    }

    private void catchUp() throws IOException {
        lock.lock();
        try {
            boolean hasProgress = true;
            while (hasProgress && mustWait()) {
                hasProgress = forceOldest() > 0;
            }
        } finally {
            lock.unlock();
        }
    }

    /** Forces all frames that are written now. Returns the number of frames that this call has made durable. */
    long force() throws IOException {
        final long written = control.written();
        long total = 0;
        while (control.durable() < written) {
            final long count = forceOldest();
            if (count == 0) {
                break;
            }
            total += count;
        }
        return total;
    }

    /** Forces the oldest segment with new frames, and returns their number. */
    private long forceOldest() throws IOException {
        lock.lock();
        try {
            if (published == null) {
                return 0;
            }
            final long durable = control.durable();
            long end = control.file.copy(control.hints.written, forcedHead);
            while (end < 0) {
                Thread.onSpinWait();
                end = control.file.copy(control.hints.written, forcedHead);
            }
            if (end == durable) {
                return 0;
            }
            final boolean isPending = durable == published.limit;
            final JournalSegment segment = isPending ? pending.getFirst().segment : published;
            if (end > segment.limit) {
                end = segment.limit;
                pending.get(isPending ? 1 : 0).header.chainHead().write(forcedHead, 0);
            }
            force(segment, durable, end);
            control.file.durable(end, forcedHead);
            return end - durable;
        } finally {
            lock.unlock();
        }
    }

    private void force(final JournalSegment segment, final long from, final long end) throws IOException {
        boolean isDurable = false;
        // If the lock file is deleted, readers force the segments too, and only they may learn of a failure.
        hasFailed |= control.hints.hasFailedForce();
        try {
            if (hasFailed && displaced == null) {
                rewrite(segment, from, end);
            }
            final long bytes = segment.payloadBytes();
            space.onForce(end - from, bytes - (Objects.equals(segment, published) ? forcedBytes : 0));
            if (end == segment.limit) {
                trim(segment);
            }
            final long startNs = SystemNanoClock.INSTANCE.nanoTime();
            segment.force(files);
            control.hints.add(Timing.FSYNC, (SystemNanoClock.INSTANCE.nanoTime() - startNs) / 1_000);
            requireInPlace(segment, from - 1, end);
            if (!Objects.equals(segment, published)) {
                control.requireInPlace(); // otherwise the next line could replace a segment of another journal
                segment.publish(directory, files);
                CloseHelper.quietClose(published);
                published = pending.removeFirst().segment;
            }
            forcedBytes = bytes;
            isDurable = true;
            if (hasFailed && pending.isEmpty()) {
                control.hints.hasFailedForce(false);
            }
        } finally {
            hasFailed = !isDurable;
        }
    }

    private void requireInPlace(final JournalSegment segment, final long from, final long end) throws IOException {
        if (displaced != null) {
            throw displaced.displacement(); // a new one, because no exception can suppress itself
        }
        try {
            segment.requireInPlace(from, end);
        } catch (final StoreException e) {
            displaced = segment;
            throw e;
        }
    }

    /** Throws if the last durable frames are no longer in their file. It does not wait for a running force, which checks that itself. */
    void requireInPlace() throws IOException {
        if (lock.tryLock()) {
            try {
                if (published != null) {
                    requireInPlace(published, control.durable() - 1, control.durable());
                }
            } finally {
                lock.unlock();
            }
        }
    }

    /** Writes and forces zeroes after the last frame, if the next forces would gain from them. A failure only loses that gain. */
    void prepareSpace() {
        if (!lock.tryLock()) {
            return;
        }
        try {
            if (published != null && !hasFailed && isOwn() && published.zeroAhead(space)) {
                forceZeroes();
            }
        } catch (final IOException _) {
            space.onFailure();
        } finally {
            lock.unlock();
        }
    }

    private void forceZeroes() throws IOException {
        try {
            published.force(files);
        } catch (final IOException e) {
            hasFailed = true; // the error can be that of new frames, and the system reports it only once
            throw e;
        }
    }

    /** Returns false if another writer can have continued the files. */
    private boolean isOwn() {
        return displaced == null && !control.file.isOvertaken();
    }

    private void trim(final JournalSegment segment) throws IOException {
        if (isOwn()) {
            segment.trim();
        }
    }

    /** Removes the zeroes after the last frame. No thread may append meanwhile. */
    void trim() throws IOException {
        lock.lock();
        try {
            if (published != null) {
                trim(published);
            }
        } finally {
            lock.unlock();
        }
    }

    boolean isLost() {
        return displaced != null;
    }

    /** If the system has evicted the pages of a failed force, the rewrite copies the old content of the disk. So this method verifies it. */
    private void rewrite(final JournalSegment segment, final long from, final long end) throws IOException {
        if (!Objects.equals(segment, published)) {
            segment.writeHeader(pending.getFirst().header, control.file.format());
        }
        segment.rewrite(from, end);
        final FrameKernels kernels = Kernels.select(); // those of the journal belong to the appending thread
        try (JournalReader reader = new JournalReader(directory, control, kernels)) {
            final long next = reader.validEnd(from, end);
            if (next < end) {
                throw segment.lost(next);
            }
        }
    }

    /** Gives a complete draft the name of its segment, and continues in it if that is open. All frames are durable, and none is appended. */
    void replace(final SegmentDraft draft) throws IOException {
        lock.lock();
        final JournalSegment old = published != null && published.first == draft.file.first ? published : null;
        try {
            displaced = old == null ? displaced : old; // until the new name is durable
            draft.file.publish(directory, files);
            if (old != null) {
                published = Segments.openToWrite(directory, control.file, old.first);
                last = Objects.equals(last, old) ? published : last;
                CloseHelper.quietClose(old);
                published.truncate(control.written());
                forcedBytes = 0;
                displaced = null;
            }
        } finally {
            control.hints.onFilesReplaced();
            lock.unlock();
        }
    }

    /** Forces all frames, and closes all segments. No thread may append meanwhile. */
    void finish() throws IOException {
        force();
        trim();
        final boolean hasEmpty = !pending.isEmpty(); // a full disk has refused its first frame
        close();
        if (hasEmpty) {
            Segments.deletePending(directory, control.file);
        }
    }

    /** Closes all segments without a force. */
    @Override
    public void close() {
        lock.lock();
        try {
            CloseHelper.quietClose(published);
            pending.forEach(next -> CloseHelper.quietClose(next.segment));
            pending.clear();
            published = null;
            last = null;
        } finally {
            lock.unlock();
        }
    }
}
