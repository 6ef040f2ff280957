package io.venation.journal.internal.control;

import io.venation.internal.codec.journal.JournalControlEncoder;
import io.venation.journal.internal.SegmentHeader;

/** Keeps the time by which segments age, in the control file. Any thread of any process. */
public final class RetentionClock {
    private static final int POSITIONS_OFFSET = SegmentHeader.PAGE_LENGTH;
    private static final int RETENTION_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.retentionMsEncodingOffset();
    private static final int UPTIME_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.retentionUptimeMsEncodingOffset();
    private static final int CHECKED_OFFSET = POSITIONS_OFFSET + JournalControlEncoder.checkpointMsEncodingOffset();
    private static final int CHECKED_CLOCK_OFFSET =
            POSITIONS_OFFSET + JournalControlEncoder.checkpointClockMsEncodingOffset();

    private RetentionClock() {}

    /**
     * Advances the retention time, with which the times of segments are compared. It advances with the monotonic clock, also from one
     * process to the next, and is never ahead of the system's clock. So it falls behind if that clock jumps ahead, or the machine is off.
     *
     * <p>A checkpoint records both times. When the retention time has advanced by {@code ageMs} since then, all segments from before the
     * checkpoint are old enough. The retention time then catches up with the system's clock of the checkpoint.
     *
     * @param nowMs    the system's clock, ms since 1970.
     * @param uptimeMs the system's monotonic clock.
     * @param oldestMs time of the oldest segment, at which the retention time begins; 0 if there is no segment.
     * @param ageMs    for which segments must stay.
     * @return ms since 1970.
     */
    public static long advance(
            final ControlMap control, final long nowMs, final long uptimeMs, final long oldestMs, final long ageMs) {
        // Another process can advance the time meanwhile. With this order of reads and writes, the error is at most the
        // duration of this call.
        final long lastMs = control.get(RETENTION_OFFSET);
        final long elapsedMs = Math.max(0, uptimeMs - control.get(UPTIME_OFFSET));
        long checkedClockMs = control.get(CHECKED_CLOCK_OFFSET);
        final long checkedMs = control.get(CHECKED_OFFSET);
        final long firstMs = oldestMs == 0 ? nowMs : oldestMs;
        long timeMs = Math.min(nowMs, lastMs == 0 ? firstMs : lastMs + elapsedMs);
        final boolean isCheckpointValid = lastMs != 0 && nowMs >= checkedClockMs;
        if (isCheckpointValid && nowMs - timeMs < checkedClockMs - checkedMs) { // the system's clock was set back
            checkedClockMs = checkedMs + nowMs - timeMs;
            control.set(CHECKED_CLOCK_OFFSET, checkedClockMs);
        }
        final boolean isDue = isCheckpointValid && timeMs - checkedMs >= ageMs;
        if (isDue) {
            timeMs = Math.clamp(checkedClockMs + ageMs, timeMs, nowMs);
        }
        if (isDue || !isCheckpointValid) {
            control.set(CHECKED_OFFSET, timeMs);
            control.set(CHECKED_CLOCK_OFFSET, nowMs);
        }
        control.set(UPTIME_OFFSET, uptimeMs);
        control.set(RETENTION_OFFSET, timeMs);
        return timeMs;
    }
}
