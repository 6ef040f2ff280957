package io.venation.store;

import io.venation.hashing.FrameKernels;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Opens the files of a store after a proper close, a crash or damage.
 *
 * <pre>
 *   checkpoint undamaged, at the journal's end, index undamaged ──► open the store as it is
 *   else, journal undamaged up to the known durable sequence    ──► read it, verify later frames, cut off its end
 *   else (journal missing, truncated or damaged before that)    ──► verify every slot, write a new journal
 * </pre>
 *
 * <p>For a reader, it does only the first two and changes no file: the index is in memory, and the journal ends at the
 * first record whose digest is not in its segment.
 */
final class StoreRecovery {
    private final Path directory;
    private final StoreOptions options;
    private final FrameKernels kernels;
    private final StoreFiles files;
    private final StoreListener listener;
    private final boolean isWritable;
    private final FrameChecker checker;

    private StoreHeader header;
    private Journal journal;
    private RecoveredSlots slots;
    private SlotIndex index;
    private StoreState state;
    private long durable;
    private List<Long> damagedSlots = List.of();
    private boolean isClean;
    private String reason = "the store was not closed";

    StoreRecovery(
            final Path directory,
            final StoreOptions options,
            final FrameKernels kernels,
            final StoreFiles files,
            final StoreListener listener,
            final boolean isWritable) {
        this.directory = directory;
        this.options = options;
        this.kernels = kernels;
        this.files = files;
        this.listener = listener;
        this.isWritable = isWritable;
        checker = new FrameChecker(kernels, options.suite().digestAlgorithm());
    }

    /** Opens or creates the store. On failure, it closes all files. */
    void open() throws IOException {
        try (checker) {
            if (isWritable) {
                removeTemporaries();
            }
            final StoreCheck check = new StoreCheck(directory, listener);
            if (options.checked()) {
                check.checkFiles();
            }
            if (openJournal()) {
                final Optional<Checkpoint> checkpoint = Checkpoint.read(directory, header);
                if (options.checked()) {
                    check.checkRecords(journal, slots.segments(), knownDurable(checkpoint), checkpoint);
                }
                if (!check.isJournalWhole()) {
                    rebuild("records are damaged", header.number(), knownDurable(checkpoint), checkpoint);
                } else if (!check.areSlotsWhole()) {
                    reason = "digests and receipts are restored from the journal";
                    recover(checkpoint);
                } else if (!openClean(checkpoint)) {
                    recover(checkpoint);
                }
            }
        } catch (final Throwable e) {
            close();
            throw e;
        }
    }

    /** Closes all files. */
    void close() {
        if (index != null) {
            index.close();
        }
        if (slots != null) {
            slots.segments().close();
        }
        if (journal != null) {
            journal.close();
        }
    }

    private void removeTemporaries() throws IOException {
        for (final Path path : list()) {
            if (FileKind.isTemporary(path) || FollowedPosition.isTemporary(path)) {
                Files.delete(path);
            }
        }
    }

    private List<Path> list() throws IOException {
        return StoreDirectory.list(directory);
    }

    /** Returns the highest number among the files of a kind, or −1. */
    private long last(final FileKind kind) throws IOException {
        return list().stream().mapToLong(kind::number).max().orElse(-1);
    }

    /** Opens the journal. Returns false if the store is already complete, because it is new or had to be rebuilt. */
    private boolean openJournal() throws IOException {
        final long generation = last(FileKind.JOURNAL);
        if (generation < 0 && StoreDirectory.header(directory).isEmpty()) {
            StoreDirectory.requireEmpty(directory); // check again, now with the lock
            create();
            return false;
        }
        try {
            if (generation >= 0) {
                journal = Journal.open(FileKind.JOURNAL.path(directory, generation), isWritable);
                header = journal.header();
                checkSuite();
                slots = slots();
                if (isWritable) {
                    deleteEarlierJournals(generation);
                }
                return true;
            }
        } catch (final DamagedHeaderException e) {
            header = headerOfAnother().orElseThrow(() -> new StoreException(directory, e.getMessage()));
            rebuild("the journal's headers are damaged", Math.max(0, generation), 0, Optional.empty());
            return false;
        }
        header = headerOfAnother()
                .orElseThrow(() -> new StoreException(
                        directory, "the journal is missing, and no other file has an undamaged header"));
        rebuild("the journal is missing", 0, 0, Optional.empty());
        return false;
    }

    private RecoveredSlots slots() {
        return new RecoveredSlots(directory, header, files, listener, isWritable);
    }

