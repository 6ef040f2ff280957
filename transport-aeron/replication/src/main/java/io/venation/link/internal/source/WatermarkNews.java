package io.venation.link.internal.source;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.Watermark;

/**
 * Tracks what a sink knows of the {@link Watermark}. The sink gets each change at once. One thread: that of the source.
 */
final class WatermarkNews {
    private final JournalControl control;
    private final long sinkTag;
    private long announced;

    /** Whether the sink may still count each durable frame. */
    private boolean mayCountAll;

    /** When a beat has withdrawn {@link Watermark#ALL}. */
    private long withdrawnNs;

    WatermarkNews(final JournalControl control, final long sinkTag) {
        this.control = control;
        this.sinkTag = sinkTag;
    }

    boolean isDue() {
        return Watermark.toAnnounce(control, sinkTag) != announced;
    }

    /** Returns the value for a beat. */
    long announce(final long nowNs) {
        withdrawnNs = announced == Watermark.ALL ? nowNs : withdrawnNs;
        announced = Watermark.toAnnounce(control, sinkTag);
        mayCountAll |= announced == Watermark.ALL;
        return announced;
    }

    /** Takes a report of the sink, with the time of the beat that it answers, or 0. */
    void onReport(final long beatNs) {
        mayCountAll &= announced == Watermark.ALL || beatNs == 0 || beatNs - withdrawnNs < 0;
    }

    /** Returns whether frames must wait, because the sink would show them to its consumers too early. */
    boolean holdsFrames() {
        return mayCountAll && Watermark.toAnnounce(control, sinkTag) != Watermark.ALL;
    }
}
