package io.venation.store;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.OwnerThread;
import io.venation.hashing.FrameKernels;
import io.venation.internal.CallGate;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.internal.DigestVerifier;
import io.venation.store.internal.Digests;
import io.venation.store.internal.StoreFiles;
import io.venation.store.internal.StoreLock;
import io.venation.store.internal.SystemError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;

/**
 * Reads a store that is closed, or that another thread or process writes to.
 *
 * <p>A reader is registered in an epoch. Frames that are swept later stay in place until the reader calls
 * {@link #refresh}. In a read-only directory, a reader cannot register. A writer may then reuse a slot that this reader
 * is using.
 *
 * <p>One thread. Any thread may call {@link #close}.
 */
public final class StoreReader implements LocalView, FollowedStore, AutoCloseable {
    /** Frames in consecutive slots that are hashed in one kernel call. */
    private static final int RUN_COUNT = SlotVerifier.RUN_COUNT;

    private final Path directory;
    private final VerifyPolicy verifyPolicy;
    private final Control control;
    private final StoreHeader header;
    private final Segments segments;
    /** Empty in a read-only directory, and for a store that was recovered in memory. */
    private final Optional<ReaderEntry> entry;

    private final OwnerThread owner = new OwnerThread();
    private final Arena arena = Arena.ofShared();
    private final SlotVerifier verifier;
    private final SlotReads reads;
    private final StoreGate gate = new StoreGate(this::release);
    /** Space for the digests of a run, and then for its receipts. */
    private final long digests;

    private final JournalReplay replay;
    private SlotIndex index;

    /**
     * Opens a store for reading.
     *
     * @param directory    of the store.
     * @param kernels      of the calling thread.
     * @param verifyPolicy whether {@link #get} verifies frames. {@link #copy} always does.
     * @throws StoreException if the writer has ended without closing the store. Open the store for writing once, or
     *                        {@link #recover} it.
     * @throws IOException    if there is no store or the operating system reports an error.
     */
    public StoreReader(final Path directory, final FrameKernels kernels, final VerifyPolicy verifyPolicy)
            throws IOException {
        this.directory = directory;
        this.verifyPolicy = verifyPolicy;
        control = openControl(directory);
        header = control.header();
        segments = new Segments(directory, header, false);
        verifier = new SlotVerifier(
                segments, new DigestVerifier(kernels, header.suite().digestAlgorithm()), arena);
        digests = allocateRun();
        reads = new SlotReads(segments);
        replay = new JournalReplay(directory, control);
        Optional<ReaderEntry> registered = Optional.empty();
        try {
            final BooleanSupplier isOpen = () -> control.state() == Control.OPEN;
            // Check the state again under the lock, because the writer can close the store after the first check.
            if (isOpen.getAsBoolean() && StoreLock.isFreeAnd(directory, isOpen)) {
                throw StoreException.unrecovered(directory, "the last writer did not close this store");
            }
            registered = register(directory, control);
            openIndex();
        } catch (final Throwable e) {
            release(registered);
            throw e;
        }
        entry = registered;
    }

    private long allocateRun() {
        return arena.allocate((long) RUN_COUNT * (Digests.LENGTH + ReceiptLayout.LENGTH), Long.BYTES)
                .address();
    }

    /** Maps the control file, for writing if possible, because readers register there. */
    private static Control openControl(final Path directory) throws IOException {
        try {
            return Control.open(directory, true);
        } catch (final DamagedHeaderException e) {
            throw StoreException.unrecovered(directory, e.getMessage());
        } catch (final FileSystemException e) {
            requireReadOnly(e);
            return Control.open(directory, false);
        }
    }

    private static Optional<ReaderEntry> register(final Path directory, final Control control) throws IOException {
        try {
            return control.isWritable() ? Optional.of(ReaderEntry.take(directory, control)) : Optional.empty();
        } catch (final FileSystemException e) {
            requireReadOnly(e);
            return Optional.empty();
        }
    }

    /** Rethrows an exception unless its reason is that this user cannot write to the directory. */
    private static void requireReadOnly(final FileSystemException e) throws FileSystemException {
        if (!(e instanceof AccessDeniedException) && !SystemError.READ_ONLY.isCauseOf(e)) {
            throw e;
        }
    }

