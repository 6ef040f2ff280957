package io.venation.link.internal.wire;

import io.venation.journal.internal.PeerStatus;
import io.venation.link.SiteStatus;
import io.venation.link.StallCause;
import io.venation.session.PathStatus;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.concurrent.SystemEpochClock;

/**
 * Detects that one lane makes no progress, and records this and the network path in the journal. It counts beats instead of time, so
 * a pause of this process is no stall.
 *
 * <p>One thread: that of the session. Allocates only when a stall begins or ends.
 */
public final class StallWatch {
    /** A lane is stalled if frames have waited through so many beats, and the durable position of the sink is the same. */
    public static final int STALL_BEATS = 5;

    private final PeerStatus status;
    private final Consumer<String> log;

    private long position;
    /** Consecutive beats at which frames have waited at {@link #position}. */
    private long waitingBeats;

    private long waitingSinceMs;

    /** Begins at the durable position of the sink. The path can be null. */
    public StallWatch(final PeerStatus status, final long position, final PathStatus path, final Consumer<String> log) {
        this.status = status;
        this.position = position;
        this.log = log;
        record(null, path);
    }

    /** Returns whether the sink's durable position has changed since the last beat. */
    public boolean hasAdvanced(final long sinkDurable) {
        return sinkDurable != position;
    }

    /**
     * Checks the lane, once a second.
     *
     * @param sinkDurable end of the frames that are durable at the sink.
     * @param suspect     the cause if this wait becomes a stall; null if no frame waits, or frames only wait for their turn.
     * @param path        of the session, or null.
     */
    public void onBeat(final long sinkDurable, final StallCause suspect, final PathStatus path) {
        if (suspect == null || hasAdvanced(sinkDurable)) {
            if (isStalled()) {
                log.accept("continues after a stall of "
                        + TimeUnit.NANOSECONDS.toSeconds(waitingBeats * LinkProtocol.BEAT_NS) + " s");
            }
            position = sinkDurable;
            waitingBeats = 0;
        }
        if (suspect != null) {
            if (waitingBeats++ == 0) {
                waitingSinceMs = SystemEpochClock.INSTANCE.time();
            }
            if (waitingBeats == STALL_BEATS + 1) {
                log.accept("stalled at frame " + position + ": "
                        + new SiteStatus("", SiteStatus.State.STALLED, suspect, waitingSinceMs, path).problem());
            }
        }
        record(isStalled() ? suspect : null, path);
    }

    private boolean isStalled() {
        return waitingBeats > STALL_BEATS;
    }

    private void record(final StallCause cause, final PathStatus path) {
        status.checked(
                cause == null ? 0 : cause.code(),
                waitingSinceMs,
                PathWord.pack(path),
                path == null ? 0 : path.roundTripNs());
    }
}
