package io.venation.link.internal.aeron;

import io.venation.aeron.EmbeddedDriver;
import io.venation.internal.Loops;
import io.venation.link.internal.Worker;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** A worker whose thread starts with the first task, and sleeps without one. One thread submits, and allocates nothing for that. */
final class WorkerThread implements Worker {
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final String name;
    private Thread thread;
    private long taskCount;
    private final AtomicLong endedCount = new AtomicLong();
    private volatile boolean isClosed;

    WorkerThread(final String name) {
        this.name = name;
    }

    @Override
    public void execute(final Runnable task) {
        taskCount++;
        synchronized (tasks) {
            tasks.add(task);
        }
        if (thread == null) {
            thread = Thread.ofPlatform().daemon().name(name).start(Loops.lasting(this::serve));
        }
        LockSupport.unpark(thread);
    }

    private void serve() {
        while (!isClosed) {
            final Runnable task;
            synchronized (tasks) {
                task = tasks.poll();
            }
            if (task == null) {
                LockSupport.park();
            } else {
                run(task);
            }
        }
    }

    /** Later tasks must run, because the link waits for them. */
    private void run(final Runnable task) {
        try {
            task.run();
        } catch (final RuntimeException | Error e) {
            EmbeddedDriver.logError(e);
        } finally {
            endedCount.incrementAndGet();
        }
    }

    @Override
    public long oldestTask() {
        final long ended = endedCount.get();
        return ended < taskCount ? ended : NO_TASK;
    }

    @Override
    public void finish() {
        if (thread != null && !isClosed) {
            CompletableFuture.runAsync(() -> {}, this).join();
        }
    }

    @Override
    public void close() {
        finish();
        isClosed = true;
        LockSupport.unpark(thread);
    }
}
