package io.venation.journal.internal.control;

import io.venation.frame.internal.OffHeap;
import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.Fields;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;

/**
 * One position in the control file: its sequence, the chain head before it, and the sequence again. The writer of the journal also keeps
 * it in its own memory, and reads it only there, so that damage to the file does not mislead it. Any thread. Allocates nothing, except
 * for a returned position.
 */
public final class ControlPosition {
    private static final int HEAD_OFFSET = Long.BYTES;
    private static final int SECOND_OFFSET = HEAD_OFFSET + ReceiptLayout.DIGEST_LENGTH;
    private static final int READ_ATTEMPTS = 1_000;
    private static final long SHARED = -1;
    private static final VarHandle LONG = ValueLayout.JAVA_LONG.varHandle();

    private final MemorySegment memory;
    private final long offset;
    private final byte[] ownHead = new byte[ReceiptLayout.DIGEST_LENGTH];
    private volatile long own = SHARED;

    ControlPosition(final MemorySegment memory, final long offset) {
        this.memory = memory;
        this.offset = offset;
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

    /** Copies the chain head. Returns the sequence, or -1 if the copies differ. */
    public long copy(final byte[] head) {
        if (own != SHARED) {
            synchronized (this) {
                System.arraycopy(ownHead, 0, head, 0, ownHead.length);
                return own;
            }
        }
        final long sequence = word();
        OffHeap.get(memory.address() + offset + HEAD_OFFSET, head, 0, head.length);
        VarHandle.loadLoadFence();
        return (long) LONG.getAcquire(memory, offset) == sequence && sequence >= 0 && sequence <= Fields.SEQUENCE_LIMIT
                ? sequence
                : -1;
    }

    /** Returns the position, or null if its copies stay different. */
    public ChainPosition get() {
        final byte[] head = new byte[ReceiptLayout.DIGEST_LENGTH];
        for (int attempt = 0; attempt < READ_ATTEMPTS; attempt++) {
            final long sequence = copy(head);
            if (sequence >= 0) {
                return new ChainPosition(sequence, Digest.read(head, 0));
            }
            Thread.onSpinWait();
        }
        return null;
    }

    public synchronized void set(final long sequence, final byte[] head) {
        System.arraycopy(head, 0, ownHead, 0, ownHead.length);
        own = sequence;
        publish();
    }

    private void publish() {
        LONG.setRelease(memory, offset, own);
        VarHandle.storeStoreFence();
        OffHeap.put(memory.address() + offset + HEAD_OFFSET, ownHead, 0, ownHead.length);
        LONG.setRelease(memory, offset + SECOND_OFFSET, own);
    }

    /** Writes the position again if the file has another one. */
    public synchronized void restore() {
        boolean isSame = word() == own && (long) LONG.getAcquire(memory, offset) == own;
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
