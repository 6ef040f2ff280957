package io.venation.link.internal.write;

import io.venation.internal.Timers;
import io.venation.internal.WakingThread;
import io.venation.journal.internal.control.ControlSignal;
import io.venation.link.Acknowledgement;
import io.venation.message.internal.SendingThread;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.ErrorHandler;

/**
 * Runs the stages of a {@link JournalWriter}. At low rates, the commit thread does all of them: it appends, forces, and sends for a source
 * in this process. Messages that arrive meanwhile share the next frame. With a backlog, the writing thread appends beside the forces.
 *
 * <p>Without messages, the commit thread only looks whether another process has changed the role, five times a second.
 */
public final class WriterThreads implements AutoCloseable {
    private static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(200);

    public final SendingThread writing;

    private final ErrorHandler errorHandler;
    private final WakingThread committing;
    private final ControlSignal.Listener listener = this::onChange;
    private JournalWriter writer;
    private Runnable afterCommit;
    /** Null before the start. */
    private LocalJournal local;

    private volatile boolean hasWork;

    /** Prepares two daemon threads. They pass each unexpected error to the handler, and the commit thread ends after one. */
    public WriterThreads(final ErrorHandler errorHandler) {
        this(errorHandler, false);
    }

    /** Prepares threads that can be {@linkplain WakingThread shared} with many other writers. */
    public WriterThreads(final ErrorHandler errorHandler, final boolean isShared) {
        this.errorHandler = errorHandler;
        committing = new WakingThread("venation-link-commit", this::run, isShared);
        writing = new SendingThread("venation-link-write", errorHandler, false, isShared);
    }

    /** Starts to commit, and runs an action after each turn. */
    public void start(
            final Path directory,
            final JournalWriter started,
            final Acknowledgement acknowledgement,
            final Runnable action) {
        writer = started;
        afterCommit = action;
        local = LocalJournal.addWriter(directory, this);
        writer.onDurable(() -> {
            if (!(acknowledgement instanceof Acknowledgement.Replicated)) { // the threads that wait come first
                writer.tracker.onCommit(false);
                action.run();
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
        }
    }

    /** Requests another turn of the commit thread. Any thread. */
    public void wake() {
        hasWork = true;
        committing.wake();
    }

    private void run() {
        try {
            do {
                hasWork = false;
                writing.standIn();
                writer.commit();
                afterCommit.run();
                if (writer.isStopped()) {
                    local.removeWriter(this);
                }
                if (writer.isHolding()) {
                    writer.tracker.await(writer.tracker.lastTicket(), IDLE_NS);
                } else if (!hasWork && !committing.isClosed()) {
                    LockSupport.parkNanos(Timers.ns(IDLE_NS));
                }
            } while (!committing.isClosed() || writer.isHolding());
        } catch (final InterruptedException | RuntimeException | Error e) {
            errorHandler.onError(e);
        } finally {
            writer.journal.control().signal().remove(listener);
            writing.delegate(null);
            local.removeWriter(this);
        }
    }

    /** Waits for the last turns, even if the caller is interrupted. During a switchover, they wait for the acknowledgements. */
    @Override
    public void close() {
        writing.close();
        committing.close();
    }
}
