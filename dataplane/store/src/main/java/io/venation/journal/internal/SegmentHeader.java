package io.venation.journal.internal;

import io.venation.frame.internal.JvmFlags;
import io.venation.internal.codec.journal.SegmentHeaderDecoder;
import io.venation.internal.codec.journal.SegmentHeaderEncoder;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Describes a segment of a journal. It is in the first page of the segment's file.
 *
 * @param streamId      identifies the stream. Its copies at other sites have the same id.
 * @param suite         hash functions of the frames.
 * @param segmentFrames number of frames in a full segment, the same in all segments of a stream.
 * @param firstSequence sequence of the first frame, a multiple of {@code segmentFrames}.
 * @param chainHead     head of the receipt chain before the first frame.
 */
public record SegmentHeader(UUID streamId, Suite suite, int segmentFrames, long firstSequence, Digest chainHead) {
    /** Bytes of the first page of a segment. */
    public static final int PAGE_LENGTH = 4_096;

    /** Head of an empty receipt chain. */
    public static final Digest NO_HEAD = new Digest(0, 0, 0, 0);

    private static final byte[] MAGIC = "VENJOURN".getBytes(StandardCharsets.US_ASCII);
    private static final int CHECKSUM_OFFSET = SegmentHeaderEncoder.checksumEncodingOffset();
    /** 13 GB. */
    private static final int SEGMENT_FRAMES_LIMIT = 1 << 20;
    /** The name of a segment has 16 digits. */
    private static final long LAST_SEQUENCE = 9_999_999_999_999_999L;

    /** Checks the numbers, because they can come from another site. */
    public SegmentHeader {
        if (segmentFrames < 1 || segmentFrames > SEGMENT_FRAMES_LIMIT) {
            throw new IllegalArgumentException(
                    "segmentFrames=" + segmentFrames + ": must be 1.." + SEGMENT_FRAMES_LIMIT);
        }
        if (firstSequence < 0 || firstSequence > LAST_SEQUENCE || firstSequence % segmentFrames != 0) {
            throw new IllegalArgumentException("firstSequence=" + firstSequence + ": must be a multiple of "
                    + segmentFrames + " up to " + LAST_SEQUENCE);
        }
    }

    /** Returns the encoded page, with position 0 and limit 4,096. */
    public ByteBuffer page(final SegmentFormat format) {
        return page(format.version, format.contentCode());
    }

    /** Does the same for a file that is no segment. */
    public ByteBuffer page(final int version, final short contentCode) {
        JvmFlags.require();
        final ByteBuffer page = ByteBuffer.allocate(PAGE_LENGTH);
        final byte[] head = chainHead.toBytes();
        final SegmentHeaderEncoder encoder = new SegmentHeaderEncoder()
                .wrap(new UnsafeBuffer(page), 0)
                .putMagic(MAGIC, 0, MAGIC.length)
                .version(version)
                .suite((short) suite.toByte())
                .reserved(contentCode)
                .segmentFrames(segmentFrames)
                .putStreamId(bytes(streamId), 0, 2 * Long.BYTES)
                .firstSequence(firstSequence)
                .putChainHead(head, 0, head.length)
                .reserved2(0)
                .reserved3(0)
                .reserved4(0);
        encoder.checksum(checksum(page));
        return page;
    }

    /**
     * Returns whether a file starts like a segment. Its header can still be damaged.
     *
     * @param firstBytes the first bytes of the file, at least 2.
     * @return true if these bytes are those of a segment.
     */
    public static boolean isSegment(final byte... firstBytes) {
        return firstBytes[0] == MAGIC[0] && firstBytes[1] == MAGIC[1];
    }

