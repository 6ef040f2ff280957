package io.venation.journal.internal;

import io.venation.codec.journal.SegmentHeaderEncoder;
import io.venation.frame.SealedFrameLayout;
import io.venation.journal.SegmentHeader;
import io.venation.receipt.ReceiptLayout;
import io.venation.store.StoreFiles;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;

/**
 * Locates the stored parts of a frame in a segment of either format, for tools and tests that damage them. Offsets are bytes
 * from the start of the file.
 *
 * @param file          the segment.
 * @param receiptOffset of the first stored byte of the receipt.
 * @param digestOffset  of the digest.
 * @param lengthOffset  of the lowest byte of the payload's length.
 * @param payloadOffset of the payload.
 * @param payloadLength bytes of the payload.
 */
public record FrameLocation(
        Path file, long receiptOffset, long digestOffset, long lengthOffset, long payloadOffset, int payloadLength) {
    /** Locates a frame that the journal in a directory contains. */
    public static FrameLocation of(final Path directory, final long sequence) throws IOException {
        final ByteBuffer page = read(directory.resolve("control"), 0, SegmentHeader.PAGE_LENGTH);
        final long index = sequence % page.getInt(SegmentHeaderEncoder.segmentFramesEncodingOffset());
        final Path file = directory.resolve(String.format(Locale.ROOT, "frames-%016d", sequence - index));
        if (FrameEntry.hasTable(page)) {
            final long offset = FrameEntry.offset(index);
            final ByteBuffer entry = read(file, offset, FrameEntry.LENGTH);
            return new FrameLocation(
                    file,
                    offset,
                    offset + FrameEntry.DIGEST_OFFSET,
                    offset + FrameEntry.PAYLOAD_LENGTH_OFFSET,
                    entry.getLong(FrameEntry.PAYLOAD_OFFSET_OFFSET),
                    entry.getInt(FrameEntry.PAYLOAD_LENGTH_OFFSET));
        }
        final long offset =
                SegmentHeader.PAGE_LENGTH + index * SealedFrameLayout.LENGTH + SealedFrameLayout.RECEIPT_OFFSET;
        return new FrameLocation(
                file,
                offset,
                offset + ReceiptLayout.DIGEST_OFFSET,
                offset + ReceiptLayout.PAYLOAD_LENGTH_OFFSET,
                offset + ReceiptLayout.LENGTH,
                read(file, offset, ReceiptLayout.LENGTH).getInt(ReceiptLayout.PAYLOAD_LENGTH_OFFSET));
    }

    private static ByteBuffer read(final Path file, final long offset, final int length) throws IOException {
        final ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        try (FileChannel channel = StoreFiles.open(file, StandardOpenOption.READ)) {
            if (StoreFiles.read(channel, bytes, offset) < length) {
                throw new EOFException(file + ": ends before byte " + (offset + length));
            }
        }
        return bytes;
    }
}
