package io.venation.journal.internal.control;

import io.venation.internal.SystemLock;
import io.venation.internal.codec.journal.JournalControlEncoder;
import io.venation.internal.codec.journal.PeerEntryEncoder;
import io.venation.journal.internal.DiskMonitors;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.Timing;
import io.venation.nativehash.internal.Futex;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.locks.LockSupport;

/**
 * Maps the control file, and reads and writes its hints. The file has its full length from the start, so a full disk cannot interrupt a
 * write to it. Any thread.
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
    public static final int PEER_LIMIT = 64;
    public static final long NOT_DAMAGED = -1;

    private static final int POSITIONS_OFFSET = SegmentHeader.PAGE_LENGTH;
    private static final int FIRST_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.firstSequenceEncodingOffset();
    private static final int DAMAGED_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.damagedSequenceEncodingOffset();
    private static final int DAMAGED_AGAIN_OFFSET =
            POSITIONS_OFFSET + JournalControlEncoder.damagedAgainEncodingOffset();
    private static final int WRITTEN_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.writtenBeforeEncodingOffset();
    private static final int DURABLE_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.durableBeforeEncodingOffset();
    private static final int IS_COPY_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.isCopyEncodingOffset();
    public static final int REFUSED_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.refusedDatagramsEncodingOffset();
    private static final int REQUIRED_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.requiredSitesEncodingOffset();

    public static final int MESSAGES_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.hasMessagesEncodingOffset();
    private static final int REWINDING_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.isRewindingEncodingOffset();
    private static final int GENERATION_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.generationEncodingOffset();
    private static final int HISTORY_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.historyChecksumEncodingOffset();
    private static final int FILES_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.fileChangesEncodingOffset();

    private static final int STAMP_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.stampEncodingOffset();
    private static final int STAMP_CHECK_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.stampCheckEncodingOffset();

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

    /** Value of a field that is true. Most of its bits decide, because a disk can change one. */
    public static final long ALL_BITS = -1;

    /** Without a futex, a thread sleeps for this part of its timeout. */
    private static final int POLL_DIVISOR = 16;

    private static final VarHandle LONG = ValueLayout.JAVA_LONG.varHandle();

    /** Open the file only with its monitor. A POSIX lock excludes no other thread, and ends if any thread closes the file. */
    public static final DiskMonitors MONITORS = new DiskMonitors();

    /** Runs with the lock of the file. */
    @FunctionalInterface
    public interface Change<T> {
        T apply() throws IOException;
    }

    public final MemorySegment memory;
    public final ControlPosition written;
    public final ControlPosition durable;
    public final ControlSignal signal;
    private final Arena arena = Arena.ofShared();
    private final Path directory;
    private final Object fileKey;

    public ControlMap(final Path directory, final FileChannel channel, final FileChannel.MapMode mode)
            throws IOException {
        this.directory = directory;
        fileKey = StoreFiles.fileKey(directory.resolve(NAME));
        signal = ControlSignal.of(fileKey);
        memory = channel.map(mode, 0, LENGTH, arena);
        written = new ControlPosition(memory, WRITTEN_OFFSET);
        durable = new ControlPosition(memory, DURABLE_OFFSET);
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

    public void requireInPlace() throws IOException {
        StoreFiles.requireInPlace(directory.resolve(NAME), fileKey);
    }

    /** Returns whether the hints agree with a state. */
    public boolean describes(final SiteState state) {
        return stamp() == state.commit
                && roleHint() == roleHint(state)
                && firstHint() == state.first
                && historyHint() == state.historyChecksum();
    }

    private static long roleHint(final SiteState state) {
        return !state.role().leads() ? ALL_BITS : 0;
    }

    /** Sets the hints for a state that is durable. */
    public void describe(final SiteState state) {
        set(IS_COPY_OFFSET, roleHint(state));
        set(FIRST_OFFSET, state.first);
        set(HISTORY_OFFSET, state.historyChecksum());
        stamp(state.commit);
    }

    /** Returns the commit of the state that the hints describe, or 0 if it is unknown. */
    public long stamp() {
        final long stamp = get(STAMP_OFFSET);
        return stamp == ~get(STAMP_CHECK_OFFSET) ? Math.max(0, stamp) : 0;
    }

    public void stamp(final long commit) {
        final boolean isNew = stamp() != commit;
        set(STAMP_OFFSET, commit);
        set(STAMP_CHECK_OFFSET, ~commit);
        if (isNew) {
            signal.send(ControlSignal.Change.STATE);
        }
    }

    public long roleHint() {
        return get(IS_COPY_OFFSET);
    }

    public boolean hintsCopy() {
        return isSet(IS_COPY_OFFSET);
    }

    public long firstHint() {
        return get(FIRST_OFFSET);
    }

    public void firstHint(final long sequence) {
        set(FIRST_OFFSET, sequence);
    }

    public int requiredSitesHint() {
        final long count = get(REQUIRED_OFFSET);
        return count < 0 || count > PEER_LIMIT ? 0 : (int) count;
    }

    public void requiredSitesHint(final int count) {
        set(REQUIRED_OFFSET, count);
    }

    public boolean hintsMessages() {
        return isSet(MESSAGES_OFFSET);
    }

    public void content(final StreamContent content) {
        set(MESSAGES_OFFSET, content == StreamContent.MESSAGES ? ALL_BITS : 0);
    }

    public long generationHint() {
        final long first = get(GENERATION_OFFSET);
        final long second = get(GENERATION_OFFSET + (long) Long.BYTES);
        final long third = get(GENERATION_OFFSET + 2L * Long.BYTES);
        return (first & second) | (first & third) | (second & third); // the disk can change one copy
    }

    public void generation(final long generation) {
        for (long copy = 0; copy < 3; copy++) {
            set(GENERATION_OFFSET + copy * Long.BYTES, generation);
        }
    }

    /** Returns the {@link SiteState#historyChecksum()} of the state that the hints describe. */
    public long historyHint() {
        return get(HISTORY_OFFSET);
    }

    /** Returns a number that changes after the writer has removed segments or frames that it will write anew. */
    public long fileChanges() {
        return get(FILES_OFFSET);
    }

    public void onFilesReplaced() {
        set(FILES_OFFSET, fileChanges() + 1);
    }

    public boolean isRewinding() {
        return isSet(REWINDING_OFFSET);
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

    private boolean isSet(final long offset) {
        return Long.bitCount(get(offset)) > Long.SIZE / 2;
    }

    public long get(final long offset) {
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
    public void close() {
        synchronized (arena) {
            if (arena.scope().isAlive()) {
                arena.close();
            }
        }
    }
}
