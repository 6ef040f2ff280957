package io.venation.store;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.JvmFlags;
import io.venation.frame.internal.OwnerThread;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.internal.CallGate;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.store.internal.FrameHashing;
import io.venation.store.internal.StoreFiles;
import io.venation.store.internal.StoreLock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * Stores frames in files: segments with slots for frames, a journal of all changes, and a mapped index.
 * {@code docs/internals/store.md} describes the format and what survives a crash.
 *
 * <pre>
 *   put ─► hash ─► in the index? ──yes──► already stored
 *                      │ no
 *                      ▼
 *          write frames to free slots ─► digests and receipts ─► journal ─► index
 * </pre>
 *
 * <p>The thread that opens the store is its writer, until it calls {@link #releaseWriter}. Only {@link #force}, {@link #position}, {@link #durablePosition},
 * {@link #awaitDurable} and {@link #close} may be called from other threads. Other threads and processes read through their own
 * {@link StoreReader}.
 *
 * <p>A frame stays in the store while it is reachable from a pinned frame. {@link #sweep} frees all others. A put that
 * has returned survives a killed process; {@link Durability} determines when it survives a loss of power.
 *
 * <p>After warm-up, {@code get} allocates nothing, nor does a {@code put} of frames that are adjacent in memory. For
 * other frames, the JDK's gathering write allocates about 48 bytes per frame. A force and the first change after it or after a pause allocate too,
 * because they check that the directory was not deleted or replaced.
 *
 * <p>If a force or a write to the journal fails, the store refuses all further writes, because the contents of the disk
 * are unknown until the store is opened again. If the disk is full, a put throws and changes nothing.
 */
public final class MappedFrameStore implements LocalStore {
    private final Path directory;
    private final FrameKernels kernels;
    private final DigestAlgorithm digestAlgorithm;
    private final StoreFiles files;
    private final StoreListener listener;
    private final StoreLock lock;
    private final StoreHeader header;
    private final Control control;
    private final ReaderLocks readers;
    private final Segments segments;
    private final StoreState state;
    private final FrameTable table;
    private final StoreJournalWriter journal;
    private final SlotAllocator allocator;
    private final FrameWriter writer;
    private final FrameRemoval removal;
    private final FrameRepair repair;
    private final FrameReads reads;
    private final Arena arena = Arena.ofShared();
    private final StoreGate gate = new StoreGate(this::release);
    private final OwnerThread owner = new OwnerThread();

    /** The position at which the checkpoint on disk is valid, or −1. */
    private final long checkpointPosition;

    /** Null before the first scrub. */
    private FrameChecker checker;

    /** Whether {@link #close} has forced the store. Otherwise the release writes nothing. */
    private volatile boolean isCloseForced;

    /**
     * Loads the libraries of the store. This takes most of the time of the first {@link #open}, so an application can do it
     * earlier. Any thread.
     *
     * @throws IllegalStateException if {@link JvmFlags JVM flags} or the library Chronicle Bytes are missing.
     */
    public static void prepare() {
        JvmFlags.requireForStore();
        Journal.prepare();
    }

    /**
     * Opens a store, or creates a new one.
     *
     * @param directory of the store. A new store is created only in a directory that does not exist or is empty.
     * @param kernels   of the calling thread.
     * @param options   must have the suite of an existing store. The segment slots of an existing store do not change.
     * @param listener  is told about recovery and damage.
     * @return the store, for the calling thread.
     * @throws StoreException        if another process writes to the store, a file is invalid, or the directory
     *                               contains files but no store.
     * @throws IOException           if the operating system reports an error.
     * @throws IllegalStateException if {@link JvmFlags JVM flags} or the library Chronicle Bytes are missing.
     */
    public static MappedFrameStore open(
            final Path directory, final FrameKernels kernels, final StoreOptions options, final StoreListener listener)
            throws IOException {
        return open(directory, kernels, options, listener, StoreFiles.PLAIN);
    }

    static MappedFrameStore open(
            final Path directory,
            final FrameKernels kernels,
            final StoreOptions options,
            final StoreListener listener,
            final StoreFiles files)
            throws IOException {
        Objects.requireNonNull(listener, "listener");
        prepare();
        StoreDirectory.prepare(directory, files);
        final StoreLock lock = StoreLock.take(directory);
        try {
            final StoreRecovery recovery = new StoreRecovery(directory, options, kernels, files, listener, true);
            recovery.open();
            final MappedFrameStore store;
            try {
                store = new MappedFrameStore(directory, kernels, options, listener, files, lock, recovery);
            } catch (final Throwable e) {
                recovery.close();
                throw e;
            }
            store.finish(recovery);
            return store;
        } catch (final Throwable e) {
            lock.close();
            throw e;
        }
    }

    /**
     * Returns the suite of an existing store, also while a process has it open.
     *
     * @param directory of the store.
     * @return the suite from the first undamaged header, or empty if there is none.
     * @throws IOException if the operating system reports an error.
     */
    public static Optional<Suite> suite(final Path directory) throws IOException {
        return Files.isDirectory(directory)
                ? StoreDirectory.header(directory).map(StoreHeader::suite)
                : Optional.empty();
    }

    private MappedFrameStore(
            final Path directory,
            final FrameKernels kernels,
            final StoreOptions options,
            final StoreListener listener,
            final StoreFiles files,
            final StoreLock lock,
            final StoreRecovery recovery)
            throws IOException {
        this.directory = directory;
        this.kernels = kernels;
        this.listener = listener;
        this.files = files;
        this.lock = lock;
        digestAlgorithm = options.suite().digestAlgorithm();
        header = recovery.header();
        segments = recovery.segments();
        state = recovery.state();
        control = Control.create(directory, header);
        try {
            readers = ReaderLocks.open(directory);
        } catch (final Throwable e) {
            control.close();
            throw e;
        }
        table = new FrameTable(directory, header, segments, recovery.index(), control, state);
        journal = new StoreJournalWriter(
                directory, options, files, recovery.journal(), segments, control, state, recovery.isClean());
        allocator = new SlotAllocator(segments, control, readers, state, options);
        final PutBatch batch = new PutBatch(kernels, options.suite(), arena);
        writer = new FrameWriter(directory, batch, segments, table, allocator, journal);
        removal = new FrameRemoval(journal, segments, table, allocator, state);
        repair = new FrameRepair(
                kernels, options.suite(), segments, journal, table, writer, removal, listener, gate, arena);
        reads = new FrameReads(kernels, options, segments, table, repair, arena);
        checkpointPosition = recovery.isClean() ? journal.position() : -1;
    }

    /**
     * Marks the store as open, forces the changes of the recovery, and quarantines or repairs the damaged frames that it
     * has found.
     */
    private void finish(final StoreRecovery recovery) throws IOException {
        try {
            control.state(Control.OPEN);
            Control.force(files, directory); // otherwise a loss of power could leave a store that looks closed
            if (!recovery.isClean()) {
                force();
            }
            recovery.damagedSlots().forEach(repair::repair);
            journal.forceIfNeeded();
            for (final int number : recovery.repairedSegments()) {
                segments.get(number).trust();
            }
        } catch (final Throwable e) {
            abandon();
            throw e;
        }
    }

    /** Lets another thread become the writer. The caller must pass the store on safely, for example with a lock. */
    public void releaseWriter() {
        assert owner.release();
        gate.handOver();
    }

    // ---- put

    @Override
    public long put(final long frames, final long stride, final int count, final long digests) {
        FrameHashing.check(stride, count);
        FrameHashing.hash(kernels, digestAlgorithm, frames, stride, count, digests);
        return putVerified(frames, stride, count, -1, digests, 0);
    }

    @Override
    public long putVerified(
            final long frames,
            final long stride,
            final int count,
            final long mask,
            final long digests,
            final long receipts) {
        return write(frames, stride, count, mask, digests, receipts, receipts != 0);
    }

    @Override
    public long putSealed(
            final long frames,
            final long stride,
            final int count,
            final long mask,
            final long digests,
            final long receipts) {
        return write(frames, stride, count, mask, digests, receipts, false);
    }

    private long write(
            final long frames,
            final long stride,
            final int count,
            final long mask,
            final long digests,
            final long receipts,
            final boolean keepsReceipts) {
        FrameHashing.check(stride, count);
        assert owner.check();
        try (CallGate.Pass _ = gate.pass()) {
            removal.reuse();
            final long put = mask & ((1L << count) - 1 | -(count >> 6));
            long stored;
            try {
                stored = writer.put(frames, stride, put, digests, receipts, keepsReceipts);
            } catch (final UncheckedIOException e) { // the disk can be full, although many slots are free
                if (journal.hasFailed() || !removal.makeRoom()) {
                    throw e;
                }
                stored = writer.put(frames, stride, put, digests, receipts, keepsReceipts);
            }
            state.bytesPut += (long) Long.bitCount(put) * LatticeFrame.LENGTH;
            return stored;
        }
    }

    // ---- get

    /**
     * {@inheritDoc}
     *
     * <p>The address is valid until the store is closed or the frame is swept. With {@link VerifyPolicy#ALWAYS}, the
     * store hashes the frame first. It quarantines and reports a damaged frame, and requests it from the source of
     * {@link #repairFrom}.
     */
    @Override
    public long get(final long digest) {
        assert owner.check();
        try (CallGate.Pass _ = gate.lend()) {
            return reads.get(digest);
        }
    }

    /**
     * Finds several frames. With {@link VerifyPolicy#ALWAYS}, frames in consecutive slots are hashed in one kernel
     * call, so that frames from the same put are verified together.
     *
     * @param digests absolute address of {@code count} × 32 bytes: digests.
     * @param count   frames, 0..{@link #MAX_COUNT}. Use a multiple of 16 to fill all lanes of the kernels.
     * @param views   absolute address of {@code count} × 8 bytes, to which the results of {@link #get(long)} are written.
     */
    public void get(final long digests, final int count, final long views) {
        FrameHashing.check(LatticeFrame.LENGTH, count);
        try (CallGate.Pass _ = gate.lend()) {
            reads.get(digests, count, views);
        }
    }

    @Override
    public void fetch(final long digests, final int count, final Sink sink) {
        try (CallGate.Pass _ = gate.pass()) {
            LocalStore.super.fetch(digests, count, sink);
        }
    }

    @Override
    public void requireValidFrames() {
        gate.requireOpen();
    }

    @Override
    public boolean copy(final long digest, final long target) {
        assert owner.check();
        try (CallGate.Pass _ = gate.pass()) {
            return reads.copy(digest, target);
        }
    }

    /**
     * Sets the source from which the store requests damaged frames.
     *
     * @param source its frames are verified. It is called on the store's thread.
     */
    public void repairFrom(final FrameSource source) {
        repair.from(Objects.requireNonNull(source, "source"));
    }

    /**
     * Finds the receipt of a frame.
     *
     * @param digest absolute address of the 32-byte digest.
     * @return absolute address of 128 bytes, which are read-only; {@link #NOT_FOUND} if the store does not have the
     *         frame.
     */
    public long receipt(final long digest) {
        try (CallGate.Pass _ = gate.lend()) {
            final long slot = table.find(digest);
            return slot == SlotIndex.ABSENT ? NOT_FOUND : segments.receipt(slot);
        }
    }

    @Override
    public boolean contains(final long digest) {
        try (CallGate.Pass _ = gate.pass()) {
            return table.find(digest) != SlotIndex.ABSENT;
        }
    }

    @Override
    public long frameCount() {
        return state.frameCount;
    }

    @Override
    public void forEach(final FrameVisitor visitor) {
        try (CallGate.Pass _ = gate.pass()) {
            removal.finish();
            for (long slot = 0; slot < state.slotCount; slot++) {
                if (segments.isLive(slot)) {
                    visitor.onFrame(segments.digest(slot), segments.receipt(slot), segments.frame(slot));
                }
            }
        }
    }

    @Override
    public StoreStatistics statistics() {
        try (CallGate.Pass _ = gate.pass()) {
            removal.finish();
            return state.statistics(
                    segments.bytes(segments.slotCount()),
                    allocator.retiredCount(),
                    table.index().bytes());
        }
    }

    // ---- roots

    @Override
    public boolean pin(final long digest) {
        try (CallGate.Pass _ = gate.pass()) {
            if (table.find(digest) == SlotIndex.ABSENT) {
                return false;
            }
            journal.appendPin(digest);
            state.pin(Digest.read(digest));
            return true;
        }
    }

    @Override
    public boolean unpin(final long digest) {
        assert owner.check();
        try (CallGate.Pass _ = gate.pass()) {
            final Digest root = Digest.read(digest);
            if (!state.roots.containsKey(root)) {
                return false;
            }
            journal.appendRoot(JournalLayout.UNPIN, digest);
            state.unpin(root);
            return true;
        }
    }

    @Override
    public boolean isPinned(final long digest) {
        return state.roots.containsKey(Digest.read(digest));
    }

    @Override
    public Map<Digest, Long> roots() {
        return Collections.unmodifiableMap(new LinkedHashMap<>(state.roots));
    }

    @Override
    public boolean mayLackRoots() {
        return state.mayLackRoots;
    }

    /** Confirms that the current roots are complete, so that the store can sweep again. */
    public void trustRoots() {
        assert owner.check();
        try (CallGate.Pass _ = gate.pass()) {
            journal.appendRoot(JournalLayout.ROOTS_KNOWN, 0);
            state.mayLackRoots = false;
        }
    }

    /**
     * Frees all frames that are not reachable from a root. The store reuses their slots after their records are on disk
     * and all readers have refreshed.
     *
     * @param references finds the frames to which the roots refer.
     * @return the numbers of kept and freed frames.
     * @throws IllegalStateException if roots may have been lost; see {@link #mayLackRoots}.
     */
    public SweepResult sweep(final FrameReferences references) {
        assert owner.check();
        try (CallGate.Pass _ = gate.pass()) {
            return removal.sweep(references, this);
        }
    }

    @Override
    public void free(final Set<Digest> frames) {
        assert owner.check();
        try (CallGate.Pass _ = gate.pass()) {
            removal.freeLater(frames);
        }
    }

    /**
     * Gives the space of freed frames back to the file system. Otherwise {@link #free} keeps it for the next frames. Can force the store.
     *
     * @param limit most frames for this call.
     * @return whether another call can release more. False if the file system does not support holes in files.
     */
    public boolean releaseSpace(final int limit) {
        assert owner.check();
        try (CallGate.Pass _ = gate.pass()) {
            journal.requireInPlace();
            removal.finish();
            return allocator.releaseFree(limit);
        }
    }

    /** Returns how many freed frames have kept their space after {@link #releaseSpace}. The next frames use it. */
    public long reusableCount() {
        return allocator.reusableCount();
    }

    /** Returns whether the store refuses all writes, because a force or a write to its journal has failed. */
    public boolean hasFailed() {
        return journal.hasFailed();
    }

    /** Removes the obsolete records from the journal, however short it is. For tests. */
    void compact() {
        journal.compact(null);
    }

    /** Begins or completes the same in steps, as {@link #free} does. For tests. */
    void compactLater() {
        journal.compactLater();
    }

    /**
     * Frees the frames that were put since a position. A caller uses this after an operation has failed; otherwise its
     * frames would use space until the next sweep.
     *
     * @param since a result of {@link #position} since the store was opened.
     * @return the number of freed frames.
     * @throws IllegalArgumentException if the journal contains anything but puts since then, because a root may need
     *                                  these frames.
     * @throws UncheckedIOException     if the disk fails.
     */
    public long undo(final long since) {
        assert owner.check();
        try (CallGate.Pass _ = gate.pass()) {
            return removal.undo(since);
        }
    }

    /**
     * Creates a scrub, which checks all frames, starting with the first slot.
     *
     * @param bytesPerSecond maximum rate, > 0.
     * @return a scrub for the store's thread.
     */
    public Scrub scrub(final long bytesPerSecond) {
        return scrub(bytesPerSecond, 0);
    }

    /**
     * Creates a scrub of the frames from a slot to the last one. A program can end before a slow scrub does. If each scrub begins at
     * another slot, they still reach all frames.
     *
     * @param bytesPerSecond maximum rate, > 0.
     * @param firstSlot      0 ≤ firstSlot ≤ {@link #slotCount}.
     * @return a scrub for the store's thread.
     */
    public Scrub scrub(final long bytesPerSecond, final long firstSlot) {
        return new Scrub(this, bytesPerSecond, firstSlot);
    }

    /** Checks up to 64 slots of one segment. Returns the next slot to check. */
    long scrub(final long from, final Scrub scrub) throws IOException {
        assert owner.check();
        try (CallGate.Pass _ = gate.pass()) {
            removal.finish();
            if (checker == null) {
                checker = new FrameChecker(kernels, digestAlgorithm);
            }
            return repair.scrub(checker, from, state.slotCount, scrub);
        }
    }

    /** Lists the frames that {@link #scrub(long, Scrub)} would check. Returns the next slot to check. */
    long skipScrub(final long from, final Consumer<Digest> frames) {
        assert owner.check();
        try (CallGate.Pass _ = gate.pass()) {
            return repair.skip(from, state.slotCount, frames);
        }
    }

    /**
     * Returns the number of slots that a scrub visits.
     *
     * @return used and free slots.
     */
    public long slotCount() {
        return state.slotCount;
    }

    // ---- durability

    @Override
    public long position() {
        return journal.position();
    }

    @Override
    public long durablePosition() {
        return journal.durablePosition();
    }

    @Override
    public void force() {
        journal.force();
    }

    /**
     * Waits until a position is durable. Any thread except the one that calls {@link #force}.
     *
     * @param target    a result of {@link #position}.
     * @param timeoutNs maximum time to wait, in nanoseconds.
     * @return true if the position is durable.
     * @throws UncheckedIOException if a force has failed.
     * @throws InterruptedException if the thread is interrupted.
     */
    public boolean awaitDurable(final long target, final long timeoutNs) throws InterruptedException {
        return journal.awaitDurable(target, timeoutNs);
    }

    // ---- another store's log

    @Override
    public Optional<LogPosition> followed(final UUID source) {
        try {
            return FollowedPosition.read(directory, source);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns whether this store has followed other stores, but never a certain one.
     *
     * @param source id of that store.
     * @throws IOException if the directory cannot be read.
     */
    public boolean followsOnlyOthers(final UUID source) throws IOException {
        return FollowedPosition.hasOnlyOthers(directory, source);
    }

    @Override
    public void remember(final LogPosition position) {
        assert owner.check();
        try (CallGate.Pass _ = gate.pass()) {
            journal.checkWritable();
            journal.requireInPlace();
            journal.forceIfNeeded();
            try {
                FollowedPosition.write(files, directory, position);
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    // ---- close

    /**
     * Forces all data and writes the checkpoint, so that the next open does not read the journal. If only the
     * checkpoint cannot be written, no data is lost and the listener is told. Any thread. If a call is running, that call writes the
     * checkpoint and releases the lock when it leaves.
     *
     * @throws UncheckedIOException if the disk fails or has failed before. Puts since the last force may be lost. The
     *                              store is closed nevertheless.
     */
    @Override
    public void close() {
        gate.close(() -> {
            force();
            isCloseForced = true;
        });
    }

    private void release() {
        try {
            if (isCloseForced) {
                complete();
            }
        } finally {
            // The journal waits for a force by another thread, which does not pass the gate.
            CloseHelper.closeAll(
                    journal,
                    control,
                    readers,
                    table,
                    segments::closeFiles,
                    lock,
                    checker,
                    arena,
                    () -> gate.freeFrames(segments::close));
        }
    }

    private void complete() {
        try {
            journal.forceIfNeeded(); // the changes of a call that ran beside the close
            removal.finish();
            journal.compactIfDue();
            if (journal.position() != checkpointPosition) {
                writeCheckpoint();
            }
            control.state(Control.CLOSED);
        } catch (final IOException e) { // all data is on disk; without a checkpoint, the next open reads the journal
            listener.onRecovered("the next command recovers the store, because its checkpoint could not be written: "
                    + e.getMessage());
        }
    }

    private void writeCheckpoint() throws IOException {
        journal.appendLastMark();
        table.forceIndex(files);
        allocator.close();
        final SlotIndex index = table.index();
        new Checkpoint(journal.position(), journal.generation(), index.generation(), index.checksum(), state)
                .write(files, directory, header);
    }

    /** Closes all files like a process that is killed, for tests: without a force or a checkpoint. */
    void abandon() {
        gate.close();
    }
}
