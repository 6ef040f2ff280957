package io.venation.journal.internal.state;

import io.venation.internal.codec.journal.HistoryEntryDecoder;
import io.venation.internal.codec.journal.HistoryEntryEncoder;
import io.venation.internal.codec.journal.HistoryKind;
import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.StreamEpoch;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.agrona.concurrent.UnsafeBuffer;

/** Lists the take-overs and forks of a journal. Its state contains them. Immutable. */
public final class JournalHistory {
    public static final JournalHistory EMPTY = new JournalHistory(List.of());

    /** The first removed message of a stored fork that has kept all numbers. */
    private static final long NO_MESSAGE = Long.MAX_VALUE;

    /** A source must not fill the disk with records. */
    private static final int TAKE_OVER_LIMIT = 1_024;

    private static final int ENTRY_LENGTH = HistoryEntryEncoder.BLOCK_LENGTH;

    private final List<Entry> entries;
    private final List<Entry> forks;

    /** A take-over or a fork. Only a fork has a generation and the number of a message. */
    public record Entry(
            HistoryKind kind, UUID id, long sequence, Digest chainHead, long generation, long messageNumber) {
        boolean isTakeOver() {
            return kind == HistoryKind.TAKE_OVER;
        }
    }

    private JournalHistory(final List<Entry> entries) {
        this.entries = List.copyOf(entries);
        forks = entries.stream().filter(entry -> entry.kind == HistoryKind.FORK).toList();
    }

    /** Decodes what {@link #encode} has returned. */
    public static JournalHistory decode(final byte[] bytes) {
        final List<Entry> entries = new ArrayList<>();
        final HistoryEntryDecoder decoder = new HistoryEntryDecoder();
        final byte[] id = new byte[HistoryEntryDecoder.takeOverIdLength()];
        for (int offset = 0; offset + ENTRY_LENGTH <= bytes.length; offset += ENTRY_LENGTH) {
            decoder.wrap(new UnsafeBuffer(bytes), offset, ENTRY_LENGTH, HistoryEntryDecoder.SCHEMA_VERSION)
                    .getTakeOverId(id, 0, id.length);
            entries.add(new Entry(
                    decoder.kind(),
                    SegmentHeader.streamId(id),
                    decoder.sequence(),
                    Digest.read(bytes, offset + HistoryEntryDecoder.chainHeadEncodingOffset()),
                    decoder.generation(),
                    decoder.messageNumber()));
        }
        return new JournalHistory(entries);
    }

    public byte[] encode() {
        final byte[] bytes = new byte[entries.size() * ENTRY_LENGTH];
        for (int i = 0; i < entries.size(); i++) {
            final Entry entry = entries.get(i);
            new HistoryEntryEncoder()
                    .wrap(new UnsafeBuffer(bytes), i * ENTRY_LENGTH)
                    .putTakeOverId(SegmentHeader.bytes(entry.id), 0, HistoryEntryEncoder.takeOverIdLength())
                    .sequence(entry.sequence)
                    .putChainHead(entry.chainHead.toBytes(), 0, ReceiptLayout.DIGEST_LENGTH)
                    .generation(entry.generation)
                    .messageNumber(entry.messageNumber)
                    .kind(entry.kind);
        }
        return bytes;
    }

    public List<Entry> takeOvers() {
        return entries.stream()
                .filter(Entry::isTakeOver)
                .sorted(Comparator.comparingLong(Entry::sequence))
                .toList();
    }

    /** Returns the forks that have removed messages or frames. */
    public List<Entry> forks() {
        return forks.stream().filter(entry -> entry.messageNumber != NO_MESSAGE).toList();
    }

    /** Returns the generation of the last fork, or 0. Allocates nothing. */
    public long generation() {
        return forks.isEmpty() ? 0 : forks.getLast().generation;
    }

    /** Returns the position of the last fork, which must exist. */
    public ChainPosition lastFork() {
        return new ChainPosition(forks.getLast().sequence, forks.getLast().chainHead);
    }

    /** Returns whether the journal follows a take-over, or has followed it before a rewind. */
    boolean hasFollowed(final UUID takeOverId) {
        return entries.stream().anyMatch(entry -> entry.id.equals(takeOverId));
    }

    /** Returns the history after a change of the lineage, with a fork or null. It abandons the take-overs that the journal has left. */
    public JournalHistory after(final Lineage former, final Lineage next, final Entry fork) {
        final List<Entry> all = new ArrayList<>();
        for (final Entry entry : entries) {
            final boolean isLeft = (fork != null && entry.sequence >= fork.sequence)
                    || (former.contains(entry.id)
                            && !next.contains(entry.id)
                            && entry.sequence >= next.epochs().getFirst().sequence());
            all.add(
                    entry.isTakeOver() && isLeft
                            ? new Entry(HistoryKind.ABANDONED, entry.id, entry.sequence, entry.chainHead, 0, 0)
                            : entry);
        }
        if (fork != null) {
            all.add(fork);
        }
        for (final StreamEpoch epoch : next.epochs()) {
            final List<Entry> known = all.stream().filter(Entry::isTakeOver).toList();
            if (epoch.number() > 0 && known.stream().noneMatch(entry -> entry.id.equals(epoch.id()))) {
                if (known.size() >= TAKE_OVER_LIMIT) {
                    all.remove(known.getFirst());
                }
                all.add(new Entry(HistoryKind.TAKE_OVER, epoch.id(), epoch.sequence(), epoch.chainHead(), 0, 0));
            }
        }
        return new JournalHistory(all);
    }
}
