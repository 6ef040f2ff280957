package io.venation.journal;

import io.venation.codec.journal.JournalControlEncoder;
import io.venation.codec.journal.SegmentHeaderEncoder;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.internal.SystemLock;
import io.venation.journal.internal.DiskMonitors;
import io.venation.journal.internal.FrameEntry;
import io.venation.journal.internal.Gauge;
import io.venation.journal.internal.Refusals;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.Watermark;
import io.venation.nativehash.internal.Futex;
import io.venation.receipt.Digest;
import io.venation.store.StoreException;
import io.venation.store.StoreFiles;
import io.venation.store.internal.SystemError;
import java.io.IOException;
import java.io.UncheckedIOException;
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
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.agrona.concurrent.SystemEpochClock;

/**
 * Shows the positions of a journal to other processes, in the mapped file {@value #NAME}. The file has its full length
 * from the start, so a full disk cannot interrupt a write to it.
 *
 * <pre>
 *   0          4,096         8,192                 40,960                                  565,248
 *   +----------+-------------+---------------------+---------------------------------------+
 *   |  header  |  positions  |  64 peers of 512    |  time of each of the last 65,536      |
 *   |          |             |  bytes              |  frames, u64, ms since 1970           |
 *   +----------+-------------+---------------------+---------------------------------------+
 * </pre>
 *
 * <p>The writer of the journal sets the positions and the times. The process that connects to other sites sets the
 * entries of the peers. Any thread may read.
 *
 * <p>Earlier releases share the file, and it has no checksum. So it contains only hints: each value that a decision needs is compared with
 * the {@linkplain #state() state}, the segments or a proof.
 *
 * <p>A thread of any process can sleep until a position changes. It waits on a futex: the lower half of that position.
 */
public final class JournalControl implements AutoCloseable {
    /** Name of the file. */
    static final String NAME = "control";

    /** Largest number of peers. */
    public static final int PEER_LIMIT = 64;

    /** Value of {@link #damaged()} if no frame is damaged. */
    public static final long NOT_DAMAGED = -1;

    private static final int POSITIONS_OFFSET = SegmentHeader.PAGE_LENGTH;
    private static final int FIRST_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.firstSequenceEncodingOffset();
    private static final int DAMAGED_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.damagedSequenceEncodingOffset();
    private static final int DAMAGED_AGAIN_OFFSET =
            POSITIONS_OFFSET + JournalControlEncoder.damagedAgainEncodingOffset();
    private static final int WRITTEN_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.writtenBeforeEncodingOffset();
    private static final int DURABLE_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.durableBeforeEncodingOffset();
    private static final int IS_COPY_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.isCopyEncodingOffset();
    private static final int REFUSED_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.refusedDatagramsEncodingOffset();
    private static final int REQUIRED_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.requiredSitesEncodingOffset();

    private static final int MESSAGES_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.hasMessagesEncodingOffset();
    private static final int REWINDING_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.isRewindingEncodingOffset();
    private static final int GENERATION_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.generationEncodingOffset();
    private static final int TAKE_OVERS_OFFSET =
            POSITIONS_OFFSET + JournalControlEncoder.takeOverChangesEncodingOffset();
    private static final int FILES_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.fileChangesEncodingOffset();

    private static final int STAMP_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.stampEncodingOffset();
    private static final int STAMP_CHECK_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.stampCheckEncodingOffset();

    private static final int TIMES_OFFSET = PeerTable.END_OFFSET;
    private static final int TIME_COUNT = 65_536;
    private static final int LENGTH = TIMES_OFFSET + TIME_COUNT * Long.BYTES;

    /** Value of a field that is true. Most of its bits decide, because a disk can change one. */
    static final long ALL_BITS = -1;

    /** Without a futex, a thread sleeps for this part of its timeout. */
    private static final int POLL_DIVISOR = 16;

    private static final VarHandle LONG = ValueLayout.JAVA_LONG.varHandle();

    private static final DiskMonitors MONITORS = new DiskMonitors();

