package io.venation.aeron.internal.stream;

import io.aeron.Image;
import io.aeron.logbuffer.BlockHandler;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.Header;
import io.venation.aeron.ControlledFrameHandler;
import io.venation.aeron.FrameBlock;
import io.venation.aeron.FrameBlockHandler;
import io.venation.aeron.FrameHandler;
import io.venation.aeron.FrameView;
import io.venation.aeron.RejectHandler;
import io.venation.aeron.StreamTotals;
import io.venation.aeron.SubscriptionCounters;
import io.venation.aeron.VerifyMode;
import io.venation.aeron.VerifyPool;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.internal.DirectMemory;
import io.venation.receipt.ReceiptFlyweight;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.seal.FrameVerifier;
import io.venation.seal.RejectReason;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Receives one Aeron session of a frame stream: the frames of one publication. At the first frame it looks ahead in the
 * term, and verifies all adjacent frames in place with one kernel call. These frames are a <i>run</i>. It then delivers
 * them one by one or as a block. If the channel's MTU is too small for a sealed frame, it first reassembles the frames in
 * a staging batch and verifies them there.
 *
 * <pre>
 * term or staging   | frame | frame | frame | frame | other …      one call verifies the run
 * run                 0       1       2       3                    good = 1011: 2 is rejected, the rest delivered
 * </pre>
 *
 * <p>Each message reaches the handler exactly once, delivered or rejected, even if the handler throws. Only a handler that
 * returns {@code ABORT} gets the message again. Each frame is hashed exactly once.
 *
 * <p>One thread: the polling agent. Allocates nothing after the stream has used each of its three terms once.
 */
public final class FrameImage {
    /** The largest number of frames that one call verifies. */
    public static final int BATCH_LIMIT = FrameVerifier.MAX_COUNT;

    private static final int STRIDE = SealedFrameLayout.STRIDE;
    private static final int HEADER_LENGTH = SealedFrameLayout.HEADER_LENGTH;
    private static final BlockHandler DISCARD = (_, _, _, _, _) -> {};

    /** Tells how frames get from the term to the verifier. */
    public enum Intake {
        /** They stay in the term, unless they are fragmented. */
        IN_PLACE,
        /** They are copied, because the term can change after the verification. */
        COPIED,
        /** They are copied, and can arrive without their zeroes. */
        SHORT
    }

    private final Image image;
    private final VerifyMode mode;
    private final boolean onLink;
    private final boolean isNumbered;
    private final SubscriptionCounters counters;
    /** Null if each frame is one message, which is verified in the term. */
    private final FrameAssembler assembler;

    private final ControlledFragmentHandler onFragment = this::onFragment;
    private final BlockHandler onBlock = this::onBlock;
    private final FragmentHandler onMessage = this::onMessage;

    private final FrameView frame;
    private final FrameBlock block;
    private final ReceiptFlyweight receipt = new ReceiptFlyweight();

    /** The sequence that the next frame must have, or {@link FrameVerifier#ANY_SEQUENCE}. */
    private long nextSequence;

    /** Frames that this thread verifies. */
    private final FrameRun inlineRun;
    /** Null if only this thread verifies. */
    private final AheadVerifier ahead;

    /** The run that is being delivered. */
    private FrameRun run;

    private FrameHandler handler;
    private ControlledFrameHandler controlledHandler;
    private FrameBlockHandler blockHandler;
    private RejectHandler rejectHandler;
    private int handledLimit;
    private int handledCount;
    private Throwable failure;
    /** Set by {@link #stop}, which a handler or another thread can call. */
    private volatile boolean isStopped;

    /** The thread of the last poll. Only that one knows whether the buffers are in use. */
    private Thread poller;

    private boolean isPolling;
    private boolean isEnded;

    /** The sequence after the last valid frame. */
    private long verifiedEnd = FrameVerifier.ANY_SEQUENCE;

    /** Whether {@link #verifiedEnd} still comes from the publisher's former image. */
    private boolean isResuming;

    /** Whether the image has ended before the data that its publisher had announced. */
    private boolean hasHole;

    /** Whether the application has learned of this publisher. For the subscription. */
    public boolean isAnnounced;

    /** The polling thread releases it, and any thread acquires it. */
    private final AtomicLong deliveredPosition;

