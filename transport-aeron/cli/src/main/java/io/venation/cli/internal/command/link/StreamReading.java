package io.venation.cli.internal.command.link;

import io.venation.hashing.Kernels;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Expiry;
import io.venation.journal.internal.SavedTail;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.scrub.LostFrames;
import io.venation.seal.RejectReason;
import java.io.IOException;
import java.nio.file.Path;

/** Gives the commands one view of both kinds of streams. Positions count messages or, in a byte stream, frames. */
sealed interface StreamReading extends AutoCloseable permits ByteReading, MessageReading {
    /**
     * Describes why a reader cannot continue.
     *
     * @param problem one or more sentences, without the last full stop.
     * @param next    where to continue.
     */
    record Obstacle(String problem, long next) {
        static String damage(final long sequence, final RejectReason reason) {
            return "frame " + sequence + " is damaged: " + reason.sentence();
        }

        /** Returns an obstacle at which the reader stays, because another site can have the data. */
        static Obstacle repairable(final String problem, final Path directory, final long next) {
            return new Obstacle(
                    problem + ". To repair the journal, run `venation link verify " + directory + "`", next);
        }

        /** Describes the first frames of a range that a repair can bring back. Returns null if a reader loses nothing by skipping the range. */
        static String loss(final Path directory, final JournalControl control, final long from, final long end)
                throws IOException {
            final LostFrames lost = LostFrames.find(directory, control, Kernels.select(), from, end);
            return lost == null
                    ? null
                    : "the frames from " + lost.first() + " to " + (lost.end() - 1)
                            + " were durable here, and are missing or damaged";
        }

        /** Tells why the data at a reader's position is missing. The sequence is that of its frame. */
        static String absence(
                final Path directory, final JournalControl control, final long position, final long sequence)
                throws IOException {
            if (sequence <= control.first() && !SavedTail.skipped(directory).isEmpty()) {
                return " are not in the journal. A restart has moved its earlier ones to "
                        + directory.resolve("before-N");
            }
            final boolean isRecorded = sequence >= control.first()
                    && !Expiry.hides(control, position)
                    && (control.state().gaps.gaps().stream().anyMatch(gap -> gap.end() > control.first())
                            || control.state().lineage.epochs().stream()
                                    .anyMatch(epoch -> epoch.cause() == StreamEpoch.Cause.GAP
                                            && epoch.sequence() <= sequence
                                            && epoch.sequence() >= control.first()));
            return isRecorded ? " are missing: `venation link gap` has given them up" : " are not in the journal";
        }
    }

    /** Waits until a copy has caught up with its source. */
    @FunctionalInterface
    interface Wait {
        void run() throws IOException;
    }

    /** Returns the frame before which a command without {@code --follow} stops. It must reach the frames that a copy has lost, to report them. */
    static long finalEnd(final JournalControl control, final long endFrame) {
        final long expected = control.expectedEnd(); // first, because a writer raises it last
        return expected > control.readable() ? expected : endFrame;
    }

    /** Returns "message" or "frame". */
    String unit();

    /** Moves the reader. If the place depends on data that a copy still lacks, the method first calls {@code catchUp}. */
    void seek(StreamPlace place, Wait catchUp) throws IOException;

    /** Lets the reader pass the watermark. */
    void readUnacknowledged();

    /** Prints the next data. Returns the result of the reader's poll. */
    int print() throws IOException;

    /** Explains a negative result of {@link #print}. The reader's position is undefined afterwards. */
    Obstacle obstacle(Path directory, int code) throws IOException;

    long next();

    long nextFrame();

    /** Returns the position after the data that the reader may deliver now. */
    long end() throws IOException;

    /** Returns the same end in frames. */
    long endFrame();

    /** Returns the position after all data at this site, also that which is not acknowledged. */
    long storedEnd() throws IOException;

    /** Sleeps until {@link #endFrame()} has passed a sequence. It can return early. */
    void await(long endFrame, long timeoutNs);

    /** Returns a sentence if the reader's position lies beyond the end, or else null. */
    default String beyondEnd() throws IOException {
        final long end = storedEnd();
        return next() <= end
                ? null
                : unit() + " " + next() + " is beyond the end: the next " + unit() + " at this site will be " + end;
    }

    @Override
    void close();
}
