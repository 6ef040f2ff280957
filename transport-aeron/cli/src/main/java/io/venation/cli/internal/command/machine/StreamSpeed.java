package io.venation.cli.internal.command.machine;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.FrameBatch;
import io.venation.aeron.FrameBlock;
import io.venation.aeron.FrameBlockHandler;
import io.venation.aeron.FramePublication;
import io.venation.aeron.FrameSubscription;
import io.venation.aeron.LatticePlane;
import io.venation.aeron.PlaneContext;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Signals;
import io.venation.frame.LatticeFrame;
import io.venation.seal.RejectReason;
import io.venation.tuning.Profile;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/** Measures how fast one thread fills and seals frames that another one verifies, with a media driver of their own. */
final class StreamSpeed implements FrameBlockHandler {
    private static final int STREAM_ID = 1;
    private static final int POLL_LIMIT = 64;
    private static final long START_NS = TimeUnit.SECONDS.toNanos(10);

    private final byte[] payload = new byte[LatticeFrame.LENGTH];
    private volatile boolean isOver;

    private StreamSpeed() {
        new SplittableRandom(LatticeFrame.LENGTH).nextBytes(payload);
    }

    /**
     * Runs a stream. The first quarter of the time does not count, because it touches the terms for the first time.
     *
     * @param isIpc      true for shared memory, false for UDP on loopback.
     * @param durationNs time from the first frame on.
     * @return GB of payload per second.
     */
    static double measure(final Profile profile, final boolean isIpc, final long durationNs) throws IOException {
        final StreamSpeed speed = new StreamSpeed();
        final PlaneContext context = new PlaneContext(profile).closeTimeoutNs(0).errorHandler(error -> {
            if (!speed.isOver) { // the last frames stay unread
                EmbeddedDriver.logError(error);
            }
        });
        try (LatticePlane plane = LatticePlane.launch(context)) {
            final FrameSubscription subscription =
                    plane.addSubscription(isIpc ? "aeron:ipc" : "aeron:udp?endpoint=127.0.0.1:0", STREAM_ID);
            final String channel = isIpc ? "aeron:ipc" : "aeron:udp?endpoint=" + endpoint(subscription);
            final FramePublication publication = plane.addPublication(channel, STREAM_ID);
            final CompletableFuture<Void> sender = CompletableFuture.runAsync(
                    () -> speed.send(publication), task -> new Thread(task, "venation-tune").start());
            try {
                return speed.receive(subscription, durationNs);
            } finally {
                speed.isOver = true;
                sender.join();
            }
        }
    }

    private static String endpoint(final FrameSubscription subscription) {
        while (subscription.resolvedChannel() == null) {
            Signals.require();
            Thread.yield();
        }
        return ChannelUri.parse(subscription.resolvedChannel()).get(CommonContext.ENDPOINT_PARAM_NAME);
    }

    private static IdleStrategy idle() {
        return new BackoffIdleStrategy(100, 20, TimeUnit.MICROSECONDS.toNanos(1), TimeUnit.MICROSECONDS.toNanos(50));
    }

    private void send(final FramePublication publication) {
        final IdleStrategy idle = idle();
        final FrameBatch batch = new FrameBatch();
        while (!isOver) {
            if (batch.count() == 0 && publication.tryClaim(batch, FrameBatch.LIMIT) >= 0) {
                for (int i = 0; i < batch.count(); i++) {
                    batch.frame(i).buffer().putBytes(0, payload);
                }
            }
            idle.idle(batch.count() > 0 && batch.commit() >= 0 ? 1 : 0);
        }
        batch.abort();
    }

    private double receive(final FrameSubscription subscription, final long durationNs) {
        final long startNs = System.nanoTime();
        while (subscription.blockPoll(this, POLL_LIMIT) == 0) {
            if (System.nanoTime() - startNs > START_NS) {
                throw new CommandFailure("no frame has arrived within 10 s. Check this machine: venation doctor");
            }
            Thread.yield();
        }
        poll(subscription, durationNs / 4);
        return poll(subscription, durationNs - durationNs / 4);
    }

    private double poll(final FrameSubscription subscription, final long durationNs) {
        final IdleStrategy idle = idle();
        final long startNs = System.nanoTime();
        long frameCount = 0;
        long elapsedNs;
        do {
            Signals.require();
            final int polled = subscription.blockPoll(this, POLL_LIMIT);
            idle.idle(polled);
            frameCount += polled;
            elapsedNs = System.nanoTime() - startNs;
        } while (elapsedNs < durationNs || frameCount == 0 && elapsedNs < START_NS);
        return (double) frameCount * LatticeFrame.LENGTH / elapsedNs;
    }

    @Override
    public void onBlock(final FrameBlock block) {}

    @Override
    public void onRejected(final long position, final RejectReason reason) {
        throw new CommandFailure("a frame has changed in the memory of this machine: " + reason.sentence());
    }
}