    /**
     * Reads the image of a file transfer, in which sequences are consecutive.
     *
     * @param image         of a stream that carries only sealed frames.
     * @param verifiers     creates verifiers for this image.
     * @param firstSequence sequence of the first frame, ≥ 0.
     * @param pool          verifies ahead of the polling thread; null if the polling thread verifies.
     * @param totals        receives the counters of the image; may be null.
     */
    public FrameImage(
            final Image image,
            final Supplier<FrameVerifier> verifiers,
            final long firstSequence,
            final VerifyPool pool,
            final StreamTotals totals) {
        this(
                image,
                verifiers,
                VerifyMode.EAGER,
                Intake.IN_PLACE,
                true,
                true,
                firstSequence,
                new SubscriptionCounters(totals),
                pool);
    }

    /**
     * Reads one image.
     *
     * @param isNumbered whether sequences must be consecutive. If {@code firstSequence} is {@link
     *     FrameVerifier#ANY_SEQUENCE}, the first valid frame sets the expected sequence.
     */
    public FrameImage(
            final Image image,
            final Supplier<FrameVerifier> verifiers,
            final VerifyMode mode,
            final Intake intake,
            final boolean onLink,
            final boolean isNumbered,
            final long firstSequence,
            final SubscriptionCounters counters,
            final VerifyPool pool) {
        this.image = image;
        this.mode = mode;
        this.onLink = onLink;
        this.isNumbered = isNumbered;
        deliveredPosition = new AtomicLong(image.joinPosition());
        this.nextSequence = firstSequence;
        this.counters = counters;
        frame = new FrameView(image.sessionId());
        block = new FrameBlock(BATCH_LIMIT, image.sessionId());
        assembler = image.mtuLength() >= STRIDE && intake == Intake.IN_PLACE
                ? null
                : new FrameAssembler(intake == Intake.SHORT);
        inlineRun = new FrameRun(mode == VerifyMode.EAGER ? verifiers.get() : null);
        run = inlineRun;
        ahead = pool == null || assembler != null || mode != VerifyMode.EAGER
                ? null
                : new AheadVerifier(image, verifiers, pool.workers);
    }

    /**
     * Delivers at most {@code limit} frames one by one.
     *
     * @param frameHandler receives the frames. If it throws, the poll rethrows, and the next poll continues after that
     *     frame.
     * @param limit        messages, ≥ 1.
     * @return the number of messages delivered or rejected.
     */
    public int poll(final FrameHandler frameHandler, final int limit) {
        handler = frameHandler;
        return pollEach(frameHandler, limit);
    }

    /**
     * Delivers at most {@code limit} frames one by one, controlled by the handler.
     *
     * @param frameHandler receives the frames. If it throws, the poll rethrows, and the next poll continues after that
     *     frame.
     * @param limit        messages, ≥ 1.
     * @return the number of messages delivered or rejected, without an aborted one.
     */
    public int controlledPoll(final ControlledFrameHandler frameHandler, final int limit) {
        handler = null;
        controlledHandler = frameHandler;
        return pollEach(frameHandler, limit);
    }

    /**
     * Delivers at most {@code limit} frames in blocks of contiguous valid frames.
     *
     * @param frameHandler receives the blocks. If it throws, the poll rethrows after all its frames are delivered.
     * @param limit        messages, ≥ 1; one call takes at most 64.
     * @return the number of messages delivered or rejected.
     */
    public int blockPoll(final FrameBlockHandler frameHandler, final int limit) {
        blockHandler = frameHandler;
        begin(frameHandler, limit);
        if (assembler != null) {
            assemble();
            final int first = run.index;
            final int end = first + Math.min(run.count - first, limit);
            run.index = end;
            deliverBlocks(first, end);
            if (run.index == run.count) {
                rejectBroken();
            }
        } else if (isAhead()) {
            if (takeAhead()) {
                final int first = run.index;
                final int end = first + Math.min(run.count - first, limit);
                run.index = end;
                deliverBlocks(first, end);
                giveBack();
            }
        } else if (!image.isClosed() && run.contains(image.position() + STRIDE)) {
            final int first = run.indexOf(image.position() + STRIDE);
            final int end = first + Math.min(run.count - first, limit);
            deliverBlocks(first, end);
            advanceTo(image.position() + (long) (end - first) * STRIDE);
        } else if (image.blockPoll(onBlock, Math.min(BATCH_LIMIT, limit) * STRIDE) == 0) {
            image.poll(onMessage, 1); // takes a message above the limit of blockPoll, which would never take it
        }
        return end();
    }

    private int pollEach(final RejectHandler rejects, final int limit) {
        begin(rejects, limit);
        if (assembler != null) {
            assemble();
            if (pollRun()) {
                rejectBroken();
            }
        } else if (isAhead()) {
            boolean goesOn = true;
            while (goesOn && handledCount < limit && takeAhead()) {
                goesOn = pollRun();
                giveBack();
            }
        } else {
            image.controlledPoll(onFragment, limit);
        }
        return end();
    }

