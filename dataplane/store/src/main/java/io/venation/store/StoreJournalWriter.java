package io.venation.store;

import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Appends the changes of a store to its journal, publishes them to readers, and forces them to disk.
 *
 * <pre>
 *   ensureRoom ─► append… ─► publish ─► force
 *   can fail      cannot fail           the change is durable
 * </pre>
 *
 * <p>One thread, that of the store. {@link #force}, {@link #position}, {@link #durablePosition} and
 * {@link #awaitDurable} may run on others.
 */
final class StoreJournalWriter implements AutoCloseable {
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);
    /**
     * Minimum number of records between marks. After a crash, recovery verifies at most this many forced frames again.
     */
    private static final int MARK_INTERVAL = 1_024;

    private final Path directory;
    private final boolean isSync;
    private final StoreFiles files;
    private final Segments segments;
    private final Control control;
    private final StoreState state;
    /** Held during a force, while the journal is replaced, and while it is closed. */
    private final Object durability = new Object();

    private Journal journal;
    private long lastMark;
    /** Time of the last change. */
    private long changedNs;

    private volatile long position;
    private volatile long durablePosition;
    private volatile IOException failure;
    private volatile boolean isClosed;
    /** Prepares the next compaction, or null. */
    private volatile JournalCompaction.Scan scan;

    /** Continues a journal. If the store was closed properly, all its records are durable. */
    StoreJournalWriter(
            final Path directory,
            final StoreOptions options,
            final StoreFiles files,
            final Journal journal,
            final Segments segments,
            final Control control,
            final StoreState state,
            final boolean isDurable) {
        this.directory = directory;
        isSync = options.durability() == Durability.SYNC;
        this.files = files;
        this.journal = journal;
        this.segments = segments;
        this.control = control;
        this.state = state;
        control.journalGeneration(journal.header().number());
        control.durablePosition(0);
        publish();
        if (isDurable) {
            durable(position);
        }
        lastMark = durablePosition;
    }

    long position() {
        return position;
    }

    long durablePosition() {
        return durablePosition;
    }

    private void durable(final long sequence) {
        durablePosition = sequence;
        control.durablePosition(sequence);
    }

    /** Allocates space for records and a mark. Appending them then cannot fail. */
    void ensureRoom(final int count) throws IOException {
        requireInPlaceAfterPause();
        journal.ensureRoom(count + 1);
    }

    /** Does the same for records that free space. On a full disk, they use the reserve of the journal. */
    void ensureRoomToFree(final int count) {
        checkWritable();
        requireInPlaceAfterPause();
        try {
            journal.ensureRoomToFree(count + 1);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether {@link #ensureRoomToFree} succeeds. */
    boolean hasRoomToFree(final int count) {
        return journal.hasRoomToFree(count + 1);
    }

    /** Appends a mark if the last one is old enough. Call this before other records are appended. */
    void appendMark() {
        final long durable = durablePosition;
        if (durable - lastMark >= MARK_INTERVAL) {
            journal.appendPlain(JournalLayout.MARK, durable, state.bytesPut);
            lastMark = durable;
        }
    }

    void appendPut(final long slot, final long receipt) {
        journal.appendPut(slot, receipt);
    }

    /** Appends the free or the quarantine of a slot. */
    void appendRemoval(final int kind, final long slot) {
        appendMark();
        journal.appendDigest(kind, slot, segments.digest(slot));
    }

    /** Does the same as {@link #appendRoot} for a pin. It frees no space, so it does not use the reserve of the journal. */
    void appendPin(final long digest) {
        checkWritable();
        try {
            ensureRoom(2);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        appendRoot(JournalLayout.PIN, digest);
    }

    /** Appends and publishes a change of the roots, and forces it with {@link Durability#SYNC}. {@code digest} is 0 for changes that concern no frame. */
    void appendRoot(final int kind, final long digest) {
        ensureRoomToFree(2);
        appendMark();
        if (digest == 0) {
            journal.appendPlain(kind, 0, 0);
        } else {
            journal.appendDigest(kind, 0, digest);
        }
        publish();
        forceIfSync();
    }

    /** Shows all appended records to readers, and to {@link #force}. */
    void publish() {
        position = journal.end();
        control.position(journal.end());
        control.frameCount(state.frameCount);
    }

    /**
     * Returns the slots of all puts since a position.
     *
     * @throws IllegalArgumentException if the journal contains other changes since then.
     */
    BitSet putsSince(final long since) throws IOException {
        if (since < journal.base()) {
            throw new IllegalArgumentException("since=" + since + ": the journal starts at " + journal.base());
        }
        final BitSet puts = new BitSet();
        journal.forget();
        for (long sequence = since; sequence < position; sequence++) {
            final long record = journal.read(sequence);
            final int kind = record == 0 ? JournalLayout.PUT : JournalRecord.kind(record);
            if (kind != JournalLayout.PUT && kind != JournalLayout.MARK) {
                throw new IllegalArgumentException("since=" + since + ": record " + sequence + " is not a put");
            }
            if (record != 0 && kind == JournalLayout.PUT) {
                puts.set((int) JournalRecord.slot(record));
            }
        }
        journal.forget();
        return puts;
    }

    /** Copies the receipt of a frame from the journal to an address. Returns false if the journal does not have it. */
    boolean readReceipt(final long slot, final long digest, final long target) throws IOException {
        return journal.readReceipt(slot, digest, target);
    }

    // ---- durability

    /** Forces all published changes to disk. Any thread. */
    void force() {
        synchronized (durability) {
            checkWritable();
            final long target = position;
            try {
                segments.force(files);
                journal.force(files);
                control.requireInPlace();
            } catch (final IOException e) {
                throw fail(e);
            }
            durable(target);
            durability.notifyAll();
        }
        final JournalCompaction.Scan next = scan;
        if (next != null) {
            next.run();
        }
    }

    /** Checks the directory before the first change after a force or a pause, because changes can open files by their paths. */
    private void requireInPlaceAfterPause() {
        final long nowNs = System.nanoTime();
        if (journal.end() == durablePosition || nowNs - changedNs > PAUSE_NS) {
            requireInPlace();
        }
        changedNs = nowNs;
    }

    /** Throws, now and at all later changes, if the directory was deleted or replaced. */
    void requireInPlace() {
        try {
            control.requireInPlace();
        } catch (final IOException e) {
            synchronized (durability) {
                throw fail(e);
            }
        }
    }

    private UncheckedIOException fail(final IOException e) {
        failure = e;
        durability.notifyAll();
        return new UncheckedIOException(e);
    }

    /** Forces the published changes unless they are durable already. */
    void forceIfNeeded() {
        if (durablePosition < position) {
            force();
        }
    }

    /** With {@link Durability#SYNC}, forces the published changes. */
    void forceIfSync() {
        if (isSync) {
            forceIfNeeded();
        }
    }

    /** Waits until a position is durable. Returns false after the timeout. Any thread. */
    boolean awaitDurable(final long target, final long timeoutNs) throws InterruptedException {
        final long deadlineNs = System.nanoTime() + timeoutNs;
        synchronized (durability) {
            while (durablePosition < target) {
                checkWritable();
                final long leftNs = deadlineNs - System.nanoTime();
                if (leftNs <= 0) {
                    return false;
                }
                TimeUnit.NANOSECONDS.timedWait(durability, leftNs);
            }
            return true;
        }
    }

    /** Returns whether the contents of the disk are unknown after a failure. */
    boolean hasFailed() {
        return failure != null;
    }

    /** Throws if the store is closed, or if the contents of the disk are unknown after a failure. */
    void checkWritable() {
        if (isClosed) {
            throw new IllegalStateException("directory=" + directory + ": the store is closed");
        }
        final IOException failed = failure;
        if (failed != null) {
            throw new UncheckedIOException(
                    "directory=" + directory + ": an earlier write has failed. Open the store again", failed);
        }
    }

    /**
     * Replaces the journal if most of its records are obsolete. Readers that follow the log start again from the
     * current roots. If the disk has no space for the new journal, the old one stays.
     */
    void compactIfDue() {
        if (JournalCompaction.isDue(journal, state)) {
            compact(null);
        }
    }

    /** Does the same less often, and in two steps: see {@link #compactLater}. */
    void compactLaterIfDue() {
        if (scan != null || JournalCompaction.isDueWhileBusy(journal, state)) {
            compactLater();
        }
    }

    /**
     * Compacts the journal in two steps, so that this thread stops only for a short time. After the first call, the next
     * {@link #force} on any thread reads the journal. A later call writes the new one.
     */
    void compactLater() {
        final JournalCompaction.Scan known = scan;
        if (known == null || !known.isOf(journal)) {
            scan = new JournalCompaction.Scan(journal, state);
        } else if (known.isDone()) {
            scan = null;
            compact(known);
        }
    }

    /**
     * Replaces the journal by one without obsolete records. A damaged journal stays.
     *
     * @param known of the current journal; null if there is none.
     */
    void compact(final JournalCompaction.Scan known) {
        forceIfNeeded();
        final JournalCompaction.Scan other = scan;
        if (other != null) {
            other.run(); // otherwise another thread could write the same file later
        }
        final Optional<Journal> compacted;
        try {
            compacted = JournalCompaction.write(directory, journal, state, known);
        } catch (final IOException _) {
            return; // the old journal is complete, and a later compaction may succeed
        }
        if (compacted.isPresent()) {
            replace(compacted.get());
        }
    }

    private void replace(final Journal next) {
        synchronized (durability) {
            checkWritable();
            try {
                final Journal old = journal;
                journal = next.publish(files, directory);
                control.journalGeneration(generation());
                publish();
                durable(position);
                lastMark = position;
                durability.notifyAll();
                old.close();
                Files.delete(old.path());
            } catch (final IOException e) {
                throw fail(e); // the next open uses the new journal if it has its name, so the old one must not grow
            }
        }
    }

    // ---- close

    /** Appends a mark that no other record follows, and forces it. */
    void appendLastMark() throws IOException {
        journal.ensureRoomToFree(1);
        journal.appendPlain(JournalLayout.MARK, durablePosition, state.bytesPut);
        publish();
        force();
        journal.complete();
    }

    /** Returns the generation of the journal. */
    long generation() {
        return journal.header().number();
    }

    /** Waits for a running force, and refuses all later calls. */
    @Override
    public void close() {
        synchronized (durability) {
            isClosed = true;
            durability.notifyAll();
            journal.close();
        }
    }
}
