package io.venation.bench.internal.message;

import io.venation.aeron.FrameHandler;
import io.venation.aeron.FramePublication;
import io.venation.aeron.FrameSubscription;
import io.venation.aeron.FrameView;
import io.venation.aeron.LatticePlane;
import io.venation.aeron.MessagePublication;
import io.venation.aeron.MessageSubscription;
import io.venation.bench.internal.measure.Check;
import io.venation.bench.internal.stream.AeronWays;
import io.venation.bench.internal.stream.LoneFrames;
import io.venation.bench.internal.stream.PingPong;
import io.venation.bench.internal.stream.ThreadPair;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.message.MessageHandler;
import io.venation.receipt.ReceiptFlyweight;
import io.venation.seal.RejectReason;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.function.LongConsumer;
import org.HdrHistogram.Histogram;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Measures round trips for {@link RoundTrip}. A request is a duration, and the answer has the 50th and 99th percentile, all in ns.
 * The variant with frames must also run on the jars of another build.
 */
final class RoundTripProcess {
    static final String MESSAGE = "message";
    static final String FRAME = "frame";

    private RoundTripProcess() {}

    public static void main(final String[] args) throws IOException, InterruptedException, ExecutionException {
        try (LatticePlane plane = LatticePlane.launch();
                PingPong.Ends ends = args[0].equals(MESSAGE)
                        ? new PingPong.Ends(new Messages(plane, 1, 2), new Messages(plane, 2, 1))
                        : new PingPong.Ends(new Frames(plane, 1, 2), new Frames(plane, 2, 1));
                ThreadPair threads = new ThreadPair()) {
            threads.pin();
            Requests.serve(request -> {
                final Histogram times = PingPong.backToBack(threads, ends, Long.parseLong(request));
                return times.getValueAtPercentile(50) + " " + times.getValueAtPercentile(99);
            });
        }
    }

    /** Uses the time stamp as the number of a message. */
    private abstract static class End implements LoneFrames {
        final Payload payload = new Payload(Payload.TYPICAL_LENGTH);
        private LongConsumer onStamp;
        private long lastStamp = System.nanoTime();

        abstract int pollOne();

        @Override
        public final int poll(final LongConsumer onStamp) {
            this.onStamp = onStamp;
            return pollOne();
        }

        final void receive(final DirectBuffer buffer, final int offset, final int length) {
            final long stamp = buffer.getLong(offset);
            payload.check(stamp, buffer, offset, length);
            Check.that(stamp - lastStamp > 0, "a message has arrived twice");
            lastStamp = stamp;
            onStamp.accept(stamp);
        }
    }

    private static final class Messages extends End {
        private final MessagePublication publication;
        private final MessageSubscription subscription;
        private final MessageHandler handler = (buffer, offset, length, _) -> receive(buffer, offset, length);

        Messages(final LatticePlane plane, final int outStreamId, final int inStreamId) {
            subscription = plane.addMessageSubscription(AeronWays.IPC, inStreamId);
            publication = plane.addMessagePublication(AeronWays.IPC, outStreamId);
        }

        @Override
        public boolean send(final long stamp) {
            return Progress.isAccepted(publication.offer(payload.numbered(stamp), 0, Payload.TYPICAL_LENGTH));
        }

        @Override
        int pollOne() {
            return subscription.poll(handler, 1);
        }

        @Override
        public boolean isConnected() {
            return publication.isConnected() && subscription.isConnected();
        }

        @Override
        public void close() {
            CloseHelper.closeAll(publication, subscription);
        }
    }

    private static final class Frames extends End implements FrameHandler {
        private final FramePublication publication;
        private final FrameSubscription subscription;

        Frames(final LatticePlane plane, final int outStreamId, final int inStreamId) {
            subscription = plane.addSubscription(AeronWays.IPC, inStreamId);
            publication = plane.addPublication(AeronWays.IPC, outStreamId);
        }

        @Override
        public boolean send(final long stamp) {
            return Progress.isAccepted(publication.offer(payload.numbered(stamp), 0, Payload.TYPICAL_LENGTH));
        }

        @Override
        int pollOne() {
            return subscription.poll(this, 1);
        }

        @Override
        public void onFrame(final FrameView frame, final ReceiptFlyweight receipt, final long position) {
            receive(frame.buffer(), 0, (int) receipt.payloadLength());
        }

        @Override
        public void onRejected(final long position, final RejectReason reason) {
            throw new CommandFailure("position " + position + ": " + reason.sentence());
        }

        @Override
        public boolean isConnected() {
            return publication.isConnected() && subscription.isConnected();
        }

        @Override
        public void close() {
            CloseHelper.closeAll(publication, subscription);
        }
    }
}