    /**
     * Passes available frames to the workers. Returns whether workers have frames, which must be delivered before
     * others.
     */
    private boolean isAhead() {
        if (ahead == null) {
            return false;
        }
        if (image.isClosed()) {
            ahead.close();
        } else if (!isJoining() && !(ahead.isEmpty() && isVerifiedInline())) {
            nextSequence = ahead.submit(nextSequence, isNumbered, onLink);
        }
        return !ahead.isEmpty();
    }

    /** Returns whether this thread has already verified the next frame. */
    private boolean isVerifiedInline() {
        return inlineRun.contains(image.position() + STRIDE);
    }

    /** Selects the oldest run of the workers for delivery, if it is verified. */
    private boolean takeAhead() {
        final FrameRun oldest = ahead.oldest();
        if (oldest == null) {
            return false;
        }
        if (run != oldest) {
            oldest.requireSuccess();
            run = oldest;
            countVerified();
            trackSequences();
        }
        return true;
    }

    /** Moves the stream position past the delivered frames. Frees the run if all its frames are delivered. */
    private void giveBack() {
        if (ahead.isEmpty()) { // the handler has closed the stream
            return;
        }
        advanceTo(run.position + (long) (run.index - 1) * STRIDE);
        if (run.isHandedOut()) {
            run = inlineRun;
            ahead.removeOldest();
        }
    }

    /** Consumes delivered frames of the current term. */
    private void advanceTo(final long position) {
        final long length = position - image.position();
        if (length > 0) {
            image.blockPoll(DISCARD, (int) length);
        }
    }

    /** Waits until no worker reads the terms. Nothing is delivered afterwards. */
    public void close() {
        isStopped = true;
        if (ahead != null) {
            ahead.close();
        }
        isEnded = true;
        if (!isPolling && Thread.currentThread().equals(poller)) {
            free();
        }
    }

    /** Frees the buffers after {@link #close}. No thread may be inside a poll. */
    public void free() {
        inlineRun.trim();
        if (ahead != null) {
            ahead.trim();
        }
        if (assembler != null) {
            DirectMemory.free(assembler.buffer());
        }
    }

    /** Delivers nothing more. Any thread. */
    public void stop() {
        isStopped = true;
    }

    /** Returns a key that stays the same if the publisher returns after an outage. Its session id alone can be reused. */
    public long publisherKey() {
        return (long) image.sessionId() << Integer.SIZE | Integer.toUnsignedLong(image.initialTermId());
    }

    /** Returns the sequence after the last valid frame, or {@link FrameVerifier#ANY_SEQUENCE}. */
    public long endSequence() {
        return isNumbered && !isJoining() ? nextSequence : verifiedEnd;
    }

    /** Continues a former image of the publisher. Frames that are missing between both count as one rejection. */
    public void resume(final long formerEnd) {
        verifiedEnd = formerEnd;
        isResuming = formerEnd != FrameVerifier.ANY_SEQUENCE;
    }

