package io.venation.journal.internal.control;

import io.venation.internal.SystemLock;
import io.venation.internal.codec.journal.JournalControlEncoder;
import io.venation.internal.codec.journal.PeerEntryEncoder;
import io.venation.journal.internal.DirectoryMonitors;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.Timing;
import io.venation.nativehash.internal.Futex;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.locks.LockSupport;

/**
 * Maps the control file, a cache that the processes of a journal share. A file of zeroes is a valid, empty cache. It has its full length
 * from the start, so a full disk cannot interrupt a write to it. Any thread.
 *
 * <pre>
 *   0          4,096         8,192                 40,960                                  565,248
 *   +----------+-------------+---------------------+---------------------------------------+
 *   |  header  |  positions  |  64 peers of 512    |  time of each of the last 65,536      |
 *   |          |             |  bytes              |  frames, u64, ms since 1970           |
 *   +----------+-------------+---------------------+---------------------------------------+
 * </pre>
 */
public final class ControlMap implements AutoCloseable {
    public static final String NAME = "control";

    /** In the header. No segment has this version, so a release that would trust the file refuses it. */
    public static final int VERSION = 4;

    public static final int PEER_LIMIT = 64;
    public static final long NOT_DAMAGED = -1;

    private static final int POSITIONS_OFFSET = SegmentHeader.PAGE_LENGTH;
    private static final int DAMAGED_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.damagedSequenceEncodingOffset();
    private static final int DAMAGED_AGAIN_OFFSET =
            POSITIONS_OFFSET + JournalControlEncoder.damagedAgainEncodingOffset();
    private static final int WRITTEN_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.writtenBeforeEncodingOffset();
    private static final int DURABLE_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.durableBeforeEncodingOffset();
    public static final int REFUSED_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.refusedDatagramsEncodingOffset();

    private static final int REWINDING_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.isRewindingEncodingOffset();
    private static final int FILES_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.fileChangesEncodingOffset();

    private static final int COMMIT_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.stateCommitEncodingOffset();
    private static final int TAG_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.positionsTagEncodingOffset();
    private static final int WRITTEN_CHECK_OFFSET =
            POSITIONS_OFFSET + JournalControlEncoder.writtenCheckEncodingOffset();
    private static final int DURABLE_CHECK_OFFSET =
            POSITIONS_OFFSET + JournalControlEncoder.durableCheckEncodingOffset();
    private static final int PUBLICATIONS_OFFSET =
            POSITIONS_OFFSET + JournalControlEncoder.publicationsEncodingOffset();
    private static final int FAILED_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.failedForceEncodingOffset();
    private static final int AWAITS_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.awaitsPeersEncodingOffset();
    private static final int FOUND_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.foundBeforeEncodingOffset();
    private static final int FOUND_CHECK_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.foundCheckEncodingOffset();
    private static final int RECENT_TIMES_OFFSET = POSITIONS_OFFSET + 2_048;
    private static final int RECENT_TIME_COUNT = 256;
    /** If the two times of a frame differ by more, the exact one belongs to another frame. */
    private static final long CLOCKS_APART_US = 2_000;
    /** Keeps a damaged time from overflowing a sum. */
    private static final long LONGEST_AGE_MS = 86_400_000;

    public static final int PEERS_OFFSET = 8_192;
    /** All sites wake the threads that wait for the position of the first one. */
    public static final int SITES_WORD_OFFSET = PEERS_OFFSET + PeerEntryEncoder.durableEncodingOffset();

    private static final int TIMES_OFFSET = PEERS_OFFSET + PEER_LIMIT * PeerEntryEncoder.BLOCK_LENGTH;
    public static final int TIME_COUNT = 65_536;
    public static final int LENGTH = TIMES_OFFSET + TIME_COUNT * Long.BYTES;

    /** Value of a field that is true. No changed bit turns 0 into it. */
    private static final long ALL_BITS = -1;

    /** Without a futex, a thread sleeps for this part of its timeout. */
    private static final int POLL_DIVISOR = 16;

    private static final VarHandle LONG = ValueLayout.JAVA_LONG.varHandle();

    /** Open the file only with its monitor. A POSIX lock excludes no other thread, and ends if any thread closes the file. */
    public static final DirectoryMonitors MONITORS = new DirectoryMonitors();

    /** Runs with the lock of the file. */
    @FunctionalInterface
    public interface Change<T> {
        T apply() throws IOException;
    }

    public final MemorySegment memory;
    public final ControlPosition written;
    public final ControlPosition durable;
    public final ControlSignal signal;
    /** Null if the memory belongs only to this object. */
    private final SharedMapping mapping;

    private volatile boolean isClosed;

    private final Path directory;

    /** Null if the memory belongs only to this object. */
    private final Object fileKey;

