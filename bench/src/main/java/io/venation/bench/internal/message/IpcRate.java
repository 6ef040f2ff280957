package io.venation.bench.internal.message;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.FragmentAssembler;
import io.aeron.Subscription;
import io.venation.aeron.ExclusiveMessagePublication;
import io.venation.aeron.LatticePlane;
import io.venation.aeron.MessagePublication;
import io.venation.aeron.MessageSubscription;
import io.venation.aeron.internal.ChannelProfile;
import io.venation.bench.internal.measure.BenchOutput;
import io.venation.bench.internal.stream.AeronWays;
import io.venation.bench.internal.stream.FrameWay;
import io.venation.bench.internal.stream.SealWay;
import io.venation.bench.internal.stream.ThreadPair;
import io.venation.bench.internal.stream.Throughput;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.frame.LatticeFrame;
import io.venation.message.MessageHandler;
import io.venation.message.MessagePublisher;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Compares the rate of verified messages over IPC with that of plain Aeron. Both use {@code offer} and {@code poll}. The seal alone gives
 * the upper limit.
 */
public final class IpcRate {
    private static final int POLL_LIMIT = 256;
    private static final String EXCLUSIVE = "venation-exclusive";

    private IpcRate() {}

    /** Measures messages of one length. */
    public static void measure(
            final int length, final int rounds, final long turnNs, final long warmUpNs, final BenchOutput output)
            throws IOException, InterruptedException, ExecutionException {
        measure(new Plan(List.of(length), rounds, turnNs, warmUpNs, 0, null), output);
    }

    static void measure(final Plan plan, final BenchOutput output)
            throws IOException, InterruptedException, ExecutionException {
        final List<Way> ways = new ArrayList<>();
        try (LatticePlane plane = LatticePlane.launch()) {
            try (ThreadPair threads = new ThreadPair()) {
                for (final int length : plan.lengths()) {
                    ways.add(new Verified(RatioTable.VENATION, plane, ways.size() + 1, length));
                    ways.add(new Verified(EXCLUSIVE, plane, ways.size() + 1, length));
                    ways.add(new Raw(plane, ways.size() + 1, length));
                }
                final SealWay seal = new SealWay();
                plan.repeat(figures -> {
                            for (final Way way : ways) {
                                final double rate = Throughput.burstPerSecond(threads, way, plan.turnNs());
                                if (!way.variant.equals(EXCLUSIVE)) {
                                    figures.add("ipc", way.length, way.variant, rate, RatioTable.RATE);
                                }
                                if (!way.variant.equals(RatioTable.VENATION)) {
                                    figures.add("ipc-exclusive", way.length, way.variant, rate, RatioTable.RATE);
                                }
                            }
                            final double sealed =
                                    LatticeFrame.LENGTH * Throughput.burstPerSecond(threads, seal, plan.turnNs());
                            for (final int length : plan.lengths()) {
                                figures.add("ipc", length, "seal", sealed / length, RatioTable.RATE);
                            }
                        })
                        .print(output, "IPC, from one thread to another. Only Venation seals and verifies");
            } finally {
                CloseHelper.quietCloseAll(ways);
            }
        }
    }

    /** Counts messages in the place of frames. */
    private abstract static class Way implements FrameWay {
        /** The counters of the two threads have their own cache lines. */
        private static final int SENT = 16;

        private static final int RECEIVED = 2 * SENT;

        final String variant;
        final int length;
        private final long[] counts = new long[3 * SENT];
        private final Payload sent;
        private final Payload expected;
        private final int batch;

        Way(final String variant, final int length) {
            this.variant = variant;
            this.length = length;
            sent = new Payload(length);
            expected = new Payload(length);
            batch = MessageLog.batch(length);
        }

        abstract long offer(DirectBuffer message);

        abstract int poll();

        @Override
        public final int send() {
            int count = 0;
            while (count < batch && Progress.isAccepted(offer(sent.numbered(counts[SENT] + count)))) {
                count++;
            }
            counts[SENT] += count;
            return count;
        }

        @Override
        public final int receive() {
            final long before = counts[RECEIVED];
            int work;
            do { // the caller must not idle between the fragments of a message
                work = poll();
            } while (work > 0 && counts[RECEIVED] == before);
            return (int) (counts[RECEIVED] - before);
        }

        final void check(final DirectBuffer buffer, final int offset, final int count) {
            expected.checkSample(counts[RECEIVED]++, buffer, offset, count);
        }
    }

    private static final class Verified extends Way {
        private final MessageSubscription subscription;
        private final MessagePublisher publication;
        private final MessageHandler handler = (buffer, offset, count, _) -> check(buffer, offset, count);

        Verified(final String variant, final LatticePlane plane, final int streamId, final int length) {
            super(variant, length);
            subscription = plane.addMessageSubscription(AeronWays.IPC, streamId);
            if (variant.equals(EXCLUSIVE)) {
                final ExclusiveMessagePublication own = plane.addExclusiveMessagePublication(AeronWays.IPC, streamId);
                publication = own;
                Progress.await("a connection", own::isConnected);
            } else {
                final MessagePublication shared = plane.addMessagePublication(AeronWays.IPC, streamId);
                publication = shared;
                Progress.await("a connection", shared::isConnected);
            }
        }

        @Override
        public boolean flush() {
            return !(publication instanceof final ExclusiveMessagePublication own) || own.flush() == 0;
        }

        @Override
        long offer(final DirectBuffer message) {
            return publication.offer(message, 0, length);
        }

        @Override
        int poll() {
            return subscription.poll(handler, POLL_LIMIT);
        }

        @Override
        public void close() {
            CloseHelper.closeAll(subscription, (AutoCloseable) publication);
        }
    }

    private static final class Raw extends Way {
        private final Subscription subscription;
        private final ExclusivePublication publication;
        private final FragmentAssembler handler =
                new FragmentAssembler((buffer, offset, count, _) -> onMessage(buffer, offset, count));
        /** Aeron passes the exception of a handler to its own error handler. */
        private CommandFailure failure;

        Raw(final LatticePlane plane, final int streamId, final int length) {
            super("raw", length);
            final ChannelUri channel =
                    ChannelUri.parse(ChannelProfile.publicationChannel(AeronWays.IPC, plane.context()));
            final int termLength = Math.max(
                    Integer.parseInt(channel.get(CommonContext.TERM_LENGTH_PARAM_NAME)),
                    8 * BitUtil.findNextPositivePowerOfTwo(length)); // Aeron's limit for a message
            channel.put(CommonContext.TERM_LENGTH_PARAM_NAME, Integer.toString(termLength));
            subscription = plane.aeron().addSubscription(AeronWays.IPC, streamId);
            publication = plane.aeron().addExclusivePublication(channel.toString(), streamId);
            Progress.await("a connection", publication::isConnected);
        }

        private void onMessage(final DirectBuffer buffer, final int offset, final int count) {
            try {
                check(buffer, offset, count);
            } catch (final CommandFailure e) {
                failure = e;
            }
        }

        @Override
        long offer(final DirectBuffer message) {
            return publication.offer(message, 0, length);
        }

        @Override
        int poll() {
            final int count = subscription.poll(handler, POLL_LIMIT);
            if (failure != null) {
                throw failure;
            }
            return count;
        }

        @Override
        public void close() {
            CloseHelper.closeAll(subscription, publication);
        }
    }
}
