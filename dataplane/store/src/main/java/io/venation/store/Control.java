package io.venation.store;

import static io.venation.store.ControlLayout.DURABLE_POSITION_OFFSET;
import static io.venation.store.ControlLayout.EPOCH_OFFSET;
import static io.venation.store.ControlLayout.FRAME_COUNT_OFFSET;
import static io.venation.store.ControlLayout.INDEX_GENERATION_OFFSET;
import static io.venation.store.ControlLayout.JOURNAL_GENERATION_OFFSET;
import static io.venation.store.ControlLayout.LENGTH;
import static io.venation.store.ControlLayout.POSITION_OFFSET;
import static io.venation.store.ControlLayout.READERS_OFFSET;
import static io.venation.store.ControlLayout.READER_COUNT;
import static io.venation.store.ControlLayout.READER_LENGTH;
import static io.venation.store.ControlLayout.STATE_OFFSET;

import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Accesses the mapped control file; see {@link ControlLayout}. Each value has one writer: the store's writer, or the
 * reader that owns the entry. Setters release, getters acquire.
 */
final class Control implements AutoCloseable {
    static final long CLOSED = 0;
    static final long OPEN = 1;
    /** The first epoch. The value 0 in an entry means that the entry is free, or that its reader needs no frame yet. */
    static final long FIRST_EPOCH = 1;

    private static final VarHandle LONG = ValueLayout.JAVA_LONG.varHandle();

    private final Arena arena = Arena.ofShared();
    private final MemorySegment memory;
    private final StoreHeader header;

    /** The file and its identity. Both are null if the values are only in memory. */
    private final Path path;

    private final Object fileKey;

    private Control(final Path path, final FileChannel channel, final StoreHeader header, final boolean isWritable)
            throws IOException {
        this.header = header;
        this.path = path;
        fileKey = StoreFiles.fileKey(path);
        memory = channel.map(
                isWritable ? FileChannel.MapMode.READ_WRITE : FileChannel.MapMode.READ_ONLY, 0, LENGTH, arena);
    }

    private Control(final StoreHeader header) {
        path = null;
        fileKey = null;
        this.header = header;
        memory = arena.allocate(LENGTH, Long.BYTES);
    }

    /** Creates the same values without a file, for a reader that recovers a store in memory. */
    static Control inMemory(final StoreRecovery recovery) {
        final Control control = new Control(recovery.header().of(FileKind.CONTROL, 0, 0));
        control.journalGeneration(recovery.header().number());
        control.position(recovery.journal().end());
        control.durablePosition(recovery.durable());
        control.indexGeneration(recovery.index().generation());
        control.frameCount(recovery.state().frameCount);
        control.epoch(FIRST_EPOCH);
        return control;
    }

    /** Creates the file, or keeps an existing one, because readers may have mapped it. */
    static Control create(final Path directory, final StoreHeader store) throws IOException {
        final Path path = FileKind.CONTROL.path(directory);
        final StoreHeader header = store.of(FileKind.CONTROL, 0, 0);
        try (FileChannel channel =
                StoreFiles.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            checkOwner(path, channel, header);
            if (channel.size() < LENGTH) {
                StoreFiles.writeZeroes(channel, channel.size(), LENGTH - channel.size());
            }
            StoreFiles.write(channel, header.page(), 0);
            return new Control(path, channel, header, true);
        }
    }

    private static void checkOwner(final Path path, final FileChannel channel, final StoreHeader header)
            throws IOException {
        try {
            header.checkSameStore(path, StoreHeader.read(path, channel, 0, FileKind.CONTROL));
        } catch (final DamagedHeaderException _) {
            // the file is new or damaged: only the entries of readers matter, and they are kept
        }
    }

