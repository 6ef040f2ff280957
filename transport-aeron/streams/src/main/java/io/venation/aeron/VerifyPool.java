package io.venation.aeron;

import io.venation.aeron.internal.stream.KernelWorkers;

/**
 * Verifies runs of frames in the term on worker threads, ahead of the polling thread. Each worker gets runs in turn,
 * through a one-to-one queue. The polling thread collects the runs in stream order. Only then does it move the stream
 * position, so the sender cannot overwrite frames that a worker reads.
 *
 * <p>Only one thread may poll with a pool. Allocates nothing after construction.
 */
public final class VerifyPool implements AutoCloseable {
    public final KernelWorkers workers;

    /**
     * Starts the workers.
     *
     * @param workerCount threads, ≥ 1.
     * @throws IllegalArgumentException if {@code workerCount} is below 1.
     */
    public VerifyPool(final int workerCount) {
        workers = new KernelWorkers("venation-verify", workerCount);
    }

    /** Stops the workers after they have verified all runs. */
    @Override
    public void close() {
        workers.close();
    }
}
