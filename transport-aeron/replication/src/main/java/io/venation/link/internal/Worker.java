package io.venation.link.internal;

import java.util.concurrent.Executor;

/** Runs tasks that wait for the disk, in order, beside the thread of the link. */
public interface Worker extends Executor, AutoCloseable {
    long NO_TASK = -1;

    /** Returns the number of the oldest task that has not ended, or {@link #NO_TASK}. */
    long oldestTask();

    /** Returns when all earlier tasks have run. */
    void finish();

    /** Finishes the tasks, and releases the thread. */
    @Override
    void close();
}
