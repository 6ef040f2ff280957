package io.venation.link.internal.read;

import io.venation.internal.CallGate;
import io.venation.internal.Timers;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Gauge;
import io.venation.journal.internal.Watermark;
import io.venation.journal.internal.control.ControlMap;
import io.venation.link.internal.peer.OwnSite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Decides where a reader stops: at the {@link Watermark}, unless it asks for all stored frames. A copy that no link has given an id
 * never gets a watermark, so all its frames count. Such a copy is a saved tail, or a journal of the first releases.
 *
 * <p>One thread. Allocates only when the state of a copy without an id changes.
 */
public final class ReadLimit {
    /** A futex knows neither of an interrupt nor of a close. */
    private static final long LONGEST_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Path directory;
    private final JournalControl control;
    private boolean hasId;
    /** The commit of the state at which the reader last looked for the id. */
    private long commit;

    private boolean readsUnacknowledged;
    private boolean readsOnlyDurable;

    ReadLimit(final Path directory, final JournalControl control) {
        this.directory = directory;
        this.control = control;
        commit = control.state().commit;
        hasId = OwnSite.exists(directory);
    }

    /** Returns the sequence after the frames that the reader may deliver. */
    public long end() {
        final long stored = storedEnd(); // first, because a new copy gets its id before its frames
        return stopsAtWatermark() ? Math.min(stored, Watermark.of(control)) : stored;
    }

    private boolean stopsAtWatermark() {
        return !readsUnacknowledged && (!control.isCopy() || hasId());
    }

    /** Damage can reset the count in the control file, so each change of the state is a reason to look again. */
    private boolean hasId() {
        if (!hasId) {
            final long known = commit;
            commit = control.state().commit;
            hasId = control.get(Gauge.SITE_CHANGES) != 0 || (commit != known && OwnSite.exists(directory));
        }
        return hasId;
    }

    /** Returns the same end without regard to the watermark. */
    public long storedEnd() {
        return readsOnlyDurable ? control.durable() : control.readable();
    }

    /** Copies a recorded position that is not before the end, as {@link JournalControl#copyDurable} does. */
    long copyRecorded(final byte[] head) {
        return readsOnlyDurable || stopsAtWatermark() ? control.copyDurable(head) : control.copyReadable(head);
    }

    /** Lets the reader pass the watermark, or not. Returns the former setting. */
    public boolean readsUnacknowledged(final boolean value) {
        final boolean former = readsUnacknowledged;
        readsUnacknowledged = value;
        return former;
    }

    void requireDurable() {
        readsOnlyDurable = true;
    }

    /** Delivers data, and returns 0 if there is none. */
    @FunctionalInterface
    public interface Poll {
        int run() throws IOException;
    }

    /**
     * Repeats a poll until its result is not 0, and sleeps in between.
     *
     * @param gate of the reader, whose close ends the sleep with a result of 0.
     */
    public int poll(final Poll poll, final CallGate gate, final Duration timeout)
            throws IOException, InterruptedException {
        if (timeout.isNegative()) {
            throw new IllegalArgumentException("timeout=" + timeout + ": must not be negative");
        }
        final long timeoutNs = TimeUnit.NANOSECONDS.convert(timeout);
        final long startNs = System.nanoTime();
        try (CallGate.Pass _ = gate.pass("the reader")) {
            while (!Thread.interrupted()) {
                final long end = end();
                final int result = gate.isClosed() ? 0 : poll.run();
                final long leftNs = timeoutNs - (System.nanoTime() - startNs);
                if (result != 0 || leftNs <= 0 || gate.isClosed()) {
                    return result;
                }
                await(end, Math.min(leftNs, Timers.ns(LONGEST_SLEEP_NS)));
            }
        }
        throw new InterruptedException();
    }

    /** Sleeps until the end has passed a sequence. It can return early, but not because of an interrupt. */
    public void await(final long sequence, final long timeoutNs) {
        final ControlMap hints = control.hints;
        final long durableWord = hints.durable.word();
        final long sitesWord = hints.get(ControlMap.SITES_WORD_OFFSET);
        final long confirmations = control.get(Gauge.CONFIRMATIONS);
        if (!readsOnlyDurable && !stopsAtWatermark()) {
            control.awaitReadable(sequence, timeoutNs);
        } else if (control.durable() <= sequence) {
            hints.await(hints.durable.wordAddress(), durableWord, timeoutNs);
        } else if (end() <= sequence) {
            hints.await(ControlMap.SITES_WORD_OFFSET, sitesWord, Gauge.CONFIRMATIONS.offset, confirmations, timeoutNs);
        }
    }
}
