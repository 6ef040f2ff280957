package io.venation.ring.internal;

import static org.agrona.concurrent.ringbuffer.RecordDescriptor.HEADER_LENGTH;
import static org.agrona.concurrent.ringbuffer.RecordDescriptor.encodedMsgOffset;
import static org.agrona.concurrent.ringbuffer.RecordDescriptor.lengthOffset;
import static org.agrona.concurrent.ringbuffer.RecordDescriptor.typeOffset;
import static org.agrona.concurrent.ringbuffer.RingBufferDescriptor.HEAD_POSITION_OFFSET;
import static org.agrona.concurrent.ringbuffer.RingBufferDescriptor.TRAILER_LENGTH;

import io.venation.frame.internal.OwnerThread;
import io.venation.frame.internal.Relation;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.seal.ResultCode;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.OneToOneRingBuffer;

/**
 * Passes sealed frames from one producer thread to one consumer thread.
 *
 * <p>Claims and commits are Agrona's. The poll reads Agrona's record layout directly, because Agrona's readers return
 * one message at a time, and a kernel needs a whole run before any part of it is released.
 *
 * <pre>
 *   a release or volatile write            and the volatile read that acquires it
 *   commit releases the record length ──► poll reads it
 *   poll releases the head position   ──► tryClaim reads it
 *   close writes closed               ──► poll reads it before it looks for records
 * </pre>
 *
 * <p>Allocates nothing after construction. The garbage collector frees the memory when the ring is unreachable.
 */
public final class FrameRing {
    /** Bytes claimed in Agrona's ring for one frame. */
    public static final int CLAIM_LENGTH = 12_472;
    /** The sealed frame, in bytes from the start of its claim. */
    public static final int SEALED_FRAME_OFFSET = 24;
    /** The smallest capacity. Agrona limits a message to an eighth of the capacity. */
    public static final int MIN_CAPACITY = 128 * 1_024;

    private static final int RECORD_LENGTH = SealedFrameLayout.STRIDE;
    private static final int FRAME_TYPE_ID = 1;

    static {
        Relation.holds(HEADER_LENGTH + CLAIM_LENGTH == RECORD_LENGTH, "a record has the stride of a term");
        Relation.holds(
                HEADER_LENGTH + SEALED_FRAME_OFFSET == SealedFrameLayout.HEADER_LENGTH,
                "a sealed frame in a record is aligned as in a term");
        Relation.holds(SEALED_FRAME_OFFSET + SealedFrameLayout.LENGTH == CLAIM_LENGTH, "a claim ends with its frame");
        Relation.holds(MIN_CAPACITY >> 3 >= CLAIM_LENGTH, "the smallest ring takes a claim");
    }

    private final AtomicBuffer buffer;
    private final OneToOneRingBuffer ring;
    private final int capacity;
    private final int headPositionIndex;
    private RingBatch openClaim;
    private volatile boolean closed;
    private final OwnerThread producer = new OwnerThread();
    private final OwnerThread consumer = new OwnerThread();

    /**
     * Creates a ring and allocates its memory.
     *
     * @param capacity bytes, a power of two ≥ {@link #MIN_CAPACITY}. Each frame takes 12,480 bytes.
     * @throws IllegalArgumentException if {@code capacity} is out of range.
     */
    public FrameRing(final int capacity) {
        if (capacity < MIN_CAPACITY || !BitUtil.isPowerOfTwo(capacity)) {
            throw new IllegalArgumentException("capacity=" + capacity + " not a power of two ≥ " + MIN_CAPACITY);
        }
        this.capacity = capacity;
        buffer = new UnsafeBuffer(BufferUtil.allocateDirectAligned(capacity + TRAILER_LENGTH, 64));
        ring = new OneToOneRingBuffer(buffer);
        headPositionIndex = capacity + HEAD_POSITION_OFFSET;
    }