    /** Deletes the journal that a compaction has replaced, if the process was killed before it could do so. */
    private void deleteEarlierJournals(final long generation) throws IOException {
        for (final Path path : list()) {
            final long number = FileKind.JOURNAL.number(path);
            if (number >= 0 && number < generation) {
                files.forceDirectory(directory); // the name of the new journal must be on disk first
                Files.delete(path);
            }
        }
    }

    private void checkSuite() throws StoreException {
        if (!header.suite().equals(options.suite())) {
            throw new StoreException(
                    directory,
                    "the store's suite is " + header.suite().label() + ", not "
                            + options.suite().label());
        }
    }

    /** Derives the journal's header from the header of another file. */
    private Optional<StoreHeader> headerOfAnother() throws IOException {
        return StoreDirectory.header(directory).map(found -> found.of(FileKind.JOURNAL, 0, 0));
    }

    private void create() throws IOException {
        header = new StoreHeader(FileKind.JOURNAL, options.suite(), UUID.randomUUID(), 0, 0, options.segmentSlots());
        journal = Journal.create(directory, header).publish(files, directory);
        slots = slots();
        state = new StoreState();
        newIndex(0);
    }

    // ---- clean

    private boolean openClean(final Optional<Checkpoint> found) throws IOException {
        if (found.isEmpty() || !isClosed()) {
            return false;
        }
        final Checkpoint checkpoint = found.get();
        final long end = checkpoint.sequence();
        if (checkpoint.journalGeneration() != header.number()
                || end > journal.base() && journal.read(end - 1) == 0
                || journal.read(end) != 0) {
            return false;
        }
        slots.open();
        final long slotCount = slots.segments().slotCount();
        if (!slots.repairedSegments().isEmpty() || slotCount < checkpoint.state().slotCount || !openIndex(checkpoint)) {
            return false;
        }
        journal.knownEnd(end);
        state = checkpoint.state();
        for (int i = 0; i < state.free.count(); i++) {
            slots.clear(state.free.get(i));
        }
        for (long slot = state.slotCount; slot < slotCount; slot++) {
            slots.clear(slot);
        }
        durable = end;
        isClean = true;
        return true;
    }

    /**
     * Returns whether the last writer closed the store. Otherwise the segments can be newer than the journal: a writer may
     * have removed the digests of frames, and the journal's records about that may be lost.
     */
    private boolean isClosed() throws IOException {
        try (Control control = Control.open(directory, false)) {
            return control.state() == Control.CLOSED;
        } catch (final DamagedHeaderException | java.nio.file.NoSuchFileException _) {
            return false;
        }
    }

    private boolean openIndex(final Checkpoint checkpoint) throws IOException {
        try {
            index = SlotIndex.open(directory, header, checkpoint.indexGeneration(), slots.segments(), isWritable);
        } catch (final DamagedHeaderException | java.nio.file.NoSuchFileException e) {
            listener.onRecovered("the index is rebuilt: " + e.getMessage());
            return false;
        }
        if (index.checksum() == checkpoint.indexChecksum()) {
            index.countUsed();
            return true;
        }
        listener.onRecovered("the index is rebuilt: it fails its checksum");
        index.close();
        index = null;
        return false;
    }

    // ---- after a crash

    private void recover(final Optional<Checkpoint> checkpoint) throws IOException {
        final long known = knownDurable(checkpoint);
        slots.open();
        final JournalRecovery recovery = new JournalRecovery(journal, slots, checker, listener, known);
        final long end = recovery.run();
        if (end < 0) {
            rebuild("record " + ~end + " of the journal is lost or damaged", header.number(), known, checkpoint);
            return;
        }
        state = recovery.state();
        durable = recovery.durable();
        damagedSlots = slots.damagedSlots(checker);
        slots.clearUnused(state);
        if (isWritable) {
            journal.endAt(files, end);
            recovery.rewrite(end);
        } else {
            journal.knownEnd(end);
        }
        recovery.markPutsDirty();
        newIndex(state.frameCount);
        final BitSet live = slots.live();
        for (int slot = live.nextSetBit(0); slot >= 0; slot = live.nextSetBit(slot + 1)) {
            index.add(slots.segments().digest(slot), slot);
        }
        listener.onRecovered(reason + ": " + state.frameCount + " frames, journal of " + (end - journal.base())
                + " records, of which " + (end - durable) + " were verified");
    }

    /**
     * Returns the sequence before which all records are durable, according to the checkpoint and the control file of
     * the last writer.
     */
    private long knownDurable(final Optional<Checkpoint> checkpoint) throws IOException {
        long known = journal.base();
        if (checkpoint.isPresent() && checkpoint.get().journalGeneration() == header.number()) {
            known = Math.max(known, checkpoint.get().sequence());
        }
        try (Control control = Control.open(directory, false)) {
            header.checkSameStore(FileKind.CONTROL.path(directory), control.header());
            final long shown = control.durablePosition();
            if (control.journalGeneration() == header.number()
                    && shown <= control.position()
                    && (shown <= journal.limit() || journal.isCut())) {
                known = Math.max(known, shown);
            }
        } catch (final DamagedHeaderException | java.nio.file.NoSuchFileException _) {
            // the control file provides no sequence
        }
        return known;
    }

