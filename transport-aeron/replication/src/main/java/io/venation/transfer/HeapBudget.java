package io.venation.transfer;

import io.venation.session.SessionException;

/** Limits the heap that the senders of one receiver can make it use. The amounts are estimates. One thread: the receiving agent. */
final class HeapBudget implements AutoCloseable {
    /** Null for the budget of the receiver. */
    private final HeapBudget parent;

    private final long limitBytes;
    private long usedBytes;

    HeapBudget(final long limitBytes) {
        this(null, limitBytes);
    }

    private HeapBudget(final HeapBudget parent, final long limitBytes) {
        this.parent = parent;
        this.limitBytes = limitBytes;
    }

    /** Returns a budget that takes its bytes from this one. */
    HeapBudget share() {
        return new HeapBudget(this, limitBytes);
    }

    /** Takes bytes for data that only saves work. Leaves a quarter for the data that transfers need. */
    boolean tryTake(final long bytes) {
        return tryTake(bytes, limitBytes - limitBytes / 4);
    }

    private boolean tryTake(final long bytes, final long limit) {
        final boolean hasRoom = parent == null ? bytes <= limit - usedBytes : parent.tryTake(bytes, limit);
        usedBytes += hasRoom ? bytes : 0;
        return hasRoom;
    }

    /** Takes bytes, or ends the transfer. */
    void take(final long bytes) {
        if (!tryTake(bytes, limitBytes)) {
            throw new SessionException(
                    "the receiver has too little memory for so many entries: send the source in parts, or give the receiver a larger heap (-Xmx)");
        }
    }

    /** Returns all bytes. The budget can be used again. */
    @Override
    public void close() {
        for (HeapBudget above = parent; above != null; above = above.parent) {
            above.usedBytes -= usedBytes;
        }
        usedBytes = 0;
    }
}
