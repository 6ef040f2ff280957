package io.venation.journal;

import io.venation.frame.OffHeap;
import io.venation.frame.OwnerThread;
import io.venation.frame.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.receipt.Digest;
import io.venation.receipt.ReceiptChain;
import io.venation.receipt.ReceiptLayout;
import io.venation.receipt.Suite;
import io.venation.seal.ResultCode;
import io.venation.store.StoreException;
import io.venation.store.StoreFiles;
import io.venation.store.StoreLock;
import io.venation.store.internal.SystemError;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;
import org.agrona.concurrent.EpochClock;

/**
 * Writes a stream of sealed frames to files. A journal has one writer at a time.
 *
 * <pre>
 *   frames-0000000000000000            frames-0000000000004096
 *   +--------+---------+---------+     +--------+---------+---------+
 *   | header | frame 0 | frame 1 | ... | header | 4096    | 4097    | ...
 *   | 4,096  | 12,448  |         |     |        |         |         |
 *   +--------+---------+---------+     +--------+---------+---------+
 *     chain head before frame 0          chain head before frame 4096
 * </pre>
 *
 * <p>The sequence of a frame gives its file and its offset. A copy of the journal at another site has equal files.
 *
 * <p>One thread appends. Another thread may call {@link #force} and {@link #retain} meanwhile; {@link JournalCommit} does
 * both. A frame survives the end of the process when {@link #append} has returned, and a loss of power when {@link
 * #force} has returned. Allocates nothing between segments.
 */
public final class FrameJournal implements AutoCloseable {
    /** Number of frames in a full segment of a new stream (51 MB). */
    public static final int SEGMENT_FRAMES = 4_096;

    private static final int LOCK_ATTEMPTS = 40;
    private static final long LOCK_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(25);

    private final Path directory;
    private final StoreFiles files;
    private final EpochClock clock;
    private final StoreLock lock;
    private final Arena arena = Arena.ofShared();
    private final MemorySegment frames =
            arena.allocate((long) JournalReader.BATCH_LIMIT * SealedFrameLayout.LENGTH, 64);
    private final ByteBuffer frameBytes = frames.asByteBuffer();
    private final ReceiptChain chain;
    private final byte[] head = new byte[ReceiptLayout.DIGEST_LENGTH];
    private final byte[] forcedHead = new byte[ReceiptLayout.DIGEST_LENGTH];
    private final OwnerThread owner = new OwnerThread();

    /** Held while a thread forces, replaces or closes {@link #channel}. */
    private final Object forceLock = new Object();

    private JournalControl control;
    /** Sequence of the first frame in the open segment. */
    private long segmentStart;

    private Path segmentPath;
    /** Null if the next frame needs a new segment. */
    private FileChannel channel;
    /** Whether the last force has failed. The system may then have dropped the written pages. */
    private boolean mustRewrite;

    private boolean isClosed;

    private FrameJournal(
            final Path directory, final FrameKernels kernels, final EpochClock clock, final StoreFiles files)
            throws IOException {
        this.directory = directory;
        this.clock = clock;
        this.files = files;
        chain = new ReceiptChain(kernels);
        lock = lock(directory);
    }

