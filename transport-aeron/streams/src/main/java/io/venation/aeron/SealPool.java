package io.venation.aeron;

import io.venation.aeron.internal.stream.KernelTask;
import io.venation.aeron.internal.stream.KernelWorkers;
import io.venation.seal.internal.FrameSealer;
import java.util.Arrays;
import java.util.function.Supplier;

/**
 * Contains batches that are committed but not published yet. Workers seal them in the term buffer while the
 * publication's thread fills the next one. The ring keeps them in stream order.
 *
 * <p>One thread: the publication's. Allocates nothing after its batches have been used in each term.
 */
final class SealPool implements AutoCloseable {
    /** One batch that is being sealed, and enough others to keep the worker busy while the publisher sleeps. */
    private static final int BATCHES_PER_WORKER = 4;

    private final KernelWorkers workers;
    private final SealTask[] tasks;
    private int first;
    private int count;

    /** Starts the workers. Each batch of the ring has its own sealer. */
    SealPool(final int workerCount, final Supplier<FrameSealer> sealers) {
        workers = new KernelWorkers("venation-seal", workerCount);
        tasks = new SealTask[workerCount * BATCHES_PER_WORKER];
        Arrays.setAll(tasks, i -> new SealTask(sealers.get()));
    }

    static final class SealTask extends KernelTask {
        final FrameBatch batch = new FrameBatch();
        long firstSequence;
        /** The end of the stream's data before this batch. */
        long earlierPosition;

        private final FrameSealer sealer;

        SealTask(final FrameSealer sealer) {
            this.sealer = sealer;
        }

        @Override
        protected void call() {
            batch.seal(sealer, firstSequence);
        }
    }

    int count() {
        return count;
    }

    boolean isFull() {
        return count == tasks.length;
    }

    /** Takes over the frames of a batch and passes them to a worker. The ring must not be full. */
    void submit(final FrameBatch batch, final long firstSequence, final long earlierPosition) {
        final SealTask task = tasks[(first + count) % tasks.length];
        task.reset();
        task.batch.takeFrom(batch);
        task.firstSequence = firstSequence;
        task.earlierPosition = earlierPosition;
        count++;
        workers.submit(task);
    }

    boolean isOldestDone() {
        return count > 0 && tasks[first].isDone();
    }

    SealTask oldest() {
        return tasks[first];
    }

    /** Removes the oldest batch after it was published or aborted. */
    void removeOldest() {
        tasks[first].batch.end();
        first = (first + 1) % tasks.length;
        count--;
    }

    /** Stops the workers after they have sealed all batches. */
    @Override
    public void close() {
        workers.close();
    }
}
