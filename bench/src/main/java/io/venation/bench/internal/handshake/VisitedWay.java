package io.venation.bench.internal.handshake;

import io.venation.bench.internal.stream.FrameWay;
import io.venation.cli.CommandFailure;
import io.venation.frame.LatticeFrame;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.agrona.CloseHelper;

/**
 * Sends frames in a session at a fixed rate, while another trusted node connects ten times a second, and perhaps strangers
 * do too. Measures the time until the node is connected.
 */
final class VisitedWay implements FrameWay {
    private static final long PAUSE_MS = 100;

    private final FrameWay session;
    private final long bytesPerSecond;
    private final long startNs = System.nanoTime();
    private long sentCount;
    private final Strangers strangers;
    private final Thread visitor;
    private volatile boolean isClosed;
    private volatile Throwable failure;

    /**
     * Starts the visits.
     *
     * @param session   which this object closes.
     * @param bytesPerSecond payload of the session.
     * @param strangers which this object closes; null for none.
     * @param site      to visit.
     * @param times     receives the time of each visit in microseconds.
     */
    VisitedWay(
            final FrameWay session,
            final long bytesPerSecond,
            final Strangers strangers,
            final HandshakeSite site,
            final Histogram times) {
        this.session = session;
        this.bytesPerSecond = bytesPerSecond;
        this.strangers = strangers;
        visitor = Thread.ofPlatform().name("visitor").start(() -> {
            try {
                while (!isClosed) {
                    site.visit(times);
                    Thread.sleep(PAUSE_MS);
                }
            } catch (final Exception e) {
                failure = e;
            }
        });
    }

    @Override
    public int send() {
        final double dueBytes = (System.nanoTime() - startNs) / 1e9 * bytesPerSecond;
        if ((double) sentCount * LatticeFrame.LENGTH > dueBytes) {
            return 0;
        }
        final int count = session.send();
        sentCount += count;
        return count;
    }

    @Override
    public int receive() {
        return session.receive();
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            visitor.join(TimeUnit.SECONDS.toMillis(10));
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        CloseHelper.closeAll(strangers, session);
        if (failure != null) {
            throw new CommandFailure(failure.getMessage(), failure);
        }
    }
}
