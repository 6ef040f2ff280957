package io.venation.cli.internal.command.link;

import io.venation.cli.Json;
import io.venation.cli.internal.option.StorageCommand;
import java.util.LinkedHashMap;
import java.util.Map;

/** Reports and counts the parts of an Aeron stream that the journal lacks, or may lack. */
final class GapReporter {
    private final StorageCommand command;
    private long count;

    GapReporter(final StorageCommand command) {
        this.command = command;
    }

    /** Reports missing bytes between two Aeron positions. {@code next} is the number of the journal's next message. */
    void gap(final int sessionId, final long from, final long to, final long next, final String cause) {
        report(
                "gap in Aeron session " + sessionId + " from position " + from + " to " + to,
                sessionId,
                from,
                to,
                next,
                cause);
    }

    /** Reports that the bridge cannot know what a session has published after a position. */
    void possibleGap(final int sessionId, final long from, final long next, final String cause) {
        report(
                "possible gap in Aeron session " + sessionId + " after position " + from,
                sessionId,
                from,
                -1,
                next,
                cause);
    }

    /** Reports a loss that has no known session. */
    void possibleGap(final long next, final String cause) {
        report("possible gap", null, -1, -1, next, cause);
    }

    private void report(
            final String gap,
            final Integer sessionId,
            final long from,
            final long to,
            final long next,
            final String cause) {
        count++;
        command.console().error(gap + ", before message " + next + ": " + cause);
        if (command.json()) {
            final Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("gap", cause);
            if (sessionId != null) {
                fields.put("session", sessionId);
            }
            fields.put("from", from);
            fields.put("to", to);
            fields.put("next", next);
            command.console().line(Json.of(fields));
        }
    }

    long count() {
        return count;
    }
}
