package io.venation.link.internal.site;

import io.venation.hashing.FrameKernels;
import io.venation.journal.JournalControl;
import io.venation.link.internal.scrub.Verification;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.SystemEpochClock;

/**
 * Lets a running link, in any process, fetch the frames that a {@link Verification} has found damaged.
 *
 * @param <E> ends a pause early.
 */
public record Repairs<E extends Exception>(Path directory, FrameKernels kernels, Consumer<String> log, Pause<E> pause) {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /** A repair that has not advanced for so long has found no site with the frame. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(8);

    /** Sleeps, unless the user interrupts the wait. */
    @FunctionalInterface
    public interface Pause<E extends Exception> {
        void sleep(long pauseNs) throws E;
    }

    /** Waits while the repairs advance, and returns the last verification. */
    public Verification await(final Verification found) throws IOException, E {
        Verification result = found;
        while (!result.damaged().isEmpty() && request(result.damaged())) {
            final Verification before = result;
            result = Verification.run(directory, kernels, SystemEpochClock.INSTANCE);
            if (result.damaged().equals(before.damaged())) {
                break;
            }
        }
        return result;
    }

    /** Requests each frame from the running link in turn. Returns false if there is none. */
    private boolean request(final List<Long> damaged) throws IOException, E {
        try (JournalControl control = JournalControl.open(directory)) {
            if (!control.isWritable() || !(isConnected(control) || ServiceLock.isHeld(directory))) {
                return false;
            }
            log.accept("waiting while the link repairs the journal from frame " + damaged.getFirst() + " on");
            for (final long sequence : damaged) {
                if (sequence < control.durable()) {
                    control.damaged(sequence);
                    awaitProgress(control::damaged, () -> control.damaged() == JournalControl.NOT_DAMAGED);
                } else {
                    awaitProgress(control::durable, () -> control.durable() >= control.expectedEnd());
                }
                if (!isConnected(control)) {
                    break;
                }
            }
            return true;
        }
    }

    /** Returns whether a site can send frames. A sink that needs a damaged frame connects again and again, so it counts between attempts. */
    public static boolean isConnected(final JournalControl control) {
        final long nowMs = SystemEpochClock.INSTANCE.time();
        return control.peers().stream()
                .anyMatch(peer ->
                        peer.isStreaming() || nowMs - peer.heardMs() < TimeUnit.NANOSECONDS.toMillis(PATIENCE_NS));
    }

    /** Waits until a repair is done, or stands still. Readers report a frame again, so only a new position counts as progress. */
    private void awaitProgress(final LongSupplier position, final BooleanSupplier isDone) throws E {
        final LongHashSet seen = new LongHashSet();
        long advancedNs = System.nanoTime();
        while (!isDone.getAsBoolean() && System.nanoTime() - advancedNs < PATIENCE_NS) {
            pause.sleep(POLL_NS);
            if (seen.add(position.getAsLong())) {
                advancedNs = System.nanoTime();
            }
        }
    }
}
