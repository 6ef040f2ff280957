package io.venation.link.internal.write;

import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * Tells how much of one Aeron session is in the journal: all up to a position, and a count of further messages.
 *
 * <p>The bridge stores the mark before it offers a batch. After a kill, the length of the journal thus tells how many messages of that
 * batch were written. {@code docs/internals/formats/aeron-sessions.md} has the layout.
 */
public final class SessionMark {
    public static final String FILE_NAME = "aeron-sessions";
    public static final int LENGTH = 128;
    public static final int VERSION = 1;
    public static final int VERSION_OFFSET = 3;
    public static final UUID NO_TAKE_OVER = new UUID(0, 0);
    /** The slot is unused. */
    public static final int FREE = 0;
    /** The session can have more messages. */
    public static final int OPEN = 1;
    /** The session has vanished, and the bridge has reported that. It can come back. */
    public static final int LOST = 2;
    /** The session has ended. Until all subscribers have read it, the driver can offer it again. */
    public static final int ENDED = 3;

    private static final int CHECKSUM_OFFSET = LENGTH - Integer.BYTES;
    private static final int MAGIC = 'V' | 'A' << 8 | 'S' << 16 | VERSION << 24;

    public final int slotIndex;
    public int state;
    public int streamId;
    public int sessionId;
    public int initialTermId;
    public long driverStartMs;
    public long imageId;
    public long position;
    public long furtherCount;
    public long journalCount;
    public long batchFirst;
    public long batchEnd;
    public long generation;
    public UUID takeOver = NO_TAKE_OVER;
    /** Whether an image uses the mark now. It is not stored. */
    public boolean isJoined;

    private final CRC32C crc = new CRC32C();

    public SessionMark(final int slotIndex) {
        this.slotIndex = slotIndex;
    }

    /**
     * Ends the batches of a killed bridge at the end of the journal. Each writer does that before it appends, or else its messages would
     * count as part of them. The next {@code link write} reports the marks that this method cannot read.
     */
    static void endBatches(final Path directory, final long messageCount) throws IOException {
        final Path path = directory.resolve(FILE_NAME);
        if (!Files.exists(path)) {
            return;
        }
        final ByteBuffer bytes = ByteBuffer.allocate(LENGTH).order(ByteOrder.LITTLE_ENDIAN);
        final SessionMark mark = new SessionMark(0);
        try (FileChannel file = StoreFiles.openExisting(path, true)) {
            for (long offset = 0; StoreFiles.read(file, bytes.clear(), offset) == LENGTH; offset += LENGTH) {
                if (mark.isIntact(bytes) && bytes.getInt(0) == MAGIC) {
                    mark.read(bytes);
                    if (mark.batchEnd > Math.max(mark.batchFirst, messageCount)) {
                        mark.batchEnd = Math.max(mark.batchFirst, messageCount);
                        StoreFiles.write(file, mark.write(bytes), offset);
                    }
                }
            }
            StoreFiles.PLAIN.force(path, file);
        }
    }

    /** Counts the part of the batch that a journal of this length contains. */
    public void recover(final long messageCount) {
        furtherCount += Math.clamp(messageCount, batchFirst, batchEnd) - batchFirst;
        batchEnd = batchFirst;
        journalCount = messageCount;
    }

    /** Returns whether a stored mark of any version has its checksum. */
    public boolean isIntact(final ByteBuffer bytes) {
        return checksum(bytes) == bytes.getInt(CHECKSUM_OFFSET);
    }

    private int checksum(final ByteBuffer bytes) {
        crc.reset();
        crc.update(bytes.clear().limit(CHECKSUM_OFFSET));
        bytes.clear();
        return (int) crc.getValue();
    }

    public void read(final ByteBuffer bytes) {
        state = bytes.getInt(4);
        streamId = bytes.getInt(8);
        sessionId = bytes.getInt(12);
        initialTermId = bytes.getInt(16);
        driverStartMs = bytes.getLong(24);
        imageId = bytes.getLong(32);
        position = bytes.getLong(40);
        furtherCount = bytes.getLong(48);
        journalCount = bytes.getLong(56);
        batchFirst = bytes.getLong(64);
        batchEnd = bytes.getLong(72);
        generation = bytes.getLong(80);
        takeOver = new UUID(bytes.getLong(88), bytes.getLong(96));
    }

    /** Fills a buffer of {@link #LENGTH} bytes, and returns it. */
    public ByteBuffer write(final ByteBuffer bytes) {
        bytes.clear()
                .putInt(0, MAGIC)
                .putInt(4, state)
                .putInt(8, streamId)
                .putInt(12, sessionId)
                .putInt(16, initialTermId)
                .putLong(24, driverStartMs)
                .putLong(32, imageId)
                .putLong(40, position)
                .putLong(48, furtherCount)
                .putLong(56, journalCount)
                .putLong(64, batchFirst)
                .putLong(72, batchEnd)
                .putLong(80, generation)
                .putLong(88, takeOver.getMostSignificantBits())
                .putLong(96, takeOver.getLeastSignificantBits());
        return bytes.putInt(CHECKSUM_OFFSET, checksum(bytes));
    }
}
