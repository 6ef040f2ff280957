package io.venation.journal.internal.state;

import io.venation.internal.codec.journal.HistoryEntryDecoder;
import io.venation.internal.codec.journal.HistoryEntryEncoder;
import io.venation.internal.codec.journal.HistoryKind;
import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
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
 * Lists the take-overs and forks of a journal. Its state contains them. Releases up to 0.3.0 have also written them to the file
 * {@value #NAME}, in two equal halves with a checksum each. One thread.
 */
public final class JournalHistory {
    public static final String NAME = "history";

    /** A source must not fill the disk with records. */
    private static final int TAKE_OVER_LIMIT = 1_024;

    /** The first removed message of a fork that keeps all numbers, because it only records a gap. */
    public static final long NO_MESSAGE = Long.MAX_VALUE;

    private static final int ENTRY_LENGTH = HistoryEntryEncoder.BLOCK_LENGTH;
    private static final int FILE_LIMIT = 16 << 20;

    private final List<Entry> entries = new ArrayList<>();

    /** A take-over or a fork. Only a fork has a generation and the number of a message. */
    public record Entry(
            HistoryKind kind, UUID id, long sequence, Digest chainHead, long generation, long messageNumber) {
        boolean isTakeOver() {
            return kind == HistoryKind.TAKE_OVER;
        }
    }

    private JournalHistory() {}

    public static JournalHistory of(final SiteState state) {
        final JournalHistory history = new JournalHistory();
        history.decode(state.history);
        return history;
    }

    /** Decodes the content of the file, which is all that a journal of release 0.1.1 has. For null, the history is empty. */
    public static JournalHistory ofFile(final Path directory, final byte[] bytes) throws StoreException {
        final JournalHistory history = new JournalHistory();
        if (!history.decodeFile(bytes)) {
            throw new StoreException(
                    directory.resolve(NAME),
                    "is damaged. Restore it from a backup, or delete it to continue without the records of take-overs and rewinds");
        }
        return history;
    }

    /** Decodes the content of the file, or null. Returns an empty history if it is damaged. */
    static JournalHistory ofIntactFile(final byte[] bytes) {
        final JournalHistory history = new JournalHistory();
        history.decodeFile(bytes);
        return history;
    }

    /** Returns the content of the file, or null if there is none. */
    public static byte[] readFile(final Path directory) throws IOException {
        try (FileChannel file = StoreFiles.open(directory.resolve(NAME), StandardOpenOption.READ)) {
            final byte[] bytes = new byte[(int) Math.min(file.size(), FILE_LIMIT)];
            StoreFiles.read(file, ByteBuffer.wrap(bytes), 0);
            return bytes;
        } catch (final NoSuchFileException _) {
            return null;
        }
    }

    private boolean decodeFile(final byte[] bytes) {
        return bytes == null
                || decode(Arrays.copyOf(bytes, bytes.length / 2))
                || decode(Arrays.copyOfRange(bytes, bytes.length / 2, bytes.length));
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

    /** Returns the entries and their checksum. */
    byte[] encode() {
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
        return half;
    }

    private static int checksum(final byte[] bytes, final int length) {
        final CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    public List<Entry> takeOvers() {
        return entries.stream()
                .filter(Entry::isTakeOver)
                .sorted(Comparator.comparingLong(Entry::sequence))
                .toList();
    }

    public List<Entry> forks() {
        return forkEntries().stream()
                .filter(entry -> entry.messageNumber != NO_MESSAGE)
                .toList();
    }

    private List<Entry> forkEntries() {
        return entries.stream().filter(entry -> entry.kind == HistoryKind.FORK).toList();
    }

    /** Returns the generation of the last fork, or 0. */
    public long generation() {
        final List<Entry> forks = forkEntries();
        return forks.isEmpty() ? 0 : forks.getLast().generation;
    }

    /** Returns the position of the last fork, which must exist. */
    public ChainPosition lastFork() {
        final Entry fork = forkEntries().getLast();
        return new ChainPosition(fork.sequence, fork.chainHead);
    }

    /** Returns whether the journal follows a take-over, or has followed it before a rewind. */
    boolean hasFollowed(final UUID takeOverId) {
        return entries.stream().anyMatch(entry -> entry.id.equals(takeOverId));
    }

    /** Adds a take-over, unless it is there already. */
    private void add(final StreamEpoch takeOver) {
        final List<Entry> known = entries.stream().filter(Entry::isTakeOver).toList();
        if (known.stream().anyMatch(entry -> entry.id.equals(takeOver.id()))) {
            return;
        }
        if (known.size() >= TAKE_OVER_LIMIT) {
            entries.remove(known.getFirst());
        }
        entries.add(new Entry(HistoryKind.TAKE_OVER, takeOver.id(), takeOver.sequence(), takeOver.chainHead(), 0, 0));
    }

    /** Adds a fork, and abandons the take-overs whose frames it removes. */
    private void add(final Entry fork) {
        entries.replaceAll(entry -> entry.isTakeOver() && entry.sequence >= fork.sequence()
                ? new Entry(HistoryKind.ABANDONED, entry.id, entry.sequence, entry.chainHead, 0, 0)
                : entry);
        entries.add(fork);
    }

    /** Moves a state to another lineage, and records its new epochs and the fork, which can be null. */
    public static void enter(final SiteState state, final Lineage lineage, final boolean leads, final Entry fork) {
        final JournalHistory history = of(state);
        long removed = Long.MAX_VALUE;
        if (fork != null) {
            history.add(fork);
            state.end = new ChainPosition(fork.sequence(), fork.chainHead());
            removed = fork.messageNumber() < 0 ? fork.sequence() : fork.messageNumber();
        }
        history.entries.replaceAll(entry -> entry.isTakeOver()
                        && state.lineage.contains(entry.id)
                        && !lineage.contains(entry.id)
                        && entry.sequence >= lineage.epochs().getFirst().sequence()
                ? new Entry(HistoryKind.ABANDONED, entry.id, entry.sequence, entry.chainHead, 0, 0)
                : entry);
        lineage.epochs().stream().filter(epoch -> epoch.number() > 0).forEach(history::add);
        state.history = history.encode();
        state.enter(lineage, leads, removed);
    }
}