    /**
     * Creates an empty index, and deletes the old ones afterwards, so that no generation that a reader may use is
     * reused. If the disk has no space, the index stays in memory until the store is closed.
     */
    private void newIndex(final long frames) throws IOException {
        final long last = last(FileKind.INDEX);
        final long places = SlotIndex.placesFor(frames);
        try {
            index = isWritable ? SlotIndex.create(directory, header, last + 1, places, slots.segments()) : null;
        } catch (final IOException e) {
            listener.onRecovered("the index is in memory, because its file cannot be written: " + e.getMessage());
        }
        if (index == null) {
            index = SlotIndex.inMemory(directory, header, Math.max(last, 0), places, slots.segments());
            return;
        }
        for (final Path path : list()) {
            final long generation = FileKind.INDEX.number(path);
            if (generation >= 0 && generation <= last) {
                Files.delete(path);
            }
        }
    }

    // ---- without a journal

    private void rebuild(
            final String why, final long generation, final long known, final Optional<Checkpoint> checkpoint)
            throws IOException {
        checkSuite();
        if (!isWritable) {
            throw StoreException.unrecovered(directory, why);
        }
        listener.onRecovered("the journal is rebuilt and every frame is verified: " + why);
        if (slots == null) {
            slots = slots();
        }
        final JournalRebuild rebuild =
                new JournalRebuild(directory, kernels, options.suite(), checker, listener, slots);
        final Traces traces = traces();
        long base = Math.max(known, traces.position);
        if (journal == null) {
            rebuild.loseRoots();
        } else {
            rebuild.readRoots(journal, known, checkpoint);
            base = Math.max(base, journal.limit());
            journal.close();
        }
        slots.open();
        newIndex(slots.segments().slotCount());
        header = header.of(FileKind.JOURNAL, Math.max(generation, traces.generation) + 1, base);
        journal = rebuild.write(header, index);
        slots.segments().markDirty();
        slots.segments().force(files);
        state = rebuild.state();
        durable = journal.end();
        journal.ensureRoom(2);
        journal.appendPlain(JournalLayout.MARK, durable, state.bytesPut);
        journal = journal.publish(files, directory);
        slots.clearUnused(state);
        setAside(generation);
    }

    /** The highest generation and position of earlier journals. */
    private record Traces(long generation, long position) {}

    /**
     * Reads the traces of earlier journals in checkpoint and control file. A new journal gets a later generation and
     * later sequences, so that the followers of a lost journal notice the change.
     */
    private Traces traces() throws IOException {
        final Optional<Checkpoint> checkpoint = Checkpoint.read(directory, header);
        long generation = checkpoint.map(Checkpoint::journalGeneration).orElse(0L);
        long position = checkpoint.map(Checkpoint::sequence).orElse(0L);
        try (Control control = Control.open(directory, false)) {
            header.checkSameStore(FileKind.CONTROL.path(directory), control.header());
            generation = Math.max(generation, control.journalGeneration());
            position = Math.max(position, control.position());
        } catch (final DamagedHeaderException | java.nio.file.NoSuchFileException _) {
            // the control file has no traces
        }
        return new Traces(generation, position);
    }

    /** Renames the old journals, which are kept for inspection. */
    private void setAside(final long generation) throws IOException {
        for (final Path path : list()) {
            final long number = FileKind.JOURNAL.number(path);
            if (number >= 0 && number <= generation) {
                Files.move(path, directory.resolve("damaged-" + path.getFileName()));
            }
        }
        files.forceDirectory(directory);
    }

    // ---- results

    StoreHeader header() {
        return header;
    }

    Journal journal() {
        return journal;
    }

    Segments segments() {
        return slots.segments();
    }

    SlotIndex index() {
        return index;
    }

    StoreState state() {
        return state;
    }

    /** Returns the sequence before which all records are known to be on disk. */
    long durable() {
        return durable;
    }

    /** Returns whether the store was closed properly, so that nothing has to be forced. */
    boolean isClean() {
        return isClean;
    }

    /** Returns the slots whose frames are damaged and must be quarantined. */
    List<Long> damagedSlots() {
        return damagedSlots;
    }

    /** Returns the repaired segments. Their files get their final length when the list of damaged frames is on disk. */
    List<Integer> repairedSegments() {
        return slots.repairedSegments();
    }
}
