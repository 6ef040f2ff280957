package io.venation.transfer;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.session.SessionException;
import io.venation.store.FrameSink;
import io.venation.store.FrameSource;
import java.lang.foreign.Arena;

/**
 * Keeps the frames that are offered to a remote store: a ring of their digests. A frame stays in the window until it
 * was sent or the receiver has replied that it has the frame.
 *
 * <pre>
 *  oldest                answered              announced             next
 *  ▼                     ▼                     ▼                     ▼
 * ──┬─────────────────────┬─────────────────────┬─────────────────────┬──
 *  │ requested or not    │ offered, no reply   │ not offered yet     │
 * ──┴─────────────────────┴─────────────────────┴─────────────────────┴──
 * </pre>
 *
 * <p>{@link #put} copies a frame into a slot, which becomes free when the frame is no longer needed. Slots are
 * allocated on demand, and the last used slot is reused first. Frames that are already in a store are not copied. If a
 * frame equals one of the last {@link #LIMIT} frames, it is not offered again, because the receiver has it or will get
 * it.
 *
 * <p>One thread: the sending agent. At most 49 MiB.
 */
final class OfferWindow implements FrameSink, AutoCloseable {
    /** The largest number of frames in the window. */
    static final int LIMIT = 4_096;

    static final int DIGEST_LENGTH = 32;

    private static final int BLOCK_COUNT = 128;
    private static final int RECENT_LENGTH = 4 * LIMIT;
    private static final int IN_SOURCE = -1;
    private static final int NOT_WANTED = -2;

    private final FrameKernels kernels;
    private final DigestAlgorithm digestAlgorithm;
    private final FrameSource source;
    private final Arena arena = Arena.ofShared();
    private final long digests =
            arena.allocate((long) LIMIT * DIGEST_LENGTH, Long.BYTES).address();
    private final int[] slots = new int[LIMIT];
    private final short[] lengths = new short[LIMIT];
    private final long[] blocks = new long[LIMIT / BLOCK_COUNT];
    private final int[] freeSlots = new int[LIMIT];
    /** Hash table by the first bytes of a digest: 1 + the last position with that digest. */
    private final long[] recent = new long[RECENT_LENGTH];

    private int blockCount;
    private int freeCount;
    private long oldest;
    private long answered;
    private long announced;
    private long next;
    private long sharedCount;

    /**
     * Creates an empty window.
     *
     * @param kernels         of the agent's thread.
     * @param digestAlgorithm hash that computes the digests.
     * @param source          contains the frames that are added without a copy.
     */
    OfferWindow(final FrameKernels kernels, final DigestAlgorithm digestAlgorithm, final FrameSource source) {
        this.kernels = kernels;
        this.digestAlgorithm = digestAlgorithm;
        this.source = source;
    }

    /** Returns whether there is space for {@code count} frames. */
    boolean hasRoom(final int count) {
        return LIMIT - (next - oldest) >= count;
    }

    /**
     * {@inheritDoc}
     *
     * @throws IllegalStateException if there is no space.
     */
    @Override
    public long put(final long frames, final long stride, final int count, final long digests) {
        kernels.digests(digestAlgorithm, frames, stride, count, digests, DIGEST_LENGTH);
        long added = 0;
        for (int i = 0; i < count; i++) {
            if (add(digests + (long) i * DIGEST_LENGTH, frames + i * stride)) {
                added |= 1L << i;
            }
        }
        return added;
    }

    /** Adds a frame of the source, unless it is one of the last {@link #LIMIT} frames. */
    void add(final long digest) {
        add(digest, FrameSource.NOT_FOUND);
    }

    private boolean add(final long digest, final long frame) {
        final int place = (int) OffHeap.getU64(digest) & RECENT_LENGTH - 1;
        final long last = recent[place] - 1;
        if (last >= 0 && next - last <= LIMIT && OffHeap.isSame(digest, digest(last), DIGEST_LENGTH)) {
            return false;
        }
        append(digest, frame);
        recent[place] = next;
        return true;
    }

    /** Adds the chunk of a file, even if it repeats an earlier one. {@code frame} contains it, followed by zeros. */
    void addChunk(final long digest, final long frame, final int length) {
        lengths[index(next)] = (short) length;
        append(digest, frame);
    }