    /**
     * A position of the journal.
     *
     * @param sequence  of the next frame.
     * @param chainHead head of the receipt chain before it.
     */
    public record Position(long sequence, Digest chainHead) {}

    private final Arena arena = Arena.ofShared();
    private final MemorySegment memory;
    private final SegmentHeader header;
    private final Path directory;
    private final Object fileKey;
    private final boolean wasPacked;
    private final ControlPosition written;
    private final ControlPosition durable;
    private final StateKeeper keeper;
    final PeerTable peers;
    private long hiddenFrom = NOT_DAMAGED;
    private volatile boolean hasBlocks;

    /** A first frame of the control file that differs from the state, but that the segments confirm. */
    private volatile long confirmedFirst = -1;

    private JournalControl(
            final Path directory, final FileChannel channel, final SegmentHeader header, final FileChannel.MapMode mode)
            throws IOException {
        this.directory = directory;
        this.header = header;
        fileKey = StoreFiles.fileKey(directory.resolve(NAME));
        memory = channel.map(mode, 0, LENGTH, arena);
        wasPacked = isPacked();
        written = new ControlPosition(memory, WRITTEN_OFFSET);
        durable = new ControlPosition(memory, DURABLE_OFFSET);
        peers = new PeerTable(memory, this);
        keeper = new StateKeeper(directory, this);
        try {
            keeper.reload();
        } catch (final IOException | RuntimeException e) {
            arena.close();
            throw e;
        }
    }

