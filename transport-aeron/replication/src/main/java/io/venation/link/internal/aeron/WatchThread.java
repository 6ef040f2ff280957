package io.venation.link.internal.aeron;

import io.venation.internal.Loops;
import io.venation.internal.Timers;
import io.venation.journal.internal.JournalWatch;
import io.venation.link.internal.source.SourceStream;
import io.venation.link.internal.write.LocalJournal;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Sends the new durable frames of some journals. Its thread watches their control files only while that is needed: for a journal that has
 * a sink, and no writer in this process.
 */
final class WatchThread implements AutoCloseable {
    private static final long SLEEP_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long WAKE_INTERVAL_NS = TimeUnit.MICROSECONDS.toNanos(100);

    private final Consumer<BooleanSupplier> standIn;
    private final JournalWatch watch;
    private final Thread thread =
            Thread.ofPlatform().daemon().name("venation-watch").unstarted(Loops.lasting(this::run));
    private final Watched[] journals;
    private final BooleanSupplier sendAll = this::sendAll;
    private volatile boolean isClosed;

    private final class Watched implements Runnable {
        final SourceStream stream;
        final BooleanSupplier send;
        final LocalJournal local;

        Watched(final SourceStream stream) {
            this.stream = stream;
            send = () -> !isClosed && stream.sendNow();
            stream.onFollowed(() -> LockSupport.unpark(thread));
            local = LocalJournal.addSource(stream.directory, this);
        }

        /** Runs in a thread of the writer, which can be before the constructor has ended. */
        @Override
        public void run() {
            if (stream.isFollowed()) {
                standIn.accept(send);
            }
            if (local == null || !local.hasWriter()) {
                LockSupport.unpark(thread);
            }
        }
    }

    /** Starts a daemon thread for up to {@link JournalWatch#JOURNAL_LIMIT} journals. It passes its steps to the thread of the source. */
    WatchThread(final List<SourceStream> streams, final Consumer<BooleanSupplier> standIn) {
        this.standIn = standIn;
        watch = new JournalWatch(streams.stream().map(stream -> stream.control).toList());
        journals = streams.stream().map(Watched::new).toArray(Watched[]::new);
        thread.start();
    }

    private void run() {
        while (!isClosed) {
            try {
                if (!isNeeded()) {
                    LockSupport.park();
                } else if (watch.await(Timers.ns(SLEEP_NS))) {
                    standIn.accept(sendAll);
                }
            } catch (final InternalError _) { // a control file was truncated, which the thread of the link handles
                LockSupport.parkNanos(RETRY_NS);
            }
        }
    }

    private boolean isNeeded() {
        for (final Watched journal : journals) {
            if (journal.stream.isFollowed() && !journal.local.hasWriter()) {
                return true;
            }
        }
        return false;
    }

    private boolean sendAll() {
        boolean isDone = true;
        for (final Watched journal : journals) {
            isDone &= journal.send.getAsBoolean();
        }
        return isDone;
    }

    /** Waits until the thread has ended, even if the caller is interrupted. No step can run meanwhile, because the caller has the turn. */
    @Override
    public void close() {
        isClosed = true;
        for (final Watched journal : journals) {
            journal.local.removeSource(journal);
        }
        LockSupport.unpark(thread);
        while (thread.isAlive()) {
            watch.wake(); // it can come just before the sleep
            LockSupport.parkNanos(WAKE_INTERVAL_NS);
        }
    }
}
