package io.venation.aeron.internal.stream;

import io.venation.aeron.internal.AeronClients;
import java.lang.invoke.VarHandle;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;

/**
 * Runs the tasks of one thread on worker threads. Each worker has a one-to-one queue, and the workers get tasks in
 * turn. A worker without tasks sleeps.
 *
 * <p>Call {@link #submit} only on that one thread. Allocates nothing after construction.
 */
public final class KernelWorkers implements AutoCloseable {
    private static final int QUEUE_CAPACITY = 64;

    private final Worker[] workers;
    private final AgentRunner[] runners;
    private int next;

    public KernelWorkers(final String name, final int workerCount) {
        if (workerCount < 1) {
            throw new IllegalArgumentException("workerCount=" + workerCount + ": must be ≥ 1");
        }
        workers = new Worker[workerCount];
        runners = new AgentRunner[workerCount];
        for (int i = 0; i < workerCount; i++) {
            workers[i] = new Worker(name + '-' + i);
            runners[i] = new AgentRunner(workers[i], AeronClients::logError, null, workers[i]);
            AgentRunner.startOnThread(runners[i], Thread.ofPlatform().daemon().factory());
        }
    }

    private static final class Worker implements Agent, IdleStrategy {
        private static final int SPIN_COUNT = 100;
        private static final int YIELD_COUNT = 200;
        /** {@link AgentRunner#close()} does not wake the thread. */
        private static final long LONGEST_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(10);

        private final OneToOneConcurrentArrayQueue<KernelTask> queue =
                new OneToOneConcurrentArrayQueue<>(QUEUE_CAPACITY);
        private final String name;
        private volatile Thread sleeper;
        private int idleCount;

        Worker(final String name) {
            this.name = name;
        }

        @Override
        public int doWork() {
            final KernelTask task = queue.poll();
            if (task == null) {
                return 0;
            }
            task.execute();
            return 1;
        }

        boolean offer(final KernelTask task) {
            if (!queue.offer(task)) {
                return false;
            }
            VarHandle.fullFence(); // either this thread sees the sleeper, or the worker sees the task
            final Thread thread = sleeper;
            if (thread != null) {
                LockSupport.unpark(thread);
            }
            return true;
        }

        @Override
        public void idle(final int workCount) {
            if (workCount > 0) {
                reset();
            } else {
                idle();
            }
        }

        @Override
        public void idle() {
            idleCount++;
            if (idleCount <= SPIN_COUNT) {
                Thread.onSpinWait();
            } else if (idleCount <= YIELD_COUNT) {
                Thread.yield();
            } else {
                sleeper = Thread.currentThread();
                if (queue.isEmpty()) {
                    LockSupport.parkNanos(LONGEST_SLEEP_NS);
                }
                sleeper = null;
            }
        }

        @Override
        public void reset() {
            idleCount = 0;
        }

        @Override
        public void onClose() {
            while (doWork() > 0) {
                // run the remaining tasks, because the stream's thread waits for them
            }
        }

        @Override
        public String roleName() {
            return name;
        }
    }

    /** Passes a task to the next worker. If that worker's queue is full, the caller runs the task itself. */
    public void submit(final KernelTask task) {
        if (!workers[next].offer(task)) {
            task.execute();
        }
        next = (next + 1) % workers.length;
    }

    /** Stops the workers after they have run all their tasks. */
    @Override
    public void close() {
        AeronClients.withoutInterrupt(() -> CloseHelper.closeAll(runners));
    }
}