    /** Maps a file, or copies one that is too short or null. */
    private ControlMap(final Path directory, final FileChannel channel, final Object key, final boolean isWritable)
            throws IOException {
        this.directory = directory;
        if (channel != null && channel.size() >= LENGTH) {
            fileKey = key;
            mapping = SharedMapping.of(directory, fileKey, isWritable);
            memory = mapping.acquire(
                    channel, isWritable ? FileChannel.MapMode.READ_WRITE : FileChannel.MapMode.READ_ONLY, LENGTH);
        } else {
            final ByteBuffer rest = ByteBuffer.allocate(TIMES_OFFSET);
            if (channel != null) {
                StoreFiles.read(channel, rest, 0);
            }
            fileKey = null;
            mapping = null;
            memory = Arena.ofAuto()
                    .allocate(LENGTH, Long.BYTES)
                    .copyFrom(MemorySegment.ofArray(rest.array()))
                    .asReadOnly();
        }
        signal = ControlSignal.of(fileKey == null ? this : fileKey);
        written = new ControlPosition(memory, WRITTEN_OFFSET, WRITTEN_CHECK_OFFSET);
        durable = new ControlPosition(memory, DURABLE_OFFSET, DURABLE_CHECK_OFFSET);
    }

    /** Maps the file, for writing if this user may. Without a whole file, the cache is private and read-only. */
    public static ControlMap open(final Path directory) throws IOException {
        synchronized (MONITORS.of(directory)) {
            final boolean isWritable = Files.isWritable(directory.resolve(NAME));
            try {
                // Read the key first, so that a replaced file is never shared under the key of its successor.
                final Object key = StoreFiles.fileKey(directory.resolve(NAME));
                try (FileChannel channel = StoreFiles.openExisting(directory.resolve(NAME), isWritable)) {
                    return new ControlMap(directory, channel, key, isWritable);
                }
            } catch (final NoSuchFileException _) {
                return new ControlMap(directory, null, null, false);
            }
        }
    }

    /** Returns whether the file exists, with its full length. */
    public static boolean isAllocated(final Path directory) throws IOException {
        return Files.isRegularFile(directory.resolve(NAME)) && Files.size(directory.resolve(NAME)) >= LENGTH;
    }

