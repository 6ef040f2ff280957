package io.venation.cli.internal.command.link;

import java.nio.ByteBuffer;

/**
 * Tells how much of one Aeron session is in the journal: all up to a position, and a count of further messages.
 *
 * <p>The bridge stores the mark before it offers a batch. After a kill, the length of the journal thus tells how many messages of that
 * batch were written. The fields are little-endian:
 *
 * <pre>
 *    0  CRC-32C of the bytes from 4 to 127     32  correlation id of the image u64
 *    4  state u32                              40  position u64
 *    8  stream id u32                          48  further messages u64
 *   12  session id u32                         56  messages that the journal had at least u64
 *   16  initial term id u32                    64  number of the batch's first message u64
 *   24  start of the driver in ms u64          72  number after its last message u64
 * </pre>
 */
final class SessionMark {
    static final int LENGTH = 128;
    /** The slot is unused. */
    static final int FREE = 0;
    /** The session can have more messages. */
    static final int OPEN = 1;
    /** The session has vanished, and the bridge has reported that. It can come back. */
    static final int LOST = 2;
    /** The session has ended. Until all subscribers have read it, the driver can offer it again. */
    static final int ENDED = 3;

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
    }

    void write(final ByteBuffer bytes) {
        bytes.putInt(4, state)
                .putInt(8, streamId)
                .putInt(12, sessionId)
                .putInt(16, initialTermId)
                .putLong(24, driverStartMs)
                .putLong(32, imageId)
                .putLong(40, position)
                .putLong(48, furtherCount)
                .putLong(56, journalCount)
                .putLong(64, batchFirst)
                .putLong(72, batchEnd);
    }
}
