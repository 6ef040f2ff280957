package io.venation.journal.internal;

import io.venation.receipt.Digest;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Describes frames that a journal has never received, because its source no longer had them. Without this record, a reader
 * would take them for damage.
 *
 * <p>The number in the name of the file {@code gap-*} is that of the first missing frame. The file contains a header as a
 * segment does. Its sequence is that of the first frame after the gap, and its chain head is the one before the gap.
 *
 * @param first     sequence of the first missing frame.
 * @param end       sequence of the first frame after the gap.
 * @param chainHead head of the receipt chain before the gap, or null if the file is damaged.
 */
public record JournalGap(long first, long end, Digest chainHead) {
    static final String PREFIX = "gap-";

    private static Path path(final Path directory, final long first) {
        return SegmentFiles.path(directory, PREFIX, first);
    }

    /** Records a gap durably. The header is that of the segment after it, with the chain head before the gap. */
    public static void write(
            final Path directory,
            final long first,
            final SegmentHeader header,
            final SegmentFormat format,
            final StoreFiles files)
            throws IOException {
        final Path path = path(directory, first);
        try (FileChannel file = StoreFiles.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            StoreFiles.write(file, header.page(format), 0);
            files.force(path, file);
        }
        files.forceDirectory(directory);
    }

    /** Deletes the records of all gaps that begin in a range of sequences. */
    public static void delete(final Path directory, final long from, final long end) throws IOException {
        SegmentFiles.delete(directory, PREFIX, from, end);
    }

    /**
     * Returns the gaps of a journal.
     *
     * @param directory of the journal.
     * @return a new list, in ascending order.
     * @throws IOException if the disk fails.
     */
    public static List<JournalGap> list(final Path directory) throws IOException {
        final List<JournalGap> gaps = new ArrayList<>();
        for (final long first : SegmentFiles.list(directory, PREFIX)) {
            final SegmentHeader header = SegmentHeader.read(path(directory, first));
            gaps.add(
                    header == null
                            ? new JournalGap(first, nextSegment(directory, first), null)
                            : new JournalGap(first, header.firstSequence(), header.chainHead()));
        }
        return gaps;
    }

    private static long nextSegment(final Path directory, final long sequence) throws IOException {
        for (final long first : SegmentFiles.list(directory)) {
            if (first > sequence) {
                return first;
            }
        }
        return sequence;
    }

    /**
     * Returns whether a frame is missing because of this gap.
     *
     * @param sequence of the frame.
     * @return true if it is in the gap.
     */
    public boolean contains(final long sequence) {
        return sequence >= first && sequence < end;
    }
}