    private StoreReader(
            final Path directory,
            final FrameKernels kernels,
            final VerifyPolicy verifyPolicy,
            final StoreRecovery recovery) {
        this.directory = directory;
        this.verifyPolicy = verifyPolicy;
        control = Control.inMemory(recovery);
        header = control.header();
        segments = recovery.segments();
        verifier = new SlotVerifier(
                segments, new DigestVerifier(kernels, header.suite().digestAlgorithm()), arena);
        digests = allocateRun();
        reads = new SlotReads(segments);
        replay = new JournalReplay(directory, control);
        entry = Optional.empty();
        index = recovery.index();
        recovery.journal().close();
    }

    /**
     * Opens a store whose writer has ended without closing it, and changes no file. This works on a full disk, on a
     * read-only file system, and without permission to write. The recovery happens in memory, with the same result as
     * that of the next writer. The reader does not see later changes.
     *
     * @param directory    of the store.
     * @param kernels      of the calling thread.
     * @param verifyPolicy whether {@link #get} verifies frames. {@link #copy} always does.
     * @return a reader of the store in its current state.
     * @throws StoreException if a process has the store open for writing, or if files are so damaged that only a writer
     *                        can recover them.
     * @throws IOException    if there is no store or the operating system reports an error.
     */
    public static StoreReader recover(final Path directory, final FrameKernels kernels, final VerifyPolicy verifyPolicy)
            throws IOException {
        final Suite suite = MappedFrameStore.suite(directory)
                .orElseThrow(() -> new NoSuchFileException(directory.toString(), null, "holds no store"));
        final StoreRecovery recovery = new StoreRecovery(
                directory, StoreOptions.DEFAULT.withSuite(suite), kernels, StoreFiles.PLAIN, StoreListener.NONE, false);
        recovery.open();
        final StoreReader reader = new StoreReader(directory, kernels, verifyPolicy, recovery);
        try {
            if (isWritten(directory)) {
                throw new StoreException(directory, "is open for writing");
            }
        } catch (final Throwable e) {
            reader.close();
            throw e;
        }
        return reader;
    }

    /** Returns whether a process has the store open for writing. */
    static boolean isWritten(final Path directory) throws IOException {
        try {
            return StoreLock.isHeld(directory);
        } catch (final NoSuchFileException _) {
            return false; // this is a copy of a store without its lock file
        }
    }

    private void openIndex() throws IOException {
        for (int attempt = 0; ; attempt++) {
            final long generation = control.indexGeneration();
            try {
                final SlotIndex opened = SlotIndex.open(directory, header, generation, segments, false);
                if (index != null) {
                    index.close();
                }
                index = opened;
                return;
            } catch (final java.nio.file.NoSuchFileException _) {
                if (attempt > 100 || control.indexGeneration() == generation && attempt > 3) {
                    if (index != null) {
                        return; // a writer has started a recovery: use the old index until there is a new one
                    }
                    throw StoreException.unrecovered(
                            directory, "its index is missing. If a writer is opening the store, try again");
                }
            } catch (final DamagedHeaderException e) {
                throw StoreException.unrecovered(directory, e.getMessage());
            }
        }
    }

    /** Enters the current epoch. Do not use addresses from earlier calls any more. */
    @Override
    public void refresh() {
        assert owner.check();
        try (CallGate.Pass _ = gate.pass()) {
            entry.ifPresent(ReaderEntry::enter);
            isIndexReplaced();
        }
    }

    /**
     * Leaves all epochs, so that the writer can reuse all freed slots. Do not use addresses from earlier calls any
     * more, and do not request frames before {@link #refresh}. Roots and log still work. This is for readers that only
     * follow the log for a long time.
     */
    public void leave() {
        assert owner.check();
        try (CallGate.Pass _ = gate.pass()) {
            entry.ifPresent(ReaderEntry::leave);
        }
    }

