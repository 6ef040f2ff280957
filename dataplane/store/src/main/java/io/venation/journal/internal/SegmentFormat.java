package io.venation.journal.internal;

import io.venation.internal.codec.journal.SegmentHeaderDecoder;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.agrona.concurrent.UnsafeBuffer;

/** Lists the valid pairs of version and content in a header page. All segments of a journal have the same one, except that older ones can lack blocks. */
public enum SegmentFormat {
    PADDED_BYTES(1, StreamContent.BYTES),
    PACKED_BYTES(2, StreamContent.BYTES),
    PACKED_MESSAGES(2, StreamContent.MESSAGES),
    /** Has the layout of version 2. Releases that would step over blocks refuse it. */
    PACKED_BLOCKS(3, StreamContent.MESSAGES);

    public final int version;
    public final StreamContent content;

    SegmentFormat(final int version, final StreamContent content) {
        this.version = version;
        this.content = content;
    }

    /** Returns the byte of the header that format 1 has reserved. */
    short contentCode() {
        return (short) (content == StreamContent.MESSAGES ? 1 : 0);
    }

    /** Returns the format of a page whose checksum is valid. */
    static SegmentFormat of(final Path path, final ByteBuffer page) throws StoreException {
        final SegmentHeaderDecoder decoder = new SegmentHeaderDecoder()
                .wrap(
                        new UnsafeBuffer(page),
                        0,
                        SegmentHeaderDecoder.BLOCK_LENGTH,
                        SegmentHeaderDecoder.SCHEMA_VERSION);
        for (final SegmentFormat format : values()) {
            if (format.version == decoder.version() && format.contentCode() == decoder.reserved()) {
                return format;
            }
        }
        throw new StoreException(
                path,
                decoder.version() == PACKED_BYTES.version || decoder.version() == PACKED_BLOCKS.version
                        ? "has the unknown content " + decoder.reserved() + ". Use a later release"
                        : "has version " + decoder.version() + ". This program reads only versions 1 to 3");
    }

    /** Returns the format of a file, or null if its header is damaged. */
    public static SegmentFormat read(final Path path) throws IOException {
        final ByteBuffer page = ByteBuffer.allocate(SegmentHeader.PAGE_LENGTH);
        try (FileChannel channel = StoreFiles.open(path, StandardOpenOption.READ)) {
            StoreFiles.read(channel, page, 0);
        }
        return SegmentHeader.decode(path, page.flip()) == null ? null : of(path, page);
    }
}