    /** Copies the lengths of the oldest chunks that are not offered yet to an array, as u16. */
    void chunkLengths(final int count, final byte[] target) {
        for (int i = 0; i < count; i++) {
            final short length = lengths[index(announced + i)];
            target[2 * i] = (byte) length;
            target[2 * i + 1] = (byte) (length >> 8);
        }
    }

    private void append(final long digest, final long frame) {
        if (!hasRoom(1)) {
            throw new IllegalStateException("oldest=" + oldest + " next=" + next + ": no room");
        }
        OffHeap.copy(digest, digest(next), DIGEST_LENGTH);
        slots[index(next)] = frame == FrameSource.NOT_FOUND ? IN_SOURCE : keep(frame);
        next++;
    }

    private int keep(final long frame) {
        if (freeCount == 0) {
            blocks[blockCount] =
                    arena.allocate((long) BLOCK_COUNT * LatticeFrame.LENGTH, 64).address();
            for (int i = BLOCK_COUNT; i-- > 0; ) {
                freeSlots[freeCount++] = blockCount * BLOCK_COUNT + i;
            }
            blockCount++;
        }
        final int slot = freeSlots[--freeCount];
        OffHeap.copy(frame, slotAddress(slot), LatticeFrame.LENGTH);
        return slot;
    }

    /** Returns the number of frames that are not offered yet. */
    int unannouncedCount() {
        return (int) (next - announced);
    }

    /** Marks the oldest of these frames as offered, and copies their digests to an array. */
    void announce(final int count, final byte[] target) {
        for (int i = 0; i < count; i++) {
            OffHeap.get(digest(announced + i), target, i * DIGEST_LENGTH, DIGEST_LENGTH);
        }
        announced += count;
    }

    /**
     * Applies the reply to the oldest offered frames without a reply.
     *
     * @param count  frames.
     * @param wanted one bit per frame, 8 per byte from the lowest bit; 1 if the receiver requests the frame.
     * @throws SessionException if fewer frames were offered.
     */
    void answer(final int count, final byte[] wanted) {
        if (count > announced - answered) {
            throw new SessionException("the receiver replied to " + count + " frames, but only "
                    + (announced - answered) + " wait for a reply");
        }
        for (int i = 0; i < count; i++) {
            if ((wanted[i / 8] & 1 << i % 8) == 0) {
                release(answered + i);
                sharedCount++;
            }
        }
        answered += count;
        skip();
    }

    /** Returns whether requested frames wait to be sent. */
    boolean hasWanted() {
        return oldest < answered;
    }

    /** Copies the positions of the oldest requested frames to an array. Returns their number. */
    int wanted(final long[] positions) {
        int count = 0;
        for (long position = oldest; position < answered && count < positions.length; position++) {
            if (slots[index(position)] != NOT_WANTED) {
                positions[count++] = position;
            }
        }
        return count;
    }

    /** Returns the absolute address of a frame's digest. */
    long digest(final long position) {
        return digests + (long) index(position) * DIGEST_LENGTH;
    }

    /** Returns the absolute address of a requested frame, or {@link FrameSource#NOT_FOUND} if the source lacks it. */
    long frame(final long position) {
        final int slot = slots[index(position)];
        return slot == IN_SOURCE ? source.get(digest(position)) : slotAddress(slot);
    }

    /** Removes frames that were sent. */
    void sent(final long[] positions, final int count) {
        for (int i = 0; i < count; i++) {
            release(positions[i]);
        }
        skip();
    }

    /** Returns whether all frames were sent or not requested. */
    boolean isEmpty() {
        return oldest == next;
    }

    /** Returns the number of added frames. */
    long offeredCount() {
        return next;
    }

    /** Returns the number of frames that the receiver already had. */
    long sharedCount() {
        return sharedCount;
    }

    private void release(final long position) {
        final int slot = slots[index(position)];
        if (slot >= 0) {
            freeSlots[freeCount++] = slot;
        }
        slots[index(position)] = NOT_WANTED;
    }

    private void skip() {
        while (oldest < answered && slots[index(oldest)] == NOT_WANTED) {
            oldest++;
        }
    }

    private static int index(final long position) {
        return (int) position & LIMIT - 1;
    }

    private long slotAddress(final int slot) {
        return blocks[slot / BLOCK_COUNT] + (long) (slot % BLOCK_COUNT) * LatticeFrame.LENGTH;
    }

    @Override
    public void close() {
        arena.close();
    }
}
