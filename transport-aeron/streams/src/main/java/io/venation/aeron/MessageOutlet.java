package io.venation.aeron;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.venation.aeron.internal.AeronClients;
import io.venation.aeron.internal.stream.MessageTotals;
import io.venation.aeron.internal.stream.PlaneClient;
import io.venation.aeron.internal.stream.StreamCounters;
import io.venation.aeron.internal.stream.StreamTurns;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.message.internal.FrameOutlet;
import io.venation.message.internal.MessageEncoder;
import io.venation.message.internal.MessageLayout;
import io.venation.seal.internal.ShortFrames;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.UnsafeBuffer;

/** Contains the Aeron stream of a publication of messages. It offers each frame without its zeroes, as one message of Aeron. */
final class MessageOutlet implements FrameOutlet {
    private static final long FLUSH_PAUSE_NS = 100_000;

    final ExclusivePublication publication;
    final PublicationCounters counters;
    final PlaneContext context;
    final PlaneClient client;
    /** Closes the publication that uses this outlet. */
    volatile AutoCloseable owner;

    private final StreamCounters totals;
    private final StreamTurns turns;
    private final Aeron aeron;
    private final ClosedStreams closedStreams;
    private final BooleanSupplier isConnected;
    private final UnsafeBuffer frame = new UnsafeBuffer(0, 0);
    private final int[] payloadLengths = new int[MessageEncoder.BATCH_LIMIT];
    private volatile boolean isAtEnd;
    /** After the last frame, or 0. */
    private long endPosition;

    MessageOutlet(
            final ExclusivePublication publication,
            final PublicationCounters counters,
            final MessageTotals totals,
            final PlaneContext context,
            final Aeron aeron,
            final PlaneClient client,
            final ClosedStreams closedStreams) {
        this.closedStreams = closedStreams;
        this.publication = publication;
        this.counters = counters;
        this.totals = totals.of(publication);
        this.context = context;
        this.aeron = aeron;
        this.client = client;
        turns = client.turnsOf(publication.channel(), publication.streamId());
        isConnected = publication::isConnected;
    }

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
            turns.onOffer();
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
        if (result >= 0) {
            endPosition = result;
        } else if (result == Publication.BACK_PRESSURED) {
            counters.backPressure();
            turns.onBackPressure();
        } else if (result == Publication.MAX_POSITION_EXCEEDED) {
            isAtEnd = true;
        }
        return result >= 0;
    }

    boolean isConnected() {
        return client.test(isConnected);
    }

    /** Sends while messages are left, until the subscribers have left or take nothing for the timeout of a close. */
    void drain(final BooleanSupplier hasBacklog, final Runnable send) {
        AeronClients.withoutInterrupt(() -> {
            long progressNs = System.nanoTime();
            while (hasBacklog.getAsBoolean() && state() == 0) {
                final long before = publication.position();
                send.run();
                if (publication.position() != before) {
                    progressNs = System.nanoTime();
                } else if (System.nanoTime() - progressNs >= context.closeTimeoutNs()) {
                    return;
                } else if (!context.usesInvoker() || AeronClients.invoke(aeron) == 0) {
                    LockSupport.parkNanos(FLUSH_PAUSE_NS);
                }
            }
        });
    }

    void close() {
        try {
            closedStreams.add(publication, endPosition);
        } finally {
            client.run(() -> {
                publication.close();
                counters.close();
            });
        }
    }

    IllegalStateException unsent() {
        return new IllegalStateException("streamId=" + publication.streamId()
                + ": closed with unsent messages. A subscriber has left or stopped reading, or a claim is still open");
    }
}
