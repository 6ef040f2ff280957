package io.venation.aeron;

import io.aeron.Publication;
import io.aeron.logbuffer.BufferClaim;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.seal.internal.FrameSealer;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Claims up to 16 frames together. The caller fills them and calls {@link #commit()}, which seals them with one kernel
 * call. It can also abort some or all frames.
 *
 * <p>Reusable. Call its methods on the publication's thread. Allocates nothing after it has been used in each term.
 */
public final class FrameBatch {
    /** The largest number of frames in a batch. They are 192 BLAKE3 chunks, which fill all lanes of a kernel. */
    public static final int LIMIT = 16;

    private static final int ABORTED = -1;

    private final BufferClaim[] claims;
    private final FrameView[] frames;
    private final ByteBuffer[] byteBuffers;
    private final int[] payloadLengths;
    private final int[] runLengths;
    private FramePublication publication;
    private int count;

    /** Creates an empty batch. */
    public FrameBatch() {
        this(LIMIT);
    }

    FrameBatch(final int capacity) {
        claims = new BufferClaim[capacity];
        frames = new FrameView[capacity];
        byteBuffers = new ByteBuffer[capacity];
        payloadLengths = new int[capacity];
        runLengths = new int[capacity];
        Arrays.setAll(claims, i -> new BufferClaim());
        Arrays.setAll(frames, i -> new FrameView());
    }

    /**
     * Returns the number of claimed frames, including aborted ones.
     *
     * @return 1..16 between a claim and its commit or abort, otherwise 0.
     */
    public int count() {
        return count;
    }

    /**
     * Returns a claimed frame to fill in place. Its initial content is undefined.
     *
     * @param index 0 ≤ index &lt; {@link #count()}.
     * @return the frame, valid until commit or abort.
     * @throws IndexOutOfBoundsException if no such frame is claimed.
     */
    public FrameView frame(final int index) {
        return frames[Objects.checkIndex(index, count)];
    }

    /**
     * Returns all claimed frames as byte buffers, for one scattering read of a file.
     *
     * @return {@link #count()} buffers with 12,288 bytes each between position and limit. Ignore later elements.
     */
    public ByteBuffer[] byteBuffers() {
        for (int i = 0; i < count; i++) {
            byteBuffers[i] = frames[i].byteBuffer();
        }
        return byteBuffers;
    }

    /**
     * Sets how many bytes of a frame carry data. The default is 12,288. The seal zeroes the rest.
     *
     * @param index         0 ≤ index &lt; {@link #count()}, a frame that is not aborted.
     * @param payloadLength bytes, 0..12,288.
     * @throws IndexOutOfBoundsException if no such frame is claimed.
     * @throws IllegalArgumentException  if the length is out of range.
     * @throws IllegalStateException     if the frame is aborted or the batch is sealed.
     */
    public void payloadLength(final int index, final int payloadLength) {
        if (payloadLength < 0 || payloadLength > LatticeFrame.LENGTH) {
            throw new IllegalArgumentException(
                    "payloadLength=" + payloadLength + ": must be 0.." + LatticeFrame.LENGTH);
        }
        if (isAborted(Objects.checkIndex(index, count))) {
            throw new IllegalStateException("index=" + index + " is aborted");
        }
        publication.requireUnsealed(this);
        payloadLengths[index] = payloadLength;
    }

    /**
     * Aborts one frame, which becomes padding. The other frames stay. Does nothing if the frame is already aborted.
     *
     * @param index 0 ≤ index &lt; {@link #count()}.
     * @throws IndexOutOfBoundsException if no such frame is claimed.
     * @throws IllegalStateException     if the batch is sealed, because its sequences are assigned.
     */
    public void abort(final int index) {
        Objects.checkIndex(index, count);
        publication.requireUnsealed(this);
        payloadLengths[index] = ABORTED;
    }

    /**
     * Seals the frames in place on this thread. {@link #commit()} does this if the caller has not. Call it to read the
     * receipts before the commit: they follow each envelope ({@link FrameView#sealedAddress()}). A second call does
     * nothing. If the publication has seal workers, the method first waits for them and publishes their frames.
     *
     * @throws IllegalStateException if nothing is claimed.
     */
    public void seal() {
        call(requireOpen(), FramePublication::seal);
    }

    /**
     * Seals complete frames whose digests are known. The caller has written each digest to its place in the receipt, and
     * has aborted no frame. This takes about 60 % of the time of {@link #seal()}.
     *
     * @throws IllegalStateException if nothing is claimed.
     */
    public void sealHashed() {
        call(requireOpen(), FramePublication::sealHashed);
    }

    /**
     * Seals the frames, unless they are sealed, and publishes them in order. If the publication has seal workers, one
     * of them seals the frames, and the caller can reuse this batch at once. The next {@code tryClaim}, {@code commit},
     * {@link FramePublication#flush()} or {@code close} then publishes the sealed frames.
     *
     * @return the stream position after the batch, or a negative code. On a fragmenting channel only: {@code
     *     BACK_PRESSURED} or {@code ADMIN_ACTION} (idle, then call again to send the rest), {@code NOT_CONNECTED} (call
     *     again later, or abort the rest). On any channel: {@code CLOSED}, {@code MAX_POSITION_EXCEEDED} (the batch is
     *     lost; open a new publication).
     * @throws IllegalStateException if nothing is claimed, because the caller, the claim deadline or the publication's
     *     close has ended the batch.
     */
    public long commit() {
        final FramePublication owner = requireOpen();
        if (!owner.calls.enter()) {
            return Publication.CLOSED;
        }
        try {
            return owner.commit(this);
        } finally {
            owner.calls.leave();
        }
    }

    /** Aborts all frames, which become padding. Does nothing if nothing is claimed. */
    public void abort() {
        if (count > 0) {
            call(publication, FramePublication::abort);
        }
    }

    /** Does nothing if another thread has closed the publication, which aborts this batch. */
    private void call(final FramePublication owner, final BiConsumer<FramePublication, FrameBatch> action) {
        if (owner.calls.enter()) {
            try {
                action.accept(owner, this);
            } finally {
                owner.calls.leave();
            }
        }
    }

    private FramePublication requireOpen() {
        if (count == 0) {
            throw new IllegalStateException(
                    "nothing is claimed: the batch was committed, aborted or expired, or its publication is closed");
        }
        return publication;
    }

    void begin(final FramePublication publication) {
        this.publication = publication;
    }

    int capacity() {
        return frames.length;
    }

    BufferClaim nextClaim() {
        return claims[count];
    }

    /** Adds the claim that {@link #nextClaim} returned. */
    void add() {
        add((UnsafeBuffer) claims[count].buffer(), 0);
    }

    /** Adds a frame of the staging buffer. */
    void add(final UnsafeBuffer log, final int headerOffset) {
        frames[count].wrap(log, headerOffset);
        payloadLengths[count] = LatticeFrame.LENGTH;
        count++;
    }

    boolean isAborted(final int index) {
        return payloadLengths[index] == ABORTED;
    }

    int abortedCount() {
        int abortedCount = 0;
        for (int i = 0; i < count; i++) {
            abortedCount += isAborted(i) ? 1 : 0;
        }
        return abortedCount;
    }

    /** Seals the frames that are not aborted, in runs. Called by the thread that owns the batch at the time. */
    void seal(final FrameSealer sealer, final long firstSequence) {
        long sequence = firstSequence;
        for (int index = 0; index < count; index++) {
            final int length = run(index);
            if (length > 0) {
                sealer.seal(frame(index).sealedAddress(), SealedFrameLayout.STRIDE, length, sequence, runLengths);
                sequence += length;
                index += length;
            }
        }
    }

    /** Seals complete frames that already have their digests. */
    void sealHashed(final FrameSealer sealer, final long firstSequence) {
        sealer.sealHashed(frame(0).sealedAddress(), SealedFrameLayout.STRIDE, count, firstSequence);
    }

    /** Counts the frames that {@link #seal} has sealed. */
    void countSealed(final PublicationCounters counters) {
        for (int index = 0; index < count; index++) {
            final int length = run(index);
            if (length > 0) {
                counters.sealed(length, runLengths);
                index += length;
            }
        }
    }

    /**
     * Copies the payload lengths of the contiguous frames, from {@code first} to the next aborted frame. Returns their
     * number.
     */
    private int run(final int first) {
        int length = 0;
        while (first + length < count && !isAborted(first + length)) {
            runLengths[length] = payloadLengths[first + length];
            length++;
        }
        return length;
    }

    /** Takes over the claims of another batch in the term buffer. */
    void takeFrom(final FrameBatch other) {
        for (int i = 0; i < other.count; i++) {
            final UnsafeBuffer claimed = (UnsafeBuffer) other.claims[i].buffer();
            claims[i].wrap(claimed, 0, claimed.capacity());
            add();
            payloadLengths[i] = other.payloadLengths[i];
        }
    }

    /** Commits or aborts the claims, in order. An aborted claim becomes padding. */
    void publish(final boolean commits) {
        for (int i = 0; i < count; i++) {
            if (commits && !isAborted(i)) {
                claims[i].commit();
            } else {
                claims[i].abort();
            }
        }
    }

    void end() {
        count = 0;
    }

    static int headerOffset(final int index) {
        return index * SealedFrameLayout.STRIDE;
    }
}
