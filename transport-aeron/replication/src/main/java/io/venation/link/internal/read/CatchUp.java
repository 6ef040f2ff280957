package io.venation.link.internal.read;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.Watermark;
import io.venation.store.StoreException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Waits until a copy has the frames that its source has announced. Before that, the end of the journal lies among old messages, and
 * must not stand for the end of the stream. Any thread.
 */
public final class CatchUp {
    /** For a caller without a timeout of its own. */
    public static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long UNKNOWN = -1;

    private CatchUp() {}

    /** Calls {@link #await(Path, JournalControl, long, Runnable)} with {@link #PATIENCE_NS}. */
    public static void await(final Path directory, final JournalControl control) throws IOException {
        await(directory, control, PATIENCE_NS, () -> {});
    }

    /**
     * Returns at once at an original. A copy waits only for the frames that are announced at the call, so a busy stream ends the wait too.
     *
     * @param patienceNs the longest time without a new frame.
     * @param onPause    runs before each pause, and can throw to end the wait.
     * @throws IOException if that time is over, or the thread is interrupted.
     */
    public static void await(
            final Path directory, final JournalControl control, final long patienceNs, final Runnable onPause)
            throws IOException {
        long target = announcedEnd(control);
        long durable = control.durable();
        long progressNs = System.nanoTime();
        while (!hasReached(control, target)) {
            if (control.durable() != durable) {
                durable = control.durable();
                progressNs = System.nanoTime();
            } else if (System.nanoTime() - progressNs >= patienceNs) {
                throw new StoreException(
                        directory,
                        "this copy has not caught up with its source, so it does not know the present messages."
                                + " Connect it, and try again. For the cause, run: venation link status " + directory);
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException(directory + ": interrupted while this copy was catching up");
            }
            control.requireInPlace();
            onPause.run();
            LockSupport.parkNanos(PAUSE_NS);
            // A failover can have removed announced frames.
            target = target == UNKNOWN ? announcedEnd(control) : Math.min(target, announcedEnd(control));
        }
    }

    private static long announcedEnd(final JournalControl control) {
        final StreamEpoch epoch = control.state().epoch();
        final long withoutSource = control.isContentDecided() ? 0 : UNKNOWN; // first: frames follow an announcement
        return control.peers().stream()
                .filter(peer -> peer.isSource() && peer.isIn(epoch.id()))
                .mapToLong(PeerStatus::durable)
                .max()
                .orElse(withoutSource);
    }

    /** Frames can overtake the first watermark of the source. Until it arrives, the watermark is where the epoch or the journal begins. */
    private static boolean hasReached(final JournalControl control, final long target) {
        final long start = Math.max(
                control.header().firstSequence(), control.state().epoch().sequence());
        return !control.isCopy()
                || (target != UNKNOWN
                        && control.durable() >= target
                        && (target <= start || Watermark.of(control) > start));
    }
}