    /** Waits a moment if the journal is locked, because a source can be recovering the frames of a killed writer. */
    private static StoreLock lock(final Path directory) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return StoreLock.take(directory);
            } catch (final StoreException e) {
                if (attempt == LOCK_ATTEMPTS) {
                    throw e;
                }
                LockSupport.parkNanos(LOCK_PAUSE_NS);
            }
        }
    }

    /**
     * Creates a journal.
     *
     * @param directory new or empty.
     * @param header    of the first segment.
     * @param kernels   of the appending thread.
     * @param clock     the current time, for the age of frames.
     * @param isCopy    true if the frames come from another site.
     * @return the journal, open for writing.
     * @throws StoreException if the directory is in use.
     * @throws IOException    if the disk fails or is full.
     */
    public static FrameJournal create(
            final Path directory,
            final SegmentHeader header,
            final FrameKernels kernels,
            final EpochClock clock,
            final boolean isCopy)
            throws IOException {
        return create(directory, header, kernels, clock, isCopy, StoreFiles.PLAIN);
    }

    static FrameJournal create(
            final Path directory,
            final SegmentHeader header,
            final FrameKernels kernels,
            final EpochClock clock,
            final boolean isCopy,
            final StoreFiles files)
            throws IOException {
        JournalDirectory.prepare(directory, files);
        final FrameJournal journal = new FrameJournal(directory, kernels, clock, files);
        try {
            JournalDirectory.requireNoJournal(
                    directory); // another process may have created it before this one got the lock
        } catch (final IOException e) {
            journal.abandon();
            throw e;
        }
        try {
            journal.begin(header);
            journal.control.isCopy(isCopy);
            return journal;
        } catch (final IOException | RuntimeException e) {
            journal.abandon();
            Files.deleteIfExists(directory.resolve(JournalControl.NAME)); // a full disk can leave a part of it
            throw e;
        }
    }

    private void begin(final SegmentHeader header) throws IOException {
        control = JournalControl.create(directory, header, files);
        files.forceDirectory(directory);
        position(header.firstSequence(), header.chainHead());
        control.first(header.firstSequence());
    }

    /**
     * Opens a journal and recovers it. Removes incomplete frames at its end.
     *
     * @param directory of the journal.
     * @param kernels   of the appending thread.
     * @param clock     the current time, for the age of frames.
     * @param isCopy    true if the frames come from another site. If durable frames are missing at the end, the journal is
     *                  then opened without them. Otherwise the method throws, because their sequences must not be used
     *                  again. Call {@link #becomeCopy()} before the first frame of another site.
     * @return the journal, open for writing.
     * @throws StoreException if another writer has it open, durable frames are missing, or the journal is a copy and {@code
     *                        isCopy} is false.
     * @throws IOException    if the disk fails or is full.
     */
    public static FrameJournal open(
            final Path directory, final FrameKernels kernels, final EpochClock clock, final boolean isCopy)
            throws IOException {
        return open(directory, kernels, clock, isCopy, StoreFiles.PLAIN);
    }

    static FrameJournal open(
            final Path directory,
            final FrameKernels kernels,
            final EpochClock clock,
            final boolean isCopy,
            final StoreFiles files)
            throws IOException {
        final FrameJournal journal = new FrameJournal(directory, kernels, clock, files);
        try {
            journal.control = TailRecovery.openControl(directory, files);
            journal.resume(new TailRecovery(directory, journal.control, kernels).findEnd(isCopy));
            return journal;
        } catch (final IOException | RuntimeException e) {
            journal.abandon();
            throw e;
        }
    }

    /** Cuts off all data after the last frame, forces the rest, and continues there. */
    private void resume(final JournalControl.Position end) throws IOException {
        final long next = end.sequence();
        final long own = control.header().segmentOf(next);
        final boolean hasOwn = next == 0 || Files.exists(SegmentFiles.path(directory, own));
        final long first = hasOwn ? own : control.header().segmentOf(next - 1); // the last segment can be full
        final Path path = SegmentFiles.path(directory, first);
        if (Files.exists(path)) {
            channel = StoreFiles.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
            segmentStart = first;
            segmentPath = path;
            channel.truncate(SegmentFiles.offset(next - first));
            rewrite(Math.clamp(control.durable(), first, next), next); // the last writer may have failed to force them
            files.force(path, channel);
        }
        files.forceDirectory(directory);
        position(next, end.chainHead());
    }

    /**
     * Turns a copy into the original, so that this site can write. Use this if the other site is lost. Does nothing if the journal is no
     * copy.
     *
     * @param directory of the journal.
     * @param kernels   of the calling thread.
     * @param clock     the current time, for the age of frames.
     * @throws StoreException if a writer has it open, or the directory contains no journal.
     * @throws IOException    if the disk fails or is full.
     */
    public static void takeOver(final Path directory, final FrameKernels kernels, final EpochClock clock)
            throws IOException {
        try (JournalControl control = JournalControl.open(directory)) {
            if (!control.isCopy()) {
                return;
            }
        }
        try (FrameJournal journal = open(directory, kernels, clock, true)) {
            journal.control.removePeersBeyond(journal.next());
            journal.control.isCopy(false);
        }
    }

    /** Notes that the next frames come from another site, so that no other writer adds frames of its own. */
    public void becomeCopy() {
        control.isCopy(true);
    }

    /**
     * Continues with a later frame, and records that the frames between are not in the journal ({@link JournalGap}). The
     * appending thread calls this method.
     *
     * @param sequence  of the next frame, a multiple of the segment's length.
     * @param chainHead head of the receipt chain before it.
     * @throws IOException if the disk fails.
     */
    public void restart(final long sequence, final Digest chainHead) throws IOException {
        if (sequence % segmentFrames() != 0) {
            throw new IllegalArgumentException("sequence=" + sequence + ": must be a multiple of " + segmentFrames());
        }
        synchronized (forceLock) {
            finishSegment();
            final boolean isEmpty = next() == control.first();
            JournalGap.write(directory, next(), control.header().at(sequence, chainHead()), files);
            position(sequence, chainHead);
            if (isEmpty) {
                control.first(sequence);
            }
            beginSegment(); // its header keeps the chain head
        }
    }

    private void position(final long sequence, final Digest chainHead) {
        chain.reset(sequence, chainHead);
        chain.head(head, 0);
        control.written(sequence, head);
        control.durable(sequence, head);
    }

    /**
     * Appends sealed frames. Their sequences must follow the last frame.
     *
     * @param address of the first sealed frame.
     * @param stride  bytes from one frame to the next, ≥ {@link SealedFrameLayout#LENGTH}.
     * @param count   number of frames, ≥ 1.
     * @return the sequence of the next frame; or {@link ResultCode#DISK_FULL}, {@link ResultCode#DISK_FAILED} or {@link
     *     ResultCode#CLOSED}. After a negative result, {@link #next()} tells how many frames were appended.
     */
    public long append(final long address, final long stride, final int count) {
        assert owner.check();
        if (isClosed) {
            return ResultCode.CLOSED;
        }
        try {
            for (int done = 0; done < count; ) {
                done += appendRun(address + done * stride, stride, count - done);
            }
        } catch (final IOException e) {
            return SystemError.isDiskFull(e) ? ResultCode.DISK_FULL : ResultCode.DISK_FAILED;
        }
        return chain.length();
    }

    private int appendRun(final long address, final long stride, final int count) throws IOException {
        final long next = chain.length();
        if (channel == null || next == segmentStart + segmentFrames()) {
            beginSegment();
        }
        final long index = next - segmentStart;
        final int length = (int) Math.min(JournalReader.BATCH_LIMIT, Math.min(count, segmentFrames() - index));
        for (int i = 0; i < length; i++) {
            OffHeap.copy(
                    address + i * stride,
                    frames.address() + (long) i * SealedFrameLayout.LENGTH,
                    SealedFrameLayout.LENGTH);
        }
        StoreFiles.write(
                channel, frameBytes.clear().limit(length * SealedFrameLayout.LENGTH), SegmentFiles.offset(index));
        chain.append(frames.address() + SealedFrameLayout.RECEIPT_OFFSET, SealedFrameLayout.LENGTH, length);
        chain.head(head, 0);
        final long nowMs = clock.time();
        for (int i = 0; i < length; i++) {
            control.timeMs(next + i, nowMs);
        }
        control.written(next + length, head);
        return length;
    }

    private void beginSegment() throws IOException {
        control.requireInPlace(); // otherwise the next lines could cut off a segment of another journal
        synchronized (forceLock) {
            finishSegment();
            final SegmentHeader next = control.header().at(chain.length(), Digest.read(head, 0));
            final Path path = SegmentFiles.path(directory, next.firstSequence());
            final FileChannel created = StoreFiles.open(
                    path,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE);
            try {
                StoreFiles.write(created, next.page(), 0);
                files.force(path, created);
                files.forceDirectory(directory);
            } catch (final IOException e) {
                created.close();
                Files.deleteIfExists(path);
                throw e;
            }
            channel = created;
            segmentStart = next.firstSequence();
            segmentPath = path;
        }
    }

    private int segmentFrames() {
        return control.header().segmentFrames();
    }

    private void finishSegment() throws IOException {
        if (channel != null) {
            force();
            channel.close();
            channel = null;
        }
    }

    /**
     * Forces all appended frames to disk. Any thread.
     *
     * @return the number of frames that this call has made durable.
     * @throws IOException if the disk fails. The next call writes these frames again.
     */
    public long force() throws IOException {
        synchronized (forceLock) {
            final long durable = control.durable();
            if (channel == null || control.written() == durable) {
                return 0;
            }
            long end = control.copyWritten(forcedHead);
            while (end < 0) {
                Thread.onSpinWait();
                end = control.copyWritten(forcedHead);
            }
            if (mustRewrite) {
                rewrite(durable, end);
            }
            mustRewrite = true;
            files.force(segmentPath, channel);
            mustRewrite = false;
            control.durable(end, forcedHead);
            return end - durable;
        }
    }

    private void rewrite(final long from, final long end) throws IOException {
        StoreFiles.rewrite(channel, SegmentFiles.offset(from - segmentStart), (end - from) * SealedFrameLayout.LENGTH);
    }

    /**
     * Deletes the oldest segments that exceed a limit. Any thread.
     *
     * @param retention the limits.
     * @param uptimeMs  the system's monotonic clock.
     * @throws IOException if the directory cannot be read or a file cannot be deleted.
     */
    public void retain(final Retention retention, final long uptimeMs) throws IOException {
        retention.apply(directory, control, clock.time(), uptimeMs);
    }

    /**
     * Returns the sequence of the next frame. Only the appending thread.
     *
     * @return ≥ 0.
     */
    public long next() {
        return chain.length();
    }

    /**
     * Returns the head of the receipt chain before the next frame. Only the appending thread.
     *
     * @return a new value.
     */
    public Digest chainHead() {
        return Digest.read(chain.head(), 0);
    }

    /**
     * Returns the control file, which is open as long as this journal.
     *
     * @return positions and peers.
     */
    public JournalControl control() {
        return control;
    }

    /**
     * Returns the hash functions of the stream.
     *
     * @return the suite.
     */
    public Suite suite() {
        return control.header().suite();
    }

    /**
     * Forces all frames to disk and releases the journal.
     *
     * @throws IOException if the disk fails. The journal is released in this case too.
     */
    @Override
    public void close() throws IOException {
        if (!isClosed) {
            try {
                force();
            } finally {
                abandon();
            }
        }
    }

    /** Releases the journal without a force, as if the process were killed. */
    void abandon() {
        isClosed = true;
        synchronized (forceLock) {
            CloseHelper.quietCloseAll(channel, control, lock);
            channel = null;
            arena.close();
        }
    }
}
