package io.venation.journal;

import io.venation.frame.internal.OwnerThread;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.GapRecorder;
import io.venation.journal.internal.JournalChain;
import io.venation.journal.internal.JournalDirectory;
import io.venation.journal.internal.JournalFork;
import io.venation.journal.internal.JournalLock;
import io.venation.journal.internal.JournalSegment;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.RecordedGaps;
import io.venation.journal.internal.Refusals;
import io.venation.journal.internal.SavedTail;
import io.venation.journal.internal.SegmentDraft;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.SegmentFormat;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.Segments;
import io.venation.journal.internal.SiteRole;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.Watermark;
import io.venation.journal.internal.control.ControlMap;
import io.venation.journal.internal.state.StateFiles;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.seal.ResultCode;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import io.venation.store.internal.StoreLock;
import io.venation.store.internal.SystemError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.LangUtil;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Writes a stream of sealed frames to files. A journal has one writer at a time.
 *
 * <pre>
 *   frames-0000000000000000            frames-0000000000004096
 *   +--------+-------+----------+      +--------+-------+----------+
 *   | header | table | payloads |      | header | table | payloads | ...
 *   +--------+-------+----------+      +--------+-------+----------+
 *     chain head before frame 0          chain head before frame 4096
 * </pre>
 *
 * <p>The sequence of a frame gives its file and its entry in the table. The zeroes after a payload are not stored. A journal
 * of format 1, which stores them, keeps its format.
 *
 * <p>One thread appends. Another thread may call {@link #force} and {@link #retain} meanwhile; {@link JournalCommit} does
 * both. A frame survives the end of the process when {@link #append} has returned, and a loss of power when {@link
 * #force} has returned. Allocates nothing between segments.
 *
 * <p>{@link #append} waits for the disk only in these cases: for the first frame of a journal, if the forces are four segments
 * behind or have failed, and for each new segment of format 1.
 */
public final class FrameJournal implements AutoCloseable {
    /** Number of frames in a full segment of a new stream (up to 51 MB). */
    public static final int SEGMENT_FRAMES = 4_096;

    private static final int LOCK_ATTEMPTS = 40;
    private static final long LOCK_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(25);

    final Path directory;
    private final StoreFiles files;
    private final EpochClock clock;
    private StoreLock lock;
    private final FrameKernels kernels;
    private final JournalChain chain;
    private final byte[] head = new byte[ReceiptLayout.DIGEST_LENGTH];
    private final OwnerThread owner = new OwnerThread();

    /** Held during a rewind, a declaration or a restart, so that no other thread releases the journal. */
    private final Object changeLock = new Object();

    private JournalControl control;
    private OpenSegments segments;
    /** Whether a rewind, a restart or a declaration has failed halfway. Only the next writer can then append. */
    private boolean needsRecovery;

    private volatile boolean isClosed;

    private Object lockKey;

    /** The epoch in which this writer appends frames of its own; null if they come from another site. */
    private UUID ownEpoch;

    /** Held during an append, so that another thread can stop the writer. */
    private final Object appendLock = new Object();

    /** Why a journal is opened. */
    private enum Purpose {
        WRITE,
        COPY,
        RECOVER
    }

    private FrameJournal(
            final Path directory, final FrameKernels kernels, final EpochClock clock, final StoreFiles files)
            throws IOException {
        this.directory = directory;
        this.clock = clock;
        this.files = files;
        this.kernels = kernels;
        chain = new JournalChain(kernels, () -> control.state());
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
        return create(directory, new SiteState(header, isCopy), kernels, clock);
    }

    /** Does the same with a prepared state, so that no other process sees the journal without it. */
    public static FrameJournal create(
            final Path directory, final SiteState state, final FrameKernels kernels, final EpochClock clock)
            throws IOException {
        return create(directory, state, kernels, clock, StoreFiles.PLAIN);
    }

    static FrameJournal create(
            final Path directory,
            final SiteState state,
            final FrameKernels kernels,
            final EpochClock clock,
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
            journal.begin(state);
            return journal;
        } catch (final IOException | RuntimeException e) {
            journal.abandon();
            for (final String name : StateFiles.NAMES) {
                Files.deleteIfExists(directory.resolve(name));
            }
            Files.deleteIfExists(directory.resolve(ControlMap.NAME)); // a full disk can leave a part of it
            throw e;
        }
    }

    private void begin(final SiteState state) throws IOException {
        state.commit = 1;
        StateFiles.write(directory, state, files);
        attach();
        files.forceDirectory(directory);
        position(state.end);
        control.hints.describe(state.header, state.commit);
        ownEpoch = state.role().isCopy() ? null : state.epoch().id();
    }

    private void attach() throws IOException {
        lockKey = StoreFiles.fileKey(directory.resolve(StoreLock.NAME));
        if (!ControlMap.isAllocated(directory) && StateFiles.read(directory) != null) { // a store has such a file too
            ControlMap.allocate(directory);
        }
        control = new JournalControl(directory);
        if (!control.isWritable()) {
            throw new AccessDeniedException(directory.resolve(ControlMap.NAME).toString());
        }
        segments = new OpenSegments(directory, control, files);
    }

    /**
     * Opens a journal and recovers it. Removes incomplete frames at its end, and finishes an interrupted {@link #rewind} or {@link #restart}.
     *
     * @param directory of the journal.
     * @param kernels   of the appending thread.
     * @param clock     the current time, for the age of frames.
     * @param isCopy    true if the frames come from another site. If durable frames are missing at the end, the journal is
     *                  then opened without them. Otherwise the method throws, because their sequences must not be used
     *                  again. Call {@link #follow} before the first frame of another site.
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
        return open(directory, kernels, clock, isCopy ? Purpose.COPY : Purpose.WRITE, files);
    }

    private static FrameJournal open(
            final Path directory,
            final FrameKernels kernels,
            final EpochClock clock,
            final Purpose purpose,
            final StoreFiles files)
            throws IOException {
        final FrameJournal journal = new FrameJournal(directory, kernels, clock, files);
        try {
            journal.attach();
            journal.recover(purpose);
            journal.ownEpoch =
                    purpose == Purpose.WRITE ? journal.control.state().epoch().id() : null;
            return journal;
        } catch (final IOException | RuntimeException e) {
            journal.abandon();
            throw e;
        }
    }

    private void recover(final Purpose purpose) throws IOException {
        control.keeper.tryUpdate(_ -> {}, files);
        if (purpose == Purpose.WRITE && !control.state().isWritable()) {
            throw Refusals.notWritable(directory, control.state());
        }
        final JournalRestart restart = new JournalRestart(directory, control, kernels, files);
        restart.settle();
        new JournalRewind(directory, control, kernels, files).settle();
        restart.migrate();
        dropEndOfOtherHistory();
        final JournalEnd found = JournalEnd.find(directory, control, kernels);
        publishSegments(found);
        final JournalEnd end =
                installRepair(found.next(), Math.max(found.next(), found.known().sequence()))
                        ? JournalEnd.find(directory, control, kernels)
                        : found;
        if (end.lacksFrames()) {
            control.keeper.update(state -> state.end = end.known(), files);
            if (purpose != Purpose.COPY
                    && !control.isCopy()) { // readers report these frames, and a repair can restore them
                control.file.publish(end.known());
                control.damagedAgain(Math.max(end.next(), control.first()));
                needsRecovery = true;
                if (purpose == Purpose.WRITE) {
                    throw Refusals.missing(directory, end.next(), end.known().sequence());
                }
                return;
            }
        }
        resume(end);
        if (control.state().hasEndOfPeer && !end.lacksFrames()) {
            control.keeper.tryUpdate(state -> state.hasEndOfPeer &= state.end.sequence() > next(), files);
        }
        if (purpose == Purpose.WRITE) {
            requireNoOlderFile();
        }
        if (purpose == Purpose.WRITE && !control.state().gaps.gaps().isEmpty()) {
            // The gaps of a former source can reach beyond the end.
            control.keeper.update(
                    state -> state.gaps = state.gaps.until(new ChainPosition(next(), chainHead())), files);
        }
    }

    /** The writer of a restored original can have reached the end of a peer with other frames. That end must not prove them damaged. */
    private void dropEndOfOtherHistory() throws IOException {
        final ChainPosition end = control.state().end;
        if (!control.state().hasEndOfPeer) {
            return;
        }

        final long first = control.header().segmentOf(Math.max(0, end.sequence() - 1));
        try (JournalReader reader = new JournalReader(directory, control, kernels)) {
            final SegmentHeader header = reader.segmentHeader(first);
            if (header != null && JournalEnd.contradicts(reader, first, end)) {
                control.keeper.update(
                        state -> {
                            state.end = new ChainPosition(first, header.chainHead());
                            state.hasEndOfPeer = false;
                        },
                        files);
            }
        }
    }

    /** A file from before a rewind has valid frames. A writer would continue their numbers, which belong to another history. */
    private void requireNoOlderFile() throws IOException {
        final long first = control.header().segmentOf(Math.max(0, next() - 1));
        try (JournalReader reader = new JournalReader(directory, control, kernels)) {
            if (control.generation() > 0
                    && JournalEnd.contradicts(reader, first, new ChainPosition(next(), chainHead()))) {
                control.damagedAgain(first);
                throw new StoreException(
                        directory,
                        "the frames from " + first
                                + " on belong to another history, as those of a restored file do. Repair them: venation link verify "
                                + directory);
            }
        }
    }

    /**
     * Replaces a segment by the draft that a repair has submitted, and returns whether it has. Without space, it drops the draft.
     *
     * @param end     of the frames in the present files.
     * @param longest end of the frames that the journal may have afterwards.
     */
    private boolean installRepair(final long end, final long longest) throws IOException {
        try (SegmentDraft draft = SegmentDraft.take(directory, control)) {
            if (draft == null || draft.file.first >= longest) {
                return false;
            }
            draft.complete(end, longest, files);
            segments.replace(draft);
            return true;
        } catch (final IOException e) {
            if (!SystemError.isDiskFull(e) || segments.isLost()) {
                throw e;
            }
            return false;
        }
    }

    /** Gives the pending segments before an end their final names, and deletes the files that have no valid header. */
    private void publishSegments(final JournalEnd end) throws IOException {
        final List<Long> firsts = end.segments();
        SegmentFiles.delete(
                directory, SegmentFiles.PREFIX, firsts.isEmpty() ? 0 : firsts.getFirst() + 1, Long.MAX_VALUE);
        for (int i = 1; i < firsts.size(); i++) {
            try (JournalSegment full = Segments.openToWrite(directory, control.file, firsts.get(i - 1));
                    JournalSegment next = Segments.openPending(directory, control.file, firsts.get(i))) {
                // the last writer may have failed to force them
                full.rewrite(Math.clamp(end.durableEnd(), full.first, full.limit), full.limit);
                full.force(files);
                next.writeHeader(next.header(), control.file.format());
                next.force(files);
                next.publish(directory, files);
            }
        }
    }

    /**
     * Takes the lock of a journal without a writer for a moment, unless its control file already shows the end of its segments. It
     * finishes interrupted changes, and makes the positions anew. It changes no role, and does nothing if this user cannot write.
     *
     * @param directory of the journal.
     * @param kernels   of the calling thread.
     * @param clock     the current time.
     * @throws IOException if the disk fails.
     */
    public static void recover(final Path directory, final FrameKernels kernels, final EpochClock clock)
            throws IOException {
        if (!Files.isDirectory(directory) || hasWriter(directory) || !JournalDirectory.hasJournal(directory)) {
            return;
        }
        try {
            try (JournalControl control = JournalControl.openAsItIs(directory)) {
                if (!control.isWritable() || isRecovered(directory, control, kernels)) {
                    return;
                }
            }
            open(directory, kernels, clock, Purpose.RECOVER, StoreFiles.PLAIN).close();
        } catch (final StoreException | NoSuchFileException e) {
            if (!hasWriter(directory)) {
                throw e;
            }
        }
    }

    /**
     * Opens the control file for a command or a service that acts on the state, after a {@linkplain #recover recovery}. If that fails, the
     * intact frames stay readable, and a check of the journal reports the cause.
     */
    public static JournalControl openRecovered(final Path directory) throws IOException {
        try {
            recover(directory, Kernels.select(), SystemEpochClock.INSTANCE);
        } catch (final IOException _) {
            // the next line throws if not even a reader can open it
        }
        return JournalControl.open(directory);
    }

    private static boolean isRecovered(final Path directory, final JournalControl control, final FrameKernels kernels)
            throws IOException {
        final SiteState state = control.state();
        final JournalEnd end = JournalEnd.find(directory, control, kernels);
        return control.file.isAt(end.position(control.isCopy()))
                && (!end.lacksFrames() || end.known().equals(state.end))
                && control.hints.stateCommit() == state.commit
                && JournalRestart.isSettled(directory)
                && !SegmentDraft.isSubmitted(directory, control.generation())
                && JournalRewind.isSettled(directory, state);
    }

    /** Returns whether a process has a journal open for writing: a writer or a sink. */
    public static boolean hasWriter(final Path directory) throws IOException {
        return JournalLock.hasWriter(directory);
    }

    /** Cuts off all data after the last frame, forces the rest, and continues there. */
    private void resume(final JournalEnd end) throws IOException {
        final long next = end.next();
        if (end.chainHead() == null) {
            throw new StoreException(
                    directory,
                    "the file of frame " + (next - 1)
                            + " is damaged or missing. Keep this directory, and copy the stream into a new directory");
        }
        Segments.deletePending(directory, control.file);

        if (next < control.first()) {
            control.keeper.update(state -> state.first = next, files);
        }
        final long own = control.header().segmentOf(next);
        final boolean hasOwn = next == 0 || Files.exists(SegmentFiles.path(directory, own));
        final long first = hasOwn ? own : control.header().segmentOf(next - 1); // the last segment can be full
        if (Files.exists(SegmentFiles.path(directory, first))) {
            final JournalSegment segment = Segments.openToWrite(directory, control.file, first);
            segments.resume(segment);
            segment.truncate(next);
            // the last writer may have failed to force them
            segment.rewrite(Math.clamp(end.durableEnd(), first, next), next);
            segment.force(files);
        }
        files.forceDirectory(directory);
        control.hints.onFilesReplaced(); // a reader can have open a deleted file, with frames that were never durable
        position(end.position(true));
        control.hints.hasFailedForce(false);
    }

    /** Returns an epoch that begins at the end of this journal. All frames must be durable. */
    public StreamEpoch nextEpoch(final UUID id, final StreamEpoch.Cause cause) throws IOException {
        return epochs().next(id, cause);
    }

    /**
     * Makes this site the original of a new epoch, durably, and makes a further change in the same write of the state. If durable
     * frames are missing, it records a fork.
     */
    public void lead(final StreamEpoch epoch, final Consumer<SiteState> change) throws IOException {
        control.peers.resetBeyond(0); // the entries show what the sites have reported to another original
        enter(control.state().lineage.with(epoch), false, change);
    }

    /** Makes this journal a copy in the epoch of its source, durably. Its frames must be a prefix of the source's. */
    public void follow(final Lineage lineage) throws IOException {
        enter(lineage, true, _ -> {});
    }

    private void enter(final Lineage lineage, final boolean isCopy, final Consumer<SiteState> change)
            throws IOException {
        force();
        epochs().enter(lineage, isCopy, change);
    }

    private JournalEpochs epochs() {
        return new JournalEpochs(directory, control, kernels, files);
    }

    /**
     * Gives up the damaged and missing frames from one on. All other frames and their numbers stay.
     *
     * @param directory of an original.
     * @param first     sequence of the first frame that no site has.
     * @param kernels   of the calling thread.
     * @param clock     the current time.
     * @throws IOException if the disk fails, or has no space for one more segment.
     */
    public static void recordGap(
            final Path directory, final long first, final FrameKernels kernels, final EpochClock clock)
            throws IOException {
        try (FrameJournal journal = open(directory, kernels, clock, Purpose.RECOVER, StoreFiles.PLAIN)) {
            if (!journal.control.state().isWritable()) {
                throw Refusals.notWritable(directory, journal.control.state());
            }
            journal.needsRecovery = false; // the frames that are missing at the end are given up too
            journal.change(() -> {
                try (GapRecorder recorder = new GapRecorder(directory, journal.control, kernels, clock)) {
                    recorder.run(first);
                }
                return null;
            });
        }
    }

    /** Takes the gaps of the journal's source, durably. The frames of this journal must be a prefix of the source's. */
    public void adopt(final RecordedGaps gaps) throws IOException {
        if (!gaps.equals(control.state().gaps)) {
            control.keeper.update(state -> state.gaps = gaps, files);
            control.hints.onFilesReplaced(); // the readers compute their chains again
        }
    }

    /**
     * Moves the frames from a fork on into a {@linkplain JournalFork#tail journal of their own}, and turns this journal into a copy. Removes
     * the signatures and the peers beyond the fork. No thread may append meanwhile.
     *
     * @param fork    sequence of the first frame that differs from the source, below {@link #next()}.
     * @param lineage of the source, whose epoch the journal enters. The caller has checked that epoch.
     * @return the record of the rewind.
     * @throws StoreException if the frame is not kept, or the disk is full. The journal is then unchanged.
     * @throws IOException    if the disk fails. Open the journal again: it is then either unchanged or rewound.
     */
    public JournalFork rewind(final long fork, final Lineage lineage) throws IOException {

        return change(() -> new JournalRewind(directory, control, kernels, files).commit(fork, lineage));
    }

    @FunctionalInterface
    private interface Commit<T> {
        T run() throws IOException;
    }

    /** Closes the segments, commits a change in the state, and lets a recovery finish or undo it. */
    private <T> T change(final Commit<T> commit) throws IOException {
        synchronized (changeLock) {
            requireUsable();
            segments.finish();
            try {
                return commit.run();
            } finally {
                try {
                    recover(Purpose.COPY);
                } catch (final IOException | RuntimeException e) {
                    needsRecovery = true;
                    LangUtil.rethrowUnchecked(e);
                }
            }
        }
    }

    /**
     * Records durably what the payloads contain. Call this before the first frame. No thread may append meanwhile.
     *
     * @param content of the frames that the caller will append.
     * @throws StoreException if the journal has had frames with another content.
     * @throws IOException    if the disk fails. Open the journal again.
     */
    public void declare(final StreamContent content) throws IOException {
        if (Objects.requireNonNull(content, "content") == control.content()) {
            return;
        }
        if (control.isContentDecided()) {
            throw new StoreException(
                    directory,
                    content == StreamContent.BYTES
                            ? "contains messages, not a byte stream. Write with --lines or --framed, or choose a new directory"
                            : "contains a byte stream, not messages. Write without --lines and --framed, or choose a new directory");
        }
        synchronized (changeLock) {
            requireUsable();
            segments.finish();
            needsRecovery = true;
            if (Files.deleteIfExists(SegmentFiles.path(directory, next()))) { // it has only a header
                files.forceDirectory(directory);
            }
            final SegmentFormat format =
                    content == StreamContent.BYTES ? SegmentFormat.PACKED_BYTES : SegmentFormat.PACKED_MESSAGES;
            control.keeper.update(state -> state.format = format, files);
            control.hints.onFilesReplaced();
            needsRecovery = false;
        }
    }

    private void requireUsable() throws IOException {
        control.requireInPlace();
        if (needsRecovery) {
            throw new StoreException(directory, "its disk has failed. Check the disk, and start the command again");
        }
    }

    /** Notes that the next frames come from another site, so that no other writer adds frames of its own. */
    public void becomeCopy() {
        try {
            if (!control.isCopy()) {
                control.keeper.update(state -> state.apply(new SiteRole.Follow()), files);
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Begins anew at a later frame, and moves all present frames into a journal of their own. No thread may append meanwhile.
     *
     * @param sequence  of the next frame, a multiple of the segment's length.
     * @param chainHead head of the receipt chain before it.
     * @return the directory of that journal, or null if there were no frames.
     * @throws IOException if the disk fails or is full. The journal is then either unchanged or restarted.
     */
    public Path restart(final long sequence, final Digest chainHead) throws IOException {
        if (sequence % segmentFrames() != 0 || sequence <= next()) {
            throw new IllegalArgumentException(
                    "sequence=" + sequence + ": must be a multiple of " + segmentFrames() + " above " + next());
        }
        final Path saved = SavedTail.freePathBefore(directory, sequence);
        change(() -> {
            new JournalRestart(directory, control, kernels, files).commit(new ChainPosition(sequence, chainHead));
            return null;
        });
        return Files.exists(saved) ? saved : null;
    }

    private void position(final ChainPosition end) {
        chain.reset(end.sequence(), end.chainHead());
        chain.head(head);
        control.file.publish(end);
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
        synchronized (appendLock) {
            return appendAll(address, stride, count);
        }
    }

    /** Lets another thread append from now on. The caller must pass the journal on safely, for example through an executor. */
    public void releaseThread() {
        assert owner.release();
    }

    private long appendAll(final long address, final long stride, final int count) {
        if (isClosed) {
            return ResultCode.CLOSED;
        }
        if (needsRecovery || segments.isLost() || control.file.isOvertaken()) {
            return ResultCode.DISK_FAILED;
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
        if (segments.last() == null || next == segments.last().limit) {
            beginSegment();
        }
        final JournalSegment segment = segments.last();
        final int length = (int) Math.min(JournalReader.BATCH_LIMIT, Math.min(count, segment.limit - next));
        if (control.content() == StreamContent.MESSAGES) {
            segments.allowBlocks(address, stride, length);
        }
        segment.append(next, address, stride, length);
        chain.append(address + SealedFrameLayout.RECEIPT_OFFSET, stride, length);
        chain.head(head);
        final long nowMs = clock.time();
        final long nowNs = SystemNanoClock.INSTANCE.nanoTime();
        for (int i = 0; i < length; i++) {
            control.hints.time(next + i, nowMs, nowNs);
        }
        control.file.written(next + length, head);
        return length;
    }

    private void beginSegment() throws IOException {
        requireUsable(); // otherwise the next line could cut off a segment of another journal

        segments.begin(control.header().at(chain.length(), Digest.read(head, 0)));
    }

    private int segmentFrames() {
        return control.header().segmentFrames();
    }

    /**
     * Forces all appended frames to disk. Any thread.
     *
     * @return the number of frames that this call has made durable.
     * @throws IOException if the disk fails. The next call writes these frames again, and fails if the system has lost one.
     */
    public long force() throws IOException {
        return segments.force();
    }

    /**
     * Fills a short stretch after the last frame with zeroes, if the last forces were small. The next ones then need not commit the length
     * of the file. Call this after a force, when no frame waits for the calling thread any more. Any thread.
     */
    public void prepareSpace() {
        segments.prepareSpace();
    }

    /**
     * Checks that the files are still in place, repairs the state and the control file, and installs a repaired segment.
     * Call it about once a second. Any thread.
     *
     * @throws StoreException if a file was deleted or replaced. Open the journal again.
     * @throws IOException    if the disk fails.
     */
    public void check() throws IOException {
        synchronized (changeLock) {
            if (lock != null) {
                requireUsable();
                StoreFiles.requireInPlace(directory.resolve(StoreLock.NAME), lockKey);
                segments.requireInPlace();
                control.checkHints();
                if (!isClosed && SegmentDraft.isSubmitted(directory, control.generation())) {
                    synchronized (appendLock) {
                        force();
                        installRepair(control.written(), control.written());
                    }
                }
            }
        }
    }

    /**
     * Records the durable position in the state, so that it survives damage to the control file. Any thread.
     *
     * @throws IOException if the disk fails.
     */
    public void checkpoint() throws IOException {
        final ChainPosition end = control.file.get(control.hints.durable);
        if (end.sequence() > control.state().end.sequence()) {
            final long generation = control.generation();
            final UUID epochId = control.state().epoch().id();
            final long watermark = Watermark.of(control);
            control.keeper.tryUpdate(
                    state -> {
                        if (end.sequence() > state.end.sequence() && state.history.generation() == generation) {
                            state.end = end;
                            if (state.epoch().id().equals(epochId)) {
                                state.watermark = Math.max(state.watermark, watermark);
                            }
                        }
                    },
                    files);
        }
    }

    /** Returns why the writer of an original must stop, or null. Any thread. Allocates nothing without a reason. */
    StoreException obstacle() {
        final SiteState state = control.state();
        if (ownEpoch == null || (state.isWritable() && state.end.sequence() <= control.written())) {
            return null;
        }
        return state.isWritable()
                ? Refusals.missing(directory, control.written(), state.end.sequence())
                : Refusals.notWritable(directory, state);
    }

    /** Makes all later appends return {@link ResultCode#CLOSED}. Returns false if they did so before. Any thread. */
    boolean stopAppends() {
        synchronized (appendLock) {
            final boolean wasOpen = !isClosed;
            isClosed = true;
            return wasOpen;
        }
    }

    /** Releases the lock after {@link #stopAppends}, so that a sink can continue. {@link #control()} keeps this writer's last positions. */
    void release() {
        synchronized (changeLock) {
            CloseHelper.quietCloseAll(segments, lock);
            lock = null;
        }
    }

    /**
     * Deletes the oldest segments that exceed a limit. Any thread.
     *
     * @param retention the limits.
     * @param uptimeMs  the system's monotonic clock.
     * @param log       receives a line for each deletion of unreplicated or unread data.
     * @throws IOException if the directory cannot be read or a file cannot be deleted.
     */
    public void retain(final Retention retention, final long uptimeMs, final Consumer<String> log) throws IOException {
        retention.apply(directory, control, clock.time(), uptimeMs, log);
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
        return chain.head();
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
        try {
            if (stopAppends() && !needsRecovery) {
                force();
                segments.trim();
                control.file.restore();
                checkpoint();
            }
        } catch (final StoreException e) {
            if (control.durable() < control.written()) {
                throw e;
            }
        } finally {
            abandon();
        }
    }

    /** Releases the journal without a force, as if the process were killed. */
    void abandon() {
        isClosed = true;
        synchronized (changeLock) {
            CloseHelper.quietCloseAll(segments, control, lock);
            lock = null;
        }
    }
}
