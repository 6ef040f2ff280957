package io.venation.aeron;

import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.venation.aeron.internal.stream.ChannelPolicy;
import io.venation.aeron.internal.stream.PlaneClient;
import io.venation.message.MessageClaim;
import io.venation.message.MessagePublisher;
import io.venation.message.internal.MessageEncoder;
import io.venation.message.internal.MessageLayout;
import io.venation.message.internal.MessageSender;
import io.venation.message.internal.SendingThread;
import io.venation.message.internal.StreamEnd;
import io.venation.seal.internal.FrameSealer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.SystemEpochClock;

/**
 * Sends messages on a stream, packed into sealed frames. The offering thread sends a lone message itself. A thread of the plane sends
 * the rest of a burst, or {@link LatticePlane#doWork()} does.
 *
 * <p>The negative results are those of Aeron: {@link Publication#NOT_CONNECTED} (no subscriber: try again until a deadline of your own),
 * {@link Publication#BACK_PRESSURED} (idle, then try again), {@link Publication#CLOSED} (stop) and {@link
 * Publication#MAX_POSITION_EXCEEDED} (close, and continue with a new publication).
 *
 * <p>Any threads. Allocates nothing for a message.
 */
public final class MessagePublication implements MessagePublisher, AutoCloseable {
    private static final int QUEUE_LENGTH = 1 << 19;

    private final MessageOutlet outlet;
    private final PlaneContext context;
    private final SendingThread thread;
    private final PlaneClient client;
    private final MessageSender sender;
    private boolean isReleased;

    MessagePublication(final MessageOutlet outlet, final FrameSealer sealer, final SendingThread thread) {
        this.outlet = outlet;
        this.thread = thread;
        context = outlet.context;
        client = outlet.client;
        sender = thread.add(
                new MessageEncoder(sealer, StreamEnd.empty(context.firstSequence())),
                outlet,
                new MessageSender.Options(
                        maxMessageLength(), QUEUE_LENGTH, true, context.nanoClock(), SystemEpochClock.INSTANCE));
    }

    @Override
    public long offer(final DirectBuffer buffer, final int offset, final int length) {
        return sender.offer(buffer, offset, length, MessageLayout.NO_POSITION);
    }

    @Override
    public long tryClaim(final int length, final MessageClaim claim) {
        return sender.tryClaim(length, claim, MessageLayout.NO_POSITION);
    }

    @Override
    public int maxMessageLength() {
        return context.messageLimits().maxLength();
    }

    /**
     * Sends queued messages on the calling thread. This is optional: a call after a burst saves the hand-over to the plane's thread.
     *
     * @return the number of frames sent, at most 16.
     */
    public int doWork() {
        return sender.doWork();
    }

    /**
     * Adds an address to send to, on a channel with {@code control-mode=manual}. Such a channel is not encrypted.
     *
     * @param destination an Aeron URI with an endpoint.
     * @throws IllegalArgumentException if the channel has another mode, or if the address is outside loopback and {@link
     *     PlaneContext#isOpen()} is false.
     */
    public void addDestination(final String destination) {
        client.run(() -> outlet.publication()
                .addDestination(new ChannelPolicy(context.isOpen()).destination(channel(), destination)));
    }

    /**
     * Removes a destination.
     *
     * @param destination as it was added.
     */
    public void removeDestination(final String destination) {
        client.run(() -> outlet.publication().removeDestination(destination));
    }

    /** Returns whether a subscriber is connected. */
    public boolean isConnected() {
        return outlet.isConnected();
    }

    /** Returns true after {@link #close()}, after a {@link #failure()}, or if Aeron has closed the stream. */
    public boolean isClosed() {
        return outlet.isClosed() || sender.failure() != null;
    }

    /** Returns the unexpected error because of which offers return {@link Publication#CLOSED}, or null. */
    public Throwable failure() {
        return sender.failure();
    }

    /** Returns the caller's URI with the parameters that the profile has added. */
    public String channel() {
        return outlet.channel();
    }

    /** Returns Aeron's stream id. */
    public int streamId() {
        return outlet.streamId;
    }

    /** Returns the id of this publication's Aeron session, which handlers find in the header; 0 if each receiver has its own. */
    public int sessionId() {
        return outlet.sessionId();
    }

    /** Returns the live counters of the frames. */
    public PublicationCounters counters() {
        return outlet.counters;
    }

    ExclusivePublication aeronPublication() {
        return outlet.publication();
    }

    /**
     * Sends the accepted messages, and closes the stream. Closing twice has no effect. With {@link PlaneContext#usesInvoker()}, call
     * this method on the thread of the duty cycle. It does not wait until they are read. If they may not have arrived, {@link
     * PlaneContext#errorHandler()} learns of it later, at the latest in {@link LatticePlane#close()}.
     *
     * @throws IllegalStateException if messages stay unsent, because all subscribers have left, or nothing could be sent for {@link
     *     PlaneContext#closeTimeoutNs()}. The stream is closed in this case too.
     */
    @Override
    public synchronized void close() {
        if (isReleased) {
            return;
        }
        isReleased = true;
        final boolean isComplete;
        try {
            sender.closeInput();
            thread.remove(sender);
            outlet.drain(sender::hasBacklog, sender::doWork);
        } finally {
            isComplete = sender.stop();
            outlet.close();
        }
        if (!isComplete) {
            throw outlet.unsent();
        }
    }
}
