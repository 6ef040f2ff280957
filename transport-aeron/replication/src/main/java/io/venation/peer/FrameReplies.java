package io.venation.peer;

import io.venation.aeron.FrameBatch;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.seal.internal.FrameSealer;
import io.venation.session.Session;
import io.venation.session.SessionContext;
import io.venation.session.internal.FrameOutput;
import io.venation.session.internal.SessionFrames;
import io.venation.store.StoreReader;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Sends the requested frames of a store, up to 16 in a turn. They are sealed as they are in the store. The receipt of a damaged frame
 * therefore has a digest other than the requested one. The peer rejects the frame, and {@link ServeOptions#onDamaged} gets a report.
 *
 * <p>One thread: the serving agent. Allocates nothing per frame.
 */
final class FrameReplies implements AutoCloseable {
    private static final int DIGEST_LENGTH = PeerProtocol.DIGEST_LENGTH;

    private final StoreReader store;
    private final FrameSealer sealer;
    private final Consumer<Digest> onDamaged;
    private final FrameOutput output;
    private final Arena arena = Arena.ofAuto();
    private final long digests =
            arena.allocate((long) PeerProtocol.FRAMES_LIMIT * DIGEST_LENGTH, 64).address();
    /** Slots of the frames of a reply. If the store frees a frame, its slot stays valid until all are read. */
    private final long[] slots = new long[PeerProtocol.FRAMES_LIMIT];

    private final long[] batchSlots = new long[FrameBatch.LIMIT];
    private final int[] payloadLengths = new int[FrameBatch.LIMIT];
    private final ByteBuffer[] targets = new ByteBuffer[FrameBatch.LIMIT];

    /** Frames of the reply that are not read yet. */
    private long found;

    private long frameCount;

    FrameReplies(
            final Session session, final SessionContext context, final ServeOptions options, final StoreReader store) {
        this.store = store;
        sealer = new FrameSealer(context.kernels(), options.suite(), true);
        onDamaged = options.onDamaged();
        output = new FrameOutput(new SessionFrames(session), context.totals());
        Arrays.setAll(targets, i -> OffHeap.buffer(frame(i), LatticeFrame.LENGTH));
    }

    private long frame(final int index) {
        return output.slot(index) + SealedFrameLayout.FRAME_OFFSET;
    }

    /** Begins a reply. Returns a bit for each digest whose frame the store has. */
    long find(final byte[] requested, final int length) {
        OffHeap.put(digests, requested, 0, length);
        for (int i = 0; i < length / DIGEST_LENGTH; i++) {
            slots[i] = store.slot(digests + (long) i * DIGEST_LENGTH);
            if (slots[i] >= 0) {
                found |= 1L << i;
            }
        }
        return found;
    }

    /** Returns whether the reply has frames that are still in the store only. */
    boolean needsStore() {
        return found != 0;
    }

    boolean isSent() {
        return found == 0 && !output.hasRest();
    }

    /** Returns the work done; 0 if the peer must read first. */
    int send() throws IOException {
        final int work = output.flush();
        if (found == 0 || !output.isFree()) {
            return work;
        }
        final int count = Math.min(FrameBatch.LIMIT, Long.bitCount(found));
        read(count);
        sealer.seal(output.slot(0), output.stride(), count, frameCount, payloadLengths);
        for (int i = 0; i < count; i++, found &= found - 1) {
            final long digest = digests + (long) Long.numberOfTrailingZeros(found) * DIGEST_LENGTH;
            final long receipt = output.slot(i) + SealedFrameLayout.RECEIPT_OFFSET;
            if (!OffHeap.isSame(receipt + ReceiptLayout.DIGEST_OFFSET, digest, DIGEST_LENGTH)) {
                onDamaged.accept(Digest.read(digest));
            }
            output.add(0, i);
        }
        frameCount += count;
        return count + output.flush();
    }

    private void read(final int count) throws IOException {
        long rest = found;
        for (int i = 0; i < count; i++, rest &= rest - 1) {
            batchSlots[i] = slots[Long.numberOfTrailingZeros(rest)];
            targets[i].clear();
        }
        store.read(batchSlots, count, targets);
        for (int i = 0; i < count; i++) {
            payloadLengths[i] = lengthWithoutZeroes(frame(i));
        }
    }

    /** A store keeps no length with a frame. */
    private static int lengthWithoutZeroes(final long frame) {
        int length = LatticeFrame.LENGTH;
        while (length > 0 && OffHeap.getU64(frame + length - Long.BYTES) == 0) {
            length -= Long.BYTES;
        }
        return length;
    }

    long frameCount() {
        return frameCount;
    }

    @Override
    public void close() {
        found = 0;
        output.close();
    }
}
