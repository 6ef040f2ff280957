package io.venation.link.internal.write;

import io.venation.internal.Timers;
import io.venation.internal.WakingThread;
import io.venation.journal.internal.control.ControlSignal;
import io.venation.link.Acknowledgement;
import io.venation.link.internal.write.WriterOptions.Owner;
import io.venation.link.internal.write.WriterOptions.Threading;
import io.venation.message.internal.SendingThread;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs the stages of a {@link JournalWriter}. At low rates, the commit thread does all of them: it appends, forces, and sends for a source
 * in this process. Messages that arrive meanwhile share the next frame. With a backlog, the writing thread appends beside the forces.
 *
 * <p>Without messages, the commit thread only looks whether another process has changed the role, five times a second. A site in the same
 * process signals that, so the thread of its writer only checks the files, once a second.
 */
final class WriterThreads implements AutoCloseable {
    private static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long SIGNALLED_IDLE_NS = TimeUnit.SECONDS.toNanos(1);

    final SendingThread writing;

    private final JournalWriter writer;
    private final WakingThread committing;
    private final ControlSignal.Listener listener = this::onChange;
    /** Null before the start. */
    private LocalJournal local;

    private volatile boolean hasWork;

    /** Prepares two daemon threads. They pass each unexpected error to the writer, and the commit thread ends after one. */
    WriterThreads(final JournalWriter writer) {
        this.writer = writer;
        final Threading threading = writer.options.threading();
        final boolean isShared = threading == Threading.SHARED;
        committing = new WakingThread("venation-link-commit", this::run, isShared);
        writing = new SendingThread("venation-link-write", writer::onError, threading == Threading.NONE, isShared);
    }

    void start() {
        final Acknowledgement acknowledgement = writer.options.acknowledgement();
        local = LocalJournal.addWriter(writer.directory, this);
        writer.agent.onDurable(() -> {
            if (!Originals.needsSites(acknowledgement, writer.journal.control().state())) {
                writer.tracker.onCommit(false); // the threads that wait come first
                writer.listener.onCommit();
            }
            local.signal();
        });
        if (!(acknowledgement instanceof Acknowledgement.Written)) { // its messages must not wait for a force
            writing.delegate(this::wake);
        }
        writer.journal.control().signal().add(listener);
        committing.start();
    }

    private void onChange(final ControlSignal.Change change) {
        if (change == ControlSignal.Change.STATE) {
            wake();
        } else if (change == ControlSignal.Change.CONFIRMED) {
            writer.tracker.onConfirmed();
        }
    }

    /** Requests another turn of the commit thread. Any thread. */
    void wake() {
        hasWork = true;
        committing.wake();
    }

    private void run() {
        try {
            do {
                hasWork = false;
                writing.standIn();
                writer.commit();
                writer.listener.onCommit();
                if (writer.isStopped()) {
                    local.removeWriter(this);
                }
                if (writer.isHolding()) {
                    writer.tracker.await(writer.tracker.lastTicket(), IDLE_NS);
                } else if (!hasWork && !committing.isClosed()) {
                    LockSupport.parkNanos(Timers.ns(idleNs()));
                }
            } while (!committing.isClosed() || writer.isHolding());
        } catch (final InterruptedException | RuntimeException | Error e) {
            writer.onError(e);
        } finally {
            writer.journal.control().signal().remove(listener);
            writing.delegate(null);
            local.removeWriter(this);
        }
    }

    /** No signal announces that a disk works again. */
    private long idleNs() {
        return writer.options.owner() == Owner.PROGRAM || writer.agent.failure() != null ? IDLE_NS : SIGNALLED_IDLE_NS;
    }

    /** Waits for the last turns, even if the caller is interrupted. During a switchover, they wait for the acknowledgements. */
    @Override
    public void close() {
        writing.close();
        committing.close();
    }
}
