package io.venation.aeron;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.venation.internal.Loops;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.ErrorHandler;

/**
 * Watches the closed publications of a plane until their data has arrived, and reports each one whose data may not have. The close of a
 * publication cannot wait for that, because its thread may be the reader. So a thread checks them while there are any, or the duty cycle does.
 *
 * <p>Any thread. It calls the error handler without its lock, because the handler can close the plane.
 */
final class ClosedStreams {
    /** The driver reuses the counter of a reader one second after it has left. */
    private static final long CHECK_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private enum State {
        OPEN,
        /** The thread that closes the plane does the checks. */
        CLOSING,
        CLOSED
    }

    private final Aeron aeron;
    private final List<FrameSubscription> subscriptions;
    private final ErrorHandler errors;
    private final boolean usesInvoker;
    private final List<ClosedStream> streams = new CopyOnWriteArrayList<>();
    private State state = State.OPEN;
    /** Null while none runs. */
    private Thread thread;

    private volatile long checkedNs = System.nanoTime();

    ClosedStreams(final Aeron aeron, final List<FrameSubscription> subscriptions, final PlaneContext context) {
        this.aeron = aeron;
        this.subscriptions = subscriptions;
        errors = LatticePlane.threadErrors(context);
        usesInvoker = context.usesInvoker();
    }

    /** Takes over a publication that the caller closes next. The position is that after its last data, or 0. */
    void add(final Publication publication, final long endPosition) {
        if (endPosition == 0 || publication.isClosed() || aeron.isClosed()) {
            return;
        }
        final ClosedStream stream = new ClosedStream(publication, endPosition, aeron.countersReader(), subscriptions);
        stream.update();
        if (stream.missingLength() > 0 && !watch(stream)) {
            errors.onError(stream.loss());
        }
    }

    private synchronized boolean watch(final ClosedStream stream) {
        if (state == State.CLOSED) {
            return false;
        }
        streams.add(stream);
        if (state == State.OPEN && thread == null && !usesInvoker) {
            thread = Thread.ofPlatform().daemon().name("venation-arrivals").start(Loops.lasting(this::run));
        }
        return true;
    }

    /** Leaves a stream to a caller that has its own confirmation. */
    synchronized void remove(final int sessionId) {
        streams.removeIf(stream -> stream.sessionId == sessionId);
    }

    private void run() {
        LockSupport.parkNanos(CHECK_NS);
        while (continues()) {
            check();
            LockSupport.parkNanos(CHECK_NS);
        }
    }

    private synchronized boolean continues() {
        if (state != State.OPEN || streams.isEmpty()) {
            thread = null;
        }
        return thread != null;
    }

    void doWork() {
        if (usesInvoker && !streams.isEmpty() && System.nanoTime() - checkedNs >= CHECK_NS) {
            checkedNs = System.nanoTime();
            check();
        }
    }

    /** Reports the streams that have ended with missing data. Returns whether a reader has advanced. */
    boolean check() {
        final List<ClosedStream> ended = new ArrayList<>();
        boolean hasAdvanced = false;
        synchronized (this) {
            if (aeron.isClosed()) { // the error handler has the cause
                streams.clear();
            }
            for (final ClosedStream stream : streams) {
                hasAdvanced |= stream.update();
                if (state == State.CLOSED || stream.isOver()) {
                    ended.add(stream);
                }
            }
            streams.removeAll(ended);
        }
        for (final ClosedStream stream : ended) {
            if (stream.missingLength() > 0) {
                errors.onError(stream.loss());
            }
        }
        return hasAdvanced;
    }

    boolean isEmpty() {
        return streams.isEmpty();
    }

    synchronized void beginClose() {
        state = State.CLOSING;
        LockSupport.unpark(thread);
    }

    /** Reports all streams whose data is still missing. */
    void close() {
        synchronized (this) {
            state = State.CLOSED;
        }
        check();
    }
}
