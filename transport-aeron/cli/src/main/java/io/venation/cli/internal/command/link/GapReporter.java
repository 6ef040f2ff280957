package io.venation.cli.internal.command.link;

import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.Json;
import io.venation.link.internal.write.MessageWriter;
import java.util.ArrayDeque;
import java.util.Queue;

/** Reports and counts the parts of an Aeron stream that the journal lacks, or may lack. Each also gets a note in the journal. */
final class GapReporter {
    private record Note(boolean isCertain, String text) {}

    private final StorageCommand command;
    private final MessageWriter writer;
    private final Queue<Note> unwritten = new ArrayDeque<>();
    private long count;

    GapReporter(final StorageCommand command, final MessageWriter writer) {
        this.command = command;
        this.writer = writer;
    }

    /** Reports missing bytes between two Aeron positions. {@code next} is the number of the journal's next message. */
    void gap(final int sessionId, final long from, final long to, final long next, final String cause) {
        report("Aeron session " + sessionId + " from position " + from + " to " + to, sessionId, from, to, next, cause);
    }

    /** Reports that the bridge cannot know what a session has published after a position. */
    void possibleGap(final int sessionId, final long from, final long next, final String cause) {
        report("Aeron session " + sessionId + " after position " + from, sessionId, from, -1, next, cause);
    }

    /** Reports a loss that has no known session. */
    void possibleGap(final long next, final String cause) {
        report(null, null, -1, -1, next, cause);
    }

    /**
     * Reports that the bridge has had no subscription. The count and the standard output leave this out: programs rely on a restart
     * without a known loss having no gap there.
     */
    void absence(final long next, final long skipCount) {
        note(
                false,
                null,
                next,
                "the bridge was away, and cannot see a publication that has opened and closed meanwhile"
                        + (skipCount == 0
                                ? ""
                                : ". It skips " + Amount.messages(skipCount)
                                        + " that it counts as written before a kill"));
    }

    /** Offers the waiting notes. Returns 0, or the negative result of an offer: no message may be offered before them. */
    long flush() {
        for (Note note = unwritten.peek(); note != null; note = unwritten.peek()) {
            final long result = writer.sender.offerNote(note.isCertain(), note.text());
            if (result < 0) {
                return result;
            }
            unwritten.remove();
        }
        return 0;
    }

    /** The range is null if the session is unknown. */
    private void note(final boolean isCertain, final String range, final long next, final String cause) {
        unwritten.add(new Note(isCertain, range == null ? cause : cause + " (" + range + ")"));
        flush();
        command.console()
                .error((isCertain ? "gap" : "possible gap") + (range == null ? "" : " in " + range)
                        + ", before message " + next + ": " + cause);
    }

    private void report(
            final String range,
            final Integer sessionId,
            final long from,
            final long to,
            final long next,
            final String cause) {
        count++;
        note(to >= 0, range, next, cause);
        if (command.json()) {
            record Gap(String gap, Integer session, long from, long to, long next) {}
            command.console().line(Json.of(new Gap(cause, sessionId, from, to, next)));
        }
    }

    long count() {
        return count;
    }
}
