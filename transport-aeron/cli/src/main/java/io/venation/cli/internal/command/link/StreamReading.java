package io.venation.cli.internal.command.link;

import io.venation.journal.JournalGap;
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
            return "frame " + sequence + " is damaged: " + reason.sentence()
                    + ". A running `venation link source` or `venation link sink` fetches it from the other site";
        }

        static String absence(final Path directory, final long sequence) throws IOException {
            return JournalGap.list(directory).stream().anyMatch(gap -> gap.contains(sequence))
                    ? " are missing: the source no longer had them"
                    : " are not in the journal";
        }
    }

    /** Returns "message" or "frame". */
    String unit();

    /** Moves the reader. */
    void seek(StreamPlace place) throws IOException;

    /** Prints the next data. Returns the result of the reader's poll. */
    int print() throws IOException;

    /** Explains a negative result of {@link #print}. The reader's position is undefined afterwards. */
    Obstacle obstacle(Path directory, int code) throws IOException;

    long next();

    long nextFrame();

    long end() throws IOException;

    /** Returns a sentence if the reader's position lies beyond the end, or else null. */
    default String beyondEnd() throws IOException {
        final long end = end();
        return next() <= end
                ? null
                : unit() + " " + next() + " is beyond the end: the next " + unit() + " at this site will be " + end;
    }

    @Override
    void close();
}
