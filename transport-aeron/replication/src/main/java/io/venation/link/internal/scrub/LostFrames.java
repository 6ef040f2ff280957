package io.venation.link.internal.scrub;

import io.venation.hashing.FrameKernels;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.JournalCheck;
import io.venation.journal.internal.JournalGap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Names consecutive frames that a journal must have, and that are damaged or missing. Frames that the retention has deleted, that the
 * journal has never received, or that a recorded gap has replaced do not count: no repair brings them back.
 *
 * @param first sequence of the first one.
 * @param end   sequence after the last one.
 */
public record LostFrames(long first, long end) {
    /** Returns the first such frames in a range of sequences, or null. */
    public static LostFrames find(
            final Path directory,
            final JournalControl control,
            final FrameKernels kernels,
            final long from,
            final long to)
            throws IOException {
        final long limit = Math.min(to, Math.max(control.expectedEnd(), control.durable()));
        final List<JournalGap> gaps = JournalGap.list(directory);
        try (JournalCheck check = new JournalCheck(directory, control, kernels)) {
            long first = afterGaps(gaps, Math.max(from, control.first()));
            while (first < limit && check.find(first) != 0) {
                first = afterGaps(gaps, first + 1);
            }
            long end = first;
            while (end < limit && afterGaps(gaps, end) == end && check.find(end) == 0) {
                end++;
            }
            return end > first ? new LostFrames(first, end) : null;
        }
    }

    private static long afterGaps(final List<JournalGap> gaps, final long sequence) {
        long next = sequence;
        for (final JournalGap gap : gaps) {
            next = gap.contains(next) ? gap.end() : next;
        }
        return next;
    }
}