    /** Creates the file, and keeps the values of an existing one. */
    static JournalControl create(
            final Path directory, final SegmentHeader header, final SegmentFormat format, final StoreFiles files)
            throws IOException {
        synchronized (MONITORS.of(directory)) { // see peer()
            final Path path = directory.resolve(NAME);
            try (FileChannel channel = StoreFiles.open(
                    path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                if (channel.size() < LENGTH) {
                    StoreFiles.writeZeroes(channel, channel.size(), LENGTH - channel.size());
                }
                final long hasMessages = format.content == StreamContent.MESSAGES ? ALL_BITS : 0;
                StoreFiles.write(channel, ByteBuffer.allocate(Long.BYTES).putLong(0, hasMessages), MESSAGES_OFFSET);
                StoreFiles.write(channel, header.page(format), 0);
                files.force(path, channel);
                JournalDirectory.keepOwner(path);
                return new JournalControl(directory, channel, header, FileChannel.MapMode.READ_WRITE);
            }
        }
    }

    /** Returns whether the creation of the file was interrupted: {@link #create} writes its first page last. */
    static boolean isUnfinished(final Path path) throws IOException {
        synchronized (MONITORS.of(path.toAbsolutePath().getParent())) { // see peer()
            final ByteBuffer page = ByteBuffer.allocate(SegmentHeader.PAGE_LENGTH);
            try (FileChannel channel = StoreFiles.open(path, StandardOpenOption.READ)) {
                StoreFiles.read(channel, page, 0);
            }
            page.flip();
            return page.equals(ByteBuffer.allocate(page.limit()));
        }
    }

    /** Maps the file. Returns null if it is missing or damaged. */
    static JournalControl openOrNull(final Path directory) throws IOException {
        synchronized (MONITORS.of(directory)) { // see peer()
            final Path path = directory.resolve(NAME);
            final boolean isWritable = Files.isWritable(path);
            try (FileChannel channel = StoreFiles.openExisting(path, isWritable)) {
                final SegmentHeader header = SegmentHeader.read(path, channel);
                return header == null || channel.size() < LENGTH
                        ? null
                        : new JournalControl(
                                directory,
                                channel,
                                header,
                                isWritable ? FileChannel.MapMode.READ_WRITE : FileChannel.MapMode.READ_ONLY);
            } catch (final NoSuchFileException e) {
                return null;
            }
        }
    }

    /**
     * Maps the file of an existing journal. If the journal has no writer, it is {@linkplain FrameJournal#recover recovered} first.
     *
     * @param directory of the journal.
     * @return the control file.
     * @throws IOException if the directory contains no journal, or the file is damaged.
     */
    public static JournalControl open(final Path directory) throws IOException {
        final FrameKernels kernels = Kernels.select();
        boolean isComplete;
        try {
            isComplete = FrameJournal.recover(directory, kernels, SystemEpochClock.INSTANCE);
        } catch (final IOException e) { // the intact frames stay readable, and a check of the journal reports the cause
            try (JournalControl left = openOrNull(directory)) {
                if (left == null) {
                    throw e;
                }
                isComplete = left.durable() == left.written()
                        && !new TailRecovery(directory, left, kernels, StoreFiles.PLAIN).hidesFrames();
            }
        }
        final JournalControl control = openAsItIs(directory);
        control.hiddenFrom = isComplete ? NOT_DAMAGED : control.readable();
        return control;
    }

    /** Returns the first frame that the file hides, if it could not be repaired. Otherwise returns {@link #NOT_DAMAGED}. */
    public long hiddenFrom() {
        return hiddenFrom == readable() ? hiddenFrom : NOT_DAMAGED;
    }

    /** Does the same as {@link #open} without a recovery, for a caller that decides nothing by the positions. */
    public static JournalControl openAsItIs(final Path directory) throws IOException {
        final JournalControl control = openOrNull(directory);
        if (control == null) {
            throw JournalDirectory.hasJournal(directory)
                    ? new StoreException(
                            directory, "its control file is damaged. Repair it: venation link verify " + directory)
                    : Refusals.noJournal(directory);
        }
        return control;
    }

    /** Returns the trusted state, for the link's own classes. Allocates nothing while it is unchanged. */
    public SiteState state() {
        return keeper.current();
    }

    /** Reads the state from its files, because a killed process can have changed it without a trace in this file. */
    public SiteState reloadState() throws IOException {
        return keeper.reload();
    }

    /**
     * Changes the state durably, and repairs its files and the hints. Any thread of any process.
     *
     * @param change gets the latest state.
     * @return the new state.
     * @throws IOException if the disk fails. The change can still take effect.
     */
    public SiteState update(final Consumer<SiteState> change) throws IOException {
        return update(change, StoreFiles.PLAIN);
    }

    SiteState update(final Consumer<SiteState> change, final StoreFiles files) throws IOException {
        requireInPlace();
        synchronized (MONITORS.of(directory)) { // see peer()
            try (FileChannel file = StoreFiles.open(directory.resolve(NAME), StandardOpenOption.WRITE);
                    SystemLock _ = SystemLock.take(file)) {
                return keeper.update(change, files);
            }
        }
    }

    /** Does the same for a change that can wait: it is dropped if the disk has no space for the state. */
    void tryUpdate(final Consumer<SiteState> change, final StoreFiles files) throws IOException {
        try {
            update(change, files);
        } catch (final IOException e) {
            if (!SystemError.isDiskFull(e)) {
                throw e;
            }
        }
    }

    /** Repairs the files of the state, and the hints that do not belong to the writer. Call it about once a second. */
    public void checkHints() throws IOException {
        restoreFile();
        final SiteState state = keeper.reload();
        if (!state.isSettled || !describes(state) || !JournalHistory.of(state).isMirrored(directory)) {
            tryUpdate(_ -> {}, StoreFiles.PLAIN);
        }
        if (!state.role().isCopy()) {
            peers.correctHints(state.epoch().id());
        }
    }

    /** Restores the length and the header of the file. No other process can open it without them. */
    void restoreFile() throws IOException {
        synchronized (MONITORS.of(directory)) { // see peer()
            requireInPlace();
            final Path path = directory.resolve(NAME);
            try (FileChannel file = StoreFiles.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                if (file.size() < LENGTH || SegmentHeader.read(path, file) == null) {
                    StoreFiles.writeZeroes(file, file.size(), Math.max(0, LENGTH - file.size()));
                    StoreFiles.write(file, header.page(format()), 0);
                }
            }
        }
    }

    /** Returns whether the hints agree with a state. */
    boolean describes(final SiteState state) {
        return stamp() == state.commit && roleHint() == roleHint(state) && firstHint() == state.first;
    }

    private static long roleHint(final SiteState state) {
        return !state.role().leads() ? ALL_BITS : 0;
    }

    /** Sets the hints for a state that is durable. */
    void hints(final SiteState state) {
        set(IS_COPY_OFFSET, roleHint(state));
        set(FIRST_OFFSET, state.first);
        stamp(state.commit);
    }

    /** Returns the commit of the state that the hints describe, or 0 if it is unknown. */
    long stamp() {
        final long stamp = get(STAMP_OFFSET);
        return stamp == ~get(STAMP_CHECK_OFFSET) ? Math.max(0, stamp) : 0;
    }

    void stamp(final long commit) {
        set(STAMP_OFFSET, commit);
        set(STAMP_CHECK_OFFSET, ~commit);
    }

    long roleHint() {
        return get(IS_COPY_OFFSET);
    }

    boolean hintsCopy() {
        return isSet(IS_COPY_OFFSET);
    }

    long firstHint() {
        return get(FIRST_OFFSET);
    }

    int requiredSitesHint() {
        final long count = get(REQUIRED_OFFSET);
        return count < 0 || count > PEER_LIMIT ? 0 : (int) count;
    }

    /** Returns a number that shows or triggers work of the link. */
    public long get(final Gauge gauge) {
        return get(gauge.offset);
    }

    /** Sets such a number, if the file is writable. */
    public void set(final Gauge gauge, final long value) {
        if (isWritable()) {
            set(gauge.offset, value);
        }
    }

    /** Adds to such a number atomically. The file must be writable. */
    public void add(final Gauge gauge, final long count) {
        LONG.getAndAdd(memory, (long) gauge.offset, count);
    }

    /**
     * Returns whether this process can write the file.
     *
     * @return false if the file system or the permissions prevent it.
     */
    public boolean isWritable() {
        return !memory.isReadOnly();
    }

    /**
     * Checks that the journal is still in its directory. Otherwise the process would go on with deleted files.
     *
     * @throws StoreException if the directory was deleted or replaced.
     * @throws IOException    if it cannot be read.
     */
    public void requireInPlace() throws IOException {
        StoreFiles.requireInPlace(directory.resolve(NAME), fileKey);
    }

    /**
     * Returns the header of the stream. Its sequence and chain head are those with which this journal began.
     *
     * @return the header.
     */
    public SegmentHeader header() {
        return header;
    }

    /**
     * Returns what the payloads contain. The writer sets it before the first frame, so read the position first.
     *
     * @return {@link StreamContent#BYTES} unless a writer has {@linkplain FrameJournal#declare declared} messages.
     */
    public StreamContent content() {
        return keeper.hasMessages() ? StreamContent.MESSAGES : StreamContent.BYTES;
    }

    boolean hintsMessages() {
        return isSet(MESSAGES_OFFSET);
    }

    void content(final StreamContent content) {
        set(MESSAGES_OFFSET, content == StreamContent.MESSAGES ? ALL_BITS : 0);
    }

    /**
     * Returns whether the {@link #content()} is final.
     *
     * @return false until the journal has had a frame.
     */
    public boolean isContentDecided() {
        return written() > header.firstSequence();
    }

    /** Returns the format of the segments. Another process can change it until the first frame. */
    SegmentFormat format() {
        if (!wasPacked && !isPacked()) {
            return SegmentFormat.PADDED_BYTES;
        }
        if (content() == StreamContent.BYTES) {
            return SegmentFormat.PACKED_BYTES;
        }
        return hasBlocks() ? SegmentFormat.PACKED_BLOCKS : SegmentFormat.PACKED_MESSAGES;
    }

    /**
     * Returns whether the journal has format 3. It gets that before its first block of compressed messages, and keeps it.
     *
     * @return false if earlier releases can read all its messages.
     */
    public boolean hasBlocks() {
        if (!hasBlocks && version() == SegmentFormat.PACKED_BLOCKS.version) { // one changed bit must not raise it
            try {
                final byte[] page = memory.asSlice(0, SegmentHeader.PAGE_LENGTH).toArray(ValueLayout.JAVA_BYTE);
                if (SegmentHeader.decode(directory, ByteBuffer.wrap(page)) != null) {
                    hasBlocks = true;
                }
            } catch (final StoreException _) {
                return false;
            }
        }
        return hasBlocks;
    }

    /** Raises the journal to format 3, durably. Caller: its writer. Idempotent. */
    void allowBlocks(final StoreFiles files) throws IOException {
        if (!hasBlocks()) {
            requireInPlace();
            create(directory, header, SegmentFormat.PACKED_BLOCKS, files).close();
        }
    }

    private boolean isPacked() {
        return version() == FrameEntry.VERSION || hasBlocks();
    }

    private short version() {
        return (short) get(SegmentHeaderEncoder.versionEncodingOffset());
    }

    /**
     * Returns the generation of the last {@link JournalFork}. It rises before a rewind removes a frame. So compare it after a read.
     *
     * @return 0 if the journal was never rewound.
     */
    public long generation() {
        final SiteState state = state();
        return stamp() == state.commit
                ? generationHint()
                : Math.max(generationHint(), JournalHistory.of(state).generation());
    }

    long generationHint() {
        final long first = get(GENERATION_OFFSET);
        final long second = get(GENERATION_OFFSET + (long) Long.BYTES);
        final long third = get(GENERATION_OFFSET + 2L * Long.BYTES);
        return (first & second) | (first & third) | (second & third); // the disk can change one copy
    }

    void generation(final long generation) {
        for (long copy = 0; copy < 3; copy++) {
            set(GENERATION_OFFSET + copy * Long.BYTES, generation);
        }
    }

    /**
     * Tells when to call {@link TakeOver#list} again.
     *
     * @return a number that changes after each change of that list.
     */
    public long takeOverChanges() {
        return get(TAKE_OVERS_OFFSET);
    }

    void onTakeOversChanged() {
        set(TAKE_OVERS_OFFSET, takeOverChanges() + 1);
    }

    /** Returns a number that changes after the writer has removed segments or frames that it will write anew. */
    long fileChanges() {
        return get(FILES_OFFSET);
    }

    void onFilesReplaced() {
        set(FILES_OFFSET, fileChanges() + 1);
    }

    void isRewinding(final boolean isRewinding) {
        set(REWINDING_OFFSET, isRewinding ? ALL_BITS : 0);
    }

    /** Makes all values durable. */
    public void force() throws IOException {
        force(StoreFiles.PLAIN);
    }

    void force(final StoreFiles files) throws IOException {
        final Path path = directory.resolve(NAME);
        synchronized (MONITORS.of(directory)) { // closing the file would release the lock of another thread
            try (FileChannel file = StoreFiles.open(path, StandardOpenOption.WRITE)) {
                set(FILES_OFFSET, fileChanges()); // after a failed force, the system treats the page as clean
                files.force(path, file);
            }
        }
    }

    private boolean isSet(final long offset) {
        return Long.bitCount(get(offset)) > Long.SIZE / 2;
    }

    long get(final long offset) {
        return (long) LONG.getAcquire(memory, offset);
    }

    void set(final long offset, final long value) {
        LONG.setRelease(memory, offset, value);
    }

    /**
     * Returns the sequence of the first kept frame.
     *
     * @return ≥ 0.
     */
    public long first() {
        final long hint = firstHint();
        final long stored = state().first;
        return hint == stored || (hint == confirmedFirst && hint > stored) ? hint : votedFirst(stored);
    }

    /** Chooses the first frame by two of three votes: an earlier release sets only the hint, and damage can remove a segment. */
    long votedFirst(final long stored) {
        final long hint = firstHint();
        try {
            final long[] segments = hint == stored ? new long[0] : SegmentFiles.list(directory);
            // An earlier release raises the hint by one segment at a time, before it deletes that segment.
            if (segments.length == 0 || hint > segments[Math.min(1, segments.length - 1)]) {
                return stored;
            }
            final long first = Math.clamp(segments[0], Math.min(hint, stored), Math.max(hint, stored));
            confirmedFirst = first == hint ? hint : -1;
            return Math.max(first, stored);
        } catch (final IOException _) {
            return stored;
        }
    }

    /** Sets the first kept frame, before earlier segments are deleted. */
    void first(final long sequence, final StoreFiles files) throws IOException {
        tryUpdate(state -> state.first = sequence, files);
        set(FIRST_OFFSET, sequence);
    }

    /** Raises the first kept frame. If several processes do that, the method returns true in one of them. */
    boolean raiseFirst(final long sequence) throws IOException {
        final AtomicBoolean isRaised = new AtomicBoolean();
        tryUpdate(
                state -> {
                    isRaised.set(state.first < sequence);
                    state.first = Math.max(state.first, sequence);
                },
                StoreFiles.PLAIN);
        set(FIRST_OFFSET, Math.max(first(), sequence));
        return isRaised.get();
    }

    /**
     * Returns the sequence of the next frame. All frames before it survive the end of the writer's process.
     *
     * @return ≥ 0.
     */
    public long written() {
        return written.sequence();
    }

    /**
     * Returns the end of the durable frames. All frames before this sequence survive a loss of power.
     *
     * @return ≥ 0.
     */
    public long durable() {
        return durable.sequence();
    }

    /**
     * Returns the end of the frames that this journal must have. If it is beyond {@link #durable()}, the disk has lost frames.
     *
     * @return a position that was durable here, not always the latest one.
     */
    public long expectedEnd() {
        final SiteState state = state();
        return Math.max(state.end.sequence(), state.refillEnd);
    }

    /**
     * Returns the end of the frames that will never change. If the frames originate here, these are the durable ones:
     * after a loss of power, the writer gives the sequences of lost frames to new ones. If they come from another site,
     * lost frames arrive again.
     *
     * @return ≥ 0.
     */
    public long readable() {
        return isCopy() ? written() : durable();
    }

    /**
     * Returns whether the frames come from another site.
     *
     * @return false if they originate here.
     */
    public boolean isCopy() {
        return state().role().isCopy();
    }

    /**
     * Returns a damaged frame that a reader has found.
     *
     * @return its sequence, or {@link #NOT_DAMAGED}. If the disk has changed the record, the next reader finds the frame
     *     again.
     */
    public long damaged() {
        final long damaged = get(DAMAGED_OFFSET);
        return damaged == get(DAMAGED_AGAIN_OFFSET) ? damaged - 1 : NOT_DAMAGED;
    }

    /**
     * Reports a damaged frame, so that the process that is connected to another site requests it there.
     *
     * @param sequence of the frame, or {@link #NOT_DAMAGED} after its repair.
     */
    public void damaged(final long sequence) {
        if (isWritable()) {
            set(DAMAGED_OFFSET, sequence + 1);
            set(DAMAGED_AGAIN_OFFSET, sequence + 1);
        }
    }

    /** Does the same for a caller that repeats its report. It must not keep another segment from its repair. */
    public void damagedAgain(final long sequence) {
        final long pending = damaged();
        if (pending < first() || pending >= durable() || header.segmentOf(pending) == header.segmentOf(sequence)) {
            damaged(sequence);
        } else {
            set(Gauge.OTHER_DAMAGE, sequence + 1);
        }
    }

    /**
     * Returns how many datagrams of other sites were dropped, because they were forged, changed or repeated.
     *
     * @return ≥ 0, since the journal exists.
     */
    public long refusedDatagrams() {
        return get(REFUSED_OFFSET);
    }

    /**
     * Counts datagrams that this process has dropped. Several processes can connect the journal to other sites.
     *
     * @param count since the last call, ≥ 0.
     */
    public void addRefusedDatagrams(final long count) {
        LONG.getAndAdd(memory, (long) REFUSED_OFFSET, count);
    }

    /**
     * Returns the written position with its chain head.
     *
     * @return the position, or null if the writer was killed while it changed the position.
     */
    public Position writtenPosition() {
        return written.get();
    }

    /**
     * Returns the durable position with its chain head.
     *
     * @return the position, or null if the writer was killed while it changed the position.
     */
    public Position durablePosition() {
        return durable.get();
    }

    /** Copies the written position. Returns its sequence, or -1 if the writer is changing it. Allocates nothing. */
    long copyWritten(final byte[] head) {
        return written.copy(head);
    }

    /**
     * Copies the durable position. Allocates nothing.
     *
     * @param head receives the head of the receipt chain before it, 32 bytes.
     * @return the sequence of the next frame, or -1 if another thread is changing the position.
     */
    public long copyDurable(final byte[] head) {
        return durable.copy(head);
    }

    /**
     * Copies the end of the frames that never change, see {@link #readable()}. Allocates nothing.
     *
     * @param head receives the head of the receipt chain before it, 32 bytes.
     * @return the sequence of the next frame, or -1 if another thread is changing the position.
     */
    public long copyReadable(final byte[] head) {
        return isCopy() ? copyWritten(head) : copyDurable(head);
    }

    /** Sets the written and the durable position. */
    void end(final Position end) {
        final byte[] head = end.chainHead().toBytes();
        written(end.sequence(), head);
        durable(end.sequence(), head);
    }

    void written(final long sequence, final byte[] head) {
        written.set(sequence, head);
        if (isCopy()) {
            Futex.wake(written.wordAddress());
        }
    }

    void durable(final long sequence, final byte[] head) {
        durable.set(sequence, head);
        Futex.wake(durableWordAddress());
    }

    long durableWordAddress() {
        return durable.wordAddress();
    }

    int durableWord() {
        return (int) durable.word();
    }

    /** Writes the writer's own values again, if the file has other ones. */
    void restore(final StreamContent content) {
        if (isSet(MESSAGES_OFFSET) != (content == StreamContent.MESSAGES)) {
            content(content);
        }
        written.restore();
        durable.restore();

        final long generation = JournalHistory.of(state()).generation();
        if (generationHint() != generation) {
            generation(generation);
        }
    }

    /** Returns whether a second writer has appended. It gets in if the lock file is deleted. */
    boolean isOvertaken() {
        return written.isOvertaken() && stamp() >= state().commit;
    }

    /**
     * Sleeps until {@link #readable()} changes. It can return early, but not because of an interrupt.
     *
     * @param sequence  the method returns at once if this frame is readable.
     * @param timeoutNs longest sleep. A writer of release 0.1.0 ends no sleep.
     */
    public void awaitReadable(final long sequence, final long timeoutNs) {
        final ControlPosition position = isCopy() ? written : durable;
        final long word = position.word();
        if (readable() <= sequence) {
            await(position.wordAddress(), word, timeoutNs);
        }
    }

    /**
     * Sleeps until the durable position of a site changes. It can return early, but not because of an interrupt.
     *
     * @param count     as for {@link #replicated}.
     * @param sequence  the method returns at once if this frame is durable at so many sites.
     * @param timeoutNs longest sleep. With several sites, it can miss a change at its very start. A source of release 0.1.0 ends no sleep.
     */
    public void awaitReplicated(final int count, final long sequence, final long timeoutNs) {
        final long word = get(PeerTable.SITES_WORD_OFFSET);
        if (replicated(count) <= sequence) {
            await(memory.address() + PeerTable.SITES_WORD_OFFSET, word, timeoutNs);
        }
    }

    private void await(final long address, final long word, final long timeoutNs) {
        if (!Futex.await(address, (int) word, timeoutNs)) {
            LockSupport.parkNanos(timeoutNs / POLL_DIVISOR);
        }
    }

    void timeMs(final long sequence, final long timeMs) {
        set(timeOffset(sequence), timeMs);
    }

    /**
     * Returns the age of a frame, by the clock of the site that has written it.
     *
     * @param directory of the journal.
     * @param sequence  of the frame.
     * @param nowMs     ms since 1970.
     * @return ms, 0 if the frame is not written yet. The age of a frame before the last 65,536 is that of its segment.
     * @throws IOException if the disk fails.
     */
    public long ageMs(final Path directory, final long sequence, final long nowMs) throws IOException {
        final long written = written();
        if (sequence >= written) {
            return 0;
        }
        final long timeMs = written - sequence <= TIME_COUNT
                ? get(timeOffset(sequence))
                : SegmentFiles.modifiedMs(
                        directory, header.segmentOf(Math.max(sequence, first()))); // its own segment can be deleted
        return timeMs == 0 ? 0 : Math.max(0, nowMs - timeMs);
    }

    private static long timeOffset(final long sequence) {
        return TIMES_OFFSET + sequence % TIME_COUNT * Long.BYTES;
    }

    /**
     * Returns the entry of a peer.
     *
     * @param name of the peer, not empty. Only its first {@link PeerStatus#NAME_LIMIT} bytes of UTF-8 count.
     * @return its entry, new if there was none. If all are in use, the new entry replaces an unreachable peer.
     */
    public PeerStatus peer(final String name) {
        // A POSIX lock excludes other processes, but not other threads.
        // The system also releases it if any thread closes this file.
        synchronized (MONITORS.of(directory)) {
            try (FileChannel file = StoreFiles.open(directory.resolve(NAME), StandardOpenOption.WRITE);
                    SystemLock _ = SystemLock.take(file)) {
                return peers.findOrAdd(name);
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /**
     * Returns the entries of all peers.
     *
     * @return a new list.
     */
    public List<PeerStatus> peers() {
        return peers.list();
    }

    /**
     * Returns the position that is durable at a number of other sites.
     *
     * @param count of sites, 1..{@value #PEER_LIMIT}.
     * @return the end of the frames that are durable at this many sites, 0 if fewer have connected in this epoch. Allocates
     *     nothing.
     */
    public long replicated(final int count) {
        return replicated(count, state().epoch().id());
    }

    /** Does the same for the reports that the sites have made in one epoch. */
    public long replicated(final int count, final UUID epochId) {
        return peers.replicated(count, epochId, state().epoch().id().equals(epochId) ? durable() : 0);
    }

    /**
     * Keeps each segment until it is durable at a number of other sites, whatever the {@link Retention} of any process is. A
     * new site begins at the first kept frame, so {@link #replicated} would otherwise include frames that exist nowhere.
     *
     * @param count of sites, 0..{@value #PEER_LIMIT}. It applies until the next call. A copy ignores it.
     */
    public void requireSites(final int count) {
        try {
            if (state().requiredSites != count) {
                final long reached = Watermark.of(this);
                tryUpdate(
                        state -> {
                            state.requiredSites = count;
                            state.watermark = Math.max(state.watermark, reached);
                        },
                        StoreFiles.PLAIN);
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        set(REQUIRED_OFFSET, count);
    }

    /**
     * Returns the end of the frames that may be deleted, see {@link #requireSites}. A writer of messages needs the last one. In a journal
     * with blocks, it finds the sequences of producers in as many frames as a segment has.
     */
    long deletable() {
        final int count = Math.max(state().requiredSites, requiredSitesHint()); // an earlier release sets only the hint
        final long last = isSet(REWINDING_OFFSET) ? 0 : durable() - 1;
        final long end = count == 0 || isCopy() ? last : Math.min(last, replicated(count));
        return hasBlocks() ? end - header.segmentFrames() : end;
    }

    /** Unmaps the file. */
    @Override
    public void close() {
        synchronized (arena) {
            if (arena.scope().isAlive()) {
                arena.close();
            }
        }
    }
}
