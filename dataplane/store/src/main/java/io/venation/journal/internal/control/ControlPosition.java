package io.venation.journal.internal.control;

import io.venation.frame.internal.OffHeap;
import io.venation.journal.internal.Fields;
import io.venation.receipt.internal.ReceiptLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * One position in the control file: its sequence, the chain head before it, and the sequence again. A check covers
 * them and a tag. The writer of the journal also keeps
 * it in its own memory, and reads it only there, so that damage to the file does not mislead it. Any thread. Allocates nothing.
 */
public final class ControlPosition {
    private static final int HEAD_OFFSET = Long.BYTES;
    private static final int SECOND_OFFSET = HEAD_OFFSET + ReceiptLayout.DIGEST_LENGTH;

    private static final long SHARED = -1;
    private static final VarHandle BYTES = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG = ValueLayout.JAVA_LONG.varHandle();

    private final MemorySegment memory;
    private final long offset;
    private final long checkOffset;
    private final byte[] ownHead = new byte[ReceiptLayout.DIGEST_LENGTH];
    private volatile long own = SHARED;
    private long ownTag;

    ControlPosition(final MemorySegment memory, final long offset, final long checkOffset) {
        this.checkOffset = checkOffset;
        this.memory = memory;
        this.offset = offset;
    }

    /** Returns whether this object has set the position. */
    public boolean isOwn() {
        return own != SHARED;
    }

    /** Returns the sequence. If the copies differ, the lower one counts: the writer is changing them, or the disk has changed one. */
    public long sequence() {
        final long known = own;
        if (known != SHARED) {
            return known;
        }
        final long second = word();
        final long first = (long) LONG.getAcquire(memory, offset);
        final long lower = Long.compareUnsigned(first, second) < 0 ? first : second;
        return lower < 0 || lower > Fields.SEQUENCE_LIMIT ? 0 : lower;
    }

    /** Returns the copy that the writer sets last. Its lower half is a futex. */
    public long word() {
        return (long) LONG.getAcquire(memory, offset + SECOND_OFFSET);
    }

    public long wordAddress() {
        return memory.address() + offset + SECOND_OFFSET;
    }

    /** Copies the chain head. Returns the sequence, or -1 if the position is changing, is damaged or has another tag. */
    public long copy(final byte[] head, final long tag) {
        if (own != SHARED) {
            synchronized (this) {
                System.arraycopy(ownHead, 0, head, 0, ownHead.length);
                return own;
            }
        }
        final long sequence = word();
        OffHeap.get(memory.address() + offset + HEAD_OFFSET, head, 0, head.length);
        final long check = (long) LONG.getAcquire(memory, checkOffset);
        VarHandle.loadLoadFence();
        return (long) LONG.getAcquire(memory, offset) == sequence && check == check(tag, sequence, head)
                ? sequence
                : -1;
    }

    private static long check(final long tag, final long sequence, final byte[] head) {
        long hash = mix(tag, sequence);
        for (int i = 0; i < ReceiptLayout.DIGEST_LENGTH; i += Long.BYTES) {
            hash = mix(hash, (long) BYTES.get(head, i));
        }
        return hash;
    }

    /** Adds a value to a hash. It finds damage, not forgery. */
    public static long mix(final long hash, final long value) {
        final long product = ((hash ^ value) + 1) * 0x9e3779b97f4a7c15L;
        return (product ^ (product >>> 32)) * 0xd6e8feb86659fd93L;
    }

    public synchronized void set(final long sequence, final byte[] head, final long tag) {
        ownTag = tag;
        System.arraycopy(head, 0, ownHead, 0, ownHead.length);
        own = sequence;
        publish();
    }

    private void publish() {
        LONG.setRelease(memory, offset, own);
        VarHandle.storeStoreFence();
        OffHeap.put(memory.address() + offset + HEAD_OFFSET, ownHead, 0, ownHead.length);
        LONG.setRelease(memory, checkOffset, check(ownTag, own, ownHead));
        LONG.setRelease(memory, offset + SECOND_OFFSET, own);
    }

    /** Writes the position again if the file has another one. */
    public synchronized void restore() {
        boolean isSame = word() == own
                && (long) LONG.getAcquire(memory, offset) == own
                && (long) LONG.getAcquire(memory, checkOffset) == check(ownTag, own, ownHead);
        for (int i = 0; i < ownHead.length; i++) {
            isSame &= memory.get(ValueLayout.JAVA_BYTE, offset + HEAD_OFFSET + i) == ownHead[i];
        }
        if (own != SHARED && !isSame) {
            publish();
        }
    }

    /** Returns whether another writer has moved the position beyond the own one. */
    public boolean isOvertaken() {
        final long word = word();
        return word > own && word <= Fields.SEQUENCE_LIMIT && word == (long) LONG.getAcquire(memory, offset);
    }
}
