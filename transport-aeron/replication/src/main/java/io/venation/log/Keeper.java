package io.venation.log;

import io.venation.internal.Loops;
import io.venation.internal.Timers;
import io.venation.internal.WakingThread;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.JournalDirectory;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.Watermark;
import io.venation.journal.internal.control.ControlSignal;
import io.venation.link.internal.aeron.LinkThread;
import io.venation.link.internal.read.MessageSearch;
import io.venation.message.internal.StreamEnd;
import io.venation.store.StoreException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs the thread of one log, which opens and closes the writer as the role changes, and reports that role. Signals of the journal wake it,
 * and so does the site when the journal arrives. Once a second, it looks for the changes of other processes. Any thread.
 */
final class Keeper implements AutoCloseable {
    private static final long CHECK_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long DRAIN_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(2);

    /** The site holds the journal for a moment while it changes the role, so a shorter failure does not count. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(2);

    /** Tells what happens to an append. */
    sealed interface Phase {}

    /** It goes to the journal. */
    record Open(Appender appender) implements Phase {}

    /** It waits, because this site can be the original soon. */
    record Starting(String reason) implements Phase {}

    /** It fails. The cause can be null. */
    record Refusing(String reason, Throwable cause) implements Phase {}

    private static final Phase NO_STREAM = new Starting(
            "this site does not have the stream yet. It waits until a peer sends it. For a new stream, one site needs create() and an answer of each peer");
    private static final Phase NO_WRITER = new Starting("its writer has not started");
    private static final Phase UNCONFIRMED = new Starting(
            "this original has earlier messages that no other site has confirmed. Connect one, or call continueAlone() if it is lost");
    private static final Phase RESUMING =
            new Starting("this original has just started, and asks its peers for messages that it can have lost");
    private static final Phase UNRECORDED =
            new Starting("the arbiter does not name this site as the original, or has not answered yet");
    private static final Phase ISOLATED =
            new Refusing("this original reaches neither its arbiter nor another site. Append at the other site", null);
    private static final Phase NOT_ORIGINAL =
            new Refusing("this site is not the original. Append at the original, or promote this site", null);
    private static final Phase CLOSED = new Refusing("the site is closed", null);

    final RoleListeners roles;
    /** Comes after each turn that has changed the phase, or that a thread waits for. */
    final Signal turns = new Signal();
    /** Comes with each change of the journal. */
    final Signal changes = new Signal();
    /** Does the same, except for new durable frames. */
    final Signal confirmations = new Signal();

    private final Path directory;
    private final Settings settings;
    private final LinkThread link;
    private final WakingThread thread = new WakingThread("venation-log", Loops.lasting(this::run));
    private final ControlSignal.Listener listener = this::onChange;
    private final AtomicLong requestedTurn = new AtomicLong();
    private volatile long finishedTurn;
    private volatile Phase phase = NO_STREAM;
    private volatile JournalControl control;
    private volatile boolean isStopping;

    // of the thread
    private Appender appender;
    private long openedNs = System.nanoTime() - CHECK_NS;
    private long checkedNs = openedNs;
    private long workedNs = System.nanoTime();
    private long progress;
    /** Of the first journal that this log has seen, unless that has gone without a message. Otherwise null. */
    private UUID streamId;

    Keeper(final Path directory, final Settings settings, final LinkThread link) {
        this.directory = directory;
        this.settings = settings;
        this.link = link;
        roles = new RoleListeners(settings.errorHandler());
        thread.start();
    }

    Phase phase() {
        return phase;
    }

    /** Returns null without a journal. It is closed and replaced if its file is. */
    JournalControl control() {
        return control;
    }

    /** Does the same, but waits if a journal has arrived since the last turn. */
    JournalControl findControl() throws IOException {
        if (control == null && JournalDirectory.hasJournal(directory)) {
            try {
                awaitTurn();
            } catch (final InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException(directory + ": interrupted while its journal was opened");
            }
        }
        return control;
    }

    /** Waits until the phase reflects all earlier changes of the journal, at most for the timeout. */
    void awaitTurn() throws InterruptedException {
        final long deadlineNs = System.nanoTime() + settings.timeoutNs();
        final long turn = requestedTurn.incrementAndGet();
        thread.wake();
        long seen = turns.count();
        while (finishedTurn < turn && turns.await(seen, deadlineNs)) {
            seen = turns.count();
        }
    }

    /** Begins a turn, and does not wait. */
    void wake() {
        thread.wake();
    }

    private void onChange(final ControlSignal.Change change) {
        changes.send();
        if (change != ControlSignal.Change.DURABLE) {
            confirmations.send();
        }
        if (change == ControlSignal.Change.STATE || phase instanceof Starting) {
            thread.wake();
        }
    }

    void wakeCursors() {
        changes.send();
        confirmations.send();
    }

    private void run() {
        while (!isStopping) {
            final long turn = requestedTurn.get();
            long pauseNs;
            try {
                pauseNs = turn();
                workedNs = System.nanoTime() + pauseNs;
                finish(turn);
            } catch (final IOException | RuntimeException | Error e) {
                pauseNs = onFailure(e, turn);
            }
            if (!isStopping && turn == requestedTurn.get()) {
                LockSupport.parkNanos(pauseNs);
            }
        }
        enter(CLOSED);
        drain();
        release();
        finish(Long.MAX_VALUE);
    }

    private void finish(final long turn) {
        if (finishedTurn != turn) {
            finishedTurn = turn;
            turns.send();
        }
    }

