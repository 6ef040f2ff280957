package io.venation.aeron.internal;

import io.aeron.Aeron;
import io.venation.internal.Loops;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;

/**
 * Creates the threads of an Aeron client and of its driver. After an {@link Error}, Aeron lets a thread end without closing anything, so all
 * streams would stall. This class then closes the client, and keeps the reason. Any thread.
 */
public final class AeronThreads implements ThreadFactory {
    private final ErrorHandler errorHandler;
    private final Queue<Task> driver = new ConcurrentLinkedQueue<>();

    private volatile Thread client;
    private volatile Throwable failure;

    public AeronThreads(final ErrorHandler errorHandler) {
        this.errorHandler = errorHandler;
    }

    /** Returns why a client or its driver can no longer work, or null. Allocates nothing. */
    public static Throwable failure(final Aeron aeron) {
        return aeron.context().threadFactory() instanceof AeronThreads threads ? threads.failure : null;
    }

    /** Returns a failure as one line for users. */
    public static String sentence(final Throwable failure) {
        return failure instanceof IOException ? failure.getMessage() : "a thread of Aeron has stopped after " + failure;
    }

    /** Keeps the first reason. Allocates nothing. */
    public void fail(final Throwable error) {
        if (failure == null) {
            failure = error;
        }
    }

    /** Creates the thread of the client. */
    @Override
    public Thread newThread(final Runnable runner) {
        client = new Task((AgentRunner) runner, true).thread;
        return client;
    }

    public Thread newDriverThread(final Runnable runner) {
        final Task task = new Task((AgentRunner) runner, false);
        driver.add(task);
        return task.thread;
    }

    /** Releases the sockets and files of the driver's threads that have failed. Its other threads use them, so they must have ended. */
    public void release() throws InterruptedException {
        for (Task task = driver.poll(); task != null; task = driver.poll()) {
            if (task.hasFailed) {
                if (!task.thread.equals(Thread.currentThread())) { // the error handler can close the driver
                    task.thread.join();
                }
                CloseHelper.quietClose(task.agent::onClose);
            }
        }
    }

    private final class Task {
        private final Agent agent;
        private final boolean isClient;
        private final Thread thread;
        private volatile boolean hasFailed;

        Task(final AgentRunner runner, final boolean isClient) {
            agent = runner.agent();
            this.isClient = isClient;
            thread = new Thread(Loops.guarded(runner, this::mark, this::closeClient));
        }

        private void mark(final Throwable error) {
            hasFailed = true;
            fail(error);
        }

        private void closeClient(final Throwable error) {
            if (isClient) {
                agent.onClose();
            } else if (client != null) {
                client.interrupt(); // it closes itself
            }
            errorHandler.onError(error);
        }
    }
}
