package io.venation.aeron;

import io.aeron.Publication;
import io.venation.aeron.internal.stream.StreamCalls;
import io.venation.message.MessageClaim;
import io.venation.message.MessagePublisher;
import io.venation.message.internal.ExclusiveSender;
import io.venation.message.internal.MessageEncoder;
import io.venation.message.internal.StreamEnd;
import io.venation.seal.internal.FrameSealer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.SystemEpochClock;

/**
 * Sends the messages of one thread, faster than a {@link MessagePublication}. It takes no lock and wakes no thread. So a message leaves only
 * when 16 frames are full, or when the caller ends its burst with {@link #flush()}. Any {@link MessageSubscription} reads it.
 *
 * <p>The results are those of {@link MessagePublication}. Only one claim can be open, and no other message is accepted meanwhile.
 *
 * <p>One thread at a time: a call that meets one of another thread throws an {@link IllegalStateException}, and sends nothing. Any thread may
 * close it. Allocates nothing for a message.
 */
public final class ExclusiveMessagePublication implements MessagePublisher, AutoCloseable {
    private final MessageOutlet outlet;
    private final ExclusiveSender sender;
    private final StreamCalls calls;
    private final AtomicBoolean isInCall = new AtomicBoolean();
    private final MessageClaim.Owner claims = this::end;
    private volatile boolean isClosing;

    ExclusiveMessagePublication(final MessageOutlet outlet, final FrameSealer sealer) {
        this.outlet = outlet;
        sender = new ExclusiveSender(
                new MessageEncoder(sealer, StreamEnd.empty(outlet.context.firstSequence())),
                outlet,
                maxMessageLength(),
                SystemEpochClock.INSTANCE);
        calls = new StreamCalls(outlet.client, this::release);
    }

    /** Returns false after the close. */
    private boolean enter() {
        if (tryEnter()) {
            return true;
        }
        if (isClosing) {
            return false;
        }
        throw new IllegalStateException(
                "two threads use an exclusive publication at the same time. Give each its own, or use addMessagePublication");
    }

    /** Costs one atomic exchange, and the end of the call none. No call blocks, so other threads can wait for it. */
    private boolean tryEnter() {
        if (isInCall.getAndSet(true)) {
            return false;
        }
        if (isClosing) {
            isInCall.setRelease(false);
            return false;
        }
        return true;
    }

    @Override
    public long offer(final DirectBuffer buffer, final int offset, final int length) {
        if (!enter()) {
            return Publication.CLOSED;
        }
        try {
            return sender.offer(buffer, offset, length);
        } finally {
            isInCall.setRelease(false);
        }
    }

    @Override
    public long tryClaim(final int length, final MessageClaim claim) {
        if (!enter()) {
            return Publication.CLOSED;
        }
        try {
            return sender.tryClaim(length, claim, claims);
        } finally {
            isInCall.setRelease(false);
        }
    }

    private void end(final int length, final boolean isCommitted) {
        while (!tryEnter()) { // the claim is accepted, so only the other thread gets an error
            if (isClosing) {
                return; // close() has reported the open claim
            }
            LockSupport.parkNanos(1);
        }
        try {
            sender.end(length, isCommitted);
        } finally {
            isInCall.setRelease(false);
        }
    }

    /**
     * Sends the accepted messages. Call this method after each burst, or in each duty cycle. It is cheap if none waits.
     *
     * @return 0 if all have left. Otherwise a negative code, as for an offer: the messages stay accepted, so flush again later.
     * @throws IllegalStateException if a claim is open.
     */
    public long flush() {
        if (!enter()) {
            return Publication.CLOSED;
        }
        try {
            if (sender.flush()) {
                return 0;
            }
            final long state = outlet.state();
            return state < 0 ? state : Publication.BACK_PRESSURED;
        } finally {
            isInCall.setRelease(false);
        }
    }

    @Override
    public int maxMessageLength() {
        return outlet.context.messageLimits().maxLength();
    }

    /** Returns whether a subscriber is connected. */
    public boolean isConnected() {
        return outlet.isConnected();
    }

    /** Returns true after {@link #close()}, or if Aeron has closed the stream. */
    public boolean isClosed() {
        return isClosing || outlet.isClosed();
    }

    /** Returns the caller's URI with the parameters that the profile has added. */
    public String channel() {
        return outlet.channel();
    }

    /** Returns Aeron's stream id. */
    public int streamId() {
        return outlet.streamId;
    }

    /** Returns the id of this publication's Aeron session, which handlers find in the header. */
    public int sessionId() {
        return outlet.sessionId();
    }

    /** Returns the live counters of the frames. */
    public PublicationCounters counters() {
        return outlet.counters;
    }

    /**
     * Sends the accepted messages, and closes the stream. Closing twice has no effect. It waits for the call of another thread.
     *
     * @throws IllegalStateException if messages stay unsent, as in {@link MessagePublication#close()}. The stream is closed in this case too.
     */
    @Override
    public void close() {
        isClosing = true;
        while (isInCall.get()) {
            LockSupport.parkNanos(1);
        }
        calls.close();
    }

    private void release() {
        final boolean isComplete;
        try {
            outlet.drain(() -> !sender.isEmpty() && !sender.hasClaim(), sender::flush);
        } finally {
            isComplete = sender.isEmpty() && !sender.hasClaim();
            sender.close();
            outlet.close();
        }
        if (!isComplete) {
            throw outlet.unsent();
        }
    }
}
