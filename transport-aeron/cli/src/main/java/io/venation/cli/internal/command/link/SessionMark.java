package io.venation.cli.internal.command.link;

import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * Tells how much of one Aeron session is in the journal: all up to a position, and a count of further messages.
 *
 * <p>The bridge stores the mark before it offers a batch. After a kill, the length of the journal thus tells how many messages of that
 * batch were written. {@code docs/reference/formats/aeron-sessions.md} has the layout.
 */
final class SessionMark {
    static final int LENGTH = 128;
    static final int VERSION = 1;
    static final int VERSION_OFFSET = 3;
    static final int CHECKSUM_OFFSET = LENGTH - Integer.BYTES;
    static final UUID NO_TAKE_OVER = new UUID(0, 0);
    /** The slot is unused. */
    static final int FREE = 0;
    /** The session can have more messages. */
    static final int OPEN = 1;
    /** The session has vanished, and the bridge has reported that. It can come back. */
    static final int LOST = 2;
    /** The session has ended. Until all subscribers have read it, the driver can offer it again. */
    static final int ENDED = 3;

    private static final int MAGIC = 'V' | 'A' << 8 | 'S' << 16 | VERSION << 24;

    final int slotIndex;
    int state;
    int streamId;
    int sessionId;
    int initialTermId;
    long driverStartMs;
    long imageId;
    long position;
    long furtherCount;
    long journalCount;
    long batchFirst;
    long batchEnd;
    long generation;
    UUID takeOver = NO_TAKE_OVER;
    /** Whether an image uses the mark now. It is not stored. */
    boolean isJoined;

    SessionMark(final int slotIndex) {
        this.slotIndex = slotIndex;
    }

    /** Counts the part of the batch that a journal of this length contains. */
    void recover(final long messageCount) {
        furtherCount += Math.clamp(messageCount, batchFirst, batchEnd) - batchFirst;
        batchEnd = batchFirst;
        journalCount = messageCount;
    }

    void read(final ByteBuffer bytes) {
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

    void write(final ByteBuffer bytes) {
        bytes.putInt(0, MAGIC)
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
    }
}
