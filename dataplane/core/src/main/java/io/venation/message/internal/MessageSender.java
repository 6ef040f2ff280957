package io.venation.message.internal;

import io.venation.message.MessageClaim;
import io.venation.seal.ResultCode;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Queues the messages of any threads, and passes them to an outlet in sealed frames.
 *
 * <p>A frame never waits for more messages. Frames fill because messages queue up while the previous batch is sent. One thread at a
 * time sends:
 *
 * <ul>
 *   <li>The offering thread sends a lone message itself, which saves the hand-over to another thread. A message is lone if the stream
 *       has been idle for half as long as its last batch took. The offering thread also sends a short batch that has waited
 *       long enough. It also sends if the batch or the queue is full.
 *   <li>Otherwise the sender becomes <i>scheduled</i>, and an agent calls {@link #doWork} until the queue is empty.
 * </ul>
 *
 * <p>If the queue is empty and no other thread is sending, an offer packs its message directly, which saves a copy. A full queue shows that the
 * agent cannot keep up. The stream is then <i>saturated</i>: for as long as the offers fill each batch quickly, they send it themselves, so
 * that the queue stays empty.
 *
 * <p>No message is forgotten: an offer reads {@code isScheduled} after its claim, and {@link #doWork} looks for claims after it has
 * cleared that flag. The same order holds for {@code isClosed}.
 */
public final class MessageSender {
    /**
     * Contains the settings of a sender.
     *
     * @param maxLength    bytes of the longest message.
     * @param queueLength  bytes of the queue, a power of two.
     * @param sendsInOffer whether offering threads may call the outlet. Use false if the outlet can block.
     * @param nanoClock    tells lone messages from bursts.
     * @param epochClock   gives the frames their time.
     */
    public record Options(
            int maxLength, int queueLength, boolean sendsInOffer, NanoClock nanoClock, EpochClock epochClock) {}

    /** An open claim counts as abandoned after this time. */
    public static final long CLAIM_PATIENCE_NS = 10_000_000_000L;

    public static final String ABANDONED_CLAIM =
            "an open claim holds up all later messages. Commit or abort each claim, also after an exception";

    /** A batch can take very long if its thread is preempted. */
    private static final long BURST_LIMIT_NS = 20_000;

    /** Under full load, bytes arrive faster than this, so the batches still fill. */
    private static final long WAIT_NS_PER_BYTE = 2;
    /** A longer batch waits for the agent, so that offers under load read no clock. */
    private static final int WAITING_LIMIT = 8 * 1024;

    /** So many bytes are worth a thread of their own. */
    private static final int BACKLOG_LENGTH = 32 * 1024;

    /** The offers of a saturated stream fill a batch in this time. */
    private static final long FILLING_NS = 200_000;

    /** The agent sends a batch that it finds so often, because the clock of an application can stand still. */
    private static final int LOOK_LIMIT = 3;

    // results of packDirectly
    private static final long IS_BUSY = 0;
    private static final long IS_FULL = -1;

    private final MessageEncoder encoder;
    private final MessageQueue queue;
    private final FrameOutlet outlet;
    private final Options options;
    private final Runnable wakeAgent;
    private final Runnable onBacklog;
    private final MessageClaim.Owner claims = this::end;
    private final AtomicBoolean isSending = new AtomicBoolean();
    /**
     * Messages that have bypassed the queue. A ticket is this count plus a position in the queue. A claim can miss one concurrent
     * increment, which is less than the distance between positions.
     */
    private final AtomicLong directCount = new AtomicLong();

    private volatile long outletState;

    /** The position of an open claim at the head of the queue, or -1; and since when it is there. */
    private volatile long claimTicket = -1;

    private volatile long claimNs;

    /** Of the thread that calls {@link #takeOverdueClaim}. */
    private long reportedClaim = -1;

    private volatile boolean isStalled;
    private volatile boolean isSaturated;
    private volatile boolean isScheduled;
    private volatile boolean isClosed;
    private volatile Throwable failure;
    /** A message before this time belongs to a burst. */
    private volatile long burstEndNs;

    // of the agent: how often it has found the same value of burstEndNs
    private long lookedEndNs;
    private long lookCount;

    // guarded by isSending
    private boolean isStopped;
    private boolean hasFailed;
    private boolean hasEnded;
    private int sealedCount;
    private int sentCount;
    private long packedTicket;
    private int offeredBatchCount;
    /** Bytes of the batch before the last direct message. An offer reads it without the lock. A stale value only changes which thread sends. */
    private int earlierLength;

    /** Creates a sender. It runs {@code wakeAgent} on any thread after it has become {@linkplain #isScheduled scheduled}. */
    public MessageSender(
            final MessageEncoder encoder, final FrameOutlet outlet, final Options options, final Runnable wakeAgent) {
        this(encoder, outlet, options, wakeAgent, () -> {});
    }

    /** Creates a sender that also runs {@code onBacklog} for each message that follows a long batch. */
    MessageSender(
            final MessageEncoder encoder,
            final FrameOutlet outlet,
            final Options options,
            final Runnable wakeAgent,
            final Runnable onBacklog) {
        this.onBacklog = onBacklog;
        this.encoder = encoder;
        this.outlet = outlet;
        this.options = options;
        this.wakeAgent = wakeAgent;
        queue = new MessageQueue(options.queueLength(), encoder);
        burstEndNs = options.nanoClock().nanoTime();
    }

    /** Implements {@link io.venation.message.MessagePublisher#offer}. The position is ≥ 0, or {@link MessageLayout#NO_POSITION}. */
    public long offer(final DirectBuffer buffer, final int offset, final int length, final long position) {
        check(length, position);
        Objects.checkFromIndexSize(offset, length, buffer.capacity());
        if (length <= MessageLayout.WHOLE_LIMIT && (isSaturated || queue.isEmpty()) && outletState == 0) {
            long ticket = packDirectly(buffer, offset, length, position);
            if (ticket == IS_FULL && options.sendsInOffer() && doWork() > 0) {
                ticket = packDirectly(buffer, offset, length, position);
            }
            if (ticket > 0) {
                dispatch(earlierLength);
                return ticket;
            }
        }
        return enqueue(buffer, offset, length, position);
    }

    /** Offers the {@linkplain NoteLayout note} of a gap before the next message, with the results of {@link #offer}. */
    public long offerNote(final boolean isCertain, final String text) {
        final byte[] body = NoteLayout.body(isCertain, text);
        return enqueue(new UnsafeBuffer(body), 0, body.length, NoteLayout.AS_POSITION);
    }

    /** Offers an {@linkplain MessageEncoder#endRequest early end} of a journal's segment, with the results of {@link #offer}. */
    public long offerEnd(final byte[] request) {
        return enqueue(new UnsafeBuffer(request), 0, request.length, MessageEncoder.END_AS_POSITION);
    }

    /** Offers a frame that records the level of the encoder's blocks, with the results of {@link #offer}. */
    public long offerLevel() {
        return enqueue(new UnsafeBuffer(new byte[0]), 0, 0, MessageEncoder.LEVEL_AS_POSITION);
    }

    /**
     * Offers messages that readers get all or not at all, with the results of {@link #offer}. The encoder must write blocks.
     *
     * @param annotations precede the messages.
     * @param messages    1..{@link BlockLayout#COUNT_LIMIT}.
     * @param position    of the last one.
     */
    public long offerEntries(final BatchEntries annotations, final BatchEntries messages, final long position) {
        check(annotations.length() + messages.length(), position);
        Objects.checkIndex(messages.count() - 1, BlockLayout.COUNT_LIMIT);
        final int headLength = MessageEncoder.ENTRIES_OFFSET + annotations.length();
        final int length = headLength + messages.length();
        final int index = claim(length, MessageEncoder.ENTRIES_AS_POSITION);
        if (index < 0) {
            return index;
        }
        final long ticket = queue.ticket(index) + directCount.getAcquire();
        final UnsafeBuffer buffer = queue.buffer(index, length);
        final int offset = queue.offset(index, length);
        buffer.putLong(offset, position);
        buffer.putInt(offset + Long.BYTES, messages.count());
        buffer.putBytes(offset + MessageEncoder.ENTRIES_OFFSET, annotations.buffer(), 0, annotations.length());
        buffer.putBytes(offset + headLength, messages.buffer(), 0, messages.length());
        end(index, true);
        return ticket;
    }

    /** Returns a ticket, {@link #IS_BUSY} if another thread has the batch, or {@link #IS_FULL} if the batch must leave first. */
    private long packDirectly(final DirectBuffer buffer, final int offset, final int length, final long position) {
        if (!tryLock()) {
            return IS_BUSY;
        }
        try {
            if (isClosed || readState() != 0 || sentCount < sealedCount) {
                return IS_FULL;
            }
            if (isSaturated && !queue.isEmpty()) {
                queue.drain();
            }
            if (!queue.isEmpty()) {
                return encoder.isFull() ? IS_FULL : IS_BUSY;
            }
            earlierLength = encoder.length();
            if (!encoder.addQuickly(buffer, offset, length, position)) {
                return IS_FULL;
            }
            final long count = directCount.getPlain() + 1;
            directCount.setRelease(count);
            return queue.head() + count;
        } finally {
            isSending.setRelease(false);
        }
    }

    private long enqueue(final DirectBuffer buffer, final int offset, final int length, final long position) {
        final int index = claim(length, position);
        if (index < 0) {
            return index;
        }
        final long ticket = queue.ticket(index) + directCount.getAcquire();
        queue.buffer(index, length).putBytes(queue.offset(index, length), buffer, offset, length);
        end(index, true);
        return ticket;
    }

    /** Implements {@link io.venation.message.MessagePublisher#tryClaim}, with a position as in {@link #offer}. */
    public long tryClaim(final int length, final MessageClaim claim, final long position) {
        check(length, position);
        if (claim.isOpen()) {
            throw new IllegalStateException("the claim is open: commit or abort it first");
        }
        final int index = claim(length, position);
        if (index < 0) {
            return index;
        }
        claim.open(claims, index, queue.buffer(index, length), queue.offset(index, length), length);
        return queue.ticket(index) + directCount.getAcquire();
    }

    private void check(final int length, final long position) {
        if (length < 0 || length > options.maxLength()) {
            throw new IllegalArgumentException("length=" + length + ": must be 0.." + options.maxLength());
        }
        if (position < MessageLayout.NO_POSITION) {
            throw new IllegalArgumentException("position=" + position + ": must be ≥ 0");
        }
    }

    private int claim(final int length, final long position) {
        final long state = isClosed ? ResultCode.CLOSED : state();
        if (state < 0) {
            return (int) state;
        }
        int index = queue.claim(length, position);
        if (index < 0 && options.sendsInOffer()) {
            isSaturated = true;
            if (doWork() > 0) {
                index = queue.claim(length, position);
            }
        }
        if (index < 0) {
            return (int) (isClosed ? ResultCode.CLOSED : ResultCode.BACK_PRESSURED);
        }
        if (isClosed) {
            end(index, false);
            return (int) ResultCode.CLOSED;
        }
        return index;
    }

    /** Returns the state of the outlet. During a burst, that of the last batch is recent enough. */
    private long state() {
        // An outlet that can block holds the lock for long, and keeps its state on the heap.
        if (!options.sendsInOffer()) {
            return outlet.state();
        }
        if ((outletState != 0 || !isScheduled) && tryLock()) {
            try {
                return isStopped ? ResultCode.CLOSED : readState();
            } finally {
                isSending.setRelease(false);
            }
        }
        return outletState;
    }

    /** Asks the outlet. The caller has the lock, so that {@link #stop} can wait until no thread reads the outlet's memory. */
    private long readState() {
        final long state = outlet.state();
        if (state != outletState) {
            outletState = state;
        }
        return state;
    }

    private void end(final int index, final boolean isCommitted) {
        if (isCommitted) {
            queue.commit(index);
        } else {
            queue.abort(index);
        }
        dispatch(isScheduled ? queue.length() : 0);
    }

    /** Sends the batch if it has waited long enough for the bytes before the last message. Otherwise leaves it to the agent. */
    private void dispatch(final int length) {
        if (options.sendsInOffer()
                && length <= WAITING_LIMIT
                && options.nanoClock().nanoTime() - burstEndNs >= length * WAIT_NS_PER_BYTE
                && !(isScheduled && isStalled)
                && tryLock()) {
            offeredBatchCount++;
            sendAndUnlock();
        } else if (!isScheduled) {
            schedule();
        } else if (length > BACKLOG_LENGTH) {
            onBacklog.run();
        }
    }

    private void schedule() {
        isScheduled = true;
        wakeAgent.run();
    }

    /** Returns whether the sender needs calls of {@link #doWork}. Any thread. */
    public boolean isScheduled() {
        return isScheduled;
    }

    /** Returns whether the last attempt has sent nothing, because the outlet is full or a claim is open. Any thread. */
    boolean isStalled() {
        return isStalled;
    }

    /** Returns how many batches the offers have sent themselves. The value can be stale, and overflows. */
    int offeredBatchCount() {
        return offeredBatchCount;
    }

    /** Returns a number for the claim that has held up all later messages for a time, or -1. Any thread. */
    public long overdueClaim(final long patienceNs) {
        final long ticket = claimTicket;
        return ticket >= 0 && options.nanoClock().nanoTime() - claimNs >= patienceNs ? ticket : -1;
    }

    /** Returns true once for each overdue claim. */
    public boolean takeOverdueClaim(final long patienceNs) {
        final long claim = overdueClaim(patienceNs);
        if (claim < 0 || claim == reportedClaim) {
            return false;
        }
        reportedClaim = claim;
        return true;
    }

    /**
     * Sends one batch, unless another thread is sending. If the outlet throws, the sender stops. Any thread.
     *
     * @return the number of frames that the outlet has taken.
     */
    public int doWork() {
        return (isScheduled || !queue.isEmpty()) && tryLock() ? sendAndUnlock() : 0;
    }

    /**
     * Does the same as {@link #doWork}, for an agent with a thread of its own. It leaves a batch to the offers while one of them may still
     * send it. Otherwise the agent would keep a further core busy for as long as messages arrive.
     */
    int doAgentWork() {
        final boolean isShort = options.sendsInOffer() && earlierLength + queue.length() <= WAITING_LIMIT;
        if (isSaturated || isShort) {
            final long patienceNs = isSaturated ? FILLING_NS : WAITING_LIMIT * WAIT_NS_PER_BYTE;
            final long endNs = burstEndNs;
            lookCount = endNs == lookedEndNs ? lookCount + 1 : 1;
            lookedEndNs = endNs;
            if (isSending.get()
                    || (lookCount < LOOK_LIMIT && options.nanoClock().nanoTime() - endNs < patienceNs)) {
                return 0;
            }
            isSaturated = false;
        }
        return doWork();
    }

    boolean isSaturated() {
        return isSaturated;
    }

    private boolean tryLock() {
        return !isSending.get() && isSending.compareAndSet(false, true);
    }

    private void lock() {
        while (!tryLock()) {
            LockSupport.parkNanos(1);
        }
    }

    private int sendAndUnlock() {
        try {
            if (isStopped) {
                isScheduled = false;
                return 0;
            }
            final int count = send();
            if (isScheduled && isEmpty()) {
                isScheduled = false;
            }
            if (!isScheduled && !isEmpty()) {
                schedule();
            }
            return count;
        } catch (final RuntimeException | Error e) {
            fail(e);
            isStopped = true;
            hasFailed = true;
            throw e;
        } finally {
            isSending.setRelease(false);
        }
    }

    private int send() {
        final long startNs = options.nanoClock().nanoTime();
        if (sentCount == sealedCount) {
            packedTicket = queue.drain() + directCount.getPlain();
            sealedCount = encoder.seal(options.epochClock().time());
            sentCount = 0;
            earlierLength = 0;
        }
        final int count = sealedCount == 0 ? 0 : outlet.append(encoder.address(sentCount), sealedCount - sentCount);
        sentCount += count;
        readState();
        isStalled = count == 0 && !isEmpty();
        final boolean awaitsClaim = isStalled && sealedCount == 0;
        if (awaitsClaim != (claimTicket >= 0) || (awaitsClaim && claimTicket != packedTicket)) {
            claimNs = startNs;
            claimTicket = awaitsClaim ? packedTicket : -1;
        }
        if (sentCount == sealedCount) {
            outlet.onSent(packedTicket);
        }
        final long endNs = options.nanoClock().nanoTime();
        burstEndNs = endNs + Math.min(BURST_LIMIT_NS, (endNs - startNs) / 2);
        return count;
    }

    private boolean isEmpty() {
        return sentCount == sealedCount && encoder.isEmpty() && queue.isEmpty();
    }

    /** Once a closed sender has been empty, only offers that it refuses can appear in the queue. */
    private boolean isComplete() {
        final boolean wasClosed = isClosed;
        final boolean isComplete = hasEnded || isEmpty();
        hasEnded = wasClosed && isComplete;
        return isComplete;
    }

    /** Refuses further messages. The accepted ones are still sent. Any thread. */
    public void closeInput() {
        isClosed = true;
    }

    /** Refuses further messages because of an unexpected error. Any thread. Allocates nothing. */
    public void fail(final Throwable error) {
        if (failure == null) {
            failure = error;
        }
        isClosed = true;
    }

    /** Returns the error that has closed the sender, or null. It is set before an offer is refused. Any thread. */
    public Throwable failure() {
        return failure;
    }

    /** Returns whether the sender refuses all messages, after {@link #closeInput}, {@link #stop} or an error. Any thread. */
    public boolean isClosed() {
        return isClosed;
    }

    /** Returns whether {@link #doWork} still has to send messages or open claims. Any thread. */
    public boolean hasBacklog() {
        lock();
        try {
            return !isStopped && !isComplete();
        } finally {
            isSending.setRelease(false);
        }
    }

    /**
     * Closes the input, waits for a thread that is sending, and frees the memory. The outlet is not called afterwards. Any thread.
     *
     * @return whether the outlet has taken all accepted messages.
     */
    public boolean stop() {
        closeInput();
        lock();
        try {
            isStopped = true;
            queue.close();
            encoder.close();
            return !hasFailed && isComplete();
        } finally {
            isSending.setRelease(false);
        }
    }
}