    /**
     * Decodes a header.
     *
     * @param path name of the file, for messages.
     * @param page the first bytes of the file, from index 0 to the limit.
     * @return the header, or null if it is damaged or truncated.
     * @throws StoreException if the file has an unknown version.
     */
    public static SegmentHeader decode(final Path path, final ByteBuffer page) throws StoreException {
        JvmFlags.require();
        if (page.limit() < PAGE_LENGTH) {
            return null;
        }
        final SegmentHeaderDecoder decoder = new SegmentHeaderDecoder()
                .wrap(
                        new UnsafeBuffer(page),
                        0,
                        SegmentHeaderDecoder.BLOCK_LENGTH,
                        SegmentHeaderDecoder.SCHEMA_VERSION);
        if ((int) decoder.checksum() != checksum(page) || !isSegment(page.get(0), page.get(1))) {
            return null;
        }
        if (format(page) == null) {
            throw new StoreException(
                    path,
                    decoder.version() == SegmentFormat.PACKED_BYTES.version
                                    || decoder.version() == SegmentFormat.PACKED_BLOCKS.version
                            ? "has the unknown content " + decoder.reserved() + ". Use a later release"
                            : "has version " + decoder.version() + ". This program reads only versions 1 to 3");
        }
        if (!Suite.isByte(decoder.suite())) {
            throw new StoreException(path, "has the unknown suite " + decoder.suite());
        }
        final byte[] head = new byte[ReceiptLayout.DIGEST_LENGTH];
        final byte[] streamId = new byte[2 * Long.BYTES];
        decoder.getStreamId(streamId, 0, streamId.length);
        decoder.getChainHead(head, 0, head.length);
        return new SegmentHeader(
                streamId(streamId),
                Suite.ofByte(decoder.suite()),
                (int) decoder.segmentFrames(),
                decoder.firstSequence(),
                Digest.read(head, 0));
    }

    /** Returns the format that a page names, or null if it is unknown. */
    public static SegmentFormat format(final ByteBuffer page) {
        final SegmentHeaderDecoder decoder = new SegmentHeaderDecoder()
                .wrap(
                        new UnsafeBuffer(page),
                        0,
                        SegmentHeaderDecoder.BLOCK_LENGTH,
                        SegmentHeaderDecoder.SCHEMA_VERSION);
        return SegmentFormat.of(decoder.version(), decoder.reserved());
    }

    /** Returns the format of a file, or null if its header is damaged. */
    public static SegmentFormat readFormat(final Path path) throws IOException {
        final ByteBuffer page = ByteBuffer.allocate(PAGE_LENGTH);
        try (FileChannel channel = StoreFiles.open(path, StandardOpenOption.READ)) {
            StoreFiles.read(channel, page, 0);
        }
        return decode(path, page.flip()) == null ? null : format(page);
    }

    /** Reads the header of a file. Returns null if it is damaged. */
    public static SegmentHeader read(final Path path) throws IOException {
        try (FileChannel channel = StoreFiles.open(path, StandardOpenOption.READ)) {
            return read(path, channel);
        }
    }

    /** Reads the header of an open file. Returns null if it is damaged. */
    static SegmentHeader read(final Path path, final FileChannel channel) throws IOException {
        final ByteBuffer page = ByteBuffer.allocate(PAGE_LENGTH);
        StoreFiles.read(channel, page, 0);
        return decode(path, page.flip());
    }

    /**
     * Returns the bytes of a stream id.
     *
     * @param streamId the id.
     * @return 16 bytes.
     */
    public static byte[] bytes(final UUID streamId) {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(streamId.getMostSignificantBits())
                .putLong(streamId.getLeastSignificantBits())
                .array();
    }

    /**
     * Returns the stream id with these bytes.
     *
     * @param bytes 16 bytes.
     * @return the id.
     */
    public static UUID streamId(final byte[] bytes) {
        final ByteBuffer buffer = ByteBuffer.wrap(bytes);
        return new UUID(buffer.getLong(), buffer.getLong());
    }

    private static int checksum(final ByteBuffer page) {
        final CRC32C crc = new CRC32C();
        crc.update(page.slice(0, CHECKSUM_OFFSET));
        return (int) crc.getValue();
    }

    /** Returns the header of another segment of the same stream. */
    public SegmentHeader at(final long sequence, final Digest head) {
        return new SegmentHeader(streamId, suite, segmentFrames, sequence, head);
    }

    /**
     * Returns the sequence of the first frame of the segment that contains a frame.
     *
     * @param sequence of the frame.
     * @return a multiple of {@link #segmentFrames()}.
     */
    public long segmentOf(final long sequence) {
        return sequence - sequence % segmentFrames;
    }
}
