package io.venation.aeron.internal.stream;

import io.venation.internal.CallGate;

/** Lets any thread close a stream that one thread uses. The stream is released when that thread has left its call. */
public final class StreamCalls {
    private final CallGate gate;

    /** Only the stream's thread writes these two. Another one can read stale values, but never finds itself there. */
    private Thread caller;

    private int depth;
    private volatile boolean isReleased;

    public StreamCalls(final PlaneClient client, final Runnable release) {
        final boolean holdsClient = client.gate.enter();
        gate = new CallGate(() -> {
            try {
                release.run();
            } finally {
                isReleased = true;
                if (holdsClient) {
                    client.gate.leave();
                }
            }
        });
    }

    /** Returns false after {@link #close}. Otherwise the caller must {@link #leave}. */
    public boolean enter() {
        if (!gate.enter()) {
            return false;
        }
        caller = Thread.currentThread();
        depth++;
        return true;
    }

    public void leave() {
        if (--depth == 0) {
            caller = null;
        }
        gate.leave();
    }

    public void close() {
        gate.close();
    }

    public boolean isClosed() {
        return gate.isClosed();
    }

    /** Returns whether the release still waits for another thread. */
    public boolean isBusyElsewhere() {
        return !isReleased && !Thread.currentThread().equals(caller);
    }
}
