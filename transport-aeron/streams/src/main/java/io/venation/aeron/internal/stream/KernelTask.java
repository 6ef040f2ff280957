package io.venation.aeron.internal.stream;

import org.agrona.LangUtil;

/**
 * Runs kernels on frames in place and keeps the result. The stream's thread owns the task. A worker owns it between
 * {@link KernelWorkers#submit} and {@link #isDone()}.
 */
public abstract class KernelTask {
    private Throwable failure;
    private volatile boolean isDone;

    /** Runs the kernels. */
    protected abstract void call();

    /** Clears the result. */
    public final void reset() {
        failure = null;
        isDone = false;
    }

    /** Runs the task and keeps an error. Called by the task's owner. */
    public final void execute() {
        try {
            call();
        } catch (final Throwable t) {
            failure = t;
        }
        isDone = true;
    }

    /** Returns whether the task has run and the worker has returned it. */
    public final boolean isDone() {
        return isDone;
    }

    /** Returns whether the kernels have thrown an error. */
    public final boolean isFailed() {
        return failure != null;
    }

    /** Rethrows the error of the kernels, if there is one. */
    public final void requireSuccess() {
        if (failure != null) {
            LangUtil.rethrowUnchecked(failure);
        }
    }
}
