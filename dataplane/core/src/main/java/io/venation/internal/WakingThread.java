package io.venation.internal;

import java.util.concurrent.locks.LockSupport;

/** A daemon thread whose loop sleeps with {@link LockSupport}, and ends when it sees {@link #isClosed}. It is never interrupted. */
public final class WakingThread implements AutoCloseable {
    private final Thread thread;
    private volatile boolean isClosed;

    public WakingThread(final String name, final Runnable loop) {
        this(name, loop, false);
    }

    /** If {@code isShared} is true, the thread is a virtual one, and so shares the threads of the system with others. */
    public WakingThread(final String name, final Runnable loop, final boolean isShared) {
        thread = (isShared ? Thread.ofVirtual() : Thread.ofPlatform().daemon())
                .name(name)
                .unstarted(loop);
    }

    /** Starts the thread, unless it has started before. One caller at a time. */
    public void start() {
        if (thread.getState() == Thread.State.NEW) {
            thread.start();
        }
    }

    /** Ends the current or the next sleep. Any thread. The loop itself must look for work before it sleeps. */
    public void wake() {
        if (!thread.equals(Thread.currentThread())) {
            LockSupport.unpark(thread);
        }
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** Wakes the loop, and waits for its end even if the caller is interrupted. The loop itself does not wait. */
    @Override
    public void close() {
        isClosed = true;
        wake();
        boolean isInterrupted = false;
        while (thread.isAlive() && !thread.equals(Thread.currentThread())) {
            try {
                thread.join();
            } catch (final InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
