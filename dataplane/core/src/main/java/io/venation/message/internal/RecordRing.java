package io.venation.message.internal;

import static org.agrona.concurrent.ringbuffer.RecordDescriptor.ALIGNMENT;
import static org.agrona.concurrent.ringbuffer.RecordDescriptor.HEADER_LENGTH;
import static org.agrona.concurrent.ringbuffer.RecordDescriptor.encodedMsgOffset;
import static org.agrona.concurrent.ringbuffer.RecordDescriptor.lengthOffset;
import static org.agrona.concurrent.ringbuffer.RecordDescriptor.typeOffset;
import static org.agrona.concurrent.ringbuffer.RingBuffer.PADDING_MSG_TYPE_ID;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.internal.DirectMemory;
import java.util.concurrent.atomic.AtomicLongArray;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Passes Agrona's ring records from any threads to one reader. Unlike {@code ManyToOneRingBuffer}, it keeps its positions on the heap. So a
 * claim that loses against {@link #close} touches no freed memory, and needs no second atomic update for that.
 */
final class RecordRing {
    /** Consumes a record, or returns false to get it again later. */
    @FunctionalInterface
    interface Reader {
        boolean onRecord(int type, int index, int length);
    }

    // indexes of the positions, each with two cache lines of its own
    private static final int TAIL = 16;
    private static final int KNOWN_HEAD = 32;
    private static final int HEAD = 48;

    /** A flag of the tail. */
    private static final long CLOSED = Long.MIN_VALUE;

    final UnsafeBuffer buffer;

    private final int capacity;
    private final AtomicLongArray positions = new AtomicLongArray(64);

    /** The capacity is a power of two. */
    RecordRing(final int capacity) {
        this.capacity = capacity;
        buffer = DirectMemory.allocate(capacity);
    }

    int maxLength() {
        return capacity >> 3;
    }

    /** Returns the index of the new record's bytes, or -1 if the ring is full or closed. A success is a full memory fence. */
    int claim(final int type, final int length) {
        final int recordLength = HEADER_LENGTH + length;
        final int alignedLength = BitUtil.align(recordLength, ALIGNMENT);
        long tail;
        int padding;
        do {
            tail = positions.get(TAIL);
            final int rest = capacity - offset(tail);
            padding = alignedLength > rest ? rest : 0;
            if (tail < 0 || !fits(tail + padding + alignedLength)) {
                return -1;
            }
        } while (!positions.compareAndSet(TAIL, tail, tail + padding + alignedLength));
        if (padding > 0) {
            buffer.putInt(typeOffset(offset(tail)), PADDING_MSG_TYPE_ID);
            buffer.putIntRelease(lengthOffset(offset(tail)), padding);
        }
        final int record = offset(tail + padding);
        buffer.putInt(typeOffset(record), type);
        buffer.putInt(lengthOffset(record), -recordLength);
        return encodedMsgOffset(record);
    }

    private boolean fits(final long end) {
        if (end - positions.getAcquire(KNOWN_HEAD) <= capacity) {
            return true;
        }
        final long head = head();
        positions.setRelease(KNOWN_HEAD, head);
        return end - head <= capacity;
    }

    private int offset(final long position) {
        return (int) position & (capacity - 1);
    }

    int type(final int index) {
        return buffer.getInt(typeOffset(index - HEADER_LENGTH));
    }

    /** Returns the position of an open claim. */
    long position(final int index) {
        final long head = head();
        return head + offset(index - head);
    }

    void commit(final int index) {
        final int lengthOffset = lengthOffset(index - HEADER_LENGTH);
        buffer.putIntRelease(lengthOffset, -buffer.getInt(lengthOffset));
    }

    void abort(final int index) {
        buffer.putInt(typeOffset(index - HEADER_LENGTH), PADDING_MSG_TYPE_ID);
        commit(index);
    }

    long head() {
        return positions.get(HEAD);
    }

    int length() {
        final long head = head();
        return (int) ((positions.get(TAIL) & ~CLOSED) - head);
    }

    boolean isEmpty() {
        return head() == (positions.get(TAIL) & ~CLOSED);
    }

    /** Reads up to an open claim, and at most twice to the end of the buffer. Returns the new head. */
    long read(final Reader reader) {
        final long start = head();
        final long head = read(reader, start);
        return head > start && offset(head) == 0 ? read(reader, head) : head;
    }

    private long read(final Reader reader, final long head) {
        final UnsafeBuffer buffer = this.buffer;
        final int first = offset(head);
        int end = first;
        while (end < capacity) {
            final int length = buffer.getIntAcquire(lengthOffset(end)); // released by commit
            if (length <= 0
                    || !reader.onRecord(
                            buffer.getInt(typeOffset(end)), encodedMsgOffset(end), length - HEADER_LENGTH)) {
                break;
            }
            end += BitUtil.align(length, ALIGNMENT);
        }
        for (int offset = first; offset < end; offset += LatticeFrame.LENGTH) {
            OffHeap.zero(buffer.addressOffset() + offset, Math.min(LatticeFrame.LENGTH, end - offset));
        }
        final long newHead = head + end - first;
        positions.setRelease(HEAD, newHead); // acquired by claim
        return newHead;
    }

    /** Refuses all claims, and frees the memory. If a claim is open, the garbage collector does that. Caller: the reader. Idempotent. */
    void close() {
        final long tail = positions.getAndUpdate(TAIL, position -> position | CLOSED);
        for (long position = head(); position < tail; ) {
            final int length = buffer.getIntAcquire(lengthOffset(offset(position)));
            if (length <= 0) {
                return;
            }
            position += BitUtil.align(length, ALIGNMENT);
        }
        if (tail >= 0) {
            DirectMemory.free(buffer);
        }
    }
}
