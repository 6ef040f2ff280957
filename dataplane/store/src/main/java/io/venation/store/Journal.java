package io.venation.store;

import static io.venation.store.JournalLayout.CHECKSUM_OFFSET;
import static io.venation.store.JournalLayout.CHUNK_LENGTH;
import static io.venation.store.JournalLayout.COPY_OFFSET;
import static io.venation.store.JournalLayout.DIGEST_OFFSET;
import static io.venation.store.JournalLayout.KIND_OFFSET;
import static io.venation.store.JournalLayout.RECEIPT_OFFSET;
import static io.venation.store.JournalLayout.RECORDS_OFFSET;
import static io.venation.store.JournalLayout.RECORD_LENGTH;
import static io.venation.store.JournalLayout.RUN_LENGTH;
import static io.venation.store.JournalLayout.SECOND_HEADER_OFFSET;
import static io.venation.store.JournalLayout.SEQUENCE_OFFSET;
import static io.venation.store.JournalLayout.SLOT_OFFSET;
import static io.venation.store.JournalLayout.VALUE_OFFSET;

import io.venation.frame.internal.OffHeap;
import io.venation.store.internal.Digests;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import net.openhft.chronicle.bytes.MappedBytes;
import net.openhft.chronicle.core.io.BackgroundResourceReleaser;
import org.agrona.BufferUtil;

/**
 * Appends records to a journal file and reads them; see {@link JournalLayout}.
 *
 * <p>Records are written through Chronicle Bytes' mapped memory. Chronicle alone would let the file grow as a hole,
 * which causes a SIGBUS on a full disk, and would only log a failed force. The journal therefore allocates space by
 * writing zeroes first, and {@link #force} uses a channel. Reading uses {@code read}, so that a truncated file only
 * ends early.
 *
 * <p>One thread at a time. {@link #force} may run on another one.
 */
final class Journal implements AutoCloseable {
    /**
     * The file always has space for this many records after its end. {@link #ensureRoomToFree} uses it when the disk is
     * full.
     */
    static final int RESERVE_COUNT = RUN_LENGTH / RECORD_LENGTH;

