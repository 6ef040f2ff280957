package io.venation.aeron.internal.stream;

import io.aeron.Image;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.Header;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.seal.FrameVerifier;
import java.util.Arrays;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Lets workers verify the frames of an image in the term, before the polling thread reaches them. Keeps the runs in a
 * ring, in stream order.
 *
 * <p>One thread: the polling agent. Allocates nothing after construction.
 */
public final class AheadVerifier {
    /** Frames of a run: enough to fill all lanes. */
    private static final int FRAMES_PER_RUN = 16;

    private static final int RUN_COUNT = 8;
    private static final int STRIDE = SealedFrameLayout.STRIDE;

    private final Image image;
    private final KernelWorkers pool;
    private final FrameRun[] runs = new FrameRun[RUN_COUNT];
    private final ControlledFragmentHandler onPeek = this::onPeek;
    private int first;
    private int count;
    private long peekedPosition;
    /** The term of all runs in the ring; null if the image has no message. */
    private UnsafeBuffer peekedTerm;

    private int peekedOffset;

    public AheadVerifier(final Image image, final Supplier<FrameVerifier> verifiers, final KernelWorkers pool) {
        this.image = image;
        this.pool = pool;
        Arrays.setAll(runs, index -> new FrameRun(verifiers.get()));
    }

    /**
     * Passes the available frames of the current term to the workers.
     *
     * @param nextSequence sequence of the first frame, or {@link FrameVerifier#ANY_SEQUENCE}.
     * @param isNumbered   whether sequences must be consecutive.
     * @param onLink       whether the link sequence must equal the sequence.
     * @return the sequence of the first frame of the next call.
     */
    public long submit(final long nextSequence, final boolean isNumbered, final boolean onLink) {
        if (count == 0) {
            peekedTerm = null;
            image.controlledPoll(onPeek, 1);
            peekedPosition = image.position();
        }
        long sequence = nextSequence;
        while (count < runs.length && peekedTerm != null) {
            final int peekedCount = FrameRun.countFrames(peekedTerm, peekedOffset, FRAMES_PER_RUN);
            if (peekedCount == 0) {
                break;
            }
            final FrameRun next = runs[(first + count) % runs.length];
            next.begin(peekedTerm, peekedOffset, peekedCount, peekedPosition + STRIDE);
            next.expect(sequence, onLink);
            sequence += isNumbered ? peekedCount : 0;
            peekedPosition += (long) peekedCount * STRIDE;
            peekedOffset += peekedCount * STRIDE;
            count++;
            pool.submit(next);
        }
        return sequence;
    }

    /** Finds the next message, and leaves it unread. */
    private Action onPeek(final DirectBuffer buffer, final int offset, final int length, final Header header) {
        peekedTerm = (UnsafeBuffer) buffer;
        peekedOffset = offset - SealedFrameLayout.HEADER_LENGTH;
        return Action.ABORT;
    }

    /** Returns whether the workers have no frames. */
    public boolean isEmpty() {
        return count == 0;
    }

    /** Returns the oldest run, or null if there is none or a worker still verifies it. */
    public FrameRun oldest() {
        return count == 0 || !runs[first].isDone() ? null : runs[first];
    }

    /** Frees the oldest run, after all its frames were delivered. */
    public void removeOldest() {
        first = (first + 1) % runs.length;
        count--;
    }

    /** Waits until no worker reads the terms, and removes all runs. */
    public void close() {
        for (int i = 0; i < count; i++) {
            while (!runs[(first + i) % runs.length].isDone()) {
                Thread.onSpinWait();
            }
        }
        count = 0;
    }

    /** Frees the memory of the verifiers, after {@link #close}. */
    public void trim() {
        for (final FrameRun run : runs) {
            run.trim();
        }
    }
}
