package io.venation.journal;

import io.venation.codec.journal.HistoryEntryDecoder;
import io.venation.codec.journal.HistoryEntryEncoder;
import io.venation.codec.journal.HistoryKind;
import io.venation.receipt.Digest;
import io.venation.receipt.ReceiptLayout;
import io.venation.store.StoreException;
import io.venation.store.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Stores the take-overs and forks of a journal in the file {@value #NAME}. The writer of the journal replaces the file as a whole. It
 * has two equal halves, each with all entries and a checksum, because no other site could repair it. One thread.
 */
final class JournalHistory {
    static final String NAME = "history";

    /** A source must not fill the disk with records. */
    static final int TAKE_OVER_LIMIT = 1_024;

    private static final int ENTRY_LENGTH = HistoryEntryEncoder.BLOCK_LENGTH;
    private static final int FILE_LIMIT = 16 << 20;

    private final Path path;
    private final List<Entry> entries = new ArrayList<>();

    private record Entry(
            HistoryKind kind, UUID id, long sequence, Digest chainHead, long generation, long messageNumber) {
        boolean isTakeOver() {
            return kind == HistoryKind.TAKE_OVER;
        }
    }

    private JournalHistory(final Path path) {
        this.path = path;
    }

    /** Reads the file. A journal without one has an empty history. */
    static JournalHistory read(final Path directory) throws IOException {
        final JournalHistory history = new JournalHistory(directory.resolve(NAME));
        final byte[] bytes;
        try (FileChannel file = StoreFiles.open(history.path, StandardOpenOption.READ)) {
            bytes = new byte[(int) Math.min(file.size(), FILE_LIMIT)];
            StoreFiles.read(file, ByteBuffer.wrap(bytes), 0);
        } catch (final NoSuchFileException e) {
            return history;
        }
        final int half = bytes.length / 2;
        if (!history.decode(Arrays.copyOf(bytes, half))
                && !history.decode(Arrays.copyOfRange(bytes, half, bytes.length))) {
            throw new StoreException(
                    history.path,
                    "is damaged. Restore it from a backup, or delete it to continue without the records of take-overs and rewinds");
        }
        return history;
    }

    private boolean decode(final byte[] half) {
        final int length = half.length - Integer.BYTES;
        final UnsafeBuffer buffer = new UnsafeBuffer(half);
        if (length <= 0
                || length % ENTRY_LENGTH != 0
                || buffer.getInt(length, ByteOrder.LITTLE_ENDIAN) != checksum(half, length)) {
            return false;
        }
        final HistoryEntryDecoder decoder = new HistoryEntryDecoder();
        final byte[] id = new byte[HistoryEntryDecoder.takeOverIdLength()];
        for (int offset = 0; offset < length; offset += ENTRY_LENGTH) {
            decoder.wrap(buffer, offset, ENTRY_LENGTH, HistoryEntryDecoder.SCHEMA_VERSION)
                    .getTakeOverId(id, 0, id.length);
            entries.add(new Entry(
                    decoder.kind(),
                    SegmentHeader.streamId(id),
                    decoder.sequence(),
                    Digest.read(half, offset + HistoryEntryDecoder.chainHeadEncodingOffset()),
                    decoder.generation(),
                    decoder.messageNumber()));
        }
        return true;
    }

    /** Replaces the file durably. */
    void write(final StoreFiles files) throws IOException {
        final int length = entries.size() * ENTRY_LENGTH;
        final byte[] half = new byte[length + Integer.BYTES];
        final UnsafeBuffer buffer = new UnsafeBuffer(half);
        for (int i = 0; i < entries.size(); i++) {
            final Entry entry = entries.get(i);
            new HistoryEntryEncoder()
                    .wrap(buffer, i * ENTRY_LENGTH)
                    .putTakeOverId(SegmentHeader.bytes(entry.id), 0, HistoryEntryEncoder.takeOverIdLength())
                    .sequence(entry.sequence)
                    .putChainHead(entry.chainHead.toBytes(), 0, ReceiptLayout.DIGEST_LENGTH)
                    .generation(entry.generation)
                    .messageNumber(entry.messageNumber)
                    .kind(entry.kind);
        }
        buffer.putInt(length, checksum(half, length), ByteOrder.LITTLE_ENDIAN);
        files.replace(
                path, ByteBuffer.allocate(2 * half.length).put(half).put(half).flip());
    }

    private static int checksum(final byte[] bytes, final int length) {
        final CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    List<TakeOver> takeOvers() {
        return entries.stream()
                .filter(Entry::isTakeOver)
                .map(entry -> new TakeOver(entry.id, entry.sequence, entry.chainHead))
                .sorted(Comparator.comparingLong(TakeOver::sequence))
                .toList();
    }

    List<JournalFork> forks() {
        return forkEntries().stream()
                .map(entry -> new JournalFork(entry.generation, entry.sequence, entry.messageNumber, entry.id))
                .toList();
    }

    private List<Entry> forkEntries() {
        return entries.stream().filter(entry -> entry.kind == HistoryKind.FORK).toList();
    }

    /** Returns the generation of the last fork, or 0. */
    long generation() {
        final List<Entry> forks = forkEntries();
        return forks.isEmpty() ? 0 : forks.getLast().generation;
    }

    /** Returns the position of the last fork, which must exist. */
    JournalControl.Position lastFork() {
        final Entry fork = forkEntries().getLast();
        return new JournalControl.Position(fork.sequence, fork.chainHead);
    }

    /** Returns whether the journal follows a take-over, or has followed it before a rewind. */
    boolean hasFollowed(final TakeOver takeOver) {
        return entries.stream().anyMatch(entry -> entry.id.equals(takeOver.id()));
    }

    /** Adds a take-over. Returns false if it is there already. */
    boolean add(final TakeOver takeOver) {
        final List<Entry> known = entries.stream().filter(Entry::isTakeOver).toList();
        if (known.stream().anyMatch(entry -> entry.id.equals(takeOver.id()))) {
            return false;
        }
        if (known.size() >= TAKE_OVER_LIMIT) {
            entries.remove(known.getFirst());
        }
        entries.add(new Entry(HistoryKind.TAKE_OVER, takeOver.id(), takeOver.sequence(), takeOver.chainHead(), 0, 0));
        return true;
    }

    /** Adds a fork, and abandons the take-overs whose frames it removes. */
    void add(final JournalFork fork, final Digest chainHead) {
        entries.replaceAll(entry -> entry.isTakeOver() && entry.sequence >= fork.sequence()
                ? new Entry(HistoryKind.ABANDONED, entry.id, entry.sequence, entry.chainHead, 0, 0)
                : entry);
        entries.add(new Entry(
                HistoryKind.FORK,
                fork.takeOverId(),
                fork.sequence(),
                chainHead,
                fork.generation(),
                fork.messageNumber()));
    }
}