    private void begin(final RejectHandler rejects, final int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("limit=" + limit + ": must be ≥ 1");
        }
        rejectHandler = rejects;
        handledLimit = limit;
        handledCount = 0;
        poller = Thread.currentThread();
        isPolling = true;
    }

    private int end() {
        isPolling = false;
        if (isEnded) { // by the handler
            close();
        }
        if (failure != null) {
            final Throwable thrown = failure;
            failure = null;
            LangUtil.rethrowUnchecked(thrown);
        }
        return handledCount;
    }

    /**
     * Returns whether the image is closed. Frames that were not polled are lost.
     *
     * @return true after the end of the session.
     */
    public boolean isClosed() {
        return image.isClosed();
    }

    public int sessionId() {
        return image.sessionId();
    }

    public boolean isOf(final Image other) {
        return image == other;
    }

    /** Returns whether the staging batch has no complete frame or rejection to deliver. */
    public boolean isDrained() {
        return assembler == null || run.index == run.count && !assembler.hasBroken();
    }

    /** Records after a poll how far the data has reached the handler. The count is that of the frames or messages of the poll. */
    public void onDelivered(final int count) {
        if (isDrained()) {
            deliveredPosition.setRelease(image.position());
        } else { // each has at least one byte, so that other threads see the progress
            deliveredPosition.setRelease(Math.min(deliveredPosition.getPlain() + count, image.position() - 1));
        }
    }

    /** Returns a position up to which all data was delivered. It can be lower than that of the image. Any thread. */
    public long deliveredPosition() {
        return deliveredPosition.getAcquire();
    }

    /** Finds out whether the end of a closed image is missing. If so, {@link #abandon} reports it. */
    public boolean findHole(final PlaneClient client, final long knownEnd) {
        hasHole = image.position() < Math.max(knownEnd, client.announcedPosition(image));
        return hasHole;
    }

    /** Rejects an incomplete frame or a missing end after the image has closed. Returns the number of rejected messages. */
    public int abandon(final RejectHandler rejects) {
        final boolean hasPartial = assembler != null && assembler.hasPartial();
        if (isStopped || !(hasPartial || hasHole)) {
            return 0;
        }
        final RejectReason reason = hasPartial ? RejectReason.LENGTH : RejectReason.SEQUENCE;
        counters.rejected(reason);
        rejects.onRejected(hasPartial ? assembler.removePartial() : image.position(), reason);
        return 1;
    }

    private Action onFragment(final DirectBuffer buffer, final int offset, final int length, final Header header) {
        final UnsafeBuffer term = (UnsafeBuffer) buffer;
        final int headerOffset = offset - HEADER_LENGTH;
        final long position = header.position();
        if (isStopped) {
            return Action.ABORT;
        }
        try {
            if (!FrameRun.isFrame(term, headerOffset, length + HEADER_LENGTH)) {
                reject(position, RejectReason.LENGTH);
                return Action.CONTINUE;
            }
            if (!run.contains(position)) {
                verify(term, headerOffset, lookAhead(term, headerOffset), position);
            }
            return deliver(run.indexOf(position), position);
        } catch (final Throwable t) {
            failure = t;
            return Action.BREAK;
        }
    }

    private int lookAhead(final UnsafeBuffer term, final int headerOffset) {
        final int limit = Math.min(BATCH_LIMIT, handledLimit - handledCount);
        return 1 + FrameRun.countFrames(term, headerOffset + STRIDE, limit - 1);
    }

    private void verify(final UnsafeBuffer buffer, final int headerOffset, final int count, final long position) {
        run = inlineRun;
        if (run.verifier == null) {
            run.begin(buffer, headerOffset, count, position);
            run.good = -1L >>> -count;
            counters.unverified(mode, count);
            return;
        }
        final boolean isJoining = isJoining();
        run.begin(buffer, headerOffset, isJoining ? 1 : count, position);
        run.expect(nextSequence, onLink);
        run.execute();
        run.requireSuccess();
        if (isJoining) {
            nextSequence = run.good == 1 ? receipt.wrap(run.verifier.receipts()).sequence() + 1 : nextSequence;
        } else if (isNumbered) {
            nextSequence += run.count;
        }
        countVerified();
        trackSequences();
    }

    private void trackSequences() {
        if (run.good == 0) {
            return;
        }
        final int first = Long.numberOfTrailingZeros(run.good);
        final boolean hasGap = isResuming && receipt.wrap(receipts(first)).sequence() - first > verifiedEnd;
        isResuming = false;
        verifiedEnd = receipt.wrap(receipts(Long.SIZE - 1 - Long.numberOfLeadingZeros(run.good)))
                        .sequence()
                + 1;
        if (hasGap) {
            rejectLate(position(0), RejectReason.SEQUENCE);
            handledCount--; // it stands for no message of the stream
        }
    }

    private boolean isJoining() {
        return isNumbered && nextSequence == FrameVerifier.ANY_SEQUENCE;
    }

    private void countVerified() {
        long bytes = 0;
        for (long rest = run.good; rest != 0; rest &= rest - 1) {
            bytes += run.verifier.payloadLength(Long.numberOfTrailingZeros(rest));
        }
        counters.verified(run.count, Long.bitCount(run.good), bytes);
    }

    private Action deliver(final int index, final long position) {
        if ((run.good >>> index & 1) == 0) {
            reject(position, run.verifier.reason(index));
            return Action.CONTINUE;
        }
        handledCount++;
        frame.wrap(run.buffer, run.headerOffset + index * STRIDE);
        receipt.wrap(receipts(index));
        if (handler != null) {
            handler.onFrame(frame, receipt, position);
            return Action.CONTINUE;
        }
        final Action action = controlledHandler.onFrame(frame, receipt, position);
        if (action == Action.ABORT) {
            handledCount--;
        }
        return action;
    }

    private long receipts(final int index) {
        return run.verifier == null
                ? run.buffer.addressOffset()
                        + run.headerOffset
                        + (long) index * STRIDE
                        + HEADER_LENGTH
                        + SealedFrameLayout.RECEIPT_OFFSET
                : run.verifier.receipts() + (long) index * ReceiptLayout.LENGTH;
    }

    private void reject(final long position, final RejectReason reason) {
        if (isStopped) {
            return;
        }
        handledCount++;
        counters.rejected(reason);
        rejectHandler.onRejected(position, reason);
    }

    private void onBlock(
            final DirectBuffer buffer, final int offset, final int length, final int sessionId, final int termId) {
        splitBlock((UnsafeBuffer) buffer, offset, length, image.position());
    }

    private void onMessage(final DirectBuffer buffer, final int offset, final int length, final Header header) {
        final int alignedLength = aligned(HEADER_LENGTH + length);
        splitBlock((UnsafeBuffer) buffer, offset - HEADER_LENGTH, alignedLength, header.position() - alignedLength);
    }

    private void splitBlock(final UnsafeBuffer term, final int offset, final int length, final long position) {
        final long termPosition = position - offset;
        final int limit = offset + length;
        int first = offset;
        int next = offset;
        while (next < limit) {
            final int frameLength = FrameDescriptor.frameLength(term, next);
            final int alignedLength = aligned(frameLength);
            if (!FrameRun.isFrame(term, next, frameLength)) {
                verifyBlocks(term, first, next, termPosition);
                if (!FrameDescriptor.isPaddingFrame(term, next)) {
                    rejectLate(termPosition + next + alignedLength, RejectReason.LENGTH);
                }
                first = next + alignedLength;
            }
            next += alignedLength;
        }
        verifyBlocks(term, first, limit, termPosition);
    }

    private void verifyBlocks(final UnsafeBuffer term, final int first, final int limit, final long termPosition) {
        int offset = first;
        while (offset < limit) {
            verify(term, offset, (limit - offset) / STRIDE, termPosition + offset + STRIDE);
            deliverBlocks(0, run.count);
            offset += run.count * STRIDE;
        }
    }

    private void deliverBlocks(final int first, final int end) {
        int index = first;
        while (index < end && !isStopped) {
            final int goodCount = Math.min(end - index, Long.numberOfTrailingZeros(~(run.good >>> index)));
            if (goodCount == 0) {
                rejectLate(position(index), run.verifier.reason(index));
                index++;
            } else {
                handledCount += goodCount;
                block.wrap(
                        run.buffer,
                        run.headerOffset + index * STRIDE,
                        goodCount,
                        receipts(index),
                        run.verifier == null ? STRIDE : ReceiptLayout.LENGTH,
                        position(index + goodCount - 1));
                try {
                    blockHandler.onBlock(block);
                } catch (final Throwable t) {
                    fail(t);
                }
                index += goodCount;
            }
        }
    }

    private long position(final int index) {
        return assembler == null ? run.position + (long) index * STRIDE : assembler.position(index);
    }

    private void rejectLate(final long position, final RejectReason reason) {
        try {
            reject(position, reason);
        } catch (final Throwable t) {
            fail(t);
        }
    }

    /** Keeps the error. The poll delivers the remaining frames and throws at its end. */
    private void fail(final Throwable thrown) {
        if (failure == null) {
            failure = thrown;
        } else if (failure != thrown) {
            failure.addSuppressed(thrown);
        }
    }

    /** Delivers the run one by one. Returns false if the handler or the limit ends the delivery. */
    private boolean pollRun() {
        try {
            while (run.index < run.count
                    && handledCount < handledLimit
                    && !isStopped
                    && (assembler != null || !image.isClosed())) {
                final Action action = deliver(run.index, position(run.index++));
                if (action == Action.ABORT) {
                    run.index--;
                    return false;
                }
                if (action == Action.BREAK) {
                    return false;
                }
                if (action == Action.COMMIT && assembler == null) {
                    advanceTo(position(run.index - 1));
                }
            }
            return run.isHandedOut();
        } catch (final Throwable t) {
            failure = t;
            return false;
        }
    }

    /**
     * Reassembles and verifies up to one batch of frames, unless earlier ones are still undelivered.
     */
    private void assemble() {
        if (isEnded || !isDrained()) {
            return;
        }
        run.index = 0;
        run.count = assembler.assemble(image, isJoining() ? 1 : Math.min(FrameAssembler.LIMIT, handledLimit));
        if (run.count > 0) {
            verify(assembler.buffer(), 0, run.count, 0);
        }
    }

    private void rejectBroken() {
        while (assembler.hasBroken()) {
            rejectLate(assembler.removeBroken(), RejectReason.LENGTH);
        }
    }

    private static int aligned(final int length) {
        return BitUtil.align(length, FrameDescriptor.FRAME_ALIGNMENT);
    }
}