    /** Fills a missing or short file with zeroes. That decides nothing, so it needs no lock of the journal. */
    public static void allocate(final Path directory) throws IOException {
        if (isAllocated(directory)) {
            return;
        }
        synchronized (MONITORS.of(directory)) {
            try (FileChannel file = StoreFiles.open(
                            directory.resolve(NAME), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                    SystemLock _ = SystemLock.take(file)) {
                StoreFiles.writeZeroes(file, file.size(), Math.max(0, LENGTH - file.size()));
            }
        }
    }

    /** Returns whether the file has a header. It gets that after the first state. */
    public static boolean hasHeader(final Path directory) throws IOException {
        synchronized (MONITORS.of(directory)) {
            final ByteBuffer page = ByteBuffer.allocate(SegmentHeader.PAGE_LENGTH);
            try (FileChannel channel = StoreFiles.open(directory.resolve(NAME), StandardOpenOption.READ)) {
                StoreFiles.read(channel, page, 0);
            }
            return !page.flip().equals(ByteBuffer.allocate(page.limit()));
        }
    }

    /** Excludes the changes of all other threads and processes. */
    public <T> T locked(final Change<T> change) throws IOException {
        synchronized (MONITORS.of(directory)) {
            try (FileChannel file = StoreFiles.open(directory.resolve(NAME), StandardOpenOption.WRITE);
                    SystemLock _ = SystemLock.take(file)) {
                return change.apply();
            }
        }
    }

    /** Throws if the other processes no longer use this cache. */
    public void requireInPlace() throws IOException {
        if (fileKey == null && (isAllocated(directory) || !Files.isDirectory(directory))) {
            throw new StoreException(
                    directory, "was deleted or replaced while this process used it. Start the command again");
        }
        StoreFiles.requireInPlace(directory.resolve(NAME), fileKey);
    }

    /** Tells all processes that a state is durable in both files. */
    public void describe(final SegmentHeader header, final long commit) {
        memory.copyFrom(MemorySegment.ofBuffer(header.page(VERSION, (short) 0)));
        stateCommit(commit);
    }

    /** Returns the commit of the last state, which is negative until that is durable. */
    public long stateCommit() {
        return get(COMMIT_OFFSET);
    }

    public void stateCommit(final long commit) {
        if (stateCommit() != commit) {
            set(COMMIT_OFFSET, commit);
            signal.send(ControlSignal.Change.STATE);
        }
    }

    /** Returns a hash of the stream and the generation to which the positions belong. */
    public long tag() {
        return get(TAG_OFFSET);
    }

    public void tag(final long tag) {
        set(TAG_OFFSET, tag);
    }

    /** Returns a number that changes after the holder of the lock has made the positions anew. */
    public long publications() {
        return get(PUBLICATIONS_OFFSET);
    }

    public void onPublished() {
        add(PUBLICATIONS_OFFSET, 1);
    }

    /** Returns the position that readers set. Each object is new, because it would keep the value that it has set. */
    public ControlPosition found() {
        return new ControlPosition(memory, FOUND_OFFSET, FOUND_CHECK_OFFSET);
    }

    /** Returns whether frames can be readable, although no force would make them durable. */
    public boolean hasFailedForce() {
        return get(FAILED_OFFSET) == ALL_BITS;
    }

    public void hasFailedForce(final boolean hasFailed) {
        if (isWritable()) {
            set(FAILED_OFFSET, hasFailed ? ALL_BITS : 0);
        }
    }

    /** Returns a number that changes after the writer has removed segments or frames that it will write anew. */
    public long fileChanges() {
        return get(FILES_OFFSET);
    }

    public void onFilesReplaced() {
        add(FILES_OFFSET, 1);
    }

    public boolean awaitsPeers() {
        return get(AWAITS_OFFSET) == ALL_BITS;
    }

    public void awaitsPeers(final boolean awaits) {
        if (awaits != awaitsPeers()) {
            set(AWAITS_OFFSET, awaits ? ALL_BITS : 0);
            signal.send(ControlSignal.Change.STATE);
        }
    }

    public boolean isRewinding() {
        return get(REWINDING_OFFSET) == ALL_BITS;
    }

    public void isRewinding(final boolean isRewinding) {
        set(REWINDING_OFFSET, isRewinding ? ALL_BITS : 0);
    }

    public long damaged() {
        final long damaged = get(DAMAGED_OFFSET);
        return damaged == get(DAMAGED_AGAIN_OFFSET) ? damaged - 1 : NOT_DAMAGED;
    }

    public void damaged(final long sequence) {
        if (isWritable()) {
            set(DAMAGED_OFFSET, sequence + 1);
            set(DAMAGED_AGAIN_OFFSET, sequence + 1);
        }
    }

    public boolean isWritable() {
        return !memory.isReadOnly();
    }

    /** Records when a frame was appended, by the time of day and by the system's monotonic clock. */
    public void time(final long sequence, final long timeMs, final long timeNs) {
        set(timeOffset(sequence), timeMs);
        set(recentTimeOffset(sequence), timeNs);
    }

    /** Returns the µs since the append of one of the last frames. It is exact only for the very last ones. */
    public long ageUs(final long sequence, final long nowMs, final long nowNs) {
        final long coarseUs = Math.clamp(nowMs - timeMs(sequence), 0, LONGEST_AGE_MS) * 1_000;
        final long exactUs = (nowNs - get(recentTimeOffset(sequence))) / 1_000;
        return exactUs >= 0 && Math.abs(exactUs - coarseUs) <= CLOCKS_APART_US ? exactUs : coarseUs;
    }

    private static long recentTimeOffset(final long sequence) {
        return RECENT_TIMES_OFFSET + sequence % RECENT_TIME_COUNT * Long.BYTES;
    }

    /** Adds a time to a histogram. */
    public void add(final Timing timing, final long us) {
        add(timing.countOffset(us), 1);
        add(timing.sumOffset(), us);
    }

    public long timeMs(final long sequence) {
        return get(timeOffset(sequence));
    }

    private static long timeOffset(final long sequence) {
        return TIMES_OFFSET + sequence % TIME_COUNT * Long.BYTES;
    }

    public void force(final StoreFiles files) throws IOException {
        final Path path = directory.resolve(NAME);
        synchronized (MONITORS.of(directory)) {
            try (FileChannel file = StoreFiles.open(path, StandardOpenOption.WRITE)) {
                set(FILES_OFFSET, fileChanges()); // after a failed force, the system treats the page as clean
                files.force(path, file);
            }
        }
    }

    /** Throws an {@link IllegalStateException} after the close, also while other objects keep the file mapped. */
    public long get(final long offset) {
        if (isClosed) {
            throw new IllegalStateException(directory + ": the journal is closed");
        }
        return (long) LONG.getAcquire(memory, offset);
    }

    public void set(final long offset, final long value) {
        LONG.setRelease(memory, offset, value);
    }

    public void add(final long offset, final long count) {
        LONG.getAndAdd(memory, offset, count);
    }

    /** Sleeps until the word at an address is woken, unless it has changed. */
    public void await(final long address, final long word, final long timeoutNs) {
        if (VirtualWaits.isNeeded()) {
            VirtualWaits.await(
                    new VirtualWaits.Expectation(signal, address - memory.address(), word, 0),
                    timeoutNs,
                    ns -> await(address, word, ns));
        } else if (!Futex.await(address, (int) word, timeoutNs)) {
            LockSupport.parkNanos(timeoutNs / POLL_DIVISOR);
        }
    }

    /** Sleeps until the word at an offset is woken, unless it or a second one has changed. */
    public void await(
            final long offset, final long word, final long otherOffset, final long otherWord, final long timeoutNs) {
        if (VirtualWaits.isNeeded()) {
            VirtualWaits.await(
                    new VirtualWaits.Expectation(signal, offset, word, otherWord),
                    timeoutNs,
                    ns -> await(offset, word, otherOffset, otherWord, ns));
        } else if (!Futex.await(
                memory.address() + offset, (int) word, memory.address() + otherOffset, (int) otherWord, timeoutNs)) {
            LockSupport.parkNanos(timeoutNs / POLL_DIVISOR);
        }
    }

    @Override
    public synchronized void close() {
        final boolean wasOpen = !isClosed;
        isClosed = true;
        if (wasOpen && mapping != null) {
            mapping.release();
        }
    }
}
