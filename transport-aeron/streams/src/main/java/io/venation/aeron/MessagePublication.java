package io.venation.aeron;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.venation.aeron.internal.AeronClients;
import io.venation.aeron.internal.stream.ChannelPolicy;
import io.venation.aeron.internal.stream.MessageTotals;
import io.venation.aeron.internal.stream.PlaneClient;
import io.venation.aeron.internal.stream.StreamCounters;
import io.venation.frame.SealedFrameLayout;
import io.venation.message.MessageClaim;
import io.venation.message.MessagePublisher;
import io.venation.message.internal.FrameOutlet;
import io.venation.message.internal.MessageEncoder;
import io.venation.message.internal.MessageLayout;
import io.venation.message.internal.MessageSender;
import io.venation.message.internal.SendingThread;
import io.venation.message.internal.StreamEnd;
import io.venation.seal.FrameSealer;
import io.venation.seal.internal.ShortFrames;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;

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
    private static final long FLUSH_PAUSE_NS = 100_000;

    private final ExclusivePublication publication;
    private final PublicationCounters counters;
    private final StreamCounters totals;
    private final PlaneContext context;
    private final SendingThread thread;
    private final Aeron aeron;
    private final PlaneClient client;
    private final Outlet outlet = new Outlet();
    private final MessageSender sender;
    private final BooleanSupplier isConnected;
    private volatile long closedPosition;
    private boolean isReleased;

    MessagePublication(
            final ExclusivePublication publication,
            final FrameSealer sealer,
            final PublicationCounters counters,
            final MessageTotals totals,
            final PlaneContext context,
            final SendingThread thread,
            final Aeron aeron,
            final PlaneClient client) {
        this.client = client;
        this.aeron = aeron;
        this.publication = publication;
        isConnected = publication::isConnected;
        this.counters = counters;
        this.totals = totals.of(publication);
        this.context = context;
        this.thread = thread;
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
        client.run(() ->
                publication.addDestination(new ChannelPolicy(context.isOpen()).destination(channel(), destination)));
    }

    /**
     * Removes a destination.
     *
     * @param destination as it was added.
     */
    public void removeDestination(final String destination) {
        client.run(() -> publication.removeDestination(destination));
    }

    /** Returns whether a subscriber is connected. */
    public boolean isConnected() {
        return client.test(isConnected);
    }

    /** Returns true after {@link #close()}, or if Aeron has closed the stream. */
    public boolean isClosed() {
        return publication.isClosed();
    }

    /** Returns the caller's URI with the parameters that the profile has added. */
    public String channel() {
        return publication.channel();
    }

    /** Returns Aeron's stream id. */
    public int streamId() {
        return publication.streamId();
    }

    /** Returns the id of this publication's Aeron session, which handlers find in the header. */
    public int sessionId() {
        return publication.sessionId();
    }

    /** Returns the live counters of the frames. */
    public PublicationCounters counters() {
        return counters;
    }

    ExclusivePublication aeronPublication() {
        return publication;
    }

    /** Returns the stream position that the readers must reach after {@link #close}; 0 if there were no readers. */
    long closedPosition() {
        return closedPosition;
    }

    /**
     * Sends the accepted messages, and closes the stream. Closing twice has no effect. With {@link PlaneContext#usesInvoker()}, call
     * this method on the thread of the duty cycle.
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
            AeronClients.withoutInterrupt(this::flush);
        } finally {
            isComplete = sender.stop();
            closedPosition = isConnected() ? publication.position() : 0;
            client.run(() -> {
                publication.close();
                counters.close();
            });
        }
        if (!isComplete) {
            throw new IllegalStateException(
                    "streamId=" + streamId() + ": closed with unsent messages. A subscriber has left or"
                            + " stopped reading, or a claim is still open");
        }
    }

    private void flush() {
        long progressNs = System.nanoTime();
        while (sender.hasBacklog() && outlet.state() == 0) {
            if (sender.doWork() > 0) {
                progressNs = System.nanoTime();
            } else if (System.nanoTime() - progressNs >= context.closeTimeoutNs()) {
                return;
            } else if (!context.usesInvoker() || AeronClients.invoke(aeron) == 0) {
                LockSupport.parkNanos(FLUSH_PAUSE_NS);
            }
        }
    }

    /** Offers each frame without its zeroes, as one message of Aeron. */
    private final class Outlet implements FrameOutlet {
        private final UnsafeBuffer frame = new UnsafeBuffer(0, 0);
        private final int[] payloadLengths = new int[MessageEncoder.BATCH_LIMIT];
        private volatile boolean isAtEnd;

        @Override
        public long state() {
            if (publication.isConnected()) {
                return isAtEnd ? Publication.MAX_POSITION_EXCEEDED : 0;
            }
            return publication.isClosed() ? Publication.CLOSED : Publication.NOT_CONNECTED;
        }

        @Override
        public int append(final long address, final int count) {
            int sent = 0;
            int messageCount = 0;
            while (sent < count && send(address + (long) sent * SealedFrameLayout.STRIDE)) {
                payloadLengths[sent++] = frame.capacity() - SealedFrameLayout.FRAME_OFFSET;
                messageCount += MessageLayout.count(frame.addressOffset() + SealedFrameLayout.FRAME_OFFSET);
            }
            if (sent > 0) {
                counters.sealed(sent, payloadLengths);
                totals.add(MessageTotals.MESSAGES, messageCount);
            }
            return sent;
        }

        private boolean send(final long address) {
            frame.wrap(address, ShortFrames.length(address));
            long result = publication.offer(frame);
            if (result == Publication.ADMIN_ACTION) {
                result = publication.offer(frame);
            }
            if (result == Publication.BACK_PRESSURED) {
                counters.backPressure();
            } else if (result == Publication.MAX_POSITION_EXCEEDED) {
                isAtEnd = true;
            }
            return result >= 0;
        }
    }
}
