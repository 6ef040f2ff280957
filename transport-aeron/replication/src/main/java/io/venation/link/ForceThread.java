package io.venation.link;

import io.venation.journal.FrameJournal;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.agrona.LangUtil;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;

/**
 * Forces journals of a sink to disk, while the sink receives more frames. All frames that arrive during a force share the next one.
 * The thread starts with the first request, and sleeps without one.
 *
 * <p>One thread requests: that of the {@link LinkSink}. A request allocates nothing.
 */
final class ForceThread implements AutoCloseable {
    private final OneToOneConcurrentArrayQueue<Force> requests =
            new OneToOneConcurrentArrayQueue<>(LinkProtocol.STREAM_LIMIT);
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private Thread thread;
    private volatile boolean isClosed;

    /** The forces of one journal. */
    final class Force {
        private final FrameJournal journal;
        /** Null if no force is pending. Its write publishes {@link #failure}. */
        private volatile Thread requester;

        private Throwable failure;

        private Force(final FrameJournal journal) {
            this.journal = journal;
        }

        /**
         * Starts a force if the journal has new frames, and no force is pending.
         *
         * @throws IOException if the last force has failed.
         */
        void request() throws IOException {
            if (requester != null) {
                return;
            }
            if (failure != null) {
                final Throwable thrown = failure;
                failure = null;
                LangUtil.rethrowUnchecked(thrown);
            }
            if (journal.next() != journal.control().durable()) {
                requester = Thread.currentThread();
                submit(this);
            }
        }

        private void run() {
            try {
                journal.force();
            } catch (final IOException | RuntimeException | Error e) {
                failure = e;
            }
            final Thread waiting = requester;
            requester = null;
            LockSupport.unpark(waiting); // ends the sleep of its idle strategy
        }
    }

    Force add(final FrameJournal journal) {
        return new Force(journal);
    }

    private void submit(final Force force) {
        requests.add(force);
        if (thread == null) {
            thread = Thread.ofPlatform().daemon().name("venation-link-force").start(this::serve);
        }
        LockSupport.unpark(thread);
    }

    private void serve() {
        while (!isClosed) {
            final Force force = requests.poll();
            if (force == null) {
                LockSupport.park();
            } else {
                force.run();
            }
        }
        ended.complete(null);
    }

    /** Waits for the running force, and drops the others. */
    @Override
    public void close() {
        isClosed = true;
        if (thread != null) {
            LockSupport.unpark(thread);
            ended.join();
        }
    }
}
