package io.venation.link.internal.sink;

import io.venation.journal.FrameJournal;
import io.venation.link.internal.Worker;
import java.io.IOException;
import java.util.concurrent.locks.LockSupport;
import org.agrona.LangUtil;

/**
 * Forces one journal of a sink to disk, while the sink receives more frames. All frames that arrive during a force share the next one.
 *
 * <p>One thread requests: that of the sink. A request allocates nothing.
 */
final class Force implements Runnable {
    private final FrameJournal journal;
    private final Worker worker;

    /** Null if no force is pending. Its write publishes {@link #failure}. */
    private volatile Thread requester;

    private Throwable failure;

    Force(final FrameJournal journal, final Worker worker) {
        this.journal = journal;
        this.worker = worker;
    }

    /**
     * Starts a force if the journal has new frames, and no force is pending.
     *
     * @throws IOException if the last force has failed.
     */
    void request(final long writtenEnd) throws IOException {
        if (requester != null) {
            return;
        }
        if (failure != null) {
            final Throwable thrown = failure;
            failure = null;
            LangUtil.rethrowUnchecked(thrown);
        }
        if (writtenEnd != journal.control().durable()) {
            requester = Thread.currentThread();
            worker.execute(this);
        }
    }

    @Override
    public void run() {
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