    /**
     * Claims frames. Caller: the producer, which must then commit or abort the claim.
     *
     * @param claim receives the claimed frames.
     * @param count number of frames wanted, from 1 to the maximum of {@code claim}. If the ring has less space, fewer
     *              are claimed.
     * @return the number of frames claimed, ≥ 1; or {@link ResultCode#BACK_PRESSURED} or {@link ResultCode#CLOSED}.
     * @throws IllegalArgumentException if {@code count} is out of range.
     * @throws IllegalStateException    if the previous claim is still open.
     */
    public long tryClaim(final RingBatch claim, final int count) {
        assert producer.check();
        if (openClaim != null) {
            throw new IllegalStateException(
                    "the previous claim is still open, commit or abort it first: count=" + openClaim.count());
        }
        if (count < 1 || count > claim.maxCount()) {
            throw new IllegalArgumentException("count=" + count + " not in 1.." + claim.maxCount());
        }
        if (closed) {
            return ResultCode.CLOSED;
        }
        if (claim.count() > 0) {
            throw new IllegalStateException("the batch is open on another ring: count=" + claim.count());
        }
        claim.begin(this);
        while (claim.count() < count) {
            final int messageIndex = ring.tryClaim(FRAME_TYPE_ID, CLAIM_LENGTH);
            if (messageIndex < 0) {
                break;
            }
            claim.add(messageIndex);
        }
        if (claim.count() == 0) {
            return ResultCode.BACK_PRESSURED;
        }
        openClaim = claim;
        return claim.count();
    }

    /**
     * Passes committed frames to a handler in runs. Caller: the consumer.
     *
     * <p>A run is released when the handler returns or throws. If the handler throws, the poll ends and rethrows; the
     * next poll continues with the frame after that run.
     *
     * @param handler receives the runs.
     * @param limit   the largest number of frames in this poll, ≥ 1.
     * @return the number of frames passed on, ≥ 0; or {@link ResultCode#CLOSED} if the ring is closed and empty.
     * @throws IllegalArgumentException if {@code limit} is out of range.
     */
    public long poll(final FrameRunHandler handler, final int limit) {
        assert consumer.check();
        if (limit < 1) {
            throw new IllegalArgumentException("limit=" + limit + " not ≥ 1");
        }
        final boolean closed = this.closed;
        final AtomicBuffer buffer = this.buffer;
        long head = buffer.getLong(headPositionIndex);
        int polled = 0;
        while (polled < limit) {
            final int recordIndex = (int) head & capacity - 1;
            final int recordLength = buffer.getIntVolatile(lengthOffset(recordIndex));
            if (recordLength <= 0) {
                break;
            }
            if (buffer.getInt(typeOffset(recordIndex)) != FRAME_TYPE_ID) {
                head += recordLength;
                buffer.putLongRelease(headPositionIndex, head);
                continue;
            }
            final int count = runLength(buffer, recordIndex, limit - polled);
            head += (long) count * RECORD_LENGTH;
            try {
                handler.onFrames(sealedFrameAddress(encodedMsgOffset(recordIndex)), RECORD_LENGTH, count);
            } finally {
                buffer.putLongRelease(headPositionIndex, head);
            }
            polled += count;
        }
        return polled == 0 && closed ? ResultCode.CLOSED : polled;
    }

    /**
     * Closes the ring and aborts an open claim. Later claims return {@link ResultCode#CLOSED}. The consumer can still
     * read all committed frames. Caller: the producer. Closing twice has no effect.
     */
    public void close() {
        if (openClaim != null) {
            openClaim.abort();
        }
        closed = true;
    }

    long sealedFrameAddress(final int messageIndex) {
        return buffer.addressOffset() + messageIndex + SEALED_FRAME_OFFSET;
    }

    void commit(final int messageIndex) {
        ring.commit(messageIndex);
    }

    void abort(final int messageIndex) {
        ring.abort(messageIndex);
    }

    void claimEnded() {
        openClaim = null;
    }

    private int runLength(final AtomicBuffer buffer, final int firstRecordIndex, final int limit) {
        int count = 1;
        int recordIndex = firstRecordIndex + RECORD_LENGTH;
        while (count < limit
                && recordIndex <= capacity - RECORD_LENGTH
                && buffer.getIntVolatile(lengthOffset(recordIndex)) == RECORD_LENGTH
                && buffer.getInt(typeOffset(recordIndex)) == FRAME_TYPE_ID) {
            count++;
            recordIndex += RECORD_LENGTH;
        }
        return count;
    }
}
