package io.venation.journal.internal;

import io.venation.journal.JournalControl;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Tells where a reader continues.
 *
 * @param next       the number of the next message or, in a byte stream, the sequence of the next frame.
 * @param generation of the journal in which the reader got there, see {@link JournalControl#generation()}.
 */
public record ReadPosition(long next, long generation) {
    /** Returns null, or a sentence without its subject if a later rewind has removed data before this position. */
    public String forkProblem(final Path directory, final StreamContent content) throws IOException {
        final JournalFork fork = JournalFork.since(directory, generation);
        if (fork == null) {
            return null;
        }
        final boolean hasMessages = content == StreamContent.MESSAGES;
        final long first = hasMessages ? fork.messageNumber() : fork.sequence();
        if (next <= first) {
            return null;
        }
        return "has passed the " + (hasMessages ? "messages" : "frames") + " from " + first + " to " + (next - 1)
                + (fork.hasTail(directory)
                        ? ", which a rewind has moved to " + fork.tail(directory)
                        : ", which this site no longer has")
                + ". Undo their effects, and continue at "
                + first;
    }

    /** Returns the part of this position that no later fork has removed. */
    public long lower(final SiteState state) {
        final JournalFork fork = JournalFork.since(state, generation);
        return fork == null ? next : Math.min(next, fork.messageNumber() < 0 ? fork.sequence() : fork.messageNumber());
    }
}
