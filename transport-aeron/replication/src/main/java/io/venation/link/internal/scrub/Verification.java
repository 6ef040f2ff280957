package io.venation.link.internal.scrub;

import io.venation.hashing.FrameKernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Gauge;
import io.venation.journal.internal.JournalCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.EpochClock;

/**
 * Contains the result of a check of all frames of a journal.
 *
 * @param frameCount number of frames that the journal must have.
 * @param damaged    the first damaged or missing frame of each such segment, in ascending order.
 */
public record Verification(long frameCount, List<Long> damaged) {
    /** Recovers a journal, repairs its state and its hints, and verifies all frames. A running link then repairs the first damaged one. */
    public static Verification run(final Path directory, final FrameKernels kernels, final EpochClock clock)
            throws IOException {
        FrameJournal.recover(directory, kernels, clock); // unlike a reader, this reports a recovery that fails
        try (JournalControl control = JournalControl.open(directory);
                JournalCheck check = new JournalCheck(directory, control, kernels)) {
            if (control.isWritable()) {
                control.checkHints();
            }
            final long end = control.durable();
            final List<Long> damaged = new ArrayList<>();
            for (long segment = control.header().segmentOf(control.first());
                    segment < end;
                    segment += control.header().segmentFrames()) {
                final long found = check.findDamage(segment);
                if (found != JournalControl.NOT_DAMAGED
                        && segment >= control.header().segmentOf(control.first())) {
                    damaged.add(found);
                }
            }
            if (damaged.isEmpty() || control.damaged() == JournalControl.NOT_DAMAGED) {
                control.damaged(damaged.isEmpty() ? JournalControl.NOT_DAMAGED : damaged.getFirst());
            }
            control.set(Gauge.DAMAGED_SEGMENTS, damaged.size());
            control.set(Gauge.SCRUBBED_MS, clock.time());
            if (control.endProblem() != null || control.expectedEnd() > control.durable()) {
                damaged.add(control.durable());
            }
            return new Verification(Math.max(end, control.expectedEnd()) - control.first(), List.copyOf(damaged));
        }
    }
}
