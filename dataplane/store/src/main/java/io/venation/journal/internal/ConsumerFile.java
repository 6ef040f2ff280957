package io.venation.journal.internal;

import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * Stores the position of a consumer. The file has two pages, which are overwritten in turns. So a commit needs no free space, and a torn
 * or damaged page leaves the commit before it. Each page starts with these little-endian fields:
 *
 * <pre>
 *    0  magic "VCP", version u8 = 1
 *    4  CRC-32C of the bytes from 8 to 47
 *    8  id of the stream, high and low u64
 *   24  number of the commit u64; the higher one counts, and its lowest bit is the page
 *   32  next message or frame u64
 *   40  generation of the journal u64
 * </pre>
 */
public final class ConsumerFile {
    public static final String NAME = "position";
    public static final int PAGE_LENGTH = 4_096;

    private static final int MAGIC = 'V' | ('C' << 8) | ('P' << 16) | (1 << 24);
    private static final int CHECKSUM_OFFSET = 4;
    private static final int STREAM_OFFSET = 8;
    private static final int COMMIT_OFFSET = 24;
    private static final int NEXT_OFFSET = 32;
    private static final int GENERATION_OFFSET = 40;
    private static final int LENGTH = 48;

    private final Path path;
    private final UUID streamId;
    private long commitNumber = -1;
    private ReadPosition position;

    /** Reads the file in the directory of a consumer, if it exists. */
    public ConsumerFile(final Path consumerDirectory, final UUID streamId) throws IOException {
        path = consumerDirectory.resolve(NAME);
        this.streamId = streamId;
        try (FileChannel file = StoreFiles.openExisting(path, false)) {
            readPage(file, 0);
            readPage(file, PAGE_LENGTH);
        } catch (final NoSuchFileException e) {
            // a new consumer
        }
    }

    private void readPage(final FileChannel file, final int offset) throws IOException {
        final ByteBuffer bytes = ByteBuffer.allocate(LENGTH).order(ByteOrder.LITTLE_ENDIAN);
        StoreFiles.read(file, bytes, offset);
        final long number = bytes.getLong(COMMIT_OFFSET);
        final ReadPosition stored = new ReadPosition(bytes.getLong(NEXT_OFFSET), bytes.getLong(GENERATION_OFFSET));
        if (number > commitNumber && stored.next() >= 0 && bytes.flip().equals(encode(number, stored))) {
            commitNumber = number;
            position = stored;
        }
    }

    private ByteBuffer encode(final long number, final ReadPosition stored) {
        final ByteBuffer bytes = ByteBuffer.allocate(LENGTH)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(0, MAGIC)
                .putLong(STREAM_OFFSET, streamId.getMostSignificantBits())
                .putLong(STREAM_OFFSET + Long.BYTES, streamId.getLeastSignificantBits())
                .putLong(COMMIT_OFFSET, number)
                .putLong(NEXT_OFFSET, stored.next())
                .putLong(GENERATION_OFFSET, stored.generation());
        final CRC32C checksum = new CRC32C();
        checksum.update(bytes.array(), STREAM_OFFSET, LENGTH - STREAM_OFFSET);
        return bytes.putInt(CHECKSUM_OFFSET, (int) checksum.getValue());
    }

    public boolean exists() {
        return Files.exists(path);
    }

    /** Returns the position, or null if the file is missing, damaged or from another stream. */
    public ReadPosition position() {
        return position;
    }

    /** Makes a position durable. The caller has the lock of the consumer. */
    public void write(final ReadPosition next) throws IOException {
        if (position == null) {
            StoreFiles.PLAIN.replace(
                    path,
                    ByteBuffer.allocate(2 * PAGE_LENGTH)
                            .put(0, encode(0, next).array())
                            .put(PAGE_LENGTH, encode(1, next).array()));
            commitNumber = 1;
        } else if (!next.equals(position)) {
            writePage(next);
            if (next.next() < position.next()) {
                writePage(next); // damage must not bring back a later position
            }
        }
        position = next;
    }

    private void writePage(final ReadPosition next) throws IOException {
        final long number = commitNumber + 1;
        try (FileChannel file = StoreFiles.openExisting(path, true)) {
            StoreFiles.write(file, encode(number, next), (number & 1) * PAGE_LENGTH);
            StoreFiles.PLAIN.force(path, file);
        }
        commitNumber = number;
    }
}