    /** Returns the pause before the next attempt. */
    private long onFailure(final Throwable error, final long turn) {
        workedNs = Math.min(workedNs - System.nanoTime(), 0) + System.nanoTime();
        final long failingNs = System.nanoTime() - workedNs;
        if (failingNs >= PATIENCE_NS) {
            final String reason = "of this error: " + (error instanceof IOException ? error.getMessage() : error);
            final boolean isNew = !(phase instanceof Refusing(String last, Throwable _) && last.equals(reason));
            closeAppender();
            enter(new Refusing(reason, error));
            finish(turn);
            if (isNew) {
                settings.errorHandler().onError(error);
            }
        }
        return Math.clamp(failingNs / 4, RETRY_NS, CHECK_NS);
    }

    /** Returns the longest pause before the next turn. */
    private long turn() throws IOException {
        try {
            link.requireOpen();
        } catch (final IOException e) { // the plane's handler has it already
            enter(new Refusing("the site has failed: " + e.getMessage(), e));
            closeAppender();
            wakeCursors();
            return CHECK_NS;
        }
        if (!openControl()) {
            enter(NO_STREAM);
            return Timers.ns(CHECK_NS);
        }
        final boolean awaitsPeers = control.awaitsPeers(); // first, because a later epoch ends that
        final SiteState state = control.state();
        if (appender != null) {
            appender.settle();
            if (!state.isWritable() || appender.isStopping()) {
                appender.stop();
                enter(state.isWritable() ? NO_WRITER : NOT_ORIGINAL);
                if (state.isWritable() || state.role().fence() != null || !appender.hasHope()) {
                    closeAppender();
                }
            }
        }
        if (!state.isWritable()) {
            enter(NOT_ORIGINAL);
        } else if (awaitsPeers && appender == null) {
            enter(RESUMING);
        } else if (!state.invitesWriters()
                && (state.members.size() == 0
                        || state.members.health().problem().isEmpty())) {
            enter(UNRECORDED);
            closeAppender(); // a forced promotion needs the journal
        } else if (appender == null && !openAppender()) {
            return openedNs + CHECK_NS - System.nanoTime();
        } else if (!state.invitesWriters()) {
            enter(ISOLATED);
        } else if (!(phase instanceof Open)) {
            enter(UNCONFIRMED); // first, so that a confirmation wakes this thread
            enter(isConfirmed() ? new Open(appender) : UNCONFIRMED);
        }
        return Timers.ns(appender == null ? CHECK_NS : Math.min(CHECK_NS, appender.patienceNs()));
    }

    /** Returns false if the directory has no journal. */
    private boolean openControl() throws IOException {
        if (control != null && System.nanoTime() - checkedNs >= CHECK_NS) {
            checkedNs = System.nanoTime();
            try {
                control.requireInPlace();
                final long present = control.durable() + Watermark.of(control) + control.state().commit;
                if (present != progress) {
                    progress = present;
                    wakeCursors();
                }
            } catch (final IOException _) {
                streamId = control.written() == 0 && control.expectedEnd() == 0 ? null : streamId;
                enter(NO_WRITER);
                release();
            }
        }
        if (control == null && JournalDirectory.hasJournal(directory)) {
            final JournalControl opened = JournalControl.open(directory);
            streamId = streamId == null ? opened.header().streamId() : streamId;
            if (!streamId.equals(opened.header().streamId())) { // it would give the acknowledged numbers again
                opened.close();
                throw new StoreException(
                        directory,
                        "was deleted or replaced, and now has another stream. Restore it, or start the site again to use the new stream");
            }
            opened.signal().add(listener);
            control = opened;
            wakeCursors();
        }
        return control != null;
    }

    /** Returns false if the last writer of this epoch is so young that it may fail again at once. */
    private boolean openAppender() throws IOException {
        if (phase.equals(NO_WRITER) && System.nanoTime() - openedNs < CHECK_NS) {
            return false;
        }
        if (phase.equals(NOT_ORIGINAL)
                || phase.equals(NO_STREAM)
                || phase.equals(UNRECORDED)
                || phase.equals(RESUMING)) {
            openedNs = System.nanoTime() - CHECK_NS;
            enter(NO_WRITER);
        }
        appender = new Appender(directory, settings, thread::wake);
        openedNs = System.nanoTime();
        return true;
    }

    /** Returns whether the cursors get all messages of earlier writers. Otherwise the application would miss some that it has answered. */
    private boolean isConfirmed() throws IOException {
        final long watermark = Watermark.of(control);
        final StreamEnd end = appender.recovered();
        return watermark >= end.sequence()
                || MessageSearch.endBefore(directory, control, watermark).number() >= end.number();
    }

    private void enter(final Phase next) {
        if (!next.equals(phase)) {
            phase = next;
            roles.publish(next instanceof Open(Appender open) ? new Role(true, open.start()) : Role.OTHER);
            turns.send();
        }
    }

    /** Gives the last appends time for their acknowledgements. */
    private void drain() {
        final long deadlineNs = System.nanoTime() + settings.closeTimeoutNs();
        if (appender != null) {
            appender.stop();
            for (appender.settle(); appender.hasHope() && deadlineNs - System.nanoTime() > 0; appender.settle()) {
                LockSupport.parkNanos(Math.min(DRAIN_NS, deadlineNs - System.nanoTime()));
            }
        }
    }

    private void closeAppender() {
        final Appender former = appender;
        appender = null;
        try {
            if (former != null) {
                former.close();
            }
        } catch (final IOException e) {
            if (control.state().isWritable()) { // otherwise it only names the new role
                settings.errorHandler().onError(e);
            }
        }
    }

    private void release() {
        closeAppender();
        final JournalControl former = control;
        control = null;
        if (former != null) {
            former.signal().remove(listener);
            former.close();
        }
        wakeCursors();
    }

    /** Begins the close, and does not wait. */
    void stop() {
        isStopping = true;
        thread.wake();
    }

    @Override
    public void close() {
        stop();
        thread.close();
    }
}