    private final Path path;
    private final StoreHeader header;
    private final FileChannel channel;
    private final ByteBuffer record = ByteBuffer.allocateDirect(RECORD_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
    private final long recordAddress = MemorySegment.ofBuffer(record).address();
    private final ByteBuffer run = ByteBuffer.allocateDirect(RUN_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
    private final long runAddress = MemorySegment.ofBuffer(run).address();
    private final CRC32C crc = new CRC32C();
    private MappedBytes bytes;
    private long runFirst = -1;
    private int runCount;
    private long readableTo = Long.MAX_VALUE;
    private long end;
    private long allocatedTo;
    private boolean isComplete;

    private Journal(final Path path, final StoreHeader header, final FileChannel channel) {
        this.path = path;
        this.header = header;
        this.channel = channel;
        end = header.parameter();
    }

    /**
     * Makes Chronicle register its shutdown hook. Otherwise it does so at its first use, and a put fails if the JVM is
     * already shutting down.
     */
    static void prepare() {
        BackgroundResourceReleaser.releasePendingResources();
    }

    /** Creates an empty journal under a temporary name. {@link #publish} completes it. */
    static Journal create(final Path directory, final StoreHeader header) throws IOException {
        final Path path = temporary(directory, header.number());
        final FileChannel channel = StoreFiles.open(
                path,
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
        try {
            StoreFiles.writeZeroes(channel, 0, RECORDS_OFFSET);
            StoreFiles.write(channel, header.page(), 0);
            StoreFiles.write(channel, header.page(), SECOND_HEADER_OFFSET);
            return new Journal(path, header, channel);
        } catch (final IOException e) {
            channel.close();
            Files.deleteIfExists(path);
            throw e;
        }
    }

    private static Path temporary(final Path directory, final long generation) {
        return StoreFiles.temporary(FileKind.JOURNAL.path(directory, generation));
    }

    /** Deletes a new journal that is not published. */
    void discard() throws IOException {
        close();
        Files.deleteIfExists(path);
    }

    /** Forces a new journal, renames it to its final name and returns it reopened. */
    Journal publish(final StoreFiles files, final Path directory) throws IOException {
        files.force(path, channel);
        close();
        final Path named = FileKind.JOURNAL.path(directory, header.number());
        Files.move(path, named, StandardCopyOption.ATOMIC_MOVE);
        files.forceDirectory(directory);
        final Journal published = open(named, true);
        published.end = end;
        return published;
    }

    /**
     * Opens a journal. Its end is not known yet.
     *
     * @throws DamagedHeaderException if both headers are damaged.
     * @throws StoreException         if the file has another format.
     */
    static Journal open(final Path path, final boolean isWritable) throws IOException {
        final FileChannel channel = StoreFiles.openExisting(path, isWritable);
        try {
            return new Journal(path, header(path, channel, isWritable), channel);
        } catch (final IOException e) {
            channel.close();
            throw e;
        }
    }

    private static StoreHeader header(final Path path, final FileChannel channel, final boolean isWritable)
            throws IOException {
        StoreHeader first = null;
        StoreHeader second = null;
        try {
            first = StoreHeader.read(path, channel, 0, FileKind.JOURNAL);
        } catch (final DamagedHeaderException _) {
            // use the second header
        }
        try {
            second = StoreHeader.read(path, channel, SECOND_HEADER_OFFSET, FileKind.JOURNAL);
        } catch (final DamagedHeaderException e) {
            if (first == null) {
                throw e;
            }
        }
        final StoreHeader header = first == null ? second : first;
        if (isWritable && (first == null || second == null)) {
            StoreFiles.write(channel, header.page(), first == null ? 0 : SECOND_HEADER_OFFSET);
        }
        return header;
    }

    StoreHeader header() {
        return header;
    }

    Path path() {
        return path;
    }

    /** Returns the first sequence. */
    long base() {
        return header.parameter();
    }

    /** Returns the sequence of the next record. */
    long end() {
        return end;
    }

    /** Returns the sequence after the last record for which the file has space. */
    long limit() throws IOException {
        return base() + Math.max(0, channel.size() - RECORDS_OFFSET) / RECORD_LENGTH;
    }

    /** Returns whether the file was truncated. A writer always leaves empty space after the last record. */
    boolean isCut() throws IOException {
        return limit() == base() || read(limit() - 1) != 0;
    }

    private long offset(final long sequence) {
        return RECORDS_OFFSET + (sequence - base()) * RECORD_LENGTH;
    }

    /** Limits {@link #read} to records before this sequence, because later ones may still change. */
    void readTo(final long sequence) {
        readableTo = sequence;
    }

    /** Discards buffered records, so that {@link #read} reads the file again. */
    void forget() {
        runFirst = -1;
    }

    /**
     * Reads a record.
     *
     * @return absolute address of its 160 bytes, valid until the next call, or 0 if there is no undamaged record.
     */
    long read(final long sequence) throws IOException {
        if (runFirst < 0 || sequence < runFirst || sequence >= runFirst + runCount) {
            runFirst = sequence;
            final int readable = Math.clamp(readableTo - sequence, 0, RUN_LENGTH / RECORD_LENGTH);
            run.clear().limit(readable * RECORD_LENGTH);
            runCount = StoreFiles.read(channel, run, offset(sequence)) / RECORD_LENGTH;
            run.clear();
            if (runCount == 0) {
                runFirst = -1;
                return 0;
            }
        }
        final int from = (int) (sequence - runFirst) * RECORD_LENGTH;
        if (run.getLong(from + SEQUENCE_OFFSET) != sequence
                || run.get(from + KIND_OFFSET) == 0
                || run.getInt(from + CHECKSUM_OFFSET)
                        != Checksums.of(crc, run, from, from + RECORD_LENGTH, CHECKSUM_OFFSET)) {
            return 0;
        }
        return runAddress + from;
    }

    /**
     * Sets the end of the journal. Later records are cut off, and the file is forced, so that they cannot reappear
     * after new records.
     */
    void endAt(final StoreFiles files, final long sequence) throws IOException {
        end = sequence;
        runFirst = -1;
        if (read(sequence) != 0 || !isZero(offset(sequence))) {
            channel.truncate(offset(sequence));
            files.force(path, channel);
            try {
                allocateTo(offset(end + RESERVE_COUNT)); // before other files take the space
            } catch (final IOException _) {
                // the disk is full: the next record that needs space reports it
            }
        }
        runFirst = -1;
    }

    /** Sets the end of the journal without a check. */
    void knownEnd(final long sequence) {
        end = sequence;
    }

    private boolean isZero(final long offset) throws IOException {
        final ByteBuffer bytes = ByteBuffer.allocate(RUN_LENGTH);
        for (long at = offset; StoreFiles.read(channel, bytes.clear(), at) > 0; at += RUN_LENGTH) {
            for (int i = 0; i < bytes.position(); i++) {
                if (bytes.get(i) != 0) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Allocates space for records and for the reserve after them. Appending this many records then cannot fail. */
    void ensureRoom(final int count) throws IOException {
        if (bytes == null) {
            bytes = MappedBytes.mappedBytes(path.toFile(), CHUNK_LENGTH, 0);
            bytes.singleThreadedCheckDisabled(true); // the store checks this, and its writer can change
        }
        allocateTo(offset(end + count + RESERVE_COUNT));
    }

    /**
     * Does the same for records that free space. If the disk is full, they use the reserve.
     *
     * @throws IOException if the disk is full and the reserve is used up.
     */
    void ensureRoomToFree(final int count) throws IOException {
        try {
            ensureRoom(count);
        } catch (final IOException e) {
            if (offset(end + count) > allocatedTo) {
                throw e;
            }
        }
    }

    /** Returns whether {@link #ensureRoomToFree} succeeds. */
    boolean hasRoomToFree(final int count) {
        try {
            ensureRoomToFree(count);
            return true;
        } catch (final IOException _) {
            return false;
        }
    }

    /**
     * Allocates one run at a time. If the disk becomes full, {@link #allocatedTo} covers the runs that were written.
     */
    private void allocateTo(final long length) throws IOException {
        while (allocatedTo < length) {
            final long from = Math.max(allocatedTo, offset(end));
            final long to = (from / RUN_LENGTH + 1) * RUN_LENGTH;
            try {
                StoreFiles.writeZeroes(channel, from, to - from);
            } catch (final IOException e) {
                FileHole.punch(path, from, to - from); // the disk is full, so free the incomplete run
                throw e;
            }
            if (bytes != null) {
                bytes.addressForWrite(from); // a chunk is a whole number of runs
            }
            allocatedTo = to;
        }
    }

    /** Appends a put. Call {@link #ensureRoom} first. */
    void appendPut(final long slot, final long receipt) {
        begin(JournalLayout.PUT, slot, 0);
        OffHeap.copy(receipt, recordAddress + RECEIPT_OFFSET, SegmentLayout.RECEIPT_LENGTH);
        append(0);
    }

    /** Appends the put, free or quarantine of another journal. Call {@link #ensureRoom} first. */
    void appendAgain(final long otherRecord) {
        OffHeap.copy(otherRecord, recordAddress, RECORD_LENGTH);
        append(0);
    }

    /** Appends a record about a frame, and its copy if the kind requires one. Ensure space for two records first. */
    void appendDigest(final int kind, final long slot, final long digest) {
        begin(kind, slot, 0);
        Digests.copy(digest, recordAddress + DIGEST_OFFSET);
        append(0);
        if (JournalLayout.isTwice(kind)) {
            append(1);
        }
    }

    /** Appends a record without a digest, and its copy if the kind requires one. Ensure space for two records first. */
    void appendPlain(final int kind, final long slot, final long value) {
        begin(kind, slot, value);
        append(0);
        if (JournalLayout.isTwice(kind)) {
            append(1);
        }
    }

    private void begin(final int kind, final long slot, final long value) {
        OffHeap.zero(recordAddress, RECORD_LENGTH);
        record.put(KIND_OFFSET, (byte) kind).putLong(SLOT_OFFSET, slot).putLong(VALUE_OFFSET, value);
    }

    private void append(final int copy) {
        record.putLong(SEQUENCE_OFFSET, end).put(COPY_OFFSET, (byte) copy);
        record.putInt(CHECKSUM_OFFSET, Checksums.of(crc, record, 0, RECORD_LENGTH, CHECKSUM_OFFSET));
        OffHeap.copy(recordAddress, bytes.addressForWrite(offset(end)), RECORD_LENGTH);
        end++;
    }

    /**
     * Copies the receipt of the last put of a frame into a slot. Slow: it reads the whole journal.
     *
     * @return false if the journal has no such put.
     */
    boolean readReceipt(final long slot, final long digest, final long target) throws IOException {
        boolean isFound = false;
        for (long sequence = base(); sequence < end; sequence++) {
            final long found = read(sequence);
            if (found != 0
                    && JournalRecord.kind(found) == JournalLayout.PUT
                    && JournalRecord.slot(found) == slot
                    && Digests.same(JournalRecord.digest(found), digest)) {
                OffHeap.copy(JournalRecord.receipt(found), target, SegmentLayout.RECEIPT_LENGTH);
                isFound = true;
            }
        }
        runFirst = -1;
        return isFound;
    }

    /** Declares that no record follows. {@link #close} then removes the hole at the end of the file. */
    void complete() {
        isComplete = true;
    }

    /** Writes the same bytes of some records again. */
    void rewrite(final long from, final long to) throws IOException {
        StoreFiles.rewrite(channel, offset(from), offset(to) - offset(from));
    }

    /** Forces all records that were appended before the call. */
    void force(final StoreFiles files) throws IOException {
        files.force(path, channel);
    }

    /** Returns the highest durable position in the marks after a sequence. */
    long laterMark(final long sequence) throws IOException {
        long mark = 0;
        final long limit = limit();
        for (long later = sequence + 1; later < limit; later++) {
            final long record = read(later);
            if (record != 0 && JournalRecord.kind(record) == JournalLayout.MARK) {
                mark = Math.max(mark, JournalRecord.durablePosition(record));
            }
        }
        return mark;
    }

    @Override
    public void close() {
        if (bytes != null) {
            bytes.releaseLast();
            bytes = null;
            // Chronicle closes files on its own thread; without this call, the file system could not be unmounted yet
            BackgroundResourceReleaser.releasePendingResources();
        }
        try (FileChannel open = channel) {
            if (isComplete) {
                open.truncate(allocatedTo);
            }
        } catch (final IOException e) {
            throw new java.io.UncheckedIOException(e);
        } finally {
            forget(); // a later read then fails at the channel
            BufferUtil.free(run);
        }
    }
}
