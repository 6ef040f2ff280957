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

/** Passes the frames of a publication of messages to Aeron. It offers each frame without its zeroes, as one message of Aeron. */
abstract sealed class MessageOutlet implements FrameOutlet permits SharedOutlet, SingleOutlet {
    private static final long FLUSH_PAUSE_NS = 100_000;

    final int streamId;
    final PublicationCounters counters;
    final PlaneContext context;
    final PlaneClient client;
    final StreamTurns turns;
    final Aeron aeron;
    /** Closes the publication that uses this outlet. */
    volatile AutoCloseable owner;

    /** Of its stream id in the plane. */
    StreamCounters totals;

    private final ClosedStreams closedStreams;
    private final BooleanSupplier isConnected = this::hasReader;
    private final int[] payloadLengths = new int[MessageEncoder.BATCH_LIMIT];

    MessageOutlet(
            final LatticePlane plane, final String channel, final int streamId, final PublicationCounters counters) {
        this.streamId = streamId;
        this.counters = counters;
        closedStreams = plane.closedStreams;
        context = plane.context();
        aeron = plane.aeron;
        client = plane.client;
        turns = client.turnsOf(channel, streamId);
    }

    /** Does the work of {@link #append}, without counting. */
    abstract int send(long address, int count);

    /** Returns a number that changes while the subscribers take data. */
    abstract long progress();

    /** Returns the only Aeron publication, or throws an {@link IllegalArgumentException}. */
    abstract ExclusivePublication publication();

    abstract String channel();

    abstract int sessionId();

    abstract boolean isClosed();

    /** Calls {@link #closeStream} for each Aeron publication. */
    abstract void closeStreams();

    @Override
    public final int append(final long address, final int count) {
        final int sent = send(address, count);
        int messageCount = 0;
        for (int i = 0; i < sent; i++) {
            final long frame = address + (long) i * SealedFrameLayout.STRIDE;
            payloadLengths[i] = ShortFrames.length(frame) - SealedFrameLayout.FRAME_OFFSET;
            messageCount += MessageLayout.count(frame + SealedFrameLayout.FRAME_OFFSET);
        }
        if (sent > 0) {
            counters.sealed(sent, payloadLengths);
            totals.add(MessageTotals.MESSAGES, messageCount);
        }
        return sent;
    }

    static long offer(final ExclusivePublication publication, final UnsafeBuffer frame) {
        final long result = publication.offer(frame);
        return result == Publication.ADMIN_ACTION ? publication.offer(frame) : result;
    }

    boolean isConnected() {
        return client.test(isConnected);
    }

    /** Sends while messages are left, until the subscribers have left or take nothing for the timeout of a close. */
    void drain(final BooleanSupplier hasBacklog, final Runnable send) {
        AeronClients.withoutInterrupt(() -> {
            long progressNs = System.nanoTime();
            while (hasBacklog.getAsBoolean() && state() == 0) {
                final long before = progress();
                send.run();
                if (progress() != before) {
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
            closeStreams();
        } finally {
            client.run(counters::close);
        }
    }

    /** Closes an Aeron publication, and lets the plane watch its data. The position is that after its last frame, or 0. */
    final void closeStream(final ExclusivePublication publication, final long endPosition) {
        try {
            closedStreams.add(publication, endPosition);
        } finally {
            client.run(publication::close);
        }
    }

    IllegalStateException unsent() {
        return new IllegalStateException("streamId=" + streamId
                + ": closed with unsent messages. A subscriber has left or stopped reading, or a claim is still open");
    }

    private boolean hasReader() {
        final long state = state();
        return state != Publication.NOT_CONNECTED && state != Publication.CLOSED;
    }
}
