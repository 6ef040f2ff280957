package io.venation.message.internal;

import io.venation.internal.DirectMemory;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Orders the messages of many threads for one encoder, in a ring. A message that is too long for the ring waits in one of two
 * side buffers, which grow on demand. So an idle stream does not hold memory for its longest possible message.
 *
 * <pre>
 *   record of type IN_RING   position i64, message
 *   record of type ASIDE     position i64, side buffer i32, length i32
 * </pre>
 */
final class MessageQueue {
    private static final int IN_RING = 1;
    private static final int ASIDE = 2;
    private static final int MESSAGE_OFFSET = 8;
    private static final int SIDE_OFFSET = 8;
    private static final int LENGTH_OFFSET = 12;
    private static final int ASIDE_LENGTH = 16;

    private final UnsafeBuffer records;
    private final RecordRing ring;
    private final RecordRing.Reader packer = this::pack;
    private final int ringLimit;
    private final UnsafeBuffer[] sides = {new UnsafeBuffer(0, 0), new UnsafeBuffer(0, 0)};
    private final AtomicIntegerArray sideUsers = new AtomicIntegerArray(sides.length);
    private final MessageEncoder encoder;

    MessageQueue(final int capacity, final MessageEncoder encoder) {
        this.encoder = encoder;
        ring = new RecordRing(capacity);
        records = ring.buffer;
        ringLimit = ring.maxLength() - MESSAGE_OFFSET;
    }

    /** Returns the index of a new record, or a negative number if the queue is full. A success is a full memory fence. */
    int claim(final int length, final long position) {
        final int index = length <= ringLimit ? ring.claim(IN_RING, MESSAGE_OFFSET + length) : claimAside(length);
        if (index >= 0) {
            records.putLong(index, position);
        }
        return index;
    }

    private int claimAside(final int length) {
        for (int side = 0; side < sides.length; side++) {
            if (sideUsers.get(side) == 0 && sideUsers.compareAndSet(side, 0, 1)) {
                return claimWith(side, length);
            }
        }
        return -1;
    }

    private int claimWith(final int side, final int length) {
        int index = -1;
        try {
            if (sides[side].capacity() < length) {
                DirectMemory.free(sides[side]);
                sides[side].wrap(ByteBuffer.allocateDirect(BitUtil.findNextPositivePowerOfTwo(length)));
            }
            index = ring.claim(ASIDE, ASIDE_LENGTH);
        } finally {
            if (index < 0) {
                sideUsers.set(side, 0);
            }
        }
        if (index >= 0) {
            records.putInt(index + SIDE_OFFSET, side);
            records.putInt(index + LENGTH_OFFSET, length);
        }
        return index;
    }

    /** Returns the buffer into which the caller writes a claimed message. */
    UnsafeBuffer buffer(final int index, final int length) {
        return length <= ringLimit ? records : sides[records.getInt(index + SIDE_OFFSET)];
    }

    int offset(final int index, final int length) {
        return length <= ringLimit ? index + MESSAGE_OFFSET : 0;
    }

    /** Returns the position of an open claim in the ring. The reader cannot pass the claim, so it is less than one lap behind. */
    long ticket(final int index) {
        return ring.position(index);
    }

    void commit(final int index) {
        ring.commit(index);
    }

    void abort(final int index) {
        if (ring.type(index) == ASIDE) {
            sideUsers.set(records.getInt(index + SIDE_OFFSET), 0);
        }
        ring.abort(index);
    }

    /** Returns the position up to which the ring is read. */
    long head() {
        return ring.head();
    }

    /** Returns the bytes of the messages and claims in the ring. */
    int length() {
        return ring.length();
    }

    /** Returns whether the queue has neither messages nor open claims. */
    boolean isEmpty() {
        return ring.isEmpty();
    }

    /** Moves messages to the encoder until its batch is full. Returns a ticket up to which all messages are packed. One thread at a time. */
    long drain() {
        return ring.read(packer);
    }

    /** Returns false if the batch is full. */
    private boolean pack(final int type, final int index, final int length) {
        if (type == IN_RING) {
            return encoder.add(records, index + MESSAGE_OFFSET, length - MESSAGE_OFFSET, records.getLong(index));
        }
        return type != ASIDE || packAside(index);
    }

    private boolean packAside(final int index) {
        final int side = records.getInt(index + SIDE_OFFSET);
        if (!encoder.add(sides[side], 0, records.getInt(index + LENGTH_OFFSET), records.getLong(index))) {
            return false;
        }
        sideUsers.set(side, 0);
        return true;
    }

    /** Refuses all claims, and frees the memory that none uses. Caller: the thread that drains. Idempotent. */
    void close() {
        ring.close();
        for (int side = 0; side < sides.length; side++) {
            if (sideUsers.compareAndSet(side, 0, 1)) {
                DirectMemory.free(sides[side]);
            }
        }
    }
}
