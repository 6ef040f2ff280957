package io.venation.message.internal;

import io.venation.internal.Loops;
import io.venation.internal.WakingThread;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToIntFunction;
import org.agrona.ErrorHandler;

/**
 * Runs {@link MessageSender#doWork} for the senders that are scheduled. It uses no processor time while they are idle.
 *
 * <p>Right after work, the thread takes a few of the system's shortest sleeps, and is not woken. If each message of a burst woke it,
 * it could take the core of the offering thread for each message, and frames would not fill. After a single batch it takes only
 * one, because the next stages of a lone message need the processor.
 *
 * <p>If the next stage has a thread, that one can {@linkplain #standIn stand in} at low rates, which saves the hand-over between the two.
 */
public final class SendingThread implements AutoCloseable {
    private static final int NAP_COUNT = 8;
    /** While the offers send their own batches, each nap only takes a core from them. */
    private static final long STEADY_NAP_NS = 200_000;

    /** A batch with more frames shows a rate that needs this thread beside a stand-in. */
    private static final int LONE_FRAMES = 3;

    private static final long RETRY_NS = 1_000_000;

    private final WakingThread thread;
    private final ErrorHandler errorHandler;
    private final boolean isInvoked;
    private volatile MessageSender[] senders = {};
    private long claimPatienceNs = Long.MAX_VALUE;
    private volatile boolean needsWaking;
    /** Null unless another thread stands in. */
    private volatile Runnable wakeStandIn;

    private int seenBatchCount;

    /**
     * Prepares a daemon thread, which starts with the first sender. The handler gets the errors of outlets. If {@code isInvoked} is
     * true, the thread never starts, and the owner calls {@link #doWork} instead.
     */
    public SendingThread(final String name, final ErrorHandler errorHandler, final boolean isInvoked) {
        this(name, errorHandler, isInvoked, false);
    }

    /** Prepares a thread that can be {@linkplain WakingThread shared}. */
    public SendingThread(
            final String name, final ErrorHandler errorHandler, final boolean isInvoked, final boolean isShared) {
        this.errorHandler = errorHandler;
        this.isInvoked = isInvoked;
        thread = new WakingThread(name, Loops.lasting(this::run), isShared);
    }

    /** Creates a sender that this thread serves. */
    public synchronized MessageSender add(
            final MessageEncoder encoder, final FrameOutlet outlet, final MessageSender.Options options) {
        final MessageSender sender = new MessageSender(encoder, outlet, options, this::onScheduled, this::wake);
        final MessageSender[] more = Arrays.copyOf(senders, senders.length + 1);
        more[more.length - 1] = sender;
        senders = more;
        if (!isInvoked) {
            thread.start();
        }
        return sender;
    }

    /** Stops serving a sender. */
    public synchronized void remove(final MessageSender sender) {
        senders = Arrays.stream(senders).filter(other -> !other.equals(sender)).toArray(MessageSender[]::new);
    }

    /** Lets this thread sleep until there is a backlog. New messages wake another thread instead, which must call {@link #standIn}. */
    public void delegate(final Runnable wakeOther) {
        wakeStandIn = wakeOther;
    }

    /** Sends one batch of each sender in the calling thread, if this one sleeps. Wakes this one if that is not enough. */
    public void standIn() {
        if (wakeStandIn != null && needsWaking && hasRunnable()) {
            final int work = doWork();
            if (work == 0 || work > LONE_FRAMES) {
                wake();
            } else if (hasRunnable()) {
                onScheduled();
            }
        }
    }

    private boolean hasRunnable() {
        for (final MessageSender sender : senders) {
            if (sender.isScheduled() && !sender.isStalled()) {
                return true;
            }
        }
        return false;
    }

    private void onScheduled() {
        final Runnable other = wakeStandIn;
        if (other == null) {
            wake();
        } else if (needsWaking) {
            other.run();
        }
    }

    private void wake() {
        if (needsWaking) {
            needsWaking = false;
            thread.wake();
        }
    }

    private void run() {
        int napsLeft = 0;
        boolean hasWorked = false;
        while (!thread.isClosed()) {
            final int work = serve(MessageSender::doAgentWork);
            if (work > 0 && work <= LONE_FRAMES && wakeStandIn != null) {
                napsLeft = 0;
            } else if (work > 0) {
                napsLeft = hasWorked ? NAP_COUNT : 1;
                hasWorked = true;
            } else if (napsLeft > 0) {
                napsLeft--;
                nap();
            } else if (sleep()) {
                hasWorked = false;
            } else {
                napsLeft = NAP_COUNT;
            }
        }
    }

    /** One batch can be the start of a burst, whose rest needs this thread soon. */
    private void nap() {
        int count = 0;
        boolean isSteady = false;
        for (final MessageSender sender : senders) {
            count += sender.offeredBatchCount();
            isSteady |= sender.isSaturated() && sender.isScheduled();
        }
        isSteady |= count - seenBatchCount > 1;
        seenBatchCount = count;
        LockSupport.parkNanos(isSteady ? STEADY_NAP_NS : 1);
    }

    /** Sends one batch of each scheduled sender, and returns the number of frames. Any thread. */
    public int doWork() {
        return serve(MessageSender::doWork);
    }

    private int serve(final ToIntFunction<MessageSender> send) {
        int work = 0;
        for (final MessageSender sender : senders) {
            try {
                if (sender.isScheduled()) {
                    work += send.applyAsInt(sender);
                    if (sender.takeOverdueClaim(claimPatienceNs)) {
                        throw new IllegalStateException(MessageSender.ABANDONED_CLAIM);
                    }
                }
            } catch (final Throwable t) {
                errorHandler.onError(t);
            }
        }
        return work;
    }

    /** Reports each claim that stays open for a time to the error handler. Call this before the first sender. */
    public void reportClaims(final long patienceNs) {
        claimPatienceNs = patienceNs;
    }

    /** Returns false at once if a sender can make progress. */
    private boolean sleep() {
        needsWaking = true; // the loop finds a sender that has missed this
        try {
            boolean mustRetry = false;
            for (final MessageSender sender : senders) {
                if (sender.isScheduled()) {
                    if (!sender.isStalled()) {
                        return false;
                    }
                    mustRetry = true;
                }
            }
            if (mustRetry) {
                LockSupport.parkNanos(RETRY_NS);
            } else if (!thread.isClosed()) {
                LockSupport.park();
            }
            return true;
        } finally {
            needsWaking = false;
        }
    }

    /** Ends the thread, and waits for it even if the caller is interrupted. Messages that are still queued stay in their senders. */
    @Override
    public void close() {
        thread.close();
    }
}