    /** Opens the writer's current index if it is a new one. Returns whether the index has changed. */
    private boolean isIndexReplaced() {
        if (control.indexGeneration() == index.generation()) {
            return false;
        }
        final SlotIndex before = index;
        try {
            openIndex();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        return index != before;
    }

    /**
     * {@inheritDoc}
     *
     * <p>The address is valid until {@link #refresh} or {@link #close}. With {@link VerifyPolicy#ALWAYS}, a damaged
     * frame counts as missing.
     */
    @Override
    public long get(final long digest) {
        try (CallGate.Pass _ = gate.lend()) {
            final long slot = find(digest);
            if (slot == SlotIndex.ABSENT) {
                return NOT_FOUND;
            }
            return verifyPolicy == VerifyPolicy.NEVER || verifier.verify(slot, 1, digest) == 1
                    ? segments.frame(slot)
                    : NOT_FOUND;
        }
    }

    /**
     * Finds a frame for {@link #read}.
     *
     * @param digest absolute address of the 32-byte digest.
     * @return its slot, which is valid until {@link #refresh} or {@link #leave}; negative if the store does not have the frame.
     */
    public long slot(final long digest) {
        try (CallGate.Pass _ = gate.pass()) {
            return find(digest);
        }
    }

    /**
     * Reads frames from their files, without verification, whatever the policy. Frames in consecutive slots take one call. For many frames,
     * this costs less than copies from {@link #get}, and the resident memory of the process does not grow.
     *
     * @param slots   results of {@link #slot}.
     * @param count   frames, ≥ 0.
     * @param targets a buffer for each frame, with 12,288 bytes remaining.
     * @throws IOException if a file was truncated or replaced, or the operating system reports an error.
     */
    public void read(final long[] slots, final int count, final ByteBuffer[] targets) throws IOException {
        assert owner.check();
        try (CallGate.Pass _ = gate.pass()) {
            for (int i = 0; i < count; i++) {
                Objects.checkIndex(slots[i], segments.slotCount());
                if (targets[i].remaining() != LatticeFrame.LENGTH) {
                    throw new IllegalArgumentException(
                            "remaining=" + targets[i].remaining() + ": must be " + LatticeFrame.LENGTH);
                }
            }
            reads.read(slots, count, targets);
        }
    }

    private long find(final long digest) {
        assert owner.check();
        final long slot = index.find(digest);
        return slot == SlotIndex.ABSENT && isIndexReplaced() ? index.find(digest) : slot;
    }

    @Override
    public void fetch(final long digests, final int count, final Sink sink) {
        try (CallGate.Pass _ = gate.pass()) {
            LocalView.super.fetch(digests, count, sink);
        }
    }

    @Override
    public void requireValidFrames() {
        gate.requireOpen();
    }

    @Override
    public boolean copy(final long digest, final long target) {
        try (CallGate.Pass _ = gate.pass()) {
            final long slot = find(digest);
            return slot != SlotIndex.ABSENT && verifier.copy(slot, digest, target);
        }
    }

    /**
     * {@inheritDoc}
     *
     * <p>Visits the frames that are stored during the whole call. Frames that are put or swept meanwhile may be missing
     * or included. With {@link VerifyPolicy#ALWAYS}, damaged frames are skipped. The addresses of digest and receipt
     * are valid until the visitor returns, that of the frame as after {@link #get}. Uses one bit per slot during the
     * call.
     */
    @Override
    public void forEach(final FrameVisitor visitor) {
        assert owner.check();
        try (CallGate.Pass _ = gate.pass()) {
            isIndexReplaced();
            final BitSet slots = index.slots();
            for (int from = slots.nextSetBit(0), to; from >= 0; from = slots.nextSetBit(to)) {
                to = from + 1;
                while (to - from < RUN_COUNT && slots.get(to) && segments.within(to) != 0) {
                    to++;
                }
                show(visitor, from, to - from);
            }
        }
    }

    /** Passes the frames in consecutive slots of one segment to a visitor. */
    private void show(final FrameVisitor visitor, final long first, final int count) {
        final long receipts = digests + (long) RUN_COUNT * Digests.LENGTH;
        long there = 0;
        for (int i = 0; i < count; i++) {
            Digests.copy(segments.digest(first + i), digests + (long) i * Digests.LENGTH);
            OffHeap.copy(segments.receipt(first + i), receipts + (long) i * ReceiptLayout.LENGTH, ReceiptLayout.LENGTH);
            VarHandle.acquireFence();
            there |= isIn(first + i, digests + (long) i * Digests.LENGTH) ? 1L << i : 0;
        }
        final long frames = segments.frame(first);
        if (there != 0 && verifyPolicy == VerifyPolicy.ALWAYS) {
            there &= verifier.verify(first, count, digests);
        }
        for (long rest = there; rest != 0; rest &= rest - 1) {
            final int i = Long.numberOfTrailingZeros(rest);
            visitor.onFrame(
                    digests + (long) i * Digests.LENGTH,
                    receipts + (long) i * ReceiptLayout.LENGTH,
                    frames + (long) i * LatticeFrame.LENGTH);
        }
    }

    /**
     * Returns whether the copied digest and receipt are complete and belong to one frame. They do if the index still
     * has the entry, because the writer removes the entry before it clears them.
     */
    private boolean isIn(final long slot, final long digest) {
        boolean isIn;
        do {
            isIn = index.find(digest) == slot;
            VarHandle.acquireFence();
        } while (isIndexReplaced());
        return isIn;
    }

    /**
     * {@inheritDoc}
     *
     * <p>The roots are those at {@link #position}. The first call reads all journal records since the store was last
     * closed. Later calls read only new ones.
     *
     * @throws UncheckedIOException if the journal cannot be read, or if a damaged part may have contained a root.
     */
    @Override
    public Map<Digest, Long> roots() {
        return Collections.unmodifiableMap(new LinkedHashMap<>(state().roots));
    }

    /**
     * {@inheritDoc}
     *
     * @throws UncheckedIOException as {@link #roots} does.
     */
    @Override
    public boolean mayLackRoots() {
        return state().mayLackRoots;
    }

    private StoreState state() {
        assert owner.check();
        try (CallGate.Pass _ = gate.pass()) {
            return replay.toPosition();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * {@inheritDoc}
     *
     * <p>{@code bytesPut} includes puts of frames that were already stored only up to the last mark in the journal.
     *
     * @throws UncheckedIOException as {@link #roots} does.
     */
    @Override
    public StoreStatistics statistics() {
        try (CallGate.Pass _ = gate.pass()) {
            final StoreState state = state();
            isIndexReplaced();
            final BitSet slots = index.slots();
            final long frames = slots.cardinality();
            return new StoreStatistics(
                    frames,
                    frames * LatticeFrame.LENGTH,
                    slots.stream()
                            .mapToLong(segments::receipt)
                            .map(receipt -> OffHeap.getU64(receipt + ReceiptLayout.PAYLOAD_LENGTH_OFFSET))
                            .sum(),
                    state.bytesPut,
                    state.roots.size(),
                    state.quarantinedCount,
                    Math.max(0, state.slotCount - frames - state.quarantinedCount),
                    segments.bytes(state.slotCount),
                    index.bytes());
        }
    }

    @Override
    public StoreLog log(final LogPosition from, final LogLimit limit) throws IOException {
        try (CallGate.Pass _ = gate.pass()) {
            return new JournalLog(directory, control, Objects.requireNonNull(from, "from"), limit);
        }
    }

    @Override
    public StoreLog log(final LogLimit limit) throws IOException {
        try (CallGate.Pass _ = gate.pass()) {
            return new JournalLog(directory, control, null, limit);
        }
    }

    @Override
    public LogPosition logPosition(final long sequence) {
        return new LogPosition(header.storeId(), control.journalGeneration(), sequence, LogPosition.NO_CHECKSUM);
    }

    @Override
    public UUID storeId() {
        return header.storeId();
    }

    /**
     * Returns the writer's position, or the last position of a closed store.
     *
     * @return the next sequence of the journal.
     */
    public long position() {
        return control.position();
    }

    /**
     * Returns the position before which all changes survive a loss of power.
     *
     * @return the position.
     */
    public long durablePosition() {
        return control.durablePosition();
    }

    @Override
    public long frameCount() {
        return control.frameCount();
    }

    /** Lets another thread take over this reader. Pass it on safely, for example by starting that thread. */
    public void handOver() {
        assert owner.release();
        gate.handOver();
    }

    @Override
    public void close() {
        gate.close();
    }

    private void release() {
        release(entry);
    }

    private void release(final Optional<ReaderEntry> registered) {
        CloseHelper.closeAll(
                registered.orElse(null), control, replay, index, reads, arena, () -> gate.freeFrames(segments::close));
    }
}
