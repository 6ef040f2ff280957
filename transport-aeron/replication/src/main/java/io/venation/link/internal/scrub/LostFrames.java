package io.venation.link.internal.scrub;

import io.venation.hashing.FrameKernels;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.JournalCheck;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Names consecutive frames that a journal must have, and that are damaged or missing. Frames that the retention has deleted or
 * that a recorded gap has given up do not count: no repair brings them back.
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

        try (JournalCheck check = new JournalCheck(directory, control, kernels)) {
            long first = Math.max(from, control.first());
            while (first < limit && check.find(first) != 0) {
                first++;
            }
            long end = first;
            while (end < limit && check.find(end) == 0) {
                end++;
            }
            return end > first ? new LostFrames(first, end) : null;
        }
    }
}
