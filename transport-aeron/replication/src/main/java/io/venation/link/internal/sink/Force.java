package io.venation.link.internal.sink;

import io.venation.journal.FrameJournal;
import io.venation.link.internal.Turns;
import io.venation.link.internal.Worker;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.agrona.LangUtil;

/**
 * Forces one journal of a sink to disk, while the sink receives more frames. All frames that arrive during a force share the next one.
 *
 * <p>One thread requests: that of the sink. A request allocates nothing.
 */
final class Force implements Runnable {
    private final FrameJournal journal;
    private final Worker worker;

    private final Turns turns;
    private final BooleanSupplier report;
    /** Its write publishes {@link #failure}. */
    private volatile boolean isPending;

    private Throwable failure;

    /** Creates a force whose worker runs {@code report} for the thread of the sink, see {@link Turns#standIn}. */
    Force(final FrameJournal journal, final Worker worker, final Turns turns, final BooleanSupplier report) {
        this.journal = journal;
        this.worker = worker;
        this.turns = turns;
        this.report = () -> failure == null && report.getAsBoolean();
    }

    /**
     * Starts a force if the journal has new frames, and no force is pending.
     *
     * @throws IOException if the last force has failed.
     */
    void request(final long writtenEnd) throws IOException {
        if (isPending) {
            return;
        }
        if (failure != null) {
            final Throwable thrown = failure;
            failure = null;
            LangUtil.rethrowUnchecked(thrown);
        }
        if (writtenEnd != journal.control().durable()) {
            isPending = true;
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
        isPending = false;
        turns.standIn(report);
        journal.prepareSpace();
    }
}