    /** Maps the file for a reader. A reader needs a writable mapping to register itself. */
    static Control open(final Path directory, final boolean isWritable) throws IOException {
        final Path path = FileKind.CONTROL.path(directory);
        try (FileChannel channel = StoreFiles.openExisting(path, isWritable)) {
            final StoreHeader header = StoreHeader.read(path, channel, 0, FileKind.CONTROL);
            if (channel.size() < LENGTH) {
                throw new DamagedHeaderException(path, "was truncated to " + channel.size() + " bytes");
            }
            return new Control(path, channel, header, isWritable);
        }
    }

    /** Forces the writer's values to disk. */
    static void force(final StoreFiles files, final Path directory) throws IOException {
        final Path path = FileKind.CONTROL.path(directory);
        try (FileChannel channel = StoreFiles.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            files.force(path, channel);
        }
    }

    /** Throws if the directory of the store was deleted or replaced. */
    void requireInPlace() throws IOException {
        StoreFiles.requireInPlace(path, fileKey);
    }

    /** Returns the header, which identifies the store. */
    StoreHeader header() {
        return header;
    }

    private long get(final long offset) {
        return (long) LONG.getAcquire(memory, offset);
    }

    private void set(final long offset, final long value) {
        LONG.setRelease(memory, offset, value);
    }

    long state() {
        return get(STATE_OFFSET);
    }

    void state(final long value) {
        set(STATE_OFFSET, value);
    }

    long indexGeneration() {
        return get(INDEX_GENERATION_OFFSET);
    }

    void indexGeneration(final long value) {
        set(INDEX_GENERATION_OFFSET, value);
    }

    long epoch() {
        return get(EPOCH_OFFSET);
    }

    void epoch(final long value) {
        set(EPOCH_OFFSET, value);
    }

    long position() {
        return get(POSITION_OFFSET);
    }

    void position(final long value) {
        set(POSITION_OFFSET, value);
    }

    long durablePosition() {
        return get(DURABLE_POSITION_OFFSET);
    }

    void durablePosition(final long value) {
        set(DURABLE_POSITION_OFFSET, value);
    }

    long journalGeneration() {
        return get(JOURNAL_GENERATION_OFFSET);
    }

    void journalGeneration(final long value) {
        set(JOURNAL_GENERATION_OFFSET, value);
    }

    long frameCount() {
        return get(FRAME_COUNT_OFFSET);
    }

    void frameCount(final long value) {
        set(FRAME_COUNT_OFFSET, value);
    }

    /** Returns whether this mapping can be changed. */
    boolean isWritable() {
        return !memory.isReadOnly();
    }

    /** Sets the epoch of a reader. 0 means that the reader needs nothing. */
    void readerEpoch(final int reader, final long epoch) {
        set(entry(reader), epoch);
    }

    /** Moves a reader to the current epoch. */
    void enter(final int reader) {
        long epoch;
        do {
            epoch = epoch();
            LONG.setVolatile(memory, entry(reader), epoch);
        } while (epoch != (long) LONG.getVolatile(memory, (long) EPOCH_OFFSET));
    }

    /**
     * Finds the oldest epoch that a reader is in. Clears the entries of ended processes that would be older. Only the
     * writer calls this.
     *
     * @return the epoch, or {@link Long#MAX_VALUE} if no reader is in an epoch.
     */
    long oldestReader(final ReaderLocks readers) {
        VarHandle.fullFence();
        long oldest = Long.MAX_VALUE;
        for (int reader = 0; reader < READER_COUNT; reader++) {
            final long epoch = get(entry(reader));
            if (epoch != 0 && epoch < oldest && !clearIfDead(readers, reader)) {
                oldest = epoch;
            }
        }
        return oldest;
    }

    /** Clears the entry of a reader whose process has ended. A new reader cannot take the entry meanwhile. */
    private boolean clearIfDead(final ReaderLocks readers, final int reader) {
        if (!readers.tryLock(reader)) {
            return false;
        }
        try {
            readerEpoch(reader, 0);
            return true;
        } finally {
            readers.unlock(reader);
        }
    }

    private static long entry(final int reader) {
        return READERS_OFFSET + (long) reader * READER_LENGTH;
    }

    @Override
    public void close() {
        arena.close();
    }
}
